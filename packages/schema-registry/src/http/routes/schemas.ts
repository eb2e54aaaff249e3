/** `/schemas`: schemas across subjects, by ID and by GUID. */
import { allSchemaTypes } from '@millrace/schema/internal';
import { findAssociations, type Association } from '../../core/association.js';
import { findByGuid, findById, idsOfGuid, maxIdOf, versionsWithId } from '../../core/find-by-id.js';
import { listSchemas } from '../../core/list-schemas.js';
import type { StoredVersion } from '../../core/stored-version.js';
import { lifecycleNamed } from '../../records/read-association.js';
import type { Call } from '../call.js';
import { schemaEntity, schemaString } from '../entities.js';
import { httpError } from '../errors.js';
import { foundTags, formattedSchema, withQualifiedReferences } from '../schema-formats.js';
import { RawText, type Route } from '../route.js';
import { associationEntity } from './associations.js';

/** Used in place of a lifecycle: selects subjects without associations. */
const NO_ASSOCIATION = 'NONE';

export const schemaRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/schemas',
    summary: 'List schemas by subject and version; `subjectPrefix=:*:` lists all contexts',
    access: 'read',
    query: {
      subjectPrefix: 'string',
      aliases: 'boolean',
      deleted: 'boolean',
      latestOnly: 'boolean',
      ruleType: 'string',
      resourceType: 'string',
      associationType: 'strings',
      lifecycle: 'strings',
      offset: 'integer',
      limit: 'integer',
    },
    handle: (call) => {
      const ruleType = call.text('ruleType');
      const listed = listSchemas(call.registry, {
        subjectPrefix: call.text('subjectPrefix') ?? '',
        deleted: call.flag('deleted'),
        latestOnly: call.flag('latestOnly'),
        aliases: call.flag('aliases'),
        ...(ruleType === undefined || ruleType === '' ? {} : { ruleType }),
      })
        .filter(({ stored }) => call.mayRead(stored.subject))
        .map((one) => ({ ...one, aliases: call.readable(one.aliases) }));
      const associationsOf = associationFilter(call);
      const shown = listed
        .map((one) => ({ ...one, associations: associationsOf(one.stored.subject) }))
        .filter(({ associations }) => associations !== null);
      return call.page(shown, call.settings.schemaPaging).map(({ stored, aliases, associations }) => ({
        ...schemaEntity(stored, call.style),
        ...(aliases.length === 0 ? {} : { aliases }),
        ...(associations === null || associations.length === 0 ? {} : { associations: associations.map(associationEntity) }),
      }));
    },
  },
  {
    method: 'GET',
    path: '/schemas/types',
    summary: 'List the supported schema types',
    access: 'none',
    handle: () => allSchemaTypes,
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id',
    summary:
      'Get the schema with an ID. A `subject` with a context selects that context; otherwise all are searched, the default one first',
    access: 'read',
    isCached: true,
    query: { subject: 'string', format: 'string', referenceFormat: 'string', fetchMaxId: 'boolean', findTags: 'strings' },
    handle: (call) => {
      const subject = call.subjectOfQuery();
      const found = call.readableVersion(findById(call.registry, call.id(), subject));
      const shown = call.text('referenceFormat') === 'qualified' ? withQualifiedReferences(found) : found;
      const entity = schemaString(shown, call.style, formattedSchema(call.registry, found, call.text('format')), {
        // The response names a subject only if the request did.
        ...(subject === '' || call.style.isLegacy ? {} : { subject: found.subject, version: found.version }),
        ...(call.flag('fetchMaxId') ? { maxId: maxIdOf(call.registry, found.subject) } : {}),
      });
      return { ...entity, ...foundTags(call, found) };
    },
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/schema',
    summary: 'Get only the schema text for an ID',
    access: 'read',
    isCached: true,
    query: { subject: 'string', format: 'string' },
    handle: (call) => {
      const found = call.readableVersion(findById(call.registry, call.id(), call.subjectOfQuery()));
      return new RawText(formattedSchema(call.registry, found, call.text('format')));
    },
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/subjects',
    summary: 'List the subjects that use the schema with an ID',
    access: 'read',
    query: { subject: 'string', deleted: 'boolean', offset: 'integer', limit: 'integer' },
    handle: (call) => call.page([...new Set(versionsOfId(call).map(({ subject }) => subject))], call.settings.subjectPaging),
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/versions',
    summary: 'List the subjects and versions that use the schema with an ID',
    access: 'read',
    query: { subject: 'string', deleted: 'boolean', offset: 'integer', limit: 'integer' },
    handle: (call) =>
      call.page(
        versionsOfId(call).map(({ subject, version }) => ({ subject, version })),
        call.settings.versionPaging,
      ),
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid',
    summary: 'Get the schema with a GUID, which is the same in every registry',
    access: 'read',
    query: { format: 'string' },
    handle: (call) => {
      const found = call.readableVersion(findByGuid(call.registry, call.param('guid')));
      return schemaString(found, call.style, formattedSchema(call.registry, found, call.text('format')), {});
    },
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid/ids',
    summary: 'List the IDs of the schema with a GUID, by context',
    access: 'read',
    handle: (call) => idsOfGuid(call.registry, call.param('guid'), (subject) => call.mayRead(subject)),
  },
];

function versionsOfId(call: Call): StoredVersion[] {
  return versionsWithId(call.registry, call.id(), call.subjectOfQuery(), call.flag('deleted')).filter(({ subject }) =>
    call.mayRead(subject),
  );
}

/** Returns the associations to show with the schemas of a subject, or null to leave the subject out. Without a filter none are shown. */
function associationFilter(call: Call): (subject: string) => Association[] | null {
  const resourceType = call.text('resourceType');
  const associationTypes = call.texts('associationType');
  const words = call.texts('lifecycle');
  if (resourceType === undefined && associationTypes.length === 0 && words.length === 0) return () => [];
  const lifecycles = words.filter((word) => word !== NO_ASSOCIATION).map(lifecycleNamed);
  if (lifecycles.includes(undefined)) throw httpError(404);
  return (subject) => {
    const associations = findAssociations(call.registry.state, { subject, resourceType, associationTypes });
    if (associations.length === 0) return words.includes(NO_ASSOCIATION) ? [] : null;
    const wanted = words.length === 0 ? associations : associations.filter(({ lifecycle }) => lifecycles.includes(lifecycle));
    return wanted.length === 0 ? null : wanted;
  };
}
