/** Writing records: typed ones, copies, and those of an exported file. */
import type { FastifyInstance } from 'fastify';
import { decodeText } from '@millrace/text';
import type { Draft, NewRecord, TopicSchemas } from '../api.js';
import { ConsoleError } from '../errors.js';
import { importedRecord, type ImportedRecord } from '../record-lines.js';
import { describeTopic } from '../record-reader.js';
import type { Services } from '../services.js';
import { turns } from '../turns.js';
import { existingRecord, type OfRecord, type OfTopic, viewOf, wholeRecord } from './record-routes.js';

/** A larger record would make the dialog slow. */
const MAX_DRAFT_BYTES = 2 * 1024 * 1024;
/** An import waits for this many records before it sends more, so that it ends soon after a failure. */
const RECORDS_PER_STEP = 500;

type LineReader = (line: string) => Promise<ImportedRecord>;

export function addProduceRoutes(server: FastifyInstance, services: Services): void {
  const { admin, producer, decoder, writer, cluster, clock } = services;

  server.get<OfTopic>('/api/topics/:topic/schemas', ({ params }) => schemasOf(params.topic));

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

  server.post<OfTopic & { Body: NewRecord }>('/api/topics/:topic/records', async ({ params: { topic }, body }) => {
    checkMembers(body, ['key', 'value', 'headers', 'partition', 'timestamp']);
    const { partition, timestamp } = body;
    if (timestamp !== undefined && !(Number.isSafeInteger(timestamp) && timestamp >= 0))
      throw new ConsoleError(400, 'WRONG_REQUEST', 'timestamp: expected milliseconds since 1970');
    return send(topic, {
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
    return send(request.body.topic, { key, value, headers });
  });

  server.addContentTypeParser('application/jsonl', { parseAs: 'buffer' }, (_, body, done) => done(null, body));

  /** Nothing is written unless all lines are right. */
  server.post<OfTopic>('/api/topics/:topic/import', async ({ params: { topic }, query, body }) => {
    if (!(body instanceof Uint8Array))
      throw new ConsoleError(415, 'WRONG_REQUEST', 'expected a file with the content type application/jsonl');
    const text = decodeText(body, 'the file', 'text');
    const recordOf = await importer(topic, query);
    let [total, written] = [0, 0];
    // The file is read twice, because its records can take many times its size.
    for await (const step of steps(text, recordOf, () => 'Nothing was written.')) total += step.length;
    try {
      for await (const step of steps(text, recordOf, () => `${written} of ${total} records were written.`)) {
        const at = written;
        const results = await Promise.allSettled(step.map(async (record) => producer.send({ topic, ...record })));
        written += results.filter(({ status }) => status === 'fulfilled').length;
        const failed = results.findIndex(({ status }) => status === 'rejected');
        if (failed < 0) continue;
        const reason = ((results[failed] as PromiseRejectedResult).reason as Error).message;
        throw new ConsoleError(
          400,
          'IMPORT_STOPPED',
          `The import stopped at record ${at + failed + 1}, with ${written} of ${total} written: ${reason}`,
        );
      }
    } finally {
      cluster.refresh();
    }
    return { records: written };
  });

  /** Yields the records of a file in the steps in which they are sent. @param outcome begins the message about a wrong line */
  async function* steps(text: string, recordOf: LineReader, outcome: () => string): AsyncGenerator<ImportedRecord[]> {
    const takeTurn = turns(clock);
    let step: ImportedRecord[] = [];
    for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
      await takeTurn();
      if (line.trim() === '') continue;
      try {
        step.push(await recordOf(line));
      } catch (error) {
        throw new ConsoleError(400, 'WRONG_RECORD', `${outcome()} Line ${lineNumberAt(text, index)}: ${(error as Error).message}`);
      }
      if (step.length < RECORDS_PER_STEP) continue;
      yield step;
      step = [];
    }
    yield step;
  }

  async function importer(topic: string, query: OfTopic['Querystring']): Promise<LineReader> {
    const [keepsPartitions, keepsTimes, allowsPlain] = [
      flag(query, 'partitions', true),
      flag(query, 'timestamps', true),
      flag(query, 'plain', false),
    ];
    const { partitions } = await describeTopic(admin, topic);
    const schemas = allowsPlain ? null : await schemasOf(topic);
    return async (line) => {
      const { partition, timestamp, ...record } = await importedRecord(line, topic, decoder);
      if (keepsPartitions && (partition ?? 0) >= partitions.length)
        throw new RangeError(`${topic} has no partition ${partition}. Add partitions, or do not keep them`);
      for (const part of ['key', 'value'] as const)
        if (schemas?.[part] && record[part] !== null && decoder.schemaIdOf(part, record[part], record.headers) === null)
          throw new RangeError(`the ${part} has no schema, but consumers of ${topic} expect that of ${schemas[part].subject}`);
      return {
        ...record,
        ...(keepsPartitions && partition !== undefined && { partition }),
        ...(keepsTimes && timestamp !== undefined && { timestamp }),
      };
    };
  }

  async function schemasOf(topic: string): Promise<TopicSchemas> {
    const [key, value] = await Promise.all([writer.schemaOf(topic, 'key'), writer.schemaOf(topic, 'value')]);
    return { key, value };
  }

  async function send(topic: string, record: ImportedRecord): Promise<{ partition: number; offset: number }> {
    // A client that asks for a missing topic would wait for it, or create it.
    await describeTopic(admin, topic);
    const { partition, offset } = await producer.send({ topic, ...record });
    cluster.refresh();
    return { partition, offset };
  }
}

function lineNumberAt(text: string, index: number): number {
  let number = 1;
  for (let at = 0; at < index; at++) if (text[at] === '\n' || (text[at] === '\r' && text[at + 1] !== '\n')) number++;
  return number;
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
