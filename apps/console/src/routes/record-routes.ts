/** Records: a stream for the list, a file with all that match, and one record as a whole. */
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { sleep } from '@millrace/platform/waiting';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { type Decoder, decoders, type ExportState, type RecordEvents, type RecordRow } from '../api.js';
import { apiError, ConsoleError } from '../errors.js';
import { originTopics } from '../failure-headers.js';
import type { TopicMasks } from '../masks.js';
import { type DecodedRecord, recordRow, type ShownRecord, type View } from '../record-content.js';
import { exportedLine } from '../record-lines.js';
import { listRecords } from '../record-list.js';
import {
  allRecords,
  describeTopic,
  exportRecords,
  followRecords,
  type Range,
  readRecord,
  type RecordBatch,
  type RecordQuery,
  waitingRecords,
} from '../record-reader.js';
import { FilterError } from '../search/filter-messages.js';
import { RecordSearch } from '../search/record-search.js';
import { recordWithoutSecrets } from '../secrets.js';
import type { Services } from '../services.js';

export interface OfTopic {
  Params: { topic: string };
  Querystring: Record<string, string | undefined>;
}

export interface OfRecord extends OfTopic {
  Params: { topic: string; partition: string; offset: string };
}

/** A list shows the beginning of a value. The rest comes when somebody opens the record. */
const PREVIEW_CHARS = 2_000;
/** More would make the page slow. The rest can be downloaded. */
const MAX_SHOWN_CHARS = 512 * 1024;
const MAX_ROWS = 5_000;
const MAX_FAILURE_CHARS = 1_000;
/** A live list reports a transaction that delays it for this long. */
const TRANSACTION_CHECK_MS = 2_000;

export function addRecordRoutes(server: FastifyInstance, services: Services): void {
  const { admin, decoder, bootstrapServers, requestIds } = services;

  /** Server-sent events; see `RecordEvents`. */
  server.get<OfTopic>('/api/topics/:topic/records', async (request, reply) => {
    reply.hijack();
    const output = reply.raw;
    const closed = new AbortController();
    output.on('close', () => closed.abort());
    output.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store', ...pickHeaders(reply.getHeaders()) });
    const send = async <Name extends keyof RecordEvents>(name: Name, data: RecordEvents[Name]): Promise<void> => {
      if (closed.signal.aborted || output.write(`event: ${name}\ndata: ${JSON.stringify(data)}\n\n`)) return;
      // A browser that does not keep up must not fill the memory.
      await once(output, 'drain', { signal: closed.signal }).catch(() => {});
    };
    const total = { scanned: 0, matched: 0, skipped: 0, waiting: 0, undecoded: { count: 0, first: null as string | null } };
    // An EventSource does not see the body of an error response, so failures are events too.
    try {
      const query = await queryOf(services, request);
      const isLive = request.query['live'] === 'true';
      const sendProgress = (): Promise<void> =>
        send('progress', { ...total, ...(query.filter !== null && { misfits: query.filter.misfits }) });
      const sendAll = async <End>(batches: AsyncGenerator<RecordBatch, End, void>): Promise<End> => {
        for (;;) {
          const step = await batches.next();
          if (step.done === true) return step.value;
          const { rows, withdrawn, problems, scanned, skipped } = step.value;
          total.scanned += scanned;
          total.matched += rows.length - withdrawn.length;
          total.skipped += skipped;
          total.undecoded.count += problems.length;
          total.undecoded.first ??= problems[0] ?? null;
          if (withdrawn.length > 0) await send('withdrawn', withdrawn);
          if (rows.length > 0)
            await send(
              'records',
              rows.map((row) => recordRow(row, PREVIEW_CHARS)),
            );
          await sendProgress();
          // Decoding takes time: other requests get their turn.
          await setImmediate();
        }
      };
      // The page says which partitions are missing. An export could not, so it leaves out none.
      const currentRanges = (): Promise<Range[]> => allRecords(admin, query, (leaderId) => services.brokers.isDown(leaderId));
      const ranges = await currentRanges();
      const sendWaiting = async (since: readonly Range[]): Promise<void> => {
        const waiting = await waitingRecords(admin, since);
        if (waiting === total.waiting) return;
        total.waiting = waiting;
        await sendProgress();
      };
      const watchTransactions = async (): Promise<void> => {
        while (!closed.signal.aborted) {
          // The page reports an outage by itself, and a live list continues after it.
          const since = await currentRanges().catch(() => []);
          await sleep(services.timers, TRANSACTION_CHECK_MS, { signal: closed.signal });
          if (!closed.signal.aborted) await sendWaiting(since).catch(() => {});
        }
      };
      const sendList = async (): Promise<void> => {
        const end = await sendAll(listRecords(services, query, ranges, closed.signal));
        // The count comes last, so that its requests do not delay the rows.
        if (!isLive && !closed.signal.aborted) await sendWaiting(ranges);
        await send(isLive ? 'listed' : 'end', end);
      };
      // New records have a consumer of their own, so that a search through the whole topic does not delay them.
      await Promise.all([
        sendList(),
        isLive && sendAll(followRecords(services, query, ranges, closed.signal)),
        isLive && watchTransactions(),
      ]);
    } catch (error) {
      const { code, message } = apiError(error, bootstrapServers);
      await send('failure', { code, message });
    }
    closed.abort();
    output.end();
  });

  /** All records that match, as a file with a line of JSON for each. It is read as fast as the client takes it. */
  server.get<OfTopic>('/api/topics/:topic/export', async (request, reply) => {
    const { id } = request.query;
    const state: Partial<ExportState> = id === undefined ? {} : requestIds.get(id);
    state.hasBegun = true;
    reply.raw.on('close', () => (state.hasEnded = true));
    const fail = (error: unknown): void => {
      if (state.hasEnded !== true) state.failure = apiError(error, bootstrapServers).message.slice(0, MAX_FAILURE_CHARS);
    };
    try {
      const file = (await exportedFile(request, reply)).on('error', fail);
      return reply
        .header('content-disposition', `attachment; filename="${request.params.topic}.jsonl"`)
        .type('application/jsonl')
        .send(file);
    } catch (error) {
      fail(error);
      throw error;
    }
  });

  server.get<{ Params: { id: string } }>('/api/exports/:id', ({ params }): ExportState => {
    const { hasBegun, hasEnded, failure } = requestIds.get(params.id);
    return { hasBegun, hasEnded, failure };
  });

  async function exportedFile(request: FastifyRequest<OfTopic>, reply: FastifyReply): Promise<Readable> {
    const { topic } = request.params;
    const query = await queryOf(services, request);
    const { partitions } = await describeTopic(admin, topic);
    const offline = partitions.find(({ leader, partition }) => leader === null && partition === (query.partition ?? partition));
    if (offline !== undefined)
      throw new ConsoleError(503, 'LEADER_NOT_AVAILABLE', `${topic}-${offline.partition} has no leader, so the file would be incomplete.`);
    const closed = new AbortController();
    reply.raw.on('close', () => closed.abort());
    async function* lines(): AsyncGenerator<string> {
      for await (const { rows } of exportRecords(services, query, closed.signal)) {
        if (rows.length > 0) yield rows.map((row) => exportedLine(row, query.view)).join('');
        await setImmediate();
      }
    }
    const rest = lines();
    const first = await rest.next();
    const { count = 0, first: example } = query.filter?.misfits.mistyped ?? {};
    // An empty file would look as if the expression had been answered.
    if (first.done === true && count > 0)
      throw new FilterError(`No record matches, and the expression does not fit ${count} of them: ${example}`);
    async function* all(): AsyncGenerator<string> {
      if (first.done !== true) yield first.value;
      yield* rest;
    }
    // Also a file that is never read must close its consumer.
    return Readable.from(all(), { objectMode: false }).on('close', () => void rest.return(undefined).catch(() => {}));
  }

  server.get<OfRecord>('/api/topics/:topic/records/:partition/:offset', async (request): Promise<RecordRow> => {
    return recordRow(await decoder.decode(await existingRecord(services, request.params), viewOf(services, request)), MAX_SHOWN_CHARS);
  });

  /** The bytes of the value as a file. */
  server.get<OfRecord>('/api/topics/:topic/records/:partition/:offset/value', async (request, reply) => {
    const { params } = request;
    const view = viewOf(services, request);
    const record = await existingRecord(services, params);
    if ((view.masksOf(record)?.value ?? null) !== null) throw maskedError();
    const { value } = view.hidesSecrets ? recordWithoutSecrets(record) : record;
    const name = `${params.topic}-${params.partition}-${params.offset}.bin`;
    return reply
      .header('content-disposition', `attachment; filename="${name.replaceAll(/[^\w.-]/g, '_')}"`)
      .type('application/octet-stream')
      .send(Buffer.from(value ?? new Uint8Array()));
  });
}

/** The record as it is stored. Only `RecordDecoder` makes it fit for a user. */
export async function existingRecord({ admin, client }: Services, { topic, partition, offset }: OfRecord['Params']): Promise<ShownRecord> {
  const record = await readRecord(admin, client, {
    topic,
    partition: wholeNumber('partition', partition) ?? 0,
    offset: wholeNumber('offset', offset) ?? 0,
  });
  if (record !== null) return record;
  throw new ConsoleError(
    404,
    'NO_RECORD',
    `There is no committed record at offset ${offset} of ${topic}-${partition}. It may have been deleted.`,
  );
}

/** @throws ConsoleError if the user may not see all of it */
export function wholeRecord(decoded: DecodedRecord): DecodedRecord {
  if (decoded.key.isMasked || decoded.value.isMasked || decoded.headers.some(([, { isMasked }]) => isMasked)) throw maskedError();
  return decoded;
}

function maskedError(): ConsoleError {
  return new ConsoleError(403, 'MASKED', 'Your role may not see all of this record, so it cannot be downloaded, copied or edited.');
}

export function viewOf({ masks }: Services, { query, user: { role } }: Pick<FastifyRequest<OfTopic>, 'query' | 'user'>): View {
  const decoderOf = (name: string): Decoder => {
    const decoder = decoders.find((known) => known === (query[name] ?? 'auto'));
    if (decoder === undefined)
      throw new ConsoleError(400, 'WRONG_REQUEST', `${name}=${query[name]}: expected one of ${decoders.join(', ')}`);
    return decoder;
  };
  // Consecutive records mostly have the same masks, which take time to combine.
  let last: { readonly key: string; readonly masks: TopicMasks | null } | null = null;
  const masksOf = ({ topic, headers }: ShownRecord): TopicMasks | null => {
    const origins = originTopics(headers);
    const key = origins.length === 0 ? topic : JSON.stringify([topic, origins]);
    if (last?.key !== key) last = { key, masks: masks.of(topic, role, origins) };
    return last.masks;
  };
  return { key: decoderOf('keyAs'), value: decoderOf('valueAs'), hidesSecrets: role === 'viewer', masksOf };
}

/** @throws ConsoleError or FilterError that names what is wrong */
async function queryOf(services: Services, request: FastifyRequest<OfTopic>): Promise<RecordQuery> {
  const { params, query } = request;
  const from = (['newest', 'oldest', 'offset', 'time'] as const).find((name) => name === (query['from'] ?? 'newest'));
  if (from === undefined) throw new ConsoleError(400, 'WRONG_REQUEST', `from=${query['from']}: expected newest, oldest, offset or time`);
  return {
    topic: params.topic,
    partition: wholeNumber('partition', query['partition']),
    from,
    at: wholeNumber('at', query['at']),
    limit: Math.max(1, Math.min(MAX_ROWS, wholeNumber('limit', query['limit']) ?? 200)),
    view: viewOf(services, request),
    filter: await RecordSearch.start(services.filters, query),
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
