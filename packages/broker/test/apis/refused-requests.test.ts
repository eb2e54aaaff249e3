/** Requests with an empty or invalid name, and requests for features that are turned off. */
import type { Api } from '@millrace/network-client';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { consumerGroupHeartbeatApi } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { describeAclsApi } from '@millrace/protocol/messages/describe-acls';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { pushTelemetryApi } from '@millrace/protocol/messages/push-telemetry';
import { readShareGroupStateApi } from '@millrace/protocol/messages/read-share-group-state';
import { shareAcknowledgeApi } from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { shareGroupDescribeApi } from '@millrace/protocol/messages/share-group-describe';
import { shareGroupHeartbeatApi } from '@millrace/protocol/messages/share-group-heartbeat';
import { streamsGroupDescribeApi } from '@millrace/protocol/messages/streams-group-describe';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import * as apis from '../apis.js';
import { errorsIn } from '../outcomes.js';
import { sharedBroker } from '../shared-broker.js';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAg';
const noTransaction = { transactionalId: '', producerId: 1, producerEpoch: 0 };
const groups = (groupId: string) => ({ groupIds: [groupId], includeAuthorizedOperations: false });
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const push = { subscriptionId: 0, terminating: false, compressionType: 0, metrics: new Uint8Array(0) };

describe('a broker', () => {
  const onBroker = sharedBroker({ 'group.share.max.share.sessions': '1', 'group.share.max.size': '1' });

  test('refuses a share session beyond its limit after the wait of the request, until another one ends', () =>
    onBroker(async (story) => {
      const request = { groupId: 'g', maxWaitMs: 500, minBytes: 1, maxRecords: 1, batchSize: 1, topics: [], forgottenTopicsData: [] };
      const fetch = async (memberId: string, shareSessionEpoch: number) =>
        errorsIn(await story.request(shareFetchApi, { ...request, memberId, shareSessionEpoch }));
      expect(await fetch('a', 0)).toEqual([]);
      const beganMs = story.nowMs;
      expect(await fetch('b', 0)).toEqual(['SHARE_SESSION_LIMIT_REACHED']);
      expect(story.nowMs - beganMs).toBeCloseTo(500, -2);
      expect(await fetch('b', 1)).toEqual(['SHARE_SESSION_NOT_FOUND']);
      expect(await fetch('a', 5)).toEqual(['INVALID_SHARE_SESSION_EPOCH']);
      expect([await fetch('a', -1), await fetch('b', 0)]).toEqual([[], []]);
    }));

  test.each<[string, string, Api<unknown, unknown>, object, number?]>([
    ['AddOffsetsToTxn without an ID', 'INVALID_REQUEST', apis.addOffsetsToTxn, { ...noTransaction, groupId: 'g' }],
    ['EndTxn without an ID', 'INVALID_REQUEST', apis.endTxn, { ...noTransaction, committed: true }],
    ['DescribeTransactions without an ID', 'INVALID_REQUEST', apis.describeTransactions, { transactionalIds: [''] }],
    ['AlterShareGroupOffsets without an ID', 'INVALID_GROUP_ID', alterShareGroupOffsetsApi, { groupId: '', topics: [] }],
    ['ShareGroupDescribe without an ID', 'INVALID_GROUP_ID', shareGroupDescribeApi, groups('')],
    ['StreamsGroupDescribe without an ID', 'INVALID_GROUP_ID', streamsGroupDescribeApi, groups('')],
    ['PushTelemetry without an ID', 'INVALID_REQUEST', pushTelemetryApi, { ...push, clientInstanceId: ZERO_UUID }],
    ['DescribeAcls', 'SECURITY_DISABLED', describeAclsApi, anyAcl],
    ['DescribeProducers of a/b', 'INVALID_TOPIC_EXCEPTION', apis.describeProducers, { topics: [{ name: 'a/b', partitionIndexes: [0] }] }],
    ['Metadata v11 by ID', 'INVALID_REQUEST', apis.metadata, { topics: [{ name: 't', topicId: TOPIC_ID }] }, 11],
    ['Metadata v11 without a name', 'INVALID_REQUEST', apis.metadata, { topics: [{ name: null }] }, 11],
    ['Metadata v12 by an unknown ID', 'UNKNOWN_TOPIC_ID', apis.metadata, { topics: [{ name: null, topicId: TOPIC_ID }] }, 12],
  ])('refuses %s with %s', async (_, error, api, request, version) => {
    expect(errorsIn(await onBroker((story) => story.request(api, request, version)))).toEqual([error]);
  });

  test.each([
    ['', [{ partition: 0, leaderEpoch: 0 }]],
    ['g', []],
  ])('returns no share state for the group "%s" and the partitions %j', async (groupId, partitions) => {
    const request = { groupId, topics: [{ topicId: TOPIC_ID, partitions }] };
    expect((await onBroker((story) => story.request(readShareGroupStateApi, request))).results).toEqual([]);
  });
});

describe('a cluster with share.version and group.version at 0', () => {
  const SAFE_DOWNGRADE = 2;
  const onBroker = sharedBroker({}, async (story) => {
    const featureUpdates = ['share.version', 'group.version'].map((feature) => ({
      feature,
      maxVersionLevel: 0,
      upgradeType: SAFE_DOWNGRADE,
    }));
    expect(errorsIn(await story.request(apis.updateFeatures, { featureUpdates }))).toEqual([]);
  });
  const member = { groupId: 'g', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['t'] };

  test.each<[string, Api<unknown, unknown>, object]>([
    ['ConsumerGroupHeartbeat', consumerGroupHeartbeatApi, member],
    ['ShareGroupHeartbeat', shareGroupHeartbeatApi, member],
    ['ShareGroupDescribe', shareGroupDescribeApi, groups('g')],
    ['ShareAcknowledge', shareAcknowledgeApi, { ...member, shareSessionEpoch: 1, topics: [] }],
    ['AlterShareGroupOffsets', alterShareGroupOffsetsApi, { groupId: 'g', topics: [] }],
    ['DeleteShareGroupOffsets', deleteShareGroupOffsetsApi, { groupId: 'g', topics: [] }],
    ['DescribeShareGroupOffsets', describeShareGroupOffsetsApi, { groups: [{ groupId: 'g', topics: null }] }],
  ])('refuses %s', async (_, api, request) => {
    expect(errorsIn(await onBroker((story) => story.request(api, request)))).toEqual(['UNSUPPORTED_VERSION']);
  });
});
