/** Converts between payloads and records. The classes of the installed NestJS do the work, except where they would lose data. */
import { isUtf8 } from 'node:buffer';
import type { MessageProcessing, ProducerRecord } from '@millrace/client';
import { KafkaParser } from '@nestjs/microservices';
import { KafkaRequestDeserializer } from '@nestjs/microservices/deserializers/kafka-request.deserializer.js';
import { KafkaRequestSerializer } from '@nestjs/microservices/serializers/kafka-request.serializer.js';
import type { MillraceMessage } from './context.js';
import type { TypedTopic } from './options.js';

type HeaderValue = Uint8Array | string | null | undefined;

/** What NestJS passes to kafkajs. */
interface OutgoingMessage {
  readonly key?: string | Uint8Array | null;
  readonly value: string | Uint8Array | null;
  readonly headers: Record<string, HeaderValue | HeaderValue[]>;
  readonly partition?: number | null;
  readonly timestamp?: string | number | null;
}

/** NestJS would decode any bytes as UTF-8, and replace those that are invalid. */
export class PayloadParser extends KafkaParser {
  override decode(value: Buffer): ReturnType<KafkaParser['decode']> {
    return Buffer.isBuffer(value) && !isUtf8(value) ? value : super.decode(value);
  }
}

class PlainSerializer extends KafkaRequestSerializer {
  override encode(value: unknown): ReturnType<KafkaRequestSerializer['encode']> {
    // NestJS would write the text "255,1". Writing the bytes instead would silently move such keys to other partitions.
    if (value instanceof Uint8Array && !Buffer.isBuffer(value))
      throw new TypeError('emit: a key or value is a Uint8Array, which NestJS writes as a list of numbers. Pass Buffer.from(bytes)');
    return super.encode(defined(value));
  }
}

/** Tells a value from `{ key, value, headers }` by NestJS's rule, and leaves key and value to a typed topic. */
class TypedSerializer extends KafkaRequestSerializer {
  override encode(value: unknown): never {
    return defined(value) as never; // the base class declares the types of encoded values
  }
}

const messageFields: ReadonlySet<string> = new Set(['key', 'value', 'headers', 'partition', 'timestamp']);
const deserializer = new KafkaRequestDeserializer();
const plainSerializer = new PlainSerializer();
const typedSerializer = new TypedSerializer();

/** NestJS would turn a missing value into a tombstone, which deletes the key from a compacted topic. It never encodes a missing key. */
function defined(value: unknown): unknown {
  if (value !== undefined) return value;
  throw new TypeError(
    'emit: the message has no value. For a tombstone, set value: null. To send an object with a property named key, wrap it: { value: object }',
  );
}

export async function readPayload(
  { message: record, origin }: MessageProcessing,
  typed: TypedTopic | undefined,
  parser: KafkaParser,
): Promise<{ payload: unknown; message: MillraceMessage }> {
  const { topic, partition } = origin;
  const { key, value } = record;
  const place = { topic, partition, offset: String(origin.offset), timestamp: String(origin.timestamp) };
  const headers = headersOf(record);
  if (typed !== undefined) {
    const decoded = await typed.decode({ key, value, headers: record.headers });
    const message = { ...parse(parser, { ...place, headers }), key: decoded.key, value: decoded.value };
    return { payload: decoded.value, message };
  }
  const message = parse(parser, { ...place, key, value, headers });
  const packet = deserializer.mapToSchema(message as never, { channel: topic }); // its type expects a key that is not decoded
  return { payload: packet.data, message };
}

/** A record above `maxMessageSize` fails in every attempt, and would block its partition for all retries. */
function parse(parser: KafkaParser, message: object): MillraceMessage {
  try {
    return parser.parse<MillraceMessage>(message);
  } catch (error) {
    throw Object.assign(error as Error, { retriable: false });
  }
}

/** As in kafkajs, a repeated header becomes an array. */
function headersOf(record: MessageProcessing['message']): Record<string, unknown> {
  const lists = new Map<string, unknown[]>();
  for (const { key, value } of record.headers) {
    if (!lists.has(key)) lists.set(key, []);
    lists.get(key)!.push(value);
  }
  return Object.fromEntries([...lists].map(([name, values]) => [name, values.length === 1 ? values[0] : values]));
}

/** `metadata` has the headers that the dispatch hook of NestJS 12 adds. */
export function recordOf(topic: string, data: unknown, metadata: object | undefined, typed: TypedTopic | undefined): ProducerRecord {
  const message = (typed === undefined ? plainSerializer : typedSerializer).serialize(data) as OutgoingMessage;
  // Early releases of NestJS 11 take any object with a key or a value for a message. Later ones write this object as the value.
  const dropped = Object.keys(message).find((field) => !messageFields.has(field));
  if (dropped !== undefined)
    throw new TypeError(
      `emit: NestJS takes this object for a message, and would drop its property ${dropped}. To send all of it, wrap it: { value: object }`,
    );
  const { key = null, value, partition = null, timestamp = null } = message;
  const headers = Object.entries({ ...metadata, ...message.headers }).flatMap(([name, values]) =>
    [values].flat().map((one) => [name, one ?? null] as const),
  );
  return {
    topic,
    key,
    value,
    headers,
    ...(partition !== null && { partition }),
    ...(timestamp !== null && { timestamp: Number(timestamp) }),
  };
}
