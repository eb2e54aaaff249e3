/** Turns what a person typed into the bytes of a record, and a record into text that can be typed. */
import type { Clock } from '@millrace/platform';
import { messageNames, registryOf } from '@millrace/schema';
import { type Part, RegistryError, type SchemaRegistryClient } from '@millrace/serde';
import { contentOf, JsonTextDecoder, jsonTextEncoder, parseRegistered, schemaIdOf } from '@millrace/serde/internal';
import { formatJson, type Json, writeJson } from '@millrace/text';
import { type Draft, type DraftPart, type NewPart, type NewRecord, OTHER_SCHEMA, type TopicSchema, type TypedPart } from './api.js';
import { ConsoleError } from './errors.js';
import type { DecodedRecord, ShownRecord, View } from './record-content.js';
import { asBuffer, base64Bytes, codecs, editableText } from './values/encodings.js';
import { avroSample, jsonSample, protobufSample } from './values/samples.js';

type Bytes = Pick<ShownRecord, 'key' | 'value' | 'headers'>;

/** A file can have thousands of messages, and each needs a sample. */
const MAX_SAMPLES = 50;
const partMembers = ['base64', 'encoding', 'text', 'schemaId', 'messageName'];

export class RecordWriter {
  readonly #registry: SchemaRegistryClient | null;
  readonly #clock: Clock;

  constructor(registry: SchemaRegistryClient | null, clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
  }

  /** The latest version of the subject with the usual name. Null if there is none. @throws RegistryError if that cannot be known */
  async schemaOf(topic: string, part: Part): Promise<TopicSchema | null> {
    if (this.#registry === null) return null;
    const subject = `${topic}-${part}`;
    const latest = await this.#registry.latestVersion(subject).catch((error: unknown) => {
      if (error instanceof RegistryError && error.isNotFound) return null;
      throw error;
    });
    if (latest === null) return null;
    const parsed = await parseRegistered(this.#registry, latest);
    const now = new Date(this.#clock.now());
    const sample = (json: Json, messageName?: string): TypedPart => ({
      encoding: 'schema',
      text: writeJson(json, part === 'key' ? 0 : 2),
      schemaId: latest.id,
      ...(messageName !== undefined && { messageName }),
    });
    const shared = { subject, version: latest.version, schemaType: parsed.schemaType };
    if (parsed.schemaType === 'AVRO') return { ...shared, samples: [sample(avroSample(parsed.type, now))] };
    if (parsed.schemaType === 'JSON') return { ...shared, samples: [sample(jsonSample(parsed, now))] };
    const types = registryOf(parsed);
    const messages = messageNames(parsed.file).flatMap((name) => types.getMessage(name) ?? []);
    return { ...shared, samples: messages.slice(0, MAX_SAMPLES).map((desc) => sample(protobufSample(desc, now), desc.typeName)) };
  }

  /** Returns a check that a record has a version of the topic's subjects, where these exist. It throws a ConsoleError. */
  async schemaCheck(topic: string): Promise<(record: Bytes) => Promise<void>> {
    const registry = this.#registry;
    if (registry === null) return async () => {};
    const refuse = (message: string): never => {
      throw new ConsoleError(409, OTHER_SCHEMA, message);
    };
    const found = <T>(lookup: Promise<T>): Promise<T | null> =>
      lookup.catch((error: unknown) =>
        error instanceof RegistryError && error.isNotFound
          ? null
          : refuse(`It is not known whether ${topic} has a schema: ${(error as Error).message}`),
      );
    const parts = ['key', 'value'] as const;
    const latest = await Promise.all(parts.map((part) => found(registry.latestVersion(`${topic}-${part}`))));
    return async (record) => {
      for (const [index, part] of parts.entries()) {
        const [bytes, subject] = [record[part], `${topic}-${part}`];
        if (bytes === null || latest[index] === null) continue;
        const id = schemaIdOf(bytes, record.headers, part);
        if (id === latest[index]?.id) continue;
        const schema =
          id === null ? null : await found(typeof id === 'number' ? registry.schemaById(id, subject) : registry.schemaByGuid(id, subject));
        if (schema !== null && (await found(registry.lookup(subject, contentOf(schema), { deleted: true }))) !== null) continue;
        refuse(`The ${part} has ${schema === null ? 'no schema' : `schema ${id}`}, but consumers of ${topic} expect that of ${subject}.`);
      }
    };
  }

  async draftOf(decoded: DecodedRecord, view: View): Promise<Draft> {
    const { record } = decoded;
    const plain = (bytes: Uint8Array | null, decoder: string, isOneLine: boolean): DraftPart | null =>
      bytes === null ? null : { ...editableText(asBuffer(bytes), decoder, isOneLine), base64: asBuffer(bytes).toString('base64') };
    const part = async (name: Part): Promise<DraftPart | null> => {
      const draft = plain(record[name], view[name], name === 'key');
      const { schemaId, problem } = decoded[name];
      if (draft === null || schemaId === null || problem !== null) return draft;
      // Without a text that gives the same value again, the bytes themselves are offered.
      return { ...draft, ...(await this.#schemaText(record, name, schemaId).catch(() => null)) };
    };
    const headers = record.headers.map(({ key, value }) => [key, plain(value, 'auto', false)] as const);
    return { key: await part('key'), value: await part('value'), headers };
  }

  /** @throws ConsoleError that names the wrong part */
  async bytesOf(topic: string, record: NewRecord): Promise<Bytes> {
    const { key = null, value } = record;
    // A schema's ID is written in front of the bytes. A header with the schema of the old bytes would count more than it.
    const outdated = (['key', 'value'] as const).flatMap((part) => (hasSchema(record[part]) ? [`__${part}_schema_id`] : []));
    const headers = [];
    for (const [name, given] of headerPairs(record.headers ?? []))
      if (!outdated.includes(name)) headers.push({ key: name, value: await this.#encoded(topic, `header ${name}`, given) });
    return { key: await this.#encoded(topic, 'key', key), value: await this.#encoded(topic, 'value', value), headers };
  }

  async #encoded(topic: string, name: string, given: NewPart): Promise<Uint8Array | null> {
    try {
      if (given === null) return null;
      if (typeof given === 'string') return codecs.text.write(given);
      // A misspelt `schemaId` would write with the latest schema.
      const unknown = Object.keys(given ?? {}).find((member) => !partMembers.includes(member));
      if (unknown !== undefined && ('text' in given || 'base64' in given))
        throw new TypeError(`the member '${unknown}' is unknown; expected ${partMembers.join(', ')}`);
      if (typeof given === 'object' && 'base64' in given) return base64Bytes(given.base64);
      if (typeof given?.text === 'string' && given.encoding !== 'schema' && Object.hasOwn(codecs, given.encoding))
        return codecs[given.encoding].write(given.text);
      if (hasSchema(given) && (name === 'key' || name === 'value')) return await this.#withSchema(topic, name, given);
      throw new TypeError(`expected a string, null, { base64 }, or { encoding, text } with one of ${Object.keys(codecs).join(', ')}`);
    } catch (error) {
      if (error instanceof RegistryError && !error.isNotFound) throw error;
      throw new ConsoleError(400, 'WRONG_RECORD', `The ${name} cannot be written: ${(error as Error).message}`);
    }
  }

  async #withSchema(topic: string, part: Part, { text, schemaId, messageName }: TypedPart): Promise<Uint8Array | null> {
    const registry = this.#registry;
    if (registry === null) throw new TypeError('the console has no schema registry');
    const schema = await (schemaId === undefined
      ? registry.latestVersion(`${topic}-${part}`)
      : typeof schemaId === 'number'
        ? registry.schemaById(schemaId, `${topic}-${part}`)
        : registry.schemaByGuid(schemaId, `${topic}-${part}`));
    const encode = await jsonTextEncoder({ registry, part }, topic, schema);
    const bytes = await encode(text, messageName);
    if (bytes === null) throw new TypeError(`null would leave the record without a ${part}. If that is meant, choose "none"`);
    return bytes;
  }

  async #schemaText(record: ShownRecord, part: Part, schemaId: number | string): Promise<TypedPart> {
    const registry = this.#registry!;
    const { text, messageName } = (await new JsonTextDecoder({ registry, part }, 'text').decode(
      record.topic,
      record[part]!,
      record.headers,
    ))!;
    return {
      encoding: 'schema',
      text: formatJson(text, part === 'key' ? 0 : 2),
      schemaId,
      ...(messageName !== undefined && { messageName }),
    };
  }
}

function hasSchema(part: NewPart | undefined): part is TypedPart {
  return typeof part === 'object' && part !== null && !('base64' in part) && part.encoding === 'schema' && typeof part.text === 'string';
}

/** Scripts may also send the other forms that a producer takes: a list of `{ key, value }`, or an object. */
function headerPairs(headers: unknown): (readonly [string, NewPart])[] {
  const pairs: unknown[][] = Array.isArray(headers)
    ? headers.map((header) => (Array.isArray(header) ? header : [header?.key, header?.value]))
    : Object.entries(headers as object).flatMap(([name, values]) => [values].flat().map((value) => [name, value]));
  if (typeof headers !== 'object' || pairs.some(([name]) => typeof name !== 'string'))
    throw new ConsoleError(400, 'WRONG_REQUEST', 'headers: expected a list of [name, value]');
  return pairs as [string, NewPart][];
}
