/** A share group whose broker delivers what the test offers, once, and notes the acknowledgements. */
import { RecordBatchBuilder, type Decoded } from '@millrace/protocol';
import { acknowledgementDetailsOf, shareRulesTag, type HandlerFailure, type ShareGroupRules } from '@millrace/protocol/internal';
import { shareAcknowledgeApi, type ShareAcknowledgeRequest } from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi, type ShareFetchRequest } from '@millrace/protocol/messages/share-fetch';
import { shareGroupHeartbeatApi, type ShareGroupHeartbeatRequest } from '@millrace/protocol/messages/share-group-heartbeat';
import { ShareConsumer, type ShareConsumerOptions } from '../src/index.js';
import { GroupWorld, TOPIC_ID } from './group-world.js';

const typeNames = ['gap', 'accept', 'release', 'reject', 'renew'];
const plain = { throttleTimeMs: 0, errorCode: 0, nodeEndpoints: [] };
const partition = { partitionIndex: 0, errorCode: 0, acknowledgeErrorCode: 0, currentLeader: { leaderId: -1, leaderEpoch: -1 } };

export class ScriptedShareGroup extends GroupWorld {
  readonly worker: ShareConsumer;
  /** Such as `accept 0`, without the renewals. */
  readonly acknowledged: string[] = [];
  /** The offsets whose releases were not to count as deliveries. */
  readonly uncounted: number[] = [];
  readonly failures: HandlerFailure[] = [];
  readonly heartbeats: Decoded<ShareGroupHeartbeatRequest>[] = [];
  readonly fetches: Decoded<ShareFetchRequest>[] = [];
  readonly logged: string[] = [];
  /** What the next fetches get for the partition. */
  readonly responses: object[] = [];
  /** Null for a broker of another kind, which does not send them. */
  rules: ShareGroupRules | null = { deliveryLimit: 5, lossReason: null, skipsByDefault: false };
  lockTimeoutMs = 30_000;
  renewalError = 0;
  /** These two apply to ShareAcknowledge, and not to the acknowledgements in a fetch. */
  acknowledgeError = 0;
  acknowledgeDelayMs = 0;
  renewals = 0;

  constructor(options: Partial<ShareConsumerOptions> = {}) {
    super(1, 1);
    this.broker.handle(shareGroupHeartbeatApi, (request) => {
      this.heartbeats.push(request);
      const assignment = request.memberEpoch === 0 ? { topicPartitions: [{ topicId: TOPIC_ID, partitions: [0] }] } : null;
      const unknownTags = this.rules === null ? [] : [shareRulesTag(this.rules)];
      return { ...plain, memberId: request.memberId, memberEpoch: 1, heartbeatIntervalMs: 5_000, assignment, unknownTags };
    });
    this.broker.handle(shareFetchApi, async (request) => {
      this.fetches.push(request);
      this.#note(request);
      if (this.responses.length === 0) await this.wait(request.maxWaitMs);
      const partitions = [{ ...partition, records: new Uint8Array(0), acquiredRecords: [], ...this.responses.shift() }];
      return { ...plain, acquisitionLockTimeoutMs: this.lockTimeoutMs, responses: [{ topicId: TOPIC_ID, partitions }] };
    });
    this.broker.handle(shareAcknowledgeApi, async (request) => {
      this.#note(request);
      if (this.acknowledgeDelayMs > 0) await this.wait(this.acknowledgeDelayMs);
      const partitions = [{ ...partition, errorCode: request.isRenewAck ? this.renewalError : this.acknowledgeError }];
      return { ...plain, responses: [{ topicId: TOPIC_ID, partitions }] };
    });
    const log = (message: string): void => void this.logged.push(message);
    const logger = { debug() {}, info() {}, warn: log, error: log };
    const { platform } = this.simulation.node('client');
    this.worker = new ShareConsumer({ bootstrapServers: 'broker:9092', platform, groupId: 'g', logger, ...options });
    this.worker.subscribe('t');
  }

  /** One fetch gets a record for each delivery count. */
  offer(deliveryCounts: number[], baseOffset = 0): this {
    const builder = new RecordBatchBuilder({ baseOffset });
    const acquiredRecords = deliveryCounts.map((deliveryCount, index) => {
      builder.append(1, null, new Uint8Array(1));
      return { firstOffset: baseOffset + index, lastOffset: baseOffset + index, deliveryCount };
    });
    this.responses.push({ records: builder.build().slice(), acquiredRecords });
    return this;
  }

  tell(story: (worker: ShareConsumer) => Promise<unknown>): Promise<unknown> {
    return this.run(async () => {
      try {
        return await story(this.worker);
      } finally {
        await this.worker.close();
      }
    });
  }

  #note({ topics }: Pick<Decoded<ShareAcknowledgeRequest>, 'topics'>): void {
    const { uncounted, failures } = acknowledgementDetailsOf(topics[0]?.partitions[0] ?? {});
    this.failures.push(...failures);
    for (const { firstOffset, lastOffset } of uncounted)
      for (let offset = firstOffset; offset <= lastOffset; offset++) this.uncounted.push(offset);
    for (const { firstOffset, lastOffset, acknowledgeTypes } of topics[0]?.partitions[0]?.acknowledgementBatches ?? []) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const type = typeNames[acknowledgeTypes[offset - firstOffset] ?? acknowledgeTypes[0]!];
        if (type === 'renew') this.renewals++;
        else this.acknowledged.push(`${type} ${offset}`);
      }
    }
  }
}
