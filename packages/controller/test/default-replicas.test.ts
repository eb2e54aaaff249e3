import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { rolesFeature } from '../src/default-replicas.js';
import { Cluster, incarnationOf } from './cluster.js';

/** Nodes 1 and 2 are brokers and voters. Node 3 is a voter that registers these features, and no broker. */
function clusterWith(features: object[] | null): Cluster {
  const cluster = new Cluster({ defaultReplicationFactor: null, controllerIds: [1, 2, 3] });
  for (const id of [1, 2]) cluster.addBroker(id);
  const request = { controllerId: 3, incarnationId: incarnationOf(3), zkMigrationReady: false, listeners: [], features };
  if (features !== null) cluster.apply(cluster.controller.registerController(request));
  return cluster;
}

function outcome(cluster: Cluster): number | 'waits' {
  const [{ errorCode, replicationFactor }] = cluster.createTopic('t').response.topics;
  return errorCode === ErrorCode.LEADER_NOT_AVAILABLE ? 'waits' : replicationFactor;
}

test.each([
  ['has never started', null, ['waits', 'waits', 3]],
  ['is a broker too', [rolesFeature(true)], ['waits', 'waits', 3]],
  ['is only a controller', [rolesFeature(false)], [2, 2, 3]],
  ['declares no roles', [], ['waits', 2, 3]],
])('if a voter %s, a creation at once, after a minute and with its broker gives the right factor', (_, features, expected) => {
  const cluster = clusterWith(features);
  const outcomes = [outcome(cluster)];
  cluster.now += 60_000;
  outcomes.push(outcome(cluster));
  cluster.apply(cluster.register(3));
  expect([...outcomes, outcome(cluster)]).toEqual(expected);
});

test('a creation does not wait for a voter if three machines have registered', () => {
  const cluster = clusterWith(null);
  cluster.addBroker(4);
  expect(outcome(cluster)).toBe(3);
});
