/** The pages `/ready` and `/can-stop`. Each check returns null, or why it fails. */
import { describeQuorum } from '../metadata/controller-requests.js';
import { CLUSTER_METADATA_TOPIC } from '../metadata/internal-topics.js';
import type { BrokerServices } from './broker-services.js';
import { type CheckedPartition, type CheckedVoter, stopProblem } from './stop-check.js';

const QUORUM_TIMEOUT_MS = 2000;

type Check = () => Promise<{ readonly passes: boolean; readonly text: string }>;

/** By the path of their page. */
export function nodeChecks(node: BrokerServices, isRunning: () => boolean): Map<string, Check> {
  const check = (passed: string, failed: string, problemOf: () => Promise<string | null> | string | null): Check => {
    // Requests at the same time share one run, so that a flood of them cannot fill the queue to the controller.
    let running: ReturnType<Check> | null = null;
    const run: Check = async () => {
      const problem = isRunning() ? await problemOf() : 'the node is starting or stopping';
      return { passes: problem === null, text: problem === null ? passed : `${failed}: ${problem}` };
    };
    return () => (running ??= run().finally(() => (running = null)));
  };
  return new Map([
    ['/ready', check('ready', 'not ready', () => readinessProblem(node))],
    ['/can-stop', check('can stop', 'do not stop', () => whyNodeMustStay(node, false))],
    ['/can-stop/skip-unavoidable', check('can stop', 'do not stop', () => whyNodeMustStay(node, true))],
  ]);
}

/** For a node that has started and does not stop. */
export function readinessProblem({ quorum, image, nodeId, dynamicConfig }: BrokerServices): string | null {
  if (quorum.msWithoutLeader > 0) return 'the node has no contact with a leader of the quorum';
  if (quorum.isWaitingForRoom) return 'the disk of the metadata log is full';
  return dynamicConfig.broker.isBroker && image.brokers.get(nodeId)?.fenced !== false ? 'the broker is fenced' : null;
}

export async function whyNodeMustStay(node: BrokerServices, skipsUnavoidable: boolean): Promise<string | null> {
  const voters = node.quorum.msWithoutLeader > 0 ? null : await votersOf(node).catch(() => null);
  if (voters === null) return 'the node gets no response from a leader of the quorum, so it does not know the state of the cluster';
  return stopProblem({ nodeId: node.nodeId, partitions: partitionsOf(node), voters, skipsUnavoidable });
}

async function votersOf({ quorum, controller, nodeId }: BrokerServices): Promise<readonly CheckedVoter[] | null> {
  if (quorum.voters.every(({ id }) => id !== nodeId)) return [];
  const partitions = [{ partitionIndex: 0, unknownTags: undefined }];
  const request = { topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions, unknownTags: undefined }], unknownTags: undefined };
  const { topics } =
    quorum.leaderId === nodeId ? quorum.describe(request, 1) : await controller.send(describeQuorum, request, QUORUM_TIMEOUT_MS);
  const voters = topics[0]?.partitions[0]?.currentVoters ?? [];
  if (voters.length === 0) return null;
  return voters.map(({ replicaId, lastFetchTimestamp = -1, lastCaughtUpTimestamp = -1 }) => ({
    replicaId,
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
  }));
}

function* partitionsOf({ image, nodeId, dynamicConfig }: BrokerServices): Generator<CheckedPartition> {
  for (const { name: topic, partitions } of image.topics.byId.values()) {
    if (!partitions.some(({ isr }) => isr.includes(nodeId))) continue;
    const { minInSyncReplicas } = dynamicConfig.ofTopic(image, topic);
    for (const [partition, { replicas, isr }] of partitions.entries()) yield { topic, partition, replicas, isr, minInSyncReplicas };
  }
}
