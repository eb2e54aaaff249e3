/**
 * Client for a schema registry with Confluent's REST API. Caches responses that cannot change, such as the schema of an ID. Caches the
 * latest version of a subject for `latestTtlMs`.
 */
import type { SchemaType } from '@millrace/schema';
import { contextOf, DEFAULT_CONTEXT } from '@millrace/schema/internal';
import { BoundedCache } from './bounded-cache.js';
import { httpOfClients } from './client-http.js';
import { DekRegistry } from './dek-registry.js';
import { RegistryError, undefinedIfNotFound } from './registry-error.js';
import { RegistryHttp } from './registry-http.js';
import { registrySettings, type SchemaRegistryOptions } from './registry-options.js';
import { contentOf } from './schema-content.js';
import type {
  Association,
  CompatibilityResponse,
  LookupOptions,
  RegisteredSchema,
  RegisterOptions,
  SchemaRegistry,
  SchemaToRegister,
  SubjectConfig,
  SubjectVersion,
} from './registry-api.js';

export class SchemaRegistryClient implements SchemaRegistry {
  readonly latestTtlMs: number | undefined;
  /** Keys for field encryption. */
  readonly deks: DekRegistry;
  readonly #http: RegistryHttp;
  readonly #registered: BoundedCache<RegisteredSchema>;
  readonly #found: BoundedCache<SubjectVersion>;
  readonly #byId: BoundedCache<RegisteredSchema>;
  readonly #byGuid: BoundedCache<RegisteredSchema>;
  readonly #latest: BoundedCache<SubjectVersion>;
  readonly #versions: BoundedCache<SubjectVersion>;

  constructor(options: SchemaRegistryOptions) {
    const settings = registrySettings(options);
    const bounded = { size: settings.cacheSize, clock: settings.clock };
    const ofSchemas = <V extends RegisteredSchema>(ttlMs?: number): BoundedCache<V> =>
      new BoundedCache<V>({ ...bounded, ttlMs }, ({ schema }) => schema.length);
    this.latestTtlMs = settings.latestTtlMs;
    this.#http = new RegistryHttp(settings);
    httpOfClients.set(this, this.#http);
    this.deks = new DekRegistry(this.#http, bounded);
    this.#registered = ofSchemas();
    this.#found = ofSchemas();
    this.#byId = ofSchemas();
    this.#byGuid = ofSchemas();
    this.#versions = ofSchemas();
    this.#latest = ofSchemas(settings.latestTtlMs);
  }

  register(subject: string, schema: SchemaToRegister, { normalize = false }: RegisterOptions = {}): Promise<RegisteredSchema> {
    return this.#registered.get(keyOf(subject, schema, normalize), async () => {
      const json = await this.#http.call({
        method: 'POST',
        path: `${subjectPath(subject)}/versions`,
        query: { normalize },
        body: schema,
        mayOverlap: true,
      });
      // The subject may have a new latest version now.
      this.#latest.delete(keyOf(subject));
      const registered = toRegisteredSchema(json, schema);
      return relativeReference(registered) < 0 ? registered : { subject, ...registered };
    });
  }

  lookup(subject: string, schema: SchemaToRegister, { normalize = false, deleted = false }: LookupOptions = {}): Promise<SubjectVersion> {
    return this.#found.get(keyOf(subject, schema, normalize, deleted), async () =>
      toSubjectVersion(
        await this.#http.call({
          method: 'POST',
          path: subjectPath(subject),
          query: { normalize, deleted },
          body: schema,
          mayOverlap: true,
        }),
        schema,
      ),
    );
  }

  schemaById(id: number, subject?: string): Promise<RegisteredSchema> {
    return this.#byId.get(keyOf(id, subject ?? ''), async () => {
      const get = async (referenceFormat?: string): Promise<RegisteredSchema> => {
        const json = await this.#http.call({ method: 'GET', path: `/schemas/ids/${id}`, query: { subject, referenceFormat } });
        return toRegisteredSchema({ ...(json as object), id });
      };
      const schema = await get();
      const index = relativeReference(schema);
      if (index < 0) return schema;
      const named = [schema.subject, subject].find((name) => name !== undefined && contextOf(name) !== DEFAULT_CONTEXT) ?? schema.subject;
      // The registry searches all contexts for the ID. Without a subject in the response, only qualified references show where it is.
      return inContext(schema, contextOf(named ?? (await get('qualified')).references?.[index]?.subject ?? ''));
    });
  }

  async schemaByGuid(guid: string, subject: string = ''): Promise<RegisteredSchema> {
    const path = `/schemas/guids/${encodeURIComponent(guid)}`;
    const schema = await this.#byGuid.get(guid, async () =>
      toRegisteredSchema({ id: -1, ...((await this.#http.call({ method: 'GET', path })) as object), guid }),
    );
    if (relativeReference(schema) < 0) return schema;
    // A GUID covers the references as they are written, so it can stand for different types in different contexts.
    return this.#byGuid.get(keyOf(guid, subject), async () => {
      const ids = await this.#http.call({ method: 'GET', path: `${path}/ids` }).catch(undefinedIfNotFound);
      const contexts = Array.isArray(ids) ? ids.map(({ context }: { context: string }) => context) : [];
      const own = contextOf(subject);
      if (contexts.length === 0 || contexts.includes(own)) return { ...schema, context: own };
      const version =
        contexts.length > 1 && subject !== ''
          ? await this.lookup(subject, contentOf(schema), { deleted: true }).catch(undefinedIfNotFound)
          : undefined;
      return { ...schema, context: version === undefined ? (contexts[0] ?? own) : contextOf(version.subject) };
    });
  }

  latestVersion(subject: string): Promise<SubjectVersion> {
    return this.#latest.get(keyOf(subject), async () =>
      toSubjectVersion(await this.#http.call({ method: 'GET', path: `${subjectPath(subject)}/versions/latest` })),
    );
  }

  latestWithMetadata(subject: string, metadata: Readonly<Record<string, string>>): Promise<SubjectVersion> {
    return this.#latest.get(keyOf(subject, metadata), async () => {
      const pairs = Object.entries(metadata).map(([key, value]) => `key=${encodeURIComponent(key)}&value=${encodeURIComponent(value)}`);
      return toSubjectVersion(await this.#http.call({ method: 'GET', path: `${subjectPath(subject)}/metadata?${pairs.join('&')}` }));
    });
  }

  /** Includes soft-deleted versions, because data written with them may still exist. */
  version(subject: string, version: number): Promise<SubjectVersion> {
    return this.#versions.get(keyOf(subject, version), async () =>
      toSubjectVersion(
        await this.#http.call({ method: 'GET', path: `${subjectPath(subject)}/versions/${version}`, query: { deleted: true } }),
      ),
    );
  }

  async subjects(options: { prefix?: string; deleted?: boolean } = {}): Promise<string[]> {
    return (await this.#http.call({
      method: 'GET',
      path: '/subjects',
      query: { subjectPrefix: options.prefix, deleted: options.deleted },
    })) as string[];
  }

  async versions(subject: string, options: { deleted?: boolean } = {}): Promise<number[]> {
    return (await this.#http.call({
      method: 'GET',
      path: `${subjectPath(subject)}/versions`,
      query: { deleted: options.deleted },
    })) as number[];
  }

  async schemaTypes(): Promise<SchemaType[]> {
    return (await this.#http.call({ method: 'GET', path: '/schemas/types' })) as SchemaType[];
  }

  /** Returns the deleted versions. A permanent delete requires a soft delete first. */
  async deleteSubject(subject: string, options: { permanent?: boolean } = {}): Promise<number[]> {
    const versions = (await this.#http.call({
      method: 'DELETE',
      path: subjectPath(subject),
      query: { permanent: options.permanent },
    })) as number[];
    this.forget();
    return versions;
  }

  async deleteVersion(subject: string, version: number | 'latest', options: { permanent?: boolean } = {}): Promise<number> {
    const deleted = (await this.#http.call({
      method: 'DELETE',
      path: `${subjectPath(subject)}/versions/${version}`,
      query: { permanent: options.permanent },
    })) as number;
    this.forget();
    return deleted;
  }

  /** Checks whether the schema could be registered: against one version, or against all that the subject's level requires (`all`). */
  async checkCompatibility(
    subject: string,
    schema: SchemaToRegister,
    version: number | 'latest' | 'all' = 'latest',
    options: RegisterOptions = {},
  ): Promise<CompatibilityResponse> {
    const path = `/compatibility${subjectPath(subject)}/versions${version === 'all' ? '' : `/${version}`}`;
    return (await this.#http.call({
      method: 'POST',
      path,
      query: { verbose: true, normalize: options.normalize },
      body: schema,
      mayOverlap: true,
    })) as CompatibilityResponse;
  }

  /** Returns the global config if no subject is given. */
  async config(subject?: string, options: { defaultToGlobal?: boolean } = {}): Promise<SubjectConfig> {
    return (await this.#http.call({
      method: 'GET',
      path: `/config${segment(subject)}`,
      query: { defaultToGlobal: options.defaultToGlobal },
    })) as SubjectConfig;
  }

  async updateConfig(config: SubjectConfig, subject?: string): Promise<SubjectConfig> {
    return (await this.#http.call({ method: 'PUT', path: `/config${segment(subject)}`, body: config })) as SubjectConfig;
  }

  async mode(subject?: string, options: { defaultToGlobal?: boolean } = {}): Promise<string> {
    return (
      (await this.#http.call({ method: 'GET', path: `/mode${segment(subject)}`, query: { defaultToGlobal: options.defaultToGlobal } })) as {
        mode: string;
      }
    ).mode;
  }

  async updateMode(mode: string | null, subject?: string, options: { force?: boolean } = {}): Promise<void> {
    await this.#http.call({ method: 'PUT', path: `/mode${segment(subject)}`, query: { force: options.force }, body: { mode } });
  }

  /** Registers a schema with a given ID and version. The subject must be in mode IMPORT. */
  async importVersion(subject: string, schema: SchemaToRegister & { id: number; version: number }): Promise<RegisteredSchema> {
    return toRegisteredSchema(await this.#http.call({ method: 'POST', path: `${subjectPath(subject)}/versions`, body: schema }), schema);
  }

  /** The subjects that are associated with a topic. Empty if there are none, or if the registry does not support associations. */
  async associations(topic: string, type: 'key' | 'value', namespace: string = '-'): Promise<Association[]> {
    try {
      const path = `/associations/resources/${encodeURIComponent(namespace)}/${encodeURIComponent(topic)}`;
      return (await this.#http.call({ method: 'GET', path, query: { resourceType: 'topic', associationType: type } })) as Association[];
    } catch (error) {
      if (error instanceof RegistryError && error.isNotFound) return [];
      throw error;
    }
  }

  /** Clears all caches. */
  forget(): void {
    for (const cache of [this.#registered, this.#found, this.#byId, this.#byGuid, this.#latest, this.#versions]) cache.clear();
  }
}

/** The index of the first reference whose target depends on the context of the schema, or -1. */
function relativeReference({ references }: SchemaToRegister): number {
  return references?.findIndex(({ subject }) => contextOf(subject) === DEFAULT_CONTEXT) ?? -1;
}

function inContext(schema: RegisteredSchema, context: string): RegisteredSchema {
  return context === DEFAULT_CONTEXT ? schema : { ...schema, context };
}

function subjectPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}

function segment(subject: string | undefined): string {
  return subject === undefined ? '' : `/${encodeURIComponent(subject)}`;
}

function keyOf(...parts: readonly unknown[]): string {
  return JSON.stringify(parts);
}

const knownSchemaTypes: ReadonlySet<unknown> = new Set(['AVRO', 'JSON', 'PROTOBUF']);

/** Registries before 8.0 respond to a registration with only the ID; the rest is taken from the request. */
function toRegisteredSchema(json: unknown, sent?: SchemaToRegister): RegisteredSchema {
  const response: Record<string, unknown> = { ...sent, ...(typeof json === 'object' ? json : {}) };
  const schemaType = response['schemaType'] ?? 'AVRO';
  if (typeof response['id'] !== 'number') throw new TypeError(`the registry's response has no ID: ${JSON.stringify(json)}`);
  if (typeof response['schema'] !== 'string') throw new TypeError(`the registry's response has no schema: ${JSON.stringify(json)}`);
  if (!knownSchemaTypes.has(schemaType))
    throw new TypeError(`the registry's response has the unknown schema type ${JSON.stringify(schemaType)}`);
  // The other members are passed on as the registry sent them.
  return { ...(response as unknown as RegisteredSchema), schemaType: schemaType as SchemaType };
}

function toSubjectVersion(json: unknown, sent?: SchemaToRegister): SubjectVersion {
  const schema = toRegisteredSchema(json, sent);
  const { subject, version } = schema;
  if (subject === undefined || version === undefined)
    throw new TypeError(`the registry's response has no subject or version: ${JSON.stringify(json)}`);
  return { ...schema, subject, version };
}

/** An application's own implementation of a registry may lack these methods. */
export type ListingRegistry = SchemaRegistry & Partial<Pick<SchemaRegistryClient, 'config' | 'versions'>>;
