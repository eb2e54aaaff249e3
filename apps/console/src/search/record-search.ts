/** One search: applies its filter to records, and counts those that do not fit its expression. */
import type { Misfits } from '../api.js';
import { type Decoded, type DecodedRecord, requireSchemas, typedContent } from '../record-content.js';
import type { FilterQuery, SearchedPart, SearchedRecord } from './filter-messages.js';
import type { FilterPool } from './filter-pool.js';

/** The limit for the records of one request, unless a single one is larger. */
const MAX_REQUEST_CHARS = 1024 * 1024;

export class RecordSearch {
  readonly #pool: FilterPool;
  readonly #query: FilterQuery;
  readonly misfits: Misfits = { missing: { count: 0, first: null }, mistyped: { count: 0, first: null } };

  private constructor(pool: FilterPool, query: FilterQuery) {
    this.#pool = pool;
    this.#query = query;
  }

  /** Null if the query has no filter. @throws FilterError if the expression is wrong */
  static async start(pool: FilterPool, { key, header, text, expression }: FilterQuery): Promise<RecordSearch | null> {
    const query = { key, header, text, expression };
    if (!Object.values(query).some(Boolean)) return null;
    await pool.run({ query, records: [] });
    return new RecordSearch(pool, query);
  }

  /** @throws FilterError if a record takes too long, and ConsoleError if the registry fails */
  async matching(records: readonly DecodedRecord[], signal: AbortSignal): Promise<DecodedRecord[]> {
    const { key, text, expression } = this.#query;
    for (const record of records) requireSchemas(record, text || expression ? ['key', 'value'] : key ? ['key'] : []);
    const searched = records.map((record) => searchedRecord(record, Boolean(this.#query.expression)));
    const found: DecodedRecord[] = [];
    for (let next = 0; next < records.length && !signal.aborted;) {
      for (const verdict of await this.#pool.run({ query: this.#query, records: firstOf(searched.slice(next)) })) {
        const decoded = records[next++]!;
        if (verdict === true) found.push(decoded);
        if (typeof verdict === 'boolean') continue;
        const misfits = this.misfits[verdict.isMissing ? 'missing' : 'mistyped'];
        misfits.count++;
        misfits.first ??= `${verdict.message} (partition ${decoded.record.partition}, offset ${decoded.record.offset})`;
      }
    }
    return found;
  }
}

function firstOf(records: readonly SearchedRecord[]): readonly SearchedRecord[] {
  let chars = 0;
  const count = records.findIndex(({ key, value }) => (chars += (key.text?.length ?? 0) + (value.text?.length ?? 0)) > MAX_REQUEST_CHARS);
  return count < 0 ? records : records.slice(0, Math.max(1, count));
}

function searchedRecord({ record, key, value, headers }: DecodedRecord, needsTypes: boolean): SearchedRecord {
  const part = (content: Decoded): SearchedPart => ({
    text: content.format === 'null' ? null : content.text,
    isJson: content.format === 'json',
    typed: needsTypes ? typedContent(content) : undefined,
  });
  const { partition, offset, timestamp } = record;
  const texts = headers.map(([name, { text }]) => [name, text] as const);
  return { partition, offset, timestamp, size: value.bytes, key: part(key), value: part(value), headers: texts };
}
