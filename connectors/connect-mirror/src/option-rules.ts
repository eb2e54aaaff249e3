/** The options of Apache's MirrorMaker that the table of a connector lacks, and the checks that all three connectors share. */
import type { Config, OptionProblem, OptionsOf, UnsupportedOption } from '@millrace/connect';
import { clientOptionsOf } from '@millrace/connect/internal';
import { clientProperties, nameFilter, type clusterOptions } from './options.js';
import { replicationPolicy } from './replication-policy.js';

const filter = (name: string, standard: string, instead: string): UnsupportedOption => ({
  names: [`${name}.filter.class`],
  refused: `Java classes cannot be loaded. Use ${instead}.`,
  accepted: [`org.apache.kafka.connect.mirror.${standard}`],
});

export const unsupported: readonly UnsupportedOption[] = [
  { names: ['consumer.poll.timeout.ms'], noEffect: 'A poll ends as soon as records arrive or the task stops.' },
  {
    names: ['source.cluster.*', 'target.cluster.*'],
    works: 'Settings of all clients of that cluster. The copies are written by the producer of the worker: see `producer.override.*`.',
  },
  {
    names: ['', 'source.', 'target.'].flatMap((side) => ['admin', 'consumer', 'producer'].map((kind) => `${side}${kind}.*`)),
    works: 'Settings of one kind of client.',
  },
  filter('topic', 'DefaultTopicFilter', '`topics` and `topics.exclude`'),
  filter('group', 'DefaultGroupFilter', '`groups` and `groups.exclude`'),
  filter('config.property', 'DefaultConfigPropertyFilter', '`config.properties.exclude`'),
  ...['topics', 'groups', 'config.properties'].map((name) => ({
    names: [`${name}.blacklist`],
    refused: `Kafka 4.0 has removed this name. Use \`${name}.exclude\`.`,
    accepted: [''],
  })),
  {
    names: ['forwarding.admin.class'],
    refused:
      'Java classes cannot be loaded. Create the topics yourself, and turn off `sync.topic.configs.enabled` and `sync.topic.acls.enabled`.',
    accepted: ['org.apache.kafka.clients.admin.ForwardingAdmin'],
  },
  {
    names: ['use.defaults.from'],
    refused: 'Only the settings of the topic itself are copied. Give the brokers of the target the same defaults.',
    accepted: ['target'],
  },
  {
    names: ['security.protocol', 'ssl.*', 'sasl.*'],
    noEffect:
      'As in Kafka, a connector needs them after `source.cluster.` or `target.cluster.`. In `mm2.properties` they apply to all clusters.',
  },
  { names: ['config.providers'], noEffect: 'The providers of the worker apply.' },
  {
    names: ['metric.reporters', 'metric.names.formats', 'add.source.alias.to.metrics'],
    noEffect: 'The metrics have the names `kafka.connect.mirror:*` with both aliases, and are served on `metrics.port`.',
  },
  { names: ['refresh.groups.interval.seconds'], noEffect: 'Each round of checkpoints looks for new groups.' },
  { names: ['use.incremental.alter.configs'], noEffect: 'Settings of topics are always changed one by one.' },
  { names: ['dedicated.mode.enable.internal.rest'], noEffect: 'The processes of one machine always reach each other.' },
  {
    names: [
      'enabled',
      'topics',
      'topics.exclude',
      'groups',
      'groups.exclude',
      'config.properties.exclude',
      'replication.factor',
      '*.topic.replication.factor',
      'offset.lag.max',
      'heartbeats.replication.enabled',
      ...['emit', 'refresh', 'sync'].flatMap((verb) => [`${verb}.*.enabled`, `${verb}.*.interval.seconds`]),
    ],
    noEffect: 'Those that are not listed above belong to the other two connectors of MirrorMaker.',
  },
];

/** @throws Error that names the cluster whose clients could not start */
export function check(options: OptionsOf<typeof clusterOptions>, config: Config): void {
  replicationPolicy(options);
  for (const side of ['source', 'target'] as const) {
    try {
      clientOptionsOf({}, clientProperties(config, side, 'admin'));
    } catch (error) {
      throw new Error(`the ${side} cluster: ${(error as Error).message}`, { cause: error });
    }
  }
}

export function patternProblems<Name extends string>(
  options: Readonly<Record<NoInfer<Name>, readonly string[]>>,
  names: readonly Name[],
): OptionProblem[] {
  return names.flatMap((name) => {
    try {
      nameFilter(options[name]);
      return [];
    } catch (error) {
      return [{ name, message: `${name}: ${(error as Error).message}` }];
    }
  });
}
