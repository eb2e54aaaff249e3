/** Truncate events in a topic with two partitions, each of which has its own task. */
import { schemaOf, structOf } from '@millrace/connect';
import { cutoffHeader } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { openSink } from './opened-sink.js';
import { enveloped, event, sql, type Database } from './sql-database.js';

export function testTruncations(databaseOf: () => Database): void {
  function setUp(table: string) {
    const database = databaseOf();
    const config = { 'connection.url': database.url, 'table.name.format': table, 'truncate.enabled': 'true', 'tasks.max': '2' };
    const layout = { topicId: 'a', partitionCount: 2 };
    const notes = new Map();
    const reports = [];
    const context = { layoutOf: async () => layout, reportDamage: async (_subject, reason) => reports.push(reason) };
    const open = (more = {}) => openSink(database.sink, config, Infinity, notes, { ...context, ...more });
    const ids = async () => (await sql(database, `SELECT id FROM ${table} ORDER BY id`)).map(Number);
    return { database, config, layout, notes, reports, open, ids };
  }
  const row = (partition, offset, id) => ({ ...enveloped(event('c', id, { id })), partition, offset });
  const truncate = (partition, offsets) => ({
    ...event('t', null, null),
    key: null,
    partition,
    offset: offsets[partition],
    headers: [cutoffHeader({ topicId: 'a', offsets })],
  });

  test('empties a table once for each truncate, although a partition lags and another is redelivered', async () => {
    const { open, ids } = setUp('emptied');
    const fast = () => [row(0, 0, 1), truncate(0, [1, 1]), row(0, 2, 2), truncate(0, [3, 3]), row(0, 4, 3)];
    await (await open()).task.put(fast());
    await (await open()).task.put([row(1, 0, 4), truncate(1, [1, 1]), row(1, 2, 5), truncate(1, [3, 3]), row(1, 4, 6)]);
    await (await open()).task.put(fast().slice(0, 4));
    expect(await ids()).toEqual([3, 6]);
  });

  test('takes back the rows of a task that has not seen the truncate yet', async () => {
    const { open, ids } = setUp('overtaken');
    const slow = await open();
    await slow.task.put([row(1, 0, 1)]);
    await (await open()).task.put([truncate(0, [0, 2]), row(0, 1, 2)]);
    await slow.task.put([row(1, 1, 3)]);
    expect(await ids()).toEqual([2]);
  });

  test('forgets the refusal of a row that another task has truncated since', async () => {
    const { database, open, ids } = setUp('forgiven');
    await sql(database, 'CREATE TABLE forgiven (id int PRIMARY KEY CHECK (id > 1))');
    const fast = await open();
    const slow = await open({ sleep: () => fast.task.put([truncate(0, [0, 1]), row(0, 1, 2)]) });
    await slow.task.put([row(1, 0, 1)]);
    expect([slow.skipped, await ids()]).toEqual([[], [2]]);
  });

  test('waits for the commit of a task that has looked for truncates just before', async ({ onTestFinished }) => {
    const { database, notes, open, ids } = setUp('awaited');
    const fast = await open();
    await fast.task.put([row(0, 0, 1)]);
    const known = new Map();
    let onRefresh = async () => {};
    const slowNotes = { get: (key) => known.get(key) ?? null, set: async () => {}, refresh: () => onRefresh() };
    const slow = await open({ notes: slowNotes });
    await slow.task.put([row(1, 0, 2)]);
    let truncated: void | Promise<void> = Promise.resolve();
    onTestFinished(() => truncated);
    onRefresh = async () => {
      truncated = fast.task.put([truncate(0, [1, 2]), row(0, 2, 4)]);
      // In SQLite, the open transaction keeps the other task from even noting the truncate.
      if (!database.url.includes('sqlite')) await expect.poll(() => [...notes.keys()].join()).toContain('cutoff:');
    };
    await slow.task.put([row(1, 1, 3)]);
    await truncated;
    expect(await ids()).toEqual([4]);
  });

  test.each(['code', 'id'])('follows a new text key %s whose first record after the truncate is a delete', async (field) => {
    const { database, open } = setUp(`rekeyed_${field}`);
    const sink = await open();
    const withKey = (record, value) => ({ ...record, keySchema: structOf({ [field]: schemaOf('string') }), key: { [field]: value } });
    await sink.task.put([{ ...row(0, 0, 1), keySchema: structOf({ id: schemaOf('int32') }) }, truncate(0, [1, 0])]);
    await sink.task.put([withKey({ ...enveloped(event('d', 1, null)), offset: 2 }, 'u1')]);
    expect([sink.skipped, await sql(database, `SELECT ${field} FROM rekeyed_${field}`)]).toEqual([[], []]);
  });

  test('lets a TRUNCATE statement cascade', async () => {
    const { database, reports, open, ids } = setUp('owners');
    await sql(
      database,
      'CREATE TABLE owners (id int PRIMARY KEY)',
      'CREATE TABLE pets (id int, FOREIGN KEY (id) REFERENCES owners (id) ON DELETE CASCADE)',
      'INSERT INTO owners VALUES (1)',
      'INSERT INTO pets VALUES (1)',
    );
    const sink = await open();
    await sink.task.put([truncate(0, [0, 0]), row(0, 1, 2)]);
    expect([await ids(), reports]).toEqual([[2], []]);
  });

  test('deletes nothing for a snapshot until a cascade is out of the way', async () => {
    const { database, open, ids } = setUp('authors');
    await sql(
      database,
      'CREATE TABLE authors (id int PRIMARY KEY)',
      'CREATE TABLE books (id int, FOREIGN KEY (id) REFERENCES authors (id) ON DELETE CASCADE)',
      'INSERT INTO authors VALUES (1)',
      'INSERT INTO books VALUES (1)',
    );
    const truncation = truncate(0, [0, 0]);
    const ofSnapshot = { ...truncation, value: { ...truncation.value, source: { snapshot: 'incremental' } } };
    const sink = await open();
    await sink.task.put([ofSnapshot]);
    expect(sink.skipped).toEqual([expect.stringMatching(/drop the foreign key of \S*books/)]);
    expect([await ids(), await sql(database, 'SELECT id FROM books')]).toEqual([[1], ['1']]);
    await sql(database, 'DROP TABLE books');
    await (await open()).task.put([ofSnapshot, row(0, 1, 2)]);
    expect(await ids()).toEqual([2]);
  });

  test('writes the records of a topic that was created again', async () => {
    const { layout, open, ids } = setUp('recreated');
    const sink = await open();
    await sink.task.put([truncate(0, [5, 5]), row(0, 6, 1)]);
    layout.topicId = 'b';
    await sink.task.put([row(0, 0, 2)]);
    expect(await ids()).toEqual([1, 2]);
  });

  test('reports a truncate without a cutoff, and refuses one from a mirrored topic', async () => {
    const { layout, reports, open, ids } = setUp('unordered');
    const sink = await open();
    await sink.task.put([row(0, 0, 1), { ...truncate(0, [1, 0]), headers: [] }, row(0, 2, 2)]);
    expect(reports).toEqual([expect.stringContaining('Set ordered.partitions=true')]);
    layout.topicId = 'b';
    await sink.task.put([truncate(0, [3, 0])]);
    expect([sink.skipped, await ids()]).toEqual([[expect.stringContaining('copied from another topic')], [2]]);
  });
}
