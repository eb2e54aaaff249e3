/**
 * A guard checks a request before its handler runs. It removes what the client may not do, and adds the errors for that to the response. So
 * handlers see only what is allowed.
 */
import type { MetadataImage } from '@millrace/metadata';
import { AclResourceType, ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import type { ListenerKind } from '../dynamic-config/node-settings.js';
import type { Access } from './node-authorizer.js';

export interface Screened<Req, Res> {
  /** What is allowed; null if nothing is, so that the handler need not run. */
  readonly request: Req | null;
  /** Adds the errors to the response of the handler, which is null if it did not run. */
  complete(response: Res | null): Res | null;
}

export interface GuardContext {
  readonly node: { readonly image: MetadataImage };
  readonly listenerKind: ListenerKind;
  readonly apiVersion: number;
}

/** Returns null if the whole request is allowed. `Allowed` is `never` for a guard that allows all or nothing. */
export type Guard<Req, Res, Allowed = Req> = (access: Access, request: Req, context: GuardContext) => Screened<Allowed, Res> | null;

/** Builds the response for a request that failed as a whole. */
export type Refuse<Req, Res> = (errorCode: number, request: Req, apiVersion: number) => Res;

/** Runs a request as far as it is allowed, and completes its response with the errors for the rest. */
export function runAllowed<Req>(
  guard: Guard<Req, unknown>,
  access: Access,
  request: Req,
  context: GuardContext,
  run: (allowed: Req) => unknown,
): unknown {
  const screened = access.isUnlimited ? null : guard(access, request, context);
  if (screened === null) return run(request);
  const response = screened.request === null ? null : run(screened.request);
  return response instanceof Promise ? response.then((ready) => screened.complete(ready)) : screened.complete(response);
}

export const everybody = (): null => null;

/** The handler checks each topic or token itself, because the request does not name all of them. */
export const checkedByHandler: () => null = everybody;

/** For a request that needs one permission for the cluster. */
export function onCluster<Req, Res>(operation: number, refuse: Refuse<Req, Res>): Guard<Req, Res, never> {
  return (access, request, { apiVersion }) =>
    access.allowsOnCluster(operation) ? null : denied(refuse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, request, apiVersion));
}

/** For a request about one group. */
export function onGroup<Req extends { groupId: string | null }, Res>(operation: number, refuse: Refuse<Req, Res>): Guard<Req, Res, never> {
  return (access, request, { apiVersion }) =>
    access.allows(operation, AclResourceType.GROUP, request.groupId ?? '')
      ? null
      : denied(refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED, request, apiVersion));
}

/** For a request with `topics`, of which each needs the permission. Its response must have nothing but `topics` and the throttle time. */
export function onTopics<Req extends { topics: unknown[] }, Res extends { throttleTimeMs?: number | undefined; topics: unknown[] }>(
  operation: number,
  nameOf: (topic: Req['topics'][number], context: GuardContext) => string | undefined,
  refuse: (topic: Req['topics'][number], errorCode: ErrorCode) => Res['topics'][number],
): Guard<Req, Res> {
  return (access, request, context) => {
    const { allowed, refused } = checkTopics(access, operation, request.topics, (topic) => nameOf(topic, context));
    if (refused.length === 0) return null;
    const results = refused.map(({ topic, errorCode }) => refuse(topic, errorCode));
    return {
      request: allowed.length === 0 ? null : { ...request, topics: allowed },
      complete: (response) => ({ throttleTimeMs: 0, topics: [...(response?.topics ?? []), ...results] }) as Res,
    };
  };
}

/** The name of a topic that a request names by its ID from some version on. Undefined if there is no such topic. */
export function requestedName(
  { name, topicId = ZERO_UUID }: { name: string; topicId?: string },
  { node }: GuardContext,
): string | undefined {
  return topicId === ZERO_UUID ? name : node.image.topicById(topicId)?.name;
}

/** The error for a type of resource. */
export function deniedCode(resourceType: number): ErrorCode {
  if (resourceType === AclResourceType.TOPIC) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  if (resourceType === AclResourceType.GROUP) return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  if (resourceType === AclResourceType.TRANSACTIONAL_ID) return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}

/** Denies a request as a whole. */
export function denied<Res>(response: Res): { readonly request: null; complete(): Res } {
  return { request: null, complete: () => response };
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

/**
 * @param nameOf returns undefined for a topic ID that does not exist
 * @param referencesOf how often a topic of the request counts in the audit log. Default: once
 */
export function checkTopics<Topic>(
  access: Access,
  operation: number,
  topics: readonly Topic[],
  nameOf: (topic: Topic) => string | undefined,
  referencesOf?: (topic: Topic) => number,
): { allowed: Topic[]; refused: { topic: Topic; errorCode: ErrorCode }[] } {
  // By name: the audit log has one line for a topic that the request names several times.
  const decisions = new Map<string, boolean>();
  const references = occurrences(topics, nameOf, referencesOf);
  const isAllowed = (topic: Topic): boolean => {
    const name = nameOf(topic);
    // A handler that waits for something could find the topic afterwards, and nobody would have checked it.
    if (name === undefined) return false;
    let decision = decisions.get(name);
    if (decision === undefined) {
      decision = access.allows(operation, AclResourceType.TOPIC, name, true, () => references(name));
      decisions.set(name, decision);
    }
    return decision;
  };
  const { allowed, denied: refused } = split(topics, isAllowed);
  const codeOf = (topic: Topic): ErrorCode =>
    nameOf(topic) === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return { allowed, refused: refused.map((topic) => ({ topic, errorCode: codeOf(topic) })) };
}
