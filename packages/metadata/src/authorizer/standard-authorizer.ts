/**
 * Decides what a principal may do, by the rules of Kafka's StandardAuthorizer. A matching DENY wins over every ALLOW. Without a matching ACL
 * access is denied, unless no ACL is for the resource at all and `allow.everyone.if.no.acl.found` is set.
 */
import { ACL_WILDCARD, AclOperation, AclPatternType, AclPermission } from '@millrace/protocol/internal';
import type { AccessControlEntry, AclsImage } from '../security-images.js';
import { ImmutableMap } from '../immutable-map.js';
import { type HostPattern, hostPattern } from './host-pattern.js';

export interface AuthorizerOptions {
  /** Principals that may do everything, such as `User:admin`. */
  readonly superUsers: ReadonlySet<string>;
  readonly allowEveryoneIfNoAclFound: boolean;
}

/** The client that sent the request. */
export interface AclClient {
  /** Such as `User:alice`. */
  readonly principal: string;
  /** As `hostAddress` returns it. */
  readonly host: string;
}

/** Why access is allowed or denied. */
export interface AccessDecision {
  readonly isAllowed: boolean;
  /** The ACL that decided. */
  readonly entry: AccessControlEntry | null;
  /** The rule in the words of Kafka's audit log. */
  readonly rule: 'SuperUser' | 'DefaultAllow' | 'DefaultDeny' | 'MatchingAcl';
}

const superUser: AccessDecision = { isAllowed: true, entry: null, rule: 'SuperUser' };
const defaultAllow: AccessDecision = { isAllowed: true, entry: null, rule: 'DefaultAllow' };
const defaultDeny: AccessDecision = { isAllowed: false, entry: null, rule: 'DefaultDeny' };
const everyPrincipal = `User:${ACL_WILDCARD}`;

/** An ACL with its parsed host, and the decision that it leads to. */
interface Acl {
  readonly entry: AccessControlEntry;
  readonly includesHost: HostPattern;
  readonly decision: AccessDecision;
}

/** The ACLs of one resource type by resource name. */
interface ResourceAcls {
  readonly literal: Map<string, Acl[]>;
  readonly prefixed: Map<string, Acl[]>;
}

export class StandardAuthorizer {
  readonly #options: AuthorizerOptions;
  readonly #byType = new Map<number, ResourceAcls>();
  /** No prefix of an ACL is longer. Trying all prefixes of a name of 32 KiB would block the node, and any client can send such names. */
  #maxPrefixLength = 0;
  #acls: AclsImage = ImmutableMap.empty();

  constructor(options: AuthorizerOptions) {
    this.#options = options;
  }

  /** Takes over the ACLs of an image. `changed` has the IDs of those that differ from the last image. */
  update(acls: AclsImage, changed: Iterable<string>): void {
    for (const id of changed) {
      const [before, after] = [this.#acls.get(id), acls.get(id)];
      if (before !== undefined) this.#remove(before);
      if (after !== undefined) this.#add(after);
    }
    this.#acls = acls;
  }

  authorize(client: AclClient, operation: number, resourceType: number, resourceName: string): AccessDecision {
    const { superUsers, allowEveryoneIfNoAclFound } = this.#options;
    if (superUsers.has(client.principal)) return superUser;
    let allowed: AccessDecision | null = null;
    let hasAcls = false;
    for (const acls of this.#matching(resourceType, resourceName)) {
      hasAcls = true;
      for (const { entry, includesHost, decision } of acls) {
        if (!isForPrincipal(entry, client.principal) || !isForOperation(entry, operation) || !includesHost(client.host)) continue;
        if (!decision.isAllowed) return decision;
        allowed = decision;
      }
    }
    return allowed ?? (hasAcls || !allowEveryoneIfNoAclFound ? defaultDeny : defaultAllow);
  }

  /** Whether the client may do this to at least one resource of the type, even one that does not exist (KIP-679). */
  authorizeByResourceType(client: AclClient, operation: number, resourceType: number): boolean {
    // As in Kafka, an arbitrary name finds super users, and what is allowed to everybody.
    if (this.authorize(client, operation, resourceType, 'hardcode').isAllowed) return true;
    const { literal, prefixed } = this.#byType.get(resourceType) ?? {
      literal: new Map<string, Acl[]>(),
      prefixed: new Map<string, Acl[]>(),
    };
    const has = (acls: readonly Acl[] | undefined, isAllowed: boolean): boolean =>
      acls?.some((acl) => acl.decision.isAllowed === isAllowed && isExactlyFor(acl, client, operation)) === true;
    if (has(literal.get(ACL_WILDCARD), false)) return false;
    if (has(literal.get(ACL_WILDCARD), true)) return true;
    const isDeniedByPrefix = (name: string): boolean => {
      for (let length = 1; length <= name.length; length++) if (has(prefixed.get(name.slice(0, length)), false)) return true;
      return false;
    };
    for (const [name, acls] of literal) if (has(acls, true) && !has(acls, false) && !isDeniedByPrefix(name)) return true;
    for (const [name, acls] of prefixed) if (has(acls, true) && !isDeniedByPrefix(name)) return true;
    return false;
  }

  *#matching(resourceType: number, resourceName: string): Generator<readonly Acl[]> {
    const acls = this.#byType.get(resourceType);
    if (acls === undefined) return;
    const exact = acls.literal.get(resourceName);
    if (exact !== undefined) yield exact;
    const every = resourceName === ACL_WILDCARD ? undefined : acls.literal.get(ACL_WILDCARD);
    if (every !== undefined) yield every;
    if (acls.prefixed.size === 0) return;
    for (let length = 1; length <= Math.min(resourceName.length, this.#maxPrefixLength); length++) {
      const prefixed = acls.prefixed.get(resourceName.slice(0, length));
      if (prefixed !== undefined) yield prefixed;
    }
  }

  #namesOf({ resourceType, patternType }: AccessControlEntry): Map<string, Acl[]> {
    let acls = this.#byType.get(resourceType);
    if (acls === undefined) {
      acls = { literal: new Map(), prefixed: new Map() };
      this.#byType.set(resourceType, acls);
    }
    return patternType === AclPatternType.PREFIXED ? acls.prefixed : acls.literal;
  }

  #add(entry: AccessControlEntry): void {
    const names = this.#namesOf(entry);
    if (entry.patternType === AclPatternType.PREFIXED) this.#maxPrefixLength = Math.max(this.#maxPrefixLength, entry.resourceName.length);
    const decision: AccessDecision = { isAllowed: entry.permissionType === AclPermission.ALLOW, entry, rule: 'MatchingAcl' };
    const acl: Acl = { entry, includesHost: hostPattern(entry.host), decision };
    const acls = names.get(entry.resourceName);
    if (acls === undefined) names.set(entry.resourceName, [acl]);
    else acls.push(acl);
  }

  #remove(entry: AccessControlEntry): void {
    const names = this.#namesOf(entry);
    const rest = names.get(entry.resourceName)?.filter((acl) => acl.entry.id !== entry.id) ?? [];
    if (rest.length === 0) names.delete(entry.resourceName);
    else names.set(entry.resourceName, rest);
  }
}

/** Parses `super.users`, which are separated by semicolons because names can have commas. @throws Error for a name without a type */
export function parseSuperUsers(text: string): Set<string> {
  const users = text.split(';').flatMap((user) => user.trim() || []);
  for (const user of users) {
    if (!user.includes(':')) throw new Error(`expected a string in format principalType:principalName but got ${user}`);
  }
  return new Set(users);
}

function isForPrincipal({ principal }: AccessControlEntry, client: string): boolean {
  return principal === client || principal === everyPrincipal;
}

/** An ALLOW for some operations also allows to describe. A DENY is only for its own operation. */
function isForOperation({ operation, permissionType }: AccessControlEntry, requested: number): boolean {
  if (operation === requested || operation === AclOperation.ALL) return true;
  if (permissionType !== AclPermission.ALLOW) return false;
  if (requested === AclOperation.DESCRIBE_CONFIGS) return operation === AclOperation.ALTER_CONFIGS;
  return requested === AclOperation.DESCRIBE && implyDescribe.has(operation);
}

const implyDescribe: ReadonlySet<number> = new Set([AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER]);

// Unlike `authorize`, Kafka does not look at implied operations here.
function isExactlyFor({ entry, includesHost }: Acl, { principal, host }: AclClient, operation: number): boolean {
  return isForPrincipal(entry, principal) && (entry.operation === operation || entry.operation === AclOperation.ALL) && includesHost(host);
}
