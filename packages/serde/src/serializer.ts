/**
 * Writes values with the ID of their schema. The registry is asked once for each topic. After that, `serialize` returns the bytes
 * directly, without a promise, unless the schema has rules.
 */
import type { AnySchema, Rule } from '@millrace/schema';
import { SerdeError, type HeadersToWrite, type SerdeErrorReason } from '@millrace/serialization';
import type { InputSerializer, KeyOrder } from '@millrace/serialization';
import { captured, namesIn, type Reads } from './captured.js';
import type { Codec, SchemaFormat } from './codec.js';
import { EncryptionGuard } from './encryption/encryption-guard.js';
import type { OwnSchema, OwnSchemas } from './own-schema.js';
import { PreparedSchemas } from './prepared-schemas.js';
import { parseRegistered, schemaBytes } from './references.js';
import { RegistryError } from './registry/registry-error.js';
import type { RegisteredSchema } from './registry/registry-api.js';
import { earlierFields } from './removed-fields.js';
import { RuleError } from './rules/rule-context.js';
import { isRejectedByRule } from './rules/rule-failures.js';
import { selectRules } from './rules/select-rules.js';
import { checkChosen, chooseSchema, followsLatest, isAutoRegistering, writesOwnSchema } from './schema-choice.js';
import { messageOf, refusePromise, ValueError } from './serde-error.js';
import { serdeSettings, type SchemaContract, type SerdeSettings, type SerializerOptions } from './serde-options.js';
import { originOf, type Origin } from './value-origins.js';
import { asBuffer } from './wire/as-buffer.js';
import { setHeader } from './wire/headers.js';
import { guidHeader, PREFIX_LENGTH, schemaIdHeader, writePrefix } from './wire/schema-id.js';

interface Target<T> {
  readonly codec: Codec<T>;
  readonly schema: RegisteredSchema;
  readonly subject: string;
  readonly bytes: number;
  readonly domainRules: readonly Rule[];
  readonly encodingRules: readonly Rule[];
  readonly hasRules: boolean;
  /** The application has passed a schema or generated code. */
  readonly hasOwnSchema: boolean;
  readonly reads: Reads;
  readonly checkLoss: ((value: T) => void) | undefined;
  /** The values are bytes that need only the schema ID. */
  readonly isEncoded: boolean;
  /** The values go to the codec as they are, which is the usual case. */
  readonly isDirect: boolean;
}

/** Stands for a place without headers. There the ID is a prefix, whatever `idIn` is. */
const noHeaders: HeadersToWrite = Object.freeze({});
const noIndexes: Uint8Array = new Uint8Array(0);

export class RegistrySerializer<T> implements InputSerializer<T> {
  readonly part: 'key' | 'value' | undefined;
  readonly #options: SerializerOptions & SchemaContract;
  readonly #settings: SerdeSettings;
  readonly #format: SchemaFormat<T>;
  readonly #own: OwnSchemas<T>;
  readonly #keyOrder: KeyOrder | undefined;
  readonly #isInHeader: boolean;
  readonly #reads: Reads;
  readonly #targets: PreparedSchemas<string, Target<T>>;
  /** @internal */
  readonly registersNothing: boolean;
  /** @internal */
  readonly usesLatestVersion: boolean;
  #ownSchemaId: number | undefined;
  #writesKeys = false;

  constructor(options: SerializerOptions & SchemaContract, format: SchemaFormat<T>, own: OwnSchemas<T>, keyOrder?: KeyOrder) {
    this.#options = options;
    this.#settings = serdeSettings(options);
    this.part = options.subjectName === undefined ? this.#settings.part : undefined;
    this.#format = format;
    this.#own = own;
    this.#keyOrder = keyOrder;
    this.#isInHeader = options.idIn === 'header';
    const known = writesOwnSchema(options) ? { schema: own.text, references: options.references } : {};
    this.#reads = format.schemaType === 'JSON' ? 'json' : namesIn(known);
    this.#targets = new PreparedSchemas(this.#settings, followsLatest(options));
    this.registersNothing = !isAutoRegistering(options);
    this.usesLatestVersion = followsLatest(options) && options.useLatestWithMetadata === undefined;
  }

  /** @internal */
  get ownSchemaId(): number | undefined {
    return this.#ownSchemaId;
  }

  /** @internal A producer accepts a serializer without `part` for its keys. That keeps its subject, but must keep their schema ID too. */
  checkKey(topic: string, key: unknown): void {
    this.#writesKeys = true;
    if (this.#options.part !== 'key') this.#keyOrder?.checked(topic, key);
  }

  serialize(topic: string, value: T, headers?: HeadersToWrite): Uint8Array | Promise<Uint8Array>;
  serialize(topic: string, value: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null>;
  serialize(topic: string, given: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null> {
    const value = this.#keyOrder === undefined || this.#settings.part !== 'key' ? given : this.#keyOrder.checked(topic, given);
    if (value === null) return null;
    // Undefined usually is a mistake. Written as null, it would delete the key.
    if (value === undefined) throw this.#failure(topic, new ValueError([], 'expected a value, got undefined; to delete a key, pass null'));
    const target = this.#targets.current(keyOf(topic, this.#kindOf(topic, value)));
    if (target === undefined || target.hasRules) return this.#serializeSlowly(topic, value, headers, target);
    try {
      return target.isDirect ? this.#framed(target, value, headers) : this.#written(target, value, headers);
    } catch (error) {
      throw this.#failure(topic, error);
    }
  }

  serializeWithoutHeaders(topic: string, value: T | null): Uint8Array | null | Promise<Uint8Array | null> {
    return this.serializeInput(topic, value, noHeaders);
  }

  /** @internal */
  serializeInput(topic: string, value: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null> {
    // Without one of their fields, different keys would become the same.
    const origin = value === null || this.#settings.part === 'key' ? undefined : originOf<T>(value);
    if (value === null || origin?.target.schemaType !== this.#format.schemaType) return this.serialize(topic, value, headers);
    const target = this.#targets.current(keyOf(topic, this.#kindOf(topic, value)));
    if (target === undefined || target.hasRules) return this.#serializeSlowly(topic, value, headers, target, origin);
    try {
      return this.#writtenInput(target, value, headers, origin);
    } catch (error) {
      throw this.#failure(topic, error);
    }
  }

  async prepare(topic: string): Promise<void> {
    try {
      // Only Protobuf looks at the value, and takes a plain object for its default message.
      const { codec } = await this.#target(topic, {} as T);
      // A message that a deserializer has returned names its type, and so is of another kind.
      if (this.#format.schemaType === 'PROTOBUF' && codec.recordName !== undefined)
        await this.#target(topic, { $typeName: codec.recordName } as T);
    } catch (error) {
      throw this.#failure(topic, error);
    }
  }

  async #serializeSlowly(
    topic: string,
    given: T,
    headers: HeadersToWrite | undefined,
    known: Target<T> | undefined,
    origin?: Origin<T>,
  ): Promise<Uint8Array> {
    try {
      const value = captured(given, known?.reads ?? this.#reads);
      const target = await this.#target(topic, value);
      if (!target.hasRules) return this.#writtenInput(target, value, headers, origin);
      return await this.#ruled(target, topic, this.#decoded(value), headers);
    } catch (error) {
      throw this.#failure(topic, error);
    }
  }

  async #ruled(target: Target<T>, topic: string, value: T, headers: HeadersToWrite | undefined): Promise<Uint8Array> {
    const { codec, schema, subject } = target;
    refusePromise(value);
    const task = { mode: 'WRITE', topic, part: this.#settings.part, subject, schema } as const;
    // Rules handle values of any type.
    const ruled = (await this.#settings.runner
      .run(value, { ...task, rules: target.domainRules, codec: codec as Codec<unknown> })
      .catch((error: unknown) => {
        // If the rule failed because the value is wrong, the encoder names the place, and a retry would not help.
        if (error instanceof RuleError && mayBeWrongValue(error, target.domainRules)) codec.encode(value, 0);
        throw error;
      })) as T;
    checkLoss(target, ruled);
    const bytes = codec.encode(ruled, 0);
    const encoded = (await this.#settings.runner.run(bytes, { ...task, rules: target.encodingRules, codec: undefined })) as Uint8Array;
    return this.#withId(target, codec.indexesOf(ruled), encoded, headers);
  }

  #decoded(value: T): T {
    return this.#own.encoded === undefined ? value : this.#own.encoded.decode(value as Uint8Array);
  }

  #written(target: Target<T>, given: T, headers: HeadersToWrite | undefined): Uint8Array {
    if (target.isEncoded) return this.#withId(target, noIndexes, given as Uint8Array, headers);
    const value = this.#decoded(given);
    checkLoss(target, value);
    return this.#framed(target, value, headers);
  }

  #writtenInput(target: Target<T>, value: T, headers: HeadersToWrite | undefined, origin: Origin<T> | undefined): Uint8Array {
    if (origin === undefined || origin.target.id === target.schema.id) return this.#written(target, value, headers);
    // The application has declared no fields, so none may be dropped, or kept only as the bytes of an unknown Protobuf field.
    const needsAllFields = this.usesLatestVersion && !target.hasOwnSchema;
    if (origin.isNewer && this.usesLatestVersion) {
      if (origin.subject === target.subject && origin.isPlain)
        return this.#framed({ ...target, codec: origin.targetCodec, schema: origin.target }, value, headers);
      if (needsAllFields) throw outdated(target, origin);
    }
    try {
      return this.#written(target, value, headers);
    } catch (error) {
      // A rule can have decrypted a new field, which this schema would store as plain text.
      if (!(error instanceof ValueError) || target.codec.project === undefined || !origin.isPlain) throw error;
      const projected = this.#written(target, target.codec.project(value, origin.targetCodec), headers);
      if (needsAllFields && origin.subject !== target.subject) throw outdated(target, origin);
      return projected;
    }
  }

  #framed(target: Target<T>, value: T, headers: HeadersToWrite | undefined): Uint8Array {
    const { codec, schema } = target;
    const indexes = codec.indexesOf(value);
    if (this.#isInHeader) return this.#withId(target, indexes, codec.encode(value, 0), headers);
    const bytes = codec.encode(value, PREFIX_LENGTH + indexes.length);
    writePrefix(bytes, schema.id);
    if (indexes.length > 0) bytes.set(indexes, PREFIX_LENGTH);
    return bytes;
  }

  #withId({ schema }: Target<T>, indexes: Uint8Array, payload: Uint8Array, headers: HeadersToWrite | undefined): Uint8Array {
    if (this.#isInHeader && headers !== noHeaders) {
      if (headers === undefined) throw new TypeError("idIn: 'header' needs the record's headers: call serialize(topic, value, headers)");
      if (schema.guid === undefined)
        throw new TypeError(
          `idIn: 'header' needs the GUID of schema ${schema.id}, but the registry did not return one; registries before 8.0 have no GUIDs`,
        );
      setHeader(headers, schemaIdHeader(this.#settings.part), guidHeader(schema.guid, indexes));
      return asBuffer(payload);
    }
    const bytes = Buffer.allocUnsafe(PREFIX_LENGTH + indexes.length + payload.length);
    writePrefix(bytes, schema.id);
    bytes.set(indexes, PREFIX_LENGTH);
    bytes.set(payload, PREFIX_LENGTH + indexes.length);
    return bytes;
  }

  #kindOf(topic: string, value: T): string {
    try {
      return this.#own.kindOf(value);
    } catch (error) {
      throw this.#failure(topic, error);
    }
  }

  #target(topic: string, value: T): Promise<Target<T>> {
    const kind = this.#own.kindOf(value);
    return this.#targets.get(keyOf(topic, kind), (before) => this.#load(topic, kind, before));
  }

  async #load(topic: string, kind: string, before: Target<T> | undefined): Promise<Target<T>> {
    const { registry, part, subjectName } = this.#settings;
    const own = await this.#own.schemaFor(kind, topic);
    const subject = await subjectName({ topic, part, recordName: own?.recordName });
    const isOwn = writesOwnSchema(this.#options);
    // Schemas are chosen and compared without values, so their type does not matter.
    const format = this.#format as SchemaFormat<unknown>;
    const options = this.#writesKeys ? { ...this.#options, part: 'key' as const } : this.#options;
    const guard = new EncryptionGuard(registry, subject, format, this.#options);
    const schema = { subject, ...(await chooseSchema(subject, own, format, options, (content) => guard.checkNew(content))) };
    if (before?.schema.id === schema.id && before.schema.subject === schema.subject) return { ...before, schema };
    if (schema.schemaType !== this.#format.schemaType)
      throw new TypeError(`subject ${subject} has the type ${schema.schemaType}, but this serializer writes ${this.#format.schemaType}`);
    const parsed = await parseRegistered(registry, schema);
    await guard.checkChosen(schema, parsed, own?.parsed, isOwn);
    if (isOwn) this.#ownSchemaId = schema.id;
    const isStrict = this.#options.compatibilityStrict ?? true;
    if (!isOwn && own !== undefined && isStrict) checkChosen(own, parsed, schema);
    const lossCheck = isOwn ? undefined : await this.#lossCheck(own, schema, parsed, isStrict);
    const domainRules = selectRules(schema.ruleSet, 'domain', 'WRITE');
    const encodingRules = selectRules(schema.ruleSet, 'encoding', 'WRITE');
    return {
      codec: this.#format.compile(parsed),
      schema,
      subject,
      bytes: schemaBytes(schema, parsed),
      domainRules,
      encodingRules,
      hasRules: domainRules.length + encodingRules.length > 0,
      hasOwnSchema: own !== undefined,
      reads: this.#reads === 'json' ? 'json' : namesIn({ schema: [schema.schema, ...parsed.referenced.values()].join(' ') }),
      checkLoss: lossCheck,
      isDirect: this.#own.encoded === undefined && lossCheck === undefined,
      isEncoded: this.#own.encoded?.fits(parsed) === true && lossCheck === undefined,
    };
  }

  async #lossCheck(
    own: OwnSchema | undefined,
    schema: RegisteredSchema & { readonly subject: string },
    parsed: AnySchema,
    isStrict: boolean,
  ): Promise<Target<T>['checkLoss']> {
    const { registry, warn } = this.#settings;
    const { fieldsOf } = this.#format;
    const needsHistory = isStrict && own !== undefined && fieldsOf !== undefined;
    return this.#format.lossCheck?.(parsed, own?.parsed, {
      isStrict,
      earlierFields: needsHistory ? await earlierFields(registry, own, schema, parsed, fieldsOf) : new Set(),
      warn: (code, loss, once) => warn(code, `schema ${schema.id} of subject ${schema.subject}: ${loss}`, once),
    });
  }

  #failure(topic: string, error: unknown): SerdeError {
    if (error instanceof SerdeError) return error;
    const isBadRecord = error instanceof ValueError || isRejectedByRule(error);
    return new SerdeError(reasonOf(error), messageOf(error), { topic, part: this.#settings.part, isBadRecord }, error);
  }
}

/** The value is valid for the application's schema, so the error blames the schema. A caller that skips bad records must not skip it. */
function checkLoss<T>({ checkLoss: check, schema, subject }: Target<T>, value: T): void {
  try {
    check?.(value);
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new TypeError(
      `schema ${schema.id} of subject ${subject} cannot hold the value: ${error.message}. Register the serializer's schema and write with that version; a running serializer finds a new version after latestTtlMs. To drop fields on purpose, set compatibilityStrict: false (in Connect, latest.compatibility.strict or id.compatibility.strict)`,
      { cause: error },
    );
  }
}

/** The record is valid, so a caller that skips bad records must not skip it. */
function outdated<T>({ schema, subject }: Target<T>, origin: Origin<T>): TypeError {
  return new TypeError(
    `the record has schema ${origin.target.id} of subject ${origin.subject}, and useLatestVersion would store it with schema ${schema.id}, which can lack fields. Register the record's schema in subject ${subject} if it is missing there, and restart the process`,
  );
}

/** A condition that is false keeps its own message. */
function mayBeWrongValue(error: RuleError, rules: readonly Rule[]): boolean {
  return error.cause instanceof ValueError || rules.some(({ name, kind }) => name === error.rule && kind !== 'CONDITION');
}

function keyOf(topic: string, kind: string): string {
  return kind === '' ? topic : `${topic}\n${kind}`;
}

function reasonOf(error: unknown): SerdeErrorReason {
  if (error instanceof ValueError) return 'VALUE';
  if (error instanceof RegistryError) return 'REGISTRY';
  return error instanceof RuleError ? 'RULE' : 'SCHEMA';
}
