/** What went wrong in a soak, and the loops that keep it going. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Every wait of a soak ends after this time, which is generous even on a machine that is busy with other work. */
export const PATIENCE_MS = 300_000;
const MAX_TEXTS = 100;

/** Counts texts. Those that differ only in their numbers count as the first of them. */
export class Tally {
  readonly #entries = new Map<string, { readonly first: string; readonly at: string; count: number }>();

  /** Returns true for a new kind of text. */
  add(text: string): boolean {
    const kind = text.replaceAll(/[\w-]{22,}|\d+/g, '#').slice(0, 200);
    const key = this.#entries.has(kind) || this.#entries.size < MAX_TEXTS ? kind : 'others';
    const entry = this.#entries.get(key) ?? { first: text.slice(0, 1_000), at: new Date().toISOString(), count: 0 };
    this.#entries.set(key, entry);
    return ++entry.count === 1;
  }

  get entries(): { readonly first: string; readonly at: string; readonly count: number }[] {
    return [...this.#entries.values()];
  }
}

export interface Activity {
  readonly name: string;
  rounds: number;
  /** The longest time for one round, with its retries. */
  longestMs: number;
}

export class Journal {
  /** Each of them fails the soak. */
  readonly failures: Tally = new Tally();
  /** Errors that faults may cause: failed calls that were repeated, and errors in the logs. */
  readonly errors: Tally = new Tally();
  readonly activities: Activity[] = [];

  readonly fail = (problem: string): void => {
    if (this.failures.add(problem)) console.error(`FAILURE ${problem}`);
  };

  /** Calls `attempt` until it resolves. @throws Error if it still rejects after `PATIENCE_MS` */
  async retry<T>(name: string, attempt: () => Promise<T>): Promise<T> {
    for (const end = performance.now() + PATIENCE_MS; ; await sleep(1_000)) {
      try {
        return await attempt();
      } catch (error) {
        if (performance.now() > end) throw error;
        this.errors.add(`${name}: ${String(error)}`);
      }
    }
  }

  /** Starts a round every `intervalMs` until the signal, and at least one. A round that rejects or hangs is a failure. */
  async repeat(name: string, intervalMs: number, signal: AbortSignal, round: (index: number) => Promise<void>): Promise<void> {
    const activity = { name, rounds: 0, longestMs: 0 };
    this.activities.push(activity);
    do {
      const start = performance.now();
      try {
        await patiently('a round', round(activity.rounds));
      } catch (error) {
        return this.fail(`${name} has stopped: ${String(error)}`);
      }
      const tookMs = performance.now() - start;
      activity.rounds++;
      activity.longestMs = Math.max(activity.longestMs, Math.round(tookMs));
      if (tookMs < intervalMs) await pause(intervalMs - tookMs, signal);
    } while (!signal.aborted);
  }
}

/** Ends early at the signal. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => {});
}

/** @throws Error if the work takes longer than `PATIENCE_MS` */
export function patiently<T>(what: string, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error(`${what} took more than ${PATIENCE_MS / 1_000} s`)), PATIENCE_MS);
    void work.then(resolve, reject).finally(() => clearTimeout(late));
  });
}

/** A condition that rejects counts as false. @throws Error after `PATIENCE_MS` */
export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  let cause = '';
  for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await sleep(500)) {
    try {
      if (await condition()) return;
    } catch (error) {
      cause = `: ${String(error)}`;
    }
  }
  throw new Error(`waited ${PATIENCE_MS / 1_000} s for ${what}${cause}`);
}

/** Returns the body of the response. @throws Error unless the status is 2xx */
export async function call(url: string, method = 'GET', body?: object): Promise<string> {
  const content = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  const response = await fetch(url, { method, ...content, signal: AbortSignal.timeout(PATIENCE_MS / 3) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url} returned ${response.status}: ${text}`);
  return text;
}
