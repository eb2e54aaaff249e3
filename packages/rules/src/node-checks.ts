/** Brokers that are down or slow, and the quorum. */
import { SLOWNESS_ENTRY } from '@millrace/config/offset-ranges';
import { addressText } from '@millrace/text/address';
import { type BrokerFacts, type ClusterFacts, isUp, loginsOf, machineOf, type QuorumFacts, valueOf } from './cluster-facts.js';
import { counted, type Finding, named, remedy } from './finding.js';
import { hasExpiredCertificate, isDenied } from './security-checks.js';
import { majorityOf } from './stop-check.js';

/** An idle voter fetches twice a second. */
const MAX_VOTER_DELAY_MS = 10_000;

/** For a node that may be down, frozen or cut off. */
const CHECK_PROCESS =
  'Check whether its process runs, and if not, start it. If it runs, check that its disk has room and that it reaches the controllers, and restart it if it hangs. Its log names a slow disk or a lack of CPU.';

const failures = {
  refused: 'it refuses connections',
  tls: 'the TLS handshake with it fails',
  login: 'it refuses credentials that other brokers accept',
  silent: 'it does not respond',
} as const;

export function slowBrokers(facts: ClusterFacts): Finding[] {
  return facts.brokers.flatMap(({ nodeId, configs }): Finding[] => {
    const causes = JSON.parse(valueOf(configs, SLOWNESS_ENTRY) ?? '[]') as string[];
    if (causes.length === 0) return [];
    return [
      {
        check: 'nodes',
        severity: 'warning',
        title: `Broker ${machineOf(facts, nodeId)}`,
        detail: causes.join(', and '),
        advice:
          'Look for other programs that load its machine, and for limits on its CPU or its volume. It can make other checks time out.',
        nodeIds: [nodeId],
      },
    ];
  });
}

export function missingController(facts: ClusterFacts): Finding[] {
  if (!(facts.quorum instanceof Error)) return [];
  const down = [...new Set(facts.brokers.filter((broker) => !isUp(broker)).map(({ nodeId }) => machineOf(facts, nodeId)))];
  const hint = down.length === 0 ? '' : ` Nodes that cannot be reached: ${named(down)}.`;
  const isRefused = loginsOf(facts).some(({ problems }) => problems.length > 0);
  const caveat = isRefused
    ? ' If they run, they may only be refusing the brokers: fix that finding first.'
    : ' If they run, look in their logs for a slow disk or a lack of CPU.';
  const nodeIds = stoppedControllerIds(facts);
  const cause = nodeIds.length === 0 ? '' : `controller${nodeIds.length === 1 ? '' : 's'} ${named(nodeIds)} cannot be reached, so `;
  return [
    {
      check: 'quorum',
      severity: 'error',
      title: 'No active controller',
      detail: `${cause}no partition gets a new leader, and topics and settings cannot change`,
      error: facts.quorum.message,
      advice: `Check that a majority of the controllers run and reach each other, and start those that are down.${caveat}${hint} No command can help until a controller is active.`,
      ...(nodeIds.length > 0 && { nodeIds }),
    },
  ];
}

export function deadBrokers(facts: ClusterFacts): Finding[] {
  const dead = deadIds(facts).filter((id) => !hasExpiredCertificate(facts, id) && !isDenied(facts, id));
  return [...new Set(dead.map((id) => machineOf(facts, id)))].map((id): Finding => {
    const nodeIds = dead.filter((one) => machineOf(facts, one) === id);
    const broker = facts.brokers.find(({ nodeId }) => nodeId === nodeIds[0]);
    const count = facts.partitions.flatMap(({ replicas }) => replicas).filter((one) => nodeIds.includes(one)).length;
    const isRunning = facts.fetchingBrokers.includes(nodeIds[0]!);
    const quorum = activeQuorum(facts);
    const isMissingVoter = quorum !== null && missingVoters(quorum).some(({ replicaId }) => nodeIds.includes(replicaId));
    return {
      check: 'nodes',
      // Clients still try a broker that is not fenced.
      severity: count > 0 || broker?.isFenced === false || isMissingVoter ? 'error' : 'warning',
      title: nodeIds.join() === String(id) ? `Broker ${id}` : `Broker ${id}, process ${named(nodeIds)}`,
      detail: `${stateOf(broker, isRunning)}. It has ${counted(count, 'replica')}${isMissingVoter ? `. ${votes(quorum)}` : ''}`,
      ...(broker?.failure && { error: broker.failure.message }),
      ...(adviceWhileRunning(facts, id, broker, isRunning) ?? adviceWhileDown(facts, id, nodeIds, broker)),
      nodeIds,
    };
  });
}

/** A voter that is also a broker, and is down, has its finding already. */
export function laggingVoters(facts: ClusterFacts): Finding[] {
  const quorum = activeQuorum(facts);
  if (quorum === null) return [];
  const dead = deadIds(facts);
  const oldestMs = newestFetchMs(quorum) - MAX_VOTER_DELAY_MS;
  const missing = missingVoters(quorum).filter(({ replicaId }) => !dead.includes(replicaId) && !isDenied(facts, replicaId));
  return missing.map(({ replicaId: id, replicaDirectoryId, lastFetchTimestamp }): Finding => {
    const isSilent = lastFetchTimestamp < Math.max(0, oldestMs);
    const isReplaced = isSilent && quorum.observers.some((one) => one.replicaId === id && one.lastFetchTimestamp >= Math.max(0, oldestMs));
    const removal = ['metadata-quorum', 'remove-controller', '--controller-id', id, `--controller-directory-id=${replicaDirectoryId}`];
    return {
      check: 'quorum',
      severity: isSilent ? 'error' : 'warning',
      title: `Controller ${id}`,
      detail: `node ${id} ${isReplaced ? 'has a new disk and no vote' : isSilent ? 'does not fetch the metadata log' : 'lags behind the metadata log'}. ${votes(quorum)}`,
      advice: `${isSilent ? `${CHECK_PROCESS}${aclHint(facts)} ` : ''}Stop no other controller until it has caught up.`,
      remedy: remedy('To watch it:', ['metadata-quorum', 'describe', '--replication']),
      nodeIds: [id],
      ...(isReplaced && {
        advice: 'Remove its old voter, and then run metadata-quorum add-controller on the node.',
        remedy: remedy('To remove it:', removal),
      }),
    };
  });
}

/** The quorum misses a voter only after some seconds. Until then it is a warning, because a restart looks the same. */
export function stoppedVoters(facts: ClusterFacts, earlier: readonly Finding[]): Finding[] {
  const isNamed = (id: number): boolean => earlier.some(({ check, nodeIds }) => check === 'quorum' && nodeIds?.includes(id) === true);
  return stoppedControllerIds(facts)
    .filter((nodeId) => !isNamed(nodeId))
    .map((nodeId) => {
      const isRefusing = refusingIds(facts).includes(nodeId);
      return {
        check: 'quorum',
        severity: 'warning',
        title: `Controller ${nodeId}`,
        detail: `node ${nodeId} ${isRefusing ? 'refuses connections' : 'does not respond'}`,
        advice: `${isRefusing ? 'Start it.' : CHECK_PROCESS} Stop no other controller until it has caught up.`,
        nodeIds: [nodeId],
      };
    });
}

/** A controller that is also a broker, or that the ACLs deny, has another finding. */
function stoppedControllerIds(facts: ClusterFacts): number[] {
  const ids = new Set([...refusingIds(facts), ...(facts.unreachableControllers ?? [])]);
  const brokerIds = [...facts.brokers.map(({ nodeId }) => nodeId), ...deadIds(facts)];
  return [...ids].filter((id) => !brokerIds.includes(id) && !isDenied(facts, id));
}

function refusingIds({ loginReports = [] }: ClusterFacts): number[] {
  return loginReports.filter(({ isDown }) => isDown).map(({ nodeId }) => nodeId);
}

/** Before Kafka 4.0, and after it was unregistered, a dead broker appears only among the replicas. */
function deadIds({ brokers, partitions }: ClusterFacts): number[] {
  const running = new Set(brokers.filter(isUp).map(({ nodeId }) => nodeId));
  const all = new Set([...brokers.map(({ nodeId }) => nodeId), ...partitions.flatMap(({ replicas }) => replicas)]);
  return [...all].filter((id) => !running.has(id));
}

function stateOf(broker: BrokerFacts | undefined, isRunning: boolean): string {
  if (broker?.failure) return failures[broker.failure.kind];
  if (broker === undefined) return isRunning ? 'it runs, but is not registered' : 'not running';
  return isRunning ? 'it runs, but is fenced' : 'fenced: it is down, or cannot follow the metadata';
}

type Advice = Pick<Finding, 'advice' | 'remedy'>;

/** Null if nothing shows that the node runs. Draining or unregistering a node that runs would make things worse. */
function adviceWhileRunning(facts: ClusterFacts, id: number, broker: BrokerFacts | undefined, isRunning: boolean): Advice | null {
  if (broker?.failure?.kind === 'tls')
    return { advice: 'Give it a valid certificate for its host name, from a CA that the clients trust.' };
  if (broker?.failure?.kind === 'login') return { advice: 'Compare its SASL settings with those of the other brokers, and read its log.' };
  if (facts.brokers.some((other) => isUp(other) && machineOf(facts, other.nodeId) === id))
    return {
      advice: 'Its supervisor restarts it. If it stays down, read the log of the node.',
      remedy: remedy('To watch it:', ['cluster', 'list-endpoints', '--include-fenced-brokers']),
    };
  if (!isRunning) return null;
  if (broker === undefined) return { advice: 'Restart it, so that it registers again.' };
  if (broker.isFenced) return { advice: 'It may be starting or stopping, or have a slow disk. If it stays fenced, read its log.' };
  return { advice: `The controller still hears from it. Check that clients can reach it at ${addressText(broker)}.${busyHint(broker)}` };
}

/** The command that unregisters a broker is given only once it has no replicas, so it never follows a drain that has failed. */
function adviceWhileDown(facts: ClusterFacts, id: number, nodeIds: readonly number[], broker: BrokerFacts | undefined): Advice {
  const start = adviceToStart(facts, broker);
  const own = facts.partitions.filter(({ replicas }) => replicas.some((replica) => nodeIds.includes(replica)));
  if (own.length === 0)
    return { advice: start, remedy: remedy('If it is gone for good, remove it:', ['cluster', 'unregister', '--id', id]) };
  const risk = own.some(({ leader }) => leader === null) ? ' An empty disk loses the records of its offline partitions.' : '';
  const advice = `${start} If it is gone for good, start a replacement with the same node.id.${risk}`;
  if (!facts.canReach({ type: 'drain', brokerIds: nodeIds })) return { advice };
  return { advice, remedy: remedy('Or move its replicas to other brokers:', ['cluster', 'drain', '--id', id]) };
}

/** Only a refused connection shows that no process runs. */
function adviceToStart(facts: ClusterFacts, broker: BrokerFacts | undefined): string {
  if (broker === undefined) return `${CHECK_PROCESS}${aclHint(facts)}`;
  const address = addressText(broker);
  if (broker.failure?.kind === 'refused') return `Start it, and check that it can be reached at ${address}.`;
  return `${CHECK_PROCESS} Clients must reach it at ${address}.${busyHint(broker)}${aclHint(facts)}`;
}

function busyHint({ failure }: BrokerFacts): string {
  return failure?.kind === 'silent' ? ' If it may only be busy, run the checks with a higher --timeout.' : '';
}

/** An older dedicated controller cannot report the nodes that it denies. */
function aclHint({ brokers }: ClusterFacts): string {
  const hasAcls = brokers.some(({ configs }) => (valueOf(configs, 'authorizer.class.name') ?? '') !== '');
  return hasAcls ? ' If its log says that the ACLs deny it, add its user to super.users of all nodes.' : '';
}

export function activeQuorum({ quorum }: ClusterFacts): QuorumFacts | null {
  return quorum instanceof Error ? null : quorum;
}

/** The timestamps are on the clock of the leader. */
function newestFetchMs({ voters }: QuorumFacts): number {
  return Math.max(0, ...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp));
}

export function missingVoters(quorum: QuorumFacts): QuorumFacts['voters'] {
  const oldestMs = Math.max(0, newestFetchMs(quorum) - MAX_VOTER_DELAY_MS);
  return quorum.voters.filter(({ replicaId, lastCaughtUpTimestamp }) => replicaId !== quorum.leaderId && lastCaughtUpTimestamp < oldestMs);
}

function votes(quorum: QuorumFacts): string {
  const { voters } = quorum;
  return `The quorum has ${voters.length - missingVoters(quorum).length} of ${voters.length} voters, and needs ${majorityOf(voters)}`;
}
