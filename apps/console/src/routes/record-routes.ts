/** Records: a stream for the list, one record as a whole, and writing. */
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import type { NewRecord, RecordEvents, RecordRow } from '../api.js';
import { apiError, ConsoleError } from '../errors.js';
import type { ConsoleUser } from '../login.js';
import { exportedLine, recordRow, type ShownRecord } from '../record-content.js';
import { recordFilter } from '../record-filter.js';
import { describeTopic, readRecord, readRecords, type RecordQuery } from '../record-reader.js';
import { recordWithoutSecrets } from '../secrets.js';
import type { Services } from '../start-console.js';

interface OfTopic {
  Params: { topic: string };
}

interface OfRecord {
  Params: { topic: string; partition: string; offset: string };
}

/** A list shows the beginning of a value. The rest comes when somebody opens the record. */
const PREVIEW_CHARS = 2_000;
/** More would make the page slow. The rest can be downloaded. */
const MAX_SHOWN_CHARS = 512 * 1024;
const MAX_ROWS = 5_000;

export function addRecordRoutes(server: FastifyInstance, services: Services): void {
  const { admin, client, producer, decoder, cluster, bootstrapServers } = services;

  /** Server-sent events; see `RecordEvents`. */
  server.get<OfTopic & { Querystring: Record<string, string | undefined> }>('/api/topics/:topic/records', async (request, reply) => {
    reply.hijack();
    const output = reply.raw;
    const closed = new AbortController();
    output.on('close', () => closed.abort());
    output.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store', ...pickHeaders(reply.getHeaders()) });
    const send = async <Name extends keyof RecordEvents>(name: Name, data: RecordEvents[Name]): Promise<void> => {
      if (output.write(`event: ${name}\ndata: ${JSON.stringify(data)}\n\n`) || closed.signal.aborted) return;
      // A browser that does not keep up must not fill the memory.
      await once(output, 'drain', { signal: closed.signal }).catch(() => {});
    };
    const total = { scanned: 0, matched: 0, skipped: 0 };
    // An EventSource does not see the body of an error response, so failures are events too.
    try {
      const reading = readRecords(admin, client, decoder, queryOf(request.params.topic, request.query, request.user), closed.signal);
      for (;;) {
        const step = await reading.next();
        if (step.done === true) {
          await send('end', step.value);
          break;
        }
        const { rows, scanned, skipped } = step.value;
        total.scanned += scanned;
        total.matched += rows.length;
        total.skipped += skipped;
        if (rows.length > 0)
          await send(
            'records',
            rows.map((row) => recordRow(row, PREVIEW_CHARS)),
          );
        await send('progress', total);
        // Decoding takes time: other requests get their turn.
        await setImmediate();
      }
    } catch (error) {
      const { code, message } = apiError(error, bootstrapServers);
      await send('failure', { code, message });
    }
    output.end();
  });

  /** All records that match, as a file with a line of JSON for each. It is read as fast as the client takes it. */
  server.get<OfTopic & { Querystring: Record<string, string | undefined> }>('/api/topics/:topic/export', async (request, reply) => {
    const { topic } = request.params;
    const wanted = queryOf(topic, request.query, request.user);
    const query: RecordQuery = { ...wanted, from: wanted.from === 'newest' ? 'oldest' : wanted.from, limit: Infinity, isLive: false };
    const { partitions } = await describeTopic(admin, topic);
    const offline = partitions.find(({ leader, partition }) => leader === null && partition === (query.partition ?? partition));
    if (offline !== undefined)
      throw new ConsoleError(503, 'LEADER_NOT_AVAILABLE', `${topic}-${offline.partition} has no leader, so the file would be incomplete.`);
    const closed = new AbortController();
    reply.raw.on('close', () => closed.abort());
    async function* lines(): AsyncGenerator<string> {
      for await (const { rows } of readRecords(admin, client, decoder, query, closed.signal)) {
        if (rows.length > 0) yield rows.map(exportedLine).join('');
        await setImmediate();
      }
    }
    return reply
      .header('content-disposition', `attachment; filename="${topic}.jsonl"`)
      .type('application/jsonl')
      .send(Readable.from(lines(), { objectMode: false }));
  });

  server.get<OfRecord>('/api/topics/:topic/records/:partition/:offset', async ({ params, user }): Promise<RecordRow> => {
    return recordRow(await decoder.decode(await existing(params, user)), MAX_SHOWN_CHARS);
  });

  /** The bytes of the value as a file. */
  server.get<OfRecord>('/api/topics/:topic/records/:partition/:offset/value', async ({ params, user }, reply) => {
    const { value } = await existing(params, user);
    const name = `${params.topic}-${params.partition}-${params.offset}.bin`;
    return reply
      .header('content-disposition', `attachment; filename="${name.replaceAll(/[^\w.-]/g, '_')}"`)
      .type('application/octet-stream')
      .send(Buffer.from(value ?? new Uint8Array()));
  });

  server.post<OfTopic & { Body: NewRecord }>('/api/topics/:topic/records', async ({ params, body }) => {
    const { key, value, partition, headers = [] } = body;
    const written = await producer.send({
      topic: await existingTopic(params.topic),
      key,
      value,
      headers,
      ...(partition !== undefined && { partition }),
    });
    cluster.refresh();
    return { partition: written.partition, offset: written.offset };
  });

  /** Writes a record again, byte for byte, to the same topic or to another. */
  server.post<OfRecord & { Body: { topic: string } }>(
    '/api/topics/:topic/records/:partition/:offset/copies',
    async ({ params, body, user }) => {
      const { key, value, headers } = await existing(params, user);
      const written = await producer.send({ topic: await existingTopic(body.topic), key, value, headers });
      cluster.refresh();
      return { partition: written.partition, offset: written.offset };
    },
  );

  async function existing({ topic, partition, offset }: OfRecord['Params'], { role }: ConsoleUser): Promise<ShownRecord> {
    const record = await readRecord(admin, client, {
      topic,
      partition: wholeNumber('partition', partition) ?? 0,
      offset: wholeNumber('offset', offset) ?? 0,
    });
    if (record !== null) return role === 'viewer' ? recordWithoutSecrets(record) : record;
    throw new ConsoleError(404, 'NO_RECORD', `There is no record at offset ${offset} of ${topic}-${partition}. It may have been deleted.`);
  }

  /** A client that asks for a missing topic would wait for it, or create it. */
  async function existingTopic(topic: string): Promise<string> {
    await describeTopic(admin, topic);
    return topic;
  }
}

/** @throws ConsoleError or FilterError that names what is wrong */
function queryOf(topic: string, query: Readonly<Record<string, string | undefined>>, { role }: ConsoleUser): RecordQuery {
  const from = (['newest', 'oldest', 'offset', 'time'] as const).find((name) => name === (query['from'] ?? 'newest'));
  if (from === undefined) throw new ConsoleError(400, 'WRONG_REQUEST', `from=${query['from']}: expected newest, oldest, offset or time`);
  return {
    topic,
    partition: wholeNumber('partition', query['partition']),
    from,
    at: wholeNumber('at', query['at']),
    limit: Math.min(MAX_ROWS, wholeNumber('limit', query['limit']) ?? 200),
    isLive: query['live'] === 'true',
    filter: recordFilter(query),
    hidesSecrets: role === 'viewer',
  };
}

function wholeNumber(name: string, text: string | undefined): number | undefined {
  if (text === undefined || text === '') return undefined;
  if (!/^\d{1,16}$/.test(text)) throw new ConsoleError(400, 'WRONG_REQUEST', `${name}=${text}: expected a whole number of at least 0`);
  return Number(text);
}

/** The headers of the guard, which a hijacked response would lose. */
function pickHeaders(headers: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).flatMap(([name, value]) => (typeof value === 'string' ? [[name, value]] : [])));
}
