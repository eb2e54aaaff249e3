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
  registry: SchemaRegistry;
  /** Default: value. */
  part?: Part;
  /** Default: `<topic>-<part>`. */
  subjectName?: SubjectNameStrategy;
  /** Executors and actions for the rules of schemas. */
  rules?: RuleOptions;
  /** Maximum number of compiled schemas and of topics to keep. Default: 1000 of each. */
  cacheSize?: number;
  /** Called if a constraint is not checked or a refresh fails, for example. Default: `process.emitWarning`. */
  onWarning?: (message: string) => void;
  clock?: Clock;
  timers?: Timers;
}

/** Determines the registered schema that a serializer writes with. The first option that is set wins, as in Confluent's serializers. */
export interface SchemaChoiceOptions {
  /**
   * Register the serializer's schema. By default it is registered unless one of the next three options is set, but for keys only as
   * the first version of a subject, because another schema ID moves them to other partitions. `true` also registers a new encoding of keys.
   */
  autoRegister?: boolean;
  useSchemaId?: number;
  useLatestWithMetadata?: Readonly<Record<string, string>>;
  useLatestVersion?: boolean;
  /** Check that the schema from the registry can read data of the serializer's schema, and drops no field that it never had. Default: true. */
  compatibilityStrict?: boolean;
  /** Let the registry normalize schemas, so that different spellings count as the same schema. */
  normalize?: boolean;
}

/** Registered together with the schema's text. */
export interface SchemaContract {
  references?: readonly SchemaReference[];
  metadata?: Metadata;
  ruleSet?: RuleSet;
}

export interface SerializerOptions extends SerdeOptions, SchemaChoiceOptions {
  /**
   * `prefix` writes the schema ID in front of the data. `header` writes the schema's GUID into a header; this needs a registry of 8.0
   * or later, and the record's headers as an argument of `serialize`. Default: prefix.
   */
  idIn?: 'prefix' | 'header';
}

export interface DeserializerOptions extends SerdeOptions {
  /** Return all values in the form of the latest version, by schema resolution or by migration rules. */
  useLatestVersion?: boolean;
  useLatestWithMetadata?: Readonly<Record<string, string>>;
  /** Where to find the schema ID. `either` checks the headers first, then the front of the data. Default: either. */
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
