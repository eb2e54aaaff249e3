/** The response to a Produce request, which waits for the disk or for the followers. */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import type { ProduceResponse, ProduceResponsePartitionProduceResponse } from '@millrace/protocol/messages/produce';
import { currentLeader, nodeEndpoints } from '../../metadata/endpoints.js';
import type { DataWaiter, Partition } from '../../replication/partition.js';
import type { RequestContext } from '../handler.js';
import type { BrokerServices } from '../services.js';

const FIRST_VERSION_WITH_LEADERS = 10;
/** The default of `retry.backoff.ms`. A longer wait would save the client nothing, and delay the other partitions of the connection. */
const SUCCESSOR_WAIT_MS = 100;

export type ProduceResult = ProduceResponse | null | Promise<ProduceResponse | null>;

/** Waits until the batches of a request are written, or committed with acks=all. Meanwhile their error is REQUEST_TIMED_OUT, as in Kafka. */
export class DelayedProduce {
  readonly #node: BrokerServices;
  readonly #context: RequestContext;
  #outstanding = 0;
  #hasExpired = false;
  /** Set while the request waits. */
  #finish: (() => void) | null = null;

  constructor(node: BrokerServices, context: RequestContext) {
    this.#node = node;
    this.#context = context;
  }

  waitFor(partition: Partition, offset: number, acksAll: boolean, response: ProduceResponsePartitionProduceResponse): void {
    this.#outstanding++;
    response.errorCode = ErrorCode.REQUEST_TIMED_OUT;
    const done = (errorCode: number): void => {
      if (this.#hasExpired) return;
      response.errorCode = errorCode;
      if (errorCode !== ErrorCode.NONE) removeOffset(response);
      if (--this.#outstanding === 0) this.#finish?.();
    };
    if (acksAll) partition.writes.whenCommitted(offset, done);
    else partition.writes.whenWritten(offset, done);
  }

  /** Delays a refusal until it can name the next leader, because a client then retries without its backoff. */
  waitForSuccessor(partition: Partition): void {
    if (this.#context.apiVersion < FIRST_VERSION_WITH_LEADERS) return;
    this.#outstanding++;
    const { timers } = this.#node.platform;
    const done = (): void => {
      partition.unwatchData(waiter);
      if (!this.#hasExpired && --this.#outstanding === 0) this.#finish?.();
    };
    const timer = timers.schedule(SUCCESSOR_WAIT_MS, done, { keepAlive: false });
    const waiter: DataWaiter = {
      moreData: () => {
        if (partition.isLeader) return;
        timer.cancel();
        partition.unwatchData(waiter);
        timers.soon(done);
      },
    };
    partition.watchData(waiter);
  }

  /** Call it after the last `waitFor`. */
  respondWith(response: ProduceResponse, timeoutMs: number | null): ProduceResult {
    const node = this.#node;
    if (this.#outstanding === 0) return withLeaders(node, response, this.#context);
    node.delayed.begin('Produce');
    const timer =
      timeoutMs === null ? null : node.platform.timers.schedule(Math.max(0, timeoutMs), () => this.#expire(response), { keepAlive: false });
    return new Promise((resolve) => {
      this.#finish = () => {
        timer?.cancel();
        node.delayed.end('Produce');
        resolve(withLeaders(node, response, this.#context));
      };
    });
  }

  #expire({ responses }: ProduceResponse): void {
    this.#hasExpired = true;
    this.#node.delayed.expired('Produce');
    for (const { partitionResponses } of responses)
      for (const partition of partitionResponses) if (partition.errorCode === ErrorCode.REQUEST_TIMED_OUT) removeOffset(partition);
    this.#finish!();
    if (this.#node.standing.state === 'cutOff') this.#disconnect();
  }

  /**
   * After REQUEST_TIMED_OUT, librdkafka retries on the same connection, and does not look for a new leader. With Kafka, which runs one request
   * of a connection at a time, the client's socket timeout ends that. Here each request gets its response before that timeout.
   */
  #disconnect(): void {
    const reason = 'a write has timed out while this broker reaches no other node, so its partition may have a new leader';
    // The response goes first, because it may acknowledge other partitions.
    this.#node.platform.timers.soon(() => this.#context.connection.close(reason));
  }
}

/** Names the leaders of partitions that this node does not lead any more, so that the client need not look for them (KIP-951). */
function withLeaders(node: BrokerServices, response: ProduceResponse, context: RequestContext): ProduceResponse {
  if (context.apiVersion < FIRST_VERSION_WITH_LEADERS) return response;
  const leaders: number[] = [];
  for (const { name = '', topicId = ZERO_UUID, partitionResponses = [] } of response.responses ?? []) {
    for (const partition of partitionResponses) {
      if (partition.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) continue;
      const topic = context.apiVersion >= 13 ? node.image.topicById(topicId) : node.image.topicByName(name);
      partition.currentLeader = currentLeader(topic, partition.index);
      leaders.push(partition.currentLeader.leaderId!);
    }
  }
  if (leaders.length > 0) response.nodeEndpoints = nodeEndpoints(node.image, context.listenerName, leaders);
  return response;
}

function removeOffset(response: ProduceResponsePartitionProduceResponse): void {
  response.baseOffset = -1;
  response.logAppendTimeMs = -1;
}
