/** Options that the serializers and deserializers of all formats share. */
import { valueText, type OptionNames } from '@millrace/config/options';
import { nodeClock, nodeTimers, type Clock, type Timers } from '@millrace/platform';
import type { SchemaReference, Metadata, RuleSet } from '@millrace/schema';
import type { Part } from '@millrace/serialization';
import type { SchemaRegistry } from './registry/registry-api.js';
import type { RuleOptions } from './rules/rule-context.js';
import { RuleRunner } from './rules/rule-runner.js';
import { topicNameStrategy, type SubjectNameStrategy } from './subject-name.js';
import { warnTo, type Warn } from './warnings.js';

export interface SerdeOptions {
  /** The `SchemaRegistryClient` that has the schemas. Required. */
  registry: SchemaRegistry;
  /** Whether it handles a record's `'key'` or `'value'`. Default: `'value'`. */
  part?: Part;
  /**
   * The subject name strategy, such as `recordNameStrategy` or your own function. Default: `topicNameStrategy`, which gives
   * `<topic>-<part>`.
   */
  subjectName?: SubjectNameStrategy;
  /** Additional `{ executors, actions }` for the rules of schemas, such as `fieldEncryption()`. Default: none. */
  rules?: RuleOptions;
  /** The maximum number of cached schemas, and of cached topics. Default: 1000. */
  cacheSize?: number;
  /** Gets warnings, such as for an unchecked constraint or a failed refresh. Default: `process.emitWarning`. */
  onWarning?: (message: string) => void;
  /** Replaces the clock, for tests. Default: none. */
  clock?: Clock;
  /** Replaces the timers, for tests. Default: none. */
  timers?: Timers;
}

/** Determines the registered schema that a serializer writes with. The first option that is set wins, as in Confluent's serializers. */
export interface SchemaChoiceOptions {
  /**
   * Registers the serializer's schema. True also registers a new encoding of keys, which moves them to other partitions. Default: it is
   * registered unless `useSchemaId`, `useLatestWithMetadata` or `useLatestVersion` is set, but for keys only as a subject's first version.
   */
  autoRegister?: boolean;
  /** Writes with the registered schema that has this ID. Default: none. */
  useSchemaId?: number;
  /** Writes with the latest version that has these metadata properties. Default: none. */
  useLatestWithMetadata?: Readonly<Record<string, string>>;
  /** Writes with the subject's latest version. Default: false. */
  useLatestVersion?: boolean;
  /** Checks that the registry's schema can read data of the serializer's schema, and drops no field that it never had. Default: true. */
  compatibilityStrict?: boolean;
  /** Lets the registry normalize schemas, so that different spellings count as the same schema. Default: false. */
  normalize?: boolean;
}

/** Registered together with the schema's text. */
export interface SchemaContract {
  /** The schemas of other subjects that `schema` uses, as `{ name, subject, version }`. Default: none. */
  references?: readonly SchemaReference[];
  /** The tags and properties that are registered with the schema. Default: none. */
  metadata?: Metadata;
  /** The rules that are registered with the schema. Default: none. */
  ruleSet?: RuleSet;
}

export interface SerializerOptions extends SerdeOptions, SchemaChoiceOptions {
  /**
   * `'prefix'` writes the schema ID in front of the data. `'header'` writes its GUID into a header, which needs a registry of 8.0 or later,
   * and the headers as an argument of `serialize`. Default: `'prefix'`.
   */
  idIn?: 'prefix' | 'header';
}

export interface DeserializerOptions extends SerdeOptions {
  /** Converts each value to the subject's latest version, by schema resolution or migration rules. Default: false. */
  useLatestVersion?: boolean;
  /** Converts each value to the latest version that has these metadata properties. Default: none. */
  useLatestWithMetadata?: Readonly<Record<string, string>>;
  /** `'either'` looks for the schema ID in the headers and then in front of the data, and `'prefix'` only there. Default: `'either'`. */
  idIn?: 'either' | 'prefix';
}

const serdeOptionNames: OptionNames<SerdeOptions> = {
  registry: { kafka: 'schema.registry.url' },
  part: {},
  subjectName: { kafka: 'subject.name.strategy' },
  rules: {},
  cacheSize: {},
  onWarning: {},
  clock: {},
  timers: {},
};

export const serializerOptionNames: OptionNames<SerializerOptions & SchemaContract> = {
  ...serdeOptionNames,
  autoRegister: { kafka: 'auto.register.schemas' },
  useSchemaId: {},
  useLatestWithMetadata: {},
  useLatestVersion: {},
  compatibilityStrict: { kafka: 'latest.compatibility.strict' },
  normalize: { kafka: 'normalize.schemas' },
  idIn: {},
  references: {},
  metadata: {},
  ruleSet: {},
};

export const deserializerOptionNames: OptionNames<DeserializerOptions> = {
  ...serdeOptionNames,
  useLatestVersion: {},
  useLatestWithMetadata: {},
  idIn: {},
};

export interface SerdeSettings {
  readonly registry: SchemaRegistry;
  readonly part: Part;
  readonly subjectName: SubjectNameStrategy;
  readonly runner: RuleRunner;
  readonly cacheSize: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly warn: Warn;
}

/** Texts, such as those of environment variables, that would switch an option the other way. */
const misreadTexts = { autoRegister: 'false', compatibilityStrict: 'false', validate: 'false', useLatestVersion: 'true' };

export function serdeSettings(options: SerdeOptions): SerdeSettings {
  for (const [name, text] of Object.entries(misreadTexts))
    if (Reflect.get(options, name) === text) throw new TypeError(`${name}: expected true or false, got the text '${text}'`);
  const { registry, part = 'value', subjectName = topicNameStrategy, rules = {}, cacheSize = 1_000, clock = nodeClock() } = options;
  if (typeof registry !== 'object' || registry === null || typeof registry.schemaById !== 'function')
    throw new TypeError(`registry: expected a SchemaRegistryClient, got ${valueText(registry)}`);
  if (part !== 'key' && part !== 'value') throw new TypeError(`part: expected key or value, got ${JSON.stringify(part)}`);
  if (!Number.isInteger(cacheSize) || cacheSize < 1) throw new TypeError(`cacheSize: expected a whole number >= 1, got ${cacheSize}`);
  return {
    registry,
    part,
    subjectName,
    runner: new RuleRunner(rules),
    cacheSize,
    clock,
    timers: options.timers ?? nodeTimers(),
    warn: warnOf(options),
  };
}

export function warnOf({ onWarning }: Pick<SerdeOptions, 'onWarning'>): Warn {
  if (onWarning !== undefined && typeof onWarning !== 'function')
    throw new TypeError(`onWarning: expected a function, got ${valueText(onWarning)}`);
  return warnTo(onWarning);
}
