/**
 * The transactions that have been read. MySQL has ranges of numbers for each source: `uuid:1-5:8:tag:1`. MariaDB has the last
 * transaction of each domain: `domain-server-number`.
 */
import { uintBytes } from '../wire/cursor.js';

type Range = [first: bigint, last: bigint];

const UUID_LENGTH = 36;

export class GtidSet {
  /** By `uuid`, `uuid:tag` or domain. Only MariaDB has `server`. */
  readonly #sources = new Map<string, { server: string | null; ranges: Range[] }>();

  /** @throws Error */
  constructor(text: string) {
    for (const part of text.replaceAll(/\s/g, '').toLowerCase().split(',')) if (part !== '') this.add(part);
  }

  /** Takes one GTID, or the ranges of one source. */
  add(text: string): void {
    const [, domain, server, number] = /^(\d+)-(\d+)-(\d+)$/.exec(text) ?? [];
    if (domain !== undefined) {
      if (BigInt(number!) >= (this.#sources.get(domain)?.ranges[0]![1] ?? 0n))
        this.#sources.set(domain, { server: server!, ranges: [[0n, BigInt(number!)]] });
      return;
    }
    if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?::(?:\d+(?:-\d+)?|[a-z_]\w*))+$/.test(text))
      throw new Error(`expected GTIDs, but found ${text}`);
    const [uuid, ...parts] = text.split(':');
    let source = uuid!;
    for (const part of parts) {
      const [first, last = first] = part.split('-');
      if (/^\d/.test(part)) this.#addRange(source, [BigInt(first!), BigInt(last!)]);
      else source = `${uuid}:${part}`;
    }
  }

  contains(other: GtidSet): boolean {
    return [...other.#sources].every(([source, { ranges }]) =>
      ranges.every(([first, last]) => this.#sources.get(source)?.ranges.some((own) => own[0] <= first && last <= own[1])),
    );
  }

  toString(): string {
    let [text, previous] = ['', ''];
    for (const [source, { server, ranges }] of this.#sorted) {
      // The tags of a server follow its other ranges.
      if (source.length > UUID_LENGTH && source.startsWith(previous.slice(0, UUID_LENGTH) || ' ')) text += source.slice(UUID_LENGTH);
      else text += text === '' ? source : `,${source}`;
      if (server !== null) text += `-${server}-${ranges[0]![1]}`;
      else for (const [first, last] of ranges) text += `:${first}-${last}`;
      previous = source;
    }
    return text;
  }

  /** MySQL's binary form. Servers before 8.3 know only the one without tags. */
  encode(): Buffer {
    const sources = this.#sorted;
    const hasTags = sources.some(([source]) => source.includes(':'));
    const head = hasTags ? [Buffer.of(1), uintBytes(sources.length, 6), Buffer.of(1)] : [uintBytes(sources.length, 8)];
    const body = sources.flatMap(([source, { ranges }]) => {
      const [uuid, tag = ''] = source.split(':');
      return [
        Buffer.from(uuid!.replaceAll('-', ''), 'hex'),
        ...(hasTags ? [Buffer.of(tag.length << 1), Buffer.from(tag)] : []),
        uintBytes(ranges.length, 8),
        ...ranges.flatMap(([first, last]) => [uintBytes(first, 8), uintBytes(last + 1n, 8)]),
      ];
    });
    return Buffer.concat([...head, ...body]);
  }

  get #sorted(): [string, { server: string | null; ranges: Range[] }][] {
    return [...this.#sources].toSorted(([left], [right]) => (left < right ? -1 : 1));
  }

  #addRange(source: string, added: Range): void {
    const merged: Range[] = [];
    for (const range of [...(this.#sources.get(source)?.ranges ?? []), added].toSorted((left, right) => Number(left[0] - right[0]))) {
      const last = merged.at(-1);
      if (last === undefined || range[0] > last[1] + 1n) merged.push(range);
      else if (range[1] > last[1]) last[1] = range[1];
    }
    this.#sources.set(source, { server: null, ranges: merged });
  }
}
