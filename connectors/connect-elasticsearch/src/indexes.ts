/** Creates indexes and data streams, and adds the new fields of schemas to mappings. */
import { DataError, type Schema, type SinkRecord } from '@millrace/connect';
import { mappingOf, type Mapping } from './document.js';
import { usesDataStream, type Context } from './options.js';
import { reasonOf, type Server } from './server.js';

const MAX_PREPARED = 1_000;

export class Indexes {
  readonly #server: Server;
  readonly #context: Context;
  /** Pairs of an index and a mapping. Converters can return a new object for the same schema. */
  readonly #prepared = new Set<string>();
  /** The last index of each schema, so that most records need no mapping. */
  readonly #lastIndex = new WeakMap<Schema, string>();
  readonly #filtersSource = new Map<string, boolean>();

  constructor(server: Server, context: Context) {
    this.#server = server;
    this.#context = context;
  }

  /** Makes the index ready for this record. @throws RetriableError, DataError for an invalid name, or another Error if the index cannot be created */
  async prepare(index: string, { topic, valueSchema: schema }: SinkRecord): Promise<void> {
    if (schema !== null && this.#lastIndex.get(schema) === index) return;
    const { options } = this.#context;
    const isIgnored = options['schema.ignore'] || options['topic.schema.ignore'].includes(topic);
    const mapping = schema?.type === 'struct' && !isIgnored ? mappingOf(schema, options['compact.map.entries']) : null;
    const pair = JSON.stringify([index, mapping]);
    if (!this.#prepared.has(pair)) {
      await this.#create(index);
      if (mapping !== null) await this.#extend(index, mapping);
      if (this.#prepared.size === MAX_PREPARED) this.#prepared.clear();
      this.#prepared.add(pair);
    }
    if (schema !== null) this.#lastIndex.set(schema, index);
  }

  /** Whether the mapping keeps fields out of `_source`. False if the user may not read it. */
  async filtersSource(index: string): Promise<boolean> {
    if (!this.#filtersSource.has(index)) {
      const { body } = await this.#server.request('GET', `/${encodeURIComponent(index)}/_mapping`);
      const indexes = Object.values((body ?? {}) as Record<string, { readonly mappings?: { readonly _source?: object } }>);
      const rules = indexes.flatMap(({ mappings }) => Object.keys(mappings?.['_source'] ?? {}));
      if (this.#filtersSource.size === MAX_PREPARED) this.#filtersSource.clear();
      this.#filtersSource.set(index, rules.includes('excludes') || rules.includes('includes'));
    }
    return this.#filtersSource.get(index)!;
  }

  async #create(index: string): Promise<void> {
    // In a path, these would name other indexes or an API.
    if (/^\.{0,2}$|[*,]|\p{Surrogate}/u.test(index)) throw new DataError(`${JSON.stringify(index)} is not a valid name of an index`);
    const path = `/${encodeURIComponent(index)}`;
    const { status } = await this.#server.request('HEAD', path);
    // An API key may allow writing and nothing else. If it does not, the bulk request fails.
    if (status === 200 || status === 403) return;
    if (this.#context.options['topic.to.external.resource.mapping'].length > 0)
      throw new Error(`topic.to.external.resource.mapping names ${index}, which does not exist. Create it first`);
    const isStream = usesDataStream(this.#context.options);
    const created = await this.#server.request('PUT', isStream ? `/_data_stream${path}` : path);
    if (created.error?.type === 'invalid_index_name_exception') throw new DataError(reasonOf(created));
    // Another task may have been faster.
    if (created.error !== undefined && created.error.type !== 'resource_already_exists_exception')
      throw new Error(`Cannot create the ${isStream ? 'data stream' : 'index'} ${index}: ${reasonOf(created)}`);
  }

  async #extend(index: string, wanted: Mapping): Promise<void> {
    const path = `/${encodeURIComponent(index)}/_mapping`;
    let response = await this.#server.request('GET', path);
    if (response.error === undefined) {
      // An alias or a data stream has several indexes.
      const indexes = Object.values(response.body as Record<string, { readonly mappings: Mapping }>);
      const missing = indexes.reduce<Mapping | null>((rest, { mappings }) => rest && missingFields(rest, mappings), wanted);
      if (missing !== null) response = await this.#server.request('PUT', path, missing);
    }
    // One bad schema must not fail the task. The server infers the types, or refuses the documents one by one.
    if (response.error !== undefined) this.#context.logger.warn('cannot update a mapping', { index, error: reasonOf(response) });
  }
}

/** The part of `wanted` that the index lacks. Null if there is none, or if the index has its own rules for new fields. */
function missingFields(
  wanted: Mapping,
  { type, properties = {}, dynamic = 'true', dynamic_templates: templates = [] }: Mapping,
): Mapping | null {
  if (dynamic !== 'true' || templates.length > 0 || ![undefined, 'object', 'nested'].includes(type)) return null;
  const fields = Object.entries(wanted.properties ?? {}).flatMap(([name, field]) => {
    const missing = Object.hasOwn(properties, name) ? missingFields(field, properties[name]!) : field;
    return missing === null ? [] : [[name, missing] as const];
  });
  return fields.length === 0 ? null : { ...(type !== undefined && { type }), properties: Object.fromEntries(fields) };
}
