/** `kafka-console-producer`: sends each line of standard input as a record. */
import type { Platform } from '@millrace/platform';
import { CONNECT_LIMIT_MS } from '../../cli/cluster.js';
import type { ConnectionWatch } from '../../cli/connection-watch.js';
import type { ToolIo } from '../../cli/io.js';
import { recordCounter } from '../../cli/progress.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { readSchemaFile } from '../schema/schema-type.js';
import { consoleProducerOptions, producerCommand, type ConsoleProducerOptions } from './console-producer-options.js';
import { linesOf, type Line } from './input-lines.js';
import { recordOfJsonLine, type PartEncoder } from './json-line.js';
import { isBlankWithoutSeparator, parseBinaryLine, parseLine, withChosenSeparator } from './line-reader.js';
import type { ProducerPort, RecordPlace, RecordToSend } from './ports.js';
import { plainSerializers } from './serializers.js';

/** Reading pauses while this many records are not acknowledged. */
const MAX_UNACKNOWLEDGED = 10_000;

export const consoleProducerTool: Tool = {
  run: async (args, io) => connectAndProduce(consoleProducerOptions(args, io), io),
  commands: (io) => ({ '': producerCommand(io) }),
};

export async function connectAndProduce(options: ConsoleProducerOptions, io: ToolIo): Promise<number> {
  const { connectProducer, watchConnections } = await import('./connect-producer.js');
  const watch = watchConnections({ ...options.address, limitMs: CONNECT_LIMIT_MS, io });
  const records = await checkedInput(options, io, watch).catch((error: unknown) => {
    io.closeInput();
    throw error;
  });
  const producer = connectProducer(options.properties, watch.platform);
  try {
    const code = await Promise.race([produceLines(options, producer, io, records), watch.unreachable]);
    await producer.close();
    return code;
  } catch (error) {
    // Without a broker, closing would wait for the delivery timeout.
    await producer.close(watch.isReached ? undefined : 0);
    throw error;
  } finally {
    io.closeInput();
  }
}

/** Checks the topic first, because the input registers its schemas under the name of the topic. */
async function checkedInput(options: ConsoleProducerOptions, io: ToolIo, watch: ConnectionWatch): Promise<AsyncIterator<RecordToSend>> {
  const { topic, partition, properties } = options;
  if (options.requiresTopic === true) {
    const { requireTopic } = await import('./topic-checks.js');
    const ended = new AbortController();
    const checked = requireTopic(topic, properties, watch.platform, ended.signal);
    const count = await Promise.race([checked, watch.unreachable]).finally(() => ended.abort());
    // The producer would wait a minute for a partition that does not exist.
    if (count !== null && partition !== undefined && partition >= count)
      throw new ToolError(`--partition ${partition}: ${topic} has the partitions 0 to ${count - 1}`);
  }
  return inputRecords(options, io, watch.platform);
}

type Encoders = Readonly<Record<'key' | 'value', PartEncoder>>;

const asText: PartEncoder = { kind: 'string', encode: (text) => text };

async function inputRecords(options: ConsoleProducerOptions, io: ToolIo, platform: Platform): Promise<AsyncIterator<RecordToSend>> {
  const keyEncoder = await partEncoder(options, 'key', io);
  const { key, headers = [] } = options;
  const encodeKey = async (text: string): Promise<RecordToSend['key']> => keyEncoder.encode(text);
  // A shell removes a single pair of quotes, which JSON needs.
  const hint = keyEncoder.kind === 'schema' && !/^[{["]/.test(key ?? '') ? `. For a string, write --key '"text"'` : '';
  const keyOfAll =
    key === undefined
      ? null
      : await encodeKey(key).catch((error: unknown) => Promise.reject(new ToolError(`--key ${key}: ${oneLine(error)}${hint}`)));
  if (options.isTombstone === true) {
    const found =
      options.partition === undefined && keyOfAll !== null
        ? await (await import('./find-key.js')).partitionsOfKey(options, Buffer.from(keyOfAll), io, platform)
        : [];
    const tombstones = (found.length > 0 ? found : [undefined]).map((partition) => ({ key: null, value: null, headers: [], partition }));
    return withKeyAndHeaders(tombstones, keyOfAll, headers);
  }
  const records = options.isContainer
    ? await (await import('./registry-values.js')).containerRecords(options.registry, options.topic, options.valueSchema!, io.input)
    : lineRecords(options, io, { key: keyEncoder, value: await partEncoder(options, 'value', io) });
  return key === undefined && headers.length === 0 ? records : withKeyAndHeaders(records, keyOfAll, headers);
}

async function* withKeyAndHeaders(
  records: AsyncIterable<RecordToSend> | Iterable<RecordToSend>,
  key: RecordToSend['key'],
  headers: RecordToSend['headers'],
): AsyncGenerator<RecordToSend> {
  for await (const record of records) yield { ...record, key: key ?? record.key, headers: [...record.headers, ...headers] };
}

/** Fetches or registers schemas now, so that a mistake ends the tool before the first line. */
async function partEncoder(options: ConsoleProducerOptions, part: 'key' | 'value', io: ToolIo): Promise<PartEncoder> {
  const schema = options[`${part}Schema`];
  const plain = plainSerializers[options[`${part}Format`] ?? 'string'];
  if (schema === null) return plain === undefined ? asText : { kind: 'plain', encode: plain };
  const { registrySerializer } = await import('./registry-values.js');
  const text = /\.avdl$/i.test(schema.file ?? '') ? await readSchemaFile(io, schema.file!) : schema.text;
  return {
    kind: 'schema',
    encode: await registrySerializer(options.registry, options.topic, part, { ...schema, text }, (line) => io.err(line)),
  };
}

/**
 * The exit code: 1 if a record was not acknowledged. With `sync` that record is the last one sent.
 * @throws ToolError for a line that cannot be read, after the lines before it are sent
 */
export async function produceLines(
  options: ConsoleProducerOptions,
  producer: ProducerPort,
  io: ToolIo,
  records: AsyncIterator<RecordToSend> = lineRecords(options, io, { key: asText, value: asText }),
): Promise<number> {
  const pending = new Set<Promise<void>>();
  let failures = 0;
  let wrongLine: unknown = null;
  const count = recordCounter(io, 'Sent');
  const acknowledged = (place: RecordPlace): void => {
    // With acks=0 the offset is unknown.
    if (options.confirms === true) io.out(`Sent to partition ${place.partition}${place.offset < 0 ? '' : ` at offset ${place.offset}`}.`);
    else if (!io.isTerminal) count(1);
  };
  let isStopped = false;
  let wake = (): void => {};
  const release = io.onInterrupt(() => {
    isStopped = true;
    wake();
  });
  // A race with one promise for Ctrl-C would keep every line in memory until that promise settles.
  const unlessStopped = <T>(work: Promise<T>): Promise<T | null> =>
    new Promise((resolve, reject) => {
      wake = () => resolve(null);
      if (isStopped) wake();
      work.then(resolve, reject);
    });
  for (;;) {
    const next = await unlessStopped(records.next()).catch((error: unknown) => {
      wrongLine = error;
      return null;
    });
    // Ctrl-C leaves the cursor behind the prompt.
    if (isStopped && io.isTerminal) io.out('');
    if (next === null || next.done) break;
    const sent = producer
      .send(options.topic, next.value, next.value.partition ?? options.partition)
      .then(acknowledged, (error: unknown) => {
        failures++;
        io.err(`Error when sending message to topic ${options.topic}: ${oneLine(error)}`);
      });
    pending.add(sent);
    void sent.then(() => pending.delete(sent));
    if (options.sync) await unlessStopped(sent);
    else if (pending.size >= MAX_UNACKNOWLEDGED) await unlessStopped(Promise.race(pending));
    // With --sync, later records would overtake the one that failed.
    if (options.sync && failures > 0) break;
  }
  release();
  await producer.flush();
  await Promise.all(pending);
  if (wrongLine !== null) throw wrongLine;
  return failures === 0 ? 0 : 1;
}

async function* lineRecords(options: ConsoleProducerOptions, io: ToolIo, encoders: Encoders): AsyncGenerator<RecordToSend> {
  const prompt = (): void => void (io.isTerminal && io.write('>'));
  let number = 0;
  prompt();
  for await (const line of linesOf(io.input)) {
    if (++number === 1 && Buffer.from(line.slice(0, 4)).toString() === 'Obj\u0001')
      io.err('The input looks like an Avro container file, but is read as lines. To send its records, add --avro-container.');
    if (options.reader.otherKeySeparator !== undefined)
      options = { ...options, reader: withChosenSeparator(line, number, options.reader, io) };
    if (!isSkipped(line, options, encoders)) yield await encodeLine(line, number, options, encoders);
    prompt();
  }
}

/** A blank line is a record only where a value may be any text. */
function isSkipped(line: Line, { json, reader }: ConsoleProducerOptions, { value }: Encoders): boolean {
  if (typeof line !== 'string') return false;
  if (json) return line.trim() === '';
  if (reader.parseKey || reader.parseHeaders) return isBlankWithoutSeparator(line, reader);
  return value.kind !== 'string' && value.encode !== plainSerializers['bytes'] && line.trim() === '' && line !== reader.nullMarker;
}

async function encodeLine(line: Line, number: number, { json, reader }: ConsoleProducerOptions, encoders: Encoders): Promise<RecordToSend> {
  const record = json ? null : typeof line === 'string' ? parseLine(line, number, reader) : parseBinaryLine(line, number, reader);
  const encoded = (part: Line | null, encoder: PartEncoder): Line | null | Promise<Line | null> =>
    part === null || encoder.kind === 'string' ? part : encoder.encode(textOf(part));
  try {
    if (record === null) return await recordOfJsonLine(textOf(line), encoders);
    return { key: await encoded(record.key, encoders.key), value: await encoded(record.value, encoders.value), headers: record.headers };
  } catch (error) {
    throw new ToolError(`line ${number}: ${oneLine(error)}`);
  }
}

function textOf(line: Line): string {
  if (typeof line !== 'string') throw new ToolError('a character is not valid UTF-8. Save the input as UTF-8.');
  return line;
}
