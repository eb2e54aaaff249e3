/** Certificates, and the logins that each node tries in order to prove that it could connect again. */
import { type LoginProblem, loginProblemText, reportedNodeUsers } from '@millrace/config';
import { DAY_MS } from '@millrace/text/time-units';
import { type ClusterFacts, isUp, loginsOf, machineOf, valueOf } from './cluster-facts.js';
import { type Finding, named, remedy } from './finding.js';
import { forgottenTruststore } from './forgotten-truststore.js';

const WARNING_MS = 30 * DAY_MS;
/** Automatic renewal usually begins when a third of the lifetime is left. A short-lived certificate is late only after that. */
const WARNING_SHARE = 1 / 4;
const RENEW_ISSUER =
  'It is a CA. If the truststores of all nodes and clients have it, add its successor to them first. Then replace each keystore with one from the successor. Millrace reloads the files within seconds.';

interface Cause {
  readonly problem: Pick<LoginProblem, 'kind' | 'listener' | 'user' | 'mechanism' | 'peer'>;
  readonly error: string;
  /** The first error of each node. */
  readonly errors: Map<number, string>;
  /** The two ends of each connection that fails. */
  readonly links: { readonly from: number; readonly to: number }[];
}

export function expiringCertificates(facts: ClusterFacts): Finding[] {
  const { nowMs } = facts;
  return facts.certificates.flatMap(({ name: title, validFromMs, validToMs, isIssuer, listeners }): Finding[] => {
    if (validToMs - nowMs > Math.min(WARNING_MS, (validToMs - validFromMs) * WARNING_SHARE)) return [];
    const users = listeners.map(({ name, nodeId }) => ({ name, id: machineOf(facts, nodeId) }));
    const places = new Map(users.map((user) => [`${user.name} of node ${user.id}`, user]));
    const reloads = [...places.values()].flatMap(({ name, id }) => {
      const setting = `listener.name.${name.toLowerCase()}.ssl.keystore.location`;
      const configs = facts.brokers.find(({ nodeId }) => nodeId === id)?.configs;
      const path = valueOf(configs, setting) ?? valueOf(configs, 'ssl.keystore.location');
      return path === null ? [] : [['configs', '--alter', '--broker', id, '--add-config', `${setting}=${path}`]];
    });
    const hasExpired = validToMs < nowMs;
    return [
      {
        check: 'certificates',
        severity: hasExpired ? 'error' : 'warning',
        title: `Certificate ${title}`,
        detail: `${hasExpired ? 'expired' : 'expires'} on ${new Date(validToMs).toISOString().slice(0, 10)}; listener ${named([...places.keys()])}`,
        advice: isIssuer ? RENEW_ISSUER : 'Renew it, and replace the keystore file. Millrace reloads that within seconds.',
        remedy: reloads.length === 0 ? undefined : remedy('For Apache Kafka, or to use another file:', ...reloads),
        nodeIds: [...new Set(users.map(({ id }) => id))],
      },
    ];
  });
}

/** The other rules leave out what this explains. */
export function hasExpiredCertificate({ certificates, nowMs }: ClusterFacts, nodeId: number | undefined): boolean {
  return certificates.some(({ validToMs, listeners }) => validToMs < nowMs && listeners.some((listener) => listener.nodeId === nodeId));
}

/** All nodes report a deleted user or a bad certificate, and it is one cause. It is a risk until a replica or a broker is missing. */
export function failedLogins(facts: ClusterFacts): Finding[] {
  const logins = loginsOf(facts);
  const hasBadStores = (id: number | undefined, listener: string): boolean =>
    logins.some(({ nodeId, problems }) => nodeId === id && problems.some((one) => one.kind === 'stores' && one.listener === listener));
  // A node tries the files that a restart would use. If they are unusable, the failed handshakes have the same cause.
  const isExplained = (id: number, { kind, peer, listener }: LoginProblem): boolean =>
    kind === 'tls' &&
    (hasBadStores(id, listener) ||
      hasBadStores(peer?.nodeId, listener) ||
      hasExpiredCertificate(facts, peer?.nodeId) ||
      facts.brokers.some(({ nodeId, failure }) => nodeId === peer?.nodeId && failure?.kind === 'tls'));
  // The finding about the certificate says to renew it. Putting the earlier files back would be wrong.
  const isExpiry = (id: number, { kind, reason }: LoginProblem): boolean =>
    kind === 'stores' && reason.includes(' expired on ') && hasExpiredCertificate(facts, id);
  const byCause = new Map<string, Cause>();
  const add = (problem: Cause['problem'], error: string, nodeId: number | null): void => {
    const key = `${problem.kind} ${problem.user}`;
    const cause = byCause.get(key) ?? { problem, error, errors: new Map<number, string>(), links: [] };
    const machineId = nodeId === null ? null : machineOf(facts, nodeId);
    if (machineId !== null && !cause.errors.has(machineId)) cause.errors.set(machineId, error);
    if (machineId !== null && problem.peer !== undefined) cause.links.push({ from: machineId, to: machineOf(facts, problem.peer.nodeId) });
    byCause.set(key, cause);
  };
  const reported = logins.flatMap(({ nodeId, problems }) => problems.map((problem) => ({ nodeId, problem })));
  const unexplained = reported.filter(({ nodeId, problem }) => !isExplained(nodeId, problem) && !isExpiry(nodeId, problem));
  for (const { nodeId, problem } of unexplained) add(problem, loginProblemText(problem), nodeId);
  for (const { nodeId, denials } of logins)
    for (const { user, host, nodeId: deniedId } of denials)
      add({ kind: 'authorization', listener: '', user }, `node ${nodeId} denies the fetches of User:${user} from ${host}`, deniedId);
  const voters = facts.quorum instanceof Error ? [] : (facts.quorum?.voters ?? []);
  const isHurt =
    !facts.brokers.every(isUp) ||
    voters.some(({ replicaId }) => isDenied(facts, replicaId)) ||
    facts.partitions.some(
      ({ replicas, inSyncReplicas, reassignment }) => reassignment === undefined && inSyncReplicas.length < replicas.length,
    );
  return Array.from(byCause.values(), (cause) => {
    const { problem } = cause;
    const { title, nodeIds } = blameOf(facts, cause);
    const explained = mistypedPassword(facts, cause) ?? explanation(problem);
    const finding: Finding = {
      check: 'logins',
      severity: isHurt ? 'error' : 'warning',
      title,
      ...explained,
      error: errorOf(cause),
      nodeIds,
    };
    const forgottenId = forgottenTruststore(
      facts,
      unexplained.filter((one) => one.problem.kind === problem.kind),
    );
    return forgottenId === null ? finding : withTruststoreAdvice(finding, forgottenId, cause);
  });
}

/** A certificate from a wrong CA looks the same, and trusting that CA would be a mistake, so the other advice stays. */
function withTruststoreAdvice(finding: Finding, nodeId: number, { links }: Cause): Finding {
  const otherwise = finding.advice.charAt(0).toLowerCase() + finding.advice.slice(1);
  const linkedIds = new Set(links.flatMap(({ from, to }) => [from, to]));
  const otherIds = [...linkedIds].filter((id) => id !== nodeId).toSorted((left, right) => left - right);
  // A node that refuses only itself may just as well have the old keystore.
  const keystore = otherIds.length === 0 ? ' If that has it, give the node a keystore from the new CA.' : '';
  const advice = `If you are changing the CA, add the new one to the truststore of node ${nodeId}.${keystore} Otherwise ${otherwise}`;
  if (otherIds.length === 0) return { ...finding, advice };
  return { ...finding, title: `Node ${nodeId} does not trust ${nodesText('node', otherIds)}`, advice, nodeIds: [nodeId, ...otherIds] };
}

/** A failed handshake does not show which side is wrong. A node that has a part in all of them is, and otherwise both sides are named. */
function blameOf(facts: ClusterFacts, { problem, errors, links }: Cause): { title: string; nodeIds: number[] } {
  const reporters = [...errors.keys()];
  if (problem.kind === 'authorization')
    return { title: `The ACLs deny ${reporters.length === 0 ? 'a broker' : nodesText('node', reporters)}`, nodeIds: reporters };
  const textOf = (ids: readonly number[]): string => {
    const brokerCount = ids.filter((id) => facts.brokers.some(({ nodeId }) => nodeId === id)).length;
    if (brokerCount === 0) return nodesText('Controller', ids);
    return nodesText(brokerCount === ids.length ? 'Broker' : 'Node', ids);
  };
  const ofReporters = { title: `${textOf(reporters)} cannot open new connections to the cluster`, nodeIds: reporters };
  // All nodes have the same SCRAM credentials, so the peer does not matter.
  if (links.length === 0 || reporters.length === 1 || problem.mechanism?.startsWith('SCRAM') === true) return ofReporters;
  const peers = [...new Set(links.map(({ to }) => to))].toSorted((left, right) => left - right);
  const common = peers.filter((id) => links.every(({ from, to }) => from === id || to === id));
  if (common.length === 1)
    return { title: `${textOf(common)} and the other nodes cannot open new connections to each other`, nodeIds: common };
  if (peers.every((id) => reporters.includes(id))) return ofReporters;
  const title = `${textOf(reporters)} cannot open new connections to ${textOf(peers).toLowerCase()}`;
  return { title, nodeIds: [...new Set([...reporters, ...peers])] };
}

/**
 * If another broker authenticates as the same user, the cluster has the right password, and a change would lock that one out. Only a
 * leader counts, because a broker that has just started has not tried yet.
 */
function mistypedPassword(facts: ClusterFacts, { problem, errors }: Cause): Pick<Finding, 'detail' | 'advice'> | null {
  const { kind, user, mechanism } = problem;
  if (kind !== 'credentials' || mechanism?.startsWith('SCRAM') !== true) return null;
  const accepted = facts.brokers.find(
    ({ nodeId, configs }) =>
      !errors.has(machineOf(facts, nodeId)) &&
      reportedNodeUsers(configs).some((one) => one.user === user && one.mechanism === mechanism) &&
      facts.partitions.some(({ leader }) => leader?.nodeId === nodeId),
  );
  if (accepted === undefined) return null;
  const acceptedId = machineOf(facts, accepted.nodeId);
  return {
    detail: `the password of user ${user} is refused, although that of broker ${acceptedId} works`,
    advice: `Copy the password in sasl.jaas.config from broker ${acceptedId} to ${nodesText('broker', [...errors.keys()])}, and restart only what you have corrected, one at a time.`,
  };
}

/** Each node has its own files, so two of them can have different mistakes. */
function errorOf({ problem, error, errors }: Cause): string {
  if (problem.kind !== 'stores' || new Set(errors.values()).size < 2) return error;
  return named(Array.from(errors, ([nodeId, text]) => `node ${nodeId}: ${text}`));
}

/** The other rules leave out what this explains. */
export function isDenied(facts: ClusterFacts, nodeId: number): boolean {
  return loginsOf(facts).some(({ denials }) => denials.some((denied) => denied.nodeId === nodeId));
}

/** A node reads the ACLs only after a quorum has formed. Until then it accepts only super users. */
export function controllersWithoutSuperUser({ brokers, quorum }: ClusterFacts, earlier: readonly Finding[]): Finding[] {
  const voters = quorum instanceof Error ? [] : (quorum?.voters ?? []);
  if (voters.length < 2 || earlier.some(({ check }) => check === 'logins')) return [];
  const missing = brokers
    .filter(({ nodeId }) => voters.some(({ replicaId }) => replicaId === nodeId))
    .flatMap(({ nodeId, configs }) => {
      const listener = valueOf(configs, 'controller.listener.names')?.split(',')[0]?.trim().toUpperCase();
      const login = reportedNodeUsers(configs).find((one) => one.listener.toUpperCase() === listener);
      return login?.acls ? [{ nodeId, principal: `User:${login.user}` }] : [];
    });
  if (missing.length === 0) return [];
  const nodeIds = missing.map(({ nodeId }) => nodeId);
  return [
    {
      check: 'logins',
      severity: 'warning',
      title: `super.users lacks ${nodesText('controller', nodeIds)}`,
      detail: 'after all controllers have stopped, only super users can form the quorum',
      advice: `Add ${[...new Set(missing.map(({ principal }) => principal))].join(';')} to super.users of all nodes, and restart one at a time.`,
      nodeIds,
    },
  ];
}

function nodesText(noun: string, ids: readonly number[]): string {
  return `${noun}${ids.length === 1 ? '' : 's'} ${named(ids)}`;
}

function explanation({ kind, listener, user = '', mechanism = '' }: Cause['problem']): Pick<Finding, 'detail' | 'advice' | 'remedy'> {
  const caution = 'Restart no node until then.';
  switch (kind) {
    case 'credentials': {
      const detail = `listener ${listener} does not authenticate user ${user}`;
      if (!/^SCRAM-SHA-\d+$/.test(mechanism))
        return {
          detail,
          advice: `Make listener ${listener} of every node accept the credentials in the brokers' sasl.jaas.config. ${caution}`,
        };
      const command = ['configs', '--alter', '--user', user, '--add-config', { expanded: `${mechanism}=[password=$BROKER_PASSWORD]` }];
      return {
        detail,
        advice: `Give it the password of the brokers' sasl.jaas.config. ${caution}`,
        remedy: remedy('Set the shell variable BROKER_PASSWORD to that password, and run:', command),
      };
    }
    case 'authorization':
      return {
        detail: `user ${user} is not in super.users, and lacks the permission ClusterAction`,
        advice: `If that name comes from a wrong certificate, put the right one back. Otherwise allow it ClusterAction. ${caution} Afterwards add it to super.users of all nodes.`,
        remedy: remedy('Only if it is the user of a node:', [
          'acls',
          '--add',
          '--cluster',
          '--operation',
          'ClusterAction',
          '--allow-principal',
          `User:${user}`,
        ]),
      };
    case 'tls':
      return {
        detail: `the TLS handshake on listener ${listener} fails`,
        advice: `Give each node a valid certificate for its host name, from a CA that all truststores have. If it has an extended key usage, that must include serverAuth and clientAuth. ${caution}`,
      };
    default:
      return {
        detail: `the keys or settings of listener ${listener} would not work after a restart`,
        advice: `Put the right keystore, truststore and settings back. The log of the node has the reason. ${caution}`,
      };
  }
}
