/** An HTTP server for Prometheus. It does not keep the process alive. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { type HttpServer, serveHttp } from '@millrace/platform';
import { PROMETHEUS_CONTENT_TYPE } from './prometheus-text.js';

export interface MetricsServerOptions {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** Returns the text of /metrics. If it rejects, the response is the message with status 500. */
  readonly metrics: () => Promise<string>;
  /** Whether /ready responds with 200. Default: always. */
  readonly isReady?: () => boolean;
  /** Pages by their path, which can replace /ready. Each returns its text, whether its status is 200 or 503, and words for the header Millrace-Reasons. */
  readonly checks?: ReadonlyMap<
    string,
    () => Promise<{ readonly passes: boolean; readonly text: string; readonly reasons?: readonly string[] }>
  >;
}

export type MetricsServer = HttpServer;

interface Page {
  readonly status: number;
  readonly type: string;
  readonly text: string;
  readonly reasons?: readonly string[] | undefined;
}

const compress = promisify(gzip);
const MIN_COMPRESSED_LENGTH = 1_000;

/** @throws Error with the code EADDRINUSE, EACCES, … if it cannot listen */
export function startMetricsServer(options: MetricsServerOptions): Promise<MetricsServer> {
  const pages = new Pages(options);
  return serveHttp(options, (request, response) => void respond(pages, request, response));
}

async function respond(pages: Pages, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { status, type, text, reasons } = await pages.get(request);
  const isCompressed = text.length >= MIN_COMPRESSED_LENGTH && /\bgzip\b/.test(request.headers['accept-encoding'] ?? '');
  const body = isCompressed ? await compress(text) : Buffer.from(text);
  response.writeHead(status, {
    'content-type': type,
    'content-length': body.length,
    ...(reasons !== undefined && { 'millrace-reasons': reasons.join(', ') }),
    ...(isCompressed && { 'content-encoding': 'gzip' }),
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

class Pages {
  readonly #options: MetricsServerOptions;
  /** Scrapes at the same time get the same text, so that many scrapers do not cost more than one. */
  #scrape: Promise<Page> | null = null;

  constructor(options: MetricsServerOptions) {
    this.#options = options;
  }

  async get(request: IncomingMessage): Promise<Page> {
    const { method, url = '' } = request;
    const path = url.replace(/\?.*$/s, '');
    if (method !== 'GET' && method !== 'HEAD') return page(405, 'Method not allowed');
    if (path === '/' || path === '/metrics') return (this.#scrape ??= this.#metrics().finally(() => (this.#scrape = null)));
    // The second one is the path of the Java agent.
    if (path === '/health' || path === '/-/healthy') return page(200, 'healthy');
    const check = this.#options.checks?.get(path);
    if (check !== undefined)
      return check().then(
        ({ passes, text, reasons }) => ({ ...page(passes ? 200 : 503, text), reasons }),
        (error: unknown) => page(500, String(error)),
      );
    if (path === '/ready') return this.#options.isReady?.() === false ? page(503, 'not ready') : page(200, 'ready');
    return page(404, 'Not found. The metrics are at /metrics');
  }

  async #metrics(): Promise<Page> {
    try {
      return { status: 200, type: PROMETHEUS_CONTENT_TYPE, text: await this.#options.metrics() };
    } catch (error) {
      return page(500, (error as Error).message);
    }
  }
}

function page(status: number, text: string): Page {
  return { status, type: 'text/plain; charset=utf-8', text: `${text}\n` };
}
