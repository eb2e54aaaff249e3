/** Creating, changing, running and describing connectors. */
import { jsonText } from '@millrace/text';
import { RequestError } from '../errors.js';
import {
  connectorRecord,
  deletionRecords,
  restartRecord,
  targetStateRecord,
  taskRecords,
  type ConnectorEntry,
  type LogRecord,
  type TargetState,
} from '../herder/config-state.js';
import type { Status } from '../herder/status-state.js';
import { readOptions, type Config } from '../options/option.js';
import { acceptConnector } from '../options/validate-connector.js';
import type { Plugins } from '../plugins.js';
import { DamageNotes } from '../store/damage-notes.js';
import type { SourceOffsets } from '../store/source-offsets.js';
import { flagOf } from './query-flag.js';
import type { ApiContext, Call, Reply, Route } from './server.js';

const MAX_NOTES_IN_TRACE = 20;
const initialStates: Readonly<Record<string, TargetState>> = { RUNNING: 'STARTED', PAUSED: 'PAUSED', STOPPED: 'STOPPED' };

export const connectorRoutes: readonly Route[] = [
  { method: 'GET', path: '/connectors', handle: listConnectors },
  { method: 'POST', path: '/connectors', isForLeader: true, handle: createConnector },
  { method: 'GET', path: '/connectors/:name', handle: (call, context) => ({ body: infoOf(entryOf(call, context), context.plugins) }) },
  { method: 'DELETE', path: '/connectors/:name', isForLeader: true, handle: deleteConnector },
  { method: 'GET', path: '/connectors/:name/config', handle: (call, context) => ({ body: entryOf(call, context).config }) },
  { method: 'PUT', path: '/connectors/:name/config', isForLeader: true, handle: putConfig },
  { method: 'PATCH', path: '/connectors/:name/config', isForLeader: true, handle: patchConfig },
  { method: 'GET', path: '/connectors/:name/status', handle: ({ params }, context) => ({ body: statusOf(params['name'] ?? '', context) }) },
  { method: 'PUT', path: '/connectors/:name/pause', handle: (call, context) => setTargetState(call, context, 'PAUSED') },
  { method: 'PUT', path: '/connectors/:name/resume', handle: (call, context) => setTargetState(call, context, 'STARTED') },
  { method: 'PUT', path: '/connectors/:name/stop', isForLeader: true, handle: stopConnector },
  { method: 'POST', path: '/connectors/:name/restart', isForLeader: true, handle: restartConnector },
  { method: 'GET', path: '/connectors/:name/tasks', handle: listTasks },
  { method: 'POST', path: '/connectors/:name/tasks', isForLeader: true, isInternal: true, handle: writeTasks },
  { method: 'PUT', path: '/connectors/:name/fence', isForLeader: true, isInternal: true, handle: fenceTasks },
  { method: 'GET', path: '/connectors/:name/tasks/:task/status', handle: taskStatus },
  {
    method: 'POST',
    path: '/connectors/:name/tasks/:task/restart',
    runnableOf: ({ params }) => ({ connector: params['name'] ?? '', task: taskNumber(params) }),
    handle: restartTask,
  },
  { method: 'GET', path: '/connectors/:name/cleanup', handle: (call, context) => ({ body: { cleanup: cleanupOf(call, context) } }) },
  { method: 'GET', path: '/connectors/:name/topics', handle: listTopics },
  { method: 'PUT', path: '/connectors/:name/topics/reset', handle: resetTopics },
];

/** @throws RequestError 404 */
export function entryOf({ params }: Pick<Call, 'params'>, { herder }: Pick<ApiContext, 'herder'>): ConnectorEntry {
  const name = params['name'] ?? '';
  const entry = herder.configs.find(name);
  if (entry === null) throw new RequestError(404, `Connector ${name} not found`);
  return entry;
}

function listConnectors({ query }: Call, context: ApiContext): Reply {
  const { connectors } = context.herder.configs;
  const expand = query['expand'];
  if (expand === undefined) return { body: connectors.map(({ name }) => name) };
  const expansions = new Set([expand].flat());
  // A connector has no status until a worker has started it. Apache's workers leave it out too.
  const listed = expansions.has('status')
    ? connectors.filter(({ name }) => context.herder.statuses.of({ connector: name, task: null }) !== null)
    : connectors;
  return {
    body: Object.fromEntries(
      listed.map((entry) => [
        entry.name,
        {
          ...(expansions.has('status') && { status: statusOf(entry.name, context) }),
          ...(expansions.has('info') && { info: infoOf(entry, context.plugins) }),
        },
      ]),
    ),
  };
}

async function createConnector({ body }: Call, context: ApiContext): Promise<Reply> {
  const { name: givenName, config, initial_state: initialState } = objectOf(body);
  const name = typeof givenName === 'string' ? givenName.trim() : '';
  const targetState =
    initialState === undefined || initialState === null ? null : initialStates[jsonText(initialState).slice(1, -1).toUpperCase()];
  if (targetState === undefined)
    throw new RequestError(500, `Cannot construct instance of InitialState, problem: no enum constant for ${jsonText(initialState)}`);
  const checked = withName(name, configOf(config));
  validate(checked, context);
  if (context.herder.configs.find(name) !== null) throw new RequestError(409, `Connector ${name} already exists`);
  return put(name, checked, context, targetState === null ? [] : [targetStateRecord(name, targetState)]);
}

function putConfig({ params, body }: Call, context: ApiContext): Promise<Reply> {
  const name = params['name'] ?? '';
  const config = withName(name, configOf(body));
  validate(config, context);
  return put(name, config, context);
}

async function patchConfig(call: Call, context: ApiContext): Promise<Reply> {
  const { name, config } = entryOf(call, context);
  const patched = Object.entries({ ...config, ...configOf(call.body) }).filter(([, value]) => value !== null);
  const checked = withName(name, Object.fromEntries(patched));
  validate(checked, context);
  return put(name, checked, context);
}

async function put(name: string, config: Config, { herder, plugins }: ApiContext, before: readonly LogRecord[] = []): Promise<Reply> {
  const existing = herder.configs.find(name);
  await herder.append([...before, connectorRecord(name, config)]);
  const tasks = existing?.tasks ?? null;
  const info = infoOf({ name, config, tasks }, plugins);
  return existing === null ? { status: 201, body: info, location: `/connectors/${encodeURIComponent(name)}` } : { body: info };
}

async function deleteConnector(call: Call, context: ApiContext): Promise<Reply> {
  const { name } = entryOf(call, context);
  const cleanup = cleanupOf(call, context);
  await context.herder.append(deletionRecords(name));
  if (cleanup !== null) context.platform.logger.warn(`deleted a source. ${cleanup}`, { connector: name });
  return {};
}

function cleanupOf(call: Call, { herder, plugins, providers }: ApiContext): string | null {
  const { config } = entryOf(call, { herder });
  const connector = plugins.connectors.find(config['connector.class'] ?? '');
  if (connector?.kind !== 'source') return null;
  try {
    const resolved = providers.resolve(config);
    return connector.cleanup?.(readOptions(connector.options, resolved), resolved) ?? null;
  } catch {
    // A connector whose settings have become invalid must still be deletable.
    return null;
  }
}

async function setTargetState({ params }: Call, { herder }: ApiContext, state: TargetState): Promise<Reply> {
  const name = params['name'] ?? '';
  if (herder.configs.find(name) === null) throw new RequestError(404, `Unknown connector ${name}`);
  await herder.appendUnfenced([targetStateRecord(name, state)]);
  return { status: 202 };
}

async function stopConnector({ params }: Call, { herder }: ApiContext): Promise<Reply> {
  const name = params['name'] ?? '';
  if (herder.configs.find(name) === null) throw new RequestError(404, `Unknown connector ${name}`);
  // Without tasks, the offsets can be changed.
  await herder.append([targetStateRecord(name, 'STOPPED'), ...taskRecords(name, [])]);
  return {};
}

async function restartConnector(call: Call, context: ApiContext): Promise<Reply> {
  const { herder } = context;
  const connector = call.params['name'] ?? '';
  const includesTasks = flagOf(call, 'includeTasks', false);
  const onlyFailed = flagOf(call, 'onlyFailed', false);
  if (herder.configs.find(connector) === null) throw new RequestError(404, `Unknown connector: ${connector}`);
  if (!includesTasks && !onlyFailed) {
    const runnable = { connector, task: null };
    await (herder.owns(runnable) ? herder.restart(runnable) : herder.append([restartRecord({ connector, onlyFailed, includesTasks })]));
    return {};
  }
  const status = statusOf(connector, context);
  const isChosen = ({ state }: { readonly state: string }): boolean => !onlyFailed || state === 'FAILED';
  await herder.append([restartRecord({ connector, onlyFailed, includesTasks })]);
  const restarting = <Kind extends { readonly state: string }>(one: Kind): Kind => (isChosen(one) ? { ...one, state: 'RESTARTING' } : one);
  return {
    status: 202,
    body: { ...status, connector: restarting(status.connector), tasks: includesTasks ? status.tasks.map(restarting) : status.tasks },
  };
}

async function restartTask({ params }: Call, { herder }: ApiContext): Promise<Reply> {
  const connector = params['name'] ?? '';
  const task = taskNumber(params);
  const entry = herder.configs.find(connector);
  if (entry === null) throw new RequestError(404, `Unknown connector: ${connector}`);
  if (entry.tasks?.configs[task] === undefined) throw new RequestError(404, `Unknown task: ${connector}-${task}`);
  if (!herder.owns({ connector, task })) throw new RequestError(409, `Task ${connector}-${task} is moving to another worker. Try again.`);
  await herder.restart({ connector, task });
  return {};
}

function listTasks(call: Call, context: ApiContext): Reply {
  const { name, tasks } = entryOf(call, context);
  return { body: (tasks?.configs ?? []).map((config, task) => ({ id: { connector: name, task }, config })) };
}

/** From another worker, whose connector has divided its work. */
async function writeTasks(call: Call, { herder }: ApiContext): Promise<Reply> {
  const { name } = entryOf(call, { herder });
  if (!Array.isArray(call.body)) throw new RequestError(400, 'expected a list of task configs');
  await herder.append(taskRecords(name, call.body as readonly Config[]));
  return {};
}

/** From another worker, before it starts tasks with exactly-once support. */
async function fenceTasks(call: Call, { herder }: ApiContext): Promise<Reply> {
  await herder.fenceOlderTasks(entryOf(call, { herder }).name);
  return {};
}

function taskStatus({ params }: Call, { herder, plugins, offsets }: ApiContext): Reply {
  const connector = params['name'] ?? '';
  const task = taskNumber(params);
  const status = herder.statuses.of({ connector, task });
  if (status === null) throw new RequestError(404, `No status found for task ${connector}-${task}`);
  const shown = task === 0 ? withNotes(status, connector, offsets) : status;
  return { body: { id: task, ...stateOf(shown), ...versionOf(herder.configs.find(connector)?.config ?? {}, plugins) } };
}

function listTopics({ params }: Call, { herder, tracksTopics }: ApiContext): Reply {
  if (!tracksTopics) throw new RequestError(403, 'Topic tracking is disabled.');
  const name = params['name'] ?? '';
  return { body: { [name]: { topics: herder.statuses.topicsOf(name) } } };
}

async function resetTopics({ params }: Call, { herder, tracksTopics, allowsTopicReset }: ApiContext): Promise<Reply> {
  if (!tracksTopics) throw new RequestError(403, 'Topic tracking is disabled.');
  if (!allowsTopicReset) throw new RequestError(403, 'Topic tracking reset is disabled.');
  await herder.resetTopics(params['name'] ?? '');
  return { status: 202 };
}

function infoOf({ name, config, tasks }: Pick<ConnectorEntry, 'name' | 'config' | 'tasks'>, plugins: Plugins): object {
  return { name, config, tasks: (tasks?.configs ?? []).map((_, task) => ({ connector: name, task })), type: typeOf(config, plugins) };
}

function typeOf(config: Config, plugins: Plugins): string {
  return plugins.connectors.find(config['connector.class'] ?? '')?.kind ?? 'unknown';
}

function versionOf(config: Config, plugins: Plugins): { readonly version?: string } {
  const connector = plugins.connectors.find(config['connector.class'] ?? '');
  return connector === null ? {} : { version: connector.version };
}

interface ConnectorStatus {
  readonly name: string;
  readonly connector: { readonly state: string };
  readonly tasks: readonly { readonly id: number; readonly state: string }[];
  readonly type: string;
}

/** @throws RequestError 404 */
function statusOf(name: string, { herder, plugins, offsets }: ApiContext): ConnectorStatus {
  const status = herder.statuses.of({ connector: name, task: null });
  if (status === null) throw new RequestError(404, `No status found for connector ${name}`);
  const config = herder.configs.find(name)?.config ?? {};
  const version = versionOf(config, plugins);
  return {
    name,
    connector: { ...stateOf(status), ...version },
    tasks: herder.statuses
      .tasksOf(name)
      .map(([id, task]) => ({ id, ...stateOf(id === 0 ? withNotes(task, name, offsets) : task), ...version })),
    type: typeOf(config, plugins),
  };
}

/** Notes belong to a connector. Its first task shows them in its trace, because that is where tools for Kafka Connect look. */
function withNotes(status: Status, connector: string, offsets: SourceOffsets): Status {
  const notes = new DamageNotes(offsets, connector).all();
  if (notes.length === 0 || status.state === 'FAILED') return status;
  const path = `/connectors/${encodeURIComponent(connector)}/notes`;
  const shown = notes.slice(0, MAX_NOTES_IN_TRACE);
  const lines = shown.map(({ id, subject, reason }) => `Not delivered: ${subject}: ${reason} (To dismiss this note: DELETE ${path}/${id})`);
  if (notes.length > shown.length) lines.push(`GET ${path} lists ${notes.length - shown.length} more.`);
  if (status.trace !== null) lines.push(status.trace);
  return { ...status, trace: lines.join('\n') };
}

function stateOf({ state, workerId, trace }: Status): { readonly state: string } {
  return { state, worker_id: workerId, ...(trace !== null && { trace }) } as { readonly state: string };
}

function taskNumber(params: Readonly<Record<string, string>>): number {
  const text = params['task'] ?? '';
  if (!/^\d{1,9}$/.test(text)) throw new RequestError(404, 'HTTP 404 Not Found');
  return Number(text);
}

/** @throws RequestError 400 if the config has another name */
function withName(name: string, config: Config): Config {
  const included = config['name'];
  if (included !== undefined && included !== name)
    throw new RequestError(400, `Connector name configuration (${included}) doesn't match connector name in the URL (${name})`);
  return { ...config, name };
}

function validate(config: Config, { plugins, providers, config: worker, platform }: ApiContext): void {
  providers.with(config, (resolved) => acceptConnector(plugins, resolved, worker, platform.logger));
}

/** A JSON object whose values are text. Numbers and booleans are accepted as text, null removes a setting in a patch. */
export function configOf(body: unknown): Config {
  return Object.fromEntries(
    Object.entries(objectOf(body)).map(([name, value]) => {
      if (typeof value === 'object' && value !== null)
        throw new RequestError(500, `Cannot deserialize value of type \`java.lang.String\` for the setting ${name}: expected text`);
      return [name, value === null ? (null as unknown as string) : String(value as string | number | boolean)];
    }),
  );
}

function objectOf(body: unknown): Record<string, unknown> {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) throw new RequestError(500, 'expected a JSON object');
  return body as Record<string, unknown>;
}
