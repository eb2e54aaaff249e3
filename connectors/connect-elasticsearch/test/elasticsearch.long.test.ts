/** The sink for Elasticsearch and OpenSearch on a real OpenSearch server. */
import { type Config, type Data, dateSchema, decimalSchema, schemaOf, structOf } from '@millrace/connect';
import { parseJson } from '@millrace/connect/internal';
import { elasticsearchSink, openSearchSink } from '../src/index.js';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { javaOpenSearch, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { freePort } from '@millrace/tests/processes/free-port.js';
import type { KillableProcess } from '@millrace/tests/connect/killable-process.js';
import { openSink, readmeConfigs, recordsOf } from '@millrace/tests/connect/opened-sink.js';
import { startOpenSearch } from '@millrace/tests/connect/opensearch-server.js';
import { feedThroughCrashes, orders } from '@millrace/tests/connect/sink-crashes.js';

const { classPath, missing } = javaOpenSearch();
let url: string;

async function call(method: string, path: string, body?: object): Promise<unknown> {
  const response = await fetch(`${url}/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return parseJson(text);
}

/** By ID. */
async function documents(index: string, size = 100): Promise<Record<string, unknown>> {
  await call('POST', `${index}/_refresh`);
  const { hits } = (await call('GET', `${index}/_search?size=${size}&filter_path=hits.total,hits.hits._id,hits.hits._source`)) as {
    hits: { hits?: Record<string, unknown>[] };
  };
  return Object.fromEntries((hits.hits ?? []).map((hit) => [hit['_id'], hit['_source']]));
}

async function fieldsOf(index: string): Promise<unknown> {
  return ((await call('GET', `${index}/_mapping`)) as Record<string, { mappings: { properties: unknown } }>)[index]!.mappings.properties;
}

const open = (config: Config = {}, connector = elasticsearchSink) => openSink(connector, { 'connection.url': url, ...config });
const keyed = (topic: string, keys: ArrayLike<Data>, values: readonly Data[]) =>
  recordsOf(topic, values, (offset) => ({ key: keys[offset] ?? null }));

describe.skipIf(missing !== null)(titled('OpenSearch', missing), () => {
  let remove: () => Promise<void>;
  let server: KillableProcess;

  beforeAll(async () => {
    ({ url, server, remove } = await startOpenSearch(classPath));
  });
  afterAll(() => remove?.());

  // This test comes first, because the server starts faster with one index.
  test('stores each record once, although worker and server are killed', async () => {
    // These versions are from an earlier topic, one below and one above the end of the new one.
    for (const version of [100, 10 ** 9]) await call('PUT', `orders/_doc/${version % 7}?version=${version}&version_type=external`, {});
    await feedThroughCrashes(server, { search: { 'connector.class': 'OpensearchSink', 'connection.url': url } }, { id: 'not a number' });
    await call('PUT', 'orders/_settings', { max_result_window: orders.length + 1 });
    expect(Object.values(await documents('orders', orders.length + 1))).toEqual(orders);
    expect(await fieldsOf('orders')).toMatchObject({ id: { type: 'integer' }, note: { type: 'text' } });
  });

  test('keeps the latest value of each key, also if old records come again', async () => {
    const { task, skipped } = await open({ ...readmeConfigs('connect-elasticsearch')[0], 'connection.url': url });
    const records = keyed('_Latest', 'aabbc', [{ old: 1 }, { n: 2 }, { n: 3 }, null, null]);
    await task.put(records);
    await task.put([{ ...records[0]! }]);
    expect(await documents('latest')).toEqual({ a: { n: 2 } });
    expect(skipped).toEqual([]);
  });

  test('writes the records of a topic with new offsets, and commits none that waits', async () => {
    const config = { 'connection.url': url, 'behavior.on.null.values': 'delete' };
    await (await open()).task.put(keyed('restored', 'abcdefg', Array(7).fill({ n: 0 })));
    const { task } = await openSink(elasticsearchSink, config, 5);
    const records = keyed('restored', 'agdfh', [{ n: 1 }, { n: 2 }, { n: 3 }, null, { n: 4 }]);
    await task.put(records.slice(0, 3));
    expect(await documents('restored')).toMatchObject({ a: { n: 1 }, g: { n: 2 }, d: { n: 0 } });
    expect(task.preCommit('restored', 0, 3)).toBe(2);
    await task.put(records.slice(3));
    expect(await documents('restored')).toEqual({
      a: { n: 1 },
      b: { n: 0 },
      c: { n: 0 },
      d: { n: 3 },
      e: { n: 0 },
      g: { n: 2 },
      h: { n: 4 },
    });
    expect(task.preCommit('restored', 0, 5)).toBe(5);
  });

  test.each(['insert', 'upsert'])('keeps the values that a placeholder stands for with %s', async (method) => {
    const text = '__debezium_unavailable_value';
    const { task } = await open({ 'write.method': method });
    const unchanged = { n: 2, text, row: { bytes: Buffer.from(text), ids: [...Buffer.from(text)] } };
    const full = { n: 1, text: 'long', row: { bytes: 'AQ==', ids: [2n ** 62n + 1n] } };
    await task.put(keyed(method, 'aab', [full, unchanged, unchanged]));
    expect(await documents(method)).toEqual({ a: { ...full, n: 2 }, b: { n: 2, row: {} } });
  });

  test('keeps all digits, and reports NaN and an invalid index as errors of their records', async () => {
    const n = '1234.567890123456789012';
    const { task, skipped } = await open({ 'use.autogenerated.ids': 'true' });
    const schemas = [structOf({ n: decimalSchema(18) }), null, null];
    await task.put([
      ...recordsOf('a b', [{}]),
      ...recordsOf('exact', [{ n }, `{"n":${n}}`, { n: NaN }], (at) => ({ valueSchema: schemas[at] })),
    ]);
    expect(Object.keys(await documents('exact'))).not.toContain('exact+0+0');
    expect((await (await fetch(`${url}/exact/_search`)).text()).match(/(?<="n":)[^}]+/g)).toEqual([n, n]);
    expect(skipped).toEqual([expect.stringContaining('invalid_index_name'), expect.stringContaining('NaN')]);
  });

  test('creates the indexes of topic.index.map, and those of other topics', async () => {
    const { task } = await open({ 'topic.index.map': 't:renamed', topics: 't,unmapped' });
    await task.put([...keyed('t', 'a', [{ n: 1 }]), ...keyed('unmapped', 'a', [{ n: 2 }])]);
    expect([await documents('renamed'), await documents('unmapped')]).toEqual([{ a: { n: 1 } }, { a: { n: 2 } }]);
  });

  test('writes to the mapped alias, and waits while it has no index for writes', async () => {
    const { task, skipped } = await open({ 'external.resource.usage': 'ALIAS_INDEX', 'topic.to.external.resource.mapping': 't:current' });
    const records = keyed('t', 'a', [{ n: 1 }]);
    await expect(task.put(records)).rejects.toThrow('names current, which does not exist');
    await call('PUT', 'mapped', { aliases: { current: { is_write_index: false } } });
    await expect(task.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
    await call('PUT', 'mapped/_alias/current', { is_write_index: true });
    await task.put(records);
    expect([await documents('mapped'), skipped]).toEqual([{ a: { n: 1 } }, []]);
  });

  test('takes versions from a header', async () => {
    const { task, skipped } = await open({ 'external.version.header': 'v' });
    await task.put(
      recordsOf('versions', [{ n: 0 }, { n: 1 }, { n: 2 }], (offset) => ({
        key: 7,
        headers: [{ key: 'v', schema: null, value: [9, 8, 'x'][offset]! }],
      })),
    );
    expect(await documents('versions')).toEqual({ 7: { n: 0 } });
    expect(skipped).toEqual([expect.stringContaining('The header v is x')]);
  });

  test('merges and deletes with upsert', async () => {
    const { task } = await open({ 'index.write.method': 'UPSERT', 'behavior.on.null.values': 'delete' }, openSearchSink);
    await task.put(keyed('merged', 'bbaa', [{ x: 1 }, null, { x: 1 }, { y: 2 }]));
    expect(await documents('merged')).toEqual({ a: { x: 1, y: 2 } });
  });

  test('sends JSON text with compression to the node that is up', async () => {
    const nodes = `http://127.0.0.1:${await freePort()},${url}`;
    const { task } = await open({
      ...readmeConfigs('connect-elasticsearch')[1],
      'connection.url': nodes,
      'connection.compression': 'true',
    });
    await task.put(recordsOf('texts', ['{\n"n": 1}', Buffer.from('{"n":2}')], () => ({ originalTopic: 'in' })));
    expect(await documents('texts')).toEqual({ 'in+0+0': { n: 1 }, 'in+0+1': { n: 2 } });
  });

  test('adds the fields of new schemas to the mapping, and keeps those that exist', async () => {
    await call('PUT', 'typed', { mappings: { properties: { name: { type: 'keyword' }, inner: { type: 'nested' } } } });
    const first = { name: schemaOf('string'), large: schemaOf('int64'), inner: structOf({ n: schemaOf('int16') }) };
    const second = {
      ...first,
      inner: structOf({ day: dateSchema() }),
      prices: schemaOf('array', { valueSchema: decimalSchema(2) }),
      map: schemaOf('map', { keySchema: schemaOf('int8'), valueSchema: schemaOf('bytes') }),
    };
    const old = { name: 'a', large: 2n ** 62n + 1n, inner: { n: 1 } };
    const value = { ...old, inner: { day: new Date('1970-01-02') }, prices: ['12.00'], map: new Map([[1, Uint8Array.of(1)]]) };
    const { task } = await open();
    await task.put(recordsOf('typed', [old, value], (key) => ({ key, valueSchema: structOf(key === 0 ? first : second) })));
    expect(await fieldsOf('typed')).toEqual({
      name: { type: 'keyword' },
      large: { type: 'long' },
      inner: { type: 'nested', properties: { n: { type: 'short' }, day: { type: 'date' } } },
      prices: { type: 'double' },
      map: { properties: { key: { type: 'byte' }, value: { type: 'binary' } } },
    });
    expect(await documents('typed')).toEqual({
      0: old,
      1: { ...old, inner: { day: 86_400_000 }, prices: [12], map: [{ key: 1, value: 'AQ==' }] },
    });
  });

  test('does not extend a strict mapping', async () => {
    await call('PUT', 'strict', { mappings: { dynamic: 'strict' } });
    const { task, skipped } = await open();
    await task.put(recordsOf('strict', [{ n: 1 }], (key) => ({ key, valueSchema: structOf({ n: schemaOf('int8') }) })));
    expect(skipped).toEqual([expect.stringContaining('strict_dynamic_mapping_exception')]);
  });

  test('skips poison records, also those that fail the whole request', async () => {
    const n = { n: 1 };
    const records = keyed(
      'poison',
      ['a', null, 'c', 'd', 'e', 'f'.repeat(513), 'g', 'h'],
      [n, n, 'text', null, { n: 'x' }, n, { text: 'x'.repeat(2 ** 20) }, n],
    );
    const { task, skipped } = await open();
    await task.put(records);
    expect(await documents('poison')).toEqual({ a: n, h: n });
    const reasons = ['has no key', 'is not JSON', 'has no value', 'failed to parse field', 'too long', 'status 413'];
    expect(skipped).toEqual(reasons.map((reason, index) => expect.stringMatching(`^poison-0 at offset ${index + 1}: .*${reason}`)));

    const lenient = await open({ 'behavior.on.malformed.documents': 'warn', 'drop.invalid.message': 'true' });
    await lenient.task.put(records);
    expect(lenient.skipped).toEqual([]);
  });

  test('waits while an index is read-only or closed', async () => {
    await call('PUT', 'blocked', { settings: { 'blocks.write': true } });
    const { task } = await open();
    const records = keyed('blocked', 'a', [{ n: 1 }]);
    await expect(task.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
    await call('PUT', 'blocked/_settings', { 'blocks.write': false });
    await call('POST', 'blocked/_close');
    await expect(task.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
    await call('POST', 'blocked/_open');
    await task.put(records);
    expect(await documents('blocked')).toEqual({ a: { n: 1 } });
  });

  test('appends to a data stream that has a template', async () => {
    const { task } = await open({
      'key.ignore': 'true',
      'data.stream.type': 'LOGS',
      'data.stream.dataset': 'shop',
      'data.stream.timestamp.field': 'at',
    });
    const records = recordsOf('web', [{ at: 5 }, {}], () => ({ timestamp: 7 }));
    await expect(task.put(records)).rejects.toThrow(/Cannot create the data stream logs-shop-web: .*no matching index template/);
    await call('PUT', '_index_template/logs', { index_patterns: ['logs-*'], data_stream: {} });
    await task.put([...records, ...structuredClone(records)]);
    expect(await documents('logs-shop-web')).toEqual({ 'web+0+0': { at: 5, '@timestamp': 5 }, 'web+0+1': { '@timestamp': 7 } });
  });
});
