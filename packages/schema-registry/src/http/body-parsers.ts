/** Reads request bodies as JSON, whatever media type they have, and keeps their bytes for forwarding. */
import type { Readable } from 'node:stream';
import { decodeText, TextFileError } from '@millrace/text/decode-text';
import { hasMoreJsonValues } from '@millrace/text';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { RegistryError } from '../core/registry-error.js';
import type { RequestBody } from './call.js';
import { badBody, httpError, WRAPPING_HINT } from './errors.js';
import { consumedTypes } from './headers.js';

/** For the bodies of all requests that have no response yet, such as writes that wait for their turn. */
const MAX_HELD_BYTES = 64 * 1_048_576;
/** The first bytes of a body are not counted, so that large requests cannot keep out the usual ones. */
const UNCOUNTED_BYTES = 32 * 1024;
/** A schema is one value, because it is sent as a string. */
const MAX_VALUES = 100_000;

export function addParsers(server: FastifyInstance, maxBodyBytes: number): void {
  const bodies = new Bodies(maxBodyBytes);
  server.removeAllContentTypeParsers();
  server.addContentTypeParser([...consumedTypes], async (request: FastifyRequest, payload: Readable) =>
    parsed(await bodies.read(request, payload)),
  );
  server.addContentTypeParser('*', (_request, payload, done) => {
    payload.resume();
    done(httpError(415));
  });
  // A body without a content type counts as application/octet-stream, which is accepted too.
  server.addHook('onRequest', (request, _reply, done) => {
    const hasBody = request.headers['transfer-encoding'] !== undefined || Number(request.headers['content-length'] ?? 0) > 0;
    if (hasBody && request.headers['content-type'] === undefined) request.headers['content-type'] = 'application/octet-stream';
    done();
  });
  // This also runs if the client has left, and only when the handler has ended.
  server.addHook('onSend', (request, _reply, payload, done) => {
    bodies.release(request);
    done(null, payload);
  });
}

class Bodies {
  readonly #maxBodyBytes: number;
  readonly #counted = new WeakMap<FastifyRequest, number>();
  #heldBytes = 0;

  constructor(maxBodyBytes: number) {
    this.#maxBodyBytes = maxBodyBytes;
  }

  /** Counts the bytes as they arrive: a size that a client only claims must not keep out others. */
  read(request: FastifyRequest, payload: Readable): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      let length = 0;
      const fail = (error: RegistryError): void => {
        payload.off('data', onData);
        chunks.length = 0;
        reject(error);
      };
      const onData = (chunk: Buffer): void => {
        length += chunk.length;
        chunks.push(chunk);
        if (length > this.#maxBodyBytes) fail(httpError(413));
        else if (!this.#hold(request, length))
          fail(new RegistryError(503, 'Too many large requests are in progress. Send this one again later'));
      };
      if (Number(request.headers['content-length']) > this.#maxBodyBytes) return reject(httpError(413));
      if (payload.destroyed) return reject(httpError(400));
      payload.on('data', onData).once('end', () => resolve(Buffer.concat(chunks.splice(0))));
      payload.on('error', () => fail(httpError(400)));
    });
  }

  release(request: FastifyRequest): void {
    if (this.#heldBytes === 0) return;
    this.#heldBytes -= this.#counted.get(request) ?? 0;
    this.#counted.delete(request);
  }

  #hold(request: FastifyRequest, length: number): boolean {
    if (length <= UNCOUNTED_BYTES) return true;
    this.release(request);
    if (this.#heldBytes + length > Math.max(MAX_HELD_BYTES, this.#maxBodyBytes)) return false;
    this.#counted.set(request, length);
    this.#heldBytes += length;
    return true;
  }
}

function parsed(bytes: Buffer): RequestBody | undefined {
  if (bytes.length === 0) return undefined;
  const text = decodedBody(bytes);
  // The values are counted in UTF-8, because a byte of UTF-16 can look like a quote.
  if (text.length > MAX_VALUES && hasMoreJsonValues(Buffer.from(text), MAX_VALUES))
    throw badBody(`The request body has more than ${MAX_VALUES} values`);
  try {
    return { bytes, value: JSON.parse(text) as unknown };
  } catch (error) {
    throw badBody(`The request body is not valid JSON: ${(error as Error).message}${hintFor(text.slice(0, 4096))}`);
  }
}

function decodedBody(bytes: Buffer): string {
  try {
    return decodeText(bytes, 'The request body', 'verbatim');
  } catch (error) {
    throw error instanceof TextFileError ? badBody(error.message) : error;
  }
}

function hintFor(start: string): string {
  if (/^[ \t]*(?:syntax|edition|message|protocol|record)\b|"schema"\s*:\s*"\{\s*"/m.test(start)) return `. ${WRAPPING_HINT}`;
  if (/"schema"\s*:\s*"(?:[^"\\\n\t]|\\.)*[\n\t]/.test(start))
    return `. A JSON string cannot have raw line breaks or tabs. ${WRAPPING_HINT}`;
  // These are a bare file name, and JSON whose quotes a shell of Windows has changed.
  return /^(?:\S+\.json$|'|\{\s*\w)/.test(start) ? '. Save the body in a file, and send it with curl --data-binary @body.json' : '';
}
