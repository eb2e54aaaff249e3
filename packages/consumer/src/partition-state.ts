/** The state of an assigned partition. A partition that is assigned again gets a new object. */
import { partitionKey } from '@millrace/network-client';
import type { BrokerFetches } from './broker-fetches.js';
import type { AutoOffsetReset } from './consumer-options.js';
import type { FetchedRecords } from './fetched-records.js';
import type { Place } from './handed-out.js';
import type { FinishedRecords } from './run/finished-records.js';

/** The records of a response stay in memory together, as long as one of them is needed. */
export interface FetchedResponse {
  bytes: number;
}

/** The number of leader epochs whose first offsets a partition remembers. */
const MAX_EPOCH_STARTS = 16;
/** As an `endOffset`, it holds back all records. */
export const UNKNOWN_END = -1;

export class PartitionState {
  readonly topic: string;
  readonly partition: number;
  /** The result of `partitionKey`. A new text would be hashed for each lookup. */
  readonly key: string;
  /** The next offset that `poll` returns; -1 while it is not known. */
  position = -1;
  /** Leader epoch of the last record returned, -1 if unknown. */
  positionEpoch = -1;
  /** A leader of an earlier epoch may not have the records before a committed offset (KIP-320). -1 once the metadata name a later one. */
  minLeaderEpoch = -1;
  /** The epoch of the last leader that is known to have the records before the position; -1 if there is none. */
  validatedEpoch = -1;
  isValidating = false;
  /** Why the leader in this epoch does not have the position. The start of its log has yet to show whether the records were deleted. */
  outOfRange: { readonly problem: string; readonly leaderEpoch: number } | null = null;
  /** Where this consumer met each of its recent leader epochs. */
  epochStarts: { readonly epoch: number; readonly offset: number }[] = [];
  /** The ID of the topic that the position belongs to; null while it is not known. */
  topicId: string | null = null;
  /** Where to begin if the position is not known; null: at the committed offset. */
  reset: AutoOffsetReset | null = null;
  /** The application has chosen `reset`, so its commits must wait for the position. */
  isSeeking = false;
  /** The lowest record that was rewound while the position was not known. The position that is found must not be after it. */
  rewound: Place | null = null;
  /** `autoOffsetReset` chooses the position because there is no committed offset. It holds until the first fetch response, or a seek. */
  isStarting = false;
  /** The group has assigned the partition, and the listener's `onAssigned` has not returned yet. */
  isNew = false;
  /** The partition at the end of this consumer's last run, until the first position is known. */
  former: PartitionState | null = null;
  /** Replaces the option `autoOffsetReset` for this partition. */
  ownReset: 'earliest' | 'latest' | null = null;
  /** The position comes from an offset that the group has committed, and has not been reset since. */
  beganAtCommitted = false;
  /** The group's offset when it was last looked up, or sent in a transaction of `run`; -1 if there is none. */
  committedOffset = -1;
  /** The offset after the last record that a handler has processed. Markers and dead letters can move the position further. */
  handledUntil = 0;
  /** A run has records of this partition that it has not finished. */
  hasLane = false;
  /** The records after the position that a run by key need not process again. */
  finished: FinishedRecords | null = null;
  /** The next fetch must wait until then, after a failure. */
  notBeforeMs = 0;
  /** The only broker whose responses count, or null. */
  fetchingFrom: BrokerFetches | null = null;
  /** The replica that the leader named for this consumer's rack (KIP-392); null: fetch from the leader. */
  readReplica: { readonly nodeId: number; readonly untilMs: number } | null = null;
  /** The response that `fetched` came in, and that of the last polled records. */
  fetchedIn: FetchedResponse | null = null;
  polledFrom: FetchedResponse | null = null;
  /** It is higher for a partition that got records later. */
  turn = 0;
  /** How often the application has moved the position during a run. Each time makes the records in progress stale. */
  seeks = 0;
  /** Set while a batch handler runs, which can pause and resume the partition within one call. It runs in the context of the pause. */
  onPause: (() => void) | null = null;
  /** The offset that the application has committed itself since the latest call of a batch handler began; -1 if there is none. */
  ownCommit = -1;
  highWatermark = -1;
  lastStableOffset = -1;
  /** Since when an open transaction has held `lastStableOffset` below the high watermark; null without one. */
  unstableSinceMs: number | null = null;
  logStartOffset = -1;
  /** Set while the partition is assigned. It runs after a seek, and after a change of the fields below. */
  onChange: ((state: PartitionState) => void) | null = null;
  #isPaused = false;
  #isProcessing = false;
  #endOffset = Infinity;
  #fetched: FetchedRecords | null = null;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
    this.key = partitionKey(topic, partition);
  }

  get isAssigned(): boolean {
    return this.onChange !== null;
  }

  get hasPosition(): boolean {
    return this.position >= 0;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  set isPaused(value: boolean) {
    if (value) this.onPause?.();
    this.#isPaused = value;
    this.onChange?.(this);
  }

  /** Records of this partition are being processed by `run`: `poll` returns no others until that has ended. */
  get isProcessing(): boolean {
    return this.#isProcessing;
  }

  set isProcessing(value: boolean) {
    this.#isProcessing = value;
    this.onChange?.(this);
  }

  /** Polls return no records from this offset on. */
  get endOffset(): number {
    return this.#endOffset;
  }

  set endOffset(value: number) {
    if (value === this.#endOffset) return;
    this.#endOffset = value;
    this.onChange?.(this);
  }

  /** A position beyond the end may be out of range. It counts only if a fetch has shown that the log has it. */
  get isAtEnd(): boolean {
    if (this.#endOffset === UNKNOWN_END || this.position < this.#endOffset) return false;
    return this.position === this.#endOffset || this.position <= this.highWatermark;
  }

  get fetched(): FetchedRecords | null {
    return this.#fetched;
  }

  set fetched(value: FetchedRecords | null) {
    this.#fetched = value;
    this.onChange?.(this);
  }

  /** Moves the position and drops the records fetched for the old one. */
  seek(offset: number, leaderEpoch: number = -1): void {
    this.position = offset;
    this.epochStarts = leaderEpoch < 0 ? [] : this.epochStarts.filter((start) => start.offset < offset);
    this.enterEpoch(leaderEpoch, offset);
    if (leaderEpoch < 0) this.topicId = this.finished = null;
    this.validatedEpoch = -1;
    this.minLeaderEpoch = -1;
    this.outOfRange = null;
    this.reset = null;
    this.isSeeking = false;
    this.isStarting = false;
    this.fetched = null;
    if (this.rewound === null || !this.hasPosition) return;
    const { rewound } = this;
    this.rewound = null;
    this.rewind(rewound);
  }

  /** Moves the position back to this record, and never forward. */
  rewind({ offset, leaderEpoch }: Place): void {
    this.finished = null;
    if (this.position > offset) this.seek(offset, leaderEpoch);
    else if (!this.hasPosition && offset < (this.rewound?.offset ?? Infinity)) this.rewound = { offset, leaderEpoch };
  }

  /** Moves the position behind the taken records. Markers and aborted records count, so its epoch is that of the last batch of any kind. */
  advance({ nextOffset, leaderEpoch }: FetchedRecords): void {
    if (nextOffset !== this.position && leaderEpoch !== this.positionEpoch) this.enterEpoch(leaderEpoch, this.position);
    this.position = nextOffset;
  }

  /** The records from this offset on have this leader epoch. */
  enterEpoch(epoch: number, offset: number): void {
    this.positionEpoch = epoch;
    if (epoch < 0 || this.epochStarts.at(-1)?.epoch === epoch) return;
    if (this.epochStarts.push({ epoch, offset }) > MAX_EPOCH_STARTS) this.epochStarts.shift();
  }

  /** Begins at an offset that the group committed, perhaps under a leader that the metadata do not name yet. */
  startAtCommitted(offset: number, leaderEpoch: number): void {
    this.seek(offset, leaderEpoch);
    this.minLeaderEpoch = leaderEpoch;
    this.beganAtCommitted = true;
  }

  /** Goes on where the last run has ended. */
  continueFrom({ position, positionEpoch, topicId, finished }: PartitionState): void {
    this.seek(position, positionEpoch);
    this.topicId = topicId;
    this.finished = finished;
  }

  /** The next poll looks up the group's offset. */
  forgetPosition(): void {
    this.seek(-1);
  }

  /** Forgets the position: it is looked up again by `reset`. */
  resetTo(reset: AutoOffsetReset): void {
    this.seek(-1);
    this.reset = reset;
    this.beganAtCommitted = false;
    this.committedOffset = -1;
  }

  /** A reset that the application has asked for. */
  seekTo(reset: AutoOffsetReset): void {
    this.resetTo(reset);
    this.isSeeking = true;
  }
}
