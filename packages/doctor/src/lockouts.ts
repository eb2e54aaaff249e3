/** Which changes of SCRAM credentials and ACLs would lock the nodes out of their own cluster. Every tool that makes such a change asks here. */
import type { Acl, Admin } from '@millrace/admin';
import { BROKER_USERS_ENTRY, type BrokerUsers, type NodeUser, reportedBrokerUsers } from '@millrace/config';
import { type AccessControlEntry, ImmutableMap } from '@millrace/metadata';
import { StandardAuthorizer } from '@millrace/metadata/authorizer';
import { AclOperation, AclPatternType, AclPermission, AclResourceType, CLUSTER_RESOURCE } from '@millrace/protocol/internal';

/** A broker that has just died must not delay a change for long. */
const TIMEOUT_MS = 5000;

export class Lockouts {
  readonly #reports: readonly BrokerUsers[];

  constructor(reports: readonly BrokerUsers[]) {
    this.#reports = reports;
  }

  /** Only running brokers of Millrace report their users. If the client uses controllers, the active one passes them on. */
  static async of(admin: Admin): Promise<Lockouts> {
    const { brokers } = await admin.describeCluster();
    const options = { signal: AbortSignal.timeout(TIMEOUT_MS) };
    const reports = brokers.map(async ({ nodeId }): Promise<BrokerUsers[]> => {
      const resource = { type: 'broker' as const, name: String(nodeId), names: [BROKER_USERS_ENTRY] };
      const [described] = await admin.describeConfigs([resource], options).catch(() => []);
      return reportedBrokerUsers(described?.configs ?? []);
    });
    return new Lockouts((await Promise.all(reports)).flat());
  }

  get knowsNoBroker(): boolean {
    return this.#reports.length === 0;
  }

  /** Whether any ACL can lock out a node. */
  get dependOnAcls(): boolean {
    return this.#reports.some(({ users }) => users.some(({ acls }) => acls !== null));
  }

  /** Why this credential must not be deleted or get another password; null if it may. Nodes that are locked out already do not count. */
  ofCredential(user: string, mechanism: string): string | null {
    const isThis = (login: NodeUser): boolean => login.user === user && login.mechanism === mechanism && !login.isRefused;
    const nodes = this.#reports.filter(({ users }) => users.some(isThis));
    return nodes.length === 0 ? null : `${named(nodes)} could not connect again without the current ${mechanism} password of ${user}`;
  }

  /** Why the ACLs must not change in this way; null if they may. */
  ofAcls(before: readonly Acl[], after: readonly Acl[]): string | null {
    const isLockedOut = (user: NodeUser): boolean => hasClusterAction(user, before) && !hasClusterAction(user, after);
    const nodes = this.#reports.filter(({ users }) => users.some(isLockedOut));
    const user = nodes[0]?.users.find(isLockedOut)?.user;
    return user === undefined ? null : `${named(nodes)} would lose the permission ClusterAction, which User:${user} needs to replicate`;
  }
}

function named(nodes: readonly BrokerUsers[]): string {
  const ids = [...new Set(nodes.map(({ nodeId }) => nodeId))].toSorted((left, right) => left - right);
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
}

function hasClusterAction({ user, acls: rules }: NodeUser, acls: readonly Acl[]): boolean {
  if (rules === null) return true;
  const ofCluster = acls.filter(({ resourceType }) => resourceType === 'cluster');
  const entries = new Map(ofCluster.map((acl, index) => [String(index), entryOf(acl, String(index))]));
  const authorizer = new StandardAuthorizer({ superUsers: new Set(), allowEveryoneIfNoAclFound: rules.allowEveryoneIfNoAclFound });
  authorizer.update(ImmutableMap.empty<string, AccessControlEntry>().with(entries), entries.keys());
  const client = { principal: `User:${user}`, host: rules.host };
  return authorizer.authorize(client, AclOperation.CLUSTER_ACTION, AclResourceType.CLUSTER, CLUSTER_RESOURCE).isAllowed;
}

function entryOf({ resourceName, patternType, principal, host, operation, permission }: Acl, id: string): AccessControlEntry {
  const operations: Readonly<Record<string, number>> = AclOperation;
  return {
    id,
    resourceType: AclResourceType.CLUSTER,
    resourceName,
    patternType: patternType === 'prefixed' ? AclPatternType.PREFIXED : AclPatternType.LITERAL,
    principal,
    host,
    operation: operations[operation.toUpperCase().replaceAll('-', '_')] ?? AclOperation.UNKNOWN,
    permissionType: permission === 'deny' ? AclPermission.DENY : AclPermission.ALLOW,
  };
}
