/** Connectors of a Kafka Connect worker. Any worker of a cluster knows all of them. */
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { FastifyInstance } from 'fastify';
import type { ConnectorDetails, ConnectorPlugin, ConnectorRow, ConnectorSetting } from '../api.js';
import type { ConnectWorker } from '../connect-worker.js';
import { type Config, ConnectorSecrets, placeholderError } from '../connector-secrets.js';
import { beforeChange, ConsoleError } from '../errors.js';
import type { Services } from '../services.js';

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
  server.get('/api/connectors', (): Promise<ConnectorRow[]> => connectorRows(worker()));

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
    const secrets = await ConnectorSecrets.of(worker(), config);
    return {
      ...rowOf(connector, config, status, secrets),
      config: secrets.shown,
      notes: notes.map(({ id, subject, reason }) => ({ id, subject, reason: secrets.hide(reason) })),
      cleanup: user.role === 'viewer' ? null : cleanup,
      topics: (topics[connector]?.topics ?? []).toSorted(),
    };
  });

  /** The worker refuses a name that is in use. */
  server.post<OfConnector & { Body: Config }>('/api/connectors/:connector', async ({ params, body }) => {
    await worker().call('POST', '/connectors', { name: params.connector, config: complete(body) });
    return {};
  });

  /** Creates the connector, or replaces its settings. With `create=false`, it does not bring back one that was deleted. */
  server.put<OfConnector & { Body: Config; Querystring: { create?: string } }>(
    '/api/connectors/:connector',
    async ({ params, body, query }) => {
      if (query.create === 'false')
        await beforeChange(worker().call('GET', `/connectors/${encodeURIComponent(params.connector)}/config`), services.bootstrapServers);
      const secrets = await ConnectorSecrets.behind(worker(), params.connector, body);
      await send('PUT', `/connectors/${encodeURIComponent(params.connector)}/config`, complete(secrets?.restore(body) ?? body), secrets);
      return {};
    },
  );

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
    const secrets = await ConnectorSecrets.behind(worker(), body['name'] ?? '', body);
    const config = secrets?.restore(body) ?? body;
    const { configs } = await send<Validation>('PUT', `/connector-plugins/${encodeURIComponent(name)}/config/validate`, config, secrets);
    const errorsOf = (setting: string, errors: readonly string[]): string[] => {
      const own = placeholderError(setting, config[setting]);
      return own === null ? errors.map((error) => secrets?.hide(error) ?? error) : [own];
    };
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
        errors: errorsOf(definition.name, value.errors),
      }));
  });

  /** The errors of a worker can quote the settings. */
  function send<T>(method: string, path: string, config: Config, secrets: ConnectorSecrets | null): Promise<T> {
    return worker()
      .call<T>(method, path, config)
      .catch((error: unknown) => {
        throw error instanceof ConsoleError && secrets !== null
          ? new ConsoleError(error.status, error.code, secrets.hide(error.message))
          : error;
      });
  }

  function worker(): ConnectWorker {
    if (services.connect !== null) return services.connect;
    throw new ConsoleError(404, 'NO_CONNECT', 'The console knows no Connect worker. Start it with --connect http://localhost:8083.');
  }
}

export async function connectorRows(worker: ConnectWorker): Promise<ConnectorRow[]> {
  const all = await worker.call<Record<string, { status: Status; info: { config: Config } }>>(
    'GET',
    '/connectors?expand=status&expand=info',
  );
  const rows = await mapConcurrently(Object.entries(all), async ([name, { status, info }]) => {
    const hasTrace = [status.connector, ...status.tasks].some(({ trace }) => trace !== undefined);
    return rowOf(name, info.config, status, hasTrace ? await ConnectorSecrets.of(worker, info.config) : null);
  });
  return rows.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** @throws ConsoleError if a value has the placeholder of a secret */
function complete(config: Config): Config {
  for (const [name, value] of Object.entries(config)) {
    const error = placeholderError(name, value);
    if (error !== null) throw new ConsoleError(400, 'WRONG_REQUEST', error);
  }
  return config;
}

/** Apache's workers keep no notes, and a proxy may not know the route. The trace of a running task shows them all the same. */
async function notesOf(worker: ConnectWorker, connectorPath: string): Promise<ConnectorDetails['notes']> {
  const response = await worker.call<Partial<ConnectorDetails>>('GET', `${connectorPath}/notes`).catch(() => null);
  return response?.notes ?? [];
}

/** @param secrets null if the status has no trace */
function rowOf(name: string, config: Config, { connector, tasks, type }: Status, secrets: ConnectorSecrets | null): ConnectorRow {
  const shown = (trace: string | null = null): string | null => (trace === null || secrets === null ? null : secrets.hide(trace));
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
