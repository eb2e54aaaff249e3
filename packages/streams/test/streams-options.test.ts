import { expect, test } from 'vitest';
import { KafkaStreams, StreamsBuilder, type StreamsOptions, type TopicPattern } from '../src/index.js';
import { endpointOf, streamsSettings } from '../src/runtime/streams-options.js';

function create(options: Partial<StreamsOptions>, input: string | TopicPattern = 'in'): KafkaStreams {
  const builder = new StreamsBuilder();
  builder.stream(input).to('out');
  return new KafkaStreams(builder.build(), { applicationId: 'app', bootstrapServers: 'localhost:1', groupProtocol: 'streams', ...options });
}

test.each<[Partial<StreamsOptions>, string]>([
  [{ groupProtocol: 'consumer' as never }, "expected 'classic' or 'streams'"],
  [{ numStandbyReplicas: 1 }, 'set streams.num.standby.replicas of the group'],
  [{ consumer: { sessionTimeoutMs: 9_000 } }, 'set streams.session.timeout.ms of the group'],
  [{ applicationServer: 'http://host:80' }, 'expected host:port'],
  [{ applicationServer: 'host:65536' }, 'expected host:port'],
])('a streams group refuses %j', (options, message) => {
  expect(() => create(options)).toThrow(message);
});

test('a streams group refuses a pattern', () => {
  expect(() => create({}, { pattern: /in.*/ })).toThrow('streams groups do not support patterns');
});

test('an application server can have an IPv6 address', () => {
  expect(endpointOf('[::1]:7070')).toEqual({ host: '::1', port: 7_070 });
});

test.each<[string, boolean, (builder: StreamsBuilder) => unknown]>([
  ['a sink', true, (builder) => builder.stream('in').to('out')],
  ['a repartition topic', true, (builder) => builder.stream('in').repartition()],
  ['a changelog', true, (builder) => builder.table('in', { store: 'rows' })],
  ['a store without a changelog', false, (builder) => builder.stream('in').groupByKey().count({ logging: false })],
  ['a global table', false, (builder) => builder.globalTable('in', { store: 'rows' })],
  ['only side effects', false, (builder) => builder.stream('in').foreach(() => {})],
])('a topology with %s is exactly-once by default: %s', (_title, isExactlyOnce, describe) => {
  const builder = new StreamsBuilder();
  describe(builder);
  const committed = { isolationLevel: 'read_committed' };
  expect(streamsSettings({ applicationId: 'app' }, builder.build())).toMatchObject({
    isExactlyOnce,
    consumer: committed,
    reader: committed,
  });
});

test.each<Partial<StreamsOptions>>([
  { consumer: { isolationLevel: 'read_uncommitted' } },
  { producer: { acks: 1 } },
  { producer: { enableIdempotence: false } },
])('%j needs at-least-once, and the error says so', (options) => {
  expect(() => create(options)).toThrow("set processingGuarantee: 'at_least_once'");
  expect(create({ ...options, processingGuarantee: 'at_least_once' }).state).toBe('CREATED');
});
