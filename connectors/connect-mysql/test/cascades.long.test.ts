/** Which tables are read again after a change of a parent, and which are not. The pipeline test compares whole copies. */
import { beforeAll, describe, expect, test } from 'vitest';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { connectors, withEachServer } from './servers.js';

const SHOP = `CREATE TABLE users (id int PRIMARY KEY, name varchar(20));
  CREATE TABLE posts (id int PRIMARY KEY, author int, CONSTRAINT written FOREIGN KEY (author) REFERENCES users (id) ACTIONS);
  INSERT INTO users VALUES (1, 'a'), (2, 'b'), (3, 'c'); INSERT INTO posts VALUES (1, 1), (2, 2)`;
const repairing = { 'keep.copies.equal': 'true', 'cascade.snapshot.max.rows': '100000' };
const hidden = { ...repairing, 'table.include.list': 'shop.posts' };

withEachServer('the actions of foreign keys in', (stack) => {
  const start = async (actions: string, options: Record<string, string>) => {
    const capture = await stack.capture(SHOP.replace('ACTIONS', actions), options);
    await stack.settle(capture);
    capture.records.length = 0;
    return capture;
  };
  const eventsAfter = async (capture: RunningCapture, statements: string) => {
    await stack.settle(capture, statements);
    await capture.until(() => capture.offset['work'] === undefined && capture.offset['incremental'] === undefined);
    const { events } = capture;
    capture.records.length = 0;
    return events;
  };

  if (stack.flavor === 'mysql')
    test('reads nothing again if the server logs the rows', async () => {
      const capture = await start('ON DELETE CASCADE', repairing);
      expect(await eventsAfter(capture, 'DELETE FROM users WHERE id = 1')).toEqual(['posts d1', 'users d1']);
    });

  describe('a server that does not log them', () => {
    beforeAll(async () => {
      if (stack.flavor !== 'mysql') return;
      await stack.server.kill();
      await stack.server.run(['--innodb-native-foreign-keys=ON']);
    });

    test.each([
      ['ON DELETE CASCADE', 'DELETE FROM users WHERE id = 1'],
      ['ON UPDATE CASCADE', 'UPDATE users SET id = 4 WHERE id = 1'],
    ])('stores a note when %s runs, and keeps it when the key is dropped', async (actions, statement) => {
      const capture = await start(actions, {});
      expect([...capture.notes]).toEqual([]);
      await stack.settle(capture, statement);
      await stack.settle(capture, 'ALTER TABLE posts DROP FOREIGN KEY written');
      expect([...capture.notes]).toEqual(['cascaded rows in shop.posts']);
    });

    test.each([
      ['ON DELETE CASCADE', 'DELETE FROM users WHERE id = 1', ['posts t', 'posts r2']],
      ['ON DELETE CASCADE', "REPLACE INTO users VALUES (1, 'd')", ['posts t', 'posts r2']],
      ['ON DELETE SET NULL', 'DELETE FROM users WHERE id = 1', ['posts r1', 'posts r2']],
      ['ON UPDATE CASCADE', 'UPDATE users SET id = 4 WHERE id = 1', ['posts r1', 'posts r2']],
      ['ON UPDATE CASCADE', "UPDATE users SET name = 'd'; DELETE FROM users WHERE id = 3", []],
      ['ON DELETE CASCADE', 'SET binlog_format = STATEMENT; DELETE FROM users; SET binlog_format = ROW', ['posts t']],
      ['ON DELETE CASCADE', 'ALTER TABLE posts DROP FOREIGN KEY written; DELETE FROM users', []],
    ])('follows a parent that is not captured: %s, %s', async (actions, statements, events) => {
      expect(await eventsAfter(await start(actions, hidden), statements)).toEqual(events);
    });

    test('follows a parent whose new name the server shows before the log has it', async () => {
      const unlogged = (statement: string) => `SET sql_log_bin = 0; ${statement}; SET sql_log_bin = 1`;
      const capture = await start('ON DELETE CASCADE', hidden);
      await capture.stop();
      await stack.sql(`DELETE FROM users WHERE id = 1; ${unlogged('RENAME TABLE users TO people')}`);
      void capture.start();
      expect(await eventsAfter(capture, 'DO 0')).toEqual([]);
      const rename = `${unlogged('RENAME TABLE people TO users')}; RENAME TABLE users TO people`;
      expect(await eventsAfter(capture, rename)).toEqual(['posts t', 'posts r2']);
      expect(await eventsAfter(capture, 'RENAME TABLE people TO members')).toEqual([]);
    });

    test('finds the parent in a transaction that is too large for memory, and without its definition in the history', async () => {
      const options = { 'max.queue.size.in.bytes': '100', 'schema.history.internal.store.only.captured.tables.ddl': 'true' };
      const capture = await start('ON UPDATE CASCADE', { ...hidden, ...options });
      expect(await eventsAfter(capture, "UPDATE users SET name = 'd'")).toEqual([]);
      expect(await eventsAfter(capture, 'UPDATE users SET id = id + 10')).toEqual(['posts r1', 'posts r2']);
    });

    if (stack.flavor === 'mariadb')
      test('pauses between two reads of a table, for a user who may read only that table', async () => {
        const config = await stack.database(SHOP.replace('ACTIONS', 'ON DELETE CASCADE'));
        await stack.sql(`CREATE USER few@'127.0.0.1' IDENTIFIED BY 'made-up'; GRANT SELECT ON shop.posts TO few@'127.0.0.1';
          GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO few@'127.0.0.1'`);
        const capture = new RunningCapture(connectors.mariadb, { ...config, ...hidden, 'database.user': 'few' });
        void capture.start();
        await capture.untilEvent('posts r2');
        expect(await eventsAfter(capture, 'DO 0')).toEqual(['posts r1', 'posts r2']);
        const startMs = performance.now();
        expect(await eventsAfter(capture, 'DELETE FROM users WHERE id = 1')).toEqual(['posts t', 'posts r2']);
        expect(await eventsAfter(capture, 'DELETE FROM users WHERE id = 2')).toEqual(['posts t']);
        expect(performance.now() - startMs).toBeGreaterThanOrEqual(5_000);
      });

    test('names a large table until its limit is raised, also after the action is removed', async () => {
      const capture = await start('ON DELETE CASCADE', { ...repairing, 'cascade.snapshot.max.rows': '0' });
      await stack.sql('DELETE FROM users WHERE id = 1');
      const failure = /shop.posts: a foreign key with ON DELETE CASCADE on \(author\) .* Remedy: set cascade.snapshot.max.rows=2 /;
      const untilNamed = () => capture.until(() => capture.warnings.splice(0).some((warning) => failure.test(warning)));
      await untilNamed();
      await capture.stop();
      await stack.sql('ALTER TABLE posts DROP FOREIGN KEY written; ALTER TABLE posts ADD FOREIGN KEY (author) REFERENCES users (id)');
      void capture.start();
      await untilNamed();
      await capture.stop();
      void capture.start({ 'cascade.snapshot.max.rows': '2' });
      expect(await eventsAfter(capture, 'DO 0')).toEqual(['users d1', 'posts t', 'posts r2']);
      expect(await eventsAfter(capture, 'DELETE FROM posts; DELETE FROM users WHERE id = 2')).toEqual(['posts d2', 'users d2']);
    });

    test('reads a table of any size once if a migration has dropped its constraint', async () => {
      const capture = await start('', { ...hidden, 'cascade.snapshot.max.rows': '0' });
      await capture.stop();
      await stack.sql('ALTER TABLE posts DROP FOREIGN KEY written; ALTER TABLE posts ADD FOREIGN KEY (author) REFERENCES users (id)');
      void capture.start();
      expect(await eventsAfter(capture, 'DO 0')).toEqual(['posts t', 'posts r1', 'posts r2']);
    });

    test('reads nothing again in the copy mode unless a limit asks for it', async () => {
      const capture = await start('ON DELETE CASCADE', { 'keep.copies.equal': 'true' });
      expect(await eventsAfter(capture, 'DELETE FROM users WHERE id = 1')).toEqual(['users d1']);
      expect(capture.warnings).toEqual([expect.stringMatching(/shop.posts has a foreign key.*cascade.snapshot.max.rows/)]);
    });

    test('only warns by default, and of an action for updates only when a key changes', async () => {
      const capture = await start('ON UPDATE CASCADE', {});
      await stack.settle(capture, "UPDATE users SET name = 'd' WHERE id = 1");
      expect(capture.warnings).toEqual([]);
      expect(await eventsAfter(capture, 'UPDATE users SET id = 4 WHERE id = 1')).toEqual(['users u1', 'users d1', 'users c4']);
      expect(capture.warnings).toEqual([expect.stringContaining('shop.posts has a foreign key with ON UPDATE CASCADE on (author)')]);
    });
  });
});
