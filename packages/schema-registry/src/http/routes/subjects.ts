/** `/subjects` and one subject as a whole. Its versions are in versions.ts. */
import { deleteSubject } from '../../core/deletes.js';
import { findByMetadata } from '../../core/find-version.js';
import { listSubjects } from '../../core/list-schemas.js';
import { lookupSchema } from '../../core/lookup-schema.js';
import { RegistryError } from '../../core/registry-error.js';
import type { Call } from '../call.js';
import { schemaEntity } from '../entities.js';
import { formattedSchema } from '../schema-formats.js';
import { readSchemaRequest, schemaExample } from '../read-schema-request.js';
import type { Route } from '../route.js';

export const subjectRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/subjects',
    summary: 'List the subjects of all contexts, or those with `subjectPrefix`',
    access: 'read',
    query: { subjectPrefix: 'string', deleted: 'boolean', deletedOnly: 'boolean', offset: 'integer', limit: 'integer' },
    handle: (call) =>
      call.page(
        call.readable(listSubjects(call.registry, call.text('subjectPrefix') ?? ':*:', call.deletedFilter())),
        call.settings.subjectPaging,
      ),
  },
  {
    method: 'POST',
    path: '/subjects/:subject',
    summary: 'Find the version of a subject that has this schema',
    access: 'read',
    query: { normalize: 'boolean', format: 'string', deleted: 'boolean' },
    body: schemaExample,
    handle: (call) => {
      const found = lookedUp(call);
      return schemaEntity(found, call.style, formattedSchema(call.registry, found, call.text('format')));
    },
  },
  {
    method: 'GET',
    path: '/subjects/:subject/metadata',
    summary: 'Get the latest version whose metadata has all these properties',
    access: 'read',
    query: { key: 'strings', value: 'strings', deleted: 'boolean', format: 'string' },
    handle: (call) => {
      const values = call.texts('value');
      // Keys and values belong together by position. A key without a value is ignored.
      const properties = new Map(call.texts('key').flatMap((key, index) => (values[index] === undefined ? [] : [[key, values[index]]])));
      const found = findByMetadata(call.registry, call.subject(), properties, call.flag('deleted'));
      return schemaEntity(found, call.style, formattedSchema(call.registry, found, call.text('format')));
    },
  },
  {
    method: 'DELETE',
    path: '/subjects/:subject',
    summary: 'Soft-delete all versions of a subject, or with `permanent` remove a soft-deleted subject with its config and mode',
    access: 'write',
    query: { permanent: 'boolean' },
    handle: (call) =>
      call.write(
        'deleteSubject',
        (registry) => deleteSubject(registry, call.subject(), call.flag('permanent')),
        (versions) => versions,
      ),
  },
];

function lookedUp(call: Call): ReturnType<typeof lookupSchema> {
  const request = call.body(readSchemaRequest);
  try {
    return lookupSchema(call.registry, call.subject(), request, {
      normalize: call.flag('normalize'),
      deleted: call.flag('deleted'),
      mayRead: (subject) => call.mayRead(subject),
    });
  } catch (error) {
    // For a library, a lookup that finds nothing is routine, and it may compare the message with Confluent's.
    const isTyped = call.header('user-agent')?.startsWith('curl/') === true;
    if (!isTyped || !(error instanceof RegistryError) || error.httpStatus !== 404) throw error;
    throw new RegistryError(error.code, `${error.message} (This path only looks a schema up. To register it, add /versions.)`);
  }
}
