/**
 * A guard checks a request before its handler runs. It removes what the client may not do, and adds the errors for that to the response. So
 * handlers see only what is allowed.
 */
import type { Decoded } from '@millrace/protocol';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol';
import type { BrokerServices } from '../node/broker-services.js';
import type { Access } from './node-authorizer.js';

export interface Screened<Req, Res> {
  /** What is allowed; null if nothing is, so that the handler need not run. */
  readonly request: Req | null;
  /** Adds the errors to the response of the handler, which is null if it did not run. */
  complete(response: Res | null): Res | null;
}

export interface GuardContext {
  readonly node: BrokerServices;
  readonly apiVersion: number;
}

/** Returns null if the whole request is allowed. */
export type Guard<Req, Res> = (access: Access, request: Decoded<Req>, context: GuardContext) => Screened<Decoded<Req>, Res> | null;

/** A guard of any API. */
export type AnyGuard = Guard<never, unknown>;

/** Checks the types of a guard and erases them for the table. */
export function guard<Req, Res>(check: Guard<Req, Res>): AnyGuard {
  return check as unknown as AnyGuard;
}

/** The error for a type of resource. */
export function deniedCode(resourceType: number): ErrorCode {
  if (resourceType === AclResourceType.TOPIC) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  if (resourceType === AclResourceType.GROUP) return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  if (resourceType === AclResourceType.TRANSACTIONAL_ID) return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}

/** Denies a request as a whole. */
export function denied<Req, Res>(response: Res): Screened<Req, Res> {
  return { request: null, complete: () => response };
}

type Refuse<Req, Res> = (request: Decoded<Req>, errorCode: ErrorCode, context: GuardContext) => Res;

/** For a request that needs one permission for the cluster. */
export function onCluster<Req, Res>(operation: number, refuse: Refuse<Req, Res>): AnyGuard {
  return guard<Req, Res>((access, request, context) =>
    access.allowsOnCluster(operation) ? null : denied(refuse(request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED, context)),
  );
}

/** For a request about one group. */
export function onGroup<Req extends { groupId: string }, Res>(operation: number, refuse: Refuse<Req, Res>): AnyGuard {
  return guard<Req, Res>((access, request, context) =>
    access.allows(operation, AclResourceType.GROUP, (request as { groupId: string }).groupId)
      ? null
      : denied(refuse(request, ErrorCode.GROUP_AUTHORIZATION_FAILED, context)),
  );
}

/** Requests between the nodes of a cluster. */
export function ofNodes<Req, Res>(refuse: Refuse<Req, Res>): AnyGuard {
  return onCluster<Req, Res>(AclOperation.CLUSTER_ACTION, refuse);
}

/** Separates items into allowed and denied ones. Both keep their order. */
export function split<Item>(items: readonly Item[], isAllowed: (item: Item) => boolean): { allowed: Item[]; denied: Item[] } {
  const allowed: Item[] = [];
  const refused: Item[] = [];
  for (const item of items) (isAllowed(item) ? allowed : refused).push(item);
  return { allowed, denied: refused };
}

/**
 * Returns how often the items have a key, for the audit log. All items are counted when the first number is needed: most requests are allowed, and
 * a denied one may name 100,000 topics.
 */
export function occurrences<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string | undefined,
  weightOf: (item: Item) => number = () => 1,
): (key: string) => number {
  let counts: Map<string, number> | null = null;
  return (wanted) => {
    if (counts === null) {
      counts = new Map();
      for (const item of items) {
        const key = keyOf(item);
        if (key !== undefined) counts.set(key, (counts.get(key) ?? 0) + weightOf(item));
      }
    }
    return counts.get(wanted) ?? 0;
  };
}

interface TopicsRule<Req, Res, Topic, Result> {
  readonly operation: number;
  readonly topicsOf: (request: Decoded<Req>) => readonly Topic[];
  /** Undefined for a topic ID that does not exist. */
  readonly nameOf: (topic: Topic, context: GuardContext) => string | undefined;
  /** How often a topic of the request counts in the audit log. Default: once. */
  readonly referencesOf?: (topic: Topic) => number;
  readonly withTopics: (request: Decoded<Req>, topics: Topic[]) => Decoded<Req>;
  readonly refuse: (topic: Topic, errorCode: ErrorCode) => Result;
  /** `response` is null if the handler did not run. */
  readonly add: (response: Res | null, refused: Result[]) => Res;
}

/** For a request with a list of topics, of which each needs the permission. */
export function checkTopics<Req, Res, Topic, Result>(
  rule: TopicsRule<Req, Res, Topic, Result>,
  access: Access,
  request: Decoded<Req>,
  context: GuardContext,
): Screened<Decoded<Req>, Res> | null {
  const topics = rule.topicsOf(request);
  // By name: the audit log has one line for a topic that the request names several times.
  const decisions = new Map<string, boolean>();
  const references = occurrences(topics, (topic) => rule.nameOf(topic, context), rule.referencesOf);
  const isAllowed = (topic: Topic): boolean => {
    const name = rule.nameOf(topic, context);
    // A handler that waits for something could find the topic afterwards, and nobody would have checked it.
    if (name === undefined) return false;
    let decision = decisions.get(name);
    if (decision === undefined) {
      decision = access.allows(rule.operation, AclResourceType.TOPIC, name, true, () => references(name));
      decisions.set(name, decision);
    }
    return decision;
  };
  const { allowed, denied: refused } = split(topics, isAllowed);
  if (refused.length === 0) return null;
  const results = refused.map((topic) =>
    rule.refuse(topic, rule.nameOf(topic, context) === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.TOPIC_AUTHORIZATION_FAILED),
  );
  return {
    request: allowed.length === 0 ? null : rule.withTopics(request, allowed),
    complete: (response) => rule.add(response, results),
  };
}
