/** Sends requests to the registry. Tries all URLs in turn, and tries again with increasing pauses. */
import { NetworkError } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/internal/waiting';
import { BoundedMap } from '../bounded-map.js';
import { isUnknownId, RegistryError } from './registry-error.js';
import type { FetchResponse, RegistryAuth, RegistrySettings } from './registry-options.js';

export interface RegistryRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path with URL-encoded segments. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
}

const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json';
const retried: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);
/** The error codes of an instance that cannot reach the leader, or knows none. */
const lacksLeader: ReadonlySet<number> = new Set([50003, 50004]);
/** How long another instance may take to contradict the denial of an ID. */
const SECOND_OPINION_MS = 5_000;
/** How long an instance that has missed that limit is left out for the same ID. */
const SILENT_MS = 60_000;

export class RegistryHttp {
  readonly #settings: RegistrySettings;
  /** Index of the URL that last responded; it is tried first. */
  #first = 0;
  /** By the URL of an ID. Other IDs still go to that instance, because a wrong denial makes a consumer skip valid records. */
  readonly #silentUntilMs: BoundedMap<string, number>;

  constructor(settings: RegistrySettings) {
    this.#settings = settings;
    this.#silentUntilMs = new BoundedMap(settings.cacheSize);
  }

  /** Returns the JSON of the response; undefined if it has no content. */
  async call(request: RegistryRequest): Promise<unknown> {
    const { maxRetries, maxElectionRetries = maxRetries, urls } = this.#settings;
    for (let round = 0; ; round++) {
      const failures: RegistryError[] = [];
      const first = this.#first;
      for (let turn = 0; turn < urls.length; turn++) {
        const index = (first + turn) % urls.length;
        const outcome = await this.#attempt(urls[index] ?? '', request);
        if (!(outcome instanceof RegistryError)) {
          this.#first = index;
          return outcome.json;
        }
        if (isUnknownId(outcome)) {
          this.#first = index;
          return this.#secondOpinion(request, outcome, index, urls.length - turn - 1);
        }
        if (outcome.status !== 0 && !retried.has(outcome.status)) throw outcome;
        failures.push(outcome);
      }
      const election = failures.find(({ errorCode }) => lacksLeader.has(errorCode));
      if (round >= (election === undefined ? maxRetries : maxElectionRetries)) throw election ?? failures.at(-1)!;
      await this.#pause(round);
    }
  }

  /** A follower of Confluent's registry denies an ID that it has not read yet, so the `count` instances after it get the request too. */
  async #secondOpinion(request: RegistryRequest, denial: RegistryError, denier: number, count: number): Promise<unknown> {
    const { urls, clock, requestTimeoutMs } = this.#settings;
    const limitMs = Math.min(requestTimeoutMs, SECOND_OPINION_MS);
    for (let turn = 1; turn <= count; turn++) {
      const index = (denier + turn) % urls.length;
      const base = urls[index]!;
      const key = base + request.path;
      if (clock.monotonic() < (this.#silentUntilMs.get(key) ?? 0)) continue;
      const onTimeout = (): void => this.#silentUntilMs.set(key, clock.monotonic() + SILENT_MS, key.length);
      const outcome = await this.#attempt(base, request, limitMs, onTimeout);
      if (outcome instanceof RegistryError) continue;
      this.#first = index;
      return outcome.json;
    }
    throw denial;
  }

  async #attempt(
    base: string,
    request: RegistryRequest,
    limitMs: number = this.#settings.requestTimeoutMs,
    onTimeout?: () => void,
  ): Promise<{ json: unknown } | RegistryError> {
    const url = `${base}${request.path}${queryText(request.query)}`;
    const { fetch, timers } = this.#settings;
    const abort = new AbortController();
    const timer = timers.schedule(limitMs, () => {
      onTimeout?.();
      abort.abort(new Error(`no response within ${limitMs} ms`));
    });
    try {
      const headers = await this.#headers(url, abort.signal);
      const response = await fetch(url, {
        method: request.method,
        headers,
        signal: abort.signal,
        ...(request.body === undefined ? {} : { body: JSON.stringify(request.body) }),
      });
      return await readResponse(response, url);
    } catch (error) {
      if (error instanceof RegistryError) return error;
      return new RegistryError(`cannot reach the schema registry at ${base}: ${reasonOf(error)}`, {
        status: 0,
        errorCode: 0,
        url,
        cause: error,
      });
    } finally {
      timer.cancel();
    }
  }

  async #headers(url: string, signal: AbortSignal): Promise<Record<string, string>> {
    const { auth, headers } = this.#settings;
    return {
      Accept: CONTENT_TYPE,
      'Content-Type': CONTENT_TYPE,
      'Confluent-Accept-Unknown-Properties': 'true',
      ...headers,
      ...(auth === undefined ? {} : { Authorization: await authorization(auth, url, signal) }),
    };
  }

  #pause(round: number): Promise<void> {
    const { retryWaitMs, retryMaxWaitMs, random, timers } = this.#settings;
    const longest = backoffMs(round + 1, retryWaitMs, retryMaxWaitMs);
    // Half of the pause is random, so that clients that failed together do not retry together.
    const waitMs = longest / 2 + (random.float() * longest) / 2;
    return sleep(timers, waitMs);
  }
}

async function readResponse(response: FetchResponse, url: string): Promise<{ json: unknown }> {
  const text = await response.text();
  const json = text === '' ? undefined : jsonOf(text);
  if (response.status >= 200 && response.status < 300) {
    if (json === notJson)
      throw new RegistryError(`the response of ${url} is not JSON: ${excerpt(text)}`, { status: 0, errorCode: 50005, url });
    return { json };
  }
  const { error_code: errorCode, message } = isObject(json) ? json : {};
  throw new RegistryError(
    typeof message === 'string' ? message : `${url} returned HTTP ${response.status}${text === '' ? '' : `: ${excerpt(text)}`}`,
    {
      status: response.status,
      errorCode: typeof errorCode === 'number' ? errorCode : response.status,
      url,
    },
  );
}

const notJson = Symbol('not JSON');

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return notJson;
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function excerpt(text: string): string {
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}

async function authorization(auth: RegistryAuth, url: string, signal: AbortSignal): Promise<string> {
  if ('token' in auth)
    return `Bearer ${typeof auth.token === 'string' ? auth.token : await currentToken(auth.token.bind(auth), url, signal)}`;
  return `Basic ${base64(`${auth.username}:${auth.password}`)}`;
}

/** A token service that fails or hangs is an outage like that of the registry: it has the same timeout and the same retries. */
async function currentToken(token: () => string | Promise<string>, url: string, signal: AbortSignal): Promise<string> {
  try {
    return await new Promise<string>((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
      Promise.resolve(token()).then(resolve, reject);
    });
  } catch (cause) {
    throw new RegistryError(`cannot get a token for the schema registry: ${reasonOf(cause)}`, { status: 0, errorCode: 0, url, cause });
  }
}

function base64(text: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}

/** `fetch` puts the reason into the cause. The message of a NetworkError has it already. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error instanceof NetworkError) return error.message;
  return error.cause instanceof Error ? `${error.message} (${error.cause.message || error.cause.name})` : error.message;
}

function queryText(query: RegistryRequest['query']): string {
  const pairs = Object.entries(query ?? {}).flatMap(([key, value]) =>
    value === undefined ? [] : [`${encodeURIComponent(key)}=${encodeURIComponent(value)}`],
  );
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}
