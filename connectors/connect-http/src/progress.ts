/** How far the source has read. Several records can have one offset, such as a timestamp, so it remembers those at the last offset. */
import { createHash } from 'node:crypto';
import { jsonText, type Data, type SourcePosition } from '@millrace/connect';
import { compareOffsets, type Offset } from './offsets.js';

export interface Found {
  readonly value: Data;
  readonly key: Data;
  readonly offset: Offset | null;
}

const HASH_LENGTH = 12;
/** This limits a stored offset to 130 kB. */
export const MAX_SEEN = 10_000;

export class Progress {
  #offset: Offset | null;
  /** Null if it is not known which records at the offset were written. All of the next response then count as written. */
  #seen: Set<string> | null;
  readonly #onOverflow: (offset: Offset) => void;

  constructor(stored: SourcePosition | null, onOverflow: (offset: Offset) => void) {
    const seen = stored?.['seen'];
    this.#offset = (stored?.['offset'] ?? null) as Offset | null;
    this.#seen = typeof seen === 'string' ? new Set(seen.split(',')) : null;
    this.#onOverflow = onOverflow;
  }

  get offset(): Offset | null {
    return this.#offset;
  }

  /** Returns the new records of a sorted response. Only the last record of an offset has its position, because a restart continues there. */
  take(response: readonly Found[]): (Found & { readonly position: SourcePosition | null })[] {
    return groupsOf(response).flatMap((group) => {
      const { offset } = group[0]!;
      if (offset === null) return group.map((record) => ({ ...record, position: null }));
      const order = this.#offset === null ? 1 : compareOffsets(offset, this.#offset);
      if (order < 0) return [];
      const before = this.#position();
      const hashes = hashesOf(group);
      const seen = order > 0 ? new Set<string>() : (this.#seen ?? new Set(hashes));
      const unseen = group.filter((_, index) => !seen.has(hashes[index]!));
      for (const hash of hashes) seen.add(hash);
      if (seen.size > MAX_SEEN && unseen.length > 0) this.#onOverflow(offset);
      this.#offset = offset;
      this.#seen = seen.size > MAX_SEEN ? null : seen;
      return unseen.map((record, index) => ({ ...record, position: index === unseen.length - 1 ? this.#position() : before }));
    });
  }

  #position(): SourcePosition | null {
    return this.#offset === null ? null : { offset: this.#offset, ...(this.#seen !== null && { seen: [...this.#seen].join() }) };
  }
}

/** Neighbours with equal offsets. */
function groupsOf(records: readonly Found[]): Found[][] {
  const groups: Found[][] = [];
  for (const record of records) {
    const previous = groups.at(-1)?.[0]!.offset ?? null;
    if (previous !== null && compareOffsets(previous, record.offset!) === 0) groups.at(-1)!.push(record);
    else groups.push([record]);
  }
  return groups;
}

/** A key identifies a record whose other members may change between polls. Equal records are told apart by their count. */
function hashesOf(records: readonly Found[]): string[] {
  const counts = new Map<string, number>();
  return records.map(({ key, value }) => {
    const text = jsonText(key ?? value);
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    return createHash('sha256').update(`${count} ${text}`).digest('base64url').slice(0, HASH_LENGTH);
  });
}
