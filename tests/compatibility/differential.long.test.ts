/**
 * Sends the same requests, valid and invalid, in every supported version to Apache Kafka and to Millrace. The responses must
 * be equal field by field, except for what `differential/compare.ts` masks and what `differential/accepted.ts` lists with a
 * reason.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { ensureCodec } from '@millrace/protocol/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { byForm } from '../settings/seeds.js';
import { ourFeatures, startApacheKafka, type ApacheKafka } from './apache-kafka.js';
import { accepted, type Accepted } from './differential/accepted.js';
import { Peer } from './differential/peer.js';
import { commonSettings, expectSame, type Peers, servedVersions, type Versions } from './differential/run-scenario.js';
import { clusterScenarios } from './differential/scenarios/cluster.js';
import { configScenarios } from './differential/scenarios/configs.js';
import { consumerGroupScenarios } from './differential/scenarios/consumer-groups.js';
import { groupStateScenarios } from './differential/scenarios/group-states.js';
import { groupScenarios } from './differential/scenarios/groups.js';
import { oddScenarios } from './differential/scenarios/odd-requests.js';
import { quotaScenarios } from './differential/scenarios/quotas.js';
import { securityScenarios } from './differential/scenarios/security.js';
import { recordScenarios } from './differential/scenarios/records.js';
import type { Scenario } from './differential/scenarios/scenario.js';
import { shareGroupScenarios } from './differential/scenarios/share-groups.js';
import { streamsGroupScenarios } from './differential/scenarios/streams-groups.js';
import { topicScenarios } from './differential/scenarios/topics.js';
import { transactionScenarios } from './differential/scenarios/transactions.js';
import { javaClients, titled } from './foreign-programs.js';

const { missing } = javaClients();
/** Port of Apache's broker. Its controller uses the next one, and ours uses ports that are higher by ten. */
const apachePort = Number(process.env['MILLRACE_DIFFERENTIAL_PORT'] ?? 22_000);
const ourPort = apachePort + 10;
const scenarios: readonly Scenario[] = [
  ...clusterScenarios,
  ...topicScenarios,
  ...configScenarios,
  ...recordScenarios,
  ...groupScenarios,
  ...groupStateScenarios,
  ...consumerGroupScenarios,
  ...shareGroupScenarios,
  ...streamsGroupScenarios,
  ...transactionScenarios,
  ...quotaScenarios,
  ...securityScenarios,
  ...oddScenarios,
];

describe.skipIf(missing !== null)(titled("Apache Kafka's answers and ours", missing), () => {
  let directory: string;
  let apache: ApacheKafka | null;
  let ours: RunningBroker;
  let peers: Peers;
  let versions: Map<string, Versions>;
  const met = new Set<Accepted>();

  beforeAll(async () => {
    await ensureCodec(4);
    directory = mkdtempSync(join(tmpdir(), 'millrace-differential-'));
    const [theirDirectory, ourDirectory] = [join(directory, 'apache'), join(directory, 'ours')];
    apache = await startApacheKafka({
      port: apachePort,
      directory: theirDirectory,
      standalone: true,
      settings: commonSettings,
      formatArguments: ourFeatures,
    });
    ours = await startBroker({
      directory: join(ourDirectory, 'data'),
      port: ourPort,
      properties: settings(ourPort),
    });
    peers = {
      apache: new Peer(apache!.bootstrapServers, theirDirectory),
      ours: new Peer(ours.bootstrapServers, ourDirectory),
    };
    versions = await servedVersions(peers.ours);
  });

  afterAll(async () => {
    peers?.apache.close();
    peers?.ours.close();
    await Promise.all([apache?.stop(), ours?.stop()]);
    rmSync(directory, { recursive: true, force: true });
  });

  test.each(scenarios.map((scenario) => [`${scenario.api}: ${scenario.name}`, scenario] as const))('%s', async (_, scenario) => {
    const { min, max } = versions.get(scenario.api)!;
    // The short form has the oldest version, the two newest, and every third of the others.
    const isLeftOut = (version: number): boolean => byForm({ short: version < max - 1 && (version - min) % 3 !== 0, full: false });
    await expectSame(peers, scenario, { min, max }, accepted, met, isLeftOut);
  });

  test('compares every API that we serve', () => {
    const compared = new Set(scenarios.map(({ api }) => api));
    expect([...versions.keys()].filter((name) => !compared.has(name))).toEqual([]);
  });

  test('every accepted difference still exists', () => {
    expect(accepted.filter((row) => !met.has(row))).toEqual([]);
  });
});

/** The same settings that `apache-kafka.ts` uses. */
function settings(port: number): Record<string, string> {
  return {
    'controller.quorum.bootstrap.servers': `127.0.0.1:${port + 1}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}`,
    'offsets.topic.num.partitions': '4',
    ...commonSettings,
  };
}
