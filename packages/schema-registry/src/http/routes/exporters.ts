/** Exporters copy schemas to another registry. All requests need an administrator, because exporters read the whole registry. */
import { createHash } from 'node:crypto';
import {
  createExporter,
  deleteExporter,
  exporterNamed,
  exporterStatus,
  pauseExporter,
  replaceExporter,
  resetExporter,
  resumeExporter,
  type Exporter,
  type ExporterChange,
} from '../../core/exporter.js';
import { invalidExporterName } from '../../core/registry-error.js';
import type { Registry } from '../../core/registry.js';
import type { Decision } from '../../core/registry-record.js';
import { checkDestination } from '../../exporters/destination.js';
import { withoutSecrets } from '../../exporters/secrets.js';
import { exporterMembers, exporterStatusMembers, readExporterChange } from '../../records/read-exporter.js';
import type { Call } from '../call.js';
import { StatusResponse, type Route } from '../route.js';

const config = { 'schema.registry.url': 'http://127.0.0.1:8082' };
const example = {
  name: 'backup',
  contextType: 'CUSTOM',
  context: 'copies',
  subjects: ['*'],
  subjectRenameFormat: '${subject}',
  config,
};

const listExportersRoute: Route = {
  method: 'GET',
  path: '/exporters',
  summary: 'List exporters, which copy schemas to another registry',
  access: 'administer',
  handle: (call) => [...call.registry.state.exporters.keys()].toSorted(),
};

const createExporterRoute: Route = {
  method: 'POST',
  path: '/exporters',
  summary: 'Create an exporter and start it',
  access: 'administer',
  body: example,
  handle: (call) => {
    const { name, change } = call.body((members) => ({ name: members.optionalString('name'), change: readExporterChange(members) }));
    if (name === undefined) throw invalidExporterName('');
    const given: Exporter = { contextType: 'AUTO', subjects: ['*'], config: {}, ...change };
    return changed(call, (registry) => createExporter(registry, name, { ...withContext(call, given), config: sealed(call, given.config) }));
  },
};

const getExporterRoute: Route = {
  method: 'GET',
  path: '/exporters/:name',
  summary: 'Get an exporter; secrets in its config are hidden',
  access: 'administer',
  handle: (call) => {
    const exporter = exporterNamed(call.registry, call.param('name'));
    return { name: call.param('name'), ...exporterMembers({ ...exporter, config: withoutSecrets(exporter.config) }) };
  },
};

const updateExporterRoute: Route = {
  method: 'PUT',
  path: '/exporters/:name',
  summary: 'Change a paused exporter; missing members stay unchanged',
  access: 'administer',
  body: { subjects: ['orders*'] },
  handle: (call) => update(call, call.body(readExporterChange)),
};

const deleteExporterRoute: Route = {
  method: 'DELETE',
  path: '/exporters/:name',
  summary: 'Delete an exporter; its copies stay',
  access: 'administer',
  handle: (call) =>
    call.write(
      'exporters',
      (registry) => deleteExporter(registry, call.param('name')),
      () => new StatusResponse(204),
    ),
};

const exporterStatusRoute: Route = {
  method: 'GET',
  path: '/exporters/:name/status',
  summary: 'Get the state, progress and last failure of an exporter',
  access: 'administer',
  handle: (call) => {
    exporterNamed(call.registry, call.param('name'));
    return { name: call.param('name'), ...exporterStatusMembers(exporterStatus(call.registry, call.param('name'))) };
  },
};

const getExporterConfigRoute: Route = {
  method: 'GET',
  path: '/exporters/:name/config',
  summary: 'Get the config of an exporter; secrets are hidden',
  access: 'administer',
  handle: (call) => withoutSecrets(exporterNamed(call.registry, call.param('name')).config),
};

const updateExporterConfigRoute: Route = {
  method: 'PUT',
  path: '/exporters/:name/config',
  summary: 'Replace the config of a paused exporter; secrets sent as `[hidden]` stay unchanged',
  access: 'administer',
  body: config,
  handle: (call) => update(call, { config: call.body((members) => members.texts()) }),
};

const lifecycleRoutes: readonly Route[] = (
  [
    ['pause', 'Pause an exporter', pauseExporter],
    ['resume', 'Resume a paused exporter', resumeExporter],
    ['reset', 'Make a paused exporter copy everything again when it is resumed', resetExporter],
  ] as const
).map(([action, summary, decide]) => ({
  method: 'PUT',
  path: `/exporters/:name/${action}`,
  summary,
  access: 'administer',
  handle: (call) => changed(call, (registry) => decide(registry, call.param('name'))),
}));

export const exporterRoutes: readonly Route[] = [
  listExportersRoute,
  createExporterRoute,
  getExporterRoute,
  updateExporterRoute,
  deleteExporterRoute,
  exporterStatusRoute,
  getExporterConfigRoute,
  updateExporterConfigRoute,
  ...lifecycleRoutes,
];

function update(call: Call, change: ExporterChange): Promise<unknown> {
  const name = call.param('name');
  return changed(call, (registry) => {
    const old = exporterNamed(registry, name);
    const exporter = withContext(call, { ...old, ...change });
    return replaceExporter(
      registry,
      name,
      change.config === undefined ? exporter : { ...exporter, config: sealed(call, change.config, old.config) },
    );
  });
}

function changed(call: Call, decide: (registry: Registry) => Decision<string>): Promise<unknown> {
  return call.write('exporters', decide, (name) => ({ name }));
}

/** AUTO generates a context, which is the same for all exporters of a registry. CUSTOM uses the given one. */
function withContext(call: Call, exporter: Exporter): Exporter {
  const { context, ...others } = exporter;
  switch (exporter.contextType) {
    case 'AUTO':
      return {
        ...others,
        context: `.lsrc-${createHash('sha256').update(`${call.settings.kafkaClusterId} ${call.settings.groupId}`).digest('hex').slice(0, 6)}`,
      };
    case 'CUSTOM':
      return { ...others, ...(context === undefined ? {} : { context }) };
    case 'NONE':
    case 'DEFAULT':
      return others;
  }
}

/** Encrypts secrets, and checks that the config names a valid destination. */
function sealed({ settings }: Call, given: Exporter['config'], old?: Exporter['config']): Exporter['config'] {
  const { exporterSecrets, forwarding } = settings;
  const config = exporterSecrets.seal(given, old);
  if (config['schema.registry.url'] !== undefined) checkDestination(exporterSecrets.open(config), forwarding.timers);
  return config;
}
