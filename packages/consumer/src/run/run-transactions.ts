/**
 * The option `transaction` of `run`: each call of a handler runs in a transaction that also commits the offset after its records. Positions
 * also move without a call: at the start, and past markers and aborted records. The automatic commits send those in transactions too.
 */
import type { Committer, NetworkClient, OffsetToCommit, SignalOptions } from '@millrace/network-client';
import { waitForFarewell } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { KafkaError } from '@millrace/protocol/internal';
import type { ConsumerCore } from '../consumer-core.js';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { isMissing, isRecreated } from '../topic-ids.js';
import { BatchLimit } from './batch-limit.js';
import { CommitWait } from './commit-wait.js';
import { errorText } from './dead-letter.js';
import { hasTimeoutCode, interruptionOf, isOutage, isOutcomeUnknown, verdictOn, type TransactionStatus } from './failure-policy.js';
import type { AsMember, HandlerCall } from './handler-offsets.js';
import { TransactionContent, type TransactionCall } from './transaction-content.js';

/** What `run` needs of a transaction. Those of `@millrace/producer` have it. */
export interface RunTransaction {
  readonly timeoutMs?: number;
  send(record: never, options?: SignalOptions): Promise<unknown>;
  sendBatch(topic: string, records: never, options?: SignalOptions): Promise<unknown>;
  schedule?(record: never, options: never): Promise<unknown>;
  cancelScheduled?(topic: string, id: string, options?: SignalOptions): Promise<void>;
  sendOffsets(source: never): Promise<void>;
  commit(): Promise<void>;
  /** @internal Lets the producer continue if this transaction expires. */
  supervise?(): TransactionStatus;
}

/** A `Producer` with a `transactionalId`. */
export interface TransactionalProducer<Transaction extends RunTransaction = RunTransaction> {
  transaction(work: (transaction: Transaction) => Promise<void>, options?: SignalOptions): Promise<unknown>;
}

/** A handler only adds records. If it could commit, its results would be committed without the offsets. */
export type HandlerTransaction<Transaction extends RunTransaction = RunTransaction> = Pick<
  Transaction,
  'send' | 'sendBatch' | 'schedule' | 'cancelScheduled'
>;

/** A short `stopTimeoutMs` must still leave time for the requests of a commit. */
const MIN_COMMIT_WAIT_MS = 3_000;

type TransactionWork = (transaction: HandlerTransaction) => unknown;

/** Runs `work` for these records in a transaction. */
export type AddCall = (call: TransactionCall, records: readonly ConsumerRecord[], work: TransactionWork) => Promise<void>;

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
  readonly isEnding: () => boolean;
  /** The producer cannot run transactions. */
  onFatal(error: unknown): void;
}

export class RunTransactions {
  readonly batchLimit: BatchLimit = new BatchLimit();
  readonly commitWait: CommitWait;
  readonly #parts: TransactionParts;
  /** The producer's own queue would time out behind a slow handler. */
  #last: Promise<unknown> = Promise.resolve();
  /** The commit of positions that waits for its turn. */
  #waiting: Promise<void> | null = null;
  #isPreparing = false;

  constructor(parts: TransactionParts) {
    this.#parts = parts;
    this.commitWait = new CommitWait(parts.client.platform.clock);
  }

  /** The wait between two attempts during an outage. It does not grow, so that the run continues soon after the cluster has returned. */
  get outageBackoffMs(): number {
    return this.#parts.client.settings.retryBackoffMaxMs;
  }

  /**
   * Begins an empty transaction, which first aborts what is left open: by a crashed instance with the same transactional ID, or by an abort
   * without a response. Its pending offsets would keep the group from reading until it times out.
   */
  prepare(): void {
    if (this.#isPreparing) return;
    this.#isPreparing = true;
    this.#repeatWhile(isOutage, () => this.#inTurn(() => this.#parts.producer.transaction(async () => {})))
      .catch((error: unknown) => {
        // After other errors, the first record tries again.
        if (error instanceof TypeError || verdictOn(error) === 'fatal') this.#parts.onFatal(error);
      })
      .finally(() => {
        this.#isPreparing = false;
      });
  }

  /** Runs one call in a transaction of its own. */
  around(call: TransactionCall, records: readonly ConsumerRecord[], work: TransactionWork): Promise<void> {
    return this.transact(call, (add) => add(call, records, work));
  }

  /** Commits the calls that `fill` adds, one after the other, with the offsets after their records. A failure is noted in `first`. */
  transact(first: TransactionCall, fill: (add: AddCall) => Promise<void>): Promise<void> {
    const done = this.#inTurn(async () => {
      const content = new TransactionContent(first, this.#parts.isEnding);
      const { clock } = this.#parts.client.platform;
      let begun: { readonly atMs: number; readonly timeoutMs: number; readonly status: TransactionStatus | undefined } | undefined;
      const transact = async (transaction: RunTransaction): Promise<void> => {
        const status = transaction.supervise?.();
        begun = { atMs: clock.monotonic(), timeoutMs: transaction.timeoutMs ?? Infinity, status };
        const given = {
          send: transaction.send.bind(transaction),
          sendBatch: transaction.sendBatch.bind(transaction),
          ...(transaction.schedule && { schedule: transaction.schedule.bind(transaction) }),
          ...(transaction.cancelScheduled && { cancelScheduled: transaction.cancelScheduled.bind(transaction) }),
        };
        await fill(async (call, records, work) => {
          // A send of an earlier call has failed, so this call would be in vain.
          if (status?.failure) throw status.failure;
          await content.add(call, records, () => work(given));
        });
        const { states, offsets } = content;
        if (states.length === 0) return;
        await this.#sendOffsets(transaction, content, offsets);
        content.isCommitting = true;
        await this.#commit(transaction, states, offsets);
        this.commitWait.onCommitted();
        this.batchLimit.onCommitted(content.records, clock.monotonic() - begun.atMs, begun.timeoutMs);
      };
      try {
        await this.#parts.producer.transaction(transact, { signal: content.signal });
      } catch (thrown) {
        const status = begun?.status;
        // Only the abort has shown whether the producer can continue.
        const error = (hasTimeoutCode(thrown) || isOutage(thrown)) && verdictOn(status?.failure) === 'fatal' ? status!.failure : thrown;
        if (begun === undefined) first.interruption = isOutage(error) ? 'outage' : null;
        else first.interruption = status === undefined ? null : interruptionOf(status);
        if (begun !== undefined && status?.wasUnanswered !== true)
          this.batchLimit.onFailed(error, content.records, clock.monotonic() - begun.atMs, begun.timeoutMs);
        this.#afterFailure();
        throw error;
      } finally {
        content.close();
        this.commitWait.endExclusion();
      }
    });
    return this.commitWait.count(done);
  }

  /** The handler of another partition may have the producer. A rebalance waits for that no longer than for its own handlers. */
  async commitPositions(): Promise<void> {
    const { producer, client, stopTimeoutMs } = this.#parts;
    if (this.#moved().length === 0) return;
    this.#waiting ??= this.#inTurn(() => {
      this.#waiting = null;
      return producer.transaction((transaction) => this.#commitMoved(transaction));
    }).catch((error: unknown) => {
      this.#afterFailure();
      if (verdictOn(error) !== 'fatal') throw error;
      // That ends the run. If a shutdown has closed the producer, no record is repeated: each was committed with its results.
      this.#parts.onFatal(error);
    });
    await waitForFarewell(client.platform.timers, this.#waiting, Math.max(stopTimeoutMs, MIN_COMMIT_WAIT_MS));
  }

  /** After the loss of the partitions, no further call would finish the abort, or show that the producer is fenced. */
  #afterFailure(): void {
    if (!this.#parts.isEnding()) this.prepare();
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
    const offsets = core.consumed(states);
    transaction.supervise?.();
    await this.#sendOffsets(transaction, call, offsets);
    await this.#commit(transaction, states, offsets);
  }

  #sendOffsets(transaction: RunTransaction, call: HandlerCall, offsets: OffsetToCommit[]): Promise<void> {
    const { core, groupId } = this.#parts;
    const source: OffsetSource = {
      groupMetadata: () => ({ groupId, ...call.member }),
      consumedOffsets: () => offsets,
      asHandlerMember: () => core.handlerOffsets.asMember(offsets, call),
    };
    // This package does not depend on the producer's types.
    return transaction.sendOffsets(source as never);
  }

  /** `offsets` has one entry for each of `states`. */
  async #commit(transaction: RunTransaction, states: readonly PartitionState[], offsets: readonly OffsetToCommit[]): Promise<void> {
    const before = states.map((state) => state.committedOffset);
    for (const [index, state] of states.entries()) state.committedOffset = offsets[index]!.offset;
    try {
      await this.#repeatWhile(isOutcomeUnknown, () => transaction.commit());
    } catch (error) {
      // After a fatal error, the outcome may be unknown.
      if (verdictOn(error) !== 'fatal') for (const [index, state] of states.entries()) state.committedOffset = before[index]!;
      throw error;
    }
  }

  /** Only the end of the run limits the attempts. Each of them has tried for the producer's `maxBlockMs`. */
  async #repeatWhile(isTemporary: (error: unknown) => boolean, attempt: () => Promise<void>): Promise<void> {
    const { timers, logger } = this.#parts.client.platform;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!isTemporary(error) || this.#parts.isEnding()) throw error;
        // The error of a transaction has advice for its owner, which the application is not.
        const reason = error instanceof KafkaError && 'isFatal' in error ? error.cause : error;
        logger.warn('the transaction coordinator does not respond, trying again', { error: errorText(reason) });
        await sleep(timers, this.outageBackoffMs);
        if (this.#parts.isEnding()) throw error;
      }
    }
  }

  async #inTurn(transact: () => Promise<unknown>): Promise<void> {
    const done = this.#last.then(transact);
    this.#last = done.catch(() => {}); // the caller gets the error
    await done;
  }
}
