/**
 * Reports to the controller in which log directory each replica is (AssignReplicasToDirs, KIP-858). When a directory fails, the controller
 * moves the leaderships of the replicas in it.
 */
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorName } from '@millrace/protocol/internal';
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import type { Partition } from './partition.js';

export interface DirectoryController {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly send: (request: AssignReplicasToDirsRequest) => Promise<AssignReplicasToDirsResponse>;
}

const RETRY_MS = 500;
/** Kafka's limit for one request. */
const MAX_REPLICAS = 2250;

export class DirectoryAssignments {
  readonly #platform: Platform;
  readonly #controller: DirectoryController;
  /** The directory ID of each replica that is to be reported. */
  readonly #waiting = new Map<Partition, string>();
  #isSending = false;
  #isClosed = false;

  constructor(platform: Platform, controller: DirectoryController) {
    this.#platform = platform;
    this.#controller = controller;
    platform.metrics.gauge('kafka.server:type=AssignmentsManager,name=QueuedReplicaToDirAssignments', () => this.#waiting.size);
  }

  report(partition: Partition, directoryId: string): void {
    this.#waiting.set(partition, directoryId);
    if (!this.#isSending) this.#platform.timers.soon(() => this.#flush());
  }

  /** The replica is gone, or the controller knows its directory. */
  forget(partition: Partition): void {
    this.#waiting.delete(partition);
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
  }

  #flush(): void {
    if (this.#isSending || this.#isClosed || this.#waiting.size === 0) return;
    this.#isSending = true;
    const replicas = [...this.#waiting].slice(0, MAX_REPLICAS);
    this.#send(replicas)
      .then(
        (errorCode) => {
          if (errorCode === ErrorCode.NONE) return true;
          this.#platform.logger.debug('the controller does not accept log directories now', { reason: errorName(errorCode) });
          return false;
        },
        (error: unknown) => {
          logFailure(this.#platform.logger, 'silent', 'AssignReplicasToDirs failed', error);
          return false;
        },
      )
      .then((isDone) => {
        this.#isSending = false;
        // An error of a single partition means that it was deleted or moved, which the metadata will tell.
        if (isDone) for (const [partition, id] of replicas) if (this.#waiting.get(partition) === id) this.#waiting.delete(partition);
        if (isDone) this.#flush();
        else this.#platform.timers.schedule(RETRY_MS, () => this.#flush(), { keepAlive: false });
      })
      .catch((error: unknown) => this.#platform.logger.error('AssignReplicasToDirs failed', { error: String(error) }));
  }

  async #send(replicas: readonly (readonly [Partition, string])[]): Promise<number> {
    const directories = new Map<string, Map<string, number[]>>();
    for (const [{ topicId, index }, id] of replicas) {
      const topics = directories.get(id) ?? new Map<string, number[]>();
      directories.set(id, topics.set(topicId, [...(topics.get(topicId) ?? []), index]));
    }
    const { errorCode } = await this.#controller.send({
      brokerId: this.#controller.nodeId,
      brokerEpoch: this.#controller.brokerEpoch(),
      directories: Array.from(directories, ([id, topics]) => ({
        id,
        topics: Array.from(topics, ([topicId, indexes]) => ({
          topicId,
          partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
        })),
      })),
    });
    return errorCode;
  }
}
