/** Rules between the settings of a tiered topic (KIP-405, KIP-950, KIP-1241), with the messages that Kafka puts into responses. */
import type { ConfigProblem } from './problem.js';
import type { BrokerSettings, TopicSettings } from './typed-settings.js';

type Unit = 'ms' | 'bytes';

const SAME_AS_RETENTION = -2;
const NO_LIMIT = -1;
const units: readonly Unit[] = ['bytes', 'ms'];

/** The effective `local.retention.ms` or `local.retention.bytes` of a topic; -1 means no limit. */
export function localRetention(topic: TopicSettings, unit: Unit): number {
  const local = topic.long(`local.retention.${unit}`);
  return local === SAME_AS_RETENTION ? Math.max(NO_LIMIT, topic.long(`retention.${unit}`)) : local;
}

/** @param before the settings of the topic before the change */
export function tieringProblem(
  topic: TopicSettings,
  broker: BrokerSettings,
  before: Readonly<Record<string, string>>,
): ConfigProblem | null {
  if (!topic.boolean('remote.storage.enable')) {
    const wasEnabled = before['remote.storage.enable']?.trim().toLowerCase() === 'true';
    if (!wasEnabled || topic.boolean('remote.log.delete.on.disable')) return null;
    return problem(
      'It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read only, ' +
        'please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and delete all ' +
        'remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.',
    );
  }
  if (!broker.boolean('remote.log.storage.system.enable'))
    return problem('Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.');
  if (topic.list('cleanup.policy').includes('compact'))
    return problem('Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.');
  const problems = [retentionProblem, copyLagProblem, readOnlyProblem].flatMap((check) =>
    units.flatMap((unit) => check(topic, unit) ?? []),
  );
  return problems[0] ?? null;
}

function retentionProblem(topic: TopicSettings, unit: Unit): ConfigProblem | null {
  const [name, total] = [`local.retention.${unit}`, `retention.${unit}`] as const;
  if (topic.long(total) < 0) return null;
  if (topic.long(name) === NO_LIMIT) return invalid(topic, name, `Value must not be -1 as ${total} value is set as ${topic.text(total)}.`);
  if (topic.long(name) <= topic.long(total)) return null;
  return invalid(topic, name, `Value must not be more than ${total} property value: ${topic.text(total)}`);
}

function copyLagProblem(topic: TopicSettings, unit: Unit): ConfigProblem | null {
  const name = `remote.copy.lag.${unit}` as const;
  const local = localRetention(topic, unit);
  if (local === NO_LIMIT || topic.long(name) <= local) return null;
  return invalid(topic, name, `Value must not exceed local.retention.${unit} (effective value: ${local})`);
}

function readOnlyProblem(topic: TopicSettings, unit: Unit): ConfigProblem | null {
  const local = topic.long(`local.retention.${unit}`);
  if (!topic.boolean('remote.log.copy.disable') || local === SAME_AS_RETENTION || local === topic.long(`retention.${unit}`)) return null;
  return problem(
    `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and \`retention.${unit}\` must be set to the ` +
      'identical value because there will be no more logs copied to the remote storage.',
  );
}

function problem(reason: string): ConfigProblem {
  return { name: 'remote.storage.enable', value: null, reason, allowed: null, origin: null };
}

function invalid(topic: TopicSettings, name: string, reason: string): ConfigProblem {
  return { name, value: topic.text(name), reason, allowed: null, origin: null };
}
