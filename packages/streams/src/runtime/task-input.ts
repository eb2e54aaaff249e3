/** The polled records of a task, and whether it may take the next one. In a stage that keeps the order for a join, `nextHead` chooses it. */
import type { Consumer, TopicPartition } from '@millrace/consumer';
import { FUTURE_SEARCH_RECORDS, type RawRecord, type RecordQueues } from '../task/record-queues.js';
import type { TimeLimit } from '../task/time-limit.js';
import { barrierOf, nextHead, type Barrier, type Head, type JoinOrder } from './join-order.js';
import { Lanes, type Lane, type LaneMark } from './lanes.js';
import type { Readiness, TaskIdling } from './task-idling.js';
import type { Stage } from './watermark-rule.js';

/** The lanes of a partition hold this many times `bufferedRecordsPerPartition`, so that they are seldom read twice. */
const LANE_FACTOR = 16;
/** Beyond this, every other one is dropped, and its records wait for the next. */
const MAX_BARRIERS = 256;

export interface TaskInputOptions {
  readonly stage: Stage;
  readonly order: JoinOrder;
  readonly idling: TaskIdling;
  readonly bufferedRecordsPerPartition: number;
}

interface LaneHead extends Head {
  readonly lane: Lane | null;
}

export class TaskInput {
  readonly keepsOrder: boolean;
  readonly #queues: RecordQueues;
  readonly #timeLimit: TimeLimit;
  readonly #options: TaskInputOptions;
  /** Of all internal topics, because an earlier owner of the task can have kept the order. */
  readonly #lanes = new Map<string, Lanes>();
  /** Those in which records wait. */
  readonly #merged = new Map<string, Lanes>();
  readonly #positions = new Map<string, number>();
  #barriers: Barrier[] = [];
  /** It stays the next record until the task has taken it. */
  #chosen: Head | undefined;

  constructor(task: { readonly queues: RecordQueues; readonly timeLimit: TimeLimit }, options: TaskInputOptions) {
    const { stage, order, bufferedRecordsPerPartition } = options;
    this.keepsOrder = order.stages.has(stage.id);
    this.#queues = task.queues;
    this.#timeLimit = task.timeLimit;
    this.#options = options;
    for (const topic of stage.internal) {
      const lanes = new Lanes(LANE_FACTOR * bufferedRecordsPerPartition);
      this.#lanes.set(topic, lanes);
      if (order.stages.get(stage.id)?.includes(topic) === true) this.#merged.set(topic, lanes);
    }
  }

  get size(): number {
    let { size } = this.#queues;
    if (this.keepsOrder) for (const lanes of this.#merged.values()) size += lanes.size;
    return size;
  }

  sizeOf(topic: string): number {
    return this.#queues.sizeOf(topic) + (this.#merged.get(topic)?.size ?? 0);
  }

  /** The offset of the first record of a topic that is not taken. Null if that is the consumer's position. */
  nextOffset(topic: string): number | null {
    const queued = this.#queues.nextOffset(topic);
    const waiting = this.#merged.get(topic)?.nextOffset ?? null;
    return queued === null || waiting === null ? (queued ?? waiting) : Math.min(queued, waiting);
  }

  /** Which records from this offset on are taken already. */
  marks(topic: string, offset: number): LaneMark[] {
    return this.#lanes.get(topic)?.marks(offset, this.#queues.nextOffset(topic)) ?? [];
  }

  restore(topic: string, marks: readonly LaneMark[]): void {
    this.#lanes.get(topic)?.restore(marks);
  }

  add(record: RawRecord): void {
    const lanes = this.#lanes.get(record.topic);
    if (lanes === undefined) return this.#queues.add(record);
    if (this.#merged.has(record.topic)) return lanes.add(record);
    const passed = lanes.pass(record);
    if (passed !== null) this.#queues.add(passed);
  }

  /** Call it after the records of each poll are added, if the task keeps the order. */
  moveTo(topic: string, position: number): void {
    this.#positions.set(topic, position);
    this.#merged.get(topic)?.moveTo(position);
  }

  /** The offsets below which the task knows that it has records. */
  knownEnds(partitions: readonly TopicPartition[], consumer: Pick<Consumer, 'lag'>): Map<string, number> {
    const endOf = (place: TopicPartition): number =>
      Math.max((this.#positions.get(place.topic) ?? 0) + (consumer.lag(place) ?? 0), this.#merged.get(place.topic)?.frontier ?? 0);
    return new Map(partitions.map((place) => [place.topic, endOf(place)]));
  }

  addBarrier(barrier: Barrier): void {
    const isNeeded = ({ covered }: Barrier): boolean =>
      [...covered].some(([topic, offset]) => (this.nextOffset(topic) ?? this.#positions.get(topic) ?? 0) < offset);
    const needed = this.#barriers.filter(isNeeded);
    this.#barriers = [...(needed.length < MAX_BARRIERS ? needed : needed.filter((_, index) => index % 2 === 0)), barrier];
  }

  /** Call it in every turn, and before each record. */
  check(partitions: readonly TopicPartition[], consumer: Pick<Consumer, 'lag'>): Readiness {
    const { idling } = this.#options;
    if (!this.keepsOrder) return idling.check(this.#queues, partitions, consumer);
    const readiness = idling.check(this, partitions, consumer);
    return readiness !== 'waiting' && this.#choose(partitions) ? readiness : 'waiting';
  }

  /** Moves the consumer to the records that an empty lane needs. Returns false if enough records wait, so that the partition can pause. */
  prepareRead(place: TopicPartition, partitions: readonly TopicPartition[], consumer: Pick<Consumer, 'seek'>): boolean {
    const { topic } = place;
    const hasRoom = this.sizeOf(topic) < this.#options.bufferedRecordsPerPartition;
    const lanes = this.#merged.get(topic);
    if (lanes === undefined) return hasRoom;
    const ends = this.#heads(partitions).map((head) => barrierOf(head, this.#barriers)?.ends.get(topic) ?? 0);
    const neededTo = lanes.size === 0 ? Infinity : Math.max(...ends);
    const offset = lanes.seek(neededTo);
    if (offset !== null) {
      consumer.seek(place, offset);
      this.#positions.set(topic, offset);
    }
    return hasRoom || lanes.unreadFrom < neededTo;
  }

  #choose(partitions: readonly TopicPartition[]): boolean {
    const queues = this.#queues;
    if (queues.isReading) return false;
    if (this.#chosen === undefined || queues.nextOffset(this.#chosen.topic) !== this.#chosen.offset) {
      const head = nextHead(this.#heads(partitions), this.#unread(partitions), this.#barriers);
      this.#chosen = head;
      if (head === undefined) return false;
      if (head.lane !== null) queues.add(this.#merged.get(head.topic)!.take(head.lane));
    }
    queues.prefer(this.#chosen!.topic);
    return true;
  }

  #heads(partitions: readonly TopicPartition[]): LaneHead[] {
    const heads: LaneHead[] = [];
    for (const { topic } of partitions) {
      const isRow = this.#options.order.tableTopics.has(topic);
      const offset = this.#queues.nextOffset(topic);
      if (offset !== null) heads.push({ topic, offset, timeMs: this.#queues.turnOf(topic), isRow, lane: null });
      for (const lane of this.#merged.get(topic)?.ready() ?? [])
        heads.push({ topic, offset: lane.records[0]!.offset, timeMs: this.#turnOf(lane), isRow, lane });
    }
    return heads;
  }

  /** As in an input partition, a timestamp in the future does not hold back the records behind it. */
  #turnOf({ records }: Lane): number {
    const { timestamp } = records[0]!;
    if (!this.#timeLimit.isFuture(timestamp)) return timestamp;
    return records.slice(1, 1 + FUTURE_SEARCH_RECORDS).find((next) => !this.#timeLimit.isFuture(next.timestamp))?.timestamp ?? timestamp;
  }

  #unread(partitions: readonly TopicPartition[]): { topic: string; offset: number }[] {
    return partitions.map(({ topic }) => {
      const position = this.#queues.sizeOf(topic) > 0 ? Infinity : (this.#positions.get(topic) ?? 0);
      return { topic, offset: this.#merged.get(topic)?.unreadFrom ?? position };
    });
  }
}
