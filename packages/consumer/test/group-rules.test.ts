/** The checks with which a share worker fails before its broker would skip or discard a record. */
import { ErrorCode } from '@millrace/protocol';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { expect, test } from 'vitest';
import type { ShareConsumer, ShareConsumerOptions, ShareRunOptions } from '../src/index.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const [TOPIC, COPY, ENABLED] = ['topic.name', 'copy.record.enable', 'group.enable'].map((name) => `errors.deadletterqueue.${name}`);
const [RESET, ISOLATION, LIMIT] = ['share.auto.offset.reset', 'share.isolation.level', 'share.delivery.count.limit'];
const kafkaDefaults = {
  [TOPIC]: '',
  [COPY]: 'false',
  [RESET]: 'latest',
  [ISOLATION]: 'read_uncommitted',
  [LIMIT]: '5',
  'share.partition.max.record.locks': '2000',
};
const starting = { [RESET]: 'earliest', [ISOLATION]: 'read_committed' };
const keeping = { ...starting, [TOPIC]: 'dlq.g', [COPY]: 'true' };
const deadLetter = { topic: 'dead', producer: async () => {} };
const denied = { groupError: ErrorCode.GROUP_AUTHORIZATION_FAILED, topicError: ErrorCode.TOPIC_AUTHORIZATION_FAILED };

interface Foreign {
  settings?: Record<string, string>;
  /** Those that the broker is too old to know. */
  unknown?: string[];
  assumedConfigs?: ShareConsumerOptions['assumedConfigs'];
  groupError?: number;
  topicError?: number;
  isTopicEnabled?: boolean;
  shareVersion?: number;
  deliveryCount?: number;
}

/** It follows later changes of `foreign`. */
function foreignGroup(foreign: Foreign) {
  const group = new ScriptedShareGroup({ assumedConfigs: foreign.assumedConfigs }).offer([foreign.deliveryCount ?? 1]);
  group.rules = null;
  group.broker.features.set('share.version', foreign.shareVersion ?? 2);
  group.broker.handle(describeConfigsApi, ({ resources: [{ resourceType, resourceName }] }) => {
    const { settings = {}, unknown = [], groupError = 0, topicError = 0, isTopicEnabled = true } = foreign;
    const [errorCode, values] =
      resourceType === 32 ? [groupError, { ...kafkaDefaults, ...settings }] : [topicError, { [ENABLED]: String(isTopicEnabled) }];
    const plain = { readOnly: false, isSensitive: false, synonyms: [], documentation: null };
    const configs = Object.entries(errorCode === 0 ? values : {})
      .filter(([name]) => !unknown.includes(name))
      .map(([name, value]) => ({ ...plain, name, value, configSource: name in settings ? 8 : 5 }));
    return { throttleTimeMs: 0, results: [{ errorCode, errorMessage: null, resourceType, resourceName, configs }] };
  });
  return group;
}

function runOnce(worker: ShareConsumer, options: Partial<ShareRunOptions> = {}): Promise<void> {
  return worker.run({ ...options, eachMessage: () => void worker.stop() });
}

const readers = {
  run: runOnce,
  'run with deadLetter': (worker: ShareConsumer) => runOnce(worker, { deadLetter }),
  poll: (worker: ShareConsumer) => worker.poll({ timeoutMs: 10_000 }).then(() => worker.commit()),
};

test.each<[keyof typeof readers, Foreign, string]>([
  ['run', { settings: starting }, `has not set ${TOPIC}. Pass deadLetter`],
  ['run', { settings: { ...starting, [TOPIC]: 'dlq.g' } }, `has not set ${COPY}=true`],
  ['run', { settings: keeping, shareVersion: 1 }, 'share.version=2'],
  ['run', { settings: keeping, topicError: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }, 'topic dlq.g does not exist'],
  ['run', { settings: { ...keeping, [TOPIC]: 'dead' } }, 'topic dead does not begin with dlq.'],
  ['run', { settings: keeping, isTopicEnabled: false }, `topic dlq.g has not set ${ENABLED}=true`],
  ['run', { settings: keeping, topicError: denied.topicError }, `${ENABLED}=true of topic dlq.g cannot be read`],
  ['run', { ...denied, assumedConfigs: { ...starting, [LIMIT]: 5 } }, `${TOPIC} cannot be read`],
  ['run with deadLetter', {}, `--group g --add-config ${RESET}=earliest,${ISOLATION}=read_committed`],
  ['run with deadLetter', { settings: { [RESET]: 'earliest' } }, 'may process the records of aborted transactions'],
  ['run with deadLetter', { settings: { [ISOLATION]: 'read_committed' } }, 'may skip the records'],
  ['run with deadLetter', { assumedConfigs: starting }, `has not set ${RESET} and ${ISOLATION}`],
  ['run with deadLetter', denied, 'Allow the consumer DescribeConfigs'],
  ['run with deadLetter', { ...denied, assumedConfigs: starting }, `assumedConfigs: { '${LIMIT}': '5' }`],
  ['run with deadLetter', { settings: starting, unknown: [LIMIT] }, `does not show ${LIMIT}`],
  ['poll', {}, 'may skip the records'],
  ['poll', denied, 'Allow the consumer DescribeConfigs'],
  ['poll', { settings: starting }, `assumedConfigs: { '${TOPIC}': '' }`],
])('%s fails before its first fetch with %j', async (reader, foreign, reason) => {
  const group = foreignGroup(foreign);
  await expect(group.tell(readers[reader])).rejects.toThrow(reason);
  expect(group.fetches).toEqual([]);
});

test.each<[keyof typeof readers, Foreign]>([
  ['run', { settings: keeping }],
  ['run', { settings: { ...keeping, [TOPIC]: 'dead' }, assumedConfigs: { [`${TOPIC}.prefix`]: '' } }],
  ['run', { ...denied, assumedConfigs: { ...keeping, [LIMIT]: 5, [ENABLED]: true } }],
  ['run', { settings: { ...keeping, [LIMIT]: '10' }, deliveryCount: 7 }],
  ['run with deadLetter', { settings: starting }],
  ['run with deadLetter', { settings: { [RESET]: 'latest', [ISOLATION]: 'read_uncommitted' } }],
  ['run with deadLetter', { assumedConfigs: { [RESET]: 'latest', [ISOLATION]: 'read_uncommitted' } }],
  ['run with deadLetter', { settings: starting, unknown: [LIMIT], assumedConfigs: { [LIMIT]: 5 } }],
  ['poll', { settings: keeping }],
  ['poll', { settings: { ...starting, [TOPIC]: '' } }],
  ['poll', { settings: starting, assumedConfigs: { [TOPIC]: '' } }],
  ['poll', { ...denied, assumedConfigs: { ...starting, [TOPIC]: '' } }],
])('%s begins with %j', async (reader, foreign) => {
  const group = foreignGroup(foreign);
  await group.tell(readers[reader]);
  expect([group.acknowledged, group.logged]).toEqual([['accept 0'], []]);
});

test.each(Object.entries(readers))('%s works once the group has the settings that its error names', async (_, read) => {
  const foreign: Foreign = {};
  const group = foreignGroup(foreign);
  await group.tell(async (worker) => {
    await expect(read(worker)).rejects.toMatchObject({ name: 'INVALID_CONFIG' });
    foreign.settings = keeping;
    await read(worker);
  });
  expect(group.acknowledged).toEqual(['accept 0']);
});

test('waits for the settings after a temporary error, and goes on if it later loses the permission to read them', async () => {
  const foreign: Foreign = { settings: keeping, groupError: ErrorCode.REQUEST_TIMED_OUT };
  const group = foreignGroup(foreign);
  await group.tell(async (worker) => {
    const running = worker.run({ eachMessage: ({ message }) => void (message.offset === 1 && worker.stop()) });
    await group.wait(5_000);
    expect(group.fetches).toEqual([]);
    foreign.groupError = 0;
    await group.wait(5_000);
    Object.assign(foreign, denied);
    await group.wait(70_000);
    group.offer([1], 1);
    await running;
  });
  expect(group.acknowledged).toEqual(['accept 0', 'accept 1']);
});

test('checks the settings if a Millrace broker reports brokers of another kind', async () => {
  const group = foreignGroup({});
  group.rules = { deliveryLimit: 5, lossReason: null, skipsByDefault: false, hasOtherBrokers: true };
  await expect(group.tell(runOnce)).rejects.toThrow('aborted transactions');
});

test.each([
  [2_000, []],
  [2_001, ['t-0 delivers no more records, because offset 0 is unfinished (share.partition.max.record.locks)']],
])('health shows whether a slow record holds up a partition that ends at %i', async (end, problems) => {
  const group = Object.assign(foreignGroup({ settings: keeping }), { end });
  await group.tell(async (worker) => {
    void worker.run({ recordsConcurrentlyProcessed: 2, eachMessage: () => group.wait(10_000) });
    await group.wait(5_000);
    expect((await worker.health()).problems).toEqual(problems);
  });
});

test.each<[unknown, string]>([
  ['earliest', 'assumedConfigs: expected an object'],
  [{ reset: 'earliest' }, "assumedConfigs: unknown setting 'reset'"],
  [{ [ISOLATION]: 'committed' }, `assumedConfigs: ${ISOLATION}='committed': expected 'read_committed' or`],
  [{ [LIMIT]: 1 }, `assumedConfigs: ${LIMIT}=1: expected a whole number ≥ 2`],
])('refuses the assumedConfigs %j', (assumedConfigs, message) => {
  expect(() => new ScriptedShareGroup({ assumedConfigs })).toThrow(message);
});

test('a run without deadLetter ends when the broker reports that it would lose records', async () => {
  const group = new ScriptedShareGroup();
  await group.tell(async (worker) => {
    const ended = expect(runOnce(worker)).rejects.toThrow('because of a reason');
    await group.wait(2_000);
    group.rules = { ...group.rules!, lossReason: 'of a reason' };
    await ended;
  });
});
