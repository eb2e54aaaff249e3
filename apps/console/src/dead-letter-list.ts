/** Counts the dead letters that wait for a replay, and keeps the newest ones for a page. */
import { type LetterSource, letterTopic, type ParsedLetter, type Session, waitingIn } from '@millrace/client/internal';
import { type DeadLetterList, type DeadLetterRow, HIDDEN } from './api.js';
import { type DecodedRecord, recordRow, type ShownRecord } from './record-content.js';
import { newestFirst } from './record-order.js';

const MAX_ROWS = 200;
const MAX_KEPT_BYTES = 16 * 1024 * 1024;
const MAX_NAMES = 100;
const PREVIEW_CHARS = 2_000;
/** An ordinary topic can have billions of records. It is taken for one if this many name no original. */
const MAX_WITHOUT_ORIGIN = 1_000;

const nothing: DeadLetterList = { source: null, count: 0, ends: {}, groups: [], origins: [], rows: [] };

export async function deadLetterList(
  session: Session,
  source: LetterSource,
  groupId: string | undefined,
  decode: (record: ShownRecord) => Promise<DecodedRecord>,
): Promise<DeadLetterList> {
  const described = await letterTopic(session, source);
  if (described === null) return nothing;
  const groups = new Set<string>();
  const origins = new Set<string>();
  const ends: Record<number, number> = {};
  let count = 0;
  let bytes = 0;
  let kept: ParsedLetter[] = [];
  const isOrdinary = (): boolean => groupId === undefined && count > 0 && origins.size === 0;
  for await (const parsed of waitingIn(session, described, groupId)) {
    const { partition, offset, origin, groupId: group } = parsed.letter;
    ends[partition] = offset + 1;
    if (group !== null && groups.size < MAX_NAMES) groups.add(group.slice(0, PREVIEW_CHARS));
    if (origin !== null && origins.size < MAX_NAMES) origins.add(origin.topic.slice(0, PREVIEW_CHARS));
    if (++count >= MAX_WITHOUT_ORIGIN && isOrdinary()) break;
    kept.push(parsed);
    bytes += bytesOf(parsed);
    if (kept.length > 2 * MAX_ROWS || bytes > 2 * MAX_KEPT_BYTES) [kept, bytes] = newestOf(kept);
  }
  if (isOrdinary()) return nothing;
  const rows: DeadLetterRow[] = [];
  for (const parsed of newestOf(kept)[0]) rows.push(rowOf(parsed, await decode(parsed.record)));
  const { topic, topicId, partitions } = described;
  return {
    source: { topic, topicId, partitions: partitions.length },
    count,
    ends,
    groups: [...groups].sort(),
    origins: [...origins].sort(),
    rows,
  };
}

function newestOf(letters: readonly ParsedLetter[]): [newest: ParsedLetter[], bytes: number] {
  const newest: ParsedLetter[] = [];
  let bytes = 0;
  for (const parsed of letters.toSorted((left, right) => newestFirst(left.letter, right.letter))) {
    if (newest.length === MAX_ROWS || (newest.length > 0 && bytes + bytesOf(parsed) > MAX_KEPT_BYTES)) break;
    newest.push(parsed);
    bytes += bytesOf(parsed);
  }
  return [newest, bytes];
}

function bytesOf({ record: { key, value, headers } }: ParsedLetter): number {
  return headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), (key?.length ?? 0) + (value?.length ?? 0));
}

function rowOf({ letter: { origin, groupId, error } }: ParsedLetter, decoded: DecodedRecord): DeadLetterRow {
  const { headers: _headers, ...row } = recordRow(decoded, PREVIEW_CHARS);
  return { ...row, origin, groupId, error: error === null ? null : decoded.hidesError ? HIDDEN : error.slice(0, PREVIEW_CHARS) };
}
