/** Processes the records of one poll in the order of their partition. A record of a retry topic waits here, unprocessed, until it is due. */
import type { ConsumerRecord, PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import type { Task } from './lane.js';
import { RecordLane, type LaneCall, type RunParts } from './record-lane.js';
import type { AddCall } from './run-transactions.js';
import type { SharingLane } from './shared-transactions.js';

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

  get readyRecord(): ConsumerRecord | undefined {
    const { shared } = this.run;
    if (shared === null || this.isDone || this.isStopping || this.delay !== null) return undefined;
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

  override onEnd(): void {
    super.onEnd();
    const handled = this.#next - this.#givenUp;
    if (handled > 0) this.state.handledUntil = this.#records[handled - 1]!.offset + 1;
    if (this.firstUnprocessed !== undefined) this.#abort.abort();
    // A lane that has waited is in the old generation, and would keep its records alive until the next full collection.
    this.#list = null;
  }

  async #process(call: LaneCall): Promise<void> {
    const { slice, settings } = this.run;
    const retries = this.newRetries();
    while (!this.isDone && !this.isStopping && this.readyRecord === undefined) {
      const record = this.firstUnprocessed!;
      if (this.postponeUntilDue(record)) return;
      try {
        if (slice.isOver) await slice.next();
        else if (settings.eachMessage === undefined) await this.#eachBatch(call);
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
  }

  async #eachBatch(call: LaneCall): Promise<void> {
    const end = Math.min(this.#records.length, this.#next + (this.run.transactions?.batchLimit.maxRecords ?? Infinity));
    const { pauses } = this.state;
    await this.#callForBatch(this.#records.slice(this.#next, end), call);
    // A handler that reports its progress and pauses may have returned at any record, also at the first of this batch.
    if (!this.run.hasResolved || this.state.pauses === pauses) this.#next = end;
  }

  #callForBatch(messages: ConsumerRecord[], call: LaneCall): unknown {
    const { topic, partition } = this.state;
    const { eachBatch } = this.run.settings;
    const resolveOffset = (offset: number): void => {
      if (this.run.transactions !== null)
        throw new TypeError('resolveOffset: cannot be used with transaction, which commits the whole batch or nothing');
      this.run.hasResolved = true;
      while (this.firstUnprocessed !== undefined && this.firstUnprocessed.offset <= offset) this.#next++;
    };
    const processing = { topic, partition, signal: call.signal, pause: this.pause, messages, resolveOffset };
    return this.run.spans.around(messages, () => this.callHandler(call, messages, eachBatch!, processing));
  }
}
