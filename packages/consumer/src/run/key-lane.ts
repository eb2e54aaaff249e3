/**
 * Processes several records of a partition at once, in order for each key. A partition takes further polls while some of its records
 * are in progress, so a slow key holds up only itself and the commits, until `readAheadBytes` is reached.
 */
import type { ConsumerRecord } from '../consumer-record.js';
import { FinishedRecords, MAX_SCATTERED, MAX_SPAN } from './finished-records.js';
import { KeyQueue, type Chain } from './key-queue.js';
import type { Task } from './lane.js';
import { RecordLane, type LaneCall } from './record-lane.js';

export class KeyLane extends RecordLane {
  readonly #memory = this.runner.heldByKey!;
  readonly #queue = new KeyQueue(this.#memory);
  /** One for each chain in progress. With a shared signal, Node.js would warn of a leak when eleven calls listen to it. */
  readonly #aborts = new Set<AbortController>();
  /** The chains that a pause has interrupted. */
  readonly #paused: Chain[] = [];
  /** The log was truncated: its new records must wait until these are done, because their offsets overlap. */
  #isTruncated = false;
  /** It leaves out the records that went to another topic, because the application never commits those. */
  #highestHandled = -1;

  get firstUnprocessed(): ConsumerRecord | undefined {
    return this.#queue.firstUnprocessed;
  }

  get isDone(): boolean {
    return this.#queue.isEmpty;
  }

  add(polled: readonly ConsumerRecord[]): void {
    const { state } = this;
    if (state.finished?.topicId !== state.topicId) state.finished = null;
    const { finished } = state;
    const records = finished === null || polled[0]!.offset >= finished.end ? polled : polled.filter((record) => !finished.has(record));
    if (records.length === 0) return;
    this.#isTruncated = records[0]!.offset <= this.#queue.lastOffset;
    if (this.#isTruncated) this.putBack(records[0]!);
    else this.#queue.add(records, state.polledFrom!);
    this.runner.add(this);
  }

  nextTask(): Task | null {
    const chain = this.#nextChain();
    this.#admitPolls();
    if (chain === null) return null;
    const abort = new AbortController();
    return this.taskOf(abort, (call) => this.#process(chain, call, abort));
  }

  override onEnd(): void {
    const rest = this.isMoved ? undefined : this.firstUnprocessed;
    const finished = rest === undefined ? this.state.finished : this.#finishedBehind(rest);
    super.onEnd();
    if (this.#highestHandled >= 0) this.state.handledUntil = this.#highestHandled + 1;
    this.state.finished = finished;
    this.#freeing(() => this.#queue.drop());
    for (const abort of this.#aborts) abort.abort();
  }

  #nextChain(): Chain | null {
    const queue = this.#queue;
    if (this.state.isPaused || !this.state.isAssigned) return null;
    let chain = this.#paused.shift() ?? null;
    while (chain === null && this.delay === null && queue.firstUnchained !== undefined)
      if (!this.postponeUntilDue(queue.firstUnchained)) chain = queue.chainNext();
    return chain;
  }

  /** Lets polls return records of the partition while it has no other key to offer, and there is room. */
  #admitPolls(): void {
    const queue = this.#queue;
    const fitsCommit = queue.unprocessedCount < MAX_SCATTERED || queue.span < MAX_SPAN;
    const hasRoom = fitsCommit && queue.bytes < this.run.settings.readAheadBytes && !this.#isMemoryFull;
    const isClosed = !hasRoom || queue.firstUnchained !== undefined || this.#isTruncated || this.isStopping;
    if (this.state.isProcessing === isClosed) return;
    this.state.isProcessing = isClosed;
    if (!isClosed) this.runner.onProgress();
  }

  get #isMemoryFull(): boolean {
    return this.#memory.bytes >= this.run.consumerSettings.fetchMaxBytes;
  }

  /** Fetches and other lanes may wait for the memory that `change` frees. */
  #freeing<T>(change: () => T): T {
    const before = this.#memory.bytes;
    const wasFull = this.#isMemoryFull;
    const result = change();
    if (wasFull && !this.#isMemoryFull) for (const lane of this.runner.lanes.values()) (lane as KeyLane).#admitPolls();
    if (this.#memory.bytes < before) this.runner.onProgress();
    return result;
  }

  async #process(chain: Chain, call: LaneCall, abort: AbortController): Promise<void> {
    const { permit } = this.run;
    const retries = this.newRetries();
    const isEnding = (): boolean => chain.first.record.offset >= this.stopOffset || !this.state.isAssigned;
    this.#aborts.add(abort);
    try {
      for (let hasMore = true; hasMore;) {
        while (!permit.mayGoOn && !isEnding()) await this.awaitTurn(call, isEnding);
        const { record } = chain.first;
        const { offset } = record;
        if (isEnding()) return;
        if (this.state.isPaused) return void this.#paused.push(chain);
        this.highestBegun = Math.max(this.highestBegun, offset);
        try {
          await this.eachMessage(record, retries, call);
          this.#highestHandled = Math.max(this.#highestHandled, offset);
        } catch (error) {
          if (!(await this.recover(record, retries, error, call))) continue;
        }
        if (this.isOver) return;
        hasMore = this.#freeing(() => this.#queue.advance(chain));
        this.#admitPolls();
      }
    } finally {
      this.#aborts.delete(abort);
    }
  }

  /** Includes what earlier runs have finished, also beyond the records that this one has polled. */
  #finishedBehind({ offset, leaderEpoch }: ConsumerRecord): FinishedRecords | null {
    const { state } = this;
    const queue = this.#queue;
    if (this.#isTruncated || state.topicId === null || state.position <= queue.lastOffset) return null;
    const earlier = state.finished?.leaderEpoch === leaderEpoch && state.finished.start <= offset ? state.finished : null;
    const end = Math.max(this.highestBegun + 1, earlier?.end ?? 0);
    const unpolled = [...(earlier?.unprocessed ?? [])].filter((one) => one > queue.lastOffset);
    const unprocessed = [...queue.unprocessedOffsets(), ...unpolled].filter((one) => one < end);
    return end - offset > unprocessed.length ? new FinishedRecords(state.topicId, leaderEpoch, offset, end, unprocessed) : null;
  }
}
