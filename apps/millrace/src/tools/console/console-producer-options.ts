/** The flags of `kafka-console-producer`. */
import { Command, Option } from 'commander';
import { clusterAddress, type ClusterAddress } from '../../cli/cluster.js';
import {
  clientProperties,
  looseKeyValues,
  newerOf,
  olderName,
  olderRepeated,
  parseFlags,
  propertiesFile,
  repeated,
  toolCommand,
  wholeNumber,
  withBootstrap,
  type CommonOptions,
} from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { chosenRegistry, defaultRegistry } from '../../cli/profiles.js';
import { registryAccess, type RegistryAccess } from './registry-access.js';
import { evidentSchemaType, readSchemaText } from '../schema/schema-type.js';
import { ToolError } from '../../cli/tool.js';
import { readerSettings, type ReaderSettings } from './line-reader.js';
import type { RecordToSend } from './ports.js';
import { plainSerializers } from './serializers.js';

export interface ConsoleProducerOptions {
  /** The reader property `topic` wins over the flag. */
  topic: string;
  /** Waits for each record before sending the next. */
  sync: boolean;
  reader: ReaderSettings;
  /** Each line is a record as `console-consumer --json` prints it. */
  json: boolean;
  /** The input is an Avro container file instead of lines. */
  isContainer: boolean;
  keyFormat: string | undefined;
  valueFormat: string | undefined;
  /** Null: without a schema. */
  keySchema: SchemaFlags | null;
  valueSchema: SchemaFlags | null;
  registry: RegistryAccess;
  /** Whether the user has named a registry, or the records use the default one. */
  hasRegistry?: boolean;
  /** The settings of the producer. */
  properties: Record<string, string>;
  address: ClusterAddress;
  /** The key of all records. */
  key?: string | undefined;
  /** They follow the headers that a record has in the input. */
  headers?: RecordToSend['headers'];
  /** The partition of all records. */
  partition?: number | undefined;
  /** Sends one record without a value, instead of the input. */
  isTombstone?: boolean;
  /** Prints the partition and offset of each record. */
  confirms?: boolean;
  /** Warns if the topic does not exist, because the first record may create it. */
  requiresTopic?: boolean;
}

export type SchemaFormat = 'avro' | 'json' | 'protobuf';

/** The schema that keys or values are written with. */
export interface SchemaFlags {
  /** Null: as the registered schema says, or Avro for a new one. */
  format: SchemaFormat | null;
  text: string | undefined;
  /** Where the text comes from. */
  file: string | undefined;
  id: number | undefined;
  /** As JSON. */
  references: string | undefined;
  autoRegister: boolean;
  /** Undefined accepts both forms. */
  logicalTypes: 'avro' | 'text' | undefined;
  hasConfluentReader: boolean;
}

const plainFormats = ['string', ...Object.keys(plainSerializers)];
const formats = ['avro', 'json', 'protobuf', ...plainFormats];

export interface ProducerFlags extends CommonOptions {
  schemaRegistry?: string;
  keyFormat?: string;
  valueFormat?: string;
  logicalTypes?: 'avro' | 'text';
  keySchema?: string;
  valueSchema?: string;
  topic?: string;
  sync?: true;
  avroContainer?: true;
  compressionCodec?: string | true;
  batchSize?: number;
  messageSendMaxRetries?: number;
  retryBackoffMs?: number;
  timeout?: number;
  requestRequiredAcks?: string;
  requestTimeoutMs?: number;
  metadataExpiryMs?: number;
  maxBlockMs?: number;
  maxMemoryBytes?: number;
  maxPartitionMemoryBytes?: number;
  socketBufferSize?: number;
  lineReader?: string;
  readerProperty?: string[];
  property?: string[];
  readerConfig?: string;
  commandProperty?: string[];
  producerProperty?: string[];
  'producer.config'?: string;
}

export function producerCommand(io: ToolIo): Command {
  return withBootstrap(toolCommand('Send each line of standard input to a topic.', io))
    .option('--topic <name>', 'the topic')
    .option('--sync', 'wait for each record before sending the next')
    .option('--compression-codec [codec]', 'none, gzip, snappy, lz4 or zstd (default without a value: gzip)')
    .option('--batch-size <bytes>', 'the maximum size of a batch', wholeNumber)
    .option('--message-send-max-retries <count>', 'the maximum number of retries', wholeNumber)
    .option('--retry-backoff-ms <ms>', 'the backoff before a retry', wholeNumber)
    .option('--timeout <ms>', 'how long a batch waits for more records (linger.ms)', wholeNumber)
    .option('--request-required-acks <acks>', '0, 1, or all (-1)')
    .option('--request-timeout-ms <ms>', 'how long to wait for a response', wholeNumber)
    .option('--metadata-expiry-ms <ms>', 'the maximum age of cluster metadata', wholeNumber)
    .option('--max-block-ms <ms>', 'how long sending may wait for memory or metadata', wholeNumber)
    .option('--max-memory-bytes <bytes>', 'the size of the buffer for unsent records (buffer.memory)', wholeNumber)
    .option('--max-partition-memory-bytes <bytes>', 'deprecated: use --batch-size', wholeNumber)
    .option('--socket-buffer-size <bytes>', 'has no effect: the operating system chooses the size', wholeNumber)
    .option('--schema-registry <url,…>', 'serialize values with a schema from this registry')
    .addOption(new Option('--key-format <format>', 'the format of the keys').choices(formats))
    .addOption(new Option('--value-format <format>', 'the format of the values').choices(formats))
    .option('--key-schema <file>', 'the schema of the keys (default: the latest version of the subject)')
    .option('--value-schema <file>', 'the schema of the values (default: the latest version of the subject)')
    .addOption(
      new Option(
        '--logical-types <form>',
        'read strings for Avro decimals as bytes, or as text such as "12.30" (default: either, unless ambiguous)',
      ).choices(['avro', 'text']),
    )
    .option('--json', 'read each line as a record in JSON, as console-consumer --json prints it')
    .addOption(
      new Option('--avro-container', 'read an Avro container file (.avro) from standard input, and register its schema').conflicts([
        'json',
        'keyFormat',
        'keySchema',
        'valueSchema',
        'lineReader',
        'logicalTypes',
      ]),
    )
    .option('--line-reader <class>', "the class that reads lines: Kafka's LineMessageReader or one of Confluent's")
    .addOption(
      repeated(
        '--reader-property <key=value>',
        'parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, ignore.error, null.marker',
      ),
    )
    .addOption(olderRepeated('--property <key=value>', '--reader-property'))
    .option('--reader-config <file>', 'a properties file with reader properties')
    .addOption(repeated('--command-property <key=value>', 'a setting of the producer'))
    .addOption(olderRepeated('--producer-property <key=value>', '--command-property'))
    .addOption(olderName('--producer.config <file>', '--command-config'));
}

export function consoleProducerOptions(args: readonly string[], io: ToolIo): ConsoleProducerOptions {
  return producerOptionsOf(parseFlags<ProducerFlags>(producerCommand(io), args), io, 1000);
}

/** @param lingerMs the default of `linger.ms` */
export function producerOptionsOf(flags: ProducerFlags, io: ToolIo, lingerMs: number): ConsoleProducerOptions {
  if (flags.topic === undefined) throw new ToolError('Missing required argument "[topic]"');
  const schemaType = flags.avroContainer ? 'avro' : schemaTypeOf(flags.lineReader);
  if (flags.maxPartitionMemoryBytes !== undefined)
    io.err('Option --max-partition-memory-bytes is deprecated and will be removed in a future version. Use --batch-size instead.');
  const readerFlags = newerOf(
    io,
    { flag: '--property', value: flags.property },
    { flag: '--reader-property', value: flags.readerProperty },
  );
  const readerProperties = { ...propertiesFile(io, flags.readerConfig), ...looseKeyValues(readerFlags) };
  const reader = readerSettings(readerProperties, io);
  if (flags.json === true && (reader.parseKey || reader.parseHeaders || reader.nullMarker !== null))
    throw new ToolError('--json reads keys, headers and null from the JSON: leave out parse.key, parse.headers and null.marker');
  if (flags.avroContainer) {
    const ofLines = Object.keys(readerProperties).find((name) => /^(?:parse|key|value|headers|null)\./.test(name));
    if (ofLines !== undefined || (flags.valueFormat ?? 'avro') !== 'avro')
      throw new ToolError(`--avro-container sends values with the schema of the file: leave out ${ofLines ?? '--value-format'}`);
  }
  return {
    isContainer: flags.avroContainer === true,
    topic: readerProperties['topic'] ?? flags.topic,
    sync: flags.sync === true,
    reader,
    json: flags.json === true,
    keyFormat: flags.keyFormat,
    valueFormat: flags.valueFormat,
    ...registryFlags(flags, readerProperties, schemaType, io),
    ...producerProperties(flags, io, lingerMs),
  };
}

/** Confluent's readers, by the end of their class names. */
const confluentReaders: Readonly<Record<string, SchemaFormat>> = {
  AvroMessageReader: 'avro',
  JsonSchemaMessageReader: 'json',
  ProtobufMessageReader: 'protobuf',
};

/** Null for Kafka's reader of text. */
function schemaTypeOf(className: string | undefined): SchemaFormat | null {
  const name = className?.slice(className.lastIndexOf('.') + 1) ?? 'LineMessageReader';
  if (name.endsWith('LineMessageReader')) return null;
  const format = Object.hasOwn(confluentReaders, name) ? confluentReaders[name] : undefined;
  if (format === undefined)
    throw new ToolError(`--line-reader ${className}: expected LineMessageReader, ${Object.keys(confluentReaders).join(', ')}`);
  return format;
}

/** Keys are text unless a format or schema is given for them. */
function registryFlags(
  flags: ProducerFlags,
  properties: Readonly<Record<string, string>>,
  ofReader: SchemaFormat | null,
  io: ToolIo,
): Pick<ConsoleProducerOptions, 'registry' | 'hasRegistry' | 'keySchema' | 'valueSchema'> {
  const url = flags.schemaRegistry ?? properties['schema.registry.url'];
  const schemaOf = (part: 'key' | 'value', format: string | undefined, path: string | undefined): SchemaFlags | null => {
    const file = path ?? properties[`${part}.schema.file`];
    const text = file === undefined ? properties[`${part}.schema`] : readSchemaText(io, file);
    const id = properties[`${part}.schema.id`];
    const isAsked = text !== undefined || id !== undefined || (part === 'value' && (url !== undefined || ofReader !== null));
    if (plainFormats.includes(format ?? '') || (format === undefined && !isAsked)) return null;
    const evident = text === undefined ? undefined : (evidentSchemaType(file, text)?.toLowerCase() as SchemaFormat | undefined);
    return {
      format: (format as SchemaFormat | undefined) ?? ofReader ?? evident ?? null,
      text,
      file,
      id: id === undefined ? undefined : Number(id),
      references: properties[`${part}.refs`],
      autoRegister: properties['auto.register'] !== 'false',
      logicalTypes: flags.logicalTypes,
      hasConfluentReader: ofReader !== null,
    };
  };
  const keySchema = schemaOf('key', flags.keyFormat, flags.keySchema);
  const valueSchema = schemaOf('value', flags.valueFormat, flags.valueSchema);
  const needsRegistry = keySchema !== null || valueSchema !== null;
  const named = chosenRegistry(flags, url ?? io.environment['SCHEMA_REGISTRY_URL']);
  const urls = named ?? defaultRegistry(needsRegistry ? flags : {});
  return {
    keySchema,
    valueSchema,
    hasRegistry: needsRegistry || Boolean(named),
    registry: registryAccess(urls, properties, io),
  };
}

/** Flags win over properties, and those over the tool's defaults. */
function producerProperties(flags: ProducerFlags, io: ToolIo, lingerMs: number): Pick<ConsoleProducerOptions, 'properties' | 'address'> {
  const given = clientProperties(
    flags,
    {
      configFlag: '--producer.config',
      config: flags['producer.config'],
      propertyFlag: '--producer-property',
      property: flags.producerProperty,
    },
    io,
  );
  const codec = flags.compressionCodec === true ? 'gzip' : flags.compressionCodec;
  if (codec !== undefined && !['none', 'gzip', 'snappy', 'lz4', 'zstd'].includes(codec))
    throw new ToolError(`--compression-codec ${codec} is not one of none, gzip, snappy, lz4, zstd`);
  const address = clusterAddress(flags, given, io);
  const properties: Record<string, string> = {
    'client.id': 'console-producer',
    'linger.ms': String(lingerMs),
    ...given,
    'bootstrap.servers': address.servers,
  };
  const set = (name: string, flag: string | number | undefined, standard?: string): void => {
    if (flag !== undefined) properties[name] = String(flag);
    else if (standard !== undefined) properties[name] ??= standard;
  };
  set('compression.type', codec);
  set('linger.ms', flags.timeout);
  set('acks', flags.requestRequiredAcks);
  set('retries', flags.messageSendMaxRetries, '3');
  set('retry.backoff.ms', flags.retryBackoffMs, '100');
  set('request.timeout.ms', flags.requestTimeoutMs, '1500');
  set('metadata.max.age.ms', flags.metadataExpiryMs);
  set('max.block.ms', flags.maxBlockMs);
  set('buffer.memory', flags.maxMemoryBytes);
  set('batch.size', flags.batchSize ?? flags.maxPartitionMemoryBytes);
  set('send.buffer.bytes', flags.socketBufferSize);
  return { properties, address };
}
