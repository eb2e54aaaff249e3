import { loadBrokerConfig } from '@millrace/config';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { format, StartError, startNode } from '../../src/index.js';
import { embeddedDefaults, formattedClusterId, unformattedDirectories } from '../../src/internal.js';
import type { Properties } from '../story.js';

const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const newPlatform = () => new Simulation(1).node('broker').platform;
const configOf = (properties: Properties = {}) =>
  loadBrokerConfig({
    properties: { ...embeddedDefaults({ directory: '/data', host: 'broker', port: 9092 }), ...properties },
    overrides: [],
  }).config;

test.each(['', ' '])('refuses the cluster ID %j, and formats nothing', (clusterId) => {
  const platform = newPlatform();
  expect(() => format(platform, configOf(), { clusterId, initialVoters: 'standalone' })).toThrow(
    new StartError('Cannot format with an empty cluster ID'),
  );
  expect(unformattedDirectories(platform, configOf())).toEqual(['/data']);
});

test('an added directory joins the cluster of the formatted ones', () => {
  const platform = newPlatform();
  expect(format(platform, configOf(), { clusterId: CLUSTER_ID, initialVoters: 'standalone' })).toEqual(['/data']);
  expect(format(platform, configOf({ 'log.dirs': '/data,/added' }), { clusterId: '', initialVoters: 'none' })).toEqual(['/added']);
  expect(formattedClusterId(platform, configOf({ 'log.dirs': '/added' }))).toBe(CLUSTER_ID);
});

test.each<[string, Properties, string, string]>([
  ['a dynamic', {}, ' --no-initial-controllers', ', and its first controller needs --standalone instead'],
  ['a static', { 'controller.quorum.voters': '1@broker:9093', 'controller.quorum.bootstrap.servers': '' }, '', ''],
])('an unformatted controller of %s quorum fails at startup, and names the command to run', async (_, properties, flag, advice) => {
  await expect(startNode(newPlatform(), configOf(properties))).rejects.toThrow(
    new StartError(
      'No readable meta.properties in /data: the directory is not formatted. ' +
        `Format it with 'millrace storage format -t CLUSTER_ID -c server.properties${flag}', where CLUSTER_ID is the ID of the cluster ` +
        `that this node joins. For a new cluster, 'millrace storage random-uuid' gives the ID${advice}.`,
    ),
  );
});

const withoutDirectory = (properties: Properties = {}) => {
  const { 'log.dirs': _, ...others } = embeddedDefaults({ directory: '/data', host: 'broker', port: 9092 });
  return loadBrokerConfig({ properties: { ...others, ...properties } }).config;
};
const standalone = { clusterId: CLUSTER_ID, initialVoters: 'standalone' } as const;

test.each<Properties>([{}, { 'metadata.log.dir': '/metadata' }, { 'process.roles': 'controller' }])(
  'refuses to format the default directory with %j',
  (properties) => {
    const platform = newPlatform();
    expect(() => format(platform, withoutDirectory(properties), standalone)).toThrow('log.dirs is not set');
    expect(formattedClusterId(platform, withoutDirectory(properties))).toBeNull();
  },
);

test.each<Properties>([
  { 'log.dirs': '/tmp/kafka-logs' },
  { 'log.dir': '/tmp/kafka-logs' },
  { 'process.roles': 'controller', 'metadata.log.dir': '/metadata' },
])('formats the default directory with %j, and then accepts it without a setting', (properties) => {
  const platform = newPlatform();
  expect(format(platform, withoutDirectory(properties), standalone)).toContain('/tmp/kafka-logs');
  expect(format(platform, withoutDirectory(), standalone)).toEqual([]);
});
