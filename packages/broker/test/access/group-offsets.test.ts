/** A client with permissions for some groups and topics reads and changes only their offsets. */
import type { BrokerConnection } from '@millrace/network-client';
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from '@millrace/protocol/internal';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { writeTxnMarkersApi } from '@millrace/protocol/messages/write-txn-markers';
import { expect, test } from 'vitest';
import * as apis from '../apis.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';

const { TOPIC, GROUP, CLUSTER } = AclResourceType;
const HIDDEN = 'TOPIC_AUTHORIZATION_FAILED';
const DENIED = 'GROUP_AUTHORIZATION_FAILED';
const users = ['admin', 'alice', 'operator', 'peer'];
const passwords = users.map((user) => `user_${user}="p"`).join(' ');
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="p" ${passwords};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'share.coordinator.state.topic.num.partitions': '1',
};
const both = ['open', 'secret'];
const clients: Record<string, BrokerConnection> = {};

const allow = (user: string, resourceType: number, resourceName: string, operation: number) => ({
  principal: `User:${user}`,
  host: '*',
  resourceType,
  resourceName,
  resourcePatternType: resourceType === GROUP ? AclPatternType.PREFIXED : AclPatternType.LITERAL,
  operation,
  permissionType: AclPermission.ALLOW,
});

function setShareOffsets(user: string, groupId: string, names: string[], startOffset: number) {
  const topics = names.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0, startOffset }] }));
  return clients[user].send(alterShareGroupOffsetsApi, { groupId, topics });
}

async function shareOffsets(user: string, groupId: string, names: string[] | null): Promise<string[]> {
  const topics = names?.map((topicName) => ({ topicName, partitions: [0] })) ?? null;
  const { groups } = await clients[user].send(describeShareGroupOffsetsApi, { groups: [{ groupId, topics }] });
  return [...groups[0].topics.map(({ topicName, partitions }) => `${topicName}=${partitions[0].startOffset}`), ...errorsIn(groups)];
}

const onBroker = sharedBroker(settings, async (story) => {
  for (const username of users) clients[username] = await story.logIn({ mechanism: 'PLAIN', username, password: 'p' });
  const { admin } = clients;
  const topics = both.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  const { topicId } = (await admin.send(apis.createTopics, { topics, timeoutMs: 1_000 })).topics[0];
  const creations = [
    allow('alice', TOPIC, 'open', AclOperation.READ),
    allow('alice', GROUP, 'own', AclOperation.ALL),
    allow('operator', CLUSTER, 'kafka-cluster', AclOperation.ALTER),
    allow('peer', CLUSTER, 'kafka-cluster', AclOperation.CLUSTER_ACTION),
  ];
  await admin.send(createAclsApi, { creations });
  for (const keyType of [0, 2]) await admin.send(apis.findCoordinator, { keyType, coordinatorKeys: [`g:${topicId}:0`] });
  await story.wait(500);
  const offsets = both.map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }));
  await admin.sendVersion(apis.offsetCommit, { groupId: 'own', generationIdOrMemberEpoch: -1, memberId: '', topics: offsets }, 8);
  await setShareOffsets('admin', 'own-share', both, 5);
});

test.each([
  ['own', null, ['open=5']],
  ['own', both, ['open=5', 'secret=-1', HIDDEN]],
  ['other', both, [DENIED]],
])('the offsets of the group %s for the topics %j are %j', (groupId, names, expected) =>
  onBroker(async () => {
    const group = { groupId, topics: names?.map((name) => ({ name, partitionIndexes: [0] })) ?? null };
    const single = await clients.alice.sendVersion(apis.offsetFetch, group, 7);
    const { groups } = await clients.alice.sendVersion(apis.offsetFetch, { groups: [group] }, 9);
    for (const found of [single, groups[0]])
      expect([...found.topics.map(({ name, partitions }) => `${name}=${partitions[0].committedOffset}`), ...errorsIn(found)]).toEqual(
        expected,
      );
    expect(await shareOffsets('alice', `${groupId}-share`, names)).toEqual(expected);
  }),
);

test.each([
  ['own-1', ['open'], [], true],
  ['own-2', both, [HIDDEN], true],
  ['own-3', ['secret'], [HIDDEN], false],
  ['other-4', both, [DENIED], false],
])('setting and deleting the offsets of the share group %s for %j has the errors %j', (groupId, names, errors, isChanged) =>
  onBroker(async () => {
    await setShareOffsets('admin', groupId, both, 5);
    expect(errorsIn(await setShareOffsets('alice', groupId, names, 2))).toEqual(errors);
    expect(await shareOffsets('admin', groupId, both)).toEqual([isChanged ? 'open=2' : 'open=5', 'secret=5']);
    const topics = names.map((topicName) => ({ topicName }));
    expect(errorsIn(await clients.alice.send(deleteShareGroupOffsetsApi, { groupId, topics }))).toEqual(errors);
    expect(await shareOffsets('admin', groupId, both)).toEqual([isChanged ? 'open=-1' : 'open=5', 'secret=5']);
  }),
);

test('an error of a share group replaces those of its topics', () =>
  onBroker(async () => {
    const request = { groupId: 'own-unknown', topics: both.map((topicName) => ({ topicName })) };
    expect(errorsIn(await clients.alice.send(deleteShareGroupOffsetsApi, request))).toEqual(['GROUP_ID_NOT_FOUND']);
  }));

test.each([
  ['alice', ['CLUSTER_AUTHORIZATION_FAILED']],
  ['operator', []],
  ['peer', []],
])('WriteTxnMarkers needs Alter or ClusterAction: %s gets %j', (user, errors) =>
  onBroker(async () => {
    const topics = [{ name: 'open', partitionIndexes: [0] }];
    const markers = [{ producerId: 1, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0, topics }];
    expect(errorsIn(await clients[user].send(writeTxnMarkersApi, { markers }))).toEqual(errors);
  }),
);

test('an authenticated client learns that delegation tokens are turned off', () =>
  onBroker(async () => {
    expect(errorsIn(await clients.alice.send(apis.describeDelegationToken, { owners: null }))).toEqual(['DELEGATION_TOKEN_AUTH_DISABLED']);
  }));
