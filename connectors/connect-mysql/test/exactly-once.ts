/** A worker with exactly-once support commits each batch with its last offset, so a restart at that offset must repeat nothing. */
import { startWorker } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { expect, onTestFinished, test } from 'vitest';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';
import { connectors, type Stack } from './servers.js';

const TABLES = 'CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE signals (id int, type text, data text)';
const SIGNAL = `INSERT INTO signals VALUES (1, 'execute-snapshot', '{"data-collections":["shop.t"]}')`;
const options = { 'snapshot.mode': 'no_data', 'signal.data.collection': 'shop.signals', 'table.include.list': 'shop.t' };

export function exactlyOnce(stack: Stack): void {
  const { flavor, sql } = stack;

  test('repeats no record after a restart at the end of any batch', async () => {
    const capture = await stack.capture(TABLES, {
      ...options,
      'table.include.list': 'shop.[tuv]',
      'max.batch.size': '1',
      'provide.transaction.metadata': 'true',
      'include.schema.changes': 'true',
    });
    const shown = () => capture.records.map(({ topic, key, value }) => [topic, key, value?.op ?? value?.status]);
    const isDone = () => capture.until(() => capture.offset!['incremental'] === undefined);
    const ends: [number, typeof capture.offset][] = [];
    await capture.stop();
    await sql(
      `INSERT INTO t VALUES (1), (2), (3); DELETE FROM t WHERE id = 1; UPDATE t SET id = 4 WHERE id = 2;
       CREATE TABLE u AS SELECT 1 AS id; CREATE TABLE v (id int); DROP TABLE u, v; ${SIGNAL}`,
    );
    capture.onBatch = () => ends.push([capture.records.length, capture.offset]);
    void capture.start();
    await stack.settle(capture).then(isDone);
    const all = shown();
    expect(all.at(-1)).toEqual(['db.shop.t', { id: 4 }, 'r']);
    for (const [count, offset] of ends.splice(0)) {
      await capture.stop();
      [capture.records.length, capture.offset] = [0, offset];
      void capture.start();
      await stack.settle(capture).then(isDone);
      expect(shown()).toEqual(all.slice(count));
    }
  });

  // The worker does the same for either server.
  if (flavor === 'mariadb')
    test('writes each record once through restarts in a worker, and refuses to promise that for a first snapshot', async () => {
      const { bootstrapServers } = stack.broker;
      const ids = Array.from({ length: 100 }, (_, id) => id);
      const config = {
        ...(await stack.database(`${TABLES}; INSERT INTO t VALUES (${ids.join('),(')})`)),
        'exactly.once.support': 'required',
        'include.schema.changes': 'true',
        'max.batch.size': '15',
        'incremental.snapshot.chunk.size': '20',
      };
      const properties = {
        ...workerProperties(bootstrapServers),
        'key.converter': 'JsonConverter',
        'value.converter': 'JsonConverter',
        'exactly.once.source.support': 'enabled',
      };
      const worker = await startWorker({ properties, connectors: [connectors[flavor]] });
      onTestFinished(() => worker.stop());
      const put = (more: object) =>
        fetch(`${worker.url}/connectors/once/config`, { method: 'PUT', body: JSON.stringify({ ...config, ...more }) });
      expect(await (await put({})).text()).toContain('does not support exactly-once');
      expect((await put(options)).status).toBe(201);
      const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
      onTestFinished(() => consumer.close());
      // The definitions are committed together with the first offset.
      consumer.assign([{ topic: 'db', partition: 0 }]);
      while ((await consumer.poll()).records.length === 0);
      consumer.assign([{ topic: 'db.shop.t', partition: 0 }]);
      const seen: string[] = [];
      for (const [statement, awaited] of [
        [SIGNAL, 'r0'],
        ['DO 0', 'r99'],
        ['DELETE FROM t', 'd0'],
        ['INSERT INTO t VALUES (100)', 'c100'],
      ]) {
        if (seen.length > 0) await fetch(`${worker.url}/connectors/once/tasks/0/restart`, { method: 'POST' });
        await sql(statement!);
        while (!seen.includes(awaited!))
          for (const { keyText, valueText } of await consumer.poll())
            seen.push(`${valueText === null ? '-' : JSON.parse(valueText).payload.op}${JSON.parse(keyText!).payload.id}`);
      }
      expect(seen).toEqual([...ids.map((id) => `r${id}`), ...ids.flatMap((id) => [`d${id}`, `-${id}`]), 'c100']);
    });
}
