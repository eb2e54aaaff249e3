/**
 * Which offsets of a source may be stored: the last one before the first record that is not written yet, for each partition of the source.
 * Records may be acknowledged in any order.
 */
import { jsonText } from '@millrace/text';
import type { SourcePosition } from '../connector.js';
import type { SourceOffset } from '../store/source-offsets.js';

/** Records in the order of the source. Those before `first` are written. */
interface Queue {
  readonly records: Submitted[];
  first: number;
}

/** Written records are removed in blocks, because removing one moves all others. */
const REMOVED_TOGETHER = 1_000;

/** Call it when the record is written, or skipped. `notify` runs after those of all earlier records of its partition. */
export type Settle = (notify?: () => void) => void;

interface Submitted {
  readonly partition: SourcePosition;
  readonly offset: SourcePosition | null;
  /** Null until the record is written. */
  notify: (() => void) | null;
}

export class SubmittedOffsets {
  /** By partition. */
  readonly #queues = new Map<string, Queue>();
  readonly #storable = new Map<string, SourceOffset>();
  #pending = 0;
  /** Most sources use one object for all records of a partition. */
  #last: { readonly partition: SourcePosition; readonly key: string } | null = null;

  /** The number of records that are not written yet. */
  get pending(): number {
    return this.#pending;
  }

  submit(partition: SourcePosition | null, offset: SourcePosition | null): Settle {
    this.#pending++;
    if (partition === null)
      return (notify = ignore) => {
        this.#pending--;
        notify();
      };
    if (this.#last === null || partition !== this.#last.partition) this.#last = { partition, key: jsonText(partition) };
    const { key } = this.#last;
    const queue = this.#queues.get(key) ?? { records: [], first: 0 };
    const submitted: Submitted = { partition, offset, notify: null };
    queue.records.push(submitted);
    this.#queues.set(key, queue);
    return (notify = ignore) => {
      this.#pending--;
      submitted.notify = notify;
      this.#advance(key, queue);
    };
  }

  /** Returns the offsets that can be stored and were not returned before. */
  take(): SourceOffset[] {
    const offsets = [...this.#storable.values()];
    this.#storable.clear();
    return offsets;
  }

  /** The next `take` returns these offsets again, unless there are newer ones. */
  putBack(offsets: readonly SourceOffset[]): void {
    for (const offset of offsets) {
      const key = jsonText(offset.partition);
      if (!this.#storable.has(key)) this.#storable.set(key, offset);
    }
  }

  #advance(key: string, queue: Queue): void {
    const { records, first } = queue;
    for (let next = records[first]; next?.notify; next = records[++queue.first]) {
      const { notify } = next;
      // It holds the record. If it throws, the offset stays before that record.
      next.notify = null;
      notify();
    }
    if (queue.first === first) return;
    const { partition, offset } = records[queue.first - 1]!;
    this.#storable.set(key, { partition, offset });
    if (queue.first === records.length) this.#queues.delete(key);
    else if (queue.first >= REMOVED_TOGETHER) {
      records.splice(0, queue.first);
      queue.first = 0;
    }
  }
}

function ignore(): void {}
