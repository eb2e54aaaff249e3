/** Creates topics, and compares those that exist with the request. A producer may have created them with the broker's defaults. */
import { isRetriableFailure } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { itemError, retry, type AdminContext, type QuotaOptions } from './admin-context.js';
import { createTopics, type CreatedTopic, type NewTopic } from './create-topics.js';
import { describeConfigs, type ConfigEntry } from './describe-configs.js';

/** Brokers learn of a change after the controller has confirmed it, so a difference counts only if it is still there after this time. */
export const PROPAGATION_MS = 1_000;

/** The result of an existing topic has an error that says how the topic falls short, or else TOPIC_ALREADY_EXISTS. */
export async function ensureTopics(context: AdminContext, topics: readonly NewTopic[], options?: QuotaOptions): Promise<CreatedTopic[]> {
  const results = await createTopics(context, topics, options);
  const existing = new Set(results.filter(({ error }) => error?.code === ErrorCode.TOPIC_ALREADY_EXISTS).map(({ topic }) => topic));
  const compared = topics.filter(({ topic }) => existing.has(topic));
  let errors = await differences(context, compared);
  if (errors.size > 0) {
    await sleep(context.client.platform.timers, PROPAGATION_MS);
    const differing = compared.filter(({ topic }) => errors.has(topic));
    errors = await differences(context, differing);
  }
  return results.map((result) => ({ ...result, error: errors.get(result.topic) ?? result.error }));
}

async function differences(context: AdminContext, topics: readonly NewTopic[]): Promise<Map<string, KafkaError>> {
  const [counts, settings] = await Promise.all([partitionCounts(context, topics), currentSettings(context, topics)]);
  const errors = new Map<string, KafkaError>();
  for (const wanted of topics) {
    const { topic } = wanted;
    const count = counts.get(topic) ?? Infinity;
    const hasTooFew = count < wantedPartitions(wanted);
    const inherited = (settings.get(topic) ?? []).filter((entry) => inheritsAnother(entry, wanted.configs?.[entry.name]));
    const problems = inherited.map(({ name, value }) => `the default ${name}=${value} instead of ${wanted.configs?.[name]}`);
    if (hasTooFew) problems.unshift(`${count} of ${wantedPartitions(wanted)} partitions`);
    if (problems.length === 0) continue;
    const remedies = [
      ...(hasTooFew ? ['createPartitions (which moves keys to other partitions)'] : []),
      ...(inherited.length > 0 ? ['alterConfigs'] : []),
    ];
    const message =
      `topic '${topic}' exists with ${problems.join(' and ')}. A producer may have created it. ` +
      `Change it with ${remedies.join(' and ')}, or pass its current values to ensureTopics`;
    errors.set(topic, new KafkaError(hasTooFew ? ErrorCode.INVALID_PARTITIONS : ErrorCode.INVALID_CONFIG, message));
  }
  return errors;
}

function wantedPartitions({ assignments, partitions }: NewTopic): number {
  return assignments?.length ?? partitions ?? -1;
}

function partitionCounts(context: AdminContext, topics: readonly NewTopic[]): Promise<Map<string, number>> {
  const names = topics.filter((topic) => wantedPartitions(topic) > 1).map(({ topic }) => topic);
  return readTopics(context, 'partitions', names, async () => {
    const response = await context.client.metadata.ask({ topics: names, allowAutoTopicCreation: false });
    return response.topics.map(({ name, errorCode, partitions }) => ({ topic: name ?? '', errorCode, found: partitions.length }));
  });
}

function currentSettings(context: AdminContext, topics: readonly NewTopic[]): Promise<Map<string, readonly ConfigEntry[]>> {
  const resources = topics
    .map(({ topic, configs }) => ({ type: 'topic' as const, name: topic, names: Object.keys(configs ?? {}) }))
    .filter(({ names }) => names.length > 0);
  const topicNames = resources.map(({ name }) => name);
  return readTopics(context, 'settings', topicNames, async () => {
    const described = await describeConfigs(context, resources);
    return described.map(({ name, error, configs }) => ({ topic: name, errorCode: error?.code ?? ErrorCode.NONE, found: configs }));
  });
}

/** Leaves out what the cluster does not show: a program may be allowed to create a topic, but not to describe it. */
async function readTopics<Found>(
  context: AdminContext,
  what: string,
  topics: readonly string[],
  read: () => Promise<{ topic: string; errorCode: number; found: Found }[]>,
): Promise<Map<string, Found>> {
  const results = new Map<string, Found>();
  if (topics.length === 0) return results;
  let refusal = '';
  const attempt = async (): Promise<void> => {
    for (const { topic, errorCode, found } of await read()) {
      const error = itemError(errorCode, `topic '${topic}'`);
      if (error === null) results.set(topic, found);
      // Another client may have created the topic just now, and this broker does not know it yet.
      else if (isRetriableFailure(error)) throw error;
      else refusal = error.message;
    }
  };
  try {
    await retry(context, `reading the ${what} of existing topics`, attempt);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNSUPPORTED_VERSION) throw error;
    refusal = error.message;
  }
  if (refusal !== '') context.client.platform.logger.warn(`ensureTopics cannot check the ${what} of an existing topic`, { error: refusal });
  return results;
}

/** A value that was set on the topic is an operator's decision, and stays. */
function inheritsAnother({ value, source, type }: ConfigEntry, wanted: string | null | undefined): boolean {
  if (value === null || wanted === null || wanted === undefined || source === 'DYNAMIC_TOPIC_CONFIG' || source === 'UNKNOWN') return false;
  return normalized(value, type) !== normalized(wanted, type);
}

/** The broker returns values in its own spelling, such as `0.5` for `0.50`. */
function normalized(value: string, type: ConfigEntry['type']): string {
  if (['INT', 'SHORT', 'LONG', 'DOUBLE'].includes(type)) return String(Number(value));
  const items = value.split(',').map((item) => item.trim().toLowerCase());
  return items.toSorted().join();
}
