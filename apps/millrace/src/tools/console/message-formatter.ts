/** How the console consumer prints a record. */
import type { ToolIo } from '../../cli/io.js';
import { defaultRegistry } from '../../cli/profiles.js';
import { ToolError } from '../../cli/tool.js';
import { registryHttp } from '../schema/registry-http.js';
import { deserializer, plainFormats, type Deserializer, type Deserializers } from './deserializers.js';
import { internalFormatters } from './internal-formatters.js';
import { jsonLine } from './json-line.js';
import type { ConsumedRecord } from './ports.js';
import { parseTemplate, type TemplateField } from './record-template.js';

/** Returns the bytes to print. A promise only if a schema must be fetched. */
export type MessageFormatter = (record: ConsumedRecord) => Uint8Array | Promise<Uint8Array>;

export interface FormatterOptions {
  className: string;
  properties: Readonly<Record<string, string>>;
  /** `avro`, `string`, …: how keys and values are stored. */
  keyFormat: string | undefined;
  valueFormat: string | undefined;
  schemaRegistry: string | undefined;
  profile?: string | undefined;
  io: ToolIo;
  logicalTypes: 'avro' | 'text' | undefined;
  /** One JSON object per record. */
  json: boolean;
  /** The text of `--format`. */
  template?: string | undefined;
}

const utf8 = new TextEncoder();
const nothing = new Uint8Array(0);

/** Confluent's formatters, and their deserializers. The schema of a value says whether it is Avro, JSON or Protobuf. */
const confluentClass = /(?:Avro|JsonSchema|Protobuf)(?:MessageFormatter|Deserializer)$/;
export const schemaFormats: readonly string[] = ['avro', 'json', 'protobuf'];

/** A class is named with or without its package. */
export async function messageFormatter(options: FormatterOptions): Promise<MessageFormatter> {
  const { className, template } = options;
  const name = className.slice(className.lastIndexOf('.') + 1);
  if (template !== undefined && (Object.hasOwn(internalFormatters, name) || name === 'NoOpMessageFormatter'))
    throw new ToolError(`--format cannot be used with --formatter ${className}`);
  if (Object.hasOwn(internalFormatters, name)) return internalFormatters[name]!;
  if (name === 'NoOpMessageFormatter') return () => nothing;
  // Kafka's LoggingMessageFormatter also writes to a log that the tool does not show.
  const isKnown = name === 'DefaultMessageFormatter' || name === 'LoggingMessageFormatter' || confluentClass.test(name);
  if (!isKnown)
    throw new ToolError(
      `--formatter ${className}: expected DefaultMessageFormatter, LoggingMessageFormatter, NoOpMessageFormatter, ${Object.keys(internalFormatters).join(', ')}, or Confluent's Avro-, JsonSchema- or ProtobufMessageFormatter`,
    );
  const deserializers = await deserializersOf(options, confluentClass.test(name));
  if (template !== undefined) return templateFormatter(template, options.properties, deserializers);
  return options.json ? (record) => jsonLine(record, deserializers) : textFormatter(options.properties, deserializers);
}

async function deserializersOf(options: FormatterOptions, isConfluent: boolean): Promise<Deserializers> {
  const { properties, schemaRegistry: url } = options;
  const of = async (part: 'key' | 'value', format: string | undefined): Promise<Deserializer> => {
    const className = format === undefined ? properties[`${part}.deserializer`] : plainFormats[format];
    const isSchemaFormat =
      schemaFormats.includes(format ?? '') || confluentClass.test(className ?? '') || (isConfluent && className === undefined);
    if (!isSchemaFormat && (url === undefined || className !== undefined))
      return deserializer(className, properties[`${part}.deserializer.deserializer.encoding`]);
    const { registryDeserializer } = await import('./registry-values.js');
    const urls = url ?? defaultRegistry(options);
    return registryDeserializer(
      {
        urls,
        user: properties['schema.registry.basic.auth.user.info'] ?? properties['basic.auth.user.info'],
        token: properties['schema.registry.bearer.auth.token'] ?? properties['bearer.auth.token'],
        readHttp: () => registryHttp(options.io, urls, {}, properties),
      },
      part,
      isSchemaFormat,
      options.logicalTypes,
    );
  };
  return {
    key: await of('key', options.keyFormat),
    value: await of('value', options.valueFormat),
    headers: deserializer(properties['headers.deserializer'], properties['headers.deserializer.deserializer.encoding']),
  };
}

/** Fields in Kafka's order: timestamp, partition, offset, epoch, headers, key, value. */
function textFormatter(properties: Readonly<Record<string, string>>, { key, value, headers }: Deserializers): MessageFormatter {
  const prints = (name: string, standard = false): boolean =>
    (properties[`print.${name}`] ?? String(standard)).trim().toLowerCase() === 'true';
  const separator = utf8.encode(properties['key.separator'] ?? '\t');
  const lineEnd = utf8.encode(properties['line.separator'] ?? '\n');
  const headersSeparator = utf8.encode(properties['headers.separator'] ?? ',');
  const nullLiteral = utf8.encode(properties['null.literal'] ?? 'null');
  const fields: MessageFormatter[] = [];
  if (prints('timestamp'))
    fields.push((record) => utf8.encode(record.timestamp < 0 ? 'NO_TIMESTAMP' : `${record.timestampType}:${record.timestamp}`));
  if (prints('partition')) fields.push((record) => utf8.encode(`Partition:${record.partition}`));
  if (prints('offset')) fields.push((record) => utf8.encode(`Offset:${record.offset}`));
  if (prints('delivery')) fields.push((record) => utf8.encode(`Delivery:${record.deliveryCount ?? 'NOT_PRESENT'}`));
  if (prints('epoch')) fields.push((record) => utf8.encode(`Epoch:${record.leaderEpoch ?? 'NOT_PRESENT'}`));
  if (prints('headers')) fields.push((record) => headersText(record, headersSeparator, nullLiteral, headers));
  if (prints('key')) fields.push((record) => (record.key === null ? nullLiteral : key(record.key, record)));
  if (prints('value', true)) fields.push((record) => (record.value === null ? nullLiteral : value(record.value, record)));
  return (record) =>
    joined(
      fields.map((field) => field(record)),
      separator,
      lineEnd,
    );
}

/** As in kcat, a null key or value is empty, and the null value of a header is `NULL`. */
function templateFormatter(template: string, properties: Readonly<Record<string, string>>, deserializers: Deserializers): MessageFormatter {
  const ofLayout = Object.keys(properties).find((name) => /^print\.|\.separator$/.test(name));
  if (ofLayout !== undefined) throw new ToolError(`--format sets the whole output: leave out the formatter property ${ofLayout}`);
  const [comma, equals] = [utf8.encode(','), utf8.encode('=')];
  const [nullPart, nullHeader] = [utf8.encode(properties['null.literal'] ?? ''), utf8.encode(properties['null.literal'] ?? 'NULL')];
  const fields: Readonly<Record<TemplateField, MessageFormatter>> = {
    topic: ({ topic }) => utf8.encode(topic),
    partition: ({ partition }) => utf8.encode(String(partition)),
    offset: ({ offset }) => utf8.encode(String(offset)),
    timestamp: ({ timestamp }) => utf8.encode(String(timestamp)),
    key: (record) => (record.key === null ? nullPart : deserializers.key(record.key, record)),
    value: (record) => (record.value === null ? nullPart : deserializers.value(record.value, record)),
    headers: (record) => joined(headerPairs(record, equals, nullHeader, deserializers.headers), comma, nothing),
  };
  const parts = parseTemplate(template).map((part): MessageFormatter => {
    if ('field' in part) return fields[part.field];
    const bytes = utf8.encode(part.text);
    return () => bytes;
  });
  return (record) =>
    joined(
      parts.map((part) => part(record)),
      nothing,
      nothing,
    );
}

function headersText(
  record: ConsumedRecord,
  separator: Uint8Array,
  nullLiteral: Uint8Array,
  value: Deserializer,
): Uint8Array | Promise<Uint8Array> {
  if (record.headers.length === 0) return utf8.encode('NO_HEADERS');
  return joined(headerPairs(record, utf8.encode(':'), nullLiteral, value), separator, nothing);
}

function headerPairs(
  record: ConsumedRecord,
  separator: Uint8Array,
  nullLiteral: Uint8Array,
  value: Deserializer,
): ReturnType<MessageFormatter>[] {
  return record.headers.map((header) =>
    joined([utf8.encode(header.key), header.value === null ? nullLiteral : value(header.value, record)], separator, nothing),
  );
}

function joined(
  parts: readonly (Uint8Array | Promise<Uint8Array>)[],
  separator: Uint8Array,
  end: Uint8Array,
): Uint8Array | Promise<Uint8Array> {
  if (!parts.every((part) => part instanceof Uint8Array)) {
    const all = parts.map((part) => (part instanceof Uint8Array ? Promise.resolve(part) : part));
    return Promise.all(all).then((ready) => joined(ready, separator, end));
  }
  const length = parts.reduce((sum, part) => sum + part.length, end.length + separator.length * Math.max(parts.length - 1, 0));
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const [index, part] of parts.entries()) {
    if (index > 0) {
      bytes.set(separator, at);
      at += separator.length;
    }
    bytes.set(part, at);
    at += part.length;
  }
  bytes.set(end, at);
  return bytes;
}
