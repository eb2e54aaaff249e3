/**
 * What a node reports about its own logins to other nodes. Kafka's protocol has no field for that, so it comes as read-only entries of
 * DescribeConfigs, whose values are JSON.
 */

/** A node has this entry only while a restart could not connect. */
export const LOGIN_PROBLEMS_ENTRY = 'millrace.login.problems';
/** A response has this entry only on request. */
export const NODE_USERS_ENTRY = 'millrace.login.users';
/** On request: the users of this broker. On a controller listener, those of all brokers whose heartbeats the node gets. */
export const BROKER_USERS_ENTRY = 'millrace.login.brokers';
/** A node has this entry only while its ACLs deny the fetches of another node. */
export const DENIED_NODES_ENTRY = 'millrace.login.denials';
/** The brokers that respond to this one now. A response for the defaults of all brokers has it on request. */
export const RESPONDING_BROKERS_ENTRY = 'millrace.responding.brokers';
/** The dedicated controllers that do not respond to this broker now. A response has this entry only on request. */
export const UNREACHABLE_CONTROLLERS_ENTRY = 'millrace.unreachable.controllers';
/**
 * With the ID of a node after it: the reasons against a stop that only this node knows. The node has the entry on request. So has a response
 * for the defaults of all brokers, for which the broker asks the node.
 */
export const STOP_REASONS_PREFIX = 'millrace.stop.reasons.';
/** On request, a node checks its logins, and has the result in this entry. For the defaults of all brokers, a broker asks all nodes. */
export const LOGIN_REPORT_ENTRY = 'millrace.login.reports';
/** With a number after it, this key of a request says for how many milliseconds the caller waits for a check. */
export const TIMEOUT_PREFIX = 'millrace.timeout.ms.';

/** `unsupported`: the node responds without the entry, as Apache Kafka does. */
export type NodeAnswer<Reason> =
  | { readonly type: 'reasons'; readonly reasons: readonly Reason[] }
  | { readonly type: 'unsupported' }
  | { readonly type: 'failed'; readonly error: string };

export interface LoginProblem {
  /**
   * - `credentials`: the peer refuses the SASL login.
   * - `tls`: the two sides do not accept each other's certificates, protocols or cipher suites.
   * - `stores`: the node cannot use its key store or trust store as it is now, and runs with what it read earlier.
   * - `authorization`: the user of the node lacks the permission ClusterAction.
   */
  readonly kind: 'credentials' | 'tls' | 'stores' | 'authorization';
  readonly listener: string;
  readonly reason: string;
  /** It can be the node itself. */
  readonly peer?: { readonly nodeId: number; readonly address: string };
  readonly user?: string;
  readonly mechanism?: string;
}

/** Who a node is on one of the listeners between nodes. */
export interface NodeUser {
  readonly listener: string;
  /** The name of its principal. */
  readonly user: string;
  /** Null without SASL. */
  readonly mechanism: string | null;
  /** Null if ACLs cannot lock it out, because it is a super user or there is no authorizer. */
  readonly acls: { readonly host: string; readonly allowEveryoneIfNoAclFound: boolean } | null;
  /** Whether its credentials failed in the last check. */
  readonly isRefused: boolean;
}

export interface BrokerUsers {
  readonly nodeId: number;
  readonly users: readonly NodeUser[];
}

export interface DeniedNode {
  readonly user: string;
  readonly host: string;
  /** Null if it is unknown. */
  readonly nodeId: number | null;
}

/** A CA on which the certificate of a listener depends. */
export interface ListenerIssuer {
  readonly listener: string;
  readonly subject: string;
  /** The SHA-256 hash of the certificate. */
  readonly fingerprint: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface LoginReport {
  readonly nodeId: number;
  /** It refuses connections, so the rest is empty. */
  readonly isDown: boolean;
  readonly problems: readonly LoginProblem[];
  readonly denials: readonly DeniedNode[];
  /** The new check took too long, so the problems are those of an older one. */
  readonly isStale?: boolean;
  /** The nodes to which a login is still under way. */
  readonly uncheckedPeers?: readonly number[];
  /** The check has found changed stores. */
  readonly hasNewStores: boolean;
  /** A handshake need not show the root CA, which only the truststore has. */
  readonly issuers?: readonly ListenerIssuer[];
}

type Entries = readonly { readonly name: string; readonly value: string | null }[];

/** The keys of a request for a check that must end within `timeoutMs`. */
export function checkKeys(key: string, timeoutMs: number): string[] {
  return [key, `${TIMEOUT_PREFIX}${Math.floor(timeoutMs)}`];
}

export function reportedLoginProblems(entries: Entries): LoginProblem[] {
  return listIn(entries, LOGIN_PROBLEMS_ENTRY) as LoginProblem[];
}

export function reportedLogins(entries: Entries): LoginReport[] {
  return listIn(entries, LOGIN_REPORT_ENTRY) as LoginReport[];
}

export function reportedNodeUsers(entries: Entries): NodeUser[] {
  return listIn(entries, NODE_USERS_ENTRY) as NodeUser[];
}

export function reportedBrokerUsers(entries: Entries): BrokerUsers[] {
  return listIn(entries, BROKER_USERS_ENTRY) as BrokerUsers[];
}

export function reportedDeniedNodes(entries: Entries): DeniedNode[] {
  return listIn(entries, DENIED_NODES_ENTRY) as DeniedNode[];
}

export function reportedUnreachableControllers(entries: Entries): number[] {
  return listIn(entries, UNREACHABLE_CONTROLLERS_ENTRY) as number[];
}

/** Null if the broker does not report them. */
export function reportedRespondingBrokers(entries: Entries): number[] | null {
  return entries.some(({ name }) => name === RESPONDING_BROKERS_ENTRY) ? (listIn(entries, RESPONDING_BROKERS_ENTRY) as number[]) : null;
}

/** Null if the response lacks the entry. */
export function reportedNodeAnswer<Reason>(entries: Entries, nodeId: number): NodeAnswer<Reason> | null {
  const value = entries.find(({ name }) => name === `${STOP_REASONS_PREFIX}${nodeId}`)?.value ?? null;
  return value === null ? null : (JSON.parse(value) as NodeAnswer<Reason>);
}

/** The subject of the sentence is the node that reports the problem. */
export function loginProblemText({ kind, listener, reason, peer, user }: LoginProblem): string {
  if (kind === 'stores') return `the key store or trust store of listener ${listener} cannot be used: ${reason}`;
  if (kind === 'authorization') return `the node is User:${user} on listener ${listener}, and ${reason}`;
  const target = `listener ${listener}${peer === undefined ? '' : ` of node ${peer.nodeId}`}`;
  if (kind === 'tls') return `a new TLS connection to ${target} fails: ${reason}`;
  return `authentication${user === undefined ? '' : ` as ${user}`} to ${target} fails: ${reason}`;
}

function listIn(entries: Entries, entryName: string): unknown[] {
  return JSON.parse(entries.find(({ name }) => name === entryName)?.value ?? '[]') as unknown[];
}
