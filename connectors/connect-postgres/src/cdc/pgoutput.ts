/** The messages of PostgreSQL's plugin `pgoutput`, version 1. The parser of pg-logical-replication drops a leading U+FEFF from values. */

/** Values as text. Undefined is a large value that has not changed. */
export type Tuple = readonly (string | null | undefined)[];

export interface Relation {
  readonly tag: 'relation';
  readonly oid: number;
  readonly schema: string;
  readonly table: string;
  /** The replica identity: `d` (default), `f` (full), `i` (index) or `n` (nothing). */
  readonly identity: string;
  readonly columns: readonly { readonly isIdentity: boolean; readonly name: string; readonly typeOid: number; readonly typeMod: number }[];
}

export interface RowMessage {
  readonly tag: 'INSERT' | 'UPDATE' | 'DELETE';
  readonly oid: number;
  readonly before: Tuple | null;
  /** Whether `before` has only the columns of the replica identity. */
  readonly isKeyOnly: boolean;
  readonly after: Tuple | null;
}

export type Message =
  | Relation
  | RowMessage
  | { readonly tag: 'BEGIN'; readonly commitLsn: bigint; readonly committedMicros: number; readonly xid: number }
  | { readonly tag: 'TRUNCATE'; readonly oids: readonly number[] }
  | { readonly tag: 'MESSAGE'; readonly prefix: string; readonly content: Buffer }
  | { readonly tag: 'origin'; readonly lsn: bigint; readonly name: string }
  | { readonly tag: 'type'; readonly oid: number; readonly schema: string; readonly name: string }
  | { readonly tag: 'COMMIT' | 'keepalive' };

export const MS_FROM_1970_TO_2000 = 946_684_800_000;

export function parseMessage(bytes: Buffer): Message {
  const reader = new Reader(bytes);
  const kind = reader.letter();
  switch (kind) {
    case 'B':
      return {
        tag: 'BEGIN',
        commitLsn: reader.long(),
        committedMicros: Number(reader.long()) + MS_FROM_1970_TO_2000 * 1_000,
        xid: reader.unsigned(4),
      };
    case 'C':
      return { tag: 'COMMIT' };
    case 'Y':
      return { tag: 'type', oid: reader.unsigned(4), schema: reader.name(), name: reader.name() };
    case 'O':
      return { tag: 'origin', lsn: reader.long(), name: reader.name() };
    case 'R':
      return {
        tag: 'relation',
        oid: reader.unsigned(4),
        schema: reader.name(),
        table: reader.name(),
        identity: reader.letter(),
        columns: Array.from({ length: reader.unsigned(2) }, () => ({
          isIdentity: reader.unsigned(1) === 1,
          name: reader.name(),
          typeOid: reader.unsigned(4),
          typeMod: reader.unsigned(4) | 0,
        })),
      };
    case 'I':
    case 'U':
    case 'D': {
      const tag = kind === 'I' ? 'INSERT' : kind === 'U' ? 'UPDATE' : 'DELETE';
      const [oid, part, first] = [reader.unsigned(4), reader.letter(), reader.tuple()];
      if (part === 'N') return { tag, oid, before: null, isKeyOnly: false, after: first };
      return { tag, oid, before: first, isKeyOnly: part === 'K', after: kind === 'U' ? reader.skip(1).tuple() : null };
    }
    case 'T': {
      const length = reader.unsigned(4);
      reader.skip(1);
      return { tag: 'TRUNCATE', oids: Array.from({ length }, () => reader.unsigned(4)) };
    }
    case 'M':
      return { tag: 'MESSAGE', prefix: reader.skip(9).name(), content: reader.skip(4).rest() };
    default:
      throw new Error(`The server sent a replication message of the unknown kind '${kind}'`);
  }
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  skip(length: number): this {
    this.#at += length;
    return this;
  }

  unsigned(length: number): number {
    return this.#bytes.readUIntBE((this.#at += length) - length, length);
  }

  long(): bigint {
    return this.#bytes.readBigUInt64BE((this.#at += 8) - 8);
  }

  letter(): string {
    return String.fromCharCode(this.unsigned(1));
  }

  name(): string {
    return this.#text(this.#bytes.indexOf(0, this.#at) + 1 - this.#at).slice(0, -1);
  }

  /** A copy, because the driver uses its buffer again. */
  rest(): Buffer {
    return Buffer.from(this.#bytes.subarray(this.#at));
  }

  tuple(): Tuple {
    return Array.from({ length: this.unsigned(2) }, () => {
      const kind = this.letter();
      return kind === 'n' ? null : kind === 'u' ? undefined : this.#text(this.unsigned(4));
    });
  }

  #text(length: number): string {
    return this.#bytes.toString('utf8', this.#at, (this.#at += length));
  }
}
