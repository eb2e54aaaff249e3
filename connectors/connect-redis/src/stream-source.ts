/** The entries of a Redis stream as records. Options and records are those of Redis's own connector. */
import { isUtf8 } from 'node:buffer';
import {
  type ConnectHeader,
  type DataObject,
  defineSource,
  type OptionTable,
  RetriableError,
  type Schema,
  schemaOf,
  type SourceConnector,
  type SourceContext,
  type SourceRecord,
  structOf,
} from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { checkConnection, connectionOptions, unsupportedForConnection, urlOf } from './connection-options.js';
import { Connection, failureOf, type Redis } from './connection.js';
import { countBefore, isAfter, stateOf, type Position, type StreamState } from './stream-position.js';

const options = {
  ...connectionOptions,
  'redis.stream.name': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The stream to read.' },
  'redis.stream.offset': {
    type: 'STRING',
    default: '0-0',
    validate: (value) => (/^(?:\d+(?:-\d+)?|\$)$/.test(String(value)) ? null : 'expected the ID of an entry, such as 0-0, or $'),
    doc: 'Where to begin: after this entry, or with `$` after the last one.',
  },
  'redis.stream.block': {
    type: 'LONG',
    default: 1_000,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'How many milliseconds the server may wait for new entries.',
  },
  'redis.stream.values': {
    type: 'STRING',
    default: 'string',
    check: '[string, bytes]',
    doc: 'The type of the values in `body`. With `string`, bytes that are not UTF-8 become base64, and a header names their field.',
  },
  'redis.stream.on.gap': {
    type: 'STRING',
    default: 'fail',
    check: '[fail, warn]',
    doc: 'What happens if the stream does not continue at the stored offset.',
  },
  'batch.size': { type: 'INT', default: 500, check: '[1,...]', importance: 'LOW', doc: 'The maximum number of entries in a reply.' },
  topic: {
    type: 'STRING',
    default: '${stream}',
    check: 'non-empty string',
    doc: 'The topic to write to. `${stream}` stands for the stream.',
  },
} as const satisfies OptionTable;

const RETRY_AFTER_MS = 1_000;
const keySchema = schemaOf('string');
const entrySchema = (type: 'string' | 'bytes'): Schema =>
  structOf(
    { id: keySchema, body: schemaOf('map', { keySchema, valueSchema: schemaOf(type) }), stream: keySchema },
    { name: 'com.redis.kafka.connect.stream.Value' },
  );

export const redisStreamSource: SourceConnector = defineSource({
  name: 'com.redis.kafka.connect.RedisStreamSourceConnector',
  version: MILLRACE_VERSION,
  isExactlyOnce: true,
  options,
  unsupported: [
    ...unsupportedForConnection,
    { names: ['redis.stream.delivery'], accepted: ['at-least-once'], refused: 'Set exactly.once.source.support=enabled on the workers.' },
    {
      names: ['redis.stream.consumer.group'],
      accepted: ['kafka-consumer-group'],
      refused:
        'The source joins no group and reads all entries. To continue after a group, set redis.stream.offset to its last-delivered-id.',
    },
    { names: ['redis.stream.consumer.name'], noEffect: 'The source joins no group.' },
  ],
  check: (given) => checkConnection(given),

  async *read(context) {
    const { options: given, signal, sleep, offsetOf, logger } = context;
    const hasBytes = given['redis.stream.values'] === 'bytes';
    const valueSchema = entrySchema(hasBytes ? 'bytes' : 'string');
    const stream = given['redis.stream.name'];
    const topic = given.topic.replaceAll('${stream}', () => stream.replaceAll(/[^\w.-]/gu, '_'));
    const connection = new Connection(context, signal, given['redis.stream.block']);
    const sourcePartition = { stream };
    const stored = offsetOf(sourcePartition);
    let last: Position = {
      id: String(stored?.['offset'] ?? given['redis.stream.offset']),
      count: typeof stored?.['entries'] === 'number' ? stored['entries'] : null,
    };
    let hasWarned = false;
    try {
      while (!signal.aborted) {
        let entries: readonly Entry[];
        let state: StreamState | null;
        try {
          const redis = await connection.open();
          if (last.id === '$') last = { id: await lastIdOf(redis, stream), count: null };
          entries = await entriesAfter(redis, last.id, given);
          state = await stateOf(redis, stream);
        } catch (error) {
          if (signal.aborted) return;
          const failure = failureOf(error as Error);
          connection.close();
          if (!(failure instanceof RetriableError)) throw failure;
          logger.warn('cannot read a stream of Redis, trying again', { stream, error: failure.message });
          context.reportUndelivered?.(
            `stream ${stream}`,
            `connecting again after: ${failure.message} (server ${new URL(urlOf(given)).host})`,
          );
          await sleep(RETRY_AFTER_MS);
          continue;
        }
        context.reportUndelivered?.(`stream ${stream}`, null);
        if (state !== null) last = checked(last, entries, state, context);
        const records = entries.map(([idBytes, fields]): SourceRecord => {
          const id = idBytes.toString();
          last = { id, count: last.count === null ? null : last.count + 1 };
          const { body, headers } = bodyOf(fields, hasBytes);
          if (headers.length > 0 && !hasWarned)
            logger.warn('an entry is not UTF-8 and is written as base64: see redis.stream.values', { stream, id });
          hasWarned ||= headers.length > 0;
          const sourceOffset = { offset: id, ...(last.count !== null && { entries: last.count }) };
          return { topic, keySchema, key: id, valueSchema, value: { id, body, stream }, headers, sourcePartition, sourceOffset };
        });
        if (records.length > 0) yield records;
      }
    } finally {
      connection.close();
    }
  },
});

/** The ID, and names and values in turn. */
type Entry = readonly [id: Buffer, fields: readonly Buffer[]];
type Context = SourceContext<typeof options>;

/** Returns the position before `entries`. @throws Error if there is a gap */
function checked(last: Position, entries: readonly Entry[], state: StreamState, { options: given, logger }: Context): Position {
  const report = (problem: string): void => {
    const error = `The stream ${given['redis.stream.name']} ${problem}`;
    if (given['redis.stream.on.gap'] === 'fail')
      throw new Error(`${error}. To go on, set redis.stream.on.gap=warn or delete the offsets of the connector`);
    logger.warn('a stream of Redis has a gap', { error });
  };
  if (state.length > 0 && last.id !== given['redis.stream.offset'] && isAfter(last.id, state.lastId)) {
    report(`ends at ${state.lastId}, before the stored offset ${last.id}: it was restored or created again`);
    return { id: '0-0', count: null };
  }
  // Nothing is missing before the start that the user chose.
  if (entries.length === 0 && isAfter(last.id, state.lastId)) return { id: last.id, count: null };
  const count = countBefore(
    entries.map(([id]) => id.toString()),
    last,
    state,
  );
  if (count !== null && last.count !== null && count > last.count)
    report(`lost ${count - last.count} entries after ${last.id} before they were read`);
  return { id: last.id, count };
}

async function entriesAfter(redis: Redis, id: string, given: Context['options']): Promise<readonly Entry[]> {
  const { 'batch.size': count, 'redis.stream.block': blockMs, 'redis.stream.name': stream } = given;
  const reply = await redis.send(['XREAD', 'COUNT', String(count), 'BLOCK', String(blockMs), 'STREAMS', stream, id]);
  const [found] = (reply ?? []) as readonly (readonly [stream: string, entries: readonly Entry[]])[];
  return found?.[1] ?? [];
}

async function lastIdOf(redis: Redis, stream: string): Promise<string> {
  const [entry] = (await redis.send(['XREVRANGE', stream, '+', '-', 'COUNT', '1'])) as readonly Entry[];
  return entry?.[0].toString() ?? '0-0';
}

function bodyOf(fields: readonly Buffer[], hasBytes: boolean): { readonly body: DataObject; readonly headers: ConnectHeader[] } {
  const headers: ConnectHeader[] = [];
  const members: [string, string | Buffer][] = [];
  for (let index = 0; index < fields.length; index += 2) {
    const [nameBytes, value] = [fields[index]!, fields[index + 1]!];
    const [isNameEncoded, isValueEncoded] = [!isUtf8(nameBytes), !hasBytes && !isUtf8(value)];
    const name = nameBytes.toString(isNameEncoded ? 'base64' : 'utf8');
    if (isNameEncoded) headers.push({ key: 'redis.base64.name', schema: keySchema, value: name });
    if (isValueEncoded) headers.push({ key: 'redis.base64.value', schema: keySchema, value: name });
    members.push([name, hasBytes ? value : value.toString(isValueEncoded ? 'base64' : 'utf8')]);
  }
  return { body: Object.fromEntries(members), headers };
}
