/** One instance of the registry without HTTP: its store and its part in the leader election. Simulations run several of these. */
import { type Logger, nodeTimers, type Platform, type Timers } from '@millrace/platform';
import type { Registry } from './core/registry.js';
import type { Decision } from './core/registry-record.js';
import type { Election } from './election/election.js';
import { urlOf, type Identity } from './election/sr-protocol.js';
import type { Operation } from './store/operation.js';
import type { RegistryStore } from './store/registry-store.js';
import { SerialQueue } from './store/serial-queue.js';

export type Leadership = { readonly kind: 'self' } | { readonly kind: 'other'; readonly identity: Identity } | { readonly kind: 'unknown' };

/** Work that only the leader does. */
export interface LeaderTask {
  /** May be called again while the task runs. */
  start(): void;
  stop(): Promise<void>;
}

/** The limit for waiting changes. */
const MAX_WAITING_CHANGES = 1_000;
/** A former leader that is still alive needs a moment to respond to the writes that it has begun. */
const FORMER_LEADER_MS = 1_000;

export class RegistryNode {
  readonly store: RegistryStore;
  /** Runs changes that need several writes one at a time, so that no other such change comes between their check and their writes. */
  readonly changes: SerialQueue = new SerialQueue(MAX_WAITING_CHANGES);
  readonly #election: Election;
  readonly #logger: Logger;
  readonly #timers: Timers;
  /** Called when a leader becomes known. */
  readonly #waiting = new Set<() => void>();
  #leadership: Leadership = { kind: 'unknown' };
  /** The requests that wait for another instance, with its URL. */
  readonly #forwarded = new Map<AbortController, string>();
  readonly #tasks: LeaderTask[] = [];
  #isReady = false;
  readonly #decided: Promise<void>;
  #onDecided: () => void = () => {};

  /** A logger in place of the platform is deprecated. */
  constructor(store: RegistryStore, election: Election, platform: Pick<Platform, 'logger' | 'timers'> | Logger) {
    const { logger, timers } = 'timers' in platform ? platform : { logger: platform, timers: nodeTimers() };
    this.store = store;
    this.#election = election;
    this.#logger = logger;
    this.#timers = timers;
    this.#decided = new Promise((resolve) => {
      this.#onDecided = resolve;
    });
  }

  get registry(): Registry {
    return this.store.registry;
  }

  get leadership(): Leadership {
    return this.#leadership;
  }

  /** Whether everything that was in the log at start has been read. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Adds a task that runs while this instance is the leader. Call it before `elect`. */
  addLeaderTask(task: LeaderTask): void {
    this.#tasks.push(task);
  }

  /** Reads the log to its end. @throws RegistryError if that takes longer than `timeoutMs` */
  async load(timeoutMs: number): Promise<void> {
    await this.store.start(timeoutMs);
    this.#isReady = true;
  }

  /** Joins the election, once requests can be served. Resolves when the first leader is known. */
  elect(): Promise<void> {
    this.#election.start({ onElected: () => this.#onElected(), onFollowing: (leader) => this.#onFollowing(leader) });
    return this.#decided;
  }

  /** Resolves when a leader is known, or after the timeout. Elections are short, so waiting is better than refusing a write. */
  leaderKnown(timeoutMs: number): Promise<void> {
    if (this.#leadership.kind !== 'unknown') return Promise.resolve();
    return new Promise((resolve) => {
      const settle = (): void => {
        timer.cancel();
        this.#waiting.delete(settle);
        resolve();
      };
      const timer = this.#timers.schedule(timeoutMs, settle, { keepAlive: false });
      this.#waiting.add(settle);
    });
  }

  /**
   * Aborts the signal once another instance has replaced `leader`, whose host may have vanished. Losing sight of the leader aborts
   * nothing, because it may still respond.
   * @internal
   */
  async whileLeads<Result>(leader: Identity, send: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const abort = new AbortController();
    this.#forwarded.set(abort, urlOf(leader));
    try {
      return await send(abort.signal);
    } finally {
      this.#forwarded.delete(abort);
    }
  }

  /** @throws NotLeaderError if another instance must handle the request */
  write<Response>(operation: Operation, decide: (registry: Registry) => Decision<Response>): Promise<Response> {
    return this.store.write(operation, decide);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async stop(): Promise<void> {
    this.store.follow();
    for (const settle of this.#waiting) settle();
    await Promise.all(this.#tasks.map((task) => task.stop()));
    await this.#election.stop();
    await this.store.close();
  }

  #onElected(): void {
    this.#leadership = { kind: 'self' };
    this.#logger.info('elected as leader');
    this.store.lead();
    for (const task of this.#tasks) task.start();
    this.#onLeaderKnown();
  }

  #onLeaderKnown(): void {
    this.#onDecided();
    for (const settle of this.#waiting) settle();
    for (const [abort, url] of this.#forwarded) {
      if (this.#follows(url)) continue;
      this.#timers.schedule(FORMER_LEADER_MS, () => abort.abort(new Error(`${url} is no longer the leader`)), { keepAlive: false });
    }
  }

  #follows(url: string): boolean {
    return this.#leadership.kind === 'other' && urlOf(this.#leadership.identity) === url;
  }

  #onFollowing(leader: Identity | null): void {
    // The election also calls this after each rebalance, and after each failed attempt to join.
    if (leader !== null && !this.#follows(urlOf(leader))) this.#logger.info('following the leader', { leader: urlOf(leader) });
    if (leader === null && this.#leadership.kind !== 'unknown') this.#logger.warn('no leader is known, so writes wait for an election');
    this.#leadership = leader === null ? { kind: 'unknown' } : { kind: 'other', identity: leader };
    this.store.follow();
    for (const task of this.#tasks) void task.stop();
    if (leader !== null) this.#onLeaderKnown();
  }
}
