/** Subjects of the schema registry. */
import { keyCommentsRefusal } from '@millrace/serde/internal';
import { RegistryError, type SchemaRegistryClient, type SchemaToRegister } from '@millrace/serde/registry';
import type { FastifyInstance } from 'fastify';
import type { Compatibility, SubjectDetails } from '../api.js';
import { beforeChange, ConsoleError, refuseStraySpaces } from '../errors.js';
import type { Services } from '../services.js';

interface OfSubject {
  Params: { subject: string };
}

const INVALID_SCHEMA = 42_201;

export function addSchemaRoutes(server: FastifyInstance, services: Services): void {
  server.get('/api/subjects', () => registry().subjects());

  server.get<OfSubject>('/api/subjects/:subject', async ({ params: { subject } }): Promise<SubjectDetails> => {
    const versions = await registry().versions(subject);
    const [schemas, config] = await Promise.all([
      Promise.all(versions.map((version) => registry().version(subject, version))),
      registry().config(subject, { defaultToGlobal: true }),
    ]);
    return {
      subject,
      compatibility: config.compatibilityLevel ?? config.compatibility ?? 'BACKWARD',
      versions: schemas.map(({ version, id, schemaType, schema, references = [] }) => ({ version, id, schemaType, schema, references })),
    };
  });

  server.post<OfSubject & { Body: SchemaToRegister }>('/api/subjects/:subject/compatibility', ({ params, body }) =>
    check(params.subject, body),
  );

  server.post<OfSubject & { Body: SchemaToRegister }>('/api/subjects/:subject', async ({ params: { subject }, body }) => {
    refuseStraySpaces('subject', subject);
    if ((await registry().subjects()).includes(subject))
      throw new ConsoleError(409, 'ALREADY_EXISTS', `The subject ${subject} already exists. To add a version, open it in the list.`);
    return register(subject, body);
  });

  server.post<OfSubject & { Body: SchemaToRegister }>('/api/subjects/:subject/versions', async ({ params: { subject }, body }) => {
    // A registry responds in the same way if the subject has the schema already, and so would the cache of the client.
    registry().forget();
    const before = await beforeChange(registry().versions(subject).catch(noVersions), services.bootstrapServers);
    const { id } = await register(subject, body);
    if ((await registry().versions(subject)).some((version) => !before.includes(version))) return { id };
    const same = (await Promise.all(before.map((version) => registry().version(subject, version)))).find((one) => one.id === id);
    throw new ConsoleError(409, 'ALREADY_EXISTS', `No version was added, because version ${same?.version} has this schema.`);
  });

  server.put<OfSubject & { Body: { compatibility: string } }>('/api/subjects/:subject/compatibility', async ({ params, body }) => {
    await registry().updateConfig({ compatibility: body.compatibility }, params.subject);
    return {};
  });

  server.delete<OfSubject>('/api/subjects/:subject', async ({ params }) => {
    await registry().deleteSubject(params.subject);
    registry().forget();
    return {};
  });

  /** Without a version, the registry compares with those that the level of the subject requires, as a registration does. */
  async function check(subject: string, schema: SchemaToRegister): Promise<Compatibility> {
    const { is_compatible: isCompatible, messages = [] } = await registry().checkCompatibility(subject, schema, 'all');
    if (messages[0]?.startsWith('Invalid schema') === true)
      return { isCompatible, isInvalid: true, version: null, messages: [parseFailure(messages[0])] };
    const version = messages.map((message) => /^\{oldSchemaVersion: (\d+)\}$/.exec(message)?.[1]).find(Boolean);
    return { isCompatible, version: version === undefined ? null : Number(version), messages: readableMessages(messages) };
  }

  async function register(subject: string, schema: SchemaToRegister): Promise<{ id: number }> {
    const refusal = await keyCommentsRefusal(registry(), subject, schema);
    if (refusal !== null) throw new ConsoleError(409, 'MOVES_KEYS', refusal);
    try {
      const { id } = await registry().register(subject, schema);
      registry().forget();
      return { id };
    } catch (error) {
      if (error instanceof RegistryError && error.errorCode === INVALID_SCHEMA)
        throw new ConsoleError(400, 'INVALID_SCHEMA', `The schema is not valid, and was not registered: ${parseFailure(error.message)}`);
      // The refusal has the differences in one string with the whole old schema, and the check has them as a list.
      const messages = error instanceof RegistryError && error.status === 409 ? (await check(subject, schema)).messages : [];
      if (messages.length === 0) throw error;
      throw new ConsoleError(409, 'INCOMPATIBLE', `The schema is not compatible, and was not registered. ${messages[0]}`);
    }
  }

  function registry(): SchemaRegistryClient {
    if (services.registry !== null) return services.registry;
    throw new ConsoleError(
      404,
      'NO_REGISTRY',
      'The console has no schema registry. Start it with --schema-registry http://localhost:8081.',
    );
  }
}

/** Registries repeat the whole schema before the reason. */
function parseFailure(message: string): string {
  return message.replace(/^.*, details: /s, '');
}

function noVersions(error: unknown): number[] {
  if (error instanceof RegistryError && error.isNotFound) return [];
  throw error;
}

/**
 * Registries describe each difference as `{errorType:'…', description:'…', additionalInfo:'…'}`, and repeat the old schema after them.
 * Those of Protobuf and JSON Schema have other quotes, and no `additionalInfo`.
 */
function readableMessages(messages: readonly string[]): readonly string[] {
  return messages
    .filter((message) => !/^\{(?:oldSchema|validateFields)/.test(message))
    .map((message) => {
      const [, description, detail = ''] = /description:\s*['"]([^]*?)(?:',\s*additionalInfo:\s*'([^]*))?['"]\s*}$/.exec(message) ?? [];
      return description === undefined ? message : detail === '' ? description : `${description}: ${detail}`;
    });
}
