/** The pages `/ready`, `/caught-up` and `/can-stop`. */
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { Deadline } from '../metadata/deadline.js';
import type { NodeServices } from '../apis/services.js';
import { checkedQuorum } from '../apis/shared/checked-quorum.js';
import { loginReasons, replicaReasons } from '../apis/shared/stop-reasons.js';
import { blockingReasons, isVoterInSync, liveReplicas, quorumReasons, type StopFlags, stopPages, type StopReason } from '@millrace/rules';

/** A request for a page has no timeout. Together these stay below the ten seconds that the hook of the Helm chart waits. */
const LOGINS_TIMEOUT_MS = 6000;
const CLUSTER_TIMEOUT_MS = 2000;
const NOT_RUNNING = 'the node is starting or stopping';
const NO_LEADER = 'the node gets no response from a leader of the quorum, so it does not know the state of the cluster';
/** Apache Kafka does not accept ClusterAction for it. */
const DENIED = 'the active controller does not let this node describe the quorum: allow its user Describe on the cluster';

type Check = () => Promise<{ readonly passes: boolean; readonly text: string; readonly reasons?: readonly string[] }>;

/** By the path of their page. `companions` are the brokers that stop together with this one. */
export function nodeChecks(node: NodeServices, isRunning: () => boolean, companions: readonly number[] = []): Map<string, Check> {
  const check = (state: string, problemOf: () => Promise<string | null> | string | null): Check =>
    shared(async () => {
      const problem = isRunning() ? await problemOf() : NOT_RUNNING;
      return { passes: problem === null, text: problem === null ? state : `not ${state}: ${problem}` };
    });
  const stopCheck = (flags: StopFlags): Check =>
    shared(async () => {
      const reasons = isRunning() ? await whyNodeMustStay(node, flags, companions) : [{ kind: 'not-running', text: NOT_RUNNING }];
      if (reasons.length === 0) return { passes: true, text: 'can stop' };
      return {
        passes: false,
        text: `do not stop: ${reasons.map(({ text }) => text).join('; ')}`,
        reasons: [...new Set(reasons.map(({ kind }) => kind))],
      };
    });
  return new Map([
    ['/ready', check('ready', () => readinessProblem(node))],
    ['/caught-up', check('caught up', () => readinessProblem(node) ?? whyNodeIsBehind(node))],
    ...Array.from(stopPages, ([path, flags]) => [path, stopCheck(flags)] as const),
  ]);
}

/** Requests at the same time share one run, so that a flood of them cannot fill the queue to the controller. */
function shared(run: Check): Check {
  let running: ReturnType<Check> | null = null;
  return () => (running ??= run().finally(() => (running = null)));
}

/** For a node that has started and does not stop. */
export function readinessProblem(node: NodeServices): string | null {
  const { quorum, image, nodeId, dynamicConfig } = node;
  if (quorum.isWaitingForRoom) return 'the disk of the metadata log is full';
  if (quorum.msWithoutLeader > 0) return node.slowness.explain('the node has no contact with a leader of the quorum');
  return dynamicConfig.broker.isBroker && image.brokers.get(nodeId)?.fenced !== false ? 'the broker is fenced' : whyBrokerIsUnfit(node);
}

/**
 * A broker that leads an unfit replica stays ready, because no other one could take over. Otherwise a cluster whose disks are all full would
 * leave its load balancer, and nobody could read or delete its records. A failed directory does not count, because only a restart brings it back.
 */
function whyBrokerIsUnfit({ partitions, image, nodeId }: NodeServices): string | null {
  const unfit = [...partitions.all()].filter(({ health, isOffline }) => health !== 'fit' && !isOffline);
  if (unfit.some(({ isLeader }) => isLeader)) return null;
  const replaced = unfit.find(({ topicId, index }) => {
    const registration = image.partition(topicId, index);
    return registration !== undefined && registration.leader >= 0 && !registration.isr.includes(nodeId);
  });
  if (replaced === undefined) return null;
  return `the replica of ${replaced.name} ${replaced.health === 'cannotAppend' ? 'cannot append, because its disk is full' : 'is damaged'}`;
}

/** Leaves out partitions without a leader, which nobody can copy, and replicas that a reassignment adds, on which nothing relies yet. */
export async function whyNodeIsBehind(node: NodeServices): Promise<string | null> {
  const { image, nodeId } = node;
  for (const { name, partitions } of image.topics.byId.values()) {
    const behind = partitions.findIndex(
      ({ leader, replicas, addingReplicas, isr }) =>
        leader >= 0 && replicas.includes(nodeId) && !addingReplicas.includes(nodeId) && !isr.includes(nodeId),
    );
    if (behind >= 0) return `the replica of ${name}-${behind} is not in sync`;
  }
  const { broker: config } = node.dynamicConfig;
  const joinsQuorum = config.isController && config.boolean('controller.quorum.auto.join.enable');
  if (joinsQuorum && !isVoter(node)) return 'the controller is not a voter yet';
  if (!isVoter(node)) return null;
  try {
    const { voters } = await checkedQuorum(node, CLUSTER_TIMEOUT_MS);
    if (voters.every((voter) => voter.replicaId !== nodeId || isVoterInSync(voter, voters))) return null;
  } catch (error) {
    if (isDenial(error)) return DENIED;
  }
  return 'the metadata log is not in sync';
}

/** The logins come first, because they can take seconds, and the other nodes must be alive at the end. */
export async function whyNodeMustStay(node: NodeServices, flags: StopFlags, companions: readonly number[] = []): Promise<StopReason[]> {
  const ofLogins = flags.allowsLockout ? [] : await loginReasons(node, new Deadline(node.platform, LOGINS_TIMEOUT_MS));
  return blockingReasons([...ofLogins, ...(await clusterReasons(node, companions))], flags);
}

async function clusterReasons(node: NodeServices, companions: readonly number[]): Promise<StopReason[]> {
  if (node.quorum.msWithoutLeader > 0) return [{ kind: 'unknown', text: NO_LEADER }];
  const deadline = new Deadline(node.platform, CLUSTER_TIMEOUT_MS);
  const [ofQuorum, ofReplicas] = await Promise.all([voterReasons(node), replicaReasons(node, companions, deadline)]);
  return ofQuorum.some(({ kind }) => kind === 'unknown') ? ofQuorum : [...ofQuorum, ...ofReplicas];
}

async function voterReasons(node: NodeServices): Promise<StopReason[]> {
  const source = {
    describe: () => checkedQuorum(node, CLUSTER_TIMEOUT_MS),
    sleep: (delayMs: number) => sleep(node.platform.timers, delayMs, { keepAlive: false }),
  };
  try {
    const first = await source.describe();
    const { voters } = first;
    const isWanted = (id: number): boolean => id !== node.nodeId && voters.some(({ replicaId }) => replicaId === id);
    return quorumReasons({ nodeId: node.nodeId, voters, liveVoters: await liveReplicas(first, source, isWanted) });
  } catch (error) {
    if (!isDenial(error)) return [{ kind: 'unknown', text: NO_LEADER }];
    // The denial shows that the leader is alive, which must do for a node without a vote.
    return isVoter(node) ? [{ kind: 'unknown', text: DENIED }] : [];
  }
}

function isVoter({ quorum, nodeId }: NodeServices): boolean {
  return quorum.voters.some(({ id }) => id === nodeId);
}

function isDenial(error: unknown): boolean {
  return error instanceof KafkaError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}
