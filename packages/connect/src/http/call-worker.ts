/** Requests from one worker to another. `fetch` can neither show a certificate nor use a trust store. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { Tls } from '@millrace/platform';
import { sharedLookup } from '@millrace/platform/internal';
import { contextOptionsOf } from './listeners.js';

export interface WorkerRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export type CallWorker = (
  request: WorkerRequest,
) => Promise<{ readonly status: number; readonly text: string; readonly location: string | null }>;

const TIMEOUT_MS = 90_000;

/** `readTls` is called once, for the first request with HTTPS. */
export function workerCaller(readTls: () => Promise<Tls>): CallWorker {
  let reading: Promise<Tls> | null = null;
  return async ({ method, url, headers, body }) => {
    const tls = url.protocol === 'https:' ? await (reading ??= readTls()) : null;
    const options: https.RequestOptions = {
      method,
      headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body), ...headers },
      agent: false,
      lookup: sharedLookup,
      signal: AbortSignal.timeout(TIMEOUT_MS),
      ...(tls !== null && contextOptionsOf(tls)),
      ...(tls?.verifiesHostName === false && { checkServerIdentity: () => undefined }),
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (tls === null ? http : https).request(url, options, resolve).on('error', reject).end(body);
    });
    return { status: response.statusCode!, text: await text(response), location: response.headers.location ?? null };
  };
}
