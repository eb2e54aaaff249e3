import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test } from 'vitest';
import { REGISTRY_GROUP, removeEarlierRegistries } from '../src/tools/start-election.js';

test('removes the members of the election, of which a living one joins again', async () => {
  await using broker = await startBroker({ logLevel: 'silent' });
  const { bootstrapServers } = broker;
  await using admin = new Admin({ bootstrapServers });
  const members = async () => (await admin.describeConsumerGroups([REGISTRY_GROUP]))[0]!.members.map(({ memberId }) => memberId);
  await removeEarlierRegistries(bootstrapServers);

  const properties = { 'kafkagroup.heartbeat.interval.ms': 50, 'kafkastore.timeout.ms': 60_000, 'millrace.log.level': 'silent' };
  await using registry = await startRegistry({ bootstrapServers, properties });
  await expect.poll(members).toHaveLength(1);
  const [earlier] = await members();
  await removeEarlierRegistries(bootstrapServers, 60_000);
  expect(await members()).not.toContain(earlier);
  await expect.poll(members).toHaveLength(1);
  expect(await (await fetch(`${registry.url}/subjects`)).json()).toEqual([]);
});
