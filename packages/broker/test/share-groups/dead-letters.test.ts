/** Which topics may get the records that a share group rejects. The broker holds the records until one does. */
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { shareAcknowledgeApi } from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { defaultDeadLetterTopic } from '@millrace/protocol/internal/dead-letter-names';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { findCoordinator, incrementalAlterConfigs } from '../apis.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';
import { batch, type Story, valuesIn } from '../story.js';

const [TOPIC, GROUP] = [2, 32];
const [ACCEPT, REJECT] = [1, 3];
const enabled = { 'errors.deadletterqueue.group.enable': 'true' };
const settings = { 'share.coordinator.state.topic.num.partitions': '1' };

let topicId: string;
const onBroker = sharedBroker(settings, async (story) => {
  topicId = await story.createTopic('t');
  await story.produceTo('t', 0, batch(['a']));
  await story.produceTo('t', 0, batch(['b']));
  await story.produceTo('t', 0, batch(['c', 'd']));
  for (const keyType of [0, 2]) await story.request(findCoordinator, { keyType, coordinatorKeys: [`g:${topicId}:0`] });
  await story.wait(500);
});

/** A new group with this dead-letter topic rejects `b` and `c`. Returns its lag afterwards. */
async function rejectInto(story: Story, topic: string, copies: boolean = true): Promise<number> {
  const groupId = `to-${topic}`;
  const configs = [
    { name: 'errors.deadletterqueue.topic.name', configOperation: 0, value: topic },
    { name: 'errors.deadletterqueue.copy.record.enable', configOperation: 0, value: String(copies) },
  ];
  const inSession = (shareSessionEpoch: number, acknowledgementBatches: object[]) => ({
    groupId,
    memberId: 'm',
    shareSessionEpoch,
    topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
  });
  const limits = { maxWaitMs: 1_000, minBytes: 1, maxRecords: 10, batchSize: 10, forgottenTopicsData: [] };
  const responses = [
    await story.request(incrementalAlterConfigs, {
      resources: [{ resourceType: GROUP, resourceName: groupId, configs }],
      validateOnly: false,
    }),
    await story.request(alterShareGroupOffsetsApi, {
      groupId,
      topics: [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
    }),
    await story.request(shareFetchApi, { ...inSession(0, []), ...limits }),
    await story.request(
      shareAcknowledgeApi,
      inSession(1, [{ firstOffset: 0, lastOffset: 3, acknowledgeTypes: [ACCEPT, REJECT, REJECT, ACCEPT] }]),
    ),
  ];
  expect(errorsIn(responses)).toEqual([]);
  await story.wait(7_000);
  return lagOf(story, groupId);
}

async function lagOf(story: Story, groupId: string): Promise<number> {
  const { groups } = await story.request(describeShareGroupOffsetsApi, { groups: [{ groupId, topics: null }] });
  return groups[0].topics[0].partitions[0].lag;
}

test.each([
  ['dlq.created', null, true, ['0:b', '1:c']],
  ['dlq.headers-only', enabled, false, ['0:null', '1:null']],
  ['dlq.small-batches', { ...enabled, 'max.message.bytes': '400' }, true, ['0:b', '1:c']],
])('%s gets the rejected records', (topic, configs, copies, values) =>
  onBroker(async (story) => {
    if (configs !== null) await story.createTopic(topic, configs);
    expect(await rejectInto(story, topic, copies)).toBe(0);
    expect(valuesIn((await story.fetchFrom(topic, 0, 0)).records)).toEqual(values);
  }),
);

test.each([
  ['orders', enabled, 'its name must begin with errors.deadletterqueue.topic.name.prefix=dlq.', null],
  ['dlq.ordinary', {}, '--topic dlq.ordinary --add-config errors.deadletterqueue.group.enable=true', enabled],
  ['dlq.tiny', { ...enabled, 'max.message.bytes': '100' }, 'Raise max.message.bytes', { 'max.message.bytes': '1000' }],
])('the broker holds the records for %s, logs the remedy, and writes them after it', (topic, configs, reason, remedy) =>
  onBroker(async (story) => {
    expectLoggedErrors(new RegExp(`holding 2 records of t-0 .* to ${topic}, .*${reason}`));
    await story.createTopic(topic, configs);
    expect(await rejectInto(story, topic)).toBe(2);
    expect((await story.fetchFrom(topic, 0, 0)).highWatermark).toBe(0);
    const resource = remedy === null ? { resourceType: GROUP, resourceName: `to-${topic}` } : { resourceType: TOPIC, resourceName: topic };
    const changes = Object.entries(remedy ?? { 'errors.deadletterqueue.topic.name': 'dlq.other' });
    const resources = [{ ...resource, configs: changes.map(([name, value]) => ({ name, value, configOperation: 0 })) }];
    await story.request(incrementalAlterConfigs, { resources, validateOnly: false });
    await story.wait(7_000);
    expect(await lagOf(story, `to-${topic}`)).toBe(0);
    expect(valuesIn((await story.fetchFrom(remedy === null ? 'dlq.other' : topic, 0, 0)).records)).toEqual(['0:b', '1:c']);
  }),
);

test('derives a legal topic name of its own for each group', () => {
  const groups = ['a.b', 'a_b', 'a-b', 'a b', 'a/b', 'ä', 'ö', '.', 'x'.repeat(245), 'x'.repeat(246), 'x'.repeat(32_000)];
  const names = groups.map((group) => defaultDeadLetterTopic('dlq.', group));
  expect(names.filter((name) => !/^dlq\.[\w.-]{1,245}$/.test(name))).toEqual([]);
  expect(new Set(names.map((name) => name.replaceAll('.', '_'))).size).toBe(groups.length);
  expect([names[0], defaultDeadLetterTopic('', 'mailer'), defaultDeadLetterTopic('dead-', 'mailer')]).toEqual([
    'dlq.a.b',
    'dlq.mailer',
    'dead-mailer',
  ]);
});
