import { SLOWNESS_ENTRY } from '@millrace/config/offset-ranges';
import { expect, test } from 'vitest';
import { findingsOf, partitionReasons, riskOfFactor, stopsWritesWhileCopied } from '../src/index.js';

const broker = (nodeId, configs = []) => ({
  nodeId,
  host: `kafka-${nodeId}`,
  port: 9092,
  isFenced: false,
  failure: null,
  configs,
  directories: [],
});
const setting = (name, value, source = 'DEFAULT_CONFIG') => ({ name, value, source, isSensitive: false, synonyms: [] });

function findings(changes) {
  const { brokers = [1, 2, 3].map((id) => broker(id)) } = changes;
  const machines = brokers.map(({ nodeId: id, host }) => ({ id, brokerIds: [id], host }));
  const empty = { fetchingBrokers: [], partitions: [], topicConfigs: new Map(), certificates: [], hangingTransactions: [], gaps: [] };
  const facts = { nowMs: 1000, machines, quorum: null, isReassigning: false, canReach: () => true, ...empty, ...changes, brokers };
  return findingsOf(facts, (words) => words.map((word) => (typeof word === 'object' ? word.expanded : word)).join(' '));
}

test('doctor, the plans and --can-stop agree on which topics can lose a broker', () => {
  for (const replicationFactor of [1, 2, 3])
    for (const minInSyncReplicas of [1, 2, 3, 4]) {
      const replicas = [1, 2, 3].slice(0, replicationFactor);
      const isSafe = replicationFactor > minInSyncReplicas;
      const partition = { topic: 'a', partition: 0, leader: { nodeId: 1 }, replicas, inSyncReplicas: replicas, offlineReplicas: [] };
      const topicConfigs = new Map([['a', [setting('min.insync.replicas', String(minInSyncReplicas))]]]);
      const partitions = [{ ...partition, isr: replicas, minInSyncReplicas }];
      expect({
        doctor: findings({ partitions, topicConfigs }).length === 0,
        plan: riskOfFactor({ replicationFactor, minInSyncReplicas }, 3) === null,
        canStop: partitionReasons({ stoppingIds: [1], partitions, liveBrokers: replicas }).length === 0,
      }).toEqual({ doctor: isSafe, plan: isSafe, canStop: isSafe });
      expect(stopsWritesWhileCopied({ replicationFactor, minInSyncReplicas })).toBe(replicationFactor < minInSyncReplicas);
    }
});

test('a single node has no risks', () => {
  const partitions = [{ topic: 'a', partition: 0, leader: { nodeId: 1 }, replicas: [1], inSyncReplicas: [1], offlineReplicas: [] }];
  const quorum = { leaderId: 1, voters: [{ replicaId: 1, lastFetchTimestamp: 1000, lastCaughtUpTimestamp: 1000 }], observers: [] };
  expect(findings({ brokers: [broker(1)], partitions, quorum })).toEqual([]);
});

test('names a throttle that stalls a reassignment', () => {
  const at = (rate) =>
    [1, 2].map((id) => broker(id, [setting('leader.replication.throttled.rate', rate, 'DYNAMIC_DEFAULT_BROKER_CONFIG')]));
  expect(findings({ brokers: at('1000000'), isReassigning: true })).toEqual([]);
  expect(findings({ brokers: at('100'), isReassigning: true })).toMatchObject([
    {
      severity: 'warning',
      detail: 'it copies at most 100 bytes per second',
      commands: ['configs --alter --broker-defaults --add-config leader.replication.throttled.rate=52428800'],
    },
  ]);
});

test('an expired certificate is the one finding for the broker that has it and for the logins that it breaks', () => {
  const logins = setting('millrace.login.problems', JSON.stringify([{ kind: 'tls', listener: 'SSL', reason: '', peer: { nodeId: 3 } }]));
  const brokers = [broker(1, [logins]), broker(2, [logins]), { ...broker(3), failure: { kind: 'tls', message: '' } }];
  const certificates = [{ name: 'kafka-3', validFromMs: 0, validToMs: 500, listeners: [{ nodeId: 3, name: 'SSL' }] }];
  expect(findings({ brokers, certificates })).toMatchObject([{ title: 'Certificate kafka-3', severity: 'error', commands: [] }]);
});

test('the files of a node with an expired certificate are a second finding only if they have another mistake', () => {
  const certificates = [{ name: 'kafka-1', validFromMs: 0, validToMs: 500, listeners: [{ nodeId: 1, name: 'SSL' }] }];
  const checksFor = (reason, changes) => {
    const problems = setting('millrace.login.problems', JSON.stringify([{ kind: 'stores', listener: 'SSL', reason }]));
    return findings({ brokers: [broker(1, [problems])], ...changes }).map(({ check }) => check);
  };
  const expired = 'the certificate of CN=kafka-1 expired on 1970-01-01T00:00:00.500Z';
  expect(checksFor(expired, { certificates })).toEqual(['certificates']);
  expect(checksFor('it is not a PEM file', { certificates })).toEqual(['certificates', 'logins']);
  expect(checksFor(expired, {})).toEqual(['logins']);
});

test('gives the reason of each node whose files have another mistake', () => {
  const problems = (reason) => [setting('millrace.login.problems', JSON.stringify([{ kind: 'stores', listener: 'SSL', reason }]))];
  const errorFor = (...reasons) =>
    findings({ brokers: reasons.map((reason, at) => broker(at + 1, problems(reason))) }).map(({ error }) => error);
  const text = 'the key store or trust store of listener SSL cannot be used';
  expect(errorFor('wrong host', 'wrong host')).toEqual([`${text}: wrong host`]);
  expect(errorFor('wrong host', 'wrong CA')).toEqual([`node 1: ${text}: wrong host, node 2: ${text}: wrong CA`]);
});

test('says that apply would lower a raised replication factor again, and which topics need another broker', () => {
  const adviceFor = (factors) => {
    const entries = Object.entries(factors);
    const partitions = entries.map(([topic, factor]) => {
      const replicas = [1, 2, 3].slice(0, factor);
      return { topic, partition: 0, leader: { nodeId: 1 }, replicas, inSyncReplicas: replicas, offlineReplicas: [] };
    });
    const topicConfigs = new Map(entries.map(([topic, factor]) => [topic, [setting('min.insync.replicas', String(factor))]]));
    return findings({ partitions, topicConfigs }).flatMap(({ advice, commands }) => [advice, ...commands]);
  };
  const raise = 'Raise the replication factor above min.insync.replicas, also in your file for millrace apply, which would lower it again.';
  const command = 'topics --alter --topic=two --replication-factor 3';
  expect(adviceFor({ two: 2 })).toEqual([`${raise} To raise it:`, command]);
  expect(adviceFor({ two: 2, three: 3 })).toEqual([
    `${raise} For three, add a broker first. Or lower min.insync.replicas, so that fewer disks have each acknowledged record: \`configs --alter --topic=three --add-config min.insync.replicas=2\`. To raise it for the others:`,
    command,
  ]);
});

test('without an active controller, the advice also serves controllers that run on slow disks', () => {
  const slow = setting(SLOWNESS_ENTRY, JSON.stringify(['its disk is slow']));
  const [first] = findings({ brokers: [1, 2, 3].map((id) => broker(id, [slow])), quorum: new Error('no response') });
  expect(first).toMatchObject({
    title: 'No active controller',
    advice:
      'Check that a majority of the controllers run and reach each other, and start those that are down. If they run, look in their logs for a slow disk or a lack of CPU. No command can help until a controller is active.',
  });
});

test.each([
  [99, 'and 94 more'],
  [100, 'and at least 95 more'],
])('a list of %i replicas on a full disk ends with "%s"', (length, rest) => {
  const names = Array.from({ length }, (_, partition) => `a-${partition}`);
  const brokers = [broker(1, [setting('millrace.log.unwritable.partitions', names.join(','))])];
  expect(findings({ brokers }).map(({ detail }) => detail)).toContainEqual(expect.stringContaining(`a-4 ${rest} cannot append`));
});
