/**
 * Looks up host names for connections. Node.js runs two lookups at a time for the whole process, and cannot cancel one. If every attempt to
 * connect started its own, those of one name without a response would fill that queue and hold up all other names, also the application's.
 */
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { performance } from 'node:perf_hooks';
import { withoutBrackets } from '@millrace/text/address';
import { withLookupThread } from './thread-pool.js';

export type Resolve = (host: string, options: LookupOptions) => Promise<LookupAddress[]>;

/** A lookup that fails after this time has waited for a name server. Quicker failures cost nothing, so they are not remembered. */
const SLOW_MS = 1000;
/** Java remembers failures for the same time. */
const FAILURE_MEMORY_MS = 10_000;
const MAX_SILENT_NAMES = 1000;
const MAX_NAME_LENGTH = 255;

export class NameLookups {
  readonly #resolve: Resolve;
  readonly #nowMs: () => number;
  readonly #running = new Map<string, Promise<LookupAddress[]>>();
  /** Names whose last lookup failed slowly, the oldest first. */
  readonly #silent = new Map<string, { readonly error: Error; readonly untilMs: number }>();
  #lastRetry: Promise<unknown> = Promise.resolve();

  constructor(resolve: Resolve, nowMs: () => number) {
    this.#resolve = resolve;
    this.#nowMs = nowMs;
  }

  addresses(host: string, { family = 0, hints = 0 }: LookupOptions = {}): Promise<LookupAddress[]> {
    const key = `${family} ${hints} ${host}`;
    const running = this.#running.get(key);
    if (running !== undefined) return running;
    const silent = this.#silent.get(key);
    if (silent !== undefined && this.#nowMs() < silent.untilMs) return Promise.reject(silent.error);
    const start = (): Promise<LookupAddress[]> => this.#lookUp(key, host, { family, hints });
    // Silent names are tried one at a time, so that one of the two threads stays free for the others.
    const lookup = (silent === undefined ? start() : this.#lastRetry.then(start)).finally(() => this.#running.delete(key));
    if (silent !== undefined) this.#lastRetry = lookup.catch(() => {});
    this.#running.set(key, lookup);
    return lookup;
  }

  async #lookUp(key: string, host: string, options: LookupOptions): Promise<LookupAddress[]> {
    const begunMs = this.#nowMs();
    this.#silent.delete(key);
    try {
      return await this.#resolve(host, options);
    } catch (error) {
      const tookMs = this.#nowMs() - begunMs;
      if (tookMs >= SLOW_MS && host.length <= MAX_NAME_LENGTH) this.#remember(key, error as Error, tookMs);
      throw error;
    }
  }

  #remember(key: string, error: Error, tookMs: number): void {
    const [oldest] = this.#silent.keys();
    if (this.#silent.size >= MAX_SILENT_NAMES) this.#silent.delete(oldest!);
    this.#silent.set(key, { error, untilMs: this.#nowMs() + Math.min(tookMs, FAILURE_MEMORY_MS) });
  }
}

/** The function that `shareNameLookups` has replaced. */
let systemLookup: typeof dns.lookup | null = null;

const ofProcess = new NameLookups(
  (host, options) =>
    withLookupThread(
      () =>
        new Promise((resolve, reject) => {
          (systemLookup ?? dns.lookup)(host, { ...options, all: true }, (error, addresses) =>
            error === null ? resolve(addresses) : reject(error),
          );
        }),
    ),
  () => performance.now(),
);

/** The option `lookup` of sockets. */
export const sharedLookup: LookupFunction = (host, options, done) => {
  ofProcess.addresses(host, options).then(
    (addresses) => (options.all === true ? done(null, [...addresses]) : done(null, addresses[0]!.address, addresses[0]!.family)),
    (error: NodeJS.ErrnoException) => done(error, ''),
  );
};

/**
 * The options with which a socket finds its address. If a name has several addresses, Node.js abandons each but the last after 250 ms. A
 * distant broker needs longer, and the last address is often one of IPv6 that cannot be reached.
 */
export function addressOptions(timeoutMs: number = 10_000): { lookup: LookupFunction; autoSelectFamilyAttemptTimeout: number } {
  return { lookup: sharedLookup, autoSelectFamilyAttemptTimeout: Math.round(Math.min(Math.max(timeoutMs / 4, 250), 10_000)) };
}

/**
 * Makes all sockets of this process share their lookups, also those of `fetch` and of other libraries, which have no option for it. It
 * wraps `dns.lookup`, so it is for the owner of the process to call, and never for a library.
 */
export function shareNameLookups(): void {
  if (systemLookup !== null) return;
  systemLookup = dns.lookup;
  // A proxy keeps the properties that `util.promisify` reads.
  dns.lookup = new Proxy(dns.lookup, {
    apply: (lookup, self, args: unknown[]): unknown => Reflect.apply(isOfSocket(args) ? sharedLookup : lookup, self, args),
  });
}

/** Other calls can have options that a shared lookup would ignore, such as the order of the addresses. */
function isOfSocket([host, options, done]: unknown[]): boolean {
  if (typeof host !== 'string' || host === '' || isIP(host) !== 0 || typeof done !== 'function') return false;
  return typeof options === 'object' && options !== null && Object.keys(options).every((name) => ['family', 'hints', 'all'].includes(name));
}

/** `fetch` has no option `lookup`, and starts one for each connection. So requests wait here until the name server has responded. */
export async function fetchAfterLookup(url: string, init: RequestInit = {}, lookups: NameLookups = ofProcess): Promise<Response> {
  if (systemLookup !== null) return fetch(url, init);
  const { signal } = init;
  signal?.throwIfAborted();
  await new Promise<unknown>((resolve, reject) => {
    const abort = (): void => reject(signal?.reason as Error);
    signal?.addEventListener('abort', abort);
    lookups
      .addresses(withoutBrackets(new URL(url).hostname))
      .finally(() => signal?.removeEventListener('abort', abort))
      // An unknown name is a response too, and a proxy may know it.
      .then(resolve, (error: NodeJS.ErrnoException) => (error.code === 'ENOTFOUND' ? resolve(null) : reject(error)));
  });
  return fetch(url, init);
}
