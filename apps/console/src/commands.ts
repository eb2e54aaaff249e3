/** The commands of Kafka's tools that do the same as the changes on the pages. */
import { shellWord } from '@millrace/text';
import type { AclRow, ConfigRequest, ConfirmedReset, ConsoleSettings, QuotaRequest, ReplayRequest, ResetRequest } from './api.js';

export interface Cluster extends Pick<ConsoleSettings, 'bootstrapServers' | 'isSecured'> {
  /** Whether the user's machine, not the console's, has Windows. Then the commands are for PowerShell. */
  readonly isOnWindows?: boolean;
}
export type Command = (cluster: Cluster) => string;

/** A line for a shell. */
function line(tool: string, ...args: readonly (string | number)[]): Command {
  return (cluster) => commandLine(`kafka-${tool}.${cluster.isOnWindows === true ? 'bat' : 'sh'}`, args)(cluster);
}

function commandLine(program: string, args: readonly (string | number)[]): Command {
  return ({ bootstrapServers, isSecured, isOnWindows }) => {
    // One broker knows the others.
    const [server = ''] = bootstrapServers.split(',');
    const connection = ['--bootstrap-server', server, ...(isSecured ? ['--command-config', 'client.properties'] : [])];
    return [program, ...[...connection, ...args].map((arg) => quoted(String(arg), isOnWindows))].join(' ');
  };
}

export function quoted(text: string, isOnWindows?: boolean): string {
  return shellWord(text, isOnWindows === true ? 'win32' : 'linux');
}

export const createTopic = (topic: {
  readonly name: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly configs: Readonly<Record<string, string>>;
}): Command =>
  line(
    'topics',
    '--create',
    '--topic',
    topic.name,
    ...(topic.partitions === undefined ? [] : ['--partitions', topic.partitions]),
    ...(topic.replicationFactor === undefined ? [] : ['--replication-factor', topic.replicationFactor]),
    ...Object.entries(topic.configs).flatMap(([name, value]) => ['--config', `${name}=${value}`]),
  );
/** Kafka's tools have no such command. */
export const balanceCluster = (drained: number | null): Command =>
  drained === null ? commandLine('millrace cluster balance', []) : commandLine('millrace cluster drain', ['--id', drained]);
export const deleteTopic = (topic: string): Command => line('topics', '--delete', '--topic', topic);
export const addPartitions = (topic: string, count: number): Command => line('topics', '--alter', '--topic', topic, '--partitions', count);

export function alterConfig(
  entity: { readonly topic: string } | { readonly broker: number },
  { name, value, isForAll }: ConfigRequest,
): Command {
  const where =
    'topic' in entity
      ? ['topics', '--entity-name', entity.topic]
      : ['brokers', ...(isForAll === true ? ['--entity-default'] : ['--entity-name', entity.broker])];
  // A comma would begin the next setting.
  const change = value === null ? ['--delete-config', name] : ['--add-config', `${name}=${value.includes(',') ? `[${value}]` : value}`];
  return line('configs', '--alter', '--entity-type', ...where, ...change);
}

/** The short command of Millrace for what `alterConfig` does with a topic. */
export function alterTopic(topic: string, { name, value }: ConfigRequest): Command {
  const change = value === null ? ['--delete-config', name] : ['--config', `${name}=${value}`];
  // A name that starts with a hyphen would be read as a flag.
  if (topic.startsWith('-')) return commandLine('millrace topics alter', [...change, '--', topic]);
  return (cluster) => commandLine(`millrace topics alter ${quoted(topic, cluster.isOnWindows)}`, change)(cluster);
}

const groupTool = (type: string): string => (type === 'share' || type === 'streams' ? `${type}-groups` : 'consumer-groups');

export const deleteGroup = (groupId: string, type: string): Command => line(groupTool(type), '--delete', '--group', groupId);

export function resetOffsets(groupId: string, type: string, request: ResetRequest, plan: ConfirmedReset['plan'] = []): Command {
  const { to, value = 0 } = request;
  const reset = (...args: readonly (string | number)[]): Command =>
    line(groupTool(type), '--reset-offsets', '--group', groupId, ...args, '--execute');
  // The tool for share groups takes offsets only from a file.
  if (type === 'share' && (to === 'offset' || to === 'shift')) {
    const lines = plan.map((row) => `${row.topic},${row.partition},${row.to}`);
    return withLines('offsets.csv', lines, reset('--from-file', 'offsets.csv'));
  }
  // A shift fails for a partition without an offset, so it names the others.
  const scopeOf = (topic: string): string[] => {
    if (to !== 'shift') return [topic];
    const partitions = plan.filter((row) => row.topic === topic).map(({ partition }) => partition);
    return partitions.length === 0 ? [] : [`${topic}:${partitions.join(',')}`];
  };
  const target = {
    earliest: ['--to-earliest'],
    latest: ['--to-latest'],
    offset: ['--to-offset', value],
    time: ['--to-datetime', Number.isFinite(value) ? new Date(value).toISOString().replace('Z', '+00:00') : ''],
    shift: ['--shift-by', value],
  }[to];
  const scopes = [request.topic].flat().flatMap(scopeOf);
  return reset(...scopes.flatMap((scope) => [type === 'streams' ? '--input-topic' : '--topic', scope]), ...target);
}

function withLines(file: string, lines: readonly string[], command: Command): Command {
  return (cluster) => {
    const words = lines.map((text) => quoted(text, cluster.isOnWindows));
    const write = cluster.isOnWindows === true ? `Set-Content ${file} ${words.join(',')}` : `printf '%s\\n' ${words.join(' ')} > ${file}`;
    return `${write}\n${command(cluster)}`;
  };
}

/** Kafka's tools have no such command. It also replays the dead letters that arrive before it runs. */
export function replayDeadLetters(topic: string, { groupId, to, allowOtherGroups, skip = [] }: ReplayRequest): Command {
  return commandLine('millrace dead-letters replay', [
    ...(groupId === undefined ? [] : ['--group', groupId]),
    ...(to === undefined ? [] : ['--to', to]),
    ...(allowOtherGroups === true ? ['--allow-other-groups'] : []),
    ...skip.flatMap(({ partition, offset }) => ['--skip', `${partition}:${offset}`]),
    ...(topic.startsWith('-') ? ['--', topic] : [topic]),
  ]);
}

/** The ACLs differ in their operation only. */
export function changeAcls(action: 'add' | 'remove', acls: readonly AclRow[]): Command {
  const [first] = acls;
  if (first === undefined) return () => '';
  const { resourceType, resourceName, patternType, principal, host, permission } = first;
  return line(
    'acls',
    `--${action}`,
    ...(action === 'remove' ? ['--force'] : []),
    `--${permission}-principal`,
    principal,
    ...(host === '*' ? [] : [`--${permission}-host`, host]),
    ...acls.flatMap(({ operation }) => ['--operation', operation.replaceAll(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase())]),
    ...(resourceType === 'cluster' ? ['--cluster'] : [`--${resourceType === 'user' ? 'user-principal' : resourceType}`, resourceName]),
    ...(patternType === 'prefixed' ? ['--resource-pattern-type', 'prefixed'] : []),
  );
}

const entityTypes = { user: 'users', 'client-id': 'clients', ip: 'ips' } as const;

export function alterQuotas({ entity, quotas }: QuotaRequest): Command {
  const all = Object.entries(quotas);
  const [set, removed] = [all.filter(([, value]) => value !== null), all.filter(([, value]) => value === null)];
  return line(
    'configs',
    '--alter',
    ...(set.length === 0 ? [] : ['--add-config', set.map(([name, value]) => `${name}=${value}`).join(',')]),
    ...(removed.length === 0 ? [] : ['--delete-config', removed.map(([name]) => name).join(',')]),
    ...(Object.keys(entityTypes) as (keyof typeof entityTypes)[]).flatMap((type) => {
      const name = entity[type];
      return name === undefined
        ? []
        : ['--entity-type', entityTypes[type], ...(name === null ? ['--entity-default'] : ['--entity-name', name])];
    }),
  );
}

/** The password itself is not shown. */
export const setPassword = (user: string, mechanism: string): Command =>
  line('configs', '--alter', '--add-config', `${mechanism}=[password=…]`, '--entity-type', 'users', '--entity-name', user);
export const deletePassword = (user: string, mechanism: string): Command =>
  line('configs', '--alter', '--delete-config', mechanism, '--entity-type', 'users', '--entity-name', user);

/** With a file, because the tools take JSON from files only. */
function withFile(file: string, content: object, command: Command): Command {
  return (cluster) => {
    const text = quoted(JSON.stringify(content), cluster.isOnWindows);
    // In PowerShell 5, `>` writes UTF-16.
    const write = cluster.isOnWindows === true ? `Set-Content ${file} ${text}` : `echo ${text} > ${file}`;
    return `${write}\n${command(cluster)}`;
  };
}

export interface Assignment {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

/** To cancel, the tool wants the partitions with any replicas. */
export function moveReplicas(action: 'execute' | 'cancel', assignments: readonly Assignment[]): Command {
  const partitions = assignments.map(({ topic, partition, replicas }) => ({ topic, partition, replicas }));
  const command = line('reassign-partitions', `--${action}`, '--reassignment-json-file', 'moves.json');
  return withFile('moves.json', { version: 1, partitions }, command);
}

export function electLeaders(partitions: readonly { readonly topic: string; readonly partition: number }[]): Command {
  const command = line('leader-election', '--election-type', 'preferred', '--path-to-json-file', 'partitions.json');
  return withFile('partitions.json', { partitions }, command);
}

export const endTransaction = (transactionalId: string): Command =>
  line('transactions', 'forceTerminateTransaction', '--transactionalId', transactionalId);

/** Only POST refuses a name that is in use. */
export const saveConnector =
  (url: string, name: string, config: Readonly<Record<string, string>>, isNew: boolean): Command =>
  ({ isOnWindows }) => {
    const target = quoted(isNew ? `${url}/connectors` : `${url}/connectors/${encodeURIComponent(name)}/config`, isOnWindows);
    const body = quoted(JSON.stringify(isNew ? { name, config } : config), isOnWindows);
    // Without the character set, PowerShell 5 sends Latin-1.
    if (isOnWindows === true)
      return `Invoke-RestMethod -Method ${isNew ? 'Post' : 'Put'} -ContentType "application/json; charset=utf-8" ${target} -Body ${body}`;
    return `curl -X ${isNew ? 'POST' : 'PUT'} -H 'Content-Type: application/json' ${target} -d ${body}`;
  };
