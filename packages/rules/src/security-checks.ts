/** Certificates, and the logins that each node tries in order to prove that it could connect again. */
import { type LoginProblem, loginProblemText, reportedLoginProblems } from '@millrace/config/internal';
import { DAY_MS } from '@millrace/text/internal/time-units';
import { type ClusterFacts, isUp, machineOf, valueOf } from './cluster-facts.js';
import { type Finding, named, remedy } from './finding.js';

const WARNING_MS = 30 * DAY_MS;
/** Automatic renewal usually begins when a third of the lifetime is left. A short-lived certificate is late only after that. */
const WARNING_SHARE = 1 / 4;

export function expiringCertificates(facts: ClusterFacts): Finding[] {
  const { nowMs } = facts;
  return facts.certificates.flatMap(({ name: title, validFromMs, validToMs, listeners }): Finding[] => {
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
        advice: 'Renew it, and replace the keystore file. Millrace reloads that within seconds.',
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
  const isExplained = ({ kind, peer }: LoginProblem): boolean =>
    kind === 'tls' &&
    (hasExpiredCertificate(facts, peer?.nodeId) ||
      facts.brokers.some(({ nodeId, failure }) => nodeId === peer?.nodeId && failure?.kind === 'tls'));
  const byCause = new Map<string, { readonly problem: LoginProblem; readonly nodeIds: Set<number> }>();
  for (const { nodeId, configs } of facts.brokers)
    for (const problem of withoutConsequences(reportedLoginProblems(configs)).filter((one) => !isExplained(one))) {
      const key = `${problem.kind} ${problem.user}`;
      const cause = byCause.get(key) ?? { problem, nodeIds: new Set() };
      cause.nodeIds.add(machineOf(facts, nodeId));
      byCause.set(key, cause);
    }
  const isHurt =
    !facts.brokers.every(isUp) ||
    facts.partitions.some(
      ({ replicas, inSyncReplicas, reassignment }) => reassignment === undefined && inSyncReplicas.length < replicas.length,
    );
  return Array.from(byCause.values(), ({ problem, nodeIds }) => ({
    check: 'logins',
    severity: isHurt ? 'error' : 'warning',
    title: `Broker ${named([...nodeIds])} cannot open new connections to the cluster`,
    ...explanation(problem),
    error: loginProblemText(problem),
    nodeIds: [...nodeIds],
  }));
}

/** A node tries the files that a restart would use. If they are unusable, its failed handshakes have the same cause. */
function withoutConsequences(problems: readonly LoginProblem[]): LoginProblem[] {
  const hasBadStores = (listener: string): boolean => problems.some((one) => one.kind === 'stores' && one.listener === listener);
  return problems.filter(({ kind, listener }) => kind !== 'tls' || !hasBadStores(listener));
}

/** Only a person has the passwords and the files, so none of these has a command to paste. */
function explanation({ kind, listener, user = '', mechanism = '' }: LoginProblem): Pick<Finding, 'detail' | 'advice'> {
  const caution = 'Restart no node until then.';
  switch (kind) {
    case 'credentials': {
      const repair = mechanism.startsWith('SCRAM')
        ? `Give it the password of the brokers' sasl.jaas.config: millrace configs --alter --user ${user} --add-config '${mechanism}=[password=…]'.`
        : `Make listener ${listener} of every node accept the credentials in the brokers' sasl.jaas.config.`;
      return { detail: `listener ${listener} does not authenticate user ${user}`, advice: `${repair} ${caution}` };
    }
    case 'authorization':
      return {
        detail: `user ${user} lacks the permission ClusterAction`,
        advice: `If that name comes from a wrong certificate, put the right one back. Otherwise allow it ClusterAction and Describe on the cluster with millrace acls, or add it to super.users. ${caution}`,
      };
    case 'tls':
      return {
        detail: `the TLS handshake on listener ${listener} fails`,
        advice: `Give each node a valid certificate for its host name, from a CA that all truststores have. ${caution}`,
      };
    default:
      return {
        detail: `the keys or settings of listener ${listener} would not work after a restart`,
        advice: `Put the right keystore, truststore and settings back. The log of the node has the reason. ${caution}`,
      };
  }
}
