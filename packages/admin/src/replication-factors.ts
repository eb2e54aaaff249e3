/** Chooses the replication factor of the topics that the registry, Connect and the tools create. It also works on Apache Kafka. */
import type { Logger } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { resultsOf } from './results-of.js';
import type { Admin, CreatedTopic } from './index.js';

const DEFAULT_REPLICAS = 3;
const CLUSTER_DEFAULT = -1;

/** Fenced brokers count, because a topic keeps its factor after they return. */
export async function registeredBrokers(admin: Admin): Promise<number> {
  return (await admin.describeCluster({ includeFencedBrokers: true })).brokers.length;
}

/**
 * The factor that the cluster would give this new topic; null if the cluster does not return it.
 * @throws KafkaError if the cluster still waits for a broker
 */
export async function defaultReplicas(admin: Admin, topic: string): Promise<number | null> {
  const { error, replicationFactor } = await tryCreation(admin, topic, CLUSTER_DEFAULT);
  return error === null && replicationFactor > 0 ? replicationFactor : null;
}

/**
 * Limits the factor of these new topics to the number of brokers. They keep it, so each gets a warning if it is below the configured one.
 * @param configured null for three replicas, or one on each machine
 * @throws KafkaError if the cluster still waits for a broker
 */
export async function possibleReplicas(
  admin: Admin,
  topics: readonly string[],
  configured: number | null,
  logger: Logger,
): Promise<number> {
  const wanted = configured ?? DEFAULT_REPLICAS;
  let brokers = await registeredBrokers(admin);
  if (brokers < wanted) {
    if ((await tryCreation(admin, topics[0]!, wanted)).replicationFactor === wanted) brokers = wanted;
    else brokers = await registeredBrokers(admin);
  }
  if (configured === null) return brokers > 1 && (await hasFewMachines(admin)) ? CLUSTER_DEFAULT : Math.min(wanted, brokers);
  if (brokers >= configured) return configured;
  for (const topic of topics)
    logger.warn('the topic gets fewer replicas than configured, because there are not enough brokers', { topic, configured, brokers });
  return brokers;
}

/** Creates nothing. The cluster responds when the brokers that the topic needs have registered, if it knows that they will. */
async function tryCreation(admin: Admin, topic: string, replicationFactor: number): Promise<CreatedTopic> {
  const result = (await resultsOf(admin.createTopics([{ topic, partitions: 1, replicationFactor }], { validateOnly: true })))[0]!;
  if (result.error?.code === ErrorCode.REQUEST_TIMED_OUT || result.error?.code === ErrorCode.LEADER_NOT_AVAILABLE) throw result.error;
  return result;
}

/** Whether the brokers are processes of one or two machines. Only Millrace has those, and its default factor counts machines. */
async function hasFewMachines(admin: Admin): Promise<boolean> {
  const { brokers } = await admin.describeCluster();
  // The processes of a machine advertise the same host.
  const shared = brokers.find(({ host }, index) => brokers.findIndex((other) => other.host === host) < index);
  if (shared === undefined) return false;
  const [found] = await admin.describeConfigs([{ type: 'broker', name: String(shared.nodeId), names: ['millrace.machines'] }]);
  const machines = JSON.parse(found?.configs.find(({ name }) => name === 'millrace.machines')?.value ?? '[]') as { brokerIds: number[] }[];
  return machines.length < DEFAULT_REPLICAS && machines.some(({ brokerIds }) => brokerIds.length > 1);
}
