/** A seeded history of a database, in which writes, DDL, prepared transactions, snapshots and restarts overlap. The database is the oracle. */
import assert from 'node:assert/strict';
import type { SourceConnector } from '@millrace/connect';
import { seededRandom } from '@millrace/platform/simulated';
import { CaptureRun } from '@millrace/tests/connect/generator/capture-run.js';
import { checkKeys, checkNoMarker, checkRows, MARKER, replay } from '@millrace/tests/connect/generator/checks.js';
import type { PostgresServer } from '@millrace/tests/connect/postgres-server.js';

const STEPS = 24;
const ROWS = 10;
/** A signal can name a table that has been renamed since. The generator then sends another one. */
const documentedErrors = /the table is not captured|matches no captured table/;

export async function checkHistory(server: PostgresServer, connectors: readonly SourceConnector[], seed: number): Promise<void> {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const oneIn = (count: number) => random.below(count) === 0;
  // Each seed leaves out some features, so that the snapshots that one of them causes do not repair the bugs of the others.
  const has = {
    initialSnapshot: oneIn(2),
    allTables: oneIn(2),
    renames: oneIn(3),
    alterations: !oneIn(3),
    restarts: oneIn(2),
    rules: !oneIn(4),
  };
  const tables = ['a', 'b'].map((name) => ({
    name,
    kind: pick(['keyed', 'keyed', 'full', 'keyless', 'partitioned']),
    secret: 'secret',
    columns: [
      { name: 'body', isLarge: true },
      { name: 'n', isLarge: false },
    ],
    needsSignal: !has.initialSnapshot,
  }));
  type Table = (typeof tables)[number];
  const connector = pick(connectors);
  const config = {
    ...server.options('postgres'),
    name: `seed${seed}`,
    'topic.prefix': 'p',
    'slot.name': `seed${seed}`,
    'plugin.name': 'pgoutput',
    'publication.name': 'p',
    'publication.autocreate.mode': has.allTables ? 'all_tables' : 'filtered',
    'publish.via.partition.root': 'true',
    'snapshot.mode': has.initialSnapshot ? 'initial' : 'no_data',
    'signal.data.collection': 'public.signals',
    'skipped.operations': 'none',
    'keep.copies.equal': 'false',
    'incremental.snapshot.chunk.size': pick(['3', '5']),
    'max.batch.size': pick(['2', '7', '2048']),
    'status.update.interval.ms': pick(['1000', '5000']),
    'message.key.columns': tables.flatMap(({ name, kind }) => (kind === 'keyless' ? `public.${name}.*:id` : [])).join(';'),
    ...(has.rules && { [pick(['column.exclude.list', 'column.mask.with.3.chars'])]: 'public.a.secret,public.b.secret' }),
  };
  const run = new CaptureRun(connector, config, seededRandom(seed + 1));
  const fresh = new CaptureRun(connector, { ...config, 'snapshot.mode': 'initial_only', 'max.batch.size': '2048' }, seededRandom(seed));
  const client = await server.connect();
  const trace: string[] = [];
  const sql = async (text: string) => {
    trace.push(text);
    return [await run.during(client.query(text))].flat().at(-1)!.rows;
  };
  let serial = ROWS;
  let prepared: Table | null = null;

  const valueOf = ({ isLarge }: Table['columns'][number]) =>
    isLarge ? `repeat('v${++serial}.' || id, ${pick([1, 500, 500])})` : pick([`${++serial}`, `id + ${serial}`, 'NULL']);
  const insert = ({ name, secret, columns }: Table, ids: string) =>
    `INSERT INTO ${name} (id, revision, ${secret}, ${columns.map((one) => one.name).join()})
     SELECT id, abs(id) % 5, '${MARKER}' || id, ${columns.map(valueOf).join()} FROM ${ids} id`;
  // The log has no DDL, so a source that lags learns of a name only through a change.
  const touch = (table: Table) => insert(table, `generate_series(${++serial}, ${serial})`);
  const create = (table: Table) => {
    const { name, kind } = table;
    return [
      `CREATE TABLE ${name} (id int ${kind === 'keyless' ? 'NOT NULL' : 'PRIMARY KEY'}, revision int NOT NULL, body text, secret text NOT NULL, n int) ${kind === 'partitioned' ? 'PARTITION BY RANGE (id)' : ''}`,
      `ALTER TABLE ${name} ALTER body SET STORAGE EXTERNAL, REPLICA IDENTITY ${kind === 'full' || kind === 'keyless' ? 'FULL' : 'DEFAULT'}`,
      kind === 'partitioned'
        ? `CREATE TABLE low_${name} PARTITION OF ${name} FOR VALUES FROM (MINVALUE) TO (6); CREATE TABLE high_${name} PARTITION OF ${name} DEFAULT`
        : '',
      insert(table, `generate_series(1, ${ROWS})`),
    ].join(';');
  };
  const write = (table: Table) => {
    const [{ name }, column, id] = [table, pick(table.columns), pick([++serial, -serial])];
    const row = `id = (SELECT id FROM ${name} ORDER BY id OFFSET ${random.below(ROWS)} LIMIT 1)`;
    return pick([
      insert(table, `generate_series(${id}, ${id})`),
      `UPDATE ${name} SET ${column.name} = ${valueOf(column)} WHERE ${row}`,
      `UPDATE ${name} SET revision = ${id} WHERE ${pick([row, `id % 4 = ${random.below(4)}`])}`,
      `UPDATE ${name} SET id = ${id} WHERE ${row}`,
      `DELETE FROM ${name} WHERE ${row}`,
    ]);
  };
  const writes = (table: Table) =>
    Array.from({ length: 1 + random.below(4) }, () =>
      oneIn(4) ? `SAVEPOINT s; ${write(table)}; ${pick(['ROLLBACK TO', 'RELEASE'])} s` : write(table),
    ).join(';');
  const alter = (table: Table) => {
    const [{ name, columns }, kind] = [table, random.below(7)];
    const [start, column] = [`ALTER TABLE ${name}`, pick(columns)];
    const fill = (one: typeof column) => `UPDATE ${name} SET ${one.name} = ${valueOf(one)}`;
    if (kind === 0) return `${start} RENAME ${column.name} TO ${(column.name = `c${++serial}`)}; ${fill(column)}`;
    if (kind === 1 && columns.length > 1) return `${start} DROP ${columns.splice(columns.indexOf(column), 1)[0]!.name}`;
    if (kind === 2) return `${start} ALTER revision TYPE ${pick(['int', 'smallint'])}`;
    if (kind === 3 && has.renames) return `${start} RENAME ${table.secret} TO ${(table.secret = `s${++serial}`)}; ${touch(table)}`;
    if (kind === 4 && oneIn(3)) return `TRUNCATE ${name}; ${insert(table, `generate_series(1, ${ROWS})`)}`;
    const added = { name: `c${++serial}`, isLarge: oneIn(2) };
    columns.push(added);
    return `${start} ADD ${added.name} ${added.isLarge ? `text, ALTER ${added.name} SET STORAGE EXTERNAL` : 'int'}; ${fill(added)}`;
  };
  const rename = (table: Table) => {
    const { name, kind } = table;
    table.needsSignal = !has.initialSnapshot;
    if (kind === 'partitioned' || oneIn(2)) return `ALTER TABLE ${name} RENAME TO ${(table.name = `${name[0]}${++serial}`)}`;
    const shadow = pick([`${name}_new`, `pgosc_st_${name}_${++serial}`]);
    return `CREATE TABLE ${shadow} (LIKE ${name} INCLUDING ALL); ALTER TABLE ${shadow} REPLICA IDENTITY ${kind === 'keyed' ? 'DEFAULT' : 'FULL'};
      ${has.allTables ? '' : `ALTER PUBLICATION p ADD TABLE ${shadow};`} INSERT INTO ${shadow} TABLE ${name};
      ALTER TABLE ${name} RENAME TO retired${++serial}; ALTER TABLE ${shadow} RENAME TO ${name}`;
  };
  const signal = (type: string, data: object = {}) =>
    sql(`INSERT INTO signals (type, data) VALUES ('${type}', '${JSON.stringify(data)}') RETURNING id`);
  const snapshot = (table: Table) => {
    table.needsSignal = false;
    const surrogate = pick([null, 'revision', 'revision', has.renames ? null : 'secret']);
    return signal('execute-snapshot', {
      'data-collections': [`public.${table.name}`],
      type: oneIn(6) ? 'blocking' : 'incremental',
      'surrogate-key': surrogate,
    });
  };
  const settle = async () => {
    if (prepared !== null) await sql(`${pick(['COMMIT', 'ROLLBACK'])} PREPARED 'x'`);
    prepared = null;
  };
  const catchUp = async () => {
    const [{ id }] = await signal('resume-snapshot');
    const isRead = () => run.records.some(({ topic, value }) => topic === 'p.public.signals' && value?.after?.id === id);
    await run.until('the log is read', () => isRead() && run.offset?.['tables_pending'] === '' && !('incremental' in run.offset));
  };

  try {
    await client.query(`CREATE TABLE signals (id serial PRIMARY KEY, type text, data text); ${tables.map(create).join(';')}`);
    await run.until('the slot exists', () => run.offset !== null);
    for (let step = 0; step < STEPS; step++) {
      const [table, kind] = [pick(tables), random.below(20)];
      if (prepared === table) await settle();
      if (kind === 0 || (table.needsSignal && oneIn(2))) await snapshot(table);
      else if (kind <= 3 && has.alterations) await settle().then(() => sql(alter(table)));
      else if (kind <= 5 && has.renames) await settle().then(() => sql(`${rename(table)}; ${touch(table)}`));
      else if (kind <= 7 && kind > 5 && has.restarts) await (trace.push('restart'), oneIn(3) ? run.stop() : run.crash());
      else if (kind === 8 && prepared === null) await sql(`BEGIN; ${writes((prepared = table))}; PREPARE TRANSACTION 'x'`);
      else if (kind === 9) await signal(pick(['pause-snapshot', 'resume-snapshot', 'resume-snapshot']));
      else await sql(`BEGIN; ${writes(table)}; ${oneIn(8) ? 'ROLLBACK' : 'COMMIT'}`);
      for (let batches = random.below(4); batches > 0; batches--) await run.advance();
    }
    await settle();
    for (const table of tables) if (table.needsSignal) await snapshot(table);
    await catchUp();
    await catchUp();
    fresh.config['table.include.list'] = tables.map(({ name }) => `public.${name}`).join();
    await fresh.until('a new snapshot ends', () => fresh.offset?.['tables_pending'] === '');

    assert.deepEqual(
      run.log.filter((line) => line.startsWith('ERROR') && !(has.renames && documentedErrors.test(line))),
      [],
    );
    for (const { name, columns } of tables) {
      const [topic, rows] = [`p.public.${name}`, await sql(`SELECT id, revision, ${columns.map((one) => one.name).join()} FROM ${name}`)];
      checkRows(topic, replay(run.records, topic), rows);
      checkKeys(topic, replay(run.records, topic), replay(fresh.records, topic));
    }
    if (has.rules) checkNoMarker(run.records);
  } catch (error) {
    const context = [JSON.stringify([has, tables]), ...run.log, ...trace].join('\n');
    throw new Error(`seed ${seed}: ${(error as Error).message}\n${context}`, { cause: error });
  } finally {
    await Promise.all([run.stop(), fresh.stop()]);
    await client.query('ROLLBACK');
    if (prepared !== null) await client.query("ROLLBACK PREPARED 'x'");
    await client.query('DROP PUBLICATION IF EXISTS p; DROP SCHEMA public CASCADE; CREATE SCHEMA public');
    await client.query('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active AND NOT temporary');
    await client.end();
  }
}
