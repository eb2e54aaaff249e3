/**
 * Kafka's metrics of connections, by broker and together. Kafka counts a request when it is sent, and everything that is received as a
 * response; its brokers use the same names for what they send and receive.
 */
import { type Clock, countOf, Measurement, type Readings, sizeOf, sumOf } from '@millrace/platform';

class SentAndReceived {
  /** Bytes of each message. */
  readonly sent: Measurement;
  readonly received: Measurement;
  readonly latencyMs: Measurement;

  constructor(clock: Clock) {
    this.sent = new Measurement(clock);
    this.received = new Measurement(clock);
    this.latencyMs = new Measurement(clock);
  }

  get readings(): Readings {
    const { sent, received } = this;
    return {
      ...countOf('request', sent),
      ...sizeOf('request-size', sent),
      ...sumOf('outgoing-byte', sent),
      ...countOf('response', received),
      ...sumOf('incoming-byte', received),
    };
  }
}

/** The responses to one kind of request. */
export class ApiTraffic {
  readonly latencyMs: Measurement;
  readonly throttleMs: Measurement;
  readonly #clock: Clock;
  #lastMs: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.latencyMs = new Measurement(clock);
    this.throttleMs = new Measurement(clock);
  }

  record(latencyMs: number, throttleMs: number): void {
    this.latencyMs.record(latencyMs);
    this.throttleMs.record(throttleMs);
    this.#lastMs = this.#clock.monotonic();
  }

  /** Since the last response; -1 before the first, as in Kafka. */
  get secondsAgo(): number {
    return this.#lastMs === null ? -1 : Math.floor((this.#clock.monotonic() - this.#lastMs) / 1000);
  }
}

/** What one connection reports. */
export interface ConnectionTraffic {
  /** @param nowMs the monotonic time, if the caller has just read it */
  sent(bytes: number, nowMs?: number): void;
  received(bytes: number, nowMs?: number): void;
  /** A response was received. */
  responded(api: string, latencyMs: number, throttleMs: number): void;
  /** @param isRenewal whether the connection was logged in before */
  loggedIn(ms: number, isRenewal: boolean): void;
  loginFailed(isRenewal: boolean): void;
  /** The client did not log in again in time. */
  sessionExpired(): void;
  /** A bootstrap connection has turned out to lead to this broker, for which it counts from here on. */
  assignTo(nodeId: number): void;
  closed(): void;
}

export class Traffic {
  /** Called for each broker that is reached for the first time, with its readings. */
  onNode: ((nodeId: number, readings: Readings) => void) | null = null;
  openConnections = 0;
  expiredSessions = 0;
  readonly #clock: Clock;
  readonly #all: SentAndReceived;
  readonly #nodes = new Map<number, SentAndReceived>();
  readonly #apis = new Map<string, ApiTraffic>();
  readonly #opened: Measurement;
  readonly #closed: Measurement;
  /** The duration of logins in milliseconds. */
  readonly #logins: Measurement;
  readonly #failedLogins: Measurement;
  readonly #renewals: Measurement;
  readonly #failedRenewals: Measurement;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#all = new SentAndReceived(clock);
    this.#opened = new Measurement(clock);
    this.#closed = new Measurement(clock);
    this.#logins = new Measurement(clock);
    this.#failedLogins = new Measurement(clock);
    this.#renewals = new Measurement(clock);
    this.#failedRenewals = new Measurement(clock);
  }

  get readings(): Readings {
    const { sent, received } = this.#all;
    return {
      'connection-count': () => this.openConnections,
      ...countOf('connection-creation', this.#opened),
      ...countOf('connection-close', this.#closed),
      ...this.#all.readings,
      'network-io-rate': () => sent.countRate + received.countRate,
      'network-io-total': () => sent.count + received.count,
      ...countOf('successful-authentication', this.#logins),
      ...countOf('failed-authentication', this.#failedLogins),
      ...countOf('successful-reauthentication', this.#renewals),
      ...countOf('failed-reauthentication', this.#failedRenewals),
      ...sizeOf('reauthentication-latency', this.#renewals),
    };
  }

  /** Measures the responses of these APIs together, from the first call on. */
  watch(...apis: readonly string[]): ApiTraffic {
    const traffic = this.#apis.get(apis[0]!) ?? new ApiTraffic(this.#clock);
    for (const api of apis) this.#apis.set(api, traffic);
    return traffic;
  }

  /** @param nodeId the broker at the other end; null on a server */
  open(nodeId: number | null): ConnectionTraffic {
    const all = this.#all;
    let node = nodeId === null ? null : this.#node(nodeId);
    let isOpen = true;
    this.openConnections++;
    this.#opened.record(1);
    return {
      sent(bytes, nowMs) {
        all.sent.record(bytes, nowMs);
        node?.sent.record(bytes, nowMs);
      },
      received(bytes, nowMs) {
        all.received.record(bytes, nowMs);
        node?.received.record(bytes, nowMs);
      },
      responded: (api, latencyMs, throttleMs) => {
        node?.latencyMs.record(latencyMs);
        this.#apis.get(api)?.record(latencyMs, throttleMs);
      },
      loggedIn: (ms, isRenewal) => (isRenewal ? this.#renewals : this.#logins).record(ms),
      loginFailed: (isRenewal) => (isRenewal ? this.#failedRenewals : this.#failedLogins).record(1),
      sessionExpired: () => {
        this.expiredSessions++;
      },
      assignTo: (id) => {
        node = this.#node(id);
      },
      closed: () => {
        if (!isOpen) return;
        isOpen = false;
        this.openConnections--;
        this.#closed.record(1);
      },
    };
  }

  #node(nodeId: number): SentAndReceived {
    let node = this.#nodes.get(nodeId);
    if (node === undefined) {
      node = new SentAndReceived(this.#clock);
      this.#nodes.set(nodeId, node);
      this.onNode?.(nodeId, { ...node.readings, ...sizeOf('request-latency', node.latencyMs) });
    }
    return node;
  }
}
