/**
 * Checks records against their schemas for a broker. The check never waits: if a schema is not known yet, it returns `later` and fetches
 * the schema in the background. Runs no rules of schemas, only the data checks of @millrace/schema, which take linear time.
 */
import { nodeClock, type Clock } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { dataCheck, parseSchema, type AnySchema, type DataCheck } from '@millrace/schema';
import type { Part } from '@millrace/serialization';
import { BoundedMap } from '../bounded-map.js';
import { fetchReferences, schemaBytes } from '../references.js';
import type { RegisteredSchema, SchemaRegistry } from '../registry/registry-api.js';
import { RegistryError } from '../registry/registry-error.js';
import { contentOf } from '../registry/schema-content.js';
import { messageOf } from '../serde-error.js';
import { recordNameStrategy, topicNameStrategy, topicRecordNameStrategy, type SubjectNameStrategy } from '../subject-name.js';
import { emitWarning, skippedPatternText } from '../warnings.js';
import { GUID_LENGTH, PREFIX_LENGTH, readGuid, readId, readIndexes, schemaIdHeader } from '../wire/schema-id.js';

export interface SchemaValidatorOptions {
  readonly registry: SchemaRegistry;
  /** Maximum number of schemas to keep. Default: 1000. */
  readonly cacheSize?: number;
  /** How long to remember that the registry does not have a schema (default: 10 s), and how long to wait after a failed request (1 s). */
  readonly refusalTtlMs?: number;
  readonly retryMs?: number;
  readonly clock?: Clock;
  /** Called for a constraint that is not checked, and while requests to the registry fail. Default: `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
}

interface Known {
  /** The reason to reject every record with this schema; undefined if the data must be checked. */
  readonly refusal: string | undefined;
  /** Checks by the message indexes in the header; '' if the indexes are in front of the data. */
  readonly schema: AnySchema | undefined;
  readonly checks: Map<string, DataCheck>;
  readonly goodUntilMs: number;
  readonly bytes: number;
}

/** The schema that a record names, and the start of its data. */
interface Named {
  readonly id: number | string;
  readonly start: number;
  /** The indexes in the header; undefined if they are in front of the data. */
  readonly messageIndexes: readonly number[] | undefined;
}

const strategies: Readonly<Record<string, SubjectNameStrategy>> = {
  TopicNameStrategy: topicNameStrategy,
  RecordNameStrategy: recordNameStrategy,
  TopicRecordNameStrategy: topicRecordNameStrategy,
};

export class SchemaValidator {
  readonly #options: Required<Omit<SchemaValidatorOptions, 'registry'>> & { readonly registry: SchemaRegistry };
  readonly #known: BoundedMap<string, Known>;
  readonly #pending = new Set<string>();
  readonly #notBeforeMs: BoundedMap<string, number>;
  readonly #warnings: WarningLimit;

  constructor(options: SchemaValidatorOptions) {
    this.#options = { cacheSize: 1_000, refusalTtlMs: 10_000, retryMs: 1_000, clock: nodeClock(), onWarning: emitWarning, ...options };
    this.#known = new BoundedMap(this.#options.cacheSize);
    this.#notBeforeMs = new BoundedMap(this.#options.cacheSize);
    this.#warnings = new WarningLimit(this.#options.clock);
  }

  /** The broker's `RecordValidator`. Returns null for a valid record, and `later` while the schema is being fetched. */
  check(
    topic: string,
    part: Part,
    bytes: Uint8Array,
    headers: readonly { readonly key: string; readonly value: Uint8Array | null }[],
    strategy?: string,
  ): { readonly problem: string } | 'later' | null {
    const named = namedSchema(part, bytes, headers);
    if (typeof named === 'string') return { problem: `the ${part} ${named}` };
    const key = `${named.id} ${part} ${strategy ?? ''} ${topic}`;
    const known = this.#known.get(key);
    if (known === undefined || this.#options.clock.monotonic() >= known.goodUntilMs) {
      this.#fetch(key, named.id, topic, part, strategy);
      return 'later';
    }
    if (known.refusal !== undefined || known.schema === undefined)
      return { problem: `the ${part} is rejected: ${known.refusal ?? 'it has no schema'}` };
    return this.#checkData(known.schema, known.checks, part, bytes.subarray(named.start), named);
  }

  #checkData(
    schema: AnySchema,
    checks: Map<string, DataCheck>,
    part: Part,
    data: Uint8Array,
    { id, messageIndexes }: Named,
  ): { readonly problem: string } | null {
    const key = schema.schemaType === 'PROTOBUF' ? (messageIndexes?.join() ?? '') : '';
    let check = checks.get(key);
    if (check === undefined) {
      try {
        const onSkippedPattern = (pattern: string): void => this.#options.onWarning(`schema ${id}: ${skippedPatternText(pattern)}`);
        check = dataCheck(schema, schema.schemaType === 'PROTOBUF' ? { messageIndexes } : { onSkippedPattern });
      } catch (error) {
        return { problem: `the ${part} cannot be checked against schema ${id}: ${messageOf(error)}` };
      }
      if (checks.size >= MAX_MESSAGES) checks.clear();
      checks.set(key, check);
    }
    const problem = check(data);
    return problem === undefined ? null : { problem: `the ${part} does not match schema ${id}: ${problem.detail} at ${problem.place}` };
  }

  /** Sends one request at a time for each schema, and waits after a failed one. */
  #fetch(key: string, id: number | string, topic: string, part: Part, strategy: string | undefined): void {
    const { clock, retryMs, cacheSize } = this.#options;
    if (this.#pending.has(key) || this.#pending.size >= cacheSize || clock.monotonic() < (this.#notBeforeMs.get(key) ?? 0)) return;
    this.#pending.add(key);
    this.#load(id, topic, part, strategy)
      .then(
        (known) => this.#known.set(key, known, known.bytes),
        (error: unknown) => {
          this.#notBeforeMs.set(key, clock.monotonic() + retryMs);
          this.#warnOfFailure(id, topic, error);
        },
      )
      .finally(() => this.#pending.delete(key))
      .catch(() => {});
  }

  /** Producers see only a timeout, so nothing else shows a wrong password or an untrusted certificate. */
  #warnOfFailure(id: number | string, topic: string, error: unknown): void {
    if (!this.#warnings.allows()) return;
    this.#options.onWarning(`cannot validate records of topic ${topic} with schema ${id}, so producers retry: ${messageOf(error)}`);
  }

  async #load(id: number | string, topic: string, part: Part, strategy: string | undefined): Promise<Known> {
    const { registry, clock, refusalTtlMs } = this.#options;
    const refuse = (refusal: string): Known => ({
      refusal,
      schema: undefined,
      checks: new Map(),
      goodUntilMs: clock.monotonic() + refusalTtlMs,
      bytes: refusal.length,
    });
    let registered: RegisteredSchema;
    try {
      const known = await subjectOf(strategy, topic, part, undefined).catch(() => undefined);
      registered = typeof id === 'number' ? await registry.schemaById(id, known) : await registry.schemaByGuid(id, known);
    } catch (error) {
      if (error instanceof RegistryError && error.isNotFound) return refuse(`the registry has no schema ${id}`);
      throw error;
    }
    const resolve = await fetchReferences(registry, registered);
    let subject: string;
    let schema: AnySchema;
    try {
      schema = parseSchema(registered.schemaType, { schema: registered.schema, references: registered.references, resolve });
      subject = await subjectOf(strategy, topic, part, schema.name);
    } catch (error) {
      return refuse(`schema ${id} cannot be used: ${messageOf(error)}`);
    }
    try {
      await registry.lookup(subject, contentOf(registered));
    } catch (error) {
      if (error instanceof RegistryError && error.isNotFound) return refuse(`schema ${id} is not registered under subject ${subject}`);
      throw error;
    }
    return { refusal: undefined, schema, checks: new Map(), goodUntilMs: Infinity, bytes: schemaBytes(registered, schema) };
  }
}

/** Limit for the message types of one schema that checks are kept for. */
const MAX_MESSAGES = 1_000;

/** Confluent's setting contains the full name of a Java class. */
async function subjectOf(strategy: string | undefined, topic: string, part: Part, recordName: string | undefined): Promise<string> {
  const name = (strategy ?? 'TopicNameStrategy').replace(/^.*\./, '');
  const known = Object.hasOwn(strategies, name) ? strategies[name] : undefined;
  if (known === undefined) throw new TypeError(`unknown subject name strategy ${name}`);
  return known({ topic, part, recordName });
}

function namedSchema(
  part: Part,
  bytes: Uint8Array,
  headers: readonly { readonly key: string; readonly value: Uint8Array | null }[],
): Named | string {
  const name = schemaIdHeader(part);
  const header = headers.findLast(({ key }) => key === name)?.value;
  if (header !== undefined && header !== null) {
    if (header[0] !== 1 || header.length < GUID_LENGTH) return `has a header ${name} without a GUID`;
    return { id: readGuid(header), start: 0, messageIndexes: header.length > GUID_LENGTH ? indexesOf(header) : undefined };
  }
  if (bytes[0] !== 0 || bytes.length < PREFIX_LENGTH) return 'does not begin with a schema ID';
  return { id: readId(bytes), start: PREFIX_LENGTH, messageIndexes: undefined };
}

function indexesOf(header: Uint8Array): readonly number[] | undefined {
  try {
    return readIndexes(header, GUID_LENGTH).indexes;
  } catch {
    return undefined;
  }
}
