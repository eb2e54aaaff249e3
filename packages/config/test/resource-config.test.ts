import { describe, expect, test } from 'vitest';
import {
  checkClientMetricsOverrides,
  checkGroupOverrides,
  checkTopicOverrides,
  describeBroker,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  groupConfig,
  loadBrokerConfig,
  problemMessage,
  topicConfig,
  withDynamicSettings,
} from '@millrace/config';

const broker = (extra: Record<string, string> = {}) =>
  loadBrokerConfig({
    properties: {
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.quorum.bootstrap.servers': 'localhost:9093',
      listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
      'controller.listener.names': 'CONTROLLER',
      ...extra,
    },
  }).config;
const topicEntry = (name: string, overrides: Record<string, string>, config = broker()) =>
  describeTopic(overrides, config).find((entry) => entry.name === name);

describe('settings of a topic', () => {
  test("use the topic's value, then the broker settings in their order, then the default", () => {
    expect(topicConfig({}, broker()).long('retention.ms')).toBe(604_800_000);
    expect(topicConfig({}, broker({ 'log.retention.hours': '1' })).long('retention.ms')).toBe(3_600_000);
    expect(topicConfig({}, broker({ 'log.retention.hours': '1', 'log.retention.minutes': '2' })).long('retention.ms')).toBe(120_000);
    expect(topicConfig({}, broker({ 'log.retention.hours': '1', 'log.retention.ms': '3' })).long('retention.ms')).toBe(3);
    expect(topicConfig({ 'retention.ms': '-1' }, broker({ 'log.retention.ms': '3' })).long('retention.ms')).toBe(-1);
    expect(topicConfig({}, broker({ 'log.retention.hours': '-1' })).long('retention.ms')).toBe(-1);
    expect(topicConfig({}, broker({ 'log.flush.scheduler.interval.ms': '50' })).long('flush.ms')).toBe(50);
    expect(topicConfig({}, broker()).text('flush.messages')).toBe('9223372036854775807');
  });

  test('follow dynamic broker settings', () => {
    const { config, problems } = withDynamicSettings(
      broker({ 'log.retention.hours': '1' }),
      new Map([['log.segment.bytes', '2097152']]),
      new Map([
        ['log.retention.ms', '9'],
        ['log.segment.bytes', '3145728'],
      ]),
    );
    expect(problems).toEqual([]);
    expect(topicConfig({}, config).long('retention.ms')).toBe(9);
    expect(topicConfig({}, config).int('segment.bytes')).toBe(2_097_152);
    expect(topicEntry('segment.bytes', { 'segment.bytes': '4194304' }, config)?.synonyms).toEqual([
      { name: 'segment.bytes', value: '4194304', source: 'DYNAMIC_TOPIC_CONFIG' },
      { name: 'log.segment.bytes', value: '2097152', source: 'DYNAMIC_BROKER_CONFIG' },
      { name: 'log.segment.bytes', value: '3145728', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' },
      { name: 'log.segment.bytes', value: '1073741824', source: 'DEFAULT_CONFIG' },
    ]);
    expect(describeClusterDefaults(config)).toMatchObject([
      { name: 'log.retention.ms', value: '9', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' },
      { name: 'log.segment.bytes' },
    ]);
  });

  test('are described with their source', () => {
    expect(topicEntry('max.message.bytes', {}, broker({ 'message.max.bytes': '2000' }))).toMatchObject({
      value: '2000',
      source: 'STATIC_BROKER_CONFIG',
      readOnly: false,
      isSensitive: false,
      typeCode: 3,
    });
    // Kafka returns only synonyms from the setting's own name on.
    expect(topicEntry('retention.ms', {}, broker({ 'log.retention.hours': '2' }))).toMatchObject({
      value: '7200000',
      source: 'DEFAULT_CONFIG',
      synonyms: [],
    });
    expect(describeTopic({}, broker()).map((entry) => entry.name)).not.toContain('internal.segment.bytes');
  });

  test.each([
    [{ 'no.such': '1' }, 'Unknown topic config name: no.such'],
    [{ 'retention.ms': 'x' }, 'Invalid value x for configuration retention.ms: Not a number of type LONG'],
    [{ 'segment.bytes': '1024' }, 'Invalid value 1024 for configuration segment.bytes: Value must be at least 1048576'],
    [{ 'cleanup.policy': 'shred' }, 'Invalid value shred for configuration cleanup.policy: String must be one of: compact, delete'],
    [
      { 'min.compaction.lag.ms': '2', 'max.compaction.lag.ms': '1' },
      'conflict topic config setting min.compaction.lag.ms (2) > max.compaction.lag.ms (1)',
    ],
  ])('refuse %j', (overrides, message) =>
    expect(checkTopicOverrides(overrides as Record<string, string>, broker()).map(problemMessage)).toEqual([message]),
  );

  test('accept valid values', () =>
    expect(checkTopicOverrides({ 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' }, broker())).toEqual([]));
});

describe('settings of brokers and groups', () => {
  test('hide passwords and the values of unknown settings', () => {
    const entries = new Map(describeBroker(broker({ 'ssl.key.password': 'secret', 'my.own': 'x' })).map((entry) => [entry.name, entry]));
    expect(entries.get('ssl.key.password')).toMatchObject({
      value: null,
      isSensitive: true,
      synonyms: [{ value: null, source: 'STATIC_BROKER_CONFIG' }],
    });
    expect(entries.get('my.own')).toMatchObject({ value: null, isSensitive: true, readOnly: true, typeCode: 0 });
    expect(entries.get('num.partitions')).toMatchObject({ value: '1', readOnly: true, source: 'DEFAULT_CONFIG' });
    expect(entries.get('message.max.bytes')).toMatchObject({ readOnly: false });
    expect(entries.get('log.retention.hours')?.synonyms).toEqual([{ name: 'log.retention.hours', value: '168', source: 'DEFAULT_CONFIG' }]);
  });

  test.each([
    ['listener.name.internal.ssl.keystore.location', '/new.pem'],
    ['listener.name.internal.sasl.enabled.mechanisms', 'PLAIN'],
    ['listener.name.internal.ssl.keystore.password', null],
    ['listener.name.internal.plain.sasl.jaas.config', null],
    ['listener.name.internal.ssl.unknown', null],
  ])('include the dynamic setting %s of a listener', (name, value) => {
    const { config } = withDynamicSettings(broker(), new Map([[name, value ?? 'secret']]), new Map());
    const source = 'DYNAMIC_BROKER_CONFIG';
    expect(describeBroker(config).filter((entry) => entry.name === name)).toMatchObject([
      { value, source, isSensitive: value === null, synonyms: [{ name, value, source }] },
    ]);
  });

  test('include the throttles of replication that are set', () => {
    const rate = 'leader.replication.throttled.rate';
    expect(describeBroker(broker()).filter(({ name }) => name === rate)).toEqual([]);
    const { config } = withDynamicSettings(broker(), new Map([[rate, '1000']]), new Map([[rate, '2000']]));
    const synonyms = [
      { name: rate, value: '1000', source: 'DYNAMIC_BROKER_CONFIG' },
      { name: rate, value: '2000', source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' },
    ];
    const common = { readOnly: false, isSensitive: false, typeCode: 5 };
    expect(describeBroker(config).filter(({ name }) => name === rate)).toMatchObject([{ value: '1000', synonyms, ...common }]);
    expect(describeClusterDefaults(config)).toMatchObject([{ name: rate, value: '2000', synonyms: synonyms.slice(1), ...common }]);
  });

  test("use the broker's values for a group", () => {
    const config = broker({ 'group.consumer.session.timeout.ms': '50000' });
    expect(groupConfig({}, config).int('consumer.session.timeout.ms')).toBe(50_000);
    expect(
      describeGroup({ 'consumer.session.timeout.ms': '46000' }, config).find((entry) => entry.name === 'consumer.session.timeout.ms'),
    ).toMatchObject({ value: '46000', source: 'GROUP_CONFIG' });
    expect(checkGroupOverrides({ x: '1' }, config).map(problemMessage)).toEqual(['Unknown group config name: x']);
    const deadLetters = (topic: string) => checkGroupOverrides({ 'errors.deadletterqueue.topic.name': topic }, config).map(problemMessage);
    expect(deadLetters('dlq.x')).toEqual([]);
    expect(deadLetters('__x')).toEqual(["errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'"]);
  });

  test("limit group settings to the broker's range", () => {
    const config = broker({
      'group.consumer.min.session.timeout.ms': '10',
      'group.consumer.session.timeout.ms': '500',
      'group.consumer.max.session.timeout.ms': '1000',
    });
    const check = (value: string) => checkGroupOverrides({ 'consumer.session.timeout.ms': value }, config).map(problemMessage);
    expect([check('9'), check('10'), check('1000')]).toEqual([
      ['consumer.session.timeout.ms must be in the range 10 to 1000 inclusive.'],
      [],
      [],
    ]);
    const checkStreams = (name: string, value: string) => checkGroupOverrides({ [name]: value }, config).map(problemMessage);
    expect(checkStreams('streams.num.standby.replicas', '2')).toEqual([]);
    expect(checkStreams('streams.num.standby.replicas', '3')).toEqual(['streams.num.standby.replicas must be less than or equal to 2']);
    expect(checkStreams('streams.task.offset.interval.ms', '9')).toEqual([
      'streams.task.offset.interval.ms must be greater than or equal to 15000',
    ]);
    expect(checkStreams('streams.assignor.name', 'x')).toEqual([
      "streams.assignor.name 'x' is not a registered task assignor. Registered assignors are: [sticky].",
    ]);
  });

  test('check subscriptions to client metrics', () => {
    const check = (overrides: Record<string, string>) => checkClientMetricsOverrides(overrides).map(problemMessage);
    expect(check({ 'interval.ms': '100', match: 'client_id=a.*, client_source_port=1', metrics: '' })).toEqual([]);
    expect(check({ 'interval.ms': '99' })).toEqual(['Invalid value 99 for interval.ms, interval must be between 100 and 3600000 (1 hour)']);
    expect(check({ match: 'client_id=a,colour=red' })).toEqual(['Illegal client matching pattern: colour=red']);
    expect(check({ match: 'client_id' })).toEqual(['Illegal client matching pattern: client_id']);
    expect(check({ x: '1' })).toEqual(['Unknown client metrics configuration: x']);
  });

  test('refuse a tiered topic on a broker without tiered storage', () => {
    expect(checkTopicOverrides({ 'remote.storage.enable': 'true' }, broker({})).map(problemMessage)).toEqual([
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.',
    ]);
  });

  test.each<[Record<string, string>, string | null]>([
    [{ 'local.retention.ms': '1000', 'local.retention.bytes': '-1', 'remote.copy.lag.ms': '1000' }, null],
    [{ 'cleanup.policy': '' }, null],
    [{ 'cleanup.policy': 'compact,delete' }, 'only supports topics with cleanup.policy=delete'],
    [
      { 'retention.ms': '5', 'local.retention.ms': '6' },
      'Invalid value 6 for configuration local.retention.ms: Value must not be more than retention.ms property value: 5',
    ],
    [{ 'retention.bytes': '5', 'local.retention.bytes': '-1' }, 'Value must not be -1 as retention.bytes value is set as 5.'],
    [{ 'retention.bytes': '5', 'remote.copy.lag.bytes': '6' }, 'Value must not exceed local.retention.bytes (effective value: 5)'],
    [{ 'remote.log.copy.disable': 'true', 'local.retention.ms': '5' }, 'the `local.retention.ms` and `retention.ms` must be set to the'],
    [{ 'remote.storage.enable': 'false' }, 'It is invalid to disable remote storage without deleting remote data.'],
    [{ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }, null],
  ])('check the change of a tiered topic to %j', (overrides, message) => {
    const before = { 'remote.storage.enable': 'true' };
    const problems = checkTopicOverrides({ ...before, ...overrides }, broker({ 'remote.log.storage.system.enable': 'true' }), before);
    expect(problems.map(problemMessage)).toEqual(message === null ? [] : [expect.stringContaining(message)]);
  });

  test('return node.id as broker.id', () => {
    const entry = describeBroker(broker({ 'node.id': '7' })).find(({ name }) => name === 'broker.id');
    expect(entry).toMatchObject({
      value: '7',
      source: 'STATIC_BROKER_CONFIG',
      synonyms: [
        { name: 'broker.id', value: '7' },
        { value: '-1', source: 'DEFAULT_CONFIG' },
      ],
    });
  });
});

test.each([
  [{}, 25_000],
  [{ 'group.share.partition.max.record.locks': '2000' }, 2_000],
  [{ 'group.share.max.partition.max.record.locks': '4000' }, 4_000],
  [{ 'group.share.min.partition.max.record.locks': '2000' }, 25_000],
])('a share group on a broker with %j may have %i locks', (properties, locks) => {
  expect(groupConfig({}, broker(properties)).int('share.partition.max.record.locks')).toBe(locks);
});

test("refuses a group's setting among those of a node, except for a variable that an application may use", () => {
  const refused = (sources: Parameters<typeof loadBrokerConfig>[0]): string[] =>
    loadBrokerConfig(sources).errors.flatMap(({ name, reason }) => (reason.includes('is a setting of a group') ? name : []));
  const text = 'share.auto.offset.reset=latest\nconsumer.session.timeout.ms=50000\ngroup.share.delivery.count.limit=3';
  expect(refused({ text })).toEqual(['share.auto.offset.reset', 'consumer.session.timeout.ms']);
  const environment = { KAFKA_SHARE_AUTO_OFFSET_RESET: 'latest', KAFKA_CONSUMER_SESSION_TIMEOUT_MS: '50000' };
  expect(refused({ environment })).toEqual(['share.auto.offset.reset']);
});
