/** Processes the records of one poll in the order of their partition. A record of a retry topic waits here, unprocessed, until it is due. */
import { partitionText, type HealthProblem } from '@millrace/network-client';
import type { ConsumerRecord, PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { batchInDoubt, batchOutcome, type BatchReturn } from './batch-outcome.js';
import { STUCK_AFTER_FAILURES, type Task } from './lane.js';
import { RecordLane, type LaneCall, type RunParts } from './record-lane.js';
import type { AddCall } from './run-transactions.js';
import type { SharingLane } from './shared-transactions.js';

/** What a call of `eachBatch` has done with its argument. */
interface BatchReport {
  usedResolve: boolean;
  hasPaused: boolean;
}

export class OrderedLane extends RecordLane implements SharingLane {
  readonly #polled: PolledRecords;
  #list: readonly ConsumerRecord[] | null = null;
  readonly #abort = new AbortController();
  /** The index of the first record that is not processed. */
  #next = 0;
  /** How many records directly before it went to another topic. The application never commits those. */
  #givenUp = 0;
  /** How many records from `#next` on are in a shared transaction that has not ended. */
  #ahead = 0;
  /** How many calls of `eachBatch` in a row have returned without a processed record. */
  #idleCalls = 0;

  constructor(run: RunParts, state: PartitionState, polled: PolledRecords) {
    super(run, state);
    this.#polled = polled;
  }

  /** They are made on first use. While a lane waits for the other partitions, the garbage collector would copy each of them twice. */
  get #records(): readonly ConsumerRecord[] {
    this.#list ??= this.#polled.toArray();
    return this.#list;
  }

  get firstUnprocessed(): ConsumerRecord | undefined {
    return this.#records[this.#next];
  }

  get isDone(): boolean {
    return this.#next >= this.#polled.length || this.state.isPaused || !this.state.isAssigned;
  }

  /** On live records, the next fetch of the partition is in flight, and a poll after each of the small lanes would find nothing. */
  override get needsPoll(): boolean {
    const { fetchingFrom: broker, key } = this.state;
    return this.isStopping || this.#next < this.#polled.length || broker?.isBusy !== true || !broker.targets.has(key);
  }

  get readyRecord(): ConsumerRecord | undefined {
    const { shared, permit } = this.run;
    if (shared === null || this.isDone || this.isStopping || this.delay !== null || !permit.isHeld) return undefined;
    const record = this.#records[this.#next + this.#ahead];
    return record !== undefined && this.isDue(record) && shared.accepts(this.state, record) ? record : undefined;
  }

  nextTask(): Task | null {
    if (this.running > 0 || this.delay !== null) return null;
    const record = this.readyRecord;
    if (record === undefined) return this.taskOf(this.#abort, (call) => this.#process(call));
    return () => this.run.shared!.run(this, record, this.newCall(this.#abort));
  }

  async callAhead(around: AddCall, maxRecords: number): Promise<unknown> {
    const call = this.newCall(this.#abort);
    call.around = around;
    const isBatch = this.run.settings.eachMessage === undefined;
    const start = this.#next + this.#ahead;
    const records = this.#records.slice(start, start + (isBatch ? maxRecords : 1));
    this.#ahead += records.length;
    return isBatch ? this.#callForBatch(records, call) : this.eachMessage(records[0]!, this.newRetries(), call);
  }

  settle(isCommitted: boolean): void {
    if (isCommitted && this.#ahead > 0) {
      this.#next += this.#ahead;
      this.#givenUp = 0;
    }
    this.#ahead = 0;
  }

  override problem(): HealthProblem | null {
    if (this.#idleCalls <= STUCK_AFTER_FAILURES || this.isDone) return super.problem();
    const place = `${partitionText(this.state)} is stuck at offset ${this.firstUnprocessed!.offset}`;
    return { code: 'RECORD_STUCK', text: `${place}, which ${this.#idleCalls} calls of eachBatch have not resolved` };
  }

  override onEnd(): void {
    super.onEnd();
    const handled = this.#next - this.#givenUp;
    if (handled > 0) this.state.handledUntil = this.#records[handled - 1]!.offset + 1;
    if (this.firstUnprocessed !== undefined) this.#abort.abort();
    // A lane that has waited is in the old generation, and would keep its records alive until the next full collection.
    this.#list = null;
  }

  async #process(call: LaneCall): Promise<void> {
    const { permit, settings } = this.run;
    const retries = this.newRetries();
    let doubt: TypeError | null = null;
    while (doubt === null && !this.isDone && !this.isStopping && this.delay === null && this.readyRecord === undefined) {
      const record = this.firstUnprocessed!;
      if (this.postponeUntilDue(record)) return;
      try {
        if (!permit.mayGoOn) await this.awaitTurn(call, () => this.isStopping);
        else if (settings.eachMessage === undefined) doubt = await this.#eachBatch(call);
        else {
          await this.eachMessage(record, retries, call);
          this.#next++;
          this.#givenUp = 0;
        }
      } catch (error) {
        // With resolveOffset, the call may have got further than its first record.
        if (!(await this.recover(this.firstUnprocessed ?? record, retries, error, call))) continue;
        this.#next++;
        this.#givenUp++;
      }
    }
    if (doubt !== null) throw doubt;
  }

  /** Returns the error that ends the run, if the call has left its batch in doubt. */
  async #eachBatch(call: LaneCall): Promise<TypeError | null> {
    const { transactions, settings } = this.run;
    const { state } = this;
    const start = this.#next;
    const messages = this.#records.slice(start, start + (transactions?.batchLimit.maxRecords ?? Infinity));
    // Both are read first, because the handler can change the array.
    const end = start + messages.length;
    const lastOffset = messages.at(-1)!.offset;
    const report: BatchReport = { usedResolve: false, hasPaused: false };
    const onPause = (): void => void (report.hasPaused ||= call.scope.isCurrent);
    state.onPause = onPause;
    state.ownCommit = -1;
    try {
      await this.#callForBatch(messages, call, report);
    } finally {
      // After an abandoned call, the next lane of the partition may have begun.
      if (state.onPause === onPause) state.onPause = null;
    }
    const resolved = this.#next >= end ? 'all' : report.usedResolve ? 'part' : 'nothing';
    const returned: BatchReturn = {
      api: 'millrace',
      autoResolve: settings.eachBatchAutoResolve,
      resolved,
      hasPaused: report.hasPaused,
      isCommitted: state.ownCommit > lastOffset,
    };
    const outcome = transactions === null ? batchOutcome(returned) : 'whole batch';
    if (outcome === 'in doubt' && !this.#isRestDropped) return batchInDoubt(state, lastOffset, returned);
    if (outcome === 'whole batch') this.#next = end;
    this.#idleCalls = this.#next > start ? 0 : this.#idleCalls + 1;
    // Without a backoff, a handler that resolves nothing would be called in a busy loop.
    if (this.#idleCalls > 0 && !this.isDone && !this.isStopping) this.runner.postpone(this, settings.retryBackoffMs);
    return null;
  }

  /** The application has said where the partition goes on, with a seek or by rewinding all unprocessed records. */
  get #isRestDropped(): boolean {
    return this.isMoved || (this.state.hasPosition && this.state.position <= this.firstUnprocessed!.offset);
  }

  #callForBatch(messages: ConsumerRecord[], call: LaneCall, report: BatchReport = { usedResolve: false, hasPaused: false }): unknown {
    const { topic, partition } = this.state;
    const { eachBatch } = this.run.settings;
    const resolveOffset = (offset: number): void => {
      if (this.run.transactions !== null)
        throw new TypeError('resolveOffset: cannot be used with transaction, which commits the whole batch or nothing');
      report.usedResolve = true;
      while (this.firstUnprocessed !== undefined && this.firstUnprocessed.offset <= offset) this.#next++;
    };
    // It counts also where the asynchronous context is lost, as in a browser.
    const pause = (): (() => void) => {
      report.hasPaused = true;
      return this.pause();
    };
    const processing = { topic, partition, signal: call.signal, pause, messages, resolveOffset };
    return this.run.spans.around(messages, () => this.callHandler(call, messages, eachBatch!, processing));
  }
}
