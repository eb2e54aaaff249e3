/**
 * The option `callsPerTransaction` of `run`: the calls that are ready run one after the other in one transaction. A failure cannot be
 * attributed to one of them, because a send that nobody awaits fails later. So it counts for none, and their lanes repeat them singly.
 */
import type { TimeSlice } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { errorText } from './dead-letter.js';
import { verdictOn } from './failure-policy.js';
import type { Lane } from './lane.js';
import type { AddCall, RunTransactions } from './run-transactions.js';
import type { Runner } from './runner.js';
import type { TransactionCall } from './transaction-content.js';

/** No call begins after this time, so that slow handlers do not hold back the results of the earlier ones. */
const MAX_GATHER_MS = 100;

export interface SharingLane extends Lane {
  /** The first record of the next call, if that can share a transaction now. */
  readonly readyRecord: ConsumerRecord | undefined;
  /** Calls the handler through `around`. The records stay unprocessed until `settle`. */
  callAhead(around: AddCall, maxRecords: number): Promise<unknown>;
  settle(isCommitted: boolean): void;
}

export interface SharingParts {
  readonly runner: Runner;
  readonly transactions: RunTransactions;
  readonly platform: Platform;
  readonly slice: TimeSlice;
  readonly callsPerTransaction: number;
  isEnding(): boolean;
  onFatal(error: unknown): void;
}

/** Both offsets are included. */
interface OffsetRange {
  readonly first: number;
  last: number;
}

interface SharedTransaction {
  readonly members: Map<SharingLane, OffsetRange>;
  readonly committed: Promise<void>;
  /** Resolves when the members know the outcome. */
  readonly settled: Promise<void>;
  isSettled: boolean;
}

export class SharedTransactions {
  readonly #parts: SharingParts;
  /** The records of each partition in its last failed transaction. They outlast a lane, which a failing handler can end with `pause`. */
  readonly #failed = new WeakMap<PartitionState, OffsetRange>();

  constructor(parts: SharingParts) {
    this.#parts = parts;
  }

  accepts(state: PartitionState, { offset }: ConsumerRecord): boolean {
    const range = this.#failed.get(state);
    return range === undefined || offset < range.first || offset > range.last;
  }

  /** The task of a lane whose `record` is ready. `call` stands for that lane while the transaction begins. */
  async run(first: SharingLane, record: ConsumerRecord, call: TransactionCall): Promise<void> {
    const members = new Map([[first, { first: record.offset, last: record.offset }]]);
    // The transaction begins in a later turn.
    const committed: Promise<void> = this.#parts.transactions.transact(call, (add) => this.#gather(first, shared, add));
    const settled = committed.then(
      () => this.#settle(shared, true),
      (error: unknown) => {
        this.#settle(shared, false);
        this.#report(error, [...members.keys()].find((lane) => lane.isAbandoned)?.state);
      },
    );
    const shared: SharedTransaction = { members, committed, settled, isSettled: false };
    await settled;
  }

  async #gather(first: SharingLane, shared: SharedTransaction, add: AddCall): Promise<void> {
    const { runner, transactions, platform, slice, callsPerTransaction } = this.#parts;
    const { members } = shared;
    const deadlineMs = platform.clock.monotonic() + MAX_GATHER_MS;
    let callsLeft = callsPerTransaction;
    let recordsLeft = transactions.batchLimit.maxRecords;
    for (const lane of this.#lanesFrom(first)) {
      // A transaction whose call is abandoned ends before this loop does.
      for (let record = lane.readyRecord; record !== undefined && !shared.isSettled; record = lane.readyRecord) {
        const range = members.get(lane) ?? { first: record.offset, last: record.offset };
        // A rebalance or a stop must wait for the commit, as it does for the lane that has begun the transaction.
        if (!members.has(lane)) runner.join(lane, () => shared.settled);
        members.set(lane, range);
        // The next call follows when the handler has returned, but the span of this one lasts until the commit.
        await new Promise<unknown>((resolve, reject) => {
          const around: AddCall = (call, records, work) => {
            range.last = records.at(-1)!.offset;
            recordsLeft -= records.length;
            const returned = add(call, records, work);
            resolve(returned);
            return returned.then(() => shared.committed);
          };
          lane.callAhead(around, recordsLeft).then(resolve, reject);
        });
        if (slice.isOver) await slice.next();
        if (--callsLeft === 0 || recordsLeft === 0 || platform.clock.monotonic() >= deadlineMs) return;
      }
    }
  }

  #settle(shared: SharedTransaction, isCommitted: boolean): void {
    shared.isSettled = true;
    for (const [lane, range] of shared.members) {
      lane.settle(isCommitted);
      if (!isCommitted) this.#failed.set(lane.state, range);
    }
  }

  #report(error: unknown, abandoned: PartitionState | undefined): void {
    if (this.#parts.isEnding()) return;
    // The outcome may be unknown, so the calls must not be repeated.
    if (verdictOn(error) === 'fatal') return this.#parts.onFatal(error);
    const { logger } = this.#parts.platform;
    if (abandoned === undefined) return logger.warn('a transaction failed, repeating its calls one by one', { error: errorText(error) });
    const { topic, partition } = abandoned;
    logger.warn('a transaction was aborted, because the consumer gave up one of its partitions', { topic, partition });
  }

  /** The others follow by their age, also those that a poll adds meanwhile. */
  *#lanesFrom(first: SharingLane): Iterable<SharingLane> {
    yield first;
    // A run with transactions has only ordered lanes.
    yield* this.#parts.runner.lanes.values() as Iterable<SharingLane>;
  }
}
