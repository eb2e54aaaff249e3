/** Checks the position of the source against its stream. IDs are not consecutive, so only counting entries shows a gap. */
import { refusalOf, type Redis } from './connection.js';

export interface Position {
  /** The ID of the last entry that was read. */
  readonly id: string;
  /** How many entries were added to the stream up to that one. Null if that is not known. */
  readonly count: number | null;
}

export interface StreamState {
  /** Null if the stream is empty. */
  readonly firstId: string | null;
  readonly lastId: string;
  /** The highest ID that XDEL has removed. */
  readonly deletedId: string;
  readonly length: number;
  /** Null before Redis 7. */
  readonly added: number | null;
}

/** Null if the stream does not exist, or if the user may only read it. */
export async function stateOf(redis: Redis, stream: string): Promise<StreamState | null> {
  const reply = await redis.send(['XINFO', 'STREAM', stream]).catch((error: Error) => {
    if (refusalOf(error) === null && !/^(?:NOPERM|ERR unknown command)/.test(error.message)) throw error;
  });
  if (!Array.isArray(reply)) return null;
  const members = new Map(reply.flatMap((name, index) => (index % 2 === 0 ? [[String(name), reply[index + 1]]] : [])));
  return {
    firstId: (members.get('first-entry') as Buffer[] | null)?.[0]?.toString() ?? null,
    lastId: String(members.get('last-generated-id')),
    deletedId: String(members.get('max-deleted-entry-id') ?? '0-0'),
    length: Number(members.get('length')),
    added: (members.get('entries-added') as number | undefined) ?? null,
  };
}

/**
 * Returns how many entries the stream got before `ids`. If that is more than `position.count`, the rest was trimmed before it was read.
 * @param ids those of the entries that were just read after `position`
 * @param state fetched after them
 */
export function countBefore(ids: readonly string[], position: Position, state: StreamState): number | null {
  const { firstId, lastId, deletedId, length, added } = state;
  // Entries that somebody deleted on purpose are no gap, and their number is not known.
  if (added === null || isAfter(deletedId, position.id)) return null;
  if (lastId === (ids.at(-1) ?? position.id)) return added - ids.length;
  if (firstId !== null && !isAfter(firstId, position.id)) return position.count;
  return added - length - ids.filter((id) => firstId === null || isAfter(firstId, id)).length;
}

export function isAfter(id: string, other: string): boolean {
  return numberOf(id) > numberOf(other);
}

function numberOf(id: string): bigint {
  const [ms = '0', sequence = '0'] = id.split('-');
  return (BigInt(ms) << 64n) + BigInt(sequence);
}
