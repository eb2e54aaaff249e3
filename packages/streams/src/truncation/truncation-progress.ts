/**
 * What a task knows of the truncate events of one topic. It follows from the records before the task's offset, so it is committed in the
 * metadata of that offset: as the name of an entry, which earlier releases and Java keep without reading it.
 */
import { createHash } from 'node:crypto';
import type { AppliedEvent, Epoch } from './event-copies.js';

/** No name of a store begins with it. */
const ENTRY_PREFIX = '!';

/** Tables are named by `tableId`. */
export interface TruncationProgress {
  /** Of the last event of an input topic, if the task writes the rows to a repartition topic. */
  epoch?: Epoch | undefined;
  /** For the tables behind a repartition. */
  applied?: Readonly<Record<string, AppliedEvent>> | undefined;
  /** The event that has gone through the topology, and has not left its queue. */
  current?: CurrentEvent | undefined;
}

export interface CurrentEvent {
  readonly offset: number;
  readonly timestamp: number;
  /** The tables that it empties, with the number of rows that are left. Rows are deleted in the order of their keys. */
  readonly rowsLeft: Record<string, number>;
}

/** Stores keep their names when a program changes, and operators need not. */
export function tableId(stores: readonly string[]): string {
  return hashOf(stores.join());
}

/** Null if there is nothing to commit. */
export function progressEntry(topic: string, progress: TruncationProgress): string | null {
  const text = JSON.stringify(progress);
  return text === '{}' ? null : ENTRY_PREFIX + hashOf(topic) + text;
}

/** Removes the progress from the committed entries of a topic. An earlier release copies entries to the task's other topics. */
export function takeProgress(topic: string, entries: Map<string, number>): TruncationProgress {
  const names = [...entries.keys()].filter((name) => name.startsWith(ENTRY_PREFIX));
  for (const name of names) entries.delete(name);
  const prefix = ENTRY_PREFIX + hashOf(topic);
  const own = names.find((name) => name.startsWith(prefix));
  return own === undefined ? {} : (JSON.parse(own.slice(prefix.length)) as TruncationProgress);
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url').slice(0, 7);
}
