/** Sends an HTTP request to another registry, and reads its response with limits on time and size. */
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Timer, Timers } from '@millrace/platform';

export interface RequestTimeouts {
  readonly timers: Timers;
  readonly connectTimeoutMs: number;
  /** How long the other side may be silent once it is connected. */
  readonly readTimeoutMs: number;
}

export interface TextResponse {
  readonly status: number;
  readonly text: string;
}

/** Longer responses are refused. */
const MAX_RESPONSE_BYTES = 64 * 1_048_576;

/** @param outgoing a request that was created in this turn of the event loop @throws Error without a complete response */
export function sendRequest(outgoing: ClientRequest, body: Buffer | undefined, timeouts: RequestTimeouts): Promise<TextResponse> {
  let timer: Timer | null = null;
  let hasEnded = false;
  return new Promise<TextResponse>((resolve, reject) => {
    const awaitNext = (what: string, timeoutMs: number): void => {
      timer?.cancel();
      if (hasEnded) return;
      const giveUp = (): void => {
        reject(new Error(`no ${what} within ${timeoutMs} ms`));
        outgoing.destroy();
      };
      timer = timeouts.timers.schedule(timeoutMs, giveUp, { keepAlive: false });
    };
    const onProgress = (): void => awaitNext('response', timeouts.readTimeoutMs);
    awaitNext('connection', timeouts.connectTimeoutMs);
    outgoing.once('socket', (socket) => (socket.connecting ? socket.once('connect', onProgress) : onProgress()));
    outgoing.once('finish', onProgress).on('error', reject);
    outgoing.once('response', (response) => {
      onProgress();
      readText(response, onProgress).then((text) => resolve({ status: response.statusCode ?? 500, text }), reject);
    });
    outgoing.end(body);
  }).finally(() => {
    hasEnded = true;
    timer?.cancel();
  });
}

async function readText(response: IncomingMessage, onProgress: () => void): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    onProgress();
    size += chunk.length;
    if (size > MAX_RESPONSE_BYTES) throw new Error(`the response is longer than ${MAX_RESPONSE_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
