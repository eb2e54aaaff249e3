/** Sends requests to the registry, in rounds with increasing pauses. `url-choice.ts` decides the course of each round. */
import { NetworkError } from '@millrace/platform';
import { backoffMs, sleep, withTimeout } from '@millrace/platform/waiting';
import { WarningLimit } from '@millrace/platform/warnings';
import { BoundedMap } from '../bounded-map.js';
import { warnTo } from '../warnings.js';
import { isUnknownId, RegistryError } from './registry-error.js';
import type { FetchResponse, RegistryAuth, RegistrySettings } from './registry-options.js';
import { nextStep, stateAfter, type Outcome, type RoundEvent, type Step, type UrlState } from './url-choice.js';

export interface RegistryRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path with URL-encoded segments. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
  /** Two instances may handle it at the same time with the same result. Default: true only for GET. */
  readonly mayOverlap?: boolean;
}

type LastStep = Exclude<Step, { action: 'start' | 'wait' }>;

interface Failure {
  readonly base: string;
  readonly error: RegistryError;
}

/** Why a call has no response yet, by URL. */
type Troubles = Map<string, string>;

interface AttemptOptions {
  readonly limitMs?: number;
  readonly onTimeout?: () => void;
  readonly abort?: AbortController;
}

const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json';
/** The error codes of an instance that cannot reach the leader, or knows none. */
const lacksLeader: ReadonlySet<number> = new Set([50003, 50004]);
/** How long another instance may take to contradict the denial of an ID. */
const SECOND_OPINION_MS = 5_000;
/** How long an instance that has missed that limit is left out for the same ID. */
const SILENT_MS = 60_000;
const WARN_AFTER_MS = 10_000;
const NO_RESPONSE = 'it has not responded';

export class RegistryHttp {
  readonly #settings: RegistrySettings;
  /** Index of the URL that last responded; it is tried first. */
  #first = 0;
  /** By the URL of an ID. Other IDs still go to that instance, because a wrong denial makes a consumer skip valid records. */
  readonly #silentUntilMs: BoundedMap<string, number>;
  /** The URLs that have not responded since the warning about them. */
  readonly #stillDown = new Set<string>();
  readonly #warnings: WarningLimit;

  constructor(settings: RegistrySettings) {
    this.#settings = settings;
    this.#silentUntilMs = new BoundedMap(settings.cacheSize);
    this.#warnings = new WarningLimit(settings.clock);
  }

  /** Without credentials. @internal */
  get urls(): readonly string[] {
    return this.#settings.urls;
  }

  /** Returns the JSON of the response; undefined if it has no content. */
  async call(request: RegistryRequest): Promise<unknown> {
    const { maxRetries, maxElectionRetries = maxRetries, timers } = this.#settings;
    const troubles: Troubles = new Map();
    const warning = timers.schedule(WARN_AFTER_MS, () => troubles.forEach((trouble, base) => this.#warn(base, trouble)));
    try {
      for (let round = 0; ; round++) {
        const result = await this.#round(request, troubles);
        if (!Array.isArray(result)) return result.json;
        const election = result.find(({ error }) => lacksLeader.has(error.errorCode));
        if (round >= (election === undefined ? maxRetries : maxElectionRetries)) throw withOthers(election ?? result.at(-1)!, result);
        await this.#pause(round);
      }
    } finally {
      warning.cancel();
    }
  }

  /** Carries out the steps of one round. Returns the response, or the failures of all URLs if another round may succeed. */
  async #round(request: RegistryRequest, troubles: Troubles): Promise<{ json: unknown } | Failure[]> {
    const { urls } = this.#settings;
    const first = this.#first;
    const bases = [...urls.slice(first), ...urls.slice(0, first)];
    const states = bases.map((): UrlState => ({ kind: 'unused' }));
    const step = await this.#untilLastStep(request, bases, states, troubles);
    if (step.action === 'fail') return step.errors.map((error, turn) => ({ base: bases[turn]!, error }));
    if (step.action === 'throw' && !isUnknownId(step.error)) throw step.error;
    this.#first = (first + step.turn) % urls.length;
    if (step.action === 'throw') return { json: await this.#secondOpinion(request, step.error, this.#first, urls.length - step.turn - 1) };
    for (const [turn, { kind }] of states.slice(0, step.turn).entries())
      if (kind === 'running') this.#warn(bases[turn]!, `${NO_RESPONSE}, so requests now go to ${bases[step.turn]}`);
    if (step.outcome instanceof RegistryError) throw step.outcome;
    return step.outcome;
  }

  /** Starts attempts and waits for them, and notes their outcomes in `states`. Aborts those that are left. */
  async #untilLastStep(request: RegistryRequest, bases: readonly string[], states: UrlState[], troubles: Troubles): Promise<LastStep> {
    const { timers, maxRetries, retryWaitMs } = this.#settings;
    const rules = { mayOverlap: request.mayOverlap ?? request.method === 'GET', maxRetries, retryWaitMs };
    const running = new Map<number, { abort: AbortController; ended: Promise<[turn: number, Outcome]> }>();
    const start = (turns: readonly number[]): RoundEvent => {
      for (const turn of turns) {
        const base = bases[turn]!;
        const abort = new AbortController();
        states[turn] = { kind: 'running', isRetry: states[turn]!.kind === 'failed' };
        if (!troubles.has(base)) troubles.set(base, NO_RESPONSE);
        running.set(turn, { abort, ended: this.#attempt(base, request, { abort }).then((outcome) => [turn, outcome]) });
      }
      return 'started';
    };
    const wait = async (limitMs: number | null): Promise<RoundEvent> => {
      const next = Promise.race(Array.from(running.values(), ({ ended }) => ended));
      const ended = await (limitMs === null ? next : withTimeout(timers, limitMs, next, () => undefined));
      if (ended === undefined) return 'timeout';
      const [turn, outcome] = ended;
      running.delete(turn);
      states[turn] = stateAfter(outcome);
      this.#note(bases[turn]!, states[turn], troubles);
      return 'ended';
    };
    try {
      for (let event: RoundEvent = 'ended'; ;) {
        const step = nextStep(states, event, rules);
        if (step.action === 'start') event = start(step.turns);
        else if (step.action === 'wait') event = await wait(step.limitMs);
        else return step;
      }
    } finally {
      for (const { abort } of running.values()) abort.abort(new Error('another URL has responded'));
    }
  }

  /** Keeps what the warnings need to know about an attempt that has ended. */
  #note(base: string, state: UrlState, troubles: Troubles): void {
    if (state.kind === 'failed') return void troubles.set(base, state.error.message);
    troubles.delete(base);
    this.#stillDown.delete(base);
  }

  /** Warns once for each outage of a URL, and at most once a minute for one that comes and goes. */
  #warn(base: string, trouble: string): void {
    if (this.#stillDown.has(base) || !this.#warnings.allows(base)) return;
    this.#stillDown.add(base);
    try {
      warnTo(this.#settings.onWarning)('MLR_SLOW_REGISTRY', `a request has waited for the schema registry at ${base}: ${trouble}`);
    } catch {
      // An error of the program's function would otherwise fail the request, or end the process from a timer.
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
      const outcome = await this.#attempt(base, request, { limitMs, onTimeout });
      if (outcome instanceof RegistryError) continue;
      this.#first = index;
      return outcome.json;
    }
    throw denial;
  }

  async #attempt(
    base: string,
    request: RegistryRequest,
    { limitMs = this.#settings.requestTimeoutMs, onTimeout, abort = new AbortController() }: AttemptOptions,
  ): Promise<Outcome> {
    const url = `${base}${request.path}${queryText(request.query)}`;
    const { fetch, timers } = this.#settings;
    const timer = timers.schedule(limitMs, () => {
      onTimeout?.();
      abort.abort(new Error(`no response within ${limitMs} ms`));
    });
    // A program's own fetch may ignore the signal, and the timer would then keep the process alive.
    abort.signal.addEventListener('abort', () => timer.cancel());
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

/** Puts the failures of the other URLs before that of `main`, whose message alone would suggest that they work. */
function withOthers(main: Failure, all: readonly Failure[]): RegistryError {
  if (all.length === 1) return main.error;
  const ordered = [...all.filter((other) => other !== main), main];
  const texts = ordered.map(({ base, error: { message } }) => (message.includes(base) ? message : `${base}: ${message}`));
  const { status, errorCode, url, cause } = main.error;
  return new RegistryError(texts.join('; '), { status, errorCode, url, cause });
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
