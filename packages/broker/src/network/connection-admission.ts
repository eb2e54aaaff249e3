/**
 * Connection limits, shared by the listeners of a broker or by those of a controller. An address over max.connections.per.ip is refused. Over
 * max.connections (KIP-402) or max.connection.creation.rate (KIP-612), of its listener or of all together, a connection waits, unread, until
 * it may start, as in Kafka.
 */
import type { Clock, Timer, Timers } from '@millrace/platform';

export interface ListenerLimits {
  /** max.connections */
  maxConnections: number;
  /** max.connection.creation.rate, per second */
  creationRate: number;
}

export interface ConnectionLimits extends ListenerLimits {
  /** max.connections.per.ip */
  maxConnectionsPerIp: number;
  /** max.connections.per.ip.overrides: address → limit */
  perIpOverrides: ReadonlyMap<string, number>;
  ofListener(name: string): ListenerLimits;
}

export interface AdmittedConnection {
  /** Larger for a connection that was used later. */
  readonly lastUse: number;
  /** Must call `release` before it returns. */
  close(reason: string): void;
}

export interface AdmittedListener {
  readonly name: string;
  readonly connections: ReadonlySet<AdmittedConnection>;
}

export interface NewConnection {
  readonly host: string;
  /** Adds the connection to those of its listener. Call `release` when it has closed. */
  start(): void;
  /** Closes the connection, which was not started. */
  drop(): void;
}

interface ListenerState {
  readonly listener: AdmittedListener;
  readonly waiting: { readonly connection: NewConnection; readonly number: number }[];
  readonly bucket: TokenBucket;
}

/** For each listener. Further connections are refused. */
const MAX_WAITING = 1000;
const SECOND_MS = 1000;

export class ConnectionAdmission {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #limits: () => ConnectionLimits;
  readonly #isProtected: (listenerName: string) => boolean;
  /** Open and waiting connections by address. */
  readonly #byHost = new Map<string, number>();
  readonly #listeners = new Map<AdmittedListener, ListenerState>();
  readonly #bucket = new TokenBucket();
  #openCount = 0;
  #admittedCount = 0;
  #isWorking = false;
  #timer: Timer | null = null;

  /** @param isProtected whether a listener waits only for its own limits, so that clients cannot keep brokers apart */
  constructor(clock: Clock, timers: Timers, limits: () => ConnectionLimits, isProtected: (listenerName: string) => boolean) {
    this.#clock = clock;
    this.#timers = timers;
    this.#limits = limits;
    this.#isProtected = isProtected;
  }

  /** Starts the connection now or when the limits allow it, and returns null; or returns why it is refused. */
  admit(listener: AdmittedListener, connection: NewConnection): string | null {
    const { host } = connection;
    const { maxConnectionsPerIp, perIpOverrides } = this.#limits();
    const limit = perIpOverrides.get(host) ?? maxConnectionsPerIp;
    const count = this.#byHost.get(host) ?? 0;
    if (count >= limit) return `the address has ${count} open connections, and max.connections.per.ip allows ${limit}`;
    const state = this.#listeners.get(listener) ?? { listener, waiting: [], bucket: new TokenBucket() };
    if (state.waiting.length >= MAX_WAITING)
      return `${MAX_WAITING} connections already wait for max.connections or max.connection.creation.rate`;
    this.#listeners.set(listener, state);
    this.#byHost.set(host, count + 1);
    state.waiting.push({ connection, number: this.#admittedCount++ });
    this.update();
    return null;
  }

  /** Call this when a started connection has closed. */
  release(host: string): void {
    this.#openCount--;
    this.#forget(host);
    this.update();
  }

  /** Drops the connections that wait for a listener that closes. */
  remove(listener: AdmittedListener): void {
    for (const { connection } of this.#listeners.get(listener)?.waiting.splice(0) ?? []) {
      this.#forget(connection.host);
      connection.drop();
    }
    this.#listeners.delete(listener);
    this.#retryWhenTokenIsDue();
  }

  /** Starts and closes connections as the limits require. Call this when they have changed. */
  update(): void {
    // Starting or closing a connection can call `release`. The loops below see its effect.
    if (this.#isWorking) return;
    this.#isWorking = true;
    try {
      do this.#closeExcess();
      while (this.#startNext());
    } finally {
      this.#isWorking = false;
    }
    this.#retryWhenTokenIsDue();
  }

  #forget(host: string): void {
    const left = (this.#byHost.get(host) ?? 0) - 1;
    if (left <= 0) this.#byHost.delete(host);
    else this.#byHost.set(host, left);
  }

  /** Starts the connection that has waited longest of those that may start. Returns false if there is none. */
  #startNext(): boolean {
    let next: ListenerState | null = null;
    for (const state of this.#listeners.values())
      if (this.#delayMs(state) === 0 && (next === null || state.waiting[0]!.number < next.waiting[0]!.number)) next = state;
    if (next === null) return false;
    next.bucket.take();
    if (!this.#isProtected(next.listener.name)) this.#bucket.take();
    this.#openCount++;
    next.waiting.shift()!.connection.start();
    return true;
  }

  /** The time until the first waiting connection may start. Infinity if there is none, or if another one must close first. */
  #delayMs({ listener, waiting, bucket }: ListenerState): number {
    if (waiting.length === 0) return Infinity;
    const all = this.#limits();
    const own = all.ofListener(listener.name);
    if (listener.connections.size >= own.maxConnections) return Infinity;
    const nowMs = this.#clock.monotonic();
    const ownMs = bucket.delayMs(own.creationRate, nowMs);
    if (this.#isProtected(listener.name)) return ownMs;
    return this.#openCount >= all.maxConnections ? Infinity : Math.max(ownMs, this.#bucket.delayMs(all.creationRate, nowMs));
  }

  /** There are too many connections if the protected listener got one more, or if max.connections was lowered. */
  #closeExcess(): void {
    const { maxConnections } = this.#limits();
    if (this.#openCount <= maxConnections) return;
    const leastRecent = [...this.#listeners.keys()]
      .flatMap(({ name, connections }) => (this.#isProtected(name) ? [] : [...connections]))
      .toSorted((left, right) => left.lastUse - right.lastUse);
    for (const connection of leastRecent.slice(0, this.#openCount - maxConnections))
      connection.close(`more than max.connections=${maxConnections} are open, and this one was used least recently`);
  }

  #retryWhenTokenIsDue(): void {
    this.#timer?.cancel();
    const delayMs = Math.min(...Array.from(this.#listeners.values(), (state) => this.#delayMs(state)));
    this.#timer = delayMs === Infinity ? null : this.#timers.schedule(Math.ceil(delayMs), () => this.update(), { keepAlive: false });
  }
}

/** Holds the tokens of one second, and is full at first. */
class TokenBucket {
  #tokens = Infinity;
  #filledMs = 0;

  /** Fills the bucket, and returns the time until it has a token. */
  delayMs(rate: number, nowMs: number): number {
    this.#tokens = Math.min(rate, this.#tokens + ((nowMs - this.#filledMs) * rate) / SECOND_MS);
    this.#filledMs = nowMs;
    return this.#tokens >= 1 ? 0 : ((1 - this.#tokens) * SECOND_MS) / rate;
  }

  take(): void {
    this.#tokens--;
  }
}
