/** `kafka-console-producer`: sends each line of standard input as a record. */
import { CONNECT_LIMIT_MS } from '../cluster.js';
import type { ToolIo } from '../io.js';
import { oneLine } from '../run-tool.js';
import { ToolError, type Tool } from '../tool.js';
import { consoleProducerOptions, producerCommand, type ConsoleProducerOptions, type SchemaFlags } from './console-producer-options.js';
import { linesOf, parseLine, type LineRecord } from './line-reader.js';
import type { ProducerPort, RecordToSend } from './ports.js';

/** Reading pauses while this many records are not acknowledged. */
const MAX_UNACKNOWLEDGED = 10_000;

export const consoleProducerTool: Tool = {
  async run(args, io) {
    const options = consoleProducerOptions(args, io);
    const encode = await recordEncoder(options);
    const { connectProducer, watchConnections } = await import('./connect-producer.js');
    const watch = watchConnections({ origin: options.addressOrigin, limitMs: CONNECT_LIMIT_MS, io });
    const producer = connectProducer(options.properties, watch.platform);
    try {
      const code = await Promise.race([produceLines(options, producer, io, encode), watch.unreachable]);
      await producer.close();
      return code;
    } catch (error) {
      // Without a broker, closing would wait for the delivery timeout.
      await producer.close(watch.isReached ? undefined : 0);
      throw error;
    } finally {
      io.closeInput();
    }
  },
  commands: (io) => ({ '': producerCommand(io) }),
};

/** Turns a line into the record to send. */
type Encode = (record: LineRecord) => RecordToSend | Promise<RecordToSend>;

/** Fetches or registers schemas now, so that a mistake ends the tool before the first line. */
async function recordEncoder({ topic, keySchema, valueSchema, registry }: ConsoleProducerOptions): Promise<Encode> {
  if (keySchema === null && valueSchema === null) return (record) => record;
  const { registrySerializer } = await import('./registry-values.js');
  const serializer = async (part: 'key' | 'value', schema: SchemaFlags | null): Promise<(text: string) => string | Promise<Uint8Array>> =>
    schema === null ? (text) => text : registrySerializer(registry, topic, part, schema);
  const [encodeKey, encodeValue] = [await serializer('key', keySchema), await serializer('value', valueSchema)];
  return async ({ key, value, headers }) => ({
    key: key === null ? null : await encodeKey(key),
    value: value === null ? null : await encodeValue(value),
    headers,
  });
}

/**
 * The exit code: 1 if a record was not acknowledged. With `sync` that record is the last one sent.
 * @throws ToolError for a line that cannot be read, after the lines before it are sent
 */
export async function produceLines(
  options: ConsoleProducerOptions,
  producer: ProducerPort,
  io: ToolIo,
  encode: Encode = (record) => record,
): Promise<number> {
  const pending = new Set<Promise<void>>();
  let failures = 0;
  let number = 0;
  let wrongLine: unknown = null;
  const prompt = (): void => void (io.isTerminal && io.write('>'));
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
  const lines = linesOf(io.input);
  prompt();
  for (;;) {
    const next = await unlessStopped(lines.next());
    // Ctrl-C leaves the cursor behind the prompt.
    if (next === null && io.isTerminal) io.out('');
    if (next === null || next.done) break;
    const record = await encodeLine(next.value, ++number, options, encode).catch((error: unknown) => {
      wrongLine = error;
      return null;
    });
    if (record === null) break;
    const sent = producer.send(options.topic, record).catch((error: unknown) => {
      failures++;
      io.err(`Error when sending message to topic ${options.topic}: ${oneLine(error)}`);
    });
    pending.add(sent);
    void sent.then(() => pending.delete(sent));
    if (options.sync) await unlessStopped(sent);
    else if (pending.size >= MAX_UNACKNOWLEDGED) await unlessStopped(Promise.race(pending));
    // With --sync, later records would overtake the one that failed.
    if (options.sync && failures > 0) break;
    prompt();
  }
  release();
  await producer.flush();
  await Promise.all(pending);
  if (wrongLine !== null) throw wrongLine;
  return failures === 0 ? 0 : 1;
}

async function encodeLine(line: string, number: number, { reader }: ConsoleProducerOptions, encode: Encode): Promise<RecordToSend> {
  const record = parseLine(line, number, reader);
  try {
    return await encode(record);
  } catch (error) {
    throw new ToolError(`line ${number}: ${oneLine(error)}`);
  }
}
