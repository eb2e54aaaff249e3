/**
 * Requests changes of in-sync sets from the controller (AlterPartition, KIP-497): one request in flight, with all changes that are due.
 * A change whose result is unknown stays in force for the leader: if the controller did make it, a new member may become the next leader, so
 * nothing may be committed without it.
 */
import type { Platform } from '@millrace/platform';
import { ErrorCode, errorName } from '@millrace/protocol/internal';
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
} from '@millrace/protocol/messages/alter-partition';
import type { Partition } from './partition.js';

export interface IsrChange {
  readonly partition: Partition;
  readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export interface IsrController {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly send: (request: AlterPartitionRequest) => Promise<AlterPartitionResponse>;
  /** The result of a change, for the metrics. */
  readonly onResult: (change: IsrChange, isChanged: boolean) => void;
}

const RETRY_MS = 50;
/** The state of the partition has changed, and the metadata will say how. Repeating the request cannot help. */
const outdated: ReadonlySet<number> = new Set([
  ErrorCode.NEW_LEADER_ELECTED,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

export class IsrChanges {
  readonly #platform: Platform;
  readonly #controller: IsrController;
  readonly #waiting = new Map<Partition, IsrChange>();
  #isSending = false;
  #isClosed = false;
  #failures = 0;

  constructor(platform: Platform, controller: IsrController) {
    this.#platform = platform;
    this.#controller = controller;
  }

  /** The partition is informed of the result with `isrChanged` or `isrRefused`, or by the metadata. */
  submit(change: IsrChange): void {
    this.#waiting.set(change.partition, change);
    if (!this.#isSending) this.#platform.timers.soon(() => this.#flush());
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
  }

  #flush(): void {
    const changes = [...this.#waiting.values()].filter((change) => change.partition.isWaitingFor(change));
    if (this.#isSending || this.#isClosed) return;
    this.#waiting.clear();
    if (changes.length === 0) return;
    this.#isSending = true;
    this.#controller
      .send(this.#request(changes))
      .then(
        (response) => {
          this.#failures = 0;
          return changes.filter((change) => !this.#apply(change, response));
        },
        (error: unknown) => {
          const level = this.#failures++ === 0 ? 'warn' : 'debug';
          this.#platform.logger[level]('the controller cannot change in-sync replicas now; retrying', { error: String(error) });
          return changes;
        },
      )
      .then((unfinished) => this.#goOn(unfinished))
      .catch((error: unknown) => this.#platform.logger.error('AlterPartition failed', { error: String(error) }));
  }

  #goOn(unfinished: readonly IsrChange[]): void {
    this.#isSending = false;
    if (this.#isClosed) return;
    for (const change of unfinished) if (!this.#waiting.has(change.partition)) this.#waiting.set(change.partition, change);
    if (unfinished.length === 0) this.#flush();
    else this.#platform.timers.schedule(RETRY_MS, () => this.#flush(), { keepAlive: false });
  }

  #request(changes: readonly IsrChange[]): AlterPartitionRequest {
    const topics = new Map<string, AlterPartitionRequest['topics'][number]>();
    for (const { partition, isr, leaderEpoch, partitionEpoch } of changes) {
      let topic = topics.get(partition.topicId);
      if (topic === undefined) topics.set(partition.topicId, (topic = { topicId: partition.topicId, partitions: [] }));
      topic.partitions.push({ partitionIndex: partition.index, leaderEpoch, newIsrWithEpochs: [...isr], partitionEpoch });
    }
    return { brokerId: this.#controller.nodeId, brokerEpoch: this.#controller.brokerEpoch(), topics: [...topics.values()] };
  }

  /** Returns false if the request must be repeated. */
  #apply(change: IsrChange, response: AlterPartitionResponse): boolean {
    const { partition } = change;
    const result = response.topics
      .find((topic) => topic.topicId === partition.topicId)
      ?.partitions.find((one) => one.partitionIndex === partition.index);
    const errorCode = response.errorCode === ErrorCode.NONE ? (result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR) : response.errorCode;
    this.#controller.onResult(change, errorCode === ErrorCode.NONE);
    if (errorCode === ErrorCode.NONE && result !== undefined) {
      partition.isrChanged(change, stateOf(result));
      return true;
    }
    this.#platform.logger.debug(`${partition.name}: the controller did not change the in-sync replicas`, { reason: errorName(errorCode) });
    // The follower may join later, when the controller knows that its broker is active.
    if (errorCode === ErrorCode.INELIGIBLE_REPLICA) partition.isrRefused(change);
    // A controller of Apache Kafka does not let a leader leave the in-sync set.
    const isLeaving = !change.isr.some(({ brokerId }) => brokerId === this.#controller.nodeId);
    if (errorCode === ErrorCode.INVALID_REQUEST && isLeaving) partition.isrRefused(change);
    return errorCode === ErrorCode.INELIGIBLE_REPLICA || outdated.has(errorCode);
  }
}

function stateOf({ isr, leaderEpoch, partitionEpoch }: AlterPartitionResponsePartitionData) {
  return { isr, leaderEpoch, partitionEpoch };
}
