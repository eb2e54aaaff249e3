/** The topic of one round. Its name is random, so that the benchmark never writes to or deletes anything that it has not created. */
import { randomUUID } from 'node:crypto';
import { Admin, type CreatedTopic, type NewTopic } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { KafkaError } from '@millrace/protocol';
import { untilServed } from '../cluster/cluster-topic.js';
import { interruption, unlessInterrupted } from '../interruption.js';
import { RETENTION_MS } from './application.js';
import { connectionOptions, type Properties } from './connection.js';

export const PREFIX = 'millrace-bench-';
const MAX_DELETE_MS = 30_000;
const limitedRetention = { 'cleanup.policy': 'delete', 'retention.ms': String(RETENTION_MS) };
const refusedConfig: readonly string[] = ['POLICY_VIOLATION', 'INVALID_CONFIG'];
const absent: readonly string[] = ['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND'];

export interface Destination {
  readonly bootstrapServers: string;
  /** Null for brokers that the benchmark has started. They stop at Ctrl-C too, and their directory is deleted as a whole. */
  readonly properties: Properties | null;
}

export interface TopicPlan extends Omit<NewTopic, 'topic'> {
  readonly partitions: number;
  /** The consumer group that is deleted with the topic. */
  readonly groupOf?: (topic: string) => string;
}

export async function onOwnTopic<T>(
  { bootstrapServers, properties }: Destination,
  { groupOf, ...plan }: TopicPlan,
  work: (topic: string, admin: Admin) => Promise<T>,
): Promise<T> {
  interruption.throwIfAborted();
  const topic = `${PREFIX}${randomUUID()}`;
  const isTemporary = properties === null;
  const admin = new Admin(connectionOptions(bootstrapServers, properties));
  let mayExist = true;
  try {
    // On the user's cluster, Ctrl-C waits for this call. Otherwise the deletion could overtake it.
    const [created] = await (isTemporary
      ? resultsOf(admin.createTopics([{ topic, ...plan }], { signal: interruption }))
      : createWithLimitedRetention(admin, { topic, ...plan }));
    if (created?.error) {
      mayExist = created.error.retriable || created.error.name === 'TOPIC_ALREADY_EXISTS';
      const mayBeTooMany = ['POLICY_VIOLATION', 'INVALID_PARTITIONS'].includes(created.error.name);
      const advice = mayBeTooMany ? `\nIf the cluster allows fewer than ${plan.partitions} partitions, pass --partitions.` : '';
      throw new Error(`cannot create the topic ${topic}: ${created.error.message}${advice}`);
    }
    await unlessInterrupted(untilServed(admin, topic, plan.partitions));
    return await work(topic, admin);
  } finally {
    if (mayExist && !(isTemporary && interruption.aborted)) {
      const options = { signal: AbortSignal.timeout(MAX_DELETE_MS) };
      await warnUnlessDeleted(`topic ${topic}`, resultsOf(admin.deleteTopics([topic], options)));
      if (groupOf !== undefined)
        await warnUnlessDeleted(`group ${groupOf(topic)}`, resultsOf(admin.deleteConsumerGroups([groupOf(topic)], options)));
    }
    await admin.close();
  }
}

/** Some managed services have a minimum retention, or let no client set one. The benchmark must still run there. */
async function createWithLimitedRetention(admin: Admin, topic: NewTopic): Promise<CreatedTopic[]> {
  const limited = await resultsOf(admin.createTopics([{ ...topic, configs: { ...limitedRetention, ...topic.configs } }]));
  const refusal = limited[0]!.error;
  if (refusal === null || !refusedConfig.includes(refusal.name)) return limited;
  const plain = await resultsOf(admin.createTopics([topic]));
  if (plain[0]!.error === null)
    console.error(`Warning: the cluster refused a retention of one hour, so ${topic.topic} has the cluster's default: ${refusal.message}`);
  return plain;
}

/** An exception would hide the result or the error of the round. */
async function warnUnlessDeleted(what: string, deleting: Promise<readonly { readonly error: Error | null }[]>): Promise<void> {
  const error = await deleting.then(
    ([result]) => result!.error,
    (thrown: Error) => thrown,
  );
  if (error === null || (error instanceof KafkaError && absent.includes(error.name))) return;
  console.error(`bench: cannot delete the ${what}, so delete it yourself: ${error.message}`);
  process.exitCode = 1;
}
