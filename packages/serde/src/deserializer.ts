/**
 * Reads bytes with the schema whose ID they carry. The schema is fetched and compiled once for each topic. After that, `deserialize`
 * returns the value directly, without a promise, unless the schema has rules.
 */
import type { Rule } from '@millrace/schema';
import { markedAsRead, SerdeError, type HeadersToRead, type SerdeErrorReason } from '@millrace/serialization';
import type { InputDeserializer, InputSerializer } from '@millrace/serialization';
import { BoundedMap } from './bounded-map.js';
import type { Codec, Decode, SchemaFormat } from './codec.js';
import { readingRules, type ReadingRules } from './decryption.js';
import { undefinedIfUnusable } from './find-schema.js';
import { migrationsBetween, versionOf, type Migration } from './migrations.js';
import { PreparedSchemas } from './prepared-schemas.js';
import { ReaderSchema, type ReaderSchemaOptions } from './reader-schema.js';
import { parseRegistered, schemaBytes, schemaKey } from './references.js';
import { isUnknownId, RegistryError, undefinedIfNotFound } from './registry/registry-error.js';
import type { RegisteredSchema, SubjectVersion } from './registry/registry-api.js';
import { RuleError } from './rules/rule-context.js';
import { isRejectedByRule } from './rules/rule-failures.js';
import { selectRules } from './rules/select-rules.js';
import { messageOf, shown, ValueError } from './serde-error.js';
import { serdeSettings, type DeserializerOptions, type SerdeSettings } from './serde-options.js';
import { contextPrefixOf } from './subject-name.js';
import { noteOrigin, type Origin } from './value-origins.js';
import { headerOf } from './wire/headers.js';
import { GUID_LENGTH, PREFIX_LENGTH, readGuid, readId, readIndexes, schemaIdHeader } from './wire/schema-id.js';

/** How data of one schema is read for one topic. */
interface Reader<T> extends ReadingRules, Origin<T> {
  readonly read: Decode<T>;
  readonly writer: RegisteredSchema;
  readonly writerCodec: Codec<T>;
  /** The schema of the returned value. Its rules are run. */
  readonly target: RegisteredSchema;
  readonly targetCodec: Codec<T>;
  readonly subject: string;
  readonly bytes: number;
  readonly migrations: readonly Migration[];
  readonly encodingRules: readonly Rule[];
  /** Converts a value after the rules to the schema of the application, if there is one and it is another. */
  readonly finish: ((value: T) => T) | undefined;
  /** The schema has neither rules nor migrations. */
  readonly isPlain: boolean;
  /** Plain, and has no message indexes. */
  readonly isDirect: boolean;
}

interface Compiled<T> {
  readonly codec: Codec<T>;
  readonly bytes: number;
}

interface Found {
  /** The ID, or the GUID as a string. */
  readonly schema: number | string;
  readonly bytes: Uint8Array;
  /** Start of the payload. */
  readonly start: number;
  readonly indexes: readonly number[];
}

const noIndexes: readonly number[] = [];

export class RegistryDeserializer<T> implements InputDeserializer<T> {
  readonly #options: DeserializerOptions;
  readonly #settings: SerdeSettings;
  readonly #format: SchemaFormat<T>;
  readonly #ownSchema: ReaderSchema<T> | undefined;
  readonly #header: string | undefined;
  readonly #hasIndexes: boolean;
  readonly #topics: BoundedMap<string, PreparedSchemas<number | string, Reader<T>>>;
  readonly #compiled: BoundedMap<string, Compiled<T>>;
  /** By input topic of Streams: the version that was the latest at the start. */
  readonly #startVersions = new Map<string, SubjectVersion>();
  #notesOrigins = false;
  #storing: InputSerializer<T> | undefined;

  /** `ownSchema` is the schema in which the application wants the values. Default: the one that they were written with. */
  constructor(options: DeserializerOptions, format: SchemaFormat<T>, ownSchema?: ReaderSchemaOptions<T>) {
    this.#options = options;
    this.#settings = serdeSettings(options);
    this.#format = format;
    this.#ownSchema = ownSchema && new ReaderSchema(ownSchema, this.#settings);
    this.#header = options.idIn === 'prefix' ? undefined : schemaIdHeader(this.#settings.part);
    this.#hasIndexes = format.schemaType === 'PROTOBUF';
    this.#topics = new BoundedMap(this.#settings.cacheSize);
    this.#compiled = new BoundedMap(this.#settings.cacheSize);
  }

  /** @internal */
  get decrypts(): boolean {
    return this.#options.rules?.executors?.some(({ type }) => type === 'ENCRYPT' || type === 'ENCRYPT_PAYLOAD') === true;
  }

  deserialize(topic: string, bytes: Uint8Array, headers?: HeadersToRead): T | Promise<T>;
  deserialize(topic: string, bytes: Uint8Array | null | undefined, headers?: HeadersToRead): T | null | Promise<T | null>;
  deserialize(topic: string, bytes: Uint8Array | null | undefined, headers?: HeadersToRead): T | null | Promise<T | null> {
    if (bytes === null || bytes === undefined) return null;
    if (headers === undefined && bytes[0] === 0) {
      // The fast path: the schema is known, and nothing but the data has to be read.
      const reader = this.#topics.get(topic)?.current(readId(bytes));
      if (reader?.isDirect === true && bytes.length >= PREFIX_LENGTH) return this.#readDirectly(reader, topic, bytes);
    }
    let found: Found | undefined;
    try {
      found = this.#find(bytes, headers);
      const reader = this.#topics.get(topic)?.current(found.schema);
      if (reader?.isPlain === true) return this.#noted(reader, reader.read(found.bytes, found.start, found.indexes));
    } catch (error) {
      throw this.#failure(topic, error, found);
    }
    // The caller may reuse the bytes while the deserializer waits.
    return this.#deserializeSlowly(topic, { ...found, bytes: Buffer.from(found.bytes) });
  }

  /** Does nothing if the subject depends on the name of the record. */
  async prepare(topic: string): Promise<void> {
    const { registry } = this.#settings;
    try {
      const subject = await this.#subjectOf(topic, undefined);
      const latest = subject === undefined ? undefined : await registry.latestVersion(subject).catch(undefinedIfNotFound);
      if (subject === undefined || latest === undefined) return;
      // The latest version may come from a cache, so later ones count too.
      for (let version = 1; ; version++) {
        const found = await registry.version(subject, version).catch(undefinedIfNotFound);
        if (found === undefined && version > latest.version) return;
        if (found === undefined) continue;
        await this.#reader(topic, found.id).catch((error: unknown) => {
          // A version that this deserializer cannot read only matters if some data still has it.
          if (error instanceof RegistryError) throw error;
        });
      }
    } catch (error) {
      throw this.#failure(topic, error, undefined);
    }
  }

  /** @internal */
  async prepareInput(topic: string, storing: InputSerializer<T> | undefined): Promise<void> {
    this.#notesOrigins = true;
    this.#storing ??= storing;
    if (storing === undefined || !this.#missesNewFields(storing) || this.#startVersions.has(topic)) return;
    try {
      const subject = await this.#subjectOf(topic, undefined);
      const latest = subject === undefined ? undefined : await this.#settings.registry.latestVersion(subject).catch(undefinedIfUnusable);
      if (latest !== undefined) this.#startVersions.set(topic, latest);
    } catch (error) {
      throw this.#failure(topic, error, undefined);
    }
  }

  /** Whether the serde stays with the version that is the latest now, and would drop or refuse the fields of a later one. */
  #missesNewFields(storing: InputSerializer<T>): boolean {
    const { schemaType } = this.#format;
    if (this.#settings.registry.latestTtlMs !== undefined || this.#options.useLatestWithMetadata !== undefined) return false;
    if (schemaType === 'AVRO' && this.#ownSchema !== undefined) return false;
    return this.#options.useLatestVersion === true || storing.usesLatestVersion === true;
  }

  async #isNewer(topic: string, subject: string, writer: RegisteredSchema): Promise<boolean> {
    const atStart = this.#startVersions.get(topic);
    if (atStart === undefined || atStart.id === writer.id) return false;
    const version = await versionOf(this.#settings.registry, subject, writer).catch(undefinedIfUnusable);
    if (version === undefined || version <= atStart.version) return false;
    if (this.#format.schemaType !== 'PROTOBUF' || this.#options.useLatestVersion !== true) return true;
    // A Protobuf message keeps the bytes of fields that its reader does not know. Output topics would refuse them as named fields.
    throw new TypeError(
      `the record has version ${version} of subject ${subject}, but useLatestVersion reads with version ${atStart.version} until a restart. Stores would keep added fields that your functions do not see. Set useLatestVersion only in the serializer`,
    );
  }

  /** Avro and Protobuf pass over the fields of a version that is later than the cached one, but a closed JSON Schema refuses them. */
  async #isLaterJson(subject: string, writer: RegisteredSchema, latest: SubjectVersion | undefined): Promise<boolean> {
    if (this.#format.schemaType !== 'JSON' || this.#options.useLatestWithMetadata !== undefined) return false;
    if (latest === undefined || latest.id === writer.id) return false;
    const version = await versionOf(this.#settings.registry, subject, writer);
    return version !== undefined && version > latest.version;
  }

  #noted(reader: Reader<T>, value: T): T {
    if (this.#format.schemaType === 'JSON') markedAsRead(value);
    if (!this.#notesOrigins || reader.target.id === this.#storing?.ownSchemaId) return value;
    if (reader.isNewer || reader.targetCodec.project !== undefined) noteOrigin(value, reader);
    return value;
  }

  #readDirectly(reader: Reader<T>, topic: string, bytes: Uint8Array): T {
    try {
      return this.#noted(reader, reader.read(bytes, PREFIX_LENGTH, noIndexes));
    } catch (error) {
      throw this.#failure(topic, error, { schema: readId(bytes), bytes, start: PREFIX_LENGTH, indexes: noIndexes });
    }
  }

  async #deserializeSlowly(topic: string, found: Found): Promise<T> {
    try {
      const reader = await this.#reader(topic, found.schema);
      const value = reader.isPlain ? reader.read(found.bytes, found.start, found.indexes) : await this.#ruled(reader, topic, found);
      return this.#noted(reader, value);
    } catch (error) {
      throw this.#failure(topic, error, found);
    }
  }

  async #ruled(reader: Reader<T>, topic: string, found: Found): Promise<T> {
    const { runner, part } = this.#settings;
    const task = { topic, part, subject: reader.subject } as const;
    const payload = (await runner.run(found.bytes.subarray(found.start), {
      ...task,
      mode: 'READ',
      rules: reader.encodingRules,
      schema: reader.writer,
      codec: undefined,
    })) as Uint8Array;
    let value: T = await this.#decrypted(reader, topic, payload, found.indexes);
    if (reader.migrations.length > 0) {
      let plain = reader.writerCodec.toPlain(value);
      for (const { mode, rules, schema } of reader.migrations)
        plain = await runner.run(plain, { ...task, mode, rules, schema, codec: undefined });
      value = reader.targetCodec.fromPlain(plain, value);
    }
    // Rules handle values of any type.
    const ruled = (await runner.run(value, {
      ...task,
      mode: 'READ',
      rules: reader.domainRules,
      schema: reader.target,
      codec: reader.targetCodec as Codec<unknown>,
    })) as T;
    return reader.finish === undefined ? ruled : reader.finish(ruled);
  }

  async #decrypted(reader: Reader<T>, topic: string, payload: Uint8Array, indexes: readonly number[]): Promise<T> {
    const { decryptionRules: rules, writer: schema, writerCodec, subject, read } = reader;
    if (rules.length === 0) return read(payload, 0, indexes);
    const { runner, part } = this.#settings;
    const task = { mode: 'READ', topic, part, subject, rules, schema, codec: writerCodec as Codec<unknown> } as const;
    const decrypt = (value: T) => runner.run(value, task) as Promise<T>;
    const readerCodec = reader.migrations.length > 0 ? writerCodec : reader.targetCodec;
    return writerCodec.decodeChanged?.(payload, indexes, decrypt, read, readerCodec) ?? decrypt(read(payload, 0, indexes));
  }

  #find(bytes: Uint8Array, headers: HeadersToRead | undefined): Found {
    const inHeader = this.#header === undefined || headers === undefined ? undefined : headerOf(headers, this.#header);
    if (inHeader !== undefined) return this.#findGuid(inHeader, bytes);
    if (bytes[0] === 1 && this.#header !== undefined && bytes.length >= GUID_LENGTH) return this.#findGuid(bytes, bytes);
    if (bytes[0] !== 0)
      throw new NoSchemaId(
        bytes.length === 0
          ? 'the bytes are empty'
          : `the first byte is ${bytes[0]} instead of 0, so the data was not written by a serializer with a schema registry`,
      );
    if (bytes.length < PREFIX_LENGTH) throw new NoSchemaId(`expected a schema ID of ${PREFIX_LENGTH} bytes, got ${bytes.length} bytes`);
    if (!this.#hasIndexes) return { schema: readId(bytes), bytes, start: PREFIX_LENGTH, indexes: noIndexes };
    const { indexes, end } = readIndexes(bytes, PREFIX_LENGTH);
    return { schema: readId(bytes), bytes, start: end, indexes };
  }

  /** The GUID is in the header. Some clients write it in front of the payload. */
  #findGuid(id: Uint8Array, bytes: Uint8Array): Found {
    if (id[0] === 0 && id.length >= PREFIX_LENGTH)
      return { schema: readId(id), bytes, start: 0, indexes: this.#hasIndexes ? readIndexes(id, PREFIX_LENGTH).indexes : noIndexes };
    if (id[0] !== 1) throw new NoSchemaId(`the header ${this.#header} begins with ${id[0] ?? 'no byte'} instead of 1`);
    if (id.length < GUID_LENGTH) throw new NoSchemaId(`the header ${this.#header} has ${id.length} bytes, but a GUID needs ${GUID_LENGTH}`);
    const { indexes, end } = this.#hasIndexes ? readIndexes(id, GUID_LENGTH) : { indexes: noIndexes, end: GUID_LENGTH };
    return { schema: readGuid(id), bytes, start: id === bytes ? end : 0, indexes };
  }

  async #reader(topic: string, id: number | string): Promise<Reader<T>> {
    let ofTopic = this.#topics.get(topic);
    if (ofTopic === undefined) {
      const { useLatestVersion, useLatestWithMetadata } = this.#options;
      ofTopic = new PreparedSchemas(this.#settings, useLatestVersion === true || useLatestWithMetadata !== undefined);
      this.#topics.set(topic, ofTopic);
    }
    const reader = await ofTopic.get(id, () => this.#load(topic, id));
    // The limit holds for all topics together.
    this.#topics.set(topic, ofTopic, ofTopic.bytes);
    return reader;
  }

  async #load(topic: string, id: number | string): Promise<Reader<T>> {
    const { registry, part, subjectName } = this.#settings;
    // The subject determines the context of the ID. The record name is unknown until the schema is there.
    const guess = (await this.#subjectOf(topic, undefined)) ?? ((await contextPrefixOf(subjectName, topic, part)) || undefined);
    const found = typeof id === 'number' ? await registry.schemaById(id, guess) : await registry.schemaByGuid(id, guess);
    const writer = guess === undefined ? found : { subject: guess, ...found };
    if (writer.schemaType !== this.#format.schemaType)
      throw new OtherFormat(`schema ${id} has the type ${writer.schemaType}, but this deserializer reads ${this.#format.schemaType}`);
    const ofWriter = await this.#codec(writer, id);
    const writerCodec = ofWriter.codec;
    const subject = (await this.#subjectOf(topic, writerCodec.recordName)) ?? `${topic}-${part}`;
    const known = await this.#latest(subject);
    const migrations = known === undefined ? [] : await migrationsBetween(registry, subject, writer, known);
    // With migration rules, the subject's owner has decided what an older reader gets.
    const isNewer = migrations.length === 0 && (await this.#isNewer(topic, subject, writer));
    const latest = isNewer ? undefined : known;
    const target = latest ?? writer;
    const ofTarget = latest === undefined ? ofWriter : await this.#codec(latest, latest.id);
    const targetCodec = ofTarget.codec;
    const { decryptionRules, domainRules } = readingRules(writer, target);
    const encodingRules = selectRules(writer.ruleSet, 'encoding', 'READ');
    const isPlain = decryptionRules.length + domainRules.length + encodingRules.length + migrations.length === 0;
    const own = await this.#ownSchema?.conversion(target);
    // Rules need the value in the form of the registered schema, which has their tags.
    const readAsOwn = domainRules.length + migrations.length === 0 ? own?.readerOf?.(writerCodec) : undefined;
    const finish = readAsOwn === undefined ? own?.from(targetCodec) : undefined;
    const asWritten: Decode<T> = (bytes, start, indexes) => writerCodec.decode(bytes, start, indexes);
    let read = readAsOwn ?? (targetCodec === writerCodec || migrations.length > 0 ? asWritten : targetCodec.readerOf(writerCodec));
    if (readAsOwn === undefined && (await this.#isLaterJson(subject, writer, latest))) read = withFallback(read, asWritten);
    return {
      read: isPlain && finish !== undefined ? (bytes, start, indexes) => finish(read(bytes, start, indexes)) : read,
      finish,
      writer,
      writerCodec,
      target,
      targetCodec,
      subject,
      bytes: ofWriter.bytes + (ofTarget === ofWriter ? 0 : ofTarget.bytes),
      migrations,
      decryptionRules,
      domainRules,
      encodingRules,
      isNewer,
      isPlain,
      isDirect: isPlain && !this.#hasIndexes,
    };
  }

  async #subjectOf(topic: string, recordName: string | undefined): Promise<string | undefined> {
    try {
      return await this.#settings.subjectName({ topic, part: this.#settings.part, recordName });
    } catch (error) {
      if (recordName === undefined && error instanceof TypeError) return undefined;
      throw error;
    }
  }

  async #latest(subject: string): Promise<SubjectVersion | undefined> {
    const { registry } = this.#settings;
    if (this.#options.useLatestWithMetadata !== undefined) return registry.latestWithMetadata(subject, this.#options.useLatestWithMetadata);
    return this.#options.useLatestVersion === true ? registry.latestVersion(subject) : undefined;
  }

  /** Topics with the same schema share one codec. */
  async #codec(schema: RegisteredSchema, id: number | string): Promise<Compiled<T>> {
    const key = schemaKey(schema);
    const known = this.#compiled.get(key);
    if (known !== undefined) return known;
    try {
      const { schemaType } = this.#format;
      const parsed = await parseRegistered(this.#settings.registry, { ...schema, schemaType });
      const compiled = { codec: this.#format.compile(parsed), bytes: schemaBytes(schema, parsed) };
      this.#compiled.set(key, compiled, compiled.bytes);
      return compiled;
    } catch (error) {
      if (error instanceof RegistryError) throw error;
      throw new TypeError(`schema ${id} cannot be used: ${messageOf(error)}`, { cause: error });
    }
  }

  #failure(topic: string, error: unknown, found: Found | undefined): SerdeError {
    if (error instanceof SerdeError) return error;
    const schema = found === undefined ? '' : ` (schema ${typeof found.schema === 'number' ? 'ID' : 'GUID'} ${shown(found.schema)})`;
    return new SerdeError(
      reasonOf(error),
      `${messageOf(error)}${schema}`,
      { topic, part: this.#settings.part, isBadRecord: isBadRecord(error) },
      error,
    );
  }
}

class NoSchemaId extends Error {}
class OtherFormat extends TypeError {}

function withFallback<T>(read: Decode<T>, fallback: Decode<T>): Decode<T> {
  return (bytes, start, indexes) => {
    try {
      return read(bytes, start, indexes);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return fallback(bytes, start, indexes);
    }
  };
}

/** Of the registry's errors, only an unknown schema ID comes from the record. A missing subject or a proxy's 404 hits all records. */
function isBadRecord(error: unknown): boolean {
  if (error instanceof RegistryError) return isUnknownId(error);
  return error instanceof NoSchemaId || error instanceof OtherFormat || reasonOf(error) === 'DATA' || isRejectedByRule(error);
}

function reasonOf(error: unknown): SerdeErrorReason {
  if (error instanceof NoSchemaId) return 'NO_SCHEMA_ID';
  if (error instanceof ValueError || error instanceof RangeError) return 'DATA';
  if (error instanceof RegistryError) return 'REGISTRY';
  return error instanceof RuleError ? 'RULE' : 'SCHEMA';
}
