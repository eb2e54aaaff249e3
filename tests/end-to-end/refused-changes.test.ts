/** Each call of the admin client that changes several items rejects if the broker refuses one, and its error has the results. */
import { startBroker } from '@millrace/broker';
import { Admin, ChangeError } from '@millrace/client';
import { afterAll, beforeAll, expect, test } from 'vitest';

let broker;
let admin;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  await admin.ensureTopics([{ topic: 't', partitions: 2 }]);
  await admin.alterConsumerGroupOffsets('g', [{ topic: 't', partition: 0, offset: 0 }]);
});
afterAll(async () => {
  await admin.close();
  await broker.stop();
});

const nowhere = { topic: 'nowhere', partition: 0 };
const acl = { resourceType: 'topic', resourceName: 't', patternType: 'literal', principal: 'User:a', host: '*' };
const badConfig = [{ type: 'topic', name: 't', changes: [{ name: 'compression.type', value: 'none' }] }];

test.each([
  ['createTopics', [{ topic: 'wide', replicationFactor: 3 }]],
  ['deleteTopics', ['nowhere']],
  ['createPartitions', [{ topic: 't', totalCount: 1 }]],
  ['deleteRecords', [{ topic: 't', partition: 0, beforeOffset: 500 }]],
  ['alterConfigs', badConfig],
  ['alterClientQuotas', [{ entity: { user: 'a' }, quotas: { producer_byte_rate: -1 } }]],
  ['alterUserScramCredentials', [{ user: 'nobody', mechanism: 'SCRAM-SHA-256' }]],
  ['createAcls', [{ ...acl, operation: 'read', permission: 'deny' }]],
  ['deleteAcls', [acl]],
  ['deleteConsumerGroups', ['nobody']],
  ['deleteShareGroups', ['nobody']],
  ['deleteConsumerGroupOffsets', 'g', [nowhere]],
  ['alterShareGroupOffsets', 's', [{ ...nowhere, offset: 0 }]],
  ['removeMembersFromConsumerGroup', 'g', [{ memberId: 'nobody' }]],
  ['electLeaders', 'preferred', [nowhere]],
  ['alterPartitionReassignments', [{ topic: 't', partition: 0, replicas: [9] }]],
  ['alterReplicaLogDirs', [{ topic: 't', partition: 0, nodeId: 1, path: '/nowhere' }]],
])('%s rejects', async (method, ...given) => {
  const error = await admin[method](...given).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(ChangeError);
  expect(error.results).toMatchObject([{ error: { code: error.code, message: error.message } }]);
});

test('an election that is not needed and a failed validation stay results', async () => {
  expect(await admin.electLeaders('preferred', [{ topic: 't', partition: 0 }])).toMatchObject([{ error: { name: 'ELECTION_NOT_NEEDED' } }]);
  expect(await admin.alterConfigs(badConfig, { validateOnly: true })).toMatchObject([{ error: { name: 'INVALID_CONFIG' } }]);
});

test('the message has at most five reasons', async () => {
  await expect(admin.deleteTopics([...'abcdefg'])).rejects.toThrow(
    /^(deleting topic '.': [^;]*; ){5}and 2 more, which are in the property results$/,
  );
});
