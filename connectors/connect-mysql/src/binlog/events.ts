/**
 * The events of the binary log. Each has a header of 19 bytes and may end with a checksum:
 * time in seconds (4), type (1), ID of the server that made it (4), size (4), position of its end (4), flags (2).
 */
import { inflateRawSync, inflateSync } from 'node:zlib';
import { uuidText } from '@millrace/connect-sql/internal';
import { Decompress } from 'fzstd';
import { Cursor } from '../wire/cursor.js';
import { MAX_PAYLOAD_BYTES } from '../wire/packets.js';

export const HEADER_BYTES = 19;
/** A block of zstd needs at least four bytes and has at most 128 KiB, so one step gives at most 8 MiB. */
const ZSTD_STEP_BYTES = 256;

export const eventTypes = {
  query: 2,
  rotate: 4,
  format: 15,
  xid: 16,
  loadData: 18,
  tableMap: 19,
  incident: 26,
  heartbeat: 27,
  rowsQuery: 29,
  gtid: 33,
  anonymousGtid: 34,
  xaPrepare: 38,
  partialUpdate: 39,
  payload: 40,
  longHeartbeat: 41,
  taggedGtid: 42,
  annotateRows: 160,
  mariadbGtid: 162,
  compressedQuery: 165,
} as const;

export interface Event {
  readonly type: number;
  readonly seconds: number;
  readonly serverId: number;
  readonly start: number;
  /** 0 for an event that the server has made up for this reader. */
  readonly end: number;
  readonly flags: number;
  readonly body: Cursor;
}

export function eventOf(bytes: Buffer, at: number, checksumBytes: number): Event {
  const body = new Cursor(bytes.subarray(at, bytes.length - checksumBytes));
  const [seconds, type, serverId, size, end] = [body.uint(4), body.uint(1), body.uint(4), body.uint(4), body.uint(4)];
  return { type, seconds, serverId, start: end - size, end, flags: body.uint(2), body };
}

/** An event of a held transaction is read more than once. */
export function rewound({ body }: Event): Cursor {
  body.at = HEADER_BYTES;
  return body;
}

export function rotationOf({ body }: Event): { readonly pos: number; readonly file: string } {
  return { pos: Number(body.uint64()), file: body.text() };
}

/** The logged events that an event from the server stands for. */
export function eventsOf(event: Event): Iterable<Event> {
  if (event.type === eventTypes.payload) return eventsIn(event);
  return event.type === eventTypes.heartbeat || event.type === eventTypes.longHeartbeat ? [] : [event];
}

/** The events in a compressed transaction of MySQL. They all have the position of the whole. */
export function* eventsIn({ body, start, end }: Event): Generator<Event, void> {
  const fields = new Map<number, number>();
  for (let field = body.packed(); field !== 0; field = body.packed()) fields.set(field, new Cursor(body.take(body.packed())).packed());
  let [chunks, size, needed]: [Uint8Array[], number, number] = [[], 0, HEADER_BYTES];
  const add = (chunk: Uint8Array): void => void ((size += chunk.length), chunks.push(chunk));
  // The decoder for record batches keeps its whole output, and a transaction can be larger than the memory.
  const zstd = fields.get(2) === 0 ? new Decompress(add) : { push: add };
  while (body.remaining > 0) {
    zstd.push(body.take(Math.min(ZSTD_STEP_BYTES, body.remaining)));
    if (size < needed) continue;
    let rest = Buffer.concat(chunks);
    while (rest.length >= (needed = rest.length < HEADER_BYTES ? HEADER_BYTES : Math.max(HEADER_BYTES, rest.readUInt32LE(9)))) {
      yield { ...eventOf(rest.subarray(0, needed), 0, 0), start, end };
      rest = rest.subarray(needed);
    }
    requireInflatable(needed);
    [chunks, size] = [[rest], rest.length];
  }
  if (size > 0) throw new Error('a compressed transaction ends inside an event');
}

/** The compressed part of an event or a column of MariaDB. Its first byte says how it is stored, and the next ones give its size. */
export function inflated(body: Cursor): Buffer {
  const head = body.uint(1);
  const size = body.take(head & 7).reduce((sum, byte) => sum * 256 + byte, 0);
  requireInflatable(size);
  return ((head & 8) === 0 ? inflateSync : inflateRawSync)(body.take(), { maxOutputLength: Math.max(1, size) });
}

function requireInflatable(size: number): void {
  if (size > MAX_PAYLOAD_BYTES) throw new Error(`the binary log has compressed data of ${size} bytes: expected at most 1 GiB`);
}

export interface Gtid {
  /** Null if the server does not number its transactions. */
  readonly id: string | null;
  readonly committedMicros: number | null;
  /** Whether it also stands for BEGIN. */
  readonly begins: boolean;
  /** MariaDB can log an ALTER twice: when it starts, and when it has succeeded or failed. */
  readonly isTentative: boolean;
}

export function gtidOf({ type, body, serverId }: Event): Gtid {
  if (type === eventTypes.mariadbGtid) return mariadbGtid(body, serverId);
  const plain = { begins: false, isTentative: false };
  if (type === eventTypes.taggedGtid) return { ...plain, ...taggedGtid(body) };
  body.skip(1);
  const id = `${uuidText(body.take(16))}:${body.uint64()}`;
  if (type === eventTypes.anonymousGtid) return { ...plain, id: null, committedMicros: null };
  if (body.remaining < 24) return { ...plain, id, committedMicros: null };
  body.skip(17);
  const [low, high] = [body.uint(6), body.uint(1)];
  // The highest bit says that the time of the original server follows.
  return { ...plain, id, committedMicros: (high < 0x80 ? low + high * 2 ** 48 : body.uint(6) + body.uint(1) * 2 ** 48) || null };
}

function mariadbGtid(body: Cursor, serverId: number): Gtid {
  const [number, domain, flags] = [body.uint64(), body.uint(4), body.uint(1)];
  if ((flags & 2) !== 0) body.skip(8);
  if ((flags & 0xc0) !== 0) {
    // An XID has a format, two sizes and two parts.
    body.skip(4);
    body.skip(body.uint(1) + body.uint(1));
  }
  const isTentative = body.remaining > 0 && (body.uint(1) & 0x0a) !== 0;
  return { id: `${domain}-${serverId}-${number}`, committedMicros: null, begins: (flags & 1) === 0, isTentative };
}

/** After three numbers about the format, each field has its index in front. */
function taggedGtid(body: Cursor): Pick<Gtid, 'id' | 'committedMicros'> {
  const field = (): bigint => (body.varint(), body.varint());
  for (let skipped = 0; skipped < 6; skipped++) body.varint();
  const uuid = uuidText(Uint8Array.from({ length: 16 }, () => Number(body.varint())));
  const number = field() >> 1n;
  const tag = body.text(Number(field()));
  const [, , immediate] = [field(), field(), field()];
  const committed = body.varint() === 7n ? body.varint() : immediate;
  return { id: `${uuid}:${tag === '' ? '' : `${tag}:`}${number}`, committedMicros: Number(committed) || null };
}

export interface Query {
  readonly thread: number;
  readonly database: string;
  readonly sqlMode: number;
  /** The IDs of the collations of the client and the server. */
  readonly clientCollation: number;
  readonly serverCollation: number;
  readonly statement: Buffer;
}

export function queryOf(event: Event): Query {
  const [{ type }, body] = [event, rewound(event)];
  const thread = body.uint(4);
  body.skip(4);
  const databaseBytes = body.uint(1);
  body.skip(2);
  const statusBytes = body.uint(2);
  if (type === eventTypes.loadData) body.skip(13);
  const status = new Cursor(body.take(statusBytes));
  let [sqlMode, clientCollation, serverCollation] = [0, 0, 0];
  // The variables have no lengths, but those that matter come first.
  while (status.remaining > 0 && clientCollation === 0) {
    const code = status.uint(1);
    if (code === 0 || code === 3) status.skip(4);
    else if (code === 1) sqlMode = status.take(8).readUInt32LE();
    else if (code === 6) status.skip(status.uint(1));
    else if (code === 4) [clientCollation, , serverCollation] = [status.uint(2), status.uint(2), status.uint(2)];
    else break;
  }
  const database = body.text(databaseBytes);
  body.skip(1);
  const statement = type === eventTypes.compressedQuery ? inflated(body) : body.take();
  return { thread, database, sqlMode, clientCollation, serverCollation, statement };
}

export interface TableMap {
  readonly id: number;
  readonly schema: string;
  readonly table: string;
  /** The types of the columns, and their sizes. */
  readonly layout: Buffer;
}

export function tableMapOf(event: Event): TableMap {
  const body = rewound(event);
  const id = body.uint(6);
  body.skip(2);
  const name = (): string => body.text(body.uint(1) + 1).slice(0, -1);
  return { id, schema: name(), table: name(), layout: body.take() };
}

export interface Rows {
  readonly tableId: number;
  readonly op: 'c' | 'u' | 'd';
  /** A bit for each column that the first and the second image of a row have. */
  readonly present: readonly [Buffer, Buffer];
  readonly isCompressed: boolean;
  readonly body: Cursor;
}

/** The types for inserts. Those for updates and deletes follow each of them. */
const rowsTypes = [
  { first: 23, hasExtra: false, isCompressed: false },
  { first: 30, hasExtra: true, isCompressed: false },
  { first: 166, hasExtra: false, isCompressed: true },
  { first: 169, hasExtra: true, isCompressed: true },
];

/** Null for other events. */
export function rowsOf(event: Event): Rows | null {
  const [{ type }, body] = [event, rewound(event)];
  const kind = rowsTypes.find(({ first }) => type >= first && type < first + 3);
  if (kind === undefined) return null;
  const op = (['c', 'u', 'd'] as const)[type - kind.first]!;
  const tableId = body.uint(6);
  body.skip(2);
  if (kind.hasExtra) body.skip(body.uint(2) - 2);
  const size = (body.packed() + 7) >> 3;
  const first = body.take(size);
  return { tableId, op, present: [first, op === 'u' ? body.take(size) : first], isCompressed: kind.isCompressed, body };
}
