/** The converters and transformations of one task. */
import type { ConsumerRecord } from '@millrace/consumer';
import type { ConnectRecord, SinkRecord, SourceRecord } from '../connector.js';
import type { Converter } from '../converters/converter.js';
import { hasLongFraction, replaceLongFractions } from '../data/long-fractions.js';
import type { Data } from '../data/schema.js';
import { ConfigError } from '../errors.js';
import { pluginOf, type Beans } from '../metrics/beans.js';
import { configWithPrefix, type Config } from '../options/option.js';
import type { Plugins } from '../plugins.js';
import type { Transform, TransformServices } from '../transforms/transformation.js';
import type { Progress } from './record-errors.js';
import { enforceRules } from '../options/option-rules.js';

interface Named<Part> {
  readonly name: string;
  readonly part: Part;
}

export interface EncodedRecord {
  readonly topic: string;
  readonly partition: number | null;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number | null;
  readonly headers: readonly (readonly [string, Uint8Array | null])[];
}

export class Conversion {
  readonly #key: Named<Converter>;
  readonly #value: Named<Converter>;
  readonly #header: Named<Converter>;
  readonly #transforms: readonly Named<Transform>[];
  #last: (Pick<ConnectRecord, 'topic' | 'headers'> & { readonly encoded: EncodedRecord['headers'] }) | null = null;

  /** @param worker the settings of the worker, whose converters apply unless the connector has its own. @throws ConfigError */
  constructor(plugins: Plugins, connector: Config, worker: Config, beans: Beans, services: TransformServices = {}) {
    this.#key = converterOf(plugins, connector, worker, 'key', beans, services);
    this.#value = converterOf(plugins, connector, worker, 'value', beans, services);
    this.#header = converterOf(plugins, connector, worker, 'header', beans, services);
    this.#transforms = transformsOf(plugins, connector, beans, services);
  }

  /** Null if a transformation dropped the record. @throws DataError */
  transform(record: ConnectRecord, progress: Progress): ConnectRecord | null {
    let current: ConnectRecord | null = record;
    progress.stage = 'TRANSFORMATION';
    for (const { name, part } of this.#transforms) {
      progress.className = name;
      current = part(current);
      if (current === null) return null;
    }
    return current;
  }

  /** As `transform`, for a record that has a partition and an offset. If its topic changes, it keeps the one that they refer to. */
  transformForSink(record: ConnectRecord, progress: Progress): SinkRecord | null {
    const result = this.transform(record, progress) as SinkRecord | null;
    return result === null || result.topic === record.topic ? result : { ...result, originalTopic: record.topic };
  }

  encode(record: ConnectRecord, progress: Progress): EncodedRecord {
    const { topic, partition, timestamp } = record;
    const headers = this.#encodeHeaders(record, progress);
    const key = at(progress, 'KEY_CONVERTER', this.#key, (converter) => converter.toBytes(record.keySchema, record.key, topic));
    const value = at(progress, 'VALUE_CONVERTER', this.#value, (converter) => converter.toBytes(record.valueSchema, record.value, topic));
    return { topic, partition, key, value, timestamp, headers };
  }

  /** Change data capture gives all its records the same headers. A frozen list of frozen strings is converted only once. */
  #encodeHeaders({ topic, headers }: ConnectRecord, progress: Progress): EncodedRecord['headers'] {
    if (headers.length === 0) return [];
    if (this.#last?.headers === headers && this.#last.topic === topic) return this.#last.encoded;
    const encoded = at(progress, 'HEADER_CONVERTER', this.#header, (converter) =>
      headers.map(({ key, schema, value }) => [key, converter.toBytes(schema, value, topic)] as const),
    );
    if (Object.isFrozen(headers) && headers.every((one) => Object.isFrozen(one) && typeof one.value === 'string'))
      this.#last = { topic, headers, encoded };
    return encoded;
  }

  decode(record: ConsumerRecord, progress: Progress): ConnectRecord {
    const { topic, partition, offset, timestamp } = record;
    const key = at(progress, 'KEY_CONVERTER', this.#key, (converter) => converter.fromBytes(record.key, topic));
    const value = at(progress, 'VALUE_CONVERTER', this.#value, (converter) => converter.fromBytes(record.value, topic));
    const headers = at(progress, 'HEADER_CONVERTER', this.#header, (converter) =>
      record.headers.map((header) => ({ key: header.key, ...converter.fromBytes(header.value, topic) })),
    );
    const decoded: SinkRecord = {
      topic,
      partition,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      timestamp: timestamp < 0 ? null : timestamp,
      headers,
      offset,
      timestampType: record.timestampType,
    };
    return decoded;
  }
}

function at<Part, Result>(progress: Progress, stage: Progress['stage'], { name, part }: Named<Part>, run: (part: Part) => Result): Result {
  progress.stage = stage;
  progress.className = name;
  return run(part);
}

function converterOf(
  plugins: Plugins,
  connector: Config,
  worker: Config,
  side: 'key' | 'value' | 'header',
  beans: Beans,
  { logger }: TransformServices,
): Named<Converter> {
  const setting = `${side}.converter`;
  const owner = connector[setting] === undefined ? worker : connector;
  const className = owner[setting] ?? 'org.apache.kafka.connect.storage.SimpleHeaderConverter';
  const plugin = plugins.converters.find(className.trim());
  if (plugin === null) throw new ConfigError(`${setting}=${className}: there is no such converter`);
  beans.add('connector-task-metrics', pluginOf(`${side}-converter`, plugin));
  const own = { ...configWithPrefix(owner, `${setting}.`), 'converter.type': side };
  enforceRules(plugin, own, `${setting}.`);
  const converter = plugin.create(own);
  const warn = (): void =>
    logger?.warn('a number is rounded to a 64-bit float. JsonConverter and StringConverter keep all digits', {
      connector: connector['name'],
      [setting]: plugin.name,
    });
  return { name: plugin.name, part: plugin.keepsDigits === true ? converter : withDoubles(converter, warn) };
}

/** It warns only once, because a service that sends such a number sends it in most records. */
function withDoubles(converter: Converter, warn: () => void): Converter {
  let hasWarned = false;
  return {
    toBytes(schema, value, topic) {
      if (schema !== null || !hasLongFraction(value)) return converter.toBytes(schema, value, topic);
      if (!hasWarned) warn();
      hasWarned = true;
      return converter.toBytes(null, replaceLongFractions(value, Number) as Data, topic);
    },
    fromBytes: (bytes, topic) => converter.fromBytes(bytes, topic),
  };
}

function transformsOf(plugins: Plugins, config: Config, beans: Beans, { clock, logger }: TransformServices): Named<Transform>[] {
  const aliases = (config['transforms'] ?? '').split(',').map((alias) => alias.trim());
  const takesTruncates = plugins.connectors.find(config['connector.class'] ?? '')?.options['truncate.enabled'] !== undefined;
  return aliases
    .filter((alias) => alias !== '')
    .map((alias) => {
      const prefix = `transforms.${alias}.`;
      const { type = '', predicate, negate, ...own } = configWithPrefix(config, prefix);
      const plugin = plugins.transformations.find(type.trim());
      if (plugin === null) throw new ConfigError(`${prefix}type=${type}: there is no such transformation`);
      beans.add('connector-transform-metrics', pluginOf('transform', plugin), { transform: alias });
      enforceRules(plugin, own, prefix);
      const transform = plugin.create(own, {
        clock,
        takesTruncates,
        logger: logger?.child({ connector: config['name'], transform: alias }),
      });
      if (predicate === undefined) return { name: plugin.name, part: transform };
      const isChosen = predicateOf(plugins, config, predicate.trim(), beans);
      const expected = negate?.trim().toLowerCase() !== 'true';
      return { name: plugin.name, part: (record) => (isChosen(record) === expected ? transform(record) : record) };
    });
}

function predicateOf(plugins: Plugins, config: Config, alias: string, beans: Beans): (record: ConnectRecord) => boolean {
  const { type = '', ...own } = configWithPrefix(config, `predicates.${alias}.`);
  const plugin = plugins.predicates.find(type.trim());
  if (plugin === null) throw new ConfigError(`predicates.${alias}.type=${type}: there is no such predicate`);
  beans.add('connector-predicate-metrics', pluginOf('predicate', plugin), { predicate: alias });
  enforceRules(plugin, own, `predicates.${alias}.`);
  return plugin.create(own);
}

/** Fills in null for what a source has left out. */
export function connectRecordOf(record: Omit<SourceRecord, 'sourcePartition' | 'sourceOffset'>): ConnectRecord {
  return {
    topic: record.topic,
    partition: record.partition ?? null,
    keySchema: record.keySchema ?? null,
    key: record.key ?? null,
    valueSchema: record.valueSchema ?? null,
    value: record.value ?? null,
    timestamp: record.timestamp ?? null,
    headers: record.headers ?? [],
    offset: null,
  };
}
