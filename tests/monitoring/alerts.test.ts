import { rules } from '@millrace/rules';
import { expect, test } from 'vitest';
import { dashboards, monitoringFile } from './queries.js';

const text = monitoringFile('rules.yml');

test('each rule of doctor that a metric shows has an alert, and each alert about health has a rule', () => {
  const shipped = new Set(Array.from(text.matchAll(/- alert: (\w+)/g), ([, name]) => name));
  // These are about a trend or a past event, and doctor sees one moment.
  const overTime = ['KafkaUncleanLeaderElection', 'KafkaConsumerLagGrows', 'KafkaDeadLetters', 'KafkaConnectMissingData'];
  // No request of Kafka's protocol returns these values.
  const onlyInMetrics = ['KafkaHeapAlmostFull', 'KafkaTooManyProducers', 'KafkaDeadLettersHeld', 'KafkaConnectNotDelivered'];
  expect(new Set([...rules.flatMap(({ alerts }) => alerts), ...overTime, ...onlyInMetrics])).toEqual(shipped);
  const withoutMetric = [
    'leftoverThrottles',
    'controllersWithoutSuperUser',
    'replicasOnOneMachine',
    'strayDirectories',
    'differingSettings',
    'ineffectivePolicies',
  ];
  expect(rules.filter(({ alerts }) => alerts.length === 0).map(({ find }) => find.name)).toEqual(withoutMetric);
});

test('every aggregation and join of the rules keeps clusters apart', () => {
  const groupings = text.replaceAll(/^ *(?:#|summary|description).*/gm, '').match(/\b(?:sum|max|min|avg|count|topk|on)\b[^)]*/g);
  expect(groupings.length).toBeGreaterThan(10);
  expect(groupings.filter((grouping) => !/^\w+ (?:by )?\(cluster, namespace, job\b/.test(grouping))).toEqual([]);
});

test('every query of the dashboards selects one cluster', () => {
  for (const { templating, panels } of dashboards()) {
    const selectors = panels.flatMap(({ targets }) =>
      targets.flatMap(({ expr }) => expr.match(/\b(?:kafka|nodejs|process)_\w+(?:\{[^}]*)?/g)),
    );
    expect(selectors.filter((selector) => !selector.includes('{cluster=~"$cluster",namespace=~"$namespace"'))).toEqual([]);
    expect(templating.list.find(({ name }) => name === 'cluster')).not.toHaveProperty('includeAll');
  }
});
