import { describe, expect, test } from 'vitest';
import { avroSerializer, jsonSerializer, protobufSerializer } from '@millrace/serde';
import { SchemaValidator } from '@millrace/serde/internal/validation';
import { FakeRegistry } from './fake-registry.js';

const AVRO = '{"type":"record","name":"a.R","fields":[{"name":"x","type":"int"},{"name":"s","type":"string"}]}';

function setUp() {
  const registry = new FakeRegistry();
  let nowMs = 0;
  const clock = { now: () => nowMs, monotonic: () => nowMs };
  const warnings: string[] = [];
  const onWarning = (message: string) => warnings.push(message);
  const validator = new SchemaValidator({ registry: registry.client({ clock, maxRetries: 0 }), clock, onWarning });
  /** Checks again after the registry has responded. */
  const check = async (
    topic: string,
    bytes: ArrayLike<number>,
    headers: { key: string; value: Uint8Array | null }[] = [],
    strategy?: string,
  ) => {
    const once = () => {
      const result = validator.check(topic, 'value', Uint8Array.from(bytes), headers, strategy);
      return typeof result === 'object' ? (result?.problem ?? null) : result;
    };
    const first = once();
    if (first !== 'later') return first;
    await new Promise((resolve) => setImmediate(resolve));
    return once();
  };
  return { registry, client: registry.client(), check, validator, warnings, wait: (ms: number) => (nowMs += ms) };
}

describe('record validation', () => {
  test('accepts what the serializers write', async () => {
    const { client, check } = setUp();
    const headers: [string, Uint8Array | string | null][] = [];
    const guid = () => headers.map(([key, value]) => ({ key, value: value as Uint8Array }));
    expect(await check('a', await avroSerializer<unknown>({ registry: client, schema: AVRO }).serialize('a', { x: 1, s: 'y' }))).toBeNull();
    expect(
      await check(
        'a',
        await avroSerializer<unknown>({ registry: client, schema: AVRO, idIn: 'header' }).serialize('a', { x: 1, s: 'y' }, headers),
        guid(),
      ),
    ).toBeNull();
    expect(
      await check('j', await jsonSerializer<unknown>({ registry: client, schema: '{"type":"object"}' }).serialize('j', {})),
    ).toBeNull();
    const schema = 'syntax = "proto3"; message A { int32 x = 1; } message B { string y = 1; }';
    const proto = { registry: client, schema, messageName: 'B' };
    expect(await check('p', await protobufSerializer<object>(proto).serialize('p', { y: 'hi' }))).toBeNull();
    headers.length = 0;
    expect(
      await check('p', await protobufSerializer<object>({ ...proto, idIn: 'header' }).serialize('p', { y: 'hi' }, headers), guid()),
    ).toBeNull();
  });

  test.each([
    [[1, 2, 3], 'the value does not begin with a schema ID'],
    [[], 'the value does not begin with a schema ID'],
    [[0, 0, 0, 0, 9], 'the value is rejected: the registry has no schema 9'],
    [[0, 0, 0, 0, 2], 'the value is rejected: schema 2 is not registered under subject t-value'],
    [[0, 0, 0, 0, 1, 2], 'the value does not match schema 1: the data ends too early at $.s'],
    [[0, 0, 0, 0, 1, 2, 0, 7], 'the value does not match schema 1:'],
  ])('refuses %j', async (bytes, problem) => {
    const { registry, check } = setUp();
    registry.register('t-value', { schema: AVRO });
    registry.register('other-value', { schema: '"string"' });
    expect(await check('t', bytes)).toContain(problem);
  });

  test("supports the subject name strategies by the names of Confluent's classes", async () => {
    const { registry, check } = setUp();
    registry.register('a.R', { schema: AVRO });
    const bytes = [0, 0, 0, 0, 1, 2, 0];
    expect(await check('t', bytes, [], 'io.confluent.kafka.serializers.subject.RecordNameStrategy')).toBeNull();
    expect(await check('t', bytes, [], 'TopicRecordNameStrategy')).toBe(
      'the value is rejected: schema 1 is not registered under subject t-a.R',
    );
    expect(await check('t', bytes, [], 'MyStrategy')).toContain('unknown subject name strategy MyStrategy');
  });

  test('warns once a minute while the registry refuses its requests', async () => {
    const { registry, check, warnings, wait } = setUp();
    const counts = [];
    for (let attempt = 0; attempt < 3; attempt++) {
      registry.failures.push({ status: 401, body: '{"error_code":401,"message":"Unauthorized"}' });
      expect(await check('t', [0, 0, 0, 0, 1])).toBe('later');
      counts.push(warnings.length);
      wait(30_000);
    }
    expect(counts).toEqual([1, 1, 2]);
    expect(warnings[0]).toMatch(/^cannot validate records of topic t with schema 1, so producers retry: .*Unauthorized/);
  });

  test('sends one request, and another one some time after a rejection or failure', async () => {
    const { registry, check, validator, wait } = setUp();
    expect(await check('t', [0, 0, 0, 0, 1, 2, 0])).toBe('the value is rejected: the registry has no schema 1');
    registry.register('t-value', { schema: AVRO });
    expect(await check('t', [0, 0, 0, 0, 1, 2, 0])).toBe('the value is rejected: the registry has no schema 1');
    wait(10_000);
    expect(await check('t', [0, 0, 0, 0, 1, 2, 0])).toBeNull();
    const before = registry.requests.length;
    for (let i = 0; i < 100; i++) expect(validator.check('t', 'value', Uint8Array.of(0, 0, 0, 0, 1, 2, 0), [])).toBeNull();
    expect(registry.requests).toHaveLength(before);
    registry.failures.push({ status: 503, body: '' });
    expect(await check('u', [0, 0, 0, 0, 1])).toBe('later');
    expect(await check('u', [0, 0, 0, 0, 1])).toBe('later');
    wait(1_000);
    expect(await check('u', [0, 0, 0, 0, 1])).toBe('the value is rejected: schema 1 is not registered under subject u-value');
  });
});
