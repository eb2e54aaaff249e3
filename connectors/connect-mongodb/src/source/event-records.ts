/** Turns a change event into the record that the Java connector makes of it. */
import {
  type Config,
  ConfigError,
  DataError,
  type SchemaAndValue,
  schemaOf,
  type SourcePosition,
  type SourceRecord,
} from '@millrace/connect';
import { bytesOf, readBson } from '../bson/read-bson.js';
import { Transcoder } from '../bson/transcode.js';
import { documentOf, valueAt, type Document } from '../bson/values.js';
import { jsonOf, type JsonFormat } from '../bson/write-json.js';
import { classIn, inOption } from '../option-values.js';
import { toleranceOf, type Tolerance } from '../tolerance.js';
import { defaultKeySchema, defaultValueSchema, readAvroSchema } from './avro-schema.js';
import { dataOf } from './data-of.js';
import { inferSchema } from './infer-schema.js';
import type { SourceOptions } from './options.js';
import { partitionOf } from './position.js';
import { topicMapper, type TopicOf } from './topics.js';

type Output = (document: Document) => SchemaAndValue;

const textSchema = schemaOf('string');
const bytesSchema = schemaOf('bytes');
const nothing: SchemaAndValue = { schema: null, value: null };
const plainNamespace = /^\{"db": "([^"\\]*)", "coll": "([^"\\]*)"\}$/;
const formats: Readonly<Record<string, JsonFormat>> = {
  DefaultJson: 'DefaultJson',
  ExtendedJson: 'ExtendedJson',
  SimplifiedJson: 'SimplifiedJson',
};

export class EventRecords {
  readonly partition: SourcePosition;
  readonly #options: SourceOptions;
  readonly #tolerance: Tolerance;
  readonly #topicOf: TopicOf;
  readonly #key: Output;
  readonly #value: Output;
  readonly #keyHasSchema: boolean;
  readonly #keepsBytes: boolean;
  readonly #onSkipped: (reason: string) => void;
  /** Null unless keys and values are JSON, and keys are those of the documents. */
  readonly #transcoder: Transcoder | null;
  #last: { readonly ns: string; readonly topic: string } | null = null;

  /** @throws ConfigError */
  constructor(options: SourceOptions, config: Config, onSkipped: (reason: string) => void) {
    this.partition = partitionOf(options);
    this.#options = options;
    this.#tolerance = toleranceOf(config);
    this.#topicOf = topicMapper(options);
    this.#key = outputOf(options, 'key');
    this.#value = outputOf(options, 'value');
    this.#keyHasSchema = options['output.format.key'].toLowerCase() === 'schema';
    this.#keepsBytes = /bson/i.test(options['output.format.key'] + options['output.format.value']);
    this.#onSkipped = onSkipped;
    const isJson = [options['output.format.key'], options['output.format.value']].every((kind) => kind.toLowerCase() === 'json');
    this.#transcoder = isJson && options['change.stream.document.key.as.key'] ? new Transcoder(formatOf(options)) : null;
  }

  /** An event that is not published still advances the offset. @throws DataError */
  recordOf(bytes: Uint8Array, offset: SourcePosition): SourceRecord {
    const transcoded = this.#transcode(bytes, offset);
    if (transcoded !== null) return transcoded;
    const event = readBson(bytes, this.#keepsBytes);
    const value = this.#valueOf(event);
    if (value === undefined) return this.offsetOnly(offset);
    const key = this.#keyOf(event);
    const [database, collection] = [valueAt(event, 'ns.db'), valueAt(event, 'ns.coll')];
    if (typeof database !== 'string') {
      // Such as `invalidate`, which belongs to no collection.
      if (!event.has('documentKey') && !event.has('fullDocument') && !event.has('updateDescription')) return this.offsetOnly(offset);
      throw new ConfigError('pipeline: an event has lost its field ns, which selects the topic. Keep that field');
    }
    const topic = this.#topicOf(database, typeof collection === 'string' ? collection : '');
    try {
      return this.#record(topic, this.#key(key), value === null ? nothing : this.#value(value), offset);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      return this.#refuse(`An event for the topic ${topic} cannot be converted: ${error.message}`, key, value, offset);
    }
  }

  offsetOnly(sourceOffset: SourcePosition): SourceRecord {
    return { topic: '', sourcePartition: this.partition, sourceOffset, isOffsetOnly: true };
  }

  heartbeat(offset: SourcePosition): SourceRecord {
    const value = { schema: { ...bytesSchema, isOptional: true }, value: null };
    return this.#record(this.#options['heartbeat.topic.name'], { schema: textSchema, value: offset['_id']! }, value, {
      ...offset,
      HEARTBEAT: 'true',
    });
  }

  /** The fast way for an ordinary change of a document. Returns null for all other events. */
  #transcode(bytes: Uint8Array, offset: SourcePosition): SourceRecord | null {
    const event = this.#transcoder;
    if (event === null || !event.read(bytes)) return null;
    const [ns, key] = [event.field('ns'), event.field('documentKey')];
    const value = this.#options['publish.full.document.only'] ? event.field('fullDocument') : event.text;
    if (ns === null || key === null || value === null) return null;
    if (ns !== this.#last?.ns) {
      const [, database, collection] = plainNamespace.exec(ns) ?? [];
      if (database === undefined) return null;
      this.#last = { ns, topic: this.#topicOf(database, collection!) };
    }
    return this.#record(this.#last.topic, { schema: textSchema, value: key }, { schema: textSchema, value }, offset);
  }

  /** Returns null for a tombstone, and undefined for no record. */
  #valueOf(event: Document): Document | null | undefined {
    if (!this.#options['publish.full.document.only']) return event;
    const document = event.get('fullDocument');
    if (document instanceof Map) return document;
    const isDelete = document === undefined && (event.get('operationType') ?? 'delete') === 'delete';
    return isDelete && this.#options['publish.full.document.only.tombstone.on.delete'] ? null : undefined;
  }

  #keyOf(event: Document): Document {
    if (this.#keyHasSchema) return event;
    const key = event.get('documentKey');
    return key instanceof Map && this.#options['change.stream.document.key.as.key'] ? key : documentOf({ _id: event.get('_id') ?? null });
  }

  #refuse(reason: string, key: Document, value: Document | null, offset: SourcePosition): SourceRecord {
    if (!this.#tolerance.isTolerant) throw new DataError(`${reason}. Change the schema, or set mongo.errors.tolerance=all`);
    if (this.#tolerance.logs) this.#onSkipped(reason);
    const topic = this.#options['mongo.errors.deadletterqueue.topic.name'] ?? this.#options['errors.deadletterqueue.topic.name'];
    return topic === ''
      ? this.offsetOnly(offset)
      : this.#record(topic, asText(key, 'ExtendedJson'), asText(value ?? new Map(), 'ExtendedJson'), offset);
  }

  #record(topic: string, key: SchemaAndValue, value: SchemaAndValue, sourceOffset: SourcePosition): SourceRecord {
    return {
      topic,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      sourcePartition: this.partition,
      sourceOffset,
    };
  }
}

function formatOf(options: SourceOptions): JsonFormat {
  return classIn('output.json.formatter', options['output.json.formatter'], 'source.json.formatter', formats);
}

function outputOf(options: SourceOptions, part: 'key' | 'value'): Output {
  const format = formatOf(options);
  const kind = options[`output.format.${part}`].toLowerCase();
  const given = options[`output.schema.${part}`];
  const isInferred = part === 'value' && options['output.schema.infer.value'];
  // A schema selects fields, so ignoring it would publish the others.
  if (given !== null && (kind !== 'schema' || isInferred))
    throw new ConfigError(
      `output.schema.${part} needs output.format.${part}=schema${isInferred ? ' and output.schema.infer.value=false' : ''}`,
    );
  if (kind === 'json') return (document) => asText(document, format);
  if (kind === 'bson') return (document) => ({ schema: bytesSchema, value: bytesOf(document) });
  if (part === 'value' && given === null && !isInferred && options['publish.full.document.only'])
    throw new ConfigError(
      'output.format.value=schema with publish.full.document.only needs output.schema.value or output.schema.infer.value=true',
    );
  const standard = part === 'key' ? defaultKeySchema : defaultValueSchema;
  const fixed = given === null ? standard : inOption(`output.schema.${part}`, () => readAvroSchema(given));
  return (document) => {
    const schema = isInferred ? inferSchema(document) : fixed;
    return { schema, value: dataOf(schema, document, format, part) };
  };
}

function asText(document: Document, format: JsonFormat): SchemaAndValue {
  return { schema: textSchema, value: jsonOf(document, format) };
}
