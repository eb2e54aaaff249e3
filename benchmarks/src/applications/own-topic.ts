/** The topic of one round. Its name is random, so that the benchmark never writes to or deletes anything that it has not created. */
import { randomUUID } from 'node:crypto';
import { Admin, type NewTopic } from '@millrace/admin';
import { KafkaError } from '@millrace/protocol';
import { untilServed } from '../cluster/cluster-topic.js';
import { interruption, unlessInterrupted } from '../interruption.js';
import { connectionOptions, type Properties } from './connection.js';

export const PREFIX = 'millrace-bench-';
const MAX_DELETE_MS = 30_000;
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
    const [created] = await admin.createTopics([{ topic, ...plan }], isTemporary ? { signal: interruption } : {});
    if (created?.error) {
      mayExist = created.error.retriable || created.error.name === 'TOPIC_ALREADY_EXISTS';
      throw new Error(`cannot create the topic ${topic}: ${created.error.message}`);
    }
    await unlessInterrupted(untilServed(admin, topic, plan.partitions));
    return await work(topic, admin);
  } finally {
    if (mayExist && !(isTemporary && interruption.aborted)) {
      const options = { signal: AbortSignal.timeout(MAX_DELETE_MS) };
      await warnUnlessDeleted(`topic ${topic}`, admin.deleteTopics([topic], options));
      if (groupOf !== undefined) await warnUnlessDeleted(`group ${groupOf(topic)}`, admin.deleteConsumerGroups([groupOf(topic)], options));
    }
    await admin.close();
  }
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
