/** The options that every connector has, in the order of Kafka's REST API. */
import type { SettingValue } from '@millrace/config';
import { validRegex } from '../transforms/topics.js';
import type { OptionRow, Rows } from './option.js';

const uniqueAliases = (value: SettingValue): string | null => {
  const aliases = value as readonly string[];
  return new Set(aliases).size < aliases.length ? 'Duplicate alias provided.' : null;
};

/** Control characters would break logs and the REST API. */
const connectorName = (value: SettingValue): string | null => {
  const name = String(value);
  if (name === '') return 'String may not be empty';
  const found = Array.from(name).filter((character) => /\p{Cc}/u.test(character));
  if (found.length === 0) return null;
  return `String may not contain control sequences but had the following ASCII chars: ${found.map((character) => character.codePointAt(0)).join(', ')}`;
};

const common = { group: 'Common' } as const;
const errors = { group: 'Error Handling' } as const;

const pluginVersion = (displayName: string, order: number): OptionRow => ({
  type: 'STRING',
  default: null,
  importance: 'LOW',
  ...common,
  order,
  width: 'SHORT',
  displayName,
  doc: 'No effect: the worker always uses the installed version of the plugin.',
});

export const connectorOptions: Rows<{
  'tasks.max': 'INT';
  'tasks.max.enforce': 'BOOLEAN';
  'errors.retry.timeout': 'LONG';
  'errors.retry.delay.max.ms': 'LONG';
  'errors.tolerance': 'STRING';
  'errors.log.enable': 'BOOLEAN';
  'errors.log.include.messages': 'BOOLEAN';
}> = {
  name: {
    type: 'STRING',
    validate: connectorName,
    importance: 'HIGH',
    ...common,
    order: 1,
    width: 'MEDIUM',
    displayName: 'Connector name',
    doc: 'The name of this connector, unique in the cluster.',
  },
  'connector.class': {
    type: 'STRING',
    importance: 'HIGH',
    ...common,
    order: 2,
    width: 'LONG',
    displayName: 'Connector class',
    doc: 'The class name. The package and the suffix `Connector` can be left out: `FileStreamSource`.',
  },
  'connector.plugin.version': { ...pluginVersion('Connector version', 3), importance: 'MEDIUM', width: 'MEDIUM' },
  'tasks.max': {
    type: 'INT',
    default: 1,
    check: '[1,...]',
    importance: 'HIGH',
    ...common,
    order: 4,
    width: 'SHORT',
    displayName: 'Tasks max',
    doc: 'The maximum number of tasks.',
  },
  'tasks.max.enforce': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    ...common,
    order: 5,
    width: 'SHORT',
    displayName: 'Enforce tasks max',
    doc: 'Whether a connector fails if it creates more tasks than `tasks.max`.',
  },
  'key.converter': {
    type: 'CLASS',
    default: null,
    importance: 'LOW',
    ...common,
    order: 6,
    width: 'SHORT',
    displayName: 'Key converter class',
    doc: 'The converter for keys. Default: that of the worker.',
  },
  'key.converter.plugin.version': pluginVersion('Key converter version', 7),
  'value.converter': {
    type: 'CLASS',
    default: null,
    importance: 'LOW',
    ...common,
    order: 8,
    width: 'SHORT',
    displayName: 'Value converter class',
    doc: 'The converter for values. Default: that of the worker.',
  },
  'value.converter.plugin.version': pluginVersion('Value converter version', 9),
  'header.converter': {
    type: 'CLASS',
    default: null,
    importance: 'LOW',
    ...common,
    order: 10,
    width: 'SHORT',
    displayName: 'Header converter class',
    doc: 'The converter for headers. Default: that of the worker.',
  },
  'header.converter.plugin.version': pluginVersion('Header converter version', 11),
  transforms: {
    type: 'LIST',
    default: '',
    validate: uniqueAliases,
    importance: 'LOW',
    group: 'Transforms',
    order: 12,
    width: 'LONG',
    displayName: 'Transforms',
    doc: 'Names for the transformations, in their order. Each has a `transforms.<name>.type`.',
  },
  predicates: {
    type: 'LIST',
    default: '',
    validate: uniqueAliases,
    importance: 'LOW',
    group: 'Predicates',
    order: 13,
    width: 'LONG',
    displayName: 'Predicates',
    doc: 'Names for the predicates of transformations. Each has a `predicates.<name>.type`.',
  },
  'config.action.reload': {
    type: 'STRING',
    default: 'restart',
    check: '[none, restart]',
    importance: 'LOW',
    ...common,
    order: 14,
    width: 'MEDIUM',
    displayName: 'Reload Action',
    doc: 'No effect: values from config providers do not expire.',
  },
  'errors.retry.timeout': {
    type: 'LONG',
    default: 0,
    importance: 'MEDIUM',
    ...errors,
    order: 1,
    width: 'MEDIUM',
    displayName: 'Retry Timeout for Errors',
    doc: 'How long a failed operation is retried, in milliseconds; -1 means forever.',
  },
  'errors.retry.delay.max.ms': {
    type: 'LONG',
    default: 60_000,
    importance: 'MEDIUM',
    ...errors,
    order: 2,
    width: 'MEDIUM',
    displayName: 'Maximum Delay Between Retries for Errors',
    doc: 'The longest wait between two attempts.',
  },
  'errors.tolerance': {
    type: 'STRING',
    default: 'none',
    check: '[none, all]',
    importance: 'MEDIUM',
    ...errors,
    order: 3,
    width: 'SHORT',
    displayName: 'Error Tolerance',
    doc: '`none`: the first bad record fails the task. `all`: bad records are skipped.',
  },
  'errors.log.enable': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    ...errors,
    order: 4,
    width: 'SHORT',
    displayName: 'Log Errors',
    doc: 'Whether skipped records are logged.',
  },
  'errors.log.include.messages': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    ...errors,
    order: 5,
    width: 'SHORT',
    displayName: 'Log Error Details',
    doc: 'Whether the log names the origin of a failed record, such as its topic, partition and offset.',
  },
};

export const sinkOptions: typeof connectorOptions &
  Rows<{
    topics: 'LIST';
    'topics.regex': 'STRING';
    'errors.deadletterqueue.topic.name': 'STRING';
    'errors.deadletterqueue.topic.replication.factor': 'SHORT';
    'errors.deadletterqueue.context.headers.enable': 'BOOLEAN';
  }> = {
  ...connectorOptions,
  topics: {
    type: 'LIST',
    default: '',
    importance: 'HIGH',
    ...common,
    order: 4,
    width: 'LONG',
    displayName: 'Topics',
    doc: 'The topics to read.',
  },
  'topics.regex': {
    type: 'STRING',
    default: '',
    validate: validRegex,
    importance: 'HIGH',
    ...common,
    order: 4,
    width: 'LONG',
    displayName: 'Topics regex',
    doc: 'A pattern for the topics to read, instead of `topics`.',
  },
  'errors.deadletterqueue.topic.name': {
    type: 'STRING',
    default: '',
    importance: 'MEDIUM',
    ...errors,
    order: 6,
    width: 'MEDIUM',
    displayName: 'Dead Letter Queue Topic Name',
    doc: 'The dead-letter queue (DLQ): the topic that receives skipped records.',
  },
  'errors.deadletterqueue.topic.replication.factor': {
    type: 'SHORT',
    default: 3,
    importance: 'MEDIUM',
    ...errors,
    order: 7,
    width: 'MEDIUM',
    displayName: 'Dead Letter Queue Topic Replication Factor',
    doc: 'The replication factor of the dead-letter topic, if it has to be created. If unset, it is reduced to the number of machines. Otherwise the task fails with fewer brokers.',
  },
  'errors.deadletterqueue.context.headers.enable': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    ...errors,
    order: 8,
    width: 'MEDIUM',
    displayName: 'Enable Error Context Headers',
    doc: 'Whether headers with the reason are added to skipped records. Unless it is set, they get only the name of their topic.',
  },
};

const exactlyOnce = { group: 'Exactly Once Support', importance: 'MEDIUM' } as const;

export const sourceOptions: typeof connectorOptions = {
  ...connectorOptions,
  'topic.creation.groups': {
    type: 'LIST',
    default: '',
    validate: uniqueAliases,
    importance: 'LOW',
    group: 'Topic Creation',
    order: 1,
    width: 'LONG',
    displayName: 'Topic Creation Groups',
    doc: 'Names for groups of new topics. Each has `topic.creation.<name>.include`, `.partitions` and `.replication.factor`.',
  },
  'exactly.once.support': {
    type: 'STRING',
    default: 'requested',
    check: '(case insensitive) [REQUIRED, REQUESTED]',
    ...exactlyOnce,
    order: 2,
    width: 'SHORT',
    displayName: 'Exactly once support',
    doc: '`required` rejects the configuration unless both the connector and the worker support exactly-once delivery.',
  },
  'transaction.boundary': {
    type: 'STRING',
    default: 'poll',
    check: '(case insensitive) [INTERVAL, POLL, CONNECTOR]',
    ...exactlyOnce,
    order: 3,
    width: 'SHORT',
    displayName: 'Transaction Boundary',
    doc: 'When transactions are committed, with exactly-once support.',
  },
  'transaction.boundary.interval.ms': {
    type: 'LONG',
    default: null,
    check: '[0,...]',
    ...exactlyOnce,
    importance: 'LOW',
    order: 4,
    width: 'SHORT',
    displayName: 'Transaction boundary interval',
    doc: 'The time between two commits, with `transaction.boundary=interval`. Default: `offset.flush.interval.ms` of the worker.',
  },
  'offsets.storage.topic': {
    type: 'STRING',
    default: null,
    check: 'non-empty string',
    importance: 'LOW',
    group: 'offsets.topic',
    order: 1,
    width: 'LONG',
    displayName: 'Offsets topic',
    doc: 'A separate offsets topic for this connector.',
  },
};
