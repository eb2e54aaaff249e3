/**
 * The life of a task. Snapshots and changes take turns: the log is read exactly up to the place of a snapshot, then come its rows, and then
 * later changes. So a snapshot that starts again after a crash misses no delete of a row that its first attempt has written.
 */
import { KafkaError } from '@millrace/admin';
import type { SourcePosition } from '@millrace/connect';
import {
  checkPatterns,
  fullName,
  gapRemedyOf,
  gapWarning,
  reportGap,
  resumeHeld,
  resumeOptions,
  reconnecting,
  START_OVER,
  StartAgain,
  withOrigin,
  type Batches,
} from '@millrace/connect-sql/internal';
import { isTemporary } from '../connection.js';
import { Catalog } from '../ddl/catalog.js';
import { RECOVER } from '../ddl/table.js';
import { ORIGIN_QUERY, originOf } from '../origin.js';
import { planAddedTables } from './added-tables.js';
import { baselineOf, listTables, readDefinitions, type Definitions } from './definitions.js';
import { snapshotMoment } from './envelope.js';
import { follow } from './follow.js';
import { NO_DDL, readHistory, readOrigins, writeHistory, type Entry } from './history.js';
import { formerNamesOf } from './origins.js';
import { Gap, isUnfinished, positionOf, Progress } from './progress.js';
import { checkPlace, isBehind } from './server.js';
import { Session, type Task } from './session.js';
import { beginSnapshot, readSnapshot } from './snapshot.js';
import { awaitVisible } from './visibility.js';

const REPLICA_POLL_MS = 500;
const POLLS_PER_WARNING = 120;

export class Capture {
  readonly #task: Task;
  /** The last offset that the worker has got. Null after a gap, and undefined before the first record. */
  #offset: SourcePosition | null | undefined;
  /** The position in the signal topic outlasts a gap. */
  #signals: string | null = null;

  constructor(task: Task) {
    this.#task = task;
  }

  async *read(): Batches {
    const { context, setup } = this.#task;
    resumeOptions(this.#task, null);
    const isOutage = (error: unknown): boolean => isTemporary(error) || (error instanceof KafkaError && error.retriable);
    for await (const records of reconnecting(
      context,
      setup.options,
      isOutage,
      () => new Session(this.#task),
      (session, onConnected) => this.#run(session, onConnected),
    )) {
      this.#offset = records.at(-1)!.sourceOffset;
      yield records;
    }
  }

  async *#run(session: Session, onConnected: () => void): Batches {
    const { setup, context, envelope } = session;
    const mode = setup.options['snapshot.mode'];
    const isStart = this.#offset === undefined;
    const offset = this.#offset === undefined ? context.offsetOf(session.partition) : this.#offset;
    const isNew = offset === null || isUnfinished(offset) || (mode === 'initial_only' && new Progress(offset).needsSnapshot);
    if (mode === 'initial_only' && !isNew) return;
    await session.open();
    if (setup.namesOrigin) envelope.headers = withOrigin(envelope.headers, originOf(await session.client.query(ORIGIN_QUERY)));
    await session.history.prepare();
    onConnected();
    try {
      if (isNew) yield* this.#begin(session);
      else await this.#resume(session, offset, isStart);
      while (mode !== 'initial_only') {
        yield* follow(session, null);
        await context.sleep(setup.options['snapshot.delay.ms']);
        await awaitVisible(session);
        const snapshot = await beginSnapshot(session);
        yield* follow(session, snapshot.place);
        yield* readSnapshot(session, snapshot);
        await context.sleep(setup.options['streaming.delay.ms']);
      }
    } catch (error) {
      if (!(error instanceof Gap)) throw error;
      if (mode !== 'when_needed' && mode !== 'always')
        throw new Error(`${error.message}, so changes may have been missed. ${gapRemedyOf(setup)}`, { cause: error });
      [this.#offset, this.#signals] = [null, session.progress.signals];
      throw new StartAgain(gapWarning(setup, error.message));
    }
  }

  async *#begin(session: Session): Batches {
    const { setup, context, envelope } = session;
    const { options } = setup;
    if (options['snapshot.mode'].endsWith('recovery'))
      throw new Error(
        `snapshot.mode=${options['snapshot.mode']} needs a stored offset, and this connector has none. Use initial or no_data.`,
      );
    await context.sleep(options['snapshot.delay.ms']);
    const snapshot = await beginSnapshot(session);
    session.progress = new Progress(positionOf(snapshot.place));
    session.progress.signals = this.#signals;
    session.progress.setWork({ all: setup.takesSnapshots });
    const entries = await storeBaseline(session, snapshot.definitions);
    const captured = session.catalog.names.filter((name) => setup.captures(name));
    if (this.#offset === null) reportGap(session, captured.map(fullName));
    await checkUnusedPatterns(session);
    if (setup.refusesCascades && this.#offset === undefined) await session.cascades.refuse();
    const moment = snapshotMoment(snapshot.place, session.nowMicros, 'true');
    // The offset is stored before the first row, so that the next attempt follows the log from here.
    yield [
      ...session.records(entries.flatMap((entry) => envelope.schemaChanges(entry, moment))),
      { ...session.checkpoint(), flushesOffsets: true },
    ];
    yield* readSnapshot(session, snapshot);
    await context.sleep(options['streaming.delay.ms']);
  }

  /** @throws Gap */
  async #resume(session: Session, offset: SourcePosition, isStart: boolean): Promise<void> {
    const { client, server, setup, history } = session;
    const mode = setup.options['snapshot.mode'];
    const progress = (session.progress = new Progress(offset));
    await awaitReplica(session);
    const place = await checkPlace(client, server, progress.place);
    const catalog = await readHistory(session);
    progress.place = place;
    if (catalog !== null) session.catalog = catalog;
    else if (mode.endsWith('recovery')) await storeBaseline(session, await readDefinitions(session, client));
    else throw new Error(`the topic ${history.name} lacks the definitions of the tables at the stored offset. ${RECOVER}`);
    for (const { name } of await listTables(client))
      if (session.catalog.tableOf(name) === null && setup.captures(name)) session.undescribed.set(fullName(name), name);
    const tables = [...session.catalog.names, ...session.undescribed.values()];
    resumeHeld(session, tables.filter((name) => setup.captures(name)).map(fullName));
    if (!isStart) return;
    if (mode === 'always') progress.setWork({ all: true });
    if (offset['incremental_snapshot_collections']) setup.warn("Debezium's incremental snapshot is not continued. Send its signal again.");
    await checkUnusedPatterns(session);
    planAddedTables(session, offset);
  }
}

async function awaitReplica({ client, server, progress: { place }, context }: Session): Promise<void> {
  for (let polls = 0; await isBehind(client, server, place); polls++) {
    if (polls % POLLS_PER_WARNING === 0)
      context.logger.warn(
        `the server is a replica that lacks transactions which have been read, waiting for them. Check that it replicates with log_replica_updates. If it will never get them, ${START_OVER}.`,
        { gtids: place.gtids },
      );
    await context.sleep(REPLICA_POLL_MS);
  }
}

async function storeBaseline(session: Session, definitions: Definitions): Promise<Entry[]> {
  session.catalog = new Catalog(session.server.foldsNames);
  const entries = baselineOf(session, definitions, session.catalog);
  // A new snapshot must still hide the columns of a table that was renamed earlier.
  const origins = session.setup.hidesColumns ? (await readOrigins(session)).filter(({ name }) => session.catalog.tableOf(name)) : [];
  const notes = origins.map((origin) => ({ databaseName: origin.name.schema, ddl: NO_DDL, tables: [], origins: [origin] }));
  session.catalog.apply({ tables: [], origins });
  await writeHistory(session, [...entries, ...notes], positionOf(session.progress.place), true);
  return entries;
}

async function checkUnusedPatterns(session: Session): Promise<void> {
  const { catalog, setup } = session;
  const { names } = catalog;
  const columns = async (): Promise<string[]> =>
    names.flatMap((name) =>
      setup.captures(name)
        ? catalog
            .tableOf(name)!
            .columns.flatMap((column) => [`${fullName(name)}.${column.name}`, ...formerNamesOf(catalog, name)(column.name)])
        : [],
    );
  await checkPatterns(session, 'database', names, columns);
  for (const key of setup.filters.unusedKeys(names, (name) => catalog.tableOf(name)!.columns.map((column) => column.name)))
    setup.warn(`message.key.columns: ${key} matches no column.`);
  const known = new Set(names.map(fullName));
  const check = (option: string, table: string | null): void => {
    if (table && !known.has(table))
      setup.warn(`${option}: the table ${table} is unknown. Expected database.table, in the same case as in the server.`);
  };
  check('signal.data.collection', setup.signalTable);
  for (const table of setup.queries.keys()) check('snapshot.select.statement.overrides', table);
}
