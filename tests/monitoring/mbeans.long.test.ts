/** Every MBean of Apache Kafka is served with its attributes, or stands in the docs with the reason. */
import { beforeAll, expect, test } from 'vitest';
import { apacheList, documentedAbsences, isAbsent, listOf, type MBeanList } from './mbean-list.js';
import { observeWork } from './observed-work.js';
import { dashboardQueries, metricNames, monitoringFile } from './queries.js';

let apache: MBeanList;
let ours: MBeanList;
/** What Prometheus gets of the same. */
let text: string;

beforeAll(async () => {
  apache = apacheList();
  await observeWork(async ({ platform, metricsPort }) => {
    ours = listOf(platform.metrics.snapshot());
    text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  });
});

test('every attribute of Apache Kafka is served or documented as missing, and not both', () => {
  const absences = documentedAbsences();
  const undocumented: string[] = [];
  const used = new Set<object>();
  const served: string[] = [];
  for (const [name, attributes] of apache) {
    for (const attribute of attributes.keys()) {
      const absence = absences.find((one) => isAbsent(one, name, attribute));
      const isServed = ours.get(name)?.has(attribute) === true;
      if (absence !== undefined) used.add(absence);
      if (absence === undefined && !isServed) undocumented.push(`${name} ${attribute}`);
      if (absence !== undefined && isServed) served.push(`${name} ${attribute}`);
    }
  }
  expect({ undocumented, served, unknown: absences.filter((absence) => !used.has(absence)) }).toEqual({
    undocumented: [],
    served: [],
    unknown: [],
  });
});

test('texts are texts, and numbers are numbers', () => {
  const wrong: string[] = [];
  for (const [name, attributes] of apache)
    for (const [attribute, value] of attributes) {
      const own = ours.get(name)?.get(attribute);
      // Names alone have no types.
      if (own !== undefined && value !== 0 && typeof own !== typeof value) wrong.push(`${name} ${attribute}: ${own}, expected ${value}`);
    }
  expect(wrong).toEqual([]);
});

/** What moves on Apache's broker, and does not in this test. */
const atRest: readonly (readonly [mbean: string, attribute: string, reason: string])[] = [
  ['*-metrics,BrokerId=*', '*', 'a broker talks to a controller in the same process without a connection'],
  ['kafka.server:type=raft-channel-metrics', '*', 'the only voter has nobody to talk to'],
  ['kafka.server:type=txn-marker-channel-metrics', '*', 'a single broker writes all markers itself'],
  ['kafka.admin.client:type=admin-client-metrics,client-id=*', 'connection-close-total', 'the broker closes no connection'],
  ['kafka.server:type=MetadataLoader,name=FinalizedLevel,*', 'Value', 'the new cluster has other levels'],
  ['*consumer-coordinator-metrics*', 'failed-rebalance-total', 'all rebalances succeed'],
  ['kafka.producer:*', 'record-retry-total', 'nothing has to be sent again'],
  ['kafka.server:type=AddPartitionsToTxnManager,name=VerificationFailureRate', 'Count', 'all verifications succeed'],
];

test('what counts something on Apache Kafka counts it here', () => {
  const still: string[] = [];
  for (const [name, attributes] of apache) {
    for (const [attribute, value] of attributes) {
      if (typeof value !== 'number' || value === 0 || !/^Count$|-total$|-count$/.test(attribute)) continue;
      const isExpected = atRest.some(([mbean, one]) => isAbsent({ mbean, attributes: [one] }, name, attribute));
      if (!isExpected && ours.get(name)?.get(attribute) === 0) still.push(`${name} ${attribute}`);
    }
  }
  expect(still).toEqual([]);
});

test('the node serves every metric that the rules and dashboards use', () => {
  const served = new Set(Array.from(text.matchAll(/^(\w+)[{ ]/gm), ([, name]) => name!));
  const used = metricNames([monitoringFile('rules.yml'), ...dashboardQueries().values()].join('\n'));
  expect(used.size).toBeGreaterThan(50);
  expect([...used].filter((name) => !served.has(name))).toEqual([]);
});
