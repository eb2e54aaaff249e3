/** Requests from one worker to another. */
import { httpClient, type HttpClient, type Tls } from '@millrace/platform';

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
  const options = { proxy: false, timeoutMs: TIMEOUT_MS } as const;
  const plain = httpClient(options);
  let secure: Promise<HttpClient> | null = null;
  return async ({ method, url, headers, body }) => {
    if (url.protocol === 'https:') secure ??= readTls().then((tls) => httpClient({ ...options, tls }));
    const client = url.protocol === 'https:' ? await secure! : plain;
    const response = await client.fetch(url.href, {
      method,
      // A worker that has restarted would reset a connection that was kept.
      headers: { 'content-type': 'application/json', connection: 'close', ...headers },
      body,
      redirect: 'manual',
    });
    return { status: response.status, text: await response.text(), location: response.headers.get('location') };
  };
}
