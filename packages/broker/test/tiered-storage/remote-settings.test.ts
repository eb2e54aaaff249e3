/** The settings of tiered storage that a start accepts. */
import { loadBrokerConfig } from '@millrace/config';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { embeddedDefaults } from '../../src/start-broker.js';
import { openRemoteSettings } from '../../src/tiered-storage/remote-settings.js';

const STORE = 'remote.log.storage.manager.class.name';

function open(settings: Record<string, string>): ReturnType<typeof openRemoteSettings> {
  const { files, logger } = new Simulation(1).node('broker').platform;
  files.makeDirectory('/remote');
  const properties = { ...embeddedDefaults({ directory: '/data', host: 'broker', port: 9092 }), ...settings };
  return openRemoteSettings(loadBrokerConfig({ properties, overrides: [] }).config, files, logger);
}

test.each([
  [{}, `remote.log.storage.system.enable=true needs ${STORE}`],
  [{ [STORE]: 'com.example.Store' }, 'Java classes cannot be loaded'],
  [{ [STORE]: 'node:path' }, `${STORE}=node:path: the module does not export createRemoteStore`],
  [{ 'remote.log.metadata.manager.class.name': 'Other' }, 'remote.log.metadata.manager.class.name=Other: expected org.apache.kafka.'],
])('refuses %j', async (settings, message) => {
  await expect(open(settings)).rejects.toThrow(message);
});

test.each([
  [1, 1],
  [3, 2],
])('the metadata topic has the %i replicas of the offsets topic, and needs %i in sync', async (replicationFactor, minInSyncReplicas) => {
  const store = { [STORE]: 'file-system', 'rsm.config.storage.root': '/remote' };
  const { metadataTopic } = await open({ ...store, 'offsets.topic.replication.factor': String(replicationFactor) });
  expect(metadataTopic).toEqual({ partitions: 50, replicationFactor, minInSyncReplicas, retentionMs: -1 });
});
