/** Generates the reference of the REST API from the routes, which /openapi.json is made from too. */
import { fileURLToPath } from 'node:url';
import type { Access, Route } from '../src/http/route.js';
import { routes } from '../src/http/routes/table.js';

const permissions: Readonly<Record<Access, string>> = {
  none: '',
  read: 'read',
  write: 'write',
  'read-all': 'any authenticated user',
  administer: 'admin',
};

export const generatedFiles = (): Map<string, string> =>
  new Map([[fileURLToPath(new URL('../../../docs/reference/schema-registry-api.md', import.meta.url)), page()]]);

function page(): string {
  const groupOf = ({ path }: Route): string => `/${path.split(/[/:]/)[1]}`;
  const sections = [...new Set(routes.map(groupOf))].flatMap((group) => [
    `## ${group === '/' ? 'The server' : group}`,
    ...routes.filter((route) => groupOf(route) === group).flatMap(entryOf),
  ]);
  return `${[HEAD, ...sections].join('\n\n')}\n`;
}

function entryOf({ method, path, summary, access, query = {}, body }: Route): string[] {
  const parameters = Object.entries(query).map(([name, type]) => `\`${name}\` (${type})`);
  const facts = [
    ...(parameters.length === 0 ? [] : [`- Query: ${parameters.join(', ')}`]),
    ...(body === undefined ? [] : [`- Body, for example: \`${JSON.stringify(body)}\``]),
    ...(access === 'none' ? [] : [`- Permission: ${permissionOf(method, path, access)}`]),
  ];
  return [`### \`${method} ${shownPath(path)}\``, summary, ...(facts.length === 0 ? [] : [facts.join('\n')])];
}

/** In a route, `/:name` is a parameter and `::` is a literal colon. */
function shownPath(path: string): string {
  return path.replace(/\/:(\w+)/g, '/{$1}').replace('::', ':');
}

function permissionOf(method: Route['method'], path: string, access: Access): string {
  // This handler checks the subject of the body itself.
  if (method === 'POST' && path.endsWith('/deks')) return permissions.write;
  // KEKs belong to no subject, so grants do not limit reading them.
  if (method === 'GET' && /\/keks(?:\/:name)?$/.test(path)) return permissions['read-all'];
  // The server allows a write without a subject in its path only to administrators.
  return permissions[access === 'write' && !path.includes('/:subject') ? 'administer' : access];
}

const HEAD = `# REST API of the schema registry

The requests are those of Confluent Schema Registry. A running registry serves the same list as OpenAPI at \`/openapi.json\`, and a page to try
the requests at \`/docs\`. An error has the body \`{"error_code": 40401, "message": "…"}\`. Requests that list a permission need
[authentication](../guides/schema-registry.md#secure-the-registry), if it is configured. Without grants, every user has all permissions. Lists of subjects and schemas
leave out those that the caller may not read. \`npm run generate\` writes this page.`;
