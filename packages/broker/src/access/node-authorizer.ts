/** Decides what clients may do on this node, by the ACLs in the metadata log, and logs denials (authorizer.class.name). */
import type { BrokerConfig } from '@millrace/config';
import type { DeniedNode, NodeUser } from '@millrace/config';
import { type AccessControlEntry, type AclsImage, ImmutableMap, type MetadataUpdate } from '@millrace/metadata';
import {
  hostAddress,
  type AccessDecision,
  type AuthorizerOptions,
  parseSuperUsers,
  StandardAuthorizer,
  whyHostNeverMatches,
} from '@millrace/metadata/authorizer';
import type { Clock, LogFields, Logger } from '@millrace/platform';
import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType, CLUSTER_RESOURCE } from '@millrace/protocol/internal';
import { AUTHORIZER_LOGGER } from '../dynamic-config/log-levels.js';
import { ANONYMOUS, CloseConnection } from '../network/client-connection.js';
import { StartError } from '../start-error.js';
import { DeniedNodes } from './denied-nodes.js';

/** The client of a request. */
export interface AccessClient {
  /** The name of a principal of type User. */
  readonly user: string;
  readonly host: string;
  /** The name of the API. */
  readonly api: string;
}

/** The operations that exist for each type of resource, for clients that ask what they may do (KIP-430). */
const operations: Readonly<Record<number, readonly number[]>> = {
  [AclResourceType.TOPIC]: [3, 4, 5, 6, 7, 8, 10, 11],
  [AclResourceType.GROUP]: [3, 6, 8, 10, 11],
  [AclResourceType.CLUSTER]: [5, 7, 8, 9, 10, 11, 12],
};
const OPERATIONS_NOT_REQUESTED = -2147483648;
/** One request can name 250,000 resources. */
const MAX_LOGGED_DENIALS = 1000;
const MAX_LOGGED_NAME_LENGTH = 500;
const MAX_LOGGED_HOSTS = 20;
const auditLog = { logger: AUTHORIZER_LOGGER };
const once = (): number => 1;

/** What the client of one request may do. Everything, if the node has no authorizer. */
export class Access {
  readonly #authorizer: NodeAuthorizer | null;
  readonly #client: AccessClient;
  #denials = 0;

  constructor(authorizer: NodeAuthorizer | null, client: AccessClient) {
    this.#authorizer = authorizer;
    this.#client = client;
  }

  /** Whether nothing has to be checked. */
  get isUnlimited(): boolean {
    return this.#authorizer === null;
  }

  /** A client gets the same decisions for as long as this is the same object. Injected faults have no authorizer, and decide for each request. */
  get rules(): object {
    return this.#authorizer?.acls ?? this;
  }

  /**
   * @param logsDenial false if the client did not ask for this resource by name, or may have another permission that is enough
   * @param references returns how often the request names the resource, for the audit log
   */
  allows(
    operation: number,
    resourceType: number,
    resourceName: string,
    logsDenial: boolean = true,
    references: () => number = once,
  ): boolean {
    if (this.#authorizer === null) return true;
    const logs = logsDenial && this.#denials < MAX_LOGGED_DENIALS;
    const isAllowed = this.#authorizer.allows(this.#client, operation, resourceType, resourceName, logs ? references : null);
    if (!isAllowed && logsDenial && this.#denials++ === MAX_LOGGED_DENIALS) this.#authorizer.logOmission(this.#client);
    return isAllowed;
  }

  allowsOnCluster(operation: number, logsDenial: boolean = true): boolean {
    return this.allows(operation, AclResourceType.CLUSTER, CLUSTER_RESOURCE, logsDenial);
  }

  /** Call this after denying a fetch that names the node which sent it. */
  noteDeniedNode(nodeId: number): void {
    this.#authorizer?.noteDeniedNode(this.#client, nodeId);
  }

  /** Whether there is any resource of this type for which the operation is allowed. */
  allowsOnAny(operation: number, resourceType: number): boolean {
    return this.#authorizer === null || this.#authorizer.allowsOnAny(this.#client, operation, resourceType);
  }

  /** The allowed operations as bits. */
  operationsOn(resourceType: number, resourceName: string, isRequested: boolean): number {
    if (!isRequested) return OPERATIONS_NOT_REQUESTED;
    const allowed = (operations[resourceType] ?? []).filter((operation) => this.allows(operation, resourceType, resourceName, false));
    return allowed.reduce((bits, operation) => bits | (1 << operation), 0);
  }

  /** As in Kafka, a client that may not describe the cluster does not learn what else it may do. */
  operationsOnCluster(isRequested: boolean): number {
    if (isRequested && !this.allowsOnCluster(AclOperation.DESCRIBE)) return 0;
    return this.operationsOn(AclResourceType.CLUSTER, CLUSTER_RESOURCE, isRequested);
  }
}

export class NodeAuthorizer {
  /** Gets each denial that is logged. */
  onDenied: ((fields: LogFields) => void) | null = null;
  readonly allowEveryoneIfNoAclFound: boolean;
  readonly #acls: StandardAuthorizer;
  readonly #superUsers: ReadonlySet<string>;
  readonly #logger: Logger;
  readonly #deniedNodes: DeniedNodes;
  #image: AclsImage = ImmutableMap.empty();
  /** Whether the ACLs are complete. Until then only super users get in: the missing ones could deny something. */
  #isReady = false;

  constructor(options: AuthorizerOptions, logger: Logger, clock: Clock) {
    this.#acls = new StandardAuthorizer(options);
    this.#superUsers = options.superUsers;
    this.allowEveryoneIfNoAclFound = options.allowEveryoneIfNoAclFound;
    this.#logger = logger;
    this.#deniedNodes = new DeniedNodes(clock);
  }

  /** Another object after each change of the ACLs. */
  get acls(): AclsImage {
    return this.#image;
  }

  /** Those that were denied in the last seconds, and still would be. */
  get deniedNodes(): DeniedNode[] {
    return this.#deniedNodes.recent.filter(({ user, host }) => !this.allowsClusterAction(user, host));
  }

  noteDeniedNode({ user, host }: AccessClient, nodeId: number | null): void {
    this.#deniedNodes.add({ user, host: hostAddress(host), nodeId });
  }

  /** Takes over all ACLs that are known when the node starts. */
  load(acls: AclsImage): void {
    this.#acls.update(acls, new Set([...this.#image.keys(), ...acls.keys()]));
    this.#image = acls;
    this.#warnOfHosts(acls.keys());
  }

  publish({ image, changes }: MetadataUpdate): void {
    this.#acls.update(image.acls, changes.acls);
    this.#image = image.acls;
    this.#warnOfHosts(changes.acls);
  }

  /** A denial that matches no client would otherwise let that client in unnoticed. */
  #warnOfHosts(ids: Iterable<string>): void {
    const logged = new Set<string>();
    for (const id of ids) {
      const host = this.#image.get(id)?.host;
      if (host === undefined || logged.has(host)) continue;
      const reason = whyHostNeverMatches(host);
      if (reason === undefined) continue;
      this.#logger.warn(`ACLs for the host ${host.slice(0, MAX_LOGGED_NAME_LENGTH)} have no effect: ${reason}`);
      logged.add(host);
      if (logged.size === MAX_LOGGED_HOSTS) return;
    }
  }

  /** Call this when the image has everything that was committed before the start. */
  ready(): void {
    this.#isReady = true;
  }

  /**
   * @param references returns how often the request names the resource; null to leave a denial out of the audit log
   * @throws CloseConnection while the ACLs are not known yet
   */
  allows(client: AccessClient, operation: number, resourceType: number, resourceName: string, references: (() => number) | null): boolean {
    const decision = this.#acls.authorize(this.#aclClient(client), operation, resourceType, resourceName);
    if (!decision.isAllowed && references !== null) {
      this.#logger.info(auditMessage(client, operation, resourceType, resourceName, references(), decision), auditLog);
      if (operation === AclOperation.CLUSTER_ACTION && client.api === 'Fetch') this.noteDeniedNode(client, null);
      this.onDenied?.({
        principal: `User:${client.user}`,
        address: client.host,
        api: client.api,
        operation: aclName(AclOperation, operation),
        resource: `${aclName(AclResourceType, resourceType)}:${resourceName}`,
      });
    }
    return decision.isAllowed;
  }

  /** Whether a node with this user may send its requests. */
  allowsClusterAction(user: string, host: string): boolean {
    const client = { principal: `User:${user}`, host: hostAddress(host) };
    return this.#acls.authorize(client, AclOperation.CLUSTER_ACTION, AclResourceType.CLUSTER, CLUSTER_RESOURCE).isAllowed;
  }

  /** What a tool needs to answer `allowsClusterAction` for other ACLs. Null for a super user. */
  dependenceOnAcls(user: string, host: string): NodeUser['acls'] {
    if (this.#superUsers.has(`User:${user}`)) return null;
    return { host: hostAddress(host), allowEveryoneIfNoAclFound: this.allowEveryoneIfNoAclFound };
  }

  logOmission({ user, host, api }: AccessClient): void {
    const request = `this ${api} request of User:${user} from host ${hostAddress(host)}`;
    this.#logger.info(`${MAX_LOGGED_DENIALS} denials of ${request} are logged, and further ones are not`, auditLog);
  }

  allowsOnAny(client: AccessClient, operation: number, resourceType: number): boolean {
    return this.#acls.authorizeByResourceType(this.#aclClient(client), operation, resourceType);
  }

  #aclClient({ user, host }: AccessClient): { principal: string; host: string } {
    const principal = `User:${user}`;
    if (!this.#isReady && !this.#superUsers.has(principal))
      throw new CloseConnection(
        `this node has not loaded the ACLs yet, and ${principal} is not in super.users. If that is the user of a node, add it: the cluster cannot start without it`,
      );
    return { principal, host: hostAddress(host) };
  }
}

/** Null without authorizer.class.name. @throws StartError */
export function nodeAuthorizer(config: BrokerConfig, logger: Logger, clock: Clock): NodeAuthorizer | null {
  if (config.string('authorizer.class.name') === '') return null;
  const allowEveryoneIfNoAclFound = config.originals.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true';
  const text = config.originals.get('super.users') ?? '';
  let superUsers: ReadonlySet<string>;
  try {
    superUsers = parseSuperUsers(text);
  } catch (error) {
    throw new StartError(`super.users=${text}: ${(error as Error).message}`);
  }
  for (const listener of superUsers.has(`User:${ANONYMOUS}`) ? [] : anonymousListeners(config)) {
    const advice = `Require authentication with SASL or certificates there (ssl.client.auth=required), or add User:${ANONYMOUS} to super.users`;
    logger.warn(`on listener ${listener} the other nodes are User:${ANONYMOUS}, and the ACLs may deny their requests. ${advice}`);
  }
  return new NodeAuthorizer({ superUsers, allowEveryoneIfNoAclFound }, logger, clock);
}

/** The listeners on which nodes do not show each other who they are. */
function anonymousListeners(config: BrokerConfig): string[] {
  const between = new Set([...config.controllerListenerNames.slice(0, 1), ...(config.isBroker ? [config.interBrokerListenerName] : [])]);
  return [...between].filter((name) => {
    const protocol = config.listenerProtocols.get(name);
    const clientAuth = config.originals.get(`listener.name.${name.toLowerCase()}.ssl.client.auth`) ?? config.string('ssl.client.auth');
    return protocol === 'PLAINTEXT' || (protocol === 'SSL' && clientAuth.trim().toLowerCase() === 'none');
  });
}

/** The line of Kafka's audit log. */
function auditMessage(
  client: AccessClient,
  operation: number,
  resourceType: number,
  resourceName: string,
  references: number,
  { rule, entry }: AccessDecision,
): string {
  const typeName = aclName(AclResourceType, resourceType);
  const type = typeName
    .split('_')
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase())
    .join('');
  const shownName = resourceName.length > MAX_LOGGED_NAME_LENGTH ? `${resourceName.slice(0, MAX_LOGGED_NAME_LENGTH)}…` : resourceName;
  return (
    `Principal = User:${client.user} is Denied operation = ${aclName(AclOperation, operation)} from host = ${hostAddress(client.host)} ` +
    `on resource = ${type}:LITERAL:${shownName} for request = ${client.api} with resourceRefCount = ${references} based on rule ${entry === null ? rule : `${rule}(acl=${aclText(entry)})`}`
  );
}

function aclText(entry: AccessControlEntry): string {
  const members = {
    resourceType: aclName(AclResourceType, entry.resourceType),
    resourceName: entry.resourceName,
    patternType: aclName(AclPatternType, entry.patternType),
    principal: entry.principal,
    host: entry.host,
    operation: aclName(AclOperation, entry.operation),
    permissionType: aclName(AclPermission, entry.permissionType),
  };
  return `StandardAcl(${Object.entries(members)
    .map((pair) => pair.join('='))
    .join(', ')})`;
}
