/** Generates the reference of the REST API from the routes, and the names of the worker's settings from its tables. */
import { fileURLToPath } from 'node:url';
import { settingNames } from '@millrace/config';
import { loggerRoutes } from '../src/http/logger-routes.js';
import { apiRoutes } from '../src/http/server.js';
import { distributedTable, standaloneTable } from '../src/settings/worker-settings.js';

const summaries: Readonly<Record<string, string>> = {
  'GET /': 'The version of the worker and the ID of its Kafka cluster.',
  'GET /health': 'Whether the worker is ready for requests.',
  'GET /connectors': 'The names of all connectors. `?expand=status` and `?expand=info` add details.',
  'POST /connectors': 'Creates a connector from `{"name": …, "config": {…}}`.',
  'GET /connectors/:name': 'The config, tasks and type of a connector.',
  'DELETE /connectors/:name': 'Deletes a connector. Its offsets and notes are kept.',
  'GET /connectors/:name/config': 'The config of a connector.',
  'PUT /connectors/:name/config': 'Creates a connector, or replaces its config.',
  'PATCH /connectors/:name/config': 'Changes the settings in the body. `null` removes one.',
  'GET /connectors/:name/status': 'The state of a connector and its tasks, with the errors of those that have failed.',
  'PUT /connectors/:name/pause': 'Pauses the tasks.',
  'PUT /connectors/:name/resume': 'Resumes a connector that is paused or stopped.',
  'PUT /connectors/:name/stop': 'Stops the tasks, and keeps the config.',
  'POST /connectors/:name/restart': 'Restarts a connector. Takes `?includeTasks=true` and `?onlyFailed=true`.',
  'GET /connectors/:name/tasks': 'The tasks and their configs.',
  'POST /connectors/:name/tasks': 'Internal, for workers only: stores task configs.',
  'PUT /connectors/:name/fence': 'Internal, for workers only: fences the zombie tasks of an exactly-once source.',
  'GET /connectors/:name/tasks/:task/status': 'The state of one task.',
  'POST /connectors/:name/tasks/:task/restart': 'Restarts one task.',
  'GET /connectors/:name/cleanup': 'Only in Millrace: what a source leaves behind when it is deleted, such as a replication slot.',
  'GET /connectors/:name/topics': 'The topics that a connector has used.',
  'PUT /connectors/:name/topics/reset': 'Resets the list of topics that a connector has used.',
  'GET /connectors/:name/offsets': 'The offsets of a connector.',
  'PATCH /connectors/:name/offsets': 'Changes offsets of a stopped connector. The body has the form that `GET` returns.',
  'DELETE /connectors/:name/offsets': 'Deletes the offsets of a stopped connector.',
  'GET /connectors/:name/notes':
    'Only in Millrace: the [notes about missing or stale data](../guides/connect.md#notes-about-missing-data).',
  'DELETE /connectors/:name/notes': 'Only in Millrace: dismisses all notes of a connector.',
  'DELETE /connectors/:name/notes/:id': 'Only in Millrace: dismisses one note.',
  'GET /connector-plugins': 'The installed connectors. `?connectorsOnly=false` adds converters, transformations and predicates.',
  'GET /connector-plugins/:name/config': 'The options of a plugin. Unlike in Kafka, `?version=` is ignored.',
  'PUT /connector-plugins/:name/config/validate': 'Validates a config without creating a connector.',
  'GET /admin/loggers': 'The log levels.',
  'GET /admin/loggers/:name': 'The level of one logger.',
  'PUT /admin/loggers/:name': 'Sets a level, such as `{"level": "DEBUG"}`. `?scope=cluster` sets it on all workers.',
};

export const generatedFiles = (): Map<string, string> =>
  new Map([
    [fileURLToPath(new URL('../../../docs/reference/connect-api.md', import.meta.url)), page()],
    [
      fileURLToPath(new URL('../src/generated/setting-names.ts', import.meta.url)),
      settingNames({ Worker: new Map([...distributedTable, ...standaloneTable]) }),
    ],
  ]);

/** @throws Error if a route has no summary */
function page(): string {
  const rows = [...apiRoutes, ...loggerRoutes].map(({ method, path }) => {
    const summary = summaries[`${method} ${path}`];
    if (summary === undefined) throw new Error(`${method} ${path} has no summary in packages/connect/scripts/generated.ts`);
    return `| \`${method} ${path.replace(/:(\w+)/g, '{$1}')}\` | ${summary} |\n`;
  });
  return HEAD + rows.join('');
}

const HEAD = `# REST API of Connect

Paths, status codes and bodies are those of Apache Kafka 4.4. Send a request to any [worker](../guides/connect.md), by default on port
8083. If necessary, it forwards the request to the leader or to the worker that runs the connector or task. An error has the body \`{"error_code": 404, "message": "…"}\`. \`npm run generate\` writes this page.

| request | meaning |
|---|---|
`;
