/**
 * Debezium sends a change of the key as a deletion, a tombstone and an insert. Written one by one, they would lose the large values that the
 * insert does not repeat, and the rows that refer to this one. So the sink joins them.
 */
import { textOf, type Data, type SinkRecord } from '@millrace/connect';
import { isDataObject, memberOf } from '@millrace/connect/internal';
import { OLD_KEY, UNREAD, type RowChange } from './row-changes.js';

/** Records that are written together: one, or those of a change of the key. */
export type Step = readonly SinkRecord[];

const NEW_KEY = '__debezium.newkey';

/** `open` has the deletions at the end of a partition, whose insert may come with the next poll. */
export function joinKeyChanges(records: readonly SinkRecord[]): { steps: Step[]; open: Step[] } {
  const steps: Step[] = [];
  const open = new Map<string, SinkRecord[]>();
  for (const record of records) {
    const place = placeOf(record);
    const earlier = open.get(place);
    if (earlier?.length === 1 && record.value === null && isSameKey(earlier[0]!.key, record.key) && earlier[0]!.topic === record.topic) {
      earlier.push(record);
      continue;
    }
    const start = headerOf(record, OLD_KEY) === null ? undefined : [...open.values()].find(([first]) => isOneChange(first!, record));
    if (start !== undefined) open.delete(placeOf(start[0]!));
    if (open.delete(place)) steps.push(...earlier!.map((one) => [one]));
    if (start === undefined && headerOf(record, NEW_KEY) !== null) open.set(place, [record]);
    else steps.push([...(start ?? []), record]);
  }
  return { steps, open: [...open.values()] };
}

/** A row that moves to its new key keeps the values that the source could not read. Their nulls could violate a constraint. */
export function withoutUnread<Change extends RowChange>(change: Change, { headers }: SinkRecord): Change {
  const unread = headers.flatMap(({ key, value }) =>
    key === UNREAD && change.row!.get(textOf(value))?.value === null ? textOf(value) : [],
  );
  const row = new Map([...change.row!].filter(([field]) => !unread.includes(field)));
  return { ...change, row, unchanged: [...change.unchanged, ...unread] };
}

/** The topic in Kafka, which a transformation may have replaced in `topic`. */
export function topicOf({ topic, originalTopic }: SinkRecord): string {
  return originalTopic ?? topic;
}

/** The partition in Kafka. */
export function placeOf({ topic, originalTopic, partition }: Pick<SinkRecord, 'topic' | 'originalTopic' | 'partition'>): string {
  return `${originalTopic ?? topic}-${partition}`;
}

function isOneChange(deletion: SinkRecord, insert: SinkRecord): boolean {
  if (deletion.topic !== insert.topic) return false;
  if (isSameKey(headerOf(insert, OLD_KEY), deletion.key) && isSameKey(headerOf(deletion, NEW_KEY), insert.key)) return true;
  // The converters of headers and keys write some types differently. The position in the log identifies the change too.
  const [one, other] = [deletion, insert].map(({ value }) => fieldOf(fieldOf(value, 'source'), 'lsn'));
  return one !== null && one === other;
}

function isSameKey(one: Data, other: Data): boolean {
  const [first, second] = [one, other].map((key) =>
    JSON.stringify(
      (isDataObject(key)
        ? Object.keys(key)
            .toSorted()
            .map((name) => memberOf(key, name))
        : [key]
      ).map((part) => textOf(part)),
    ),
  );
  return first === second;
}

function fieldOf(value: Data, name: string): Data {
  return isDataObject(value) ? memberOf(value, name) : null;
}

function headerOf({ headers }: SinkRecord, name: string): Data {
  return headers.find(({ key }) => key === name)?.value ?? null;
}
