/** Tests of the polling source and the sink that every database must pass. */
import type { Config, DataObject, SourceRecord } from '@millrace/connect';
import { expect, test } from 'vitest';
import { driveSink, driveSource, event, record, sql, type Database } from './sql-database.js';

const HOUR_MS = 3_600_000;

export const idsOf = (records: readonly SourceRecord[]): unknown[] => records.map(({ value }) => (value as DataObject)['id']);

export function testSource(database: () => Database): void {
  const run = (...statements: string[]): Promise<string[]> => sql(database(), ...statements);
  const byTime = { mode: 'timestamp', 'timestamp.column.name': 'at', 'batch.max.rows': '2' };
  const createTimes = (table: string, times: readonly string[]): Promise<unknown> =>
    run(
      `CREATE TABLE ${table} (id int PRIMARY KEY, at timestamp(6) NULL)`,
      `INSERT INTO ${table} VALUES ${times.map((time, id) => `(${id}, '${time}')`).join()}`,
    );
  const times = [1, 2, 2, 2, 3].map((micros) => `2020-01-01 00:00:00.00000${micros}`);

  test('reads new rows by their primary key, through changes of the table and beyond 2^53', async () => {
    await run('CREATE TABLE orders (id bigint PRIMARY KEY, name text)', "INSERT INTO orders VALUES (-1, 'ž😀'), (2, NULL)");
    const config = { mode: 'incrementing', 'table.whitelist': 'orders', 'topic.prefix': 'shop-', 'batch.max.rows': '1' };
    const source = driveSource(database(), config);
    expect(await source.poll()).toMatchObject([
      { topic: 'shop-orders', key: { id: -1 }, value: { id: -1, name: 'ž😀' } },
      { value: { id: 2, name: null } },
    ]);
    expect(await source.poll()).toEqual([]);
    await run(
      'ALTER TABLE orders ADD COLUMN size int',
      'ALTER TABLE orders DROP COLUMN name',
      'INSERT INTO orders VALUES (9223372036854775806, 7), (9223372036854775807, 8)',
    );
    const [first] = await source.poll();
    expect(first!.value).toEqual({ id: 2n ** 63n - 2n, size: 7 });
    expect(idsOf(await driveSource(database(), config, first!.sourceOffset).poll())).toEqual([2n ** 63n - 1n]);
  });

  test.each([
    ['timestamp', 'ties', [4, 4, 4, 1, 0]],
    ['timestamp+incrementing', 'ties_with_ids', [4, 3, 2, 1, 0]],
  ])('with mode=%s reads updates, and loses no row with an equal timestamp at any restart', async (mode, table, remaining) => {
    await createTimes(table, times);
    const config = { ...byTime, mode, 'table.whitelist': table };
    const source = driveSource(database(), config);
    const restarts = (await source.poll()).map(({ sourceOffset }) => driveSource(database(), config, sourceOffset).poll());
    expect((await Promise.all(restarts)).map(({ length }) => length)).toEqual(remaining);
    await run(`UPDATE ${table} SET at = '2021-01-01 00:00:00' WHERE id = 1`, `ALTER TABLE ${table} ADD COLUMN size int DEFAULT 5`);
    expect(await source.poll()).toMatchObject([{ value: { id: 1, size: 5 } }]);
  });

  test('reads timestamps from timestamp.initial up to the delay', async () => {
    await createTimes(
      'periods',
      [-6, -4, -2, 2].map((hours) => new Date(Date.now() + hours * HOUR_MS).toISOString().slice(0, 19)),
    );
    const read = (config: Config): Promise<unknown> =>
      driveSource(database(), { ...byTime, 'table.whitelist': 'periods', ...config })
        .poll()
        .then(idsOf);
    expect(await read({})).toEqual([0, 1, 2]);
    expect(
      await read({ 'timestamp.initial': String(Date.now() - 5 * HOUR_MS), 'timestamp.delay.interval.ms': String(3 * HOUR_MS) }),
    ).toEqual([1]);
    expect(await read({ 'timestamp.initial': '-1' })).toEqual([]);
  });

  test('reads a query with its own WHERE, and a view again in each poll with mode=bulk', async () => {
    await createTimes('base', times);
    await run('CREATE VIEW small AS SELECT id FROM base WHERE id = 1');
    const query = { query: "SELECT id FROM base WHERE id > 2 AND '?' <> '';", 'topic.prefix': 'large', 'incrementing.column.name': 'ID' };
    expect(await driveSource(database(), { mode: 'incrementing', ...query }).poll()).toMatchObject(
      [3, 4].map((id) => ({ topic: 'large', key: null, value: { id } })),
    );
    const source = driveSource(database(), { mode: 'bulk', 'table.types': 'VIEW' });
    expect(idsOf([...(await source.poll()), ...(await source.poll())])).toEqual([1, 1]);
  });

  test('uses the offset of a query with other rows only if it may keep it', async () => {
    await run('CREATE TABLE asked (id int PRIMARY KEY)', 'INSERT INTO asked VALUES (1), (2)');
    const poll = (query: string, offset, more = {}) =>
      driveSource(
        database(),
        { mode: 'incrementing', query, 'topic.prefix': 't', 'incrementing.column.name': 'id', ...more },
        offset,
      ).poll();
    const stored = (await poll('SELECT id FROM asked WHERE id > 1', null)).at(-1)!.sourceOffset;
    await run('INSERT INTO asked VALUES (3)');
    const wider = 'SELECT id FROM asked';
    await expect(poll(wider, stored)).rejects.toThrow('query.change.keeps.offset=true');
    expect(idsOf(await poll(wider, stored, { 'query.change.keeps.offset': 'true' }))).toEqual([3]);
    expect(idsOf(await poll(wider, { incrementing: 2 }))).toEqual([3]);
    expect(idsOf(await poll(wider, stored, { mode: 'bulk' }))).toEqual([1, 2, 3]);
    expect(idsOf(await poll('SELECT id, id + 1 AS from_id\nFROM asked\n  where id>1 ;', stored))).toEqual([3]);
  });

  test.each([
    ['incrementing', 'incrementing.column.name', '', 'seq'],
    ['incrementing', 'incrementing.column.name', 'seq', ''],
    ['timestamp', 'timestamp.column.name', 'created', 'changed'],
    ['timestamp+incrementing', 'timestamp.column.name', 'created', 'changed,created'],
  ])(
    'with mode=%s uses the offset only if it may keep it, after %s has changed from "%s" to "%s"',
    async (mode, option, earlier, later) => {
      await run(
        'DROP TABLE IF EXISTS followed',
        'CREATE TABLE followed (id int PRIMARY KEY, seq int, created timestamp(6) NULL, changed timestamp(6) NULL)',
        `INSERT INTO followed VALUES (5, 5, '${times[1]}', '${times[1]}')`,
      );
      const poll = (column: string, offset, more = {}) =>
        driveSource(database(), { mode, 'table.whitelist': 'followed', [option]: column, ...more }, offset).poll();
      const stored = (await poll(earlier, null)).at(-1)!.sourceOffset;
      await run(`INSERT INTO followed VALUES (1, 1, '${times[0]}', '${times[0]}'), (9, 9, '${times[4]}', '${times[4]}')`);
      await expect(poll(later, stored)).rejects.toThrow(new RegExp(`${option} has changed.*delete its offsets.*keeps.offset=true`));
      expect(idsOf(await poll(later, null))).toEqual([1, 5, 9]);
      const kept = await poll(later, stored, { 'query.change.keeps.offset': 'true' });
      expect(idsOf(kept)).toEqual([9]);
      expect(await poll(later, kept[0]!.sourceOffset)).toEqual([]);
      expect(idsOf(await poll(earlier.toUpperCase(), stored))).toEqual([9]);
      // Offsets of users, of Confluent's source and of release 0.10 name no column.
      expect(idsOf(await poll(later, { incrementing: 5, timestamp: stored!['timestamp'] ?? null }))).toEqual([9]);
    },
  );

  test('keeps the offset of the primary key when that is named in the config, or renamed', async () => {
    await run('CREATE TABLE keyed_rows (id int PRIMARY KEY)', 'INSERT INTO keyed_rows VALUES (1)');
    const poll = (offset, more = {}) =>
      driveSource(database(), { mode: 'incrementing', 'table.whitelist': 'keyed_rows', ...more }, offset).poll();
    const [first] = await poll(null);
    await run('INSERT INTO keyed_rows VALUES (2)');
    const named = await poll(first!.sourceOffset, { 'incrementing.column.name': 'id' });
    expect(idsOf(named)).toEqual([2]);
    expect(await poll(named[0]!.sourceOffset)).toEqual([]);
    await run('ALTER TABLE keyed_rows RENAME COLUMN id TO code');
    expect(await poll(first!.sourceOffset)).toMatchObject([{ value: { code: 2 } }]);
  });

  test.each(['incrementing', 'bulk'])('with mode=%s ends a batch at 16 MiB', async (mode) => {
    const ids = Array.from({ length: 70 }, (_, id) => id);
    await run(`CREATE TABLE wide_${mode} (id int PRIMARY KEY)`, `INSERT INTO wide_${mode} VALUES (${ids.join('), (')})`);
    const text = database().url.includes('sqlite') ? `hex(zeroblob(${256 << 10}))` : `repeat('0', ${512 << 10})`;
    const query = `SELECT id, ${text} AS body FROM wide_${mode}`;
    const source = driveSource(database(), { mode, query, 'topic.prefix': 'wide', 'incrementing.column.name': 'id' });
    const sizes: number[] = [];
    expect(idsOf(await source.poll(async ({ length }) => sizes.push(length)))).toEqual(ids);
    expect(Math.max(...sizes)).toBe(32);
  });

  test('finds new tables, and continues without a dropped one', async () => {
    await createTimes('part_a', times);
    const source = driveSource(database(), { mode: 'incrementing', 'table.include.list': '.*part_.', 'table.blacklist': 'part_c' });
    expect(await source.poll()).toHaveLength(5);
    for (const table of ['part_b', 'part_c']) await createTimes(table, times.slice(0, 1));
    await run('DROP TABLE part_a');
    expect([...(await source.poll()), ...(await source.poll())]).toMatchObject([{ topic: 'part_b' }]);
  });

  test('reads the other tables while one fails, and that one when it is mended', async () => {
    await run(
      'CREATE TABLE some_a (id int)',
      'INSERT INTO some_a VALUES (NULL)',
      'CREATE TABLE some_b (id int)',
      'INSERT INTO some_b VALUES (2)',
    );
    const config = { mode: 'incrementing', 'table.whitelist': 'some_a,some_b', 'incrementing.column.name': 'id' };
    const source = driveSource(database(), config);
    expect(idsOf(await source.poll())).toEqual([2]);
    await expect(driveSource(database(), { ...config, 'query.retry.attempts': '0' }).poll()).rejects.toThrow('some_a');
    await run('UPDATE some_a SET id = 1');
    expect(idsOf(await source.poll())).toEqual([1]);
  });

  test('names the table and the column that it cannot follow', async () => {
    await run('CREATE TABLE odd (same int, absent int, word text)', "INSERT INTO odd VALUES (1, NULL, 'a'), (1, 1, 'b')");
    const read = (column: string, table = 'odd'): Promise<unknown> =>
      driveSource(database(), {
        mode: 'incrementing',
        'table.whitelist': table,
        'incrementing.column.name': column,
        'batch.max.rows': '1',
      }).poll();
    await expect(read('', 'typo')).rejects.toThrow('the database has no table typo');
    await expect(read('id')).rejects.toThrow('odd: incrementing.column.name=id: expected one of the columns same, absent, word');
    await expect(read('same')).rejects.toThrow(/odd: several rows have 1 in .*same/);
    await expect(read('absent')).rejects.toThrow(/odd: rows with NULL in .*absent/);
    await expect(read('word')).rejects.toThrow(/word.? has the value [ab]: expected a whole number/);
  });
}

export function testSink(database: () => Database): void {
  const run = (...statements: string[]): Promise<string[]> => sql(database(), ...statements);

  test('creates no table or column from a change event without a schema, but writes to those that exist', async () => {
    const put = async (row: DataObject): Promise<unknown> => {
      const sink = await driveSink(database(), 'untyped');
      await sink.put(event('c', 1, row));
      return sink.skipped;
    };
    expect(await put({ name: 'lamp' })).toEqual([expect.stringMatching(/the table does not exist.*schemas.enable=true/)]);
    await run('CREATE TABLE untyped (id int PRIMARY KEY, name text)');
    expect(await put({ name: 'lamp', price: 'BOI=' })).toEqual([
      expect.stringMatching(/the column price does not exist.*schemas.enable=true/),
    ]);
    expect(await put({ name: 'lamp' })).toEqual([]);
    expect(await run('SELECT * FROM untyped')).toEqual(['1|lamp']);
  });

  test('creates and extends a table, and applies the changes of a key in order', async () => {
    const sink = await driveSink(database(), 'users');
    await sink.put(record('early', null));
    await sink.put(...['a', 'A', 'a ', 'b', 'c'].map((id) => record(id, { name: 'old', city: null })));
    await sink.put(
      record('a', { name: 'new' }),
      record('a', { city: 'Oslo' }),
      record('b', null),
      record('b', { city: 'Rome' }),
      record('c', { name: 'new' }),
      record('c', null),
      record(0, null),
    );
    expect(sink.skipped).toEqual([]);
    expect(await run('SELECT id, name, city FROM users ORDER BY id')).toEqual(['A|old|null', 'a|new|Oslo', 'a |old|null', 'b|null|Rome']);
    await run('DROP TABLE users');
    await sink.put(record('d', { name: 'again' }));
    expect(await run('SELECT id, name FROM users')).toEqual(['d|again']);
  });

  test('lets several tasks create the same table, and takes any text as a name or a value', async () => {
    const text = 'a"b`c\'?$1\\); --';
    const sinks = await Promise.all([1, 2, 3].map(() => driveSink(database(), 'shared')));
    const put = (index: number): Promise<void> => sinks[index]!.put(record(`k${index}`, { [text]: text }));
    // A conflict between the tasks is retriable.
    await Promise.allSettled([0, 1, 2].map(put));
    for (const index of sinks.keys()) await put(index);
    expect(sinks.flatMap(({ skipped }) => skipped)).toEqual([]);
    expect(await run(`SELECT ${database().dialect.quoted(text)} FROM shared`)).toEqual([text, text, text]);
  });

  test('inserts, updates and deletes exactly the rows with the key', async () => {
    await run('CREATE TABLE visits (id bigint, page text)');
    const [first, second] = [2n ** 62n, 2n ** 62n + 1n];
    const inserts = await driveSink(database(), 'visits', { 'insert.mode': 'insert', 'fields.whitelist': 'page' });
    await inserts.put(...[first, first, second, 1].map((id) => record(id, { page: 'a', secret: 1 })), record(1, null));
    await inserts.put(record(second, null));
    const updates = await driveSink(database(), 'visits', { 'insert.mode': 'update', 'pk.mode': 'record_value', 'pk.fields': 'id' });
    await updates.put(record(null, { id: first, page: 'b' }), record(null, { id: second, page: 'c' }), record(first, null));
    expect([...inserts.skipped, ...updates.skipped]).toEqual([]);
    expect(await run('SELECT * FROM visits')).toEqual([`${first}|b`, `${first}|b`]);
  });

  test('takes no name of a field for an outage', async () => {
    const sink = await driveSink(database(), 'names');
    for (const name of ['a\0b', '__proto__', 'constructor']) await sink.put(record('k', { [name]: 'v' }));
    expect(sink.skipped).toEqual([expect.stringContaining('U+0000')]);
    const [found] = await driveSource(database(), { mode: 'bulk', 'table.whitelist': 'names' }).poll();
    expect(JSON.stringify(found!.value)).toBe('{"__proto__":"v","id":"k","constructor":"v"}');
    const fixed = await driveSink(database(), 'names', { 'auto.evolve': 'false' });
    await fixed.put(record('k', { 'connection terminated': 1 }), record('k', { 'database is locked': 1 }));
    expect(fixed.skipped).toHaveLength(2);
  });

  test('finds the columns of unquoted names, and refuses two values for one column', async () => {
    await run('CREATE TABLE unquoted (id int PRIMARY KEY, firstName text)');
    const sink = await driveSink(database(), 'unquoted', { 'quote.sql.identifiers': 'NEVER' });
    await sink.put(record(1, { ID: 1, firstName: 'Ada' }), record(2, { firstName: 'a', FIRSTNAME: 'b' }));
    expect(await run('SELECT * FROM unquoted')).toEqual(['1|Ada']);
    expect(sink.skipped).toEqual([expect.stringContaining('firstName and FIRSTNAME are one column')]);
  });

  test('splits a poll that is too large for one statement', async () => {
    const sink = await driveSink(database(), 'wide');
    const value = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`c${index}`, true]));
    const records = Array.from({ length: 1_100 }, (_, id) => record(`k${id}`, value));
    await sink.put(...records);
    expect(await run('SELECT count(*) FROM wide')).toEqual(['1100']);
    await sink.put(...records.slice(1).map((one) => ({ ...one, value: null })));
    expect(await run('SELECT id FROM wide')).toEqual(['k0']);
  });

  test('skips only the records that cannot be rows, and names their offsets', async () => {
    await run('CREATE TABLE stock (id int PRIMARY KEY, size int CHECK (size > 0))');
    const sink = await driveSink(database(), 'stock', { 'auto.evolve': 'false' });
    await sink.put(
      ...[{ size: 1 }, { size: -1 }, 'text', { color: 'red' }, { size: 5 }].map((value, id) => record(id, value, id)),
      record(null, { size: 1 }, 5),
    );
    expect(await run('SELECT * FROM stock ORDER BY id')).toEqual(['0|1', '4|5']);
    const errors = [
      /offset 1 of topic-0 to the table .stock.: .*constraint/i,
      /offset 2.*no fields/,
      /offset 3.*no column color/,
      /offset 5.*key field id/,
    ];
    expect(sink.skipped).toEqual(errors.map((error) => expect.stringMatching(error)));
  });

  test('waits for an hour of virtual time while the database is away, and then repeats no row', async () => {
    await run('CREATE TABLE waits (id int)');
    const source = driveSource(database(), {
      mode: 'incrementing',
      'table.whitelist': 'waits',
      'incrementing.column.name': 'id',
      'connection.backoff.ms': '300000',
    });
    await source.poll();
    const sink = await driveSink(database(), 'waits', { 'insert.mode': 'insert', 'pk.mode': 'none' });
    const records = [{ id: 1 }, 'poison', { id: 2 }].map((value) => record(null, value));
    await sink.put(...records.slice(0, 2));
    expect(idsOf(await source.poll())).toEqual([1]);
    await database().server.kill();
    // The sessions of PostgreSQL end a moment after its main process.
    await expect.poll(() => source.poll().then(() => source.waits)).toContain(100);
    await expect.poll(() => sink.put(record(null, { id: 0 })).then(String, String)).toMatch(/^RetriableError/);
    while (source.waits.reduce((sum, ms) => sum + ms) < HOUR_MS) {
      await expect(sink.put(...records)).rejects.toMatchObject({ name: 'RetriableError', message: expect.not.stringContaining('secret') });
      await source.poll();
    }
    expect(source.waits.at(-1)).toBe(300_000);
    await database().server.run();
    await sink.put(...records);
    expect(sink.skipped).toHaveLength(1);
    expect(await run('SELECT id FROM waits WHERE id > 0 ORDER BY id')).toEqual(['1', '2']);
    expect(idsOf(await source.poll())).toEqual([2]);
  });
}
