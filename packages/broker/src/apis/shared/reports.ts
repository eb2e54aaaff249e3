/** The entries of DescribeConfigs that are no settings. Kafka's protocol has no field for these states, and every admin client can read an entry. */
import { type ConfigDescription, configTypeCodes } from '@millrace/config';
import {
  BROKER_USERS_ENTRY,
  DENIED_NODES_ENTRY,
  LOGIN_PROBLEMS_ENTRY,
  LOGIN_REPORT_ENTRY,
  NODE_USERS_ENTRY,
  RESPONDING_BROKERS_ENTRY,
  STOP_REASONS_PREFIX,
  TIMEOUT_PREFIX,
  UNREACHABLE_CONTROLLERS_ENTRY,
} from '@millrace/config';
import {
  DAMAGED_OFFSETS_ENTRY,
  formatOffsetRange,
  MAX_LISTED,
  SLOWNESS_ENTRY,
  STRAY_DIRECTORIES_ENTRY,
  UNDECIDED_TRANSACTIONS_ENTRY,
  UNREPAIRABLE_OFFSETS_ENTRY,
  UNWRITABLE_PARTITIONS_ENTRY,
} from '@millrace/config/offset-ranges';
import { ConfigResourceType, machinesByBroker } from '@millrace/metadata';
import { FileError } from '@millrace/platform';
import { AclOperation } from '@millrace/protocol/internal';
import type { DescribeConfigsRequestDescribeConfigsResource as Resource } from '@millrace/protocol/messages/describe-configs';
import type { Access } from '../../access/node-authorizer.js';
import { Deadline } from '../../metadata/deadline.js';
import { respondingBrokers } from '../../metadata/responding-brokers.js';
import type { Partition } from '../../replication/partition.js';
import { offsetsOf } from '../../replication/replica-repairs.js';
import { isBroker, type NodeServices } from '../services.js';
import { brokerUsers, loginReports, ownLoginReport } from './login-reports.js';
import { answerOf, ownAnswer } from './stop-reasons.js';
import { unreachableControllers } from './unreachable-controllers.js';

interface Question {
  /** Whether it is for the defaults of all brokers. A request that names a node is never passed on. */
  readonly isForAll: boolean;
  /** The number at the end of the key. */
  readonly id: number;
  readonly listenerName: string;
  readonly deadline: Deadline;
}

/** What the node knows at once. A response has the entry only while the list is not empty. */
interface State {
  readonly when: 'always' | 'on request';
  readonly format: 'json' | 'list';
  readonly read: (node: NodeServices) => readonly unknown[];
}

/** It costs requests to other nodes, so it must be all that a request asks for. Its value is JSON. */
interface Check {
  readonly when: 'alone';
  /** How long the callers wait that send no timeout. */
  readonly defaultTimeoutMs: number;
  /** Returns null if this node has no such entry. */
  readonly run: (node: NodeServices, question: Question) => Promise<object> | null;
}

/** `grantedBy` has the operations on the cluster that allow a report, besides DescribeConfigs. */
type Report = (State | Check) & { readonly grantedBy: 'everybody' | readonly number[] };

const MAX_TIMEOUT_MS = 60_000;
const { ALTER, CLUSTER_ACTION, DESCRIBE } = AclOperation;

const reports: ReadonlyMap<string, Report> = new Map(
  Object.entries<Report>({
    [DAMAGED_OFFSETS_ENTRY]: damageReport((partition) => partition.log.damage.ranges.filter((range) => !partition.hasLost(range))),
    [UNREPAIRABLE_OFFSETS_ENTRY]: damageReport(({ lostOffsets }) => lostOffsets),
    [UNWRITABLE_PARTITIONS_ENTRY]: { grantedBy: [], when: 'always', format: 'list', read: unwritablePartitions },
    [UNDECIDED_TRANSACTIONS_ENTRY]: damageReport(({ undecidedTransactions }) => undecidedTransactions),
    [STRAY_DIRECTORIES_ENTRY]: { grantedBy: [], when: 'on request', format: 'json', read: strayDirectories },
    [SLOWNESS_ENTRY]: { grantedBy: [], when: 'on request', format: 'json', read: ({ slowness }) => slowness.causes },
    // It has nothing but the IDs of brokers, which every client may see.
    'millrace.machines': { grantedBy: 'everybody', when: 'on request', format: 'json', read: machines },
    [DENIED_NODES_ENTRY]: { grantedBy: [], when: 'always', format: 'json', read: ({ authorizer }) => authorizer?.deniedNodes ?? [] },
    // A user who can change users and ACLs must be able to tell which of them the nodes need.
    [LOGIN_PROBLEMS_ENTRY]: { grantedBy: [ALTER], when: 'always', format: 'json', read: ({ logins }) => logins.problems },
    [NODE_USERS_ENTRY]: { grantedBy: [ALTER], when: 'on request', format: 'json', read: ({ logins }) => logins.users },
    [BROKER_USERS_ENTRY]: {
      grantedBy: [ALTER],
      when: 'alone',
      defaultTimeoutMs: 4000,
      run: (node, { listenerName, deadline }) => brokerUsers(node, listenerName, deadline),
    },
    [RESPONDING_BROKERS_ENTRY]: {
      grantedBy: [DESCRIBE],
      when: 'alone',
      defaultTimeoutMs: 2200,
      run: (node, { isForAll, deadline }) => (isForAll && isBroker(node) ? respondingBrokers(node, deadline) : null),
    },
    [UNREACHABLE_CONTROLLERS_ENTRY]: {
      grantedBy: [],
      when: 'alone',
      defaultTimeoutMs: 2000,
      run: (node, { deadline }) => unreachableControllers(node, deadline),
    },
    [LOGIN_REPORT_ENTRY]: {
      grantedBy: [DESCRIBE, CLUSTER_ACTION],
      when: 'alone',
      defaultTimeoutMs: 3300,
      run: async (node, { isForAll, deadline }) =>
        isForAll ? (await loginReports(node, deadline)).reports : [await ownLoginReport(node, deadline)],
    },
    [STOP_REASONS_PREFIX]: {
      grantedBy: [DESCRIBE, CLUSTER_ACTION],
      when: 'alone',
      defaultTimeoutMs: 4000,
      run(node, { isForAll, id, deadline }) {
        if (id === node.nodeId) return ownAnswer(node, deadline);
        return isForAll && isBroker(node) ? answerOf(node, id, deadline) : null;
      },
    },
  }),
);

/** Whether the resource names only reports that this user may read without the permission DescribeConfigs. */
export function isGrantedReport(access: Access, resource: Resource): boolean {
  const isGranted = (key: string): boolean => {
    const grantedBy = reportOf(key)?.grantedBy ?? [];
    return grantedBy === 'everybody' || grantedBy.some((operation) => access.allowsOnCluster(operation, false));
  };
  const keys = reportKeys(resource);
  return keys.length > 0 && keys.every(isGranted);
}

export function stateEntries(node: NodeServices, keys: readonly string[] | null): ConfigDescription[] {
  const entries: ConfigDescription[] = [];
  for (const [name, report] of reports) {
    if (report.when === 'alone' || (report.when === 'on request' && keys?.includes(name) !== true)) continue;
    const items = report.read(node);
    if (items.length === 0) continue;
    if (report.format === 'json') entries.push(entryOf(name, 'STRING', JSON.stringify(items)));
    else entries.push(entryOf(name, 'LIST', items.slice(0, MAX_LISTED).join(',')));
  }
  return entries;
}

/** Null unless the request asks for one check, and nothing else. */
export function checkEntry(node: NodeServices, resources: readonly Resource[], listenerName: string): Promise<ConfigDescription> | null {
  const [resource] = resources;
  if (resource === undefined || resources.length > 1) return null;
  const [key = '', ...more] = reportKeys(resource);
  const report = reportOf(key);
  const isForAll = resource.resourceName === '';
  if (report?.when !== 'alone' || more.length > 0 || (!isForAll && resource.resourceName !== String(node.nodeId))) return null;
  const timeoutMs = resource.configurationKeys?.map((one) => numberAfter(TIMEOUT_PREFIX, one)).find((ms) => ms !== null);
  const deadline = new Deadline(node.platform, Math.min(timeoutMs ?? report.defaultTimeoutMs, MAX_TIMEOUT_MS)).withMargin();
  const id = numberAfter(STOP_REASONS_PREFIX, key) ?? -1;
  return report.run(node, { isForAll, id, listenerName, deadline })?.then((value) => entryOf(key, 'STRING', JSON.stringify(value))) ?? null;
}

function reportKeys({ resourceType, configurationKeys: keys }: Resource): string[] {
  if (resourceType !== ConfigResourceType.BROKER) return [];
  return (keys ?? []).filter((key) => numberAfter(TIMEOUT_PREFIX, key) === null);
}

function reportOf(key: string): Report | undefined {
  return reports.get(numberAfter(STOP_REASONS_PREFIX, key) === null ? key : STOP_REASONS_PREFIX);
}

function numberAfter(prefix: string, key: string): number | null {
  const rest = key.slice(prefix.length);
  return key.startsWith(prefix) && /^\d{1,10}$/.test(rest) ? Number(rest) : null;
}

function entryOf(name: string, type: 'STRING' | 'LIST', value: string): ConfigDescription {
  const typeCode = configTypeCodes[type];
  return { name, value, typeCode, source: 'DEFAULT_CONFIG', readOnly: true, isSensitive: false, synonyms: [], doc: null };
}

function damageReport(rangesOf: (partition: Partition) => readonly Parameters<typeof offsetsOf>[1][]): Report {
  const read = ({ partitions }: NodeServices): string[] =>
    [...partitions.all()]
      .filter(({ log }) => log.damage.needsRepair)
      .flatMap((partition) => rangesOf(partition).map((range) => formatOffsetRange(offsetsOf(partition, range))));
  return { grantedBy: [], when: 'always', format: 'list', read };
}

function unwritablePartitions({ partitions }: NodeServices): string[] {
  return [...partitions.all()].filter(({ isUnwritable }) => isUnwritable).map(({ name }) => name);
}

function machines({ image }: NodeServices): object[] {
  return [...new Set(machinesByBroker(image.brokers.values()).values())];
}

/** It reads the disk, because operators delete strays while the broker runs. */
function strayDirectories({ logs, platform }: NodeServices): string[] {
  const paths: string[] = [];
  for (const { path } of logs.directories.filter(({ error }) => error === null)) {
    try {
      for (const name of platform.files.list(path)) if (name.endsWith('-stray')) paths.push(`${path}/${name}`);
    } catch (error) {
      // The logs of the directory report its failure.
      if (!(error instanceof FileError)) throw error;
    }
  }
  return paths.sort().slice(0, MAX_LISTED);
}
