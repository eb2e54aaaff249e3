/** What change data capture decides without a server. The long tests have one. */
import { readOptions } from '@millrace/connect/internal';
import { testSource } from '@millrace/connect/testing';
import { expect, test } from 'vitest';
import { parseMessage } from '../src/cdc/pgoutput.js';
import { Progress } from '../src/cdc/progress.js';
import { debeziumPostgresSource, postgresCdcSource } from '../src/index.js';
import { geometricTypes } from '../src/types/geometry.js';
import { moneyType } from '../src/types/numbers.js';

const required = { 'database.hostname': '127.0.0.1', 'database.user': 'u', 'database.dbname': 'd', 'topic.prefix': 'p' };

test.each([
  ['column.exclude.list', '(', 'column.exclude.list: cannot use the pattern ('],
  ['column.excludes.list', 'a', 'Check the spelling'],
  ['colum.exclude.list', 'a', 'Check the spelling'],
  ['columns.mask.with.8.chars', 'a', 'Check the spelling'],
  ['table.exlude.list', 'a', 'Check the spelling'],
  ['schema.exclude', 'a', 'Check the spelling'],
  ['column.mask.with.many.chars', 'a', 'expected column.mask.with.'],
  ['column.mask.hash.CRC.with.salt.x', 'a', 'SHA-256'],
  ['message.key.columns', 'public.a', 'expected schema.table:column'],
  ['skipped.operations', 'x', 'some of c, u, d and t'],
  ['snapshot.mode', 'custom', 'when_needed'],
  ['snapshot.select.statement.overrides', 'public.a', 'overrides.public.a is missing'],
  ['replica.identity.autoset.values', 'public.a:ALL', 'DEFAULT, FULL'],
  ['post.processors', 'mine', 'post.processors.mine.type: expected'],
  ['signal.enabled.channels', 'source,kafka', 'signal.kafka.bootstrap.servers is missing'],
  ['signal.enabled.channels', 'file', 'expected source, kafka or both'],
  ['truncate.handling.mode', 'yes', 'expected skip or include'],
  ['database.useSSL', 'true', 'Turn TLS on with database.sslmode'],
])('refuses %s=%s', async (name, value, message) => {
  for (const connector of [postgresCdcSource, debeziumPostgresSource])
    await expect(testSource(connector, { ...required, [name]: value })).rejects.toThrow(message);
});

test("translates Debezium 1's options, and prefers the current names", async () => {
  const { 'topic.prefix': _, ...connection } = required;
  const old = {
    ...connection,
    'database.server.name': 'old',
    'heartbeat.topics.prefix': 'beat',
    'toasted.value.placeholder': '?',
    'truncate.handling.mode': 'include',
    'sanitize.field.names': 'true',
    'flush.lsn.source': 'false',
    'plugin.name': 'wal2json',
    'snapshot.mode': 'exported',
    'database.names': 'd',
    'database.useSSL': 'false',
  };
  await testSource(debeziumPostgresSource, old);
  expect(readOptions(debeziumPostgresSource.options, old)).toMatchObject({
    'topic.prefix': 'old',
    'topic.heartbeat.prefix': 'beat',
    'unavailable.value.placeholder': '?',
    'skipped.operations': ['none'],
    'field.name.adjustment.mode': 'avro',
    'schema.name.adjustment.mode': 'avro',
    'lsn.flush.mode': 'manual',
  });
  expect(readOptions(debeziumPostgresSource.options, { ...old, 'topic.prefix': 'new' })).toMatchObject({
    'topic.prefix': 'new',
    'schema.name.adjustment.mode': 'none',
  });
});

test('reads the ID of a transaction without a sign', () => {
  expect(parseMessage(Buffer.from(`42${'00'.repeat(16)}fffffffe`, 'hex'))).toMatchObject({ xid: 4_294_967_294 });
});

test("begins Debezium's unfinished snapshots again", () => {
  expect(new Progress({ lsn: 5, txId: 1, snapshot: 'INITIAL', snapshot_completed: false }, 'debezium').isNew).toBe(true);
  const collections =
    '[{"incremental_snapshot_collections_id":"public.a","incremental_snapshot_collections_additional_condition":"n > 1"}]';
  const { isNew, incremental } = new Progress({ lsn: 5, incremental_snapshot_collections: collections }, 'debezium');
  expect([isNew, incremental.due]).toEqual([false, { table: 'public.a', filter: 'n > 1', surrogateKey: null, after: null, upTo: null }]);
});

test('reads money in any locale, and the types of extensions', () => {
  expect([moneyType(2, 2, 'string').read('-1.234,50 €'), moneyType(0, 2, 'string').read('￥1,234')]).toEqual(['-1234.50', '1234.00']);
  expect(geometricTypes.get('vector')!.read('[1,-2.5e-07]')).toEqual([1, -2.5e-7]);
  expect(geometricTypes.get('sparsevec')!.read('{3:0.5}/9')).toEqual({ dimensions: 9, vector: new Map([[3, 0.5]]) });
  expect(geometricTypes.get('geometry')!.read(`0101000020E6100000${'00'.repeat(16)}`)).toMatchObject({ srid: 4326 });
});
