/**
 * The state of one transaction, from its beginning until its end is written. The producer's records go through `admits`, and each failure
 * comes to `fail`: a transaction that lacks a record can only be aborted.
 */
import type { OffsetToCommit } from '@millrace/network-client';
import { ErrorCode, isRetriable, KafkaError } from '@millrace/protocol/internal';
import type { PartitionQueue } from './partition-queue.js';
import { abortable, contentFailure, coordinatorFailure, fatal, TransactionError } from './transaction-error.js';
import type { ConsumerGroupMetadata, TransactionRequests } from './transaction-requests.js';

/** What a transaction needs from its producer. */
export interface TransactionRecords {
  /** Resolves when every record has an outcome. */
  flush(): Promise<void>;
  /** Fails the records that were never sent, and those that cannot be sent again. */
  drop(reason: Error): void;
  /** Sends what `admits` allows now. */
  wake(): void;
  /** The transaction was committed or aborted. */
  onEnd(): void;
  /** Nobody waits for this abort; the coordinator will abort the transaction after its time-out. */
  onAbortFailed(error: Error): void;
}

/** Calls `send` with the consumer's current member, and again if a rebalance has changed that and the consumer has kept its partition. */
export type AsMember = (
  send: (member: Omit<ConsumerGroupMetadata, 'groupId'>, withTopicIds?: readonly OffsetToCommit[]) => Promise<void>,
) => Promise<void>;

type State = 'open' | 'committing' | 'aborting' | 'ended';

export class OpenTransaction {
  /** A request to a coordinator got no response, so that a failure of this transaction may be due to an outage. */
  wasUnanswered = false;
  isCommitted = false;
  readonly #requests: TransactionRequests;
  readonly #records: TransactionRecords;
  readonly #partitions = new Set<PartitionQueue>();
  #toAdd: PartitionQueue[] = [];
  #state: State = 'open';
  #failure: TransactionError | null = null;
  /** The coordinator may know of this transaction, and so must learn of its end. */
  #isStarted = false;
  #isExpiryAbortable = false;
  #lastRequest: Promise<unknown> = Promise.resolve();
  #ending: Promise<void> | null = null;
  /** The last commit got no response: it can only be repeated. */
  #unknownOutcome: TransactionError | null = null;

  constructor(requests: TransactionRequests, records: TransactionRecords) {
    this.#requests = requests;
    this.#records = records;
  }

  get transactionalId(): string {
    return this.#requests.settings.transactionalId;
  }

  get timeoutMs(): number {
    return this.#requests.settings.transactionTimeoutMs;
  }

  get usesVersion2(): boolean {
    return this.#requests.usesVersion2;
  }

  get hasEnded(): boolean {
    return this.#state === 'ended';
  }

  get failure(): TransactionError | null {
    return this.#failure;
  }

  get isEnding(): boolean {
    return this.#ending !== null;
  }

  get isAborting(): boolean {
    return this.#state === 'aborting';
  }

  /** The producer is over, and with it every record that has no outcome. */
  get isFatal(): boolean {
    return this.#failure?.isFatal === true;
  }

  /** The last commit or abort got no response, and none is under way. */
  get isInDoubt(): boolean {
    return this.#ending === null && (this.#state === 'committing' || this.#state === 'aborting');
  }

  /** Why nothing can be added to the transaction any more; null while it can. */
  get refusal(): Error | null {
    if (this.#state === 'open' || this.isFatal) return this.#failure;
    return this.#state === 'aborting' ? abortedRecord() : this.#wrongState();
  }

  /** Why the producer cannot begin another transaction now. */
  get obstacle(): Error {
    if (this.isFatal) return this.#failure!;
    return (
      this.#unknownOutcome ?? new TypeError('the previous transaction is still open; commit or abort it first, or use another producer')
    );
  }

  /** Whether batches of this partition may be sent. In version 1 of transactions, the coordinator must know the partition first. */
  admits(queue: PartitionQueue): boolean {
    if (this.#partitions.has(queue)) return true;
    if (this.#requests.usesVersion2) {
      this.#partitions.add(queue);
      this.#isStarted = true;
      return true;
    }
    if (this.#toAdd.includes(queue)) return false;
    this.#toAdd.push(queue);
    // Runs after the current turn of the sender, so one request has all partitions that it found.
    if (this.#toAdd.length === 1) void this.#inOrder(() => this.#addPartitions());
    return false;
  }

  /**
   * Leaves it to the abort to tell an expired transaction from a fenced producer, which get the same errors. In version 2, the coordinator
   * responds to the abort of an expired transaction with the next epoch, and refuses that of a fenced producer. InitProducerId must not be
   * used for this: it aborts the open transaction of a successor before it compares the epochs.
   */
  abortAfterExpiry(): void {
    this.#isExpiryAbortable = this.usesVersion2;
  }

  /** A record or offsets are missing in the transaction. */
  fail(cause: Error): void {
    this.#fail(contentFailure(cause, this.transactionalId));
  }

  async sendOffsets(group: ConsumerGroupMetadata, offsets: readonly OffsetToCommit[], asMember: AsMember | null = null): Promise<void> {
    const refusal = this.refusal;
    if (refusal !== null) throw refusal;
    await this.#inOrder(async () => {
      if (this.#failure !== null) throw this.#failure;
      try {
        if (!this.#requests.usesVersion2) await this.#requests.addGroup(group.groupId);
        this.#isStarted = true;
        if (asMember === null) await this.#requests.commitOffsets(group, offsets);
        else await asMember((member, sent = offsets) => this.#requests.commitOffsets({ ...member, groupId: group.groupId }, sent));
      } catch (error) {
        this.#noteStart(error);
        throw this.#failAtCoordinator(error);
      }
    });
  }

  /** After an unknown outcome, a further call asks for it again. */
  commit(): Promise<void> {
    if (this.#state === 'aborting' || this.#state === 'ended') return Promise.reject(this.isFatal ? this.#failure! : this.#wrongState());
    this.#state = 'committing';
    return this.#once(async () => {
      await this.#records.flush();
      await this.#inOrder(() => this.#commit());
    });
  }

  async abort(): Promise<void> {
    if (this.#state === 'committing') {
      // A commit that fails for good leaves the transaction open.
      await this.#ending?.catch(() => {});
      if (this.#unknownOutcome !== null) throw this.#unknownOutcome;
    }
    if (this.#state === 'ended') throw this.isFatal ? this.#failure! : this.#wrongState();
    this.#state = 'aborting';
    await this.#once(async () => {
      this.#records.drop(this.#failure ?? abortedRecord());
      await this.#records.flush();
      await this.#inOrder(() => this.#abort());
    });
  }

  /** As `abort`, but also after a commit without a response: the coordinator decides. @throws if that commit had arrived */
  async forceAbort(): Promise<void> {
    if (!this.isInDoubt || this.isAborting) return this.abort();
    await this.#once(async () => {
      try {
        await this.#requests.end(false);
      } catch (error) {
        if (isUnanswered(error)) throw error;
        await this.#commit();
        throw new KafkaError(ErrorCode.INVALID_TXN_STATE, 'the last transaction was committed, although its commit got no response');
      }
      this.#requests.needNewEpoch();
      this.#end();
    });
  }

  /** Aborts unless the transaction has ended. Never rejects: the reason for the abort matters more than its failure. */
  async abandon(): Promise<void> {
    if (this.#state === 'ended') return;
    await this.abort().catch((error: Error) => {
      if (!this.hasEnded && this.#unknownOutcome === null) this.#records.onAbortFailed(error);
    });
  }

  async #commit(): Promise<void> {
    if (this.#failure !== null) {
      if (!this.#failure.isFatal) this.#state = 'open';
      throw this.#failure;
    }
    try {
      if (this.#isStarted) await this.#requests.end(true);
    } catch (error) {
      if (isUnanswered(error)) {
        this.wasUnanswered = true;
        const { code } = coordinatorFailure(error as Error, this.transactionalId);
        const message = `the outcome of the commit is not known: ${(error as Error).message}; call commit again, or`;
        this.#unknownOutcome = new TransactionError(code, `${message} close this producer`, true, error);
        throw this.#unknownOutcome;
      }
      this.#unknownOutcome = null;
      const failure = this.#failAtCoordinator(error);
      if (!failure.isFatal) this.#state = 'open';
      throw failure;
    }
    this.#end();
  }

  async #abort(): Promise<void> {
    if (this.#failure?.isFatal === true) throw this.#failure;
    try {
      if (this.#isStarted) await this.#requests.end(false);
    } catch (error) {
      const failure = coordinatorFailure(error as Error, this.transactionalId);
      // `abort` can be called again.
      if (isUnanswered(error)) throw failure;
      // Version 1 refuses to abort a transaction whose first request has not arrived. It checks the epoch first, so that is still valid.
      const isUnknown = this.wasUnanswered && !this.usesVersion2 && failure.code === ErrorCode.INVALID_TXN_STATE;
      // Nothing is left to try if the coordinator refuses even the abort.
      if (!isUnknown) throw this.#fail(failure.isFatal ? failure : fatal(failure.code, (error as Error).message, error));
      // That request may still be on its way.
      this.#requests.needNewEpoch();
    }
    this.#end();
  }

  async #addPartitions(): Promise<void> {
    const queues = this.#toAdd.splice(0);
    if (this.#state === 'aborting' || this.#failure !== null) return;
    try {
      await this.#requests.addPartitions(queues);
      this.#isStarted = true;
      for (const queue of queues) this.#partitions.add(queue);
      this.#records.wake();
    } catch (error) {
      this.#noteStart(error);
      this.#failAtCoordinator(error);
    }
  }

  /** Without a response, the coordinator may have started the transaction. */
  #noteStart(error: unknown): void {
    if (isUnanswered(error)) this.#isStarted = this.wasUnanswered = true;
  }

  #failAtCoordinator(error: unknown): TransactionError {
    return this.#fail(coordinatorFailure(error as Error, this.transactionalId, this.#isExpiryAbortable ? abortable : fatal));
  }

  #fail(failure: TransactionError): TransactionError {
    if (this.#state === 'ended') return failure;
    // A fatal failure replaces one that an abort would have solved.
    if (this.#failure === null || (failure.isFatal && !this.#failure.isFatal)) {
      this.#failure = failure;
      this.#records.drop(failure);
      if (failure.isFatal) this.#state = 'ended';
    }
    return this.#failure;
  }

  #wrongState(): Error {
    const states = { open: 'is open', committing: 'is being committed', aborting: 'is being aborted', ended: 'has ended' };
    return new TypeError(`the transaction ${states[this.#state]}`);
  }

  #end(): void {
    this.isCommitted = this.#state === 'committing';
    this.#state = 'ended';
    this.#records.onEnd();
  }

  /** One after the other: the end of the transaction must be the last request. */
  #inOrder<T>(run: () => Promise<T>): Promise<T> {
    const done = this.#lastRequest.then(run);
    this.#lastRequest = done.catch(() => {});
    return done;
  }

  /** Calls that come while the transaction ends share the outcome. */
  #once(run: () => Promise<void>): Promise<void> {
    this.#ending ??= run().finally(() => {
      this.#ending = null;
    });
    return this.#ending;
  }
}

/** For records that were not acknowledged when their transaction was aborted. */
export function abortedRecord(): KafkaError {
  return new KafkaError(ErrorCode.OPERATION_NOT_ATTEMPTED, 'the record was not written, because its transaction was aborted');
}

/** Whether the coordinator may have done what it was asked for. */
function isUnanswered(error: unknown): boolean {
  return !(error instanceof KafkaError) || isRetriable(error.code);
}
