/** The connectors with the class names of Confluent and Debezium, on every database. */
import { schemaOf, timestampSchema } from '@millrace/connect';
import { logicalNames } from '@millrace/connect/internal';
import { mysqlDialect } from '@millrace/connect-mysql/internal';
import { postgresDialect } from '@millrace/connect-postgres/internal';
import { defineDebeziumJdbcSink, defineJdbcSink, defineJdbcSource } from '@millrace/connect-sql';
import { sqliteDialect } from '@millrace/connect-sqlite/internal';
import { expect, test } from 'vitest';
import { idsOf } from './sql-contract.js';
import { driveSink, driveSource, event, record, sql, typedRecord, type Database } from './sql-database.js';

const dialects = [postgresDialect, mysqlDialect, sqliteDialect];
const noon = Date.UTC(2024, 1, 29, 12);

export function testJdbcClasses(database: () => Database): void {
  const run = (...statements: string[]): Promise<string[]> => sql(database(), ...statements);
  const confluent = (): Database => ({ ...database(), source: defineJdbcSource(dialects), sink: defineJdbcSink(dialects) });
  const debezium = (): Database => ({ ...database(), sink: defineDebeziumJdbcSink(dialects) });

  test("writes the records and offsets of Confluent's source, and continues at its offsets", async () => {
    await run(
      `CREATE TABLE sales (id int NOT NULL PRIMARY KEY, at ${database().dialect === mysqlDialect ? 'datetime' : 'timestamp'}(6), day date)`,
      "INSERT INTO sales VALUES (1, '2024-02-29 21:00:00.001002', '2024-02-29'), (2, '2024-02-29 21:00:00.001002', '0001-01-01')",
    );
    const config = {
      mode: 'timestamp+incrementing',
      'table.whitelist': 'sales',
      'timestamp.columns.mapping': '.*sales:[at]',
      'db.timezone': 'Asia/Tokyo',
      'query.suffix': 'LIMIT 1',
    };
    const [first, second] = await driveSource(confluent(), config).poll();
    const offset = { timestamp: noon + 1, timestamp_nanos: 1_002_000, incrementing: 1 };
    const table = ['public.sales', 'shop.sales', 'sales'][dialects.indexOf(database().dialect)];
    expect(first).toMatchObject({
      key: null,
      value: { id: 1, at: new Date(noon + 1), day: new Date('2024-02-29') },
      sourcePartition: { protocol: '1', table },
      sourceOffset: offset,
    });
    // This is java.sql.Date.valueOf("0001-01-01").
    expect(second!.value).toMatchObject({ day: new Date(-62_135_769_600_000) });
    expect(first!.valueSchema!.fields.map(({ schema }) => [schema.name, schema.isOptional])).toEqual([
      [null, false],
      [logicalNames.timestamp, true],
      [logicalNames.date, true],
    ]);
    const [optional] = await driveSource(confluent(), { ...config, 'column.optional': 'true' }).poll();
    expect(optional!.valueSchema!.fields.map(({ schema }) => schema.isOptional)).toEqual([true, true, true]);
    for (const stored of [{ protocol: '1', table }, { table: 'sales' }]) {
      const source = driveSource(confluent(), config, (partition) =>
        JSON.stringify(partition) === JSON.stringify(stored) ? offset : null,
      );
      expect(idsOf([...(await source.poll()), ...(await source.poll())])).toEqual([2]);
    }
    const forms = {
      nanos_long: 1_709_208_000_001_002_000n,
      micros_string: '1709208000001002',
      micros_iso_datetime_string: '2024-02-29T21:00:00.001002',
    };
    for (const [form, at] of Object.entries(forms))
      expect((await driveSource(confluent(), { ...config, 'timestamp.granularity': form }).poll())[0]!.value).toMatchObject({ at });
  });

  test("waits for a table as Confluent's source does, and reads a masked query", async () => {
    const source = driveSource(confluent(), {
      mode: 'bulk',
      'table.whitelist': 'late',
      'table.types': 'table',
      'table.poll.interval.ms': '0',
    });
    expect(await source.poll()).toEqual([]);
    await run('CREATE TABLE late (id int)', 'INSERT INTO late VALUES (1), (2), (3)');
    expect(idsOf(await source.poll())).toEqual([1, 2, 3]);
    const query = { mode: 'bulk', 'query.masked': 'SELECT id FROM late WHERE id > 1', 'query.suffix': 'LIMIT 1' };
    expect(idsOf(await driveSource(confluent(), query).poll())).toEqual([2]);
  });

  test("has the defaults and the tables of Confluent's sink", async () => {
    const text = "it's \\";
    const row = (id: number) =>
      typedRecord(id, {
        at: [timestampSchema(), new Date(noon + 123)],
        micros: [schemaOf('int64', { isOptional: true }), noon * 1_000 + 1],
        note: [schemaOf('string', { isOptional: true, defaultValue: text }), null],
      });
    const plain = await driveSink(confluent(), 'made');
    await plain.put(row(1), record(1, null));
    expect(plain.skipped).toEqual([expect.stringContaining('auto.create=true'), expect.stringContaining('delete.enabled=true')]);
    const config = {
      'auto.create': 'true',
      'auto.evolve': 'true',
      'pk.mode': 'RECORD_KEY',
      'db.timezone': 'Asia/Tokyo',
      'timestamp.fields.list': 'micros',
    };
    const sink = await driveSink(confluent(), 'made', config);
    await sink.put(row(1), row(1));
    await sink.put(typedRecord(2, { at: [timestampSchema(), new Date(noon)], size: [schemaOf('int32', { defaultValue: 7 }), 8] }));
    expect(sink.skipped).toEqual([expect.stringMatching(/unique|duplicate/i)]);
    expect(await run('SELECT note, size FROM made ORDER BY id')).toEqual(['null|7', `${text}|8`]);
    expect(String(await run('SELECT at, micros FROM made WHERE id = 1'))).toMatch(
      /^2024-02-29 21:00:00.1230*\|2024-02-29 21:00:00.000001$/,
    );
    await expect(run('UPDATE made SET at = NULL')).rejects.toThrow(/null/i);
  });

  test("has the options and the names of Debezium's sink", async () => {
    const config = {
      'schema.evolution': 'basic',
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_key',
      'delete.enabled': 'true',
      'truncate.enabled': 'true',
      'field.exclude.list': 'db.shop.people:secret,other:firstName',
    };
    const records = [
      event('c', 'a', { firstName: 'Al' }),
      event('t', null, null),
      event('c', 'b', { firstName: 'Bo', secret: 'x' }),
      event('c', 'c', { firstName: 'Cy' }),
      event('d', 'c', null),
      record('c', null),
    ].map((one) => ({ ...one, topic: 'db.shop.people' }));
    for (const [format, table] of [
      ['${topic}', 'db_shop_people'],
      ['of_${source.table}', 'of_Origin'],
    ]) {
      const sink = await driveSink(debezium(), 'unused', { ...config, 'collection.name.format': format! });
      await sink.put(...records);
      expect([sink.skipped, await run(`SELECT * FROM ${table} WHERE firstname <> ''`)]).toEqual([[], ['Bo|b']]);
    }
  });
}
