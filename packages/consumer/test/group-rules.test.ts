/** The checks with which a share worker fails before its broker would skip or discard a record. */
import { ErrorCode } from '@millrace/protocol';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { expect, test } from 'vitest';
import type { ShareConsumer, ShareRunOptions } from '../src/index.js';
import { TOPIC_ID } from './group-world.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const [TOPIC, COPY, RESET] = ['errors.deadletterqueue.topic.name', 'errors.deadletterqueue.copy.record.enable', 'share.auto.offset.reset'];
const kafkaDefaults = { [TOPIC]: '', [COPY]: 'false', [RESET]: 'latest', 'share.delivery.count.limit': '5' };
const keeping = { [TOPIC]: 'dlq.g', [COPY]: 'true' };
const deadLetter = { topic: 'dead', producer: async () => {} };

interface Foreign {
  settings?: Record<string, string>;
  /** Of the first responses to DescribeConfigs. */
  errorCodes?: number[];
  shareVersion?: number;
  startOffset?: number;
  end?: number;
  deliveryCount?: number;
}

function foreignGroup({ settings = {}, errorCodes = [], shareVersion = 2, startOffset = -1, end = 0, deliveryCount = 1 }: Foreign) {
  const group = new ScriptedShareGroup().offer([deliveryCount]);
  Object.assign(group, { rules: null, end });
  group.broker.features.set('share.version', shareVersion);
  group.broker.handle(describeConfigsApi, () => {
    const errorCode = errorCodes.shift() ?? 0;
    const configs = Object.entries(errorCode === 0 ? { ...kafkaDefaults, ...settings } : {}).map(([name, value]) => {
      return {
        name,
        value,
        readOnly: false,
        isSensitive: false,
        configSource: name in settings ? 8 : 5,
        synonyms: [],
        documentation: null,
      };
    });
    return { throttleTimeMs: 0, results: [{ errorCode, errorMessage: null, resourceType: 32, resourceName: 'g', configs }] };
  });
  const partitions = [{ partitionIndex: 0, startOffset, leaderEpoch: 0, lag: -1, errorCode: 0 }];
  const groups = [{ groupId: 'g', errorCode: 0, topics: [{ topicName: 't', topicId: TOPIC_ID, partitions }] }];
  group.broker.handle(describeShareGroupOffsetsApi, () => ({ throttleTimeMs: 0, groups }));
  return group;
}

function runOnce(worker: ShareConsumer, options: Partial<ShareRunOptions> = {}): Promise<void> {
  return worker.run({ ...options, eachMessage: () => void worker.stop() });
}

test.each<[Foreign, string]>([
  [{}, `has not set ${TOPIC}`],
  [{ settings: { [TOPIC]: 'dlq.g' } }, `has not set ${COPY}=true`],
  [{ settings: keeping, shareVersion: 1 }, 'share.version=2'],
  [{ errorCodes: [ErrorCode.GROUP_AUTHORIZATION_FAILED] }, 'cannot be read with DescribeConfigs'],
])('run without deadLetter fails before its first fetch with %j', async (foreign, reason) => {
  const group = foreignGroup(foreign);
  await expect(group.tell(runOnce)).rejects.toThrow(new RegExp(`${reason}.*Pass deadLetter.*millrace configs --alter --group g `));
  expect(group.fetches).toEqual([]);
});

test.each<[Foreign, Partial<ShareRunOptions>]>([
  [{ settings: keeping }, {}],
  [{ settings: keeping, errorCodes: [ErrorCode.REQUEST_TIMED_OUT] }, {}],
  [{}, { deadLetter }],
  [{ errorCodes: [ErrorCode.GROUP_AUTHORIZATION_FAILED], end: 3 }, { deadLetter }],
  [{ settings: { [RESET]: 'latest' }, end: 3 }, { deadLetter }],
  [{ settings: { [RESET]: 'earliest' }, end: 3 }, { deadLetter }],
  [{ startOffset: 2, end: 3 }, { deadLetter }],
])('run begins with %j', async (foreign, options) => {
  const group = foreignGroup(foreign);
  await group.tell((worker) => runOnce(worker, options));
  expect(group.acknowledged).toEqual(['accept 0']);
});

test.each<[string, (worker: ShareConsumer) => Promise<unknown>]>([
  ['run', (worker) => runOnce(worker, { deadLetter })],
  ['poll', (worker) => worker.poll({ timeoutMs: 10_000 })],
])('%s fails if a new group would skip waiting records, and works after the command in its error', async (_, read) => {
  const settings: Record<string, string> = {};
  const group = foreignGroup({ settings, end: 3 });
  await group.tell(async (worker) => {
    await expect(read(worker)).rejects.toThrow(
      new RegExp(`wait in t-0.*millrace configs --alter --group g --add-config ${RESET}=earliest$`),
    );
    expect(group.fetches).toEqual([]);
    settings[RESET] = 'earliest';
    await read(worker);
    expect(group.responses).toEqual([]);
  });
});

test('follows the delivery limit in the settings of the group', async () => {
  const group = foreignGroup({ settings: { ...keeping, 'share.delivery.count.limit': '10' }, deliveryCount: 7 });
  await group.tell(runOnce);
  expect(group.acknowledged).toEqual(['accept 0']);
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
