/** Obeys signals, and reads the chunks of incremental snapshots. The end of the log is the watermark, so nothing is written to the database. */
import type { SourceRecord } from '@millrace/connect';
import { chunkOrder, ChunkReader, fullName, parseSignal, type Row, type Signal, type SnapshotJob } from '@millrace/connect-sql/internal';
import { quoted } from '../wire/client.js';
import { describe, lookUp, type Described } from './definitions.js';
import { snapshotMoment } from './envelope.js';
import { comparePlaces, type Place } from './progress.js';
import { readRows, type Range } from './rows.js';
import { endOfLog, visiblePlace } from './server.js';
import type { Session } from './session.js';
import { isOutage } from './snapshot.js';

const POLL_MS = 20;

export class SignalledSnapshots {
  readonly #session: Session;
  readonly #chunks: ChunkReader;
  #open: { readonly described: Described; readonly watermark: Place } | null = null;

  constructor(session: Session) {
    this.#session = session;
    this.#chunks = new ChunkReader(session.setup.options);
    session.progress.incremental.discard();
  }

  /** A wrong signal stays in the log for good, so it must not fail the task. */
  onSignal(row: Row, columns: readonly { readonly name: string }[]): void {
    const [id, type, data] = columns.map(({ name }) => row[name]);
    try {
      const signal = parseSignal(type ?? '', data ?? '');
      if (signal !== null) this.#obey(signal);
    } catch (error) {
      this.#session.context.logger.error('cannot obey a signal', { id, error: (error as Error).message });
    }
  }

  #obey(signal: Signal): void {
    const { progress, catalog, setup, context } = this.#session;
    if (signal.type === 'log') return context.logger.info('got a signal', { message: signal.message });
    if (signal.type === 'stop-snapshot') return progress.incremental.stop(({ table }) => signal.tables(table));
    if (signal.type !== 'execute-snapshot') return progress.incremental.setPaused(signal.type === 'pause-snapshot');
    const tables = catalog.names.flatMap((name) => (setup.captures(name) && signal.tables(fullName(name)) ? fullName(name) : []));
    if (tables.length === 0) throw new Error('data-collections matches no captured table');
    if (!signal.isBlocking)
      return progress.incremental.add(
        tables.map((table) => ({ table, filter: signal.filterOf(table), surrogateKey: signal.surrogateKey })),
      );
    const waiting = new Map(progress.work.tables);
    // Two different queries for one table are both served by all of its rows.
    for (const table of tables)
      waiting.set(table, waiting.has(table) && waiting.get(table) !== signal.filterOf(table) ? null : signal.filterOf(table));
    progress.setWork({ tables: [...waiting] });
  }

  /** Returns the open chunk once the log is read up to its watermark. Call it between transactions. */
  closeChunk(): SourceRecord[] {
    const session = this.#session;
    const { incremental, place } = session.progress;
    if (!incremental.isOpen || !session.progress.hasReached(this.#open!.watermark)) return [];
    const moment = snapshotMoment(place, session.nowMicros, 'incremental');
    const changes = incremental.rows.flatMap((row) => this.#open!.described.table.changes('r', null, row, moment));
    return [...session.joinedRecords(changes, () => incremental.close()), session.checkpoint()];
  }

  async openChunk(job: SnapshotJob): Promise<void> {
    const session = this.#session;
    const { client, server, progress, catalog, setup, context } = session;
    while (!(await this.#isVisible(progress.place))) await context.sleep(POLL_MS);
    await client.query('START TRANSACTION READ ONLY');
    try {
      const name = catalog.names.find((one) => fullName(one) === job.table && setup.captures(one));
      if (name === undefined) throw new Error('the table is not captured');
      // The table may be ahead of the log. The lock of this query keeps its columns as they are.
      await client.query(`SELECT 1 FROM ${quoted(name.schema, name.table)} LIMIT 0`);
      const described = describe(session, name, (await lookUp(session, client, name))!.tables[0]!.table!);
      const { identity, order, keyOf } = chunkOrder(job, [described.definition.primaryKeyColumnNames], described.key);
      const read = (range: Range): AsyncIterable<Row[]> =>
        readRows(client, described, { condition: job.filter, order, isLocking: !server.hasGtids, ...range }, Infinity);
      const first = async (isDescending: boolean): Promise<string[] | null> => {
        const found: Row[] = [];
        for await (const rows of read({ isDescending, limit: 1 })) found.push(...rows);
        return found.map(keyOf)[0] ?? null;
      };
      // NULL comes first and fits no range, so the first row shows whether the key has any.
      if (job.upTo === null) await first(false);
      const upTo = job.upTo ?? (await first(true));
      const { rows, isLast } = await this.#chunks.read((limit) => read({ after: job.after, upTo, limit }));
      this.#open = { described, watermark: await endOfLog(client, server) };
      progress.incremental.open({ rows, identity, rest: isLast ? null : { ...job, upTo, after: keyOf(rows.at(-1)!) } });
      if (isLast) context.logger.info('an incremental snapshot has read its last chunk', { table: job.table });
    } catch (error) {
      if (isOutage(error)) throw error;
      context.logger.error('giving up an incremental snapshot', { table: job.table, error: (error as Error).message });
      progress.incremental.stop((one) => one === job);
    }
    await client.query('ROLLBACK');
  }

  /** The log shows a commit before queries do. Without GTIDs, the locks of the chunk wait for such a commit. */
  async #isVisible(place: Place): Promise<boolean> {
    const { client, server } = this.#session;
    if (place.server === null) return true;
    if (server.isMariadb) return comparePlaces(await visiblePlace(client), place) >= 0;
    return place.gtids === null || (await client.value(`SELECT GTID_SUBSET('${place.gtids}', @@global.gtid_executed)`)) === '1';
  }
}
