/** APIs that read and change settings. */
import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@millrace/protocol';
import { alterConfigs, describeConfigs, incrementalAlterConfigs, listConfigResources } from '../apis.js';
import { batch, valuesIn, withBroker, type Story } from '../story.js';

const TOPIC = 2;
const BROKER = 4;
const BROKER_LOGGER = 8;
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3] as const;
const { INVALID_CONFIG, INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

async function see(story: Story, resourceType: number, resourceName: string, key: string) {
  const resources = [{ resourceType, resourceName, configurationKeys: [key] }];
  const { results } = await story.request(describeConfigs, { resources, includeSynonyms: true, includeDocumentation: false });
  const found = results[0]!.configs[0];
  return found === undefined
    ? null
    : { value: found.value, source: found.configSource, synonyms: found.synonyms.map(({ name, value, source }) => [name, value, source]) };
}

async function change(
  story: Story,
  resourceType: number,
  resourceName: string,
  configs: [string, number, string | null][],
  validateOnly = false,
) {
  const resource = {
    resourceType,
    resourceName,
    configs: configs.map(([name, configOperation, value]) => ({ name, configOperation, value })),
  };
  const { responses } = await story.request(incrementalAlterConfigs, { resources: [resource], validateOnly });
  return responses[0]!.errorCode;
}

describe('DescribeConfigs', () => {
  test('returns value, source and synonyms of topic settings', () =>
    withBroker({ 'log.index.interval.bytes': '5000' }, async (story) => {
      await story.createTopic('t', { 'segment.bytes': '2000000' });
      expect(await see(story, TOPIC, 't', 'segment.bytes')).toEqual({
        value: '2000000',
        source: 1,
        synonyms: [
          ['segment.bytes', '2000000', 1],
          ['log.segment.bytes', '1073741824', 5],
        ],
      });
      expect(await see(story, TOPIC, 't', 'index.interval.bytes')).toMatchObject({ value: '5000', source: 4 });
      expect(await see(story, TOPIC, 't', 'cleanup.policy')).toMatchObject({ value: 'delete', source: 5 });
    }));

  test('returns every setting if no key is given, with documentation on request', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const ask = async (configurationKeys: string[] | null, includeDocumentation: boolean) => {
        const resources = [{ resourceType: TOPIC, resourceName: 't', configurationKeys }];
        return (await story.request(describeConfigs, { resources, includeSynonyms: false, includeDocumentation })).results[0]!.configs;
      };
      const all = await ask(null, true);
      expect(all.length).toBe(37);
      expect(all.every(({ documentation }) => (documentation ?? '').length > 10)).toBe(true);
      expect((await ask([], false)).length).toBe(37);
      expect((await ask(['retention.ms', 'nonsense'], false)).map(({ name, documentation }) => [name, documentation])).toEqual([
        ['retention.ms', null],
      ]);
    }));

  test('refuses other brokers and unknown topics', () =>
    withBroker({}, async (story) => {
      const errorOf = async (resourceType: number, resourceName: string) => {
        const resources = [{ resourceType, resourceName, configurationKeys: null }];
        return (await story.request(describeConfigs, { resources, includeSynonyms: false })).results[0]!.errorCode;
      };
      expect(await errorOf(BROKER, '1')).toBe(0);
      expect(await errorOf(BROKER, '')).toBe(0);
      expect(await errorOf(BROKER, '2')).toBe(INVALID_REQUEST);
      expect(await errorOf(TOPIC, 'none')).toBe(UNKNOWN_TOPIC_OR_PARTITION);
      expect(await errorOf(TOPIC, 'bad name')).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
      expect(await errorOf(99, 'x')).toBe(INVALID_REQUEST);
    }));
});

describe('IncrementalAlterConfigs', () => {
  test("appends to the broker's value if the topic has none of its own", () =>
    withBroker({ 'log.cleanup.policy': 'compact' }, async (story) => {
      await story.createTopic('t');
      expect(await change(story, TOPIC, 't', [['cleanup.policy', APPEND, 'delete']])).toBe(0);
      expect((await see(story, TOPIC, 't', 'cleanup.policy'))!.value).toBe('compact,delete');
    }));

  test('sets, deletes, appends and subtracts', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const policy = async () => (await see(story, TOPIC, 't', 'cleanup.policy'))!.value;
      expect(await change(story, TOPIC, 't', [['cleanup.policy', APPEND, 'compact']])).toBe(0);
      expect(await policy()).toBe('delete,compact');
      expect(await change(story, TOPIC, 't', [['cleanup.policy', APPEND, 'compact']])).toBe(0);
      expect(await policy()).toBe('delete,compact');
      expect(await change(story, TOPIC, 't', [['cleanup.policy', SUBTRACT, 'delete']])).toBe(0);
      expect(await policy()).toBe('compact');
      expect(await story.produceTo('t', 0, batch(['no key']))).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD });
      expect(await change(story, TOPIC, 't', [['cleanup.policy', DELETE, null]])).toBe(0);
      expect(await policy()).toBe('delete');
      expect(await story.produceTo('t', 0, batch(['no key']))).toMatchObject({ errorCode: 0 });
    }));

  test('refuses invalid settings, and changes nothing then', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(
        await change(story, TOPIC, 't', [
          ['retention.ms', SET, '5'],
          ['segment.ms', SET, 'x'],
        ]),
      ).toBe(INVALID_CONFIG);
      expect(await change(story, TOPIC, 't', [['nonsense', SET, '5']])).toBe(INVALID_CONFIG);
      expect(await change(story, TOPIC, 't', [['retention.ms', APPEND, '5']])).toBe(INVALID_CONFIG);
      expect(await change(story, TOPIC, 't', [['retention.ms', SET, null]])).toBe(INVALID_REQUEST);
      expect(await change(story, TOPIC, 't', [['retention.ms', 9, '5']])).toBe(INVALID_REQUEST);
      expect(
        await change(story, TOPIC, 't', [
          ['retention.ms', SET, '1'],
          ['retention.ms', SET, '2'],
        ]),
      ).toBe(INVALID_REQUEST);
      expect(await change(story, TOPIC, 'none', [['retention.ms', SET, '5']])).toBe(UNKNOWN_TOPIC_OR_PARTITION);
      expect(await change(story, TOPIC, 't', [['retention.ms', SET, '5']], true)).toBe(0);
      expect(await see(story, TOPIC, 't', 'retention.ms')).toMatchObject({ value: '604800000', source: 5 });
    }));

  test('refuses a subscription to client metrics whose pattern is not a regular expression', () =>
    withBroker({}, async (story) => {
      expect(await change(story, 16, 'm', [['match', SET, 'client_id=a.*,client_software_name=(']])).toBe(INVALID_CONFIG);
      expect(await change(story, 16, 'm', [['match', SET, 'client_id=(a|b).*']])).toBe(0);
    }));

  test('changes one or all brokers, and topics that inherit from them', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await change(story, BROKER, '', [['log.retention.ms', SET, '6000000']])).toBe(0);
      expect(await see(story, TOPIC, 't', 'retention.ms')).toMatchObject({ value: '6000000', source: 3 });
      expect(await change(story, BROKER, '1', [['log.retention.ms', SET, '5000000']])).toBe(0);
      expect(await see(story, BROKER, '1', 'log.retention.ms')).toMatchObject({ value: '5000000', source: 2 });
      expect(await see(story, BROKER, '', 'log.retention.ms')).toMatchObject({ value: '6000000', source: 3 });
      expect(story.node.node.logs.get('t', 0)!.config.retentionMs).toBe(5_000_000);
      await story.restart();
      expect(story.node.node.logs.get('t', 0)!.config.retentionMs).toBe(5_000_000);
      expect(await change(story, BROKER, '1', [['log.retention.ms', DELETE, null]])).toBe(0);
      expect(story.node.node.logs.get('t', 0)!.config.retentionMs).toBe(6_000_000);
      expect(await change(story, BROKER, '1', [['num.partitions', SET, '5']])).toBe(INVALID_REQUEST);
      expect(await change(story, BROKER, '1', [['message.max.bytes', SET, '-3']])).toBe(INVALID_REQUEST);
    }));
});

describe('AlterConfigs', () => {
  test('replaces all settings of a topic', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'retention.ms': '5' });
      const ask = async (configs: { name: string; value: string | null }[]) => {
        const { responses } = await story.request(alterConfigs, {
          resources: [{ resourceType: TOPIC, resourceName: 't', configs }],
          validateOnly: false,
        });
        return responses[0]!.errorCode;
      };
      expect(await ask([{ name: 'segment.bytes', value: '2000000' }])).toBe(0);
      expect(await see(story, TOPIC, 't', 'retention.ms')).toMatchObject({ source: 5 });
      expect(await see(story, TOPIC, 't', 'segment.bytes')).toMatchObject({ value: '2000000', source: 1 });
      expect(await ask([{ name: 'segment.bytes', value: null }])).toBe(INVALID_REQUEST);
    }));
});

describe('ListConfigResources', () => {
  test('lists topics, brokers and other resources by type', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await change(story, 32, 'g', [['consumer.session.timeout.ms', SET, '46000']]);
      await change(story, 16, 'm', [['interval.ms', SET, '1000']]);
      const ask = async (resourceTypes: number[], version = 1) => {
        const response = await story.request(listConfigResources, version === 0 ? {} : { resourceTypes }, version);
        return [
          response.errorCode,
          response.configResources.map(({ resourceName, resourceType }) => `${resourceType} ${resourceName}`).toSorted(),
        ];
      };
      expect(await ask([], 0)).toEqual([0, ['16 m']]);
      expect(await ask([])).toEqual([0, ['16 m', '2 t', '32 g', '4 1', '8 1']]);
      expect(await ask([2, 32])).toEqual([0, ['2 t', '32 g']]);
      expect(await ask([99])).toEqual([ErrorCode.UNSUPPORTED_VERSION, []]);
    }));
});

test.each([
  ['gzip', '1', '9'],
  ['lz4', '9', '17'],
  ['lz4', '1', '12'],
  ['zstd', '-50', '9'],
])('a topic with compression.type=%s is larger at level %s than at %s', (codec, fast, small) =>
  withBroker({ 'compression.type': codec, [`compression.${codec}.level`]: fast }, async (story) => {
    await story.createTopic('fast');
    await story.createTopic('small', { [`compression.${codec}.level`]: small });
    const values = Array.from({ length: 2000 }, (_, index) => `{"user":"u${(index * index) % 97}","page":"/p/${(index * 7) % 31}"}`);
    const sizes = [];
    for (const topic of ['fast', 'small']) {
      await story.produceTo(topic, 0, batch(values));
      const { records } = await story.fetchFrom(topic, 0, 0);
      expect(valuesIn(records)).toEqual(values.map((value, offset) => `${offset}:${value}`));
      sizes.push(records!.length);
    }
    expect(sizes[1]).toBeLessThan(sizes[0]!);
  }),
);

describe('log levels', () => {
  const AUDIT = 'kafka.authorizer.logger';
  const levelOf = async (story: Story, name: string) => (await see(story, BROKER_LOGGER, '1', name))?.value;

  test('change what the node logs until it stops', () =>
    withBroker({}, async (story) => {
      const isLogged = (level: 'debug' | 'warn', name: string): boolean => {
        const text = `probe ${story.host.logger.lines.length}`;
        story.node.node.logLevels.logger(name)[level](text);
        return story.host.logger.lines.some((line) => line.includes(text));
      };
      const atStart = await levelOf(story, 'root');
      expect(await change(story, BROKER_LOGGER, '1', [['root', SET, 'ERROR']], true)).toBe(0);
      expect(await see(story, BROKER_LOGGER, '1', 'root')).toEqual({ value: atStart, source: 6, synonyms: [] });
      expect(await change(story, BROKER_LOGGER, '1', [['root', SET, 'ERROR']])).toBe(0);
      expect([await levelOf(story, AUDIT), story.node.node.platform.logger.level, isLogged('warn', 'root')]).toEqual([
        'ERROR',
        'error',
        false,
      ]);
      await change(story, BROKER_LOGGER, '1', [[AUDIT, SET, 'TRACE']]);
      expect([await levelOf(story, AUDIT), isLogged('debug', AUDIT), isLogged('debug', 'root')]).toEqual(['TRACE', true, false]);
      await change(story, BROKER_LOGGER, '1', [[AUDIT, DELETE, null]]);
      expect(await levelOf(story, AUDIT)).toBe('ERROR');
      await story.restart();
      expect(await levelOf(story, 'root')).toBe(atStart);
    }));

  test('inherit along the names of Kafka, and each logger has its own lines', () =>
    withBroker({}, async (story) => {
      const linesOf = async (topic: string): Promise<string[]> => {
        const { lines } = story.host.logger;
        const count = lines.length;
        await story.createTopic(topic);
        return lines.slice(count);
      };
      expect(await change(story, BROKER_LOGGER, '1', [['kafka', SET, 'ERROR']])).toBe(0);
      expect([await levelOf(story, 'kafka.server.ReplicaManager'), await levelOf(story, 'state.change.logger')]).toEqual([
        'ERROR',
        'DEBUG',
      ]);
      expect(await linesOf('a')).toContainEqual(expect.stringContaining('topic=a'));
      await change(story, BROKER_LOGGER, '1', [['state.change.logger', SET, 'ERROR']]);
      expect(await linesOf('b')).toEqual([]);
      await change(story, BROKER_LOGGER, '1', [['kafka.request.logger', SET, 'DEBUG']]);
      expect(await linesOf('c')).toContainEqual(expect.stringContaining('completed request (api=CreateTopics'));
    }));

  test('stay as they are if one change of the resource is invalid', () =>
    withBroker({}, async (story) => {
      const refused: [string, [string, number, string | null], number][] = [
        ['1', ['kafka.nope', SET, 'INFO'], INVALID_CONFIG],
        ['1', ['root', SET, 'info'], INVALID_CONFIG],
        ['1', ['root', SET, null], INVALID_CONFIG],
        ['1', ['root', DELETE, null], INVALID_REQUEST],
        ['1', ['root', APPEND, 'INFO'], INVALID_REQUEST],
        ['1', ['root', 77, 'INFO'], INVALID_REQUEST],
        ['2', ['root', SET, 'INFO'], INVALID_REQUEST],
        ['', ['root', SET, 'INFO'], INVALID_REQUEST],
      ];
      for (const [id, bad, errorCode] of refused)
        expect(await change(story, BROKER_LOGGER, id, [[AUDIT, SET, 'FATAL'], bad])).toBe(errorCode);
      expect(await levelOf(story, AUDIT)).not.toBe('FATAL');
      for (const id of ['', 'x', '2']) expect(await see(story, BROKER_LOGGER, id, 'root')).toBeNull();
    }));
});
