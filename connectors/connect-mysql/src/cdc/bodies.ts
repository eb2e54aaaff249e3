/** The events of a transaction that has ended, from memory or from the server, and which of them it has rolled back. */
import { START_OVER } from '@millrace/connect-sql/internal';
import { eventTypes, type Event } from '../binlog/events.js';
import { controlOf, MAX_ROLLBACKS, type Group } from '../binlog/groups.js';
import { endedEarly } from '../binlog/log-stream.js';
import { scanLog } from './log-scan.js';
import type { Session } from './session.js';

/** The numbers of the first and the last event, counted from 1. */
export type Range = readonly [first: number, last: number];

export async function* bodyOf(session: Session, group: Group): AsyncGenerator<readonly Event[], void> {
  if (group.body !== null) return yield group.body;
  if (!group.isNeeded) return;
  const end = group.head + group.count;
  let seen = 0;
  for await (const { events } of scanLog(session, { file: group.file, pos: group.start })) {
    // The server first describes the file.
    yield events.filter(
      ({ start, type }) => (seen > 0 || (start === group.start && type !== eventTypes.format)) && ++seen > group.head && seen <= end,
    );
    if (seen >= end) return;
  }
  throw endedEarly();
}

/** A server logs changes that it has rolled back if their transaction has also used a temporary table or one without transactions. */
export async function undoneIn(session: Session, group: Group): Promise<Range[]> {
  if (group.outcome === 'rollback') return [[1, group.count]];
  const [ranges, places]: [Range[], Map<string, number>] = [[], new Map<string, number>()];
  let number = 0;
  for await (const events of bodyOf(session, group))
    for (const event of events) {
      const [word, name] = controlOf(event);
      number++;
      if (word === 'SAVEPOINT' && group.savepoints!.has(name)) places.set(name, number);
      if (word !== 'ROLLBACK TO') continue;
      // A savepoint in front of the first change is not logged.
      const first = places.get(name) ?? 1;
      while ((ranges.at(-1)?.[0] ?? 0) >= first) ranges.pop();
      if (Math.max(ranges.push([first, number]), group.savepoints!.size) > MAX_ROLLBACKS)
        throw new Error(
          `the transaction at ${group.file}:${group.start} logs more than ${MAX_ROLLBACKS} rollbacks to savepoints. To take a new snapshot, ${START_OVER}.`,
        );
    }
  return ranges;
}
