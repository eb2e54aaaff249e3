/** `acls` of a cluster file. */
import type { Acl, AclAction, AclResource, Admin } from '@millrace/admin';
import { isHostRange, whyHostNeverMatches } from '@millrace/metadata/authorizer';
import { AclOperation, CLUSTER_RESOURCE } from '@millrace/protocol/internal';
import { inBatches } from '../batches.js';
import { lockoutRefusal } from '../node-access.js';
import { type Entry, type Section, sortedBy } from './section.js';
import { oneOf } from './yaml-field.js';

interface WantedAcls extends Entry {
  readonly acls: readonly Acl[];
}

const resourceKeys = {
  topic: 'topic',
  group: 'group',
  cluster: 'cluster',
  'transactional-id': 'transactionalId',
  'delegation-token': 'delegationToken',
  user: 'user',
} as const satisfies Record<AclResource, string>;
const operations = Object.keys(AclOperation)
  .filter((name) => name !== 'UNKNOWN' && name !== 'ANY')
  .map((name) => name.toLowerCase().replaceAll('_', '-') as AclAction);
/** The limit of a controller. ACLs go together, because the first one for a resource can lock out everybody else. */
const ACLS_AT_ONCE = 10_000;

export const aclsSection: Section<WantedAcls> = {
  permissions: 'Describe and Alter on the cluster',

  // CreateAcls cannot validate without creating, so these checks repeat those of a controller.
  read(at) {
    const fields = at.members(['principal', 'operations'], [...Object.values(resourceKeys), 'patternType', 'permission', 'host']);
    const [resourceType, ...others] = (Object.keys(resourceKeys) as AclResource[]).filter((type) => resourceKeys[type] in fields);
    if (resourceType === undefined || others.length > 0) throw at.expected(`exactly one of ${oneOf(Object.values(resourceKeys))}`);
    fields.cluster?.choice(['true']);
    const resourceName = resourceType === 'cluster' ? CLUSTER_RESOURCE : fields[resourceKeys[resourceType]]!.text();
    const [principal, host] = [fields.principal.text(), fields.host?.text() ?? '*'];
    if (!principal.includes(':')) throw fields.principal.expected(`a type and a name, such as User:${principal}`);
    if (host.includes('/') && !isHostRange(host)) throw fields.host!.expected(`a range such as 10.0.0.0/8, got ${host}`);
    const hostProblem = whyHostNeverMatches(host);
    if (hostProblem !== undefined) throw fields.host!.expected(`a host that a client can have, got ${host}: ${hostProblem}`);
    const patternType = fields.patternType?.choice(['literal', 'prefixed']) ?? 'literal';
    const permission = fields.permission?.choice(['allow', 'deny']) ?? 'allow';
    const acls = fields.operations
      .oneOrMore()
      .map((field): Acl => ({ resourceType, resourceName, patternType, principal, host, permission, operation: field.choice(operations) }));
    if (acls.length === 0) throw fields.operations.expected('at least one operation');
    return { at, resource: null, acls };
  },

  async plan(entries, target, plan) {
    const { admin } = target;
    const found = await existingAcls(admin);
    if (found === null) {
      if (entries.length === 0) return;
      if (!target.isDevelopment) throw new Error('the cluster has no authorizer. Set authorizer.class.name, or skip the ACLs with --dev');
      return void plan.notes.push('The ACLs are skipped, because the cluster has no authorizer.');
    }
    const wanted = new Map(entries.flatMap(({ acls }) => acls).map((acl) => [keyOf(acl), acl]));
    const existing = new Set(found.map(keyOf));
    const missing = [...wanted.values()].filter((acl) => !existing.has(keyOf(acl)));
    for (const acls of inBatches(missing, ACLS_AT_ONCE))
      plan.steps.push({
        phase: 'access',
        changes: acls.map((acl) => ({ action: 'create', resource: aclText(acl), warning: whyUseless(acl) })),
        run: () => admin.createAcls(acls),
      });
    const surplus = found.filter((acl) => !wanted.has(keyOf(acl)));
    const isOwn = ({ principal, permission }: Acl): boolean => principal === `User:${target.ownUser}` && permission === 'allow';
    if (target.prunes && surplus.some(isOwn))
      throw new Error(`--prune would delete ACLs of ${target.ownUser}, as whom this tool runs. List them, or use millrace acls --remove`);
    if ([...missing, ...(target.prunes ? surplus : [])].some(({ resourceType }) => resourceType === 'cluster')) {
      const lockout = (await target.lockouts()).ofAcls(found, target.prunes ? [...wanted.values()] : [...found, ...missing]);
      if (lockout !== null) throw new Error(`list an ACL that allows the brokers cluster-action: ${lockoutRefusal(lockout)}`);
    }
    for (const acls of inBatches(surplus, ACLS_AT_ONCE))
      plan.prune(target, {
        phase: 'access',
        changes: acls.map((acl) => ({ action: 'delete', resource: aclText(acl) })),
        run: () => admin.deleteAcls(acls),
      });
  },

  async export({ admin }) {
    const acls = await existingAcls(admin);
    if (acls === null) return null;
    const entries = new Map<string, { operations: AclAction[] }>();
    for (const { principal, resourceType, resourceName, patternType, permission, host, operation } of acls) {
      const entry = {
        principal,
        [resourceKeys[resourceType]]: resourceType === 'cluster' || resourceName,
        ...(patternType !== 'literal' && { patternType }),
        ...(permission !== 'allow' && { permission }),
        ...(host !== '*' && { host }),
      };
      const key = JSON.stringify(entry);
      entries.set(key, { ...entry, operations: [...(entries.get(key)?.operations ?? []), operation] });
    }
    return [...entries.values()];
  },
};

/** Null without an authorizer. */
async function existingAcls(admin: Admin): Promise<Acl[] | null> {
  try {
    return sortedBy(await admin.describeAcls(), keyOf);
  } catch (error) {
    if ((error as Error).name === 'SECURITY_DISABLED') return null;
    throw error;
  }
}

/** Kafka accepts these ACLs, so an exported file can have them. */
function whyUseless({ resourceName, patternType, principal }: Acl): string | undefined {
  if (resourceName.includes('*') && (resourceName !== '*' || patternType === 'prefixed'))
    return '* is not a wildcard here. For a prefix, leave it out and set patternType: prefixed';
  if (/^user:/i.test(principal) && !/^User:\S/.test(principal)) return 'the principal of a user is written exactly as User:name';
  return undefined;
}

function keyOf({ principal, resourceType, resourceName, patternType, permission, host, operation }: Acl): string {
  return JSON.stringify([principal, resourceType, resourceName, patternType, permission, host, operation]);
}

function aclText({ principal, resourceType, resourceName, patternType, permission, host, operation }: Acl): string {
  const resource = `${resourceType} ${patternType === 'prefixed' ? 'prefix ' : ''}${resourceName}`;
  return `ACL ${permission} ${principal} ${operation} on ${resource}${host === '*' ? '' : ` from ${host}`}`;
}
