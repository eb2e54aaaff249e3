/** Connectors of a Kafka Connect worker. Any worker of a cluster knows all of them. */
import type { FastifyInstance } from 'fastify';
import type { ConnectorDetails, ConnectorPlugin, ConnectorRow, ConnectorSetting } from '../api.js';
import type { ConnectWorker } from '../connect-worker.js';
import { ConsoleError } from '../errors.js';
import { settingWithoutSecrets, traceWithoutSecrets } from '../secrets.js';
import type { Services } from '../services.js';

type Config = Readonly<Record<string, string>>;

interface OfConnector {
  Params: { connector: string };
}

/** As the worker returns them. */
interface Status {
  readonly connector: StateOfWork;
  readonly tasks: readonly (StateOfWork & { readonly id: number })[];
  readonly type: string;
}

interface StateOfWork {
  readonly state: string;
  readonly worker_id: string;
  readonly trace?: string;
}

interface Definition {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string | null;
  readonly group: string | null;
  readonly display_name: string | null;
}

interface Validation {
  readonly configs: readonly {
    readonly definition: Definition;
    readonly value: { readonly recommended_values: readonly string[]; readonly errors: readonly string[]; readonly visible: boolean };
  }[];
}

export function addConnectorRoutes(server: FastifyInstance, services: Services): void {
  server.get('/api/connectors', ({ user }): Promise<ConnectorRow[]> => connectorRows(worker(), user.role === 'viewer'));

  server.get<OfConnector>('/api/connectors/:connector', async ({ params: { connector }, user }): Promise<ConnectorDetails> => {
    const at = `/connectors/${encodeURIComponent(connector)}`;
    const [config, status, topics, notes, { cleanup = null }] = await Promise.all([
      worker().call<Config>('GET', `${at}/config`),
      worker().call<Status>('GET', `${at}/status`),
      // Workers do not remember the topics with topic.tracking.enable=false.
      worker()
        .call<Record<string, { topics: string[] }>>('GET', `${at}/topics`)
        .catch(() => ({}) as Record<string, { topics: string[] }>),
      notesOf(worker(), at),
      // Apache's workers do not have this route.
      worker()
        .call<{ cleanup?: string | null }>('GET', `${at}/cleanup`)
        .catch(() => ({ cleanup: null })),
    ]);
    const shown = Object.entries(config).map(([name, value]) => [
      name,
      user.role === 'viewer' ? settingWithoutSecrets(name, value) : value,
    ]);
    return {
      ...rowOf(connector, config, status, user.role === 'viewer'),
      config: Object.fromEntries(shown) as Config,
      notes: notes.map(({ id, subject, reason }) => ({
        id,
        subject,
        reason: user.role === 'viewer' ? traceWithoutSecrets(reason, config) : reason,
      })),
      cleanup: user.role === 'viewer' ? null : cleanup,
      topics: (topics[connector]?.topics ?? []).toSorted(),
    };
  });

  /** Creates the connector, or replaces its settings. */
  server.put<OfConnector & { Body: Config }>('/api/connectors/:connector', async ({ params, body }) => {
    await worker().call('PUT', `/connectors/${encodeURIComponent(params.connector)}/config`, body);
    return {};
  });

  server.delete<OfConnector>('/api/connectors/:connector', async ({ params }) => {
    await worker().call('DELETE', `/connectors/${encodeURIComponent(params.connector)}`);
    return {};
  });

  server.delete<{ Params: { connector: string; id: string } }>('/api/connectors/:connector/notes/:id', async ({ params }) => {
    // A URL resolves `..`, which would delete the connector.
    if (!/^\w+$/.test(params.id)) throw new ConsoleError(400, 'WRONG_REQUEST', `id=${params.id}: expected the ID of a note`);
    await worker().call('DELETE', `/connectors/${encodeURIComponent(params.connector)}/notes/${params.id}`);
    return {};
  });

  server.post<OfConnector & { Body: { action: 'restart' | 'pause' | 'resume' | 'stop'; task?: number } }>(
    '/api/connectors/:connector/actions',
    async ({ params, body: { action, task } }) => {
      const at = `/connectors/${encodeURIComponent(params.connector)}`;
      if (task !== undefined && !Number.isSafeInteger(task))
        throw new ConsoleError(400, 'WRONG_REQUEST', `task=${JSON.stringify(task)}: expected a whole number`);
      if (task !== undefined) await worker().call('POST', `${at}/tasks/${task}/restart`);
      else if (action === 'restart') await worker().call('POST', `${at}/restart?includeTasks=true&onlyFailed=false`);
      else if (['pause', 'resume', 'stop'].includes(action)) await worker().call('PUT', `${at}/${action}`);
      else throw new ConsoleError(400, 'WRONG_REQUEST', `action=${String(action)}: expected restart, pause, resume or stop`);
      return {};
    },
  );

  server.get('/api/connector-plugins', async (): Promise<ConnectorPlugin[]> => {
    const plugins = await worker().call<{ class: string; type: string; version?: string }[]>('GET', '/connector-plugins');
    return plugins.map(({ class: className, type, version = '' }) => ({ className, type, version }));
  });

  server.post<{ Params: { plugin: string }; Body: Config }>('/api/connector-plugins/:plugin/validation', async ({ params, body }) => {
    const name = params.plugin.split('.').at(-1) ?? '';
    const { configs } = await worker().call<Validation>('PUT', `/connector-plugins/${encodeURIComponent(name)}/config/validate`, body);
    return configs
      .filter(({ value }) => value.visible)
      .map(({ definition, value }): ConnectorSetting => ({
        name: definition.name,
        title: definition.display_name ?? definition.name,
        type: definition.type,
        group: definition.group ?? 'Other',
        isRequired: definition.required,
        isImportant: definition.importance === 'HIGH',
        defaultValue: definition.default_value,
        documentation: definition.documentation ?? '',
        choices: value.recommended_values,
        errors: value.errors,
      }));
  });

  function worker(): ConnectWorker {
    if (services.connect !== null) return services.connect;
    throw new ConsoleError(404, 'NO_CONNECT', 'The console knows no Connect worker. Start it with --connect http://localhost:8083.');
  }
}

export async function connectorRows(worker: ConnectWorker, hidesSecrets: boolean): Promise<ConnectorRow[]> {
  const all = await worker.call<Record<string, { status: Status; info: { config: Config } }>>(
    'GET',
    '/connectors?expand=status&expand=info',
  );
  return Object.entries(all)
    .map(([name, { status, info }]) => rowOf(name, info.config, status, hidesSecrets))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Apache's workers keep no notes, and a proxy may not know the route. The trace of a running task shows them all the same. */
async function notesOf(worker: ConnectWorker, connectorPath: string): Promise<ConnectorDetails['notes']> {
  const response = await worker.call<Partial<ConnectorDetails>>('GET', `${connectorPath}/notes`).catch(() => null);
  return response?.notes ?? [];
}

function rowOf(name: string, config: Config, { connector, tasks, type }: Status, hidesSecrets: boolean): ConnectorRow {
  const shown = (trace: string | null = null): string | null =>
    trace !== null && hidesSecrets ? traceWithoutSecrets(trace, config) : trace;
  return {
    name,
    type,
    className: config['connector.class'] ?? '',
    state: connector.state,
    worker: connector.worker_id,
    trace: shown(connector.trace),
    tasks: tasks.map(({ id, state, worker_id: worker, trace }) => ({ id, state, worker, trace: shown(trace) })),
  };
}
