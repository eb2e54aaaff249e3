/** Writing records: typed ones, and copies. */
import type { FastifyInstance } from 'fastify';
import type { Draft, NewRecord, TopicSchemas } from '../api.js';
import { apiError, beforeChange, ConsoleError, UnknownOutcome } from '../errors.js';
import type { ImportedRecord } from '../record-lines.js';
import type { Services } from '../services.js';
import { isRefusal } from '../topic-producer.js';
import { existingRecord, type OfRecord, type OfTopic, viewOf, wholeRecord } from './record-routes.js';

/** A larger record would make the dialog slow. */
const MAX_DRAFT_BYTES = 2 * 1024 * 1024;

export function addProduceRoutes(server: FastifyInstance, services: Services): void {
  const { producer, decoder, writer, cluster, bootstrapServers } = services;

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
      ...(await beforeChange(writer.bytesOf(topic, body), bootstrapServers)),
      ...(partition !== undefined && { partition }),
      ...(timestamp !== undefined && { timestamp }),
    });
  });

  /** Writes a record again, byte for byte, to the same topic or to another. */
  server.post<OfRecord & { Body: { topic: string } }>('/api/topics/:topic/records/:partition/:offset/copies', async (request) => {
    checkMembers(request.body, ['topic']);
    const stored = await beforeChange(existingRecord(services, request.params), bootstrapServers);
    // In another topic, the copy would have no masks.
    const { key, value, headers } = wholeRecord(await decoder.decode(stored, viewOf(services, request))).record;
    // The producer of the record may have chosen its partition. In another one, compaction would keep both values of the key.
    const place = request.body.topic === stored.topic ? { partition: stored.partition } : {};
    return send(request.body.topic, flag(request.query, 'plain', false), { key, value, headers, ...place });
  });

  async function send(topic: string, allowsPlain: boolean, record: ImportedRecord): Promise<{ partition: number; offset: number }> {
    const target = await beforeChange(producer.open(topic), bootstrapServers);
    const checkSchemas = allowsPlain ? null : await writer.schemaCheck(topic);
    await checkSchemas?.(record);
    const { partition, offset } = await target.send(record).catch((error: unknown) => {
      const { status, code, message } = apiError(error, bootstrapServers);
      throw new (isRefusal(error) ? ConsoleError : UnknownOutcome)(status, code, message);
    });
    cluster.refresh();
    return { partition, offset };
  }
}

export function checkMembers(body: unknown, members: readonly string[]): void {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw new ConsoleError(400, 'WRONG_REQUEST', `expected an object with ${members.join(', ')}`);
  const unknown = Object.keys(body).find((name) => !members.includes(name));
  if (unknown !== undefined)
    throw new ConsoleError(400, 'WRONG_REQUEST', `the member '${unknown}' is unknown; expected ${members.join(', ')}`);
}

export function flag(query: OfTopic['Querystring'], name: string, fallback: boolean): boolean {
  const text = query[name] ?? String(fallback);
  if (text !== 'true' && text !== 'false') throw new ConsoleError(400, 'WRONG_REQUEST', `${name}=${text}: expected true or false`);
  return text === 'true';
}
