/** Decides whether a truncate event may delete rows. Each function returns the reason against it and its remedy, or null. */
import type { RowStore } from '../state/keyed-store.js';
import type { EventTarget } from './table-paths.js';
import { tableOf, type Cutoff, type TableName, type TruncateEvent } from './truncate-event.js';

export interface TopicLayout {
  readonly topicId: string;
  /** By partition. */
  readonly startOffsets: readonly number[];
}

/** Reading a row takes much less time than deleting it. */
const CHECKED_ROWS_PER_STEP = 256;

const obstacles: Readonly<Record<NonNullable<EventTarget['obstacle']>, string>> = {
  'several topics': 'its rows come from several topics. Make a table of each topic, and reset the application',
  state: 'an operator with state comes before the table. Call toTable() before that operator, and reset the application',
  'no store': 'no store has the keys of its rows. Give the table the option `store`, and reset the application',
};

/** `layout` is null in the test driver, where each topic has one partition. */
export function refusalOfPlace(target: EventTarget, { topic, cutoff, copy }: TruncateEvent, layout: TopicLayout | null): string | null {
  if (target.obstacle !== null) return obstacles[target.obstacle];
  if (copy !== null || layout === null) return null;
  const partitions = layout.startOffsets.length;
  if (cutoff === null)
    return partitions === 1
      ? null
      : `the event went to only one of the ${partitions} partitions of ${topic}. Capture the table with ordered.partitions=true, or into a topic with one partition`;
  if (cutoff.topicId !== layout.topicId)
    return partitions === 1 && cutoff.offsets.length === 1
      ? null
      : `the event was copied from another topic, so it may not be in every partition of ${topic}. Read the topic that the source writes`;
  const [missing] = partitionsWithoutCopy(cutoff, layout);
  if (target.stores !== null || missing === undefined) return null;
  return `partition ${missing} of ${topic} is newer than the event or has lost it, so its rows cannot be told from older ones. Delete the records up to this event in the other partitions, and reset the application`;
}

/** All records of these partitions follow the event. */
export function partitionsWithoutCopy({ offsets }: Cutoff, { startOffsets }: TopicLayout): number[] {
  return [...startOffsets.keys()].filter((partition) => startOffsets[partition]! > (offsets[partition] ?? -1));
}

/**
 * Reads all rows, and pauses wherever it yields. Returns their number instead of null. A row that does not name its table belongs to the
 * table that has given the topic its name.
 */
export function* refusalOfRows(store: RowStore, { topic, table }: TruncateEvent): Generator<void, string | number> {
  const isTopicOfTable = table !== null && isNamedAfter(topic, table);
  let count = 0;
  for (const row of store.rows()) {
    const own = tableOf(row.value());
    if (isOtherTable(own, table))
      return `${topic} also has rows of ${own!.join('.')}. Capture each table into its own topic, and reset the application`;
    if (table === null) return 'the event does not name its table. Let transformations and the serde keep the fields `op` and `source`';
    if (own === null && !isTopicOfTable)
      return `${topic} is not named after that table, and can have rows of others. Keep the fields \`op\` and \`source\` in the rows until toTable(), and reset the application`;
    if (++count % CHECKED_ROWS_PER_STEP === 0) yield;
  }
  return count;
}

export function isOtherTable(one: TableName | null, other: TableName | null): boolean {
  return one !== null && other !== null && one.join('.') !== other.join('.');
}

/** A source names a topic after the schema and the table, and replaces the characters that Kafka does not allow. */
function isNamedAfter(topic: string, table: TableName): boolean {
  const plain = (name: string): string => `_${name.replaceAll(/[^a-zA-Z0-9]/g, '_')}`;
  return plain(topic).endsWith(plain(table.slice(-2).join('.')));
}
