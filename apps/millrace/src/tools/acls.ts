/** `kafka-acls`: adds, removes and lists ACLs. */
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { jsonText, parseJsonFile } from '@millrace/text';
import type { Acl, AclFilter, Admin } from '@millrace/admin';
import { isHostRange, whyHostNeverMatches } from '@millrace/metadata/authorizer';
import { CLUSTER_RESOURCE } from '@millrace/protocol/internal';
import { InvalidArgumentError, type Command } from 'commander';
import { withAdmin } from '../cli/cluster.js';
import {
  parseFlags,
  refuseFlags,
  repeated,
  requireOneAction,
  toolCommand,
  withController,
  withJson,
  type CommonOptions,
} from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { lockoutOption, lockoutRefusal, readLockouts } from './node-access.js';

type Operation = Acl['operation'];
type ResourceType = Acl['resourceType'];
type PatternType = NonNullable<AclFilter['patternType']>;
type Entry = Pick<Acl, 'principal' | 'host' | 'operation' | 'permission'>;
interface Resource {
  resourceType: ResourceType;
  resourceName: string;
  patternType: PatternType;
}

export interface AclsOptions extends CommonOptions {
  add?: true;
  remove?: true;
  list?: true;
  topic?: string[];
  group?: string[];
  cluster?: true;
  transactionalId?: string[];
  delegationToken?: string[];
  userPrincipal?: string[];
  resourcePatternType: PatternType;
  operation?: Operation[];
  allowPrincipal?: string[];
  allowHost?: string[];
  denyPrincipal?: string[];
  denyHost?: string[];
  principal?: string[];
  producer?: true;
  consumer?: true;
  idempotent?: true;
  force?: true;
  allowLockout?: true;
  file?: string;
}

const principalFormat = /^\s*[^:\s]+:./;

/** The operations that exist for each type of resource, besides `all`. */
const operations: Readonly<Record<ResourceType, readonly Operation[]>> = {
  topic: ['read', 'write', 'create', 'describe', 'delete', 'alter', 'describe-configs', 'alter-configs'],
  group: ['read', 'describe', 'delete', 'describe-configs', 'alter-configs'],
  cluster: ['create', 'cluster-action', 'describe-configs', 'alter-configs', 'idempotent-write', 'alter', 'describe'],
  'transactional-id': ['describe', 'write', 'two-phase-commit'],
  'delegation-token': ['describe'],
  user: ['create-tokens', 'describe-tokens'],
};
const knownOperations: ReadonlySet<Operation> = new Set(['all', ...Object.values(operations).flat()]);
/** What producers and consumers need. */
const ofProducers: Partial<Record<ResourceType, readonly Operation[]>> = {
  topic: ['write', 'describe', 'create'],
  'transactional-id': ['write', 'describe'],
  cluster: ['idempotent-write'],
};
const ofConsumers: Partial<Record<ResourceType, readonly Operation[]>> = { topic: ['read', 'describe'], group: ['read'] };

export const aclsTool: Tool = {
  async run(args, io) {
    const options = aclsOptions(args, io);
    await withAdmin(options, io, (admin) => runAcls(options, admin, io));
    return 0;
  },
  commands: (io) => ({ '': aclsCommand(io) }),
};

function aclsCommand(io: ToolIo): Command {
  return withJson(withController(toolCommand('Add, remove and list ACLs.', io)))
    .option('--list', 'list the ACLs, by default all')
    .option('--add', 'add ACLs')
    .option('--remove', 'remove ACLs')
    .addOption(repeated('--topic <name>', "a topic, or '*' for all"))
    .addOption(repeated('--group <id>', "a group, or '*' for all"))
    .option('--cluster', 'the cluster itself')
    .addOption(repeated('--transactional-id <id>', "a transactional ID, or '*' for all"))
    .addOption(repeated('--delegation-token <id>', "a delegation token, or '*' for all"))
    .addOption(repeated('--user-principal <type:name>', 'a user whose tokens may be created or described'))
    .option('--resource-pattern-type <type>', 'literal or prefixed; --list and --remove also accept any or match', patternType, 'literal')
    .addOption(repeated('--allow-principal <type:name>', "the principal to allow, such as User:alice or 'User:*'"))
    .addOption(repeated('--allow-host <address>', 'the client IP address that the ACL applies to (default: all)'))
    .addOption(repeated('--deny-principal <type:name>', 'the principal to deny, even if another ACL allows it'))
    .addOption(repeated('--deny-host <address>', 'the client IP address that the ACL applies to (default: all)'))
    .addOption(repeated('--operation <name>', 'read, write, create, delete, alter, describe, … (default: all)'))
    .option('--producer', 'the ACLs that a producer needs for the topics and transactional IDs')
    .option('--idempotent', 'with --producer: also IdempotentWrite, which brokers before 2.8 require')
    .option('--consumer', 'the ACLs that a consumer needs for the topics and groups')
    .addOption(repeated('--principal <type:name>', 'with --list: only the ACLs of this principal'))
    .option('--file <path>', 'with --add: read the ACLs from the output of --list --json, or from a backup')
    .option('--force', 'remove without a confirmation prompt')
    .addOption(lockoutOption());
}

function patternType(text: string): PatternType {
  const type = text.toLowerCase();
  if (type !== 'literal' && type !== 'prefixed' && type !== 'any' && type !== 'match')
    throw new InvalidArgumentError('Expected literal, prefixed, any or match.');
  return type;
}

/** Accepts `DescribeConfigs`, as Kafka's tool does, and `describe-configs`. */
function operationOf(text: string): Operation {
  const plain = (name: string): string => name.replaceAll(/[-_\s]/g, '').toLowerCase();
  const found = [...knownOperations].find((name) => plain(name) === plain(text));
  if (found === undefined) throw new ToolError(`Unknown operation ${text}. Expected one of ${[...knownOperations].join(', ')}`);
  return found;
}

export function aclsOptions(args: readonly string[], io: ToolIo): AclsOptions {
  const given = parseFlags<Omit<AclsOptions, 'operation'> & { operation?: string[] }>(aclsCommand(io), args);
  const { operation, ...rest } = given;
  const options: AclsOptions = { ...rest, ...(operation !== undefined && { operation: operation.map(operationOf) }) };
  const action = requireOneAction({ ...options }, { list: '--list', add: '--add', remove: '--remove' });
  if (options.file !== undefined) {
    if (action !== 'add') throw new ToolError('The --file option is only available if --add is set');
    const { allowPrincipal, denyPrincipal, allowHost, denyHost, producer, consumer, idempotent } = options;
    const ignored = allowPrincipal ?? denyPrincipal ?? allowHost ?? denyHost ?? operation ?? producer ?? consumer ?? idempotent;
    if (resourcesOf(options).length > 0 || options.resourcePatternType !== 'literal' || ignored !== undefined)
      throw new ToolError('With --file, the file names all resources, pattern types, principals, hosts and operations');
  }
  const denials = { denyPrincipal: '--deny-principal', denyHost: '--deny-host' };
  if (action === 'list') {
    const flags = {
      producer: '--producer',
      consumer: '--consumer',
      allowPrincipal: '--allow-principal',
      allowHost: '--allow-host',
      ...denials,
    };
    refuseFlags({ ...options }, flags, '--list');
  } else if (options.principal !== undefined) throw new ToolError('The --principal option is only available if --list is set');
  if (options.producer) {
    refuseFlags({ ...options }, { operation: '--operation', ...denials }, '--producer');
    if (options.topic === undefined) throw new ToolError('With --producer you must specify a --topic');
  } else if (options.idempotent) throw new ToolError('The --idempotent option is only available if --producer is set');
  if (options.consumer) {
    refuseFlags({ ...options }, { operation: '--operation', ...denials }, '--consumer');
    const hasOthers = options.producer === undefined && (options.cluster !== undefined || options.transactionalId !== undefined);
    if (options.topic === undefined || options.group === undefined || hasOthers)
      throw new ToolError('With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id');
  }
  if (action === 'add' && (options.resourcePatternType === 'any' || options.resourcePatternType === 'match'))
    throw new ToolError(`A --resource-pattern-type of ${options.resourcePatternType} is not valid when adding ACLs`);
  return options;
}

export async function runAcls(options: AclsOptions, admin: Admin, io: ToolIo): Promise<void> {
  if (options.list) return listAcls(options, admin, io);
  const wanted = options.file === undefined ? wantedAcls(options) : aclsOfFile(options.file, io);
  if (!options.allowLockout) await refuseLockout(wanted, options, admin, io);
  return options.add ? addAcls(wanted, admin, io) : removeAcls(wanted, options, admin, io);
}

async function refuseLockout(wanted: readonly Wanted[], options: AclsOptions, admin: Admin, io: ToolIo): Promise<void> {
  const ofCluster = wanted.filter(({ resource }) => resource.resourceType === 'cluster');
  if (ofCluster.length === 0) return;
  const lockouts = await readLockouts(admin, options, io);
  if (!lockouts.dependOnAcls) return;
  const before = await admin.describeAcls({ resourceType: 'cluster' });
  let after = before;
  if (options.add)
    after = [...before, ...ofCluster.flatMap(({ resource, entries }) => entries.map((entry) => ({ ...resource, ...entry }) as Acl))];
  else {
    const removed = await Promise.all(ofCluster.flatMap(filtersOf).map((filter) => admin.describeAcls(filter)));
    const textOf = (acl: Acl): string => resourceText(acl) + entryText(acl);
    const texts = new Set(removed.flat().map(textOf));
    after = before.filter((acl) => !texts.has(textOf(acl)));
  }
  const reason = lockouts.ofAcls(before, after);
  if (reason !== null) throw new ToolError(`Nothing was changed: ${lockoutRefusal(reason)}`);
}

function filtersOf({ resource, entries }: Wanted): AclFilter[] {
  return entries.length === 0 ? [resource] : entries.map((entry) => ({ ...resource, ...entry }));
}

async function addAcls(wanted: readonly Wanted[], admin: Admin, io: ToolIo): Promise<void> {
  if (wanted.some(({ entries }) => entries.length === 0))
    throw new ToolError('You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.');
  for (const principal of new Set(wanted.flatMap(({ entries }) => entries.map((entry) => entry.principal))))
    if (/^user:/i.test(principal) && !principal.startsWith('User:'))
      io.err(`Warning: ${principal} matches nobody, because capitals count. Write User:${principal.slice('User:'.length)}.`);
  for (const host of new Set(wanted.flatMap(({ entries }) => entries.map((entry) => entry.host)))) {
    const reason = whyHostNeverMatches(host);
    if (reason !== undefined) throw new ToolError(`Nothing was changed: ACLs for the host ${host} would have no effect: ${reason}`);
  }
  // The lookups run ahead of the changes, so they may lack what this command has added.
  const added = new Set<string>();
  await mapConcurrently(wanted, ({ resource }) => admin.describeAcls(resource), {
    async onResult(found, { resource, entries }) {
      const existing = new Set(found.map(entryText));
      const keyOf = (entry: Entry): string => resourceText(resource) + entryText(entry);
      const exists = (entry: Entry): boolean => existing.has(entryText(entry)) || added.has(keyOf(entry));
      for (const entry of entries.filter(exists))
        io.out(`Acl (pattern=${resourceText(resource)}, entry=${entryText(entry)}) already exists.`);
      const missing = entries.filter((entry) => !exists(entry));
      if (missing.length === 0) return;
      io.out(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${entryLines(missing)}\n`);
      const acls = missing.map((entry) => ({ ...resource, ...entry }) as Acl);
      await admin.createAcls(acls);
      for (const entry of missing) added.add(keyOf(entry));
    },
  });
}

async function removeAcls(wanted: readonly Wanted[], { force }: AclsOptions, admin: Admin, io: ToolIo): Promise<void> {
  const answers = lines(io.input);
  for (const { resource, entries } of wanted) {
    const name = `resource filter \`${resourceText(resource)}\`? (y/n)`;
    if (!force) {
      io.out(
        entries.length === 0
          ? `Are you sure you want to delete all ACLs for ${name}`
          : `Are you sure you want to remove ACLs: \n ${entryLines(entries)}\n from ${name}`,
      );
      const answer = await answers.next();
      if (answer.done === true || answer.value.trim().toLowerCase() !== 'y') continue;
    }
    await admin.deleteAcls(filtersOf({ resource, entries }));
  }
  io.closeInput();
}

async function listAcls(options: AclsOptions, admin: Admin, io: ToolIo): Promise<void> {
  const resources = resourcesOf(options);
  const found = (
    await mapConcurrently<AclFilter, Acl[]>(resources.length === 0 ? [{}] : resources, (filter) => admin.describeAcls(filter))
  ).flat();
  const principals = options.principal?.map(principalOf);
  if (options.json)
    return printJson(
      io,
      found.filter(({ principal }) => principals?.includes(principal) ?? true),
    );
  if (principals === undefined) return printAcls(found, io);
  for (const principal of principals) {
    io.out(`ACLs for principal \`${principal}\``);
    printAcls(
      found.filter((acl) => acl.principal === principal),
      io,
    );
  }
}

function printAcls(acls: readonly Acl[], io: ToolIo): void {
  for (const resource of new Set(acls.map(resourceText))) {
    const entries = acls.filter((acl) => resourceText(acl) === resource);
    io.out(`Current ACLs for resource \`${resource}\`:\n${entryLines(entries)}\n`);
  }
}

interface Wanted {
  readonly resource: Resource;
  /** Empty if no principal was named. */
  readonly entries: readonly Entry[];
}

function wantedAcls(options: AclsOptions): Wanted[] {
  const resources = resourcesOf(options);
  if (resources.length === 0)
    throw new ToolError(
      'You must provide at least one resource: --topic, --cluster, --group, --transactional-id, --delegation-token or --user-principal',
    );
  const { producer, consumer, operation = ['all'] } = options;
  return resources.flatMap((resource) => {
    const { resourceType } = resource;
    const ofRoles = [...(producer ? (ofProducers[resourceType] ?? []) : []), ...(consumer ? (ofConsumers[resourceType] ?? []) : [])];
    const needed: readonly Operation[] = producer || consumer ? [...new Set(ofRoles)] : operation;
    if (needed.some((name) => name !== 'all' && !operations[resourceType].includes(name)))
      throw new ToolError(
        `ResourceType ${upper(resourceType)} only supports operations ${['all', ...operations[resourceType]].map(upper).join(', ')}`,
      );
    return needed.length === 0 ? [] : [{ resource, entries: entriesOf(options, needed) }];
  });
}

/** Checks all ACLs before the first is added. Denials come first, so that an interruption never allows more than the file does. */
function aclsOfFile(path: string, io: ToolIo): Wanted[] {
  const acls = parseJsonFile(io.readText(path), path);
  if (!Array.isArray(acls)) throw new ToolError(`${path}: expected a list of ACLs, as --list --json prints it`);
  const members: Readonly<Record<keyof Acl, readonly string[] | null>> = {
    resourceType: Object.keys(operations),
    resourceName: null,
    patternType: ['literal', 'prefixed'],
    principal: null,
    host: null,
    operation: [...knownOperations],
    permission: ['allow', 'deny'],
  };
  for (const [index, acl] of (acls as (Record<string, unknown> | null)[]).entries()) {
    const refuse = (name: string, expected: string): never => {
      throw new ToolError(`${path}: $[${index}].${name}=${jsonText(acl?.[name])}: expected ${expected}`);
    };
    for (const [name, values] of Object.entries(members)) {
      const value = acl?.[name];
      // Kafka spells them `TRANSACTIONAL_ID`, and in its flags `DescribeConfigs`.
      const plain = (text: string): string => text.toLowerCase().replaceAll(/[-_]/g, '');
      const found = typeof value !== 'string' ? undefined : values === null ? value : values.find((one) => plain(one) === plain(value));
      if (found === undefined) refuse(name, values?.join(', ') ?? 'a string');
      acl![name] = found;
    }
    const { resourceType, resourceName, principal, host } = acls[index] as Acl;
    if (resourceName === '') refuse('resourceName', 'a name');
    if (resourceType === 'cluster' && resourceName !== CLUSTER_RESOURCE) refuse('resourceName', CLUSTER_RESOURCE);
    if (!principalFormat.test(principal)) refuse('principal', 'principalType:principalName, such as User:alice');
    if (host === '' || (host.includes('/') && !isHostRange(host))) refuse('host', '*, an address, or a range such as 10.0.0.0/24');
  }
  return (acls as Acl[])
    .toSorted((left, right) => Number(right.permission === 'deny') - Number(left.permission === 'deny'))
    .map(({ resourceType, resourceName, patternType: type, principal, host, operation, permission }) => ({
      resource: { resourceType, resourceName, patternType: type },
      entries: [{ principal, host, operation, permission }],
    }));
}

function resourcesOf(options: AclsOptions): Resource[] {
  const { topic = [], group = [], transactionalId = [], delegationToken = [], userPrincipal = [], resourcePatternType } = options;
  const named = (resourceType: ResourceType, names: readonly string[]): Resource[] =>
    names.map((name) => ({ resourceType, resourceName: name.trim(), patternType: resourcePatternType }));
  const isCluster = options.idempotent ?? (options.cluster && options.producer === undefined);
  return [
    ...named('topic', topic),
    ...(isCluster ? [{ resourceType: 'cluster', resourceName: CLUSTER_RESOURCE, patternType: 'literal' } as const] : []),
    ...named('group', group),
    ...named('transactional-id', transactionalId),
    ...named('delegation-token', delegationToken),
    ...named('user', userPrincipal),
  ];
}

function entriesOf(options: AclsOptions, needed: readonly Operation[]): Entry[] {
  const { allowPrincipal = [], allowHost = ['*'], denyPrincipal = [], denyHost = ['*'] } = options;
  const combined = (principals: readonly string[], hosts: readonly string[], permission: Entry['permission']): Entry[] =>
    principals
      .map(principalOf)
      .flatMap((principal) =>
        needed.flatMap((operation) => hosts.map((host) => ({ principal, host: host.trim(), operation, permission }))),
      );
  return [...combined(allowPrincipal, allowHost, 'allow'), ...combined(denyPrincipal, denyHost, 'deny')];
}

function principalOf(text: string): string {
  if (!principalFormat.test(text))
    throw new ToolError(`expected a string in format principalType:principalName, such as User:alice, but got ${text}`);
  return text.trim();
}

const upper = (name: string): string => name.toUpperCase().replaceAll('-', '_');

function resourceText({ resourceType, resourceName, patternType: type }: Resource | Acl): string {
  return `ResourcePattern(resourceType=${upper(resourceType)}, name=${resourceName}, patternType=${upper(type)})`;
}

function entryText({ principal, host, operation, permission }: Entry): string {
  return `(principal=${principal}, host=${host}, operation=${upper(operation)}, permissionType=${upper(permission)})`;
}

function entryLines(entries: readonly Entry[]): string {
  return entries.map((entry) => `\t${entryText(entry)}`).join('\n');
}

async function* lines(input: AsyncIterable<Uint8Array>): AsyncGenerator<string, undefined> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const bytes of input) {
    const complete = (rest + decoder.decode(bytes, { stream: true })).split('\n');
    rest = complete.pop()!;
    yield* complete;
  }
  if (rest !== '') yield rest;
}
