/** How each topic is cleaned up, for the list of topics. */
import type { Admin } from '@millrace/client';
import type { Clock } from '@millrace/platform';
import type { Retention } from './api.js';

/** Settings change seldom, and each request names all topics. */
const MAX_AGE_MS = 30_000;

export class RetentionWatch {
  readonly #admin: Admin;
  readonly #clock: Clock;
  #last: { readonly topics: ReadonlySet<string>; readonly untilMs: number; readonly found: Promise<Map<string, Retention>> } | null = null;

  constructor(admin: Admin, clock: Clock) {
    this.#admin = admin;
    this.#clock = clock;
  }

  /** Leaves out the topics whose settings the console may not read. */
  read(topics: readonly string[]): Promise<ReadonlyMap<string, Retention>> {
    const [last, nowMs] = [this.#last, this.#clock.monotonic()];
    if (last !== null && nowMs < last.untilMs && topics.every((topic) => last.topics.has(topic))) return last.found;
    this.#last = { topics: new Set(topics), untilMs: nowMs + MAX_AGE_MS, found: this.#take(topics) };
    return this.#last.found;
  }

  refresh(): void {
    this.#last = null;
  }

  async #take(topics: readonly string[]): Promise<Map<string, Retention>> {
    const keys = ['cleanup.policy', 'retention.ms', 'retention.bytes'];
    const resources = topics.map((name) => ({ type: 'topic' as const, name, names: keys }));
    const described = resources.length === 0 ? [] : await this.#admin.describeConfigs(resources).catch(() => []);
    const found = new Map<string, Retention>();
    for (const { name, configs, error } of described) {
      const [policy, ms, bytes] = keys.map((key) => configs.find((config) => config.name === key)?.value);
      if (error === null) found.set(name, { policy: policy ?? 'delete', ms: Number(ms ?? -1), bytes: Number(bytes ?? -1) });
    }
    return found;
  }
}
