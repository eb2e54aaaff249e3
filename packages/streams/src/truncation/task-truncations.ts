/** The truncate events of a task: it finds them among the records, and connects the nodes that they concern with their topic. */
import type { StreamRecord } from '../processor.js';
import { rawInputOf } from '../failures/failure-handling.js';
import { placeOf, type Cursor } from '../task/frame.js';
import type { InputRecord } from '../task/record-queues.js';
import type { TaskContext } from '../task/task-options.js';
import type { SourceNode, Topology } from '../topology/topology.js';
import { isOwnHeader } from './event-copies.js';
import { targetsOf } from './table-paths.js';
import { TopicTruncations, type EventSteps, type TruncationHost } from './topic-truncations.js';
import { truncateEventOf } from './truncate-event.js';
import { progressEntry, takeProgress, type CurrentEvent } from './truncation-progress.js';

/**
 * What the node of a table, or that before a repartition topic, does about truncate events. It knows an event by its input record, because
 * the program's functions can give it any key, such as `String(key?.id)`.
 */
export interface NodeTruncations {
  /** Lets the table be emptied. Returns false unless the current record is a truncate event. @throws IncompleteRecordError */
  accept(context: Pick<TaskContext, 'change'>): boolean;
  /** Whether the current record precedes an event that the table has applied already. */
  isCutOff(): boolean;
  /** The record for the repartition topic. Null if it has no key, and is not a truncate event. @throws IncompleteRecordError */
  carried(record: StreamRecord): StreamRecord | null;
}

interface Work {
  readonly steps: EventSteps;
  /** False for the deletions that the previous owner of the task has left. */
  readonly isForRecord: boolean;
}

export class TaskTruncations {
  readonly #cursor: Cursor;
  /** Only the topics that lead to a table. */
  readonly #topics = new Map<string, TopicTruncations>();
  /** By topic: what must happen before its first record may leave the queue. */
  readonly #work = new Map<string, Work>();
  #mayGoOn: (() => boolean) | null = null;
  #commits = 0;

  /** `sources` are by topic. */
  constructor(topology: Topology, sources: ReadonlyMap<string, SourceNode>, cursor: Cursor, host: TaskHost) {
    this.#cursor = cursor;
    const requestCommit = (): (() => boolean) => {
      const commits = this.#commits;
      host.requestCommit();
      return () => this.#commits > commits;
    };
    for (const [topic, source] of sources) {
      const targets = targetsOf(topology, source);
      if (targets.length > 0) this.#topics.set(topic, new TopicTruncations(topic, targets, { ...host, requestCommit }));
    }
  }

  /** While this is true, the task must take no record. */
  get isWaiting(): boolean {
    return this.#mayGoOn !== null && !this.#mayGoOn();
  }

  /** Whether `step` can have work for this record. */
  concerns({ raw }: InputRecord): boolean {
    return raw.key === null || this.#work.size > 0;
  }

  /** Takes one step for the first record of a queue. 'done': it is an event, and may leave the queue. @throws StreamsError */
  step(input: InputRecord): 'no event' | 'more' | 'done' {
    const { topic } = input.raw;
    const work = this.#work.get(topic) ?? this.#begin(input);
    if (work === null) return 'no event';
    if (this.isWaiting) return 'more';
    try {
      const next = work.steps.next();
      this.#mayGoOn = next.value ?? null;
      if (next.done !== true) return 'more';
    } catch (error) {
      this.#work.delete(topic);
      throw this.#cursor.taskError(placeOf(input.raw), error);
    }
    this.#work.delete(topic);
    return work.isForRecord ? 'done' : 'more';
  }

  /** Null if no truncate event concerns the node. */
  of(node: string): NodeTruncations | null {
    const places = [...this.#topics].flatMap(([name, topic]) =>
      topic.targets.flatMap((target) => (target.node === node ? [{ name, topic, target }] : [])),
    );
    const [first] = places;
    if (first === undefined) return null;
    const cursor = this.#cursor;
    // A node with several topics refuses each event, so only its errors need the right one.
    const placeOfEvent = (): typeof first => places.find(({ name }) => name === cursor.frame.record.metadata?.topic) ?? first;
    return {
      accept: (context) => {
        if (this.#work.size === 0) return false;
        const { topic, target } = placeOfEvent();
        const change = topic.accept(target, rawInputOf(cursor.frame));
        if (change !== null) context.change(null, change);
        return change !== null;
      },
      isCutOff: () =>
        first.topic.cutsOffRows && cursor.frame.taken !== null && first.topic.isCutOff(first.target, cursor.frame.taken.input),
      carried: (record) => {
        if (this.#work.size > 0) {
          const { topic, target } = placeOfEvent();
          const copy = topic.copyFor(target, record, rawInputOf(cursor.frame));
          if (copy !== null) return copy;
        }
        return record.key === null ? null : first.topic.marked(record, cursor.frame.taken?.input.raw ?? null);
      },
    };
  }

  onCommitted(): void {
    this.#commits++;
  }

  /** The entries to commit with the offset of a topic: `others`, and the progress of its events. */
  entriesOf(topic: string, others: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
    const progress = this.#topics.get(topic)?.progress;
    const entry = progress === undefined ? null : progressEntry(topic, progress);
    return entry === null ? others : new Map([...others, [entry, 0]]);
  }

  /** Takes the progress out of the entries that were committed with this offset. */
  restore(topic: string, offset: number, entries: Map<string, number>): void {
    const progress = takeProgress(topic, entries);
    // Release 0.10 keeps the entry when it skips the event.
    if ((progress.current?.offset ?? -1) < offset) progress.current = undefined;
    const truncations = this.#topics.get(topic);
    if (truncations === undefined) return;
    truncations.progress = progress;
    if (progress.current !== undefined) this.#work.set(topic, { steps: truncations.deletions(), isForRecord: false });
  }

  /** The event that the previous owner of the task has left unfinished. */
  unfinished(topic: string): CurrentEvent | undefined {
    return this.#topics.get(topic)?.progress.current;
  }

  #begin(input: InputRecord): Work | null {
    const truncations = this.#topics.get(input.raw.topic);
    const event = truncations === undefined || input.failure !== null ? null : truncateEventOf(input);
    if (event === null) return null;
    const work = { steps: truncations!.stepsFor(input, event), isForRecord: true };
    this.#work.set(input.raw.topic, work);
    return work;
  }
}

export interface TaskHost extends Omit<TruncationHost, 'requestCommit'> {
  requestCommit(): void;
}

/** The record as the program sees it. */
export function withoutOwnHeaders(input: InputRecord): InputRecord {
  const { headers } = input;
  return headers.length === 0 || !headers.some(isOwnHeader)
    ? input
    : { ...input, headers: headers.filter((header) => !isOwnHeader(header)) };
}
