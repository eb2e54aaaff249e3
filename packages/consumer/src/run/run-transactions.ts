/**
 * The option `transaction` of `run`: each call of a handler runs in a transaction that also commits the offset after its records. Positions
 * also move without a call: at the start, and past markers and aborted records. The automatic commits send those in transactions too.
 */
import type { Committer, NetworkClient, OffsetToCommit, SignalOptions } from '@millrace/network-client';
import { waitForFarewell } from '@millrace/network-client/internal';
import type { ConsumerCore } from '../consumer-core.js';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { isMissing, isRecreated } from '../topic-ids.js';
import { BatchLimit } from './batch-limit.js';
import { verdictOn } from './failure-policy.js';
import type { AsMember, HandlerCall } from './handler-offsets.js';

/** What `run` needs of a transaction. Those of `@millrace/producer` have it. */
export interface RunTransaction {
  readonly timeoutMs?: number;
  send(record: never, options?: SignalOptions): Promise<unknown>;
  sendBatch(topic: string, records: never, options?: SignalOptions): Promise<unknown>;
  sendOffsets(source: never): Promise<void>;
  commit(): Promise<void>;
}

/** A `Producer` with a `transactionalId`. */
export interface TransactionalProducer<Transaction extends RunTransaction = RunTransaction> {
  transaction(work: (transaction: Transaction) => Promise<void>, options?: SignalOptions): Promise<unknown>;
}

/** A handler only adds records. If it could commit, its results would be committed without the offsets. */
export type HandlerTransaction<Transaction extends RunTransaction = RunTransaction> = Pick<Transaction, 'send' | 'sendBatch'>;

/** A short `stopTimeoutMs` must still leave time for the requests of a commit. */
const MIN_COMMIT_WAIT_MS = 3_000;

type TransactionCall = HandlerCall & { readonly signal: AbortSignal };

interface OffsetSource {
  groupMetadata(): Committer & { readonly groupId: string | null };
  consumedOffsets(): OffsetToCommit[];
  asHandlerMember(): AsMember | null;
}

export interface TransactionParts {
  readonly producer: TransactionalProducer;
  readonly core: ConsumerCore;
  readonly client: NetworkClient;
  readonly groupId: string | null;
  readonly stopTimeoutMs: number;
  /** The producer cannot run transactions. */
  onFatal(error: unknown): void;
}

export class RunTransactions {
  readonly batchLimit: BatchLimit = new BatchLimit();
  readonly #parts: TransactionParts;
  /** The producer's own queue would time out behind a slow handler. */
  #last: Promise<unknown> = Promise.resolve();
  /** The commit of positions that waits for its turn. */
  #waiting: Promise<void> | null = null;

  constructor(parts: TransactionParts) {
    this.#parts = parts;
  }

  /**
   * Aborts the transaction that a crashed instance with the same transactional ID has left open. Its pending offsets would keep the group
   * from reading until it times out.
   */
  fencePredecessor(): void {
    this.#inTurn(() => this.#parts.producer.transaction(async () => {})).catch((error: unknown) => {
      // After other errors, the first record tries again.
      if (error instanceof TypeError || verdictOn(error) === 'fatal') this.#parts.onFatal(error);
    });
  }

  /** The signal aborts the transaction of an abandoned call, which would block the producer. */
  around(call: TransactionCall, records: readonly ConsumerRecord[], work: (transaction: HandlerTransaction) => unknown): Promise<void> {
    const { producer, client } = this.#parts;
    const { clock } = client.platform;
    const { topic, partition, offset, leaderEpoch } = records.at(-1)!;
    const transact = async (transaction: RunTransaction): Promise<void> => {
      const { timeoutMs = Infinity } = transaction;
      const begunMs = clock.monotonic();
      try {
        await work({ send: transaction.send.bind(transaction), sendBatch: transaction.sendBatch.bind(transaction) });
        await this.#commit(transaction, call, [call.state], [{ topic, partition, offset: offset + 1, leaderEpoch }]);
        this.batchLimit.onCommitted(records.length, clock.monotonic() - begunMs, timeoutMs);
      } catch (error) {
        this.batchLimit.onFailed(error, records.length, clock.monotonic() - begunMs, timeoutMs);
        throw error;
      }
    };
    return this.#inTurn(() => producer.transaction(transact, { signal: call.signal }));
  }

  /** The handler of another partition may have the producer. A rebalance waits for that no longer than for its own handlers. */
  async commitPositions(): Promise<void> {
    const { producer, client, stopTimeoutMs } = this.#parts;
    if (this.#moved().length === 0) return;
    this.#waiting ??= this.#inTurn(() => {
      this.#waiting = null;
      return producer.transaction((transaction) => this.#commitMoved(transaction));
    }).catch((error: unknown) => {
      if (verdictOn(error) !== 'fatal') throw error;
      // That ends the run. If a shutdown has closed the producer, no record is repeated: each was committed with its results.
      this.#parts.onFatal(error);
    });
    await waitForFarewell(client.platform.timers, this.#waiting, Math.max(stopTimeoutMs, MIN_COMMIT_WAIT_MS));
  }

  /** A position lags behind a transaction whose call has not returned or was abandoned. To commit it would repeat the results. */
  #moved(): PartitionState[] {
    const { core, client } = this.#parts;
    const { view } = client.metadata;
    if (core.commits.transactions !== this || core.membership!.isLost) return [];
    return [...core.assigned.values()]
      .filter((state) => core.processedUntil(state).offset > state.committedOffset)
      .filter(({ topic, topicId }) => !isMissing(view, topic) && !isRecreated(view, topic, topicId));
  }

  async #commitMoved(transaction: RunTransaction): Promise<void> {
    const { core } = this.#parts;
    const states = this.#moved();
    if (states.length === 0) return;
    const call: HandlerCall = {
      state: states[0]!,
      member: core.commits.committer,
      get isAbandoned() {
        return states.some((state) => !state.isAssigned);
      },
    };
    await this.#commit(transaction, call, states, core.consumed(states));
  }

  /** `offsets` has one entry for each of `states`. */
  async #commit(
    transaction: RunTransaction,
    call: HandlerCall,
    states: readonly PartitionState[],
    offsets: OffsetToCommit[],
  ): Promise<void> {
    const { core, groupId } = this.#parts;
    const source: OffsetSource = {
      groupMetadata: () => ({ groupId, ...call.member }),
      consumedOffsets: () => offsets,
      asHandlerMember: () => core.handlerOffsets.asMember(offsets, call),
    };
    // This package does not depend on the producer's types.
    await transaction.sendOffsets(source as never);
    const before = states.map((state) => state.committedOffset);
    for (const [index, state] of states.entries()) state.committedOffset = offsets[index]!.offset;
    try {
      await transaction.commit();
    } catch (error) {
      // After a fatal error, the outcome may be unknown.
      if (verdictOn(error) !== 'fatal') for (const [index, state] of states.entries()) state.committedOffset = before[index]!;
      throw error;
    }
  }

  async #inTurn(transact: () => Promise<unknown>): Promise<void> {
    const done = this.#last.then(transact);
    this.#last = done.catch(() => {}); // the caller gets the error
    await done;
  }
}
