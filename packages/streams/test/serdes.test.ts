import { expect, test } from 'vitest';
import { json, StreamsBuilder, text, TopologyTestDriver } from '../src/index.js';

test('says that a serde is missing if a key is not text', () => {
  const builder = new StreamsBuilder();
  builder
    .stream<string, number>('in')
    .groupBy((_key, value) => value, {})
    .count({ store: 'counts' });
  expect(() => new TopologyTestDriver(builder.build()).createInputTopic('in').pipeInput('a', 1)).toThrow(
    'key of topic test-counts-repartition: expected a string, got a number. Without a serde, keys are text: pass { key: serde }',
  );
});

test('says that a serde is missing if a value is not JSON', () => {
  const builder = new StreamsBuilder();
  builder.stream('in').to('out');
  expect(() => new TopologyTestDriver(builder.build()).createInputTopic('in', { value: text() }).pipeInput('a', 'plain')).toThrow(
    /^value of topic in: cannot read 5 bytes: .* Without a serde, values are JSON: pass \{ value: serde \}/,
  );
});

test.each<[string, (builder: StreamsBuilder) => unknown]>([
  ['source KSTREAM-SOURCE-0000000000 (in): value', (builder) => builder.stream('in', { value: json as never })],
  ['sink KSTREAM-SINK-0000000001 (out): key', (builder) => builder.stream('in').to('out', { key: text().serializer as never })],
  [
    'store counts: value',
    (builder) =>
      builder
        .stream('in')
        .groupByKey()
        .count({ store: 'counts', value: 'long' as never }),
  ],
])('refuses what is not a serde: %s', (place, program) => {
  const builder = new StreamsBuilder();
  program(builder);
  expect(() => builder.build()).toThrow(`${place}: expected a serde`);
});

test('says that a value without a serde looks as if it had a schema', () => {
  const builder = new StreamsBuilder();
  builder.stream('in').to('out');
  const input = new TopologyTestDriver(builder.build()).createInputTopic('in', { value: text() });
  expect(() => input.pipeInput('a', '\0\0\0\0\x01avro')).toThrow('9 bytes begin with 0, as those with a schema in a registry do');
});

test('says that a deserializer alone is not enough', () => {
  const builder = new StreamsBuilder();
  builder.stream('in', { value: { deserializer: json().deserializer } as never });
  expect(() => builder.build()).toThrow('with both a serializer and a deserializer');
});

test.each<[string, (builder: StreamsBuilder, options: never) => unknown]>([
  ['stream', (builder, options) => builder.stream('in', options)],
  ['table', (builder, options) => builder.table('in', options)],
  ['to', (builder, options) => builder.stream('in').to('out', options)],
  ['repartition', (builder, options) => builder.stream('in').repartition(options)],
  ['groupBy', (builder, options) => builder.stream('in').groupBy((key) => key, options)],
  ['count', (builder, options) => builder.stream('in').groupByKey().count(options)],
  ['join', (builder, options) => builder.stream('in').join(builder.table('other'), (left: unknown) => left, options)],
  ['mapValues', (builder, options) => builder.table('in').mapValues((value) => value, options)],
])('%s refuses an unknown option', (_, program) => {
  expect(() => program(new StreamsBuilder(), { valueSerde: json() } as never)).toThrow(
    "unknown option 'valueSerde'. Did you mean 'value'?",
  );
});

test('refuses a serde of values for keys', () => {
  const builder = new StreamsBuilder();
  const { serializer, deserializer } = text();
  builder.stream('in', { key: { serializer: { part: 'value', serialize: serializer.serialize.bind(serializer) }, deserializer } });
  expect(() => builder.build()).toThrow("key: the serializer would use the subject of the values. Create it with part: 'key'");
});
