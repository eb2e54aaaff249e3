/** On every database, the sink gives the state that its records give in their order. */
import { UNAVAILABLE } from '@millrace/connect-sql/internal';
import { expect, test } from 'vitest';
import { openSink } from './opened-sink.js';
import { driveSink, event, record, sql, type Database } from './sql-database.js';

const tree = (name: string): string =>
  `CREATE TABLE ${name} (id int PRIMARY KEY, parent int, login int UNIQUE, FOREIGN KEY (parent) REFERENCES ${name} (id) ON DELETE CASCADE)`;
const numbered = (records) => records.map((one, offset) => ({ ...one, offset, timestamp: offset }));
const history = numbered([
  record(1, { parent: null, login: 10 }),
  record(2, { parent: null, login: 20 }),
  record(3, { parent: 1, login: 30 }),
  record(4, { parent: 3, login: 40 }),
  record(3, { parent: 2 }),
  record(1, null),
  record(5, { parent: null, login: 10 }),
  record(2, { parent: null, login: 21 }),
  record(5, { parent: null, login: 20 }),
]);
const outcome = ['2|null|21', '3|2|30', '4|3|40', '5|null|20'];

export function testSinkOrder(database: () => Database): void {
  const run = (...statements: string[]): Promise<string[]> => sql(database(), ...statements);

  test('keeps the order of rows that a foreign key or a unique index ties, wherever a poll ends', async () => {
    await run(tree('folders'));
    for (const end of history.keys()) {
      await run('DELETE FROM folders');
      const sink = await driveSink(database(), 'folders');
      await sink.put(...history.slice(0, end));
      await sink.put(...history.slice(end));
      expect([sink.skipped, await run('SELECT * FROM folders ORDER BY id')]).toEqual([[], outcome]);
    }
  });

  test('never overwrites the row of another key that has the same unique value', async () => {
    await run(tree('logins'));
    const sink = await driveSink(database(), 'logins');
    await sink.put(record(1, { login: 7 }), record(2, { parent: 1, login: 7 }));
    expect([sink.skipped, await run('SELECT * FROM logins')]).toEqual([[expect.stringMatching(/unique/i)], ['1|null|7']]);
  });

  test('writes no record twice with offsets.table, and notices a new topic with the same name', async () => {
    await run(tree('once'));
    const start = () => driveSink(database(), 'once', { name: 'copy', 'offsets.table': 'sink_offsets' });
    for (const end of [3, 7, 9, 9]) {
      const sink = await start();
      await sink.put(...history.slice(0, end));
      expect(sink.skipped).toEqual([]);
    }
    expect(await run('SELECT * FROM once ORDER BY id')).toEqual(outcome);
    await expect((await start()).put({ ...history[0], timestamp: 99 })).rejects.toThrow('new records below the stored offset 8');
  });

  test('stores a note when offsets.table shows that the database has lost commits', async () => {
    const config = { 'connection.url': database().url, name: 'behind', 'table.name.format': 'behind', 'offsets.table': 'lost_offsets' };
    const [notes, losses] = [new Map(), [] as string[]];
    const reportDamage = async (subject: string, reason) => void losses.push(`${subject}: ${/offsets \d+ to \d+/.exec(reason)?.[0]}`);
    const start = async () => (await openSink(database().sink, config, Infinity, notes, { reportDamage })).task;
    const at = (offset: number, partition = 0) => ({ ...record(offset, {}, offset), partition });
    const restore = (offset: number, partition = 0) =>
      run(`UPDATE lost_offsets SET last_offset = ${offset} WHERE topic_partition = 'topic-${partition}'`);

    await run('CREATE TABLE behind (id int PRIMARY KEY)');

    // Compaction and transactions leave gaps between offsets.
    const first = await start();
    await first.put([at(0), at(5), at(7, 1)]);
    await first.put([at(9)]);
    expect(losses).toEqual([]);
    await restore(5);
    await first.put([at(10)]);
    expect(losses.splice(0)).toEqual(['lost writes from topic-0: offsets 6 to 9']);

    // A new connection also checks the partitions without new records.
    await restore(2, 1);
    await first.stop?.();
    await first.put([at(11)]);
    expect(losses.splice(0)).toEqual(['lost writes from topic-1: offsets 3 to 7']);

    await first.flush?.();
    await restore(10);
    const restarted = await start();
    await restarted.put([at(12)]);
    expect(losses.splice(0)).toEqual(['lost writes from topic-0: offsets 11 to 11']);

    // The remedy of the note causes no new one.
    await restarted.flush?.();
    await run('DELETE FROM lost_offsets', 'DELETE FROM behind');
    const rewound = await start();
    for (const offset of [9, 10, 13]) await rewound.put([at(offset)]);
    expect([losses, await run('SELECT id FROM behind ORDER BY id')]).toEqual([[], ['9', '10', '13']]);
  });

  test('keeps large values and dependent rows through a change of the key, wherever a poll ends', async () => {
    await run(
      'CREATE TABLE pages (id int PRIMARY KEY, size int, body text NOT NULL)',
      'CREATE TABLE links (page int, FOREIGN KEY (page) REFERENCES pages (id) ON UPDATE CASCADE ON DELETE CASCADE)',
      "INSERT INTO pages VALUES (0, 0, 'large')",
      'INSERT INTO links VALUES (0)',
    );
    const move = (from: number, to: number) =>
      numbered([
        event('d', from, null, { '__debezium.newkey': { id: to } }),
        record(from, null),
        event('c', to, { size: 1, body: UNAVAILABLE }, { '__debezium.oldkey': { id: from } }),
        event('u', to, { size: 2, body: UNAVAILABLE }),
      ]);
    const sink = await driveSink(database(), 'pages');
    for (const end of [0, 1, 2]) {
      await sink.put(...move(end, end + 1).slice(0, end));
      expect(sink.task.preCommit!('topic', 0, end)).toBe(0);
      await sink.put(...move(end, end + 1).slice(end));
    }
    await sink.put(...move(2, 3));
    expect([sink.skipped, await run('SELECT * FROM pages, links')]).toEqual([[], ['3|2|large|3']]);

    // The two halves reach different tasks.
    await sink.put(...move(3, 4).slice(0, 2));
    sink.time.nowMs += 5_000;
    await sink.put();
    expect([sink.task.preCommit!('topic', 0, 2), await run('SELECT * FROM pages')]).toEqual([2, []]);
    await sink.put(move(3, 4)[2]);
    expect(sink.skipped).toEqual([expect.stringContaining('lacks the large value of body')]);
  });

  test('keeps a value that the source could not read at a change of the key, and writes a real null', async () => {
    await run('CREATE TABLE drafts (id int PRIMARY KEY, note text, body text NOT NULL)', "INSERT INTO drafts VALUES (1, 'old', 'large')");
    const sink = await driveSink(database(), 'drafts');
    await sink.put(
      ...numbered([
        event('d', 1, null, { '__debezium.newkey': { id: 2 } }),
        event('c', 2, { note: null, body: null }, { '__debezium.oldkey': { id: 1 }, '__millrace.unread': 'body' }),
      ]),
    );
    expect([sink.skipped, await run('SELECT * FROM drafts')]).toEqual([[], ['2|null|large']]);
  });
}
