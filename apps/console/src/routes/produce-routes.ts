/** Writing records: typed ones, copies, and those of an exported file. */
import type { FastifyError, FastifyInstance } from 'fastify';
import { decodeText } from '@millrace/text';
import { type Draft, IMPORT_TOO_LARGE, MAX_IMPORT_BYTES, type NewRecord, type TopicSchemas } from '../api.js';
import { ConsoleError } from '../errors.js';
import { importedRecord, type ImportedRecord } from '../record-lines.js';
import type { Services } from '../services.js';
import { turns } from '../turns.js';
import { existingRecord, type OfRecord, type OfTopic, viewOf, wholeRecord } from './record-routes.js';

/** A larger record would make the dialog slow. */
const MAX_DRAFT_BYTES = 2 * 1024 * 1024;
/** An import waits for this many records before it sends more, so that it ends soon after a failure. */
const RECORDS_PER_STEP = 500;

/** A record of a file, and the index at which its line begins. */
type Line = readonly [record: ImportedRecord, index: number];
type LineReader = (line: string) => Promise<ImportedRecord>;

export function addProduceRoutes(server: FastifyInstance, services: Services): void {
  const { producer, decoder, writer, cluster, clock } = services;

  server.get<OfTopic>('/api/topics/:topic/schemas', async ({ params: { topic } }): Promise<TopicSchemas> => {
    const [key, value] = await Promise.all([writer.schemaOf(topic, 'key'), writer.schemaOf(topic, 'value')]);
    return { key, value };
  });

  server.get<OfRecord>('/api/topics/:topic/records/:partition/:offset/draft', async (request): Promise<Draft> => {
    const view = viewOf(services, request);
    const decoded = wholeRecord(await decoder.decode(await existingRecord(services, request.params), view));
    if (
      [decoded.key, decoded.value, ...decoded.headers.map(([, content]) => content)].reduce((sum, { bytes }) => sum + bytes, 0) >
      MAX_DRAFT_BYTES
    )
      throw new ConsoleError(413, 'TOO_LARGE', `A record of more than ${MAX_DRAFT_BYTES / 2 ** 20} MiB cannot be edited here.`);
    return writer.draftOf(decoded, view);
  });

  server.post<OfTopic & { Body: NewRecord }>('/api/topics/:topic/records', async ({ params: { topic }, query, body }) => {
    checkMembers(body, ['key', 'value', 'headers', 'partition', 'timestamp']);
    const { partition, timestamp } = body;
    if (timestamp !== undefined && !(Number.isSafeInteger(timestamp) && timestamp >= 0))
      throw new ConsoleError(400, 'WRONG_REQUEST', 'timestamp: expected milliseconds since 1970');
    // A script says how each part is encoded, so it is checked only on request. The dialog requests it.
    return send(topic, flag(query, 'plain', true), {
      ...(await writer.bytesOf(topic, body)),
      ...(partition !== undefined && { partition }),
      ...(timestamp !== undefined && { timestamp }),
    });
  });

  /** Writes a record again, byte for byte, to the same topic or to another. */
  server.post<OfRecord & { Body: { topic: string } }>('/api/topics/:topic/records/:partition/:offset/copies', async (request) => {
    checkMembers(request.body, ['topic']);
    const stored = await existingRecord(services, request.params);
    // In another topic, the copy would have no masks.
    const { key, value, headers } = wholeRecord(await decoder.decode(stored, viewOf(services, request))).record;
    return send(request.body.topic, flag(request.query, 'plain', false), { key, value, headers });
  });

  server.addContentTypeParser('application/jsonl', { parseAs: 'buffer' }, (_, body, done) => done(null, body));

  const importOptions = {
    bodyLimit: MAX_IMPORT_BYTES,
    errorHandler: (error: FastifyError): never => {
      throw error.code === 'FST_ERR_CTP_BODY_TOO_LARGE' ? new RangeError(IMPORT_TOO_LARGE) : error;
    },
  };

  /** Nothing is written unless all lines are right. */
  server.post<OfTopic>('/api/topics/:topic/import', importOptions, async ({ params: { topic }, query, body }) => {
    if (!(body instanceof Uint8Array))
      throw new ConsoleError(415, 'WRONG_REQUEST', 'expected a file with the content type application/jsonl');
    const text = decodeText(body, 'the file', 'text');
    const target = await producer.open(topic);
    const recordOf = await importer(topic, target.partitions, query);
    let [total, written] = [0, 0];
    // The file is read twice, because its records can take many times its size.
    for await (const step of steps(text, recordOf, () => 'Nothing was written.')) total += step.length;
    try {
      for await (const step of steps(text, recordOf, () => `${written} of ${total} records were written.`)) {
        const results = await Promise.allSettled(step.map(([record]) => target.send(record)));
        const failed = step.filter((_, at) => results[at]!.status === 'rejected');
        written += step.length - failed.length;
        if (failed.length === 0) continue;
        // The records of a step are sent together, so those behind a rejected one can be written.
        const lines = lineNumbersAt(
          text,
          [...failed, step.at(-1)!].map(([, index]) => index),
        );
        const reason = (results.find((result) => result.status === 'rejected')!.reason as Error).message;
        throw new ConsoleError(
          400,
          'IMPORT_STOPPED',
          `${written} of ${total} records were written: all up to line ${lines.pop()}, except for ${lineRanges(lines)}. Line ${lines[0]}: ${reason}`,
        );
      }
    } finally {
      cluster.refresh();
    }
    return { records: written };
  });

  /** Yields the records of a file in the steps in which they are sent. @param outcome begins the message about a wrong line */
  async function* steps(text: string, recordOf: LineReader, outcome: () => string): AsyncGenerator<Line[]> {
    const takeTurn = turns(clock);
    let step: Line[] = [];
    for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
      await takeTurn();
      if (line.trim() === '') continue;
      try {
        step.push([await recordOf(line), index]);
      } catch (error) {
        throw new ConsoleError(400, 'WRONG_RECORD', `${outcome()} Line ${lineNumbersAt(text, [index])[0]}: ${(error as Error).message}`);
      }
      if (step.length < RECORDS_PER_STEP) continue;
      yield step;
      step = [];
    }
    yield step;
  }

  async function importer(topic: string, partitions: number, query: OfTopic['Querystring']): Promise<LineReader> {
    const [keepsPartitions, keepsTimes] = [flag(query, 'partitions', true), flag(query, 'timestamps', true)];
    const checkSchemas = flag(query, 'plain', false) ? null : await writer.schemaCheck(topic);
    return async (line) => {
      const { partition, timestamp, ...record } = await importedRecord(line, topic, decoder);
      if (keepsPartitions && (partition ?? 0) >= partitions)
        throw new RangeError(`${topic} has no partition ${partition}. Add partitions, or do not keep them`);
      await checkSchemas?.(record);
      return {
        ...record,
        ...(keepsPartitions && partition !== undefined && { partition }),
        ...(keepsTimes && timestamp !== undefined && { timestamp }),
      };
    };
  }

  async function send(topic: string, allowsPlain: boolean, record: ImportedRecord): Promise<{ partition: number; offset: number }> {
    const target = await producer.open(topic);
    const checkSchemas = allowsPlain ? null : await writer.schemaCheck(topic);
    await checkSchemas?.(record);
    const { partition, offset } = await target.send(record);
    cluster.refresh();
    return { partition, offset };
  }
}

/** @param indexes in ascending order */
function lineNumbersAt(text: string, indexes: readonly number[]): number[] {
  let [number, at] = [1, 0];
  return indexes.map((index) => {
    for (; at < index; at++) if (text[at] === '\n' || (text[at] === '\r' && text[at + 1] !== '\n')) number++;
    return number;
  });
}

/** Such as `lines 2, 5-9`. */
function lineRanges(lines: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const line of lines) {
    const range = ranges.at(-1);
    if (range?.[1] === line - 1) range[1] = line;
    else ranges.push([line, line]);
  }
  return `${lines.length === 1 ? 'line' : 'lines'} ${ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(', ')}`;
}

function checkMembers(body: unknown, members: readonly string[]): void {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw new ConsoleError(400, 'WRONG_REQUEST', `expected an object with ${members.join(', ')}`);
  const unknown = Object.keys(body).find((name) => !members.includes(name));
  if (unknown !== undefined)
    throw new ConsoleError(400, 'WRONG_REQUEST', `the member '${unknown}' is unknown; expected ${members.join(', ')}`);
}

function flag(query: OfTopic['Querystring'], name: string, fallback: boolean): boolean {
  const text = query[name] ?? String(fallback);
  if (text !== 'true' && text !== 'false') throw new ConsoleError(400, 'WRONG_REQUEST', `${name}=${text}: expected true or false`);
  return text === 'true';
}
