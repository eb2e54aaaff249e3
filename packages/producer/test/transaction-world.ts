/** A `ProducerWorld` whose broker also coordinates transactions and groups. Tests script what goes wrong. */
import type { Api } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { addOffsetsToTxnApi } from '@millrace/protocol/messages/add-offsets-to-txn';
import { addPartitionsToTxnApi } from '@millrace/protocol/messages/add-partitions-to-txn';
import { endTxnApi } from '@millrace/protocol/messages/end-txn';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { txnOffsetCommitApi } from '@millrace/protocol/messages/txn-offset-commit';
import type { Producer, ProducerOptions } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';

/** An error code, or what happens to a request that is carried out or not. */
export type Trouble = number | 'lost response' | 'lost request';

export class TransactionWorld extends ProducerWorld {
  /** Requests to the coordinators: `EndTxn v5 commit`. */
  readonly calls: string[] = [];
  /** What the next requests of an API run into, by its name. */
  readonly trouble: Record<string, Trouble[]> = {};
  /** Offsets of committed transactions. */
  readonly offsets: number[] = [];
  #pendingOffsets: number[] = [];
  #epoch = -1;

  constructor(seed: number, version: 1 | 2, partitions = 1) {
    super(seed, partitions);
    this.setVersion(version);
    const node = { nodeId: 1, host: this.broker.host, port: this.broker.port, errorCode: 0, errorMessage: null };
    this.broker.handle(findCoordinatorApi, ({ coordinatorKeys }) => ({
      throttleTimeMs: 0,
      coordinators: coordinatorKeys.map((key) => ({ key, ...node })),
    }));
    this.#handle(
      initProducerIdApi,
      ({ producerId }) => `id=${producerId}`,
      (errorCode) => {
        if (errorCode === 0) this.#epoch++;
        return { throttleTimeMs: 0, errorCode, producerId: 7, producerEpoch: this.#epoch };
      },
    );
    this.#handle(
      addPartitionsToTxnApi,
      ({ v3AndBelowTopics }) => v3AndBelowTopics[0]!.partitions.join(),
      (errorCode, { v3AndBelowTopics }) => ({
        throttleTimeMs: 0,
        resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: errorCode })),
        })),
      }),
    );
    this.#handle(
      addOffsetsToTxnApi,
      ({ groupId }) => groupId,
      (errorCode) => ({ throttleTimeMs: 0, errorCode }),
    );
    this.#handle(
      txnOffsetCommitApi,
      ({ groupId, memberId, generationIdOrMemberEpoch }) => `${groupId} ${memberId}/${generationIdOrMemberEpoch}`,
      (errorCode, { topics }) => {
        if (errorCode === 0)
          this.#pendingOffsets = topics.flatMap(({ partitions }) => partitions.map(({ committedOffset }) => committedOffset));
        return {
          throttleTimeMs: 0,
          topics: topics.map(({ name, partitions }) => ({
            name,
            partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
          })),
        };
      },
    );
    this.#handle(
      endTxnApi,
      ({ committed }) => (committed ? 'commit' : 'abort'),
      (errorCode, { committed, producerEpoch }, usedVersion) => {
        if (errorCode !== 0) return { throttleTimeMs: 0, errorCode };
        if (committed) this.offsets.push(...this.#pendingOffsets);
        this.#pendingOffsets = [];
        if (usedVersion < 5) return { throttleTimeMs: 0, errorCode };
        // A repeated request has the epoch before the last.
        if (producerEpoch === this.#epoch) this.#epoch++;
        return { throttleTimeMs: 0, errorCode, producerId: 7, producerEpoch: this.#epoch };
      },
    );
  }

  /** Finalizes `transaction.version`. Clients learn of it with their next connection. */
  setVersion(version: number): void {
    this.broker.features.set('transaction.version', version);
  }

  transactional(options: Partial<ProducerOptions> = {}): Producer {
    return this.producer({ transactionalId: 'tx', lingerMs: 0, maxBlockMs: 5_000, ...options });
  }

  #handle<Request, Response>(
    of: Api<Request, Response>,
    describe: (request: Parameters<Parameters<typeof this.broker.handle<Request, Response>>[1]>[0]) => string,
    respond: (
      errorCode: number,
      request: Parameters<Parameters<typeof this.broker.handle<Request, Response>>[1]>[0],
      version: number,
    ) => Response,
  ): void {
    this.broker.handle(of, (request, version) => {
      this.calls.push(`${of.name} v${version} ${describe(request)}`);
      const trouble = this.trouble[of.name]?.shift() ?? ErrorCode.NONE;
      if (trouble === 'lost request') return 'close';
      const response = respond(typeof trouble === 'number' ? trouble : ErrorCode.NONE, request, version);
      return trouble === 'lost response' ? 'close' : response;
    });
  }
}
