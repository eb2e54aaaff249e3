/** Processes the records of one poll in the order of their partition. A record of a retry topic waits here, unprocessed, until it is due. */
import type { ConsumerRecord, PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import type { Task } from './lane.js';
import { RecordLane, type LaneCall, type RunParts } from './record-lane.js';

export class OrderedLane extends RecordLane {
  readonly #polled: PolledRecords;
  #list: readonly ConsumerRecord[] | null = null;
  readonly #abort = new AbortController();
  /** The index of the first record that is not processed. */
  #next = 0;
  /** How many records directly before it went to another topic. The application never commits those. */
  #givenUp = 0;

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

  nextTask(): Task | null {
    return this.running > 0 || this.delay !== null ? null : this.taskOf(this.#abort, (call) => this.#process(call));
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
    while (!this.isDone && !this.isStopping) {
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
    const { topic, partition } = this.state;
    const { eachBatch } = this.run.settings;
    const end = Math.min(this.#records.length, this.#next + (this.run.transactions?.batchLimit.maxRecords ?? Infinity));
    const messages = this.#records.slice(this.#next, end);
    const resolveOffset = (offset: number): void => {
      if (this.run.transactions !== null)
        throw new TypeError('resolveOffset: cannot be used with transaction, which commits the whole batch or nothing');
      while (this.firstUnprocessed !== undefined && this.firstUnprocessed.offset <= offset) this.#next++;
    };
    const processing = { topic, partition, signal: call.signal, pause: this.pause, messages, resolveOffset };
    await this.run.spans.around(messages, () => this.callHandler(call, messages, eachBatch!, processing));
    this.#next = end;
  }
}
