/** Receives requests, and writes each body as a record. The response waits for Kafka, so a sender that retries loses nothing. */
import { isUtf8 } from 'node:buffer';
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  type Data,
  defineSource,
  type OptionTable,
  schemaOf,
  type SourceConnector,
  type SourceContext,
  type SourceRecord,
} from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { serveHttp } from '@millrace/platform';
import { parseJsonKeepingDigits } from '@millrace/text';
import { textOfBody } from './body.js';

const options = {
  topic: { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The topic for the bodies of the requests.' },
  'webhook.port': {
    type: 'INT',
    check: '[0,...,65535]',
    importance: 'HIGH',
    doc: 'The port to listen on. With 0, the log names a free one.',
  },
  'webhook.host': { type: 'STRING', default: '127.0.0.1', importance: 'HIGH', doc: 'The address to listen on; 0.0.0.0 for all.' },
  'webhook.secret': {
    type: 'PASSWORD',
    default: null,
    importance: 'HIGH',
    doc: 'Requests need `Authorization: Bearer <secret>`, or a signature.',
  },
  'webhook.signature.header': {
    type: 'STRING',
    default: null,
    doc: 'The header with the HMAC-SHA256 of the body under the secret, in hex. It may begin with `sha256=`.',
  },
  'webhook.format': { type: 'STRING', default: 'json', check: '[json, string, bytes]', doc: 'How the body becomes a value.' },
  'webhook.key.header': { type: 'STRING', default: null, doc: 'The header of the request that becomes the key.' },
  'webhook.headers': { type: 'LIST', default: '', doc: 'Headers of the request that become headers of the record.' },
  'webhook.max.body.bytes': { type: 'INT', default: 524_288, check: '[1,...]', importance: 'LOW', doc: 'Larger requests get 413.' },
  'webhook.timeout.ms': {
    type: 'INT',
    default: 30_000,
    check: '[1,...]',
    importance: 'LOW',
    doc: 'A request that is not written in this time gets 503.',
  },
} as const satisfies OptionTable;

type Context = SourceContext<typeof options>;

/** With the limit of a body, this limits the memory. */
const MAX_OPEN_REQUESTS = 500;
const NOT_AUTHORIZED = 'The secret or the signature is wrong.';
const STOPPING = 'The connector is stopping. Try again.';
const [text, bytes] = [schemaOf('string'), schemaOf('bytes')];

export const webhookSource: SourceConnector = defineSource({
  name: 'millrace.http.WebhookSourceConnector',
  version: MILLRACE_VERSION,
  options,
  async *read(context) {
    const { options: given, signal, logger } = context;
    if (given['webhook.signature.header'] !== null && !given['webhook.secret'])
      throw new Error('webhook.signature.header needs webhook.secret');
    if (given['webhook.secret'] === '')
      throw new Error('webhook.secret is empty. Set a secret, or remove the option to accept all requests');
    const inbox = new Inbox(context);
    const address = { host: given['webhook.host'], port: given['webhook.port'] };
    const server = await serveHttp(address, (request, response) => inbox.receive(request, response)).catch((error: Error) => {
      throw new Error(`webhook.port=${address.port}: ${error.message}`, { cause: error });
    });
    logger.info('listening for requests', { host: address.host, port: server.port });
    try {
      while (!signal.aborted) yield await inbox.take();
    } finally {
      await server.close();
    }
  },
});

class Inbox {
  readonly #context: Context;
  readonly #waiting = new Map<ServerResponse, SourceRecord>();
  #open = 0;
  #wake: () => void = () => {};

  constructor(context: Context) {
    this.#context = context;
    context.signal.addEventListener('abort', () => {
      // Nobody takes these records any more, so the shutdown of the server would wait for them in vain.
      for (const response of this.#waiting.keys()) respond(response, 503, STOPPING);
      this.#waiting.clear();
      this.#wake();
    });
  }

  /** Waits for records, or for the end of the task. */
  async take(): Promise<SourceRecord[]> {
    if (this.#waiting.size === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
    const records = [...this.#waiting.values()];
    this.#waiting.clear();
    return records;
  }

  receive(request: IncomingMessage, response: ServerResponse): void {
    const { options: given, platform } = this.#context;
    if (request.method !== 'POST') return respond(response.setHeader('allow', 'POST'), 405, 'Expected POST.');
    // Otherwise strangers with slow bodies could take all places. A signature can only be checked after the body.
    if (given['webhook.signature.header'] === null && !isAuthorized(request, Buffer.alloc(0), given))
      return respond(response, 401, NOT_AUTHORIZED);
    if (this.#open === MAX_OPEN_REQUESTS) return respond(response, 503, 'Too many requests wait for Kafka. Try again.');
    const timer = platform.timers.schedule(
      given['webhook.timeout.ms'],
      () => finish(503, 'Kafka has not confirmed the record. Try again.'),
      { keepAlive: false },
    );
    this.#open++;
    const finish = (status: number, message: string): void => {
      if (response.writableEnded) return;
      this.#open--;
      this.#waiting.delete(response);
      timer.cancel();
      respond(response, status, message);
    };
    const chunks: Buffer[] = [];
    let size = 0;
    request.on('error', () => finish(400, 'The request is not complete.'));
    request.on('data', (chunk: Buffer) => {
      if ((size += chunk.length) > given['webhook.max.body.bytes'])
        finish(413, `Expected at most ${given['webhook.max.body.bytes']} bytes.`);
      if (response.writableEnded) chunks.length = 0;
      else chunks.push(chunk);
    });
    request.on('end', () => {
      if (response.writableEnded) return;
      const body = Buffer.concat(chunks);
      if (!isAuthorized(request, body, given)) return finish(401, NOT_AUTHORIZED);
      if (this.#context.signal.aborted) return finish(503, STOPPING);
      const onDone = (isWritten: boolean): void => (isWritten ? finish(200, 'Written.') : finish(202, 'The connector has left it out.'));
      try {
        this.#waiting.set(response, { ...recordOf(request, body, given), onDone });
        this.#wake();
      } catch (error) {
        finish(400, `Expected ${given['webhook.format'] === 'json' ? 'JSON' : 'text'}: ${(error as Error).message}`);
      }
    });
  }
}

/** @throws Error if the body does not have the format */
function recordOf(request: IncomingMessage, body: Buffer, given: Context['options']): SourceRecord {
  const format = given['webhook.format'];
  const decoded = (): string => textOfBody({ bytes: body, contentType: headerOf(request, 'content-type'), isCut: false });
  const headers = given['webhook.headers'].map((key) => ({ key, schema: text, value: headerOf(request, key) }));
  return {
    topic: given.topic,
    key: headerOf(request, given['webhook.key.header'] ?? ''),
    valueSchema: format === 'json' ? null : format === 'string' ? text : bytes,
    value: format === 'json' ? (parseJsonKeepingDigits(decoded()) as Data) : format === 'string' ? decoded() : body,
    headers: headers.filter(({ value }) => value !== null),
    sourcePartition: null,
    sourceOffset: null,
  };
}

function isAuthorized(request: IncomingMessage, body: Buffer, given: Context['options']): boolean {
  const { 'webhook.secret': secret, 'webhook.signature.header': signature } = given;
  if (secret === null) return true;
  const expected = signature === null ? `Bearer ${secret}` : createHmac('sha256', secret).update(body).digest('hex');
  const shown = (headerOf(request, signature ?? 'authorization') ?? '').replace(/^sha256=/, '').replace(/^bearer +/i, 'Bearer ');
  // Hashes have the same length, which the comparison in constant time needs.
  const hashOf = (one: string): Buffer => createHash('sha256').update(one).digest();
  return timingSafeEqual(hashOf(shown), hashOf(expected));
}

function headerOf({ headers }: IncomingMessage, name: string): string | null {
  const value = headers[name.toLowerCase()]?.toString();
  if (value === undefined) return null;
  // Node.js reads headers as Latin-1, but most senders write UTF-8.
  const sent = Buffer.from(value, 'latin1');
  return isUtf8(sent) ? sent.toString() : value;
}

function respond(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${message}\n`);
}
