/** Subjects of the schema registry. */
import type { SchemaRegistryClient, SchemaToRegister } from '@millrace/serde/registry';
import type { FastifyInstance } from 'fastify';
import type { Compatibility, SubjectDetails } from '../api.js';
import { ConsoleError } from '../errors.js';
import type { Services } from '../services.js';

interface OfSubject {
  Params: { subject: string };
}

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

  server.post<OfSubject & { Body: SchemaToRegister }>(
    '/api/subjects/:subject/compatibility',
    async ({ params, body }): Promise<Compatibility> => {
      const response = await registry().checkCompatibility(params.subject, body);
      return { isCompatible: response.is_compatible, messages: readableMessages(response.messages ?? []) };
    },
  );

  server.post<OfSubject & { Body: SchemaToRegister }>('/api/subjects/:subject/versions', async ({ params, body }) => {
    const { id } = await registry().register(params.subject, body);
    registry().forget();
    return { id };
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

  function registry(): SchemaRegistryClient {
    if (services.registry !== null) return services.registry;
    throw new ConsoleError(
      404,
      'NO_REGISTRY',
      'The console has no schema registry. Start it with --schema-registry http://localhost:8081.',
    );
  }
}

/** Registries describe each difference as `{errorType:'…', description:'…', additionalInfo:'…'}`, and repeat the old schema after them. */
function readableMessages(messages: readonly string[]): readonly string[] {
  const described = messages.flatMap((message) => {
    const [, description, detail = ''] = /description:\s*'([^]*?)',\s*additionalInfo:\s*'([^]*)'\s*}$/.exec(message) ?? [];
    return description === undefined ? [] : [detail === '' ? description : `${description}: ${detail}`];
  });
  return described.length > 0 ? described : messages;
}
