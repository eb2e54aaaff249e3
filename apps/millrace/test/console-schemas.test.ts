/** The console tools together with a schema registry. */
import { startBroker, type RunningBroker } from '@millrace/broker';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

const order = JSON.stringify({
  type: 'record',
  name: 'Order',
  namespace: 'com.acme',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'total', type: 'double' },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'raw', type: 'bytes', default: '' },
  ],
});
const files = {
  'order.avsc': order,
  'order.json': '{"type":"object","properties":{"id":{"type":"integer"}},"required":["id"]}',
  'order.proto': 'syntax = "proto3"; message Order { int64 id = 1; string customer_name = 2; }',
};

let broker: RunningBroker;
let registry: RunningRegistry;

beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': broker.bootstrapServers,
      'kafkastore.timeout.ms': '30000',
      listeners: 'http://127.0.0.1:0',
      'millrace.log.level': 'silent',
    },
  });
});
afterAll(async () => {
  await registry.stop();
  await broker.stop();
});

async function tool(args: readonly string[], ...input: string[]): Promise<{ code: number; printed: string; complaints: string[] }> {
  const io = fakeIo({ files, input, environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers } });
  return { code: await runTool(args, io), printed: io.printed(), complaints: io.complaints };
}

const produce = (topic: string, args: readonly string[], ...input: string[]) =>
  tool(['console-producer', '--topic', topic, '--timeout', '0', ...args], ...input);
const consume = async (topic: string, count: number, ...args: string[]): Promise<string> =>
  (await tool(['console-consumer', '--topic', topic, '--from-beginning', '--max-messages', String(count), ...args])).printed;

describe('the console tools with a schema registry', () => {
  test('write and print Avro in its JSON encoding', async () => {
    const lines = [
      '{"id":9007199254740993,"total":1.5}',
      '{"id":"9007199254740993","total":1,"note":{"string":"a"},"raw":"\\u00ff"}\n{"id":2,"total":0.5,"note":"bare"}\n',
    ];
    const flags = ['--schema-registry', registry.url, '--value-schema', 'order.avsc'];
    expect((await produce('avro', flags, lines[0]!)).complaints).toEqual([]);
    expect(await produce('avro', flags, lines[1]!)).toEqual({ code: 0, printed: '', complaints: [] });
    expect(await consume('avro', 3, '--schema-registry', registry.url)).toBe(
      '{"id":9007199254740993,"total":1.5,"note":null,"raw":""}\n{"id":9007199254740993,"total":1.0,"note":{"string":"a"},"raw":"ÿ"}\n{"id":2,"total":0.5,"note":{"string":"bare"},"raw":""}\n',
    );
  });

  test("take the names and properties of Confluent's tools", async () => {
    const properties = (...pairs: string[]) => pairs.flatMap((pair) => ['--property', pair]);
    await produce(
      'confluent',
      [
        '--line-reader',
        'io.confluent.kafka.formatter.AvroMessageReader',
        ...properties(`schema.registry.url=${registry.url}`, `value.schema=${order}`),
      ],
      '{"id":1,"total":2,"note":null,"raw":""}\n',
    );
    const formatter = ['--formatter', 'io.confluent.kafka.formatter.AvroMessageFormatter'];
    expect(await consume('confluent', 1, ...formatter, ...properties(`schema.registry.url=${registry.url}`))).toBe(
      '{"id":1,"total":2.0,"note":null,"raw":""}\n',
    );
  });

  test.each([
    ['json', 'order.json', '{"id":1,"more":[true]}', '{"id":1,"more":[true]}'],
    ['protobuf', 'order.proto', '{"id":"7"}', '{"id":"7","customerName":""}'],
  ])('write and print %s', async (format, schema, line, printed) => {
    const flags = ['--schema-registry', registry.url, '--value-format', format, '--value-schema', schema];
    expect((await produce(`in-${format}`, flags, `${line}\n`)).complaints).toEqual([]);
    // The second record uses the registered schema.
    expect((await produce(`in-${format}`, ['--schema-registry', registry.url], `${line}\n`)).complaints).toEqual([]);
    expect(await consume(`in-${format}`, 2, '--schema-registry', registry.url)).toBe(`${printed}\n${printed}\n`);
  });

  test('print text that was written without a schema, unless a format is required', async () => {
    await produce('plain', ['--reader-property', 'parse.key=true'], 'k\thello\n');
    expect(await consume('plain', 1, '--schema-registry', registry.url, '--formatter-property', 'print.key=true')).toBe('k\thello\n');
    const args = ['console-consumer', '--topic', 'plain', '--from-beginning', '--schema-registry', registry.url, '--value-format', 'avro'];
    expect((await tool(args)).complaints).toContain('offset 0 of plain-0: the value was not written with a schema');
  });

  test('print one JSON object per record with --json', async () => {
    await produce('avro-json', ['--schema-registry', registry.url, '--value-schema', 'order.avsc'], '{"id":1,"total":2}\n');
    const [line = ''] = (await consume('avro-json', 1, '--schema-registry', registry.url, '--json')).split('\n');
    expect(JSON.parse(line)).toMatchObject({
      topic: 'avro-json',
      offset: 0,
      headers: [],
      key: null,
      value: { id: 1, total: 2, note: null },
    });
  });

  test('refuse values that do not fit the schema, and a topic without one', async () => {
    const flags = ['--schema-registry', registry.url];
    const wrong = await produce('refused', [...flags, '--value-schema', 'order.avsc'], '{"id":1,"totl":2}\n');
    expect(wrong).toMatchObject({ code: 1, complaints: ['line 1: com.acme.Order has no field totl: it has id, total, note, raw'] });
    expect((await produce('unknown', flags, 'x\n')).complaints[0]).toMatch(/^Subject 'unknown-value' not found.*Register a schema first/);
    expect(await new SchemaRegistryClient({ urls: registry.url }).subjects({ prefix: 'unknown' })).toEqual([]);
  });
});
