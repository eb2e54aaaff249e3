/** Kafka's metrics of a client, which `@millrace/metrics/agent` serves. Measuring only adds to numbers, and they are read in a scrape. */
import { loadOnDemand, type Metrics, type MetricSample } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import type { NetworkClient } from './network-client.js';
import type { Telemetry } from './telemetry.js';

/** The names in use, because several clients can have the same ID. */
const taken = new WeakMap<Metrics, Set<string>>();

/** The release whose behaviour this is. */
const KAFKA_VERSION = '4.4.0';
/** What Kafka shows if it is built without git. */
const COMMIT_ID = 'unknown';
/** Brokers without a receiver for telemetry do not announce this API. */
const GET_TELEMETRY_SUBSCRIPTIONS = 71;

/** Kafka's attributes `version` and `commit-id`. */
export const versionAttributes: Readonly<Record<string, () => string>> = { version: () => KAFKA_VERSION, 'commit-id': () => COMMIT_ID };

/** Version and start of a client or a node, under Kafka's names for them. */
export function addAppInfo(metrics: Metrics, domain: string, id: string, startedMs: number): void {
  const [old = '', ...current] = appInfoNames(domain, id);
  metrics.attributes(old, { Version: () => KAFKA_VERSION, CommitId: () => COMMIT_ID, StartTimeMs: () => startedMs });
  const attributes = { ...versionAttributes, 'start-time-ms': () => startedMs };
  for (const name of current) metrics.attributes(name, attributes);
}

function appInfoNames(domain: string, id: string): string[] {
  const names = ['id', 'client-id'].map((tag) => `${domain}:type=app-info,${tag}=${mbeanValue(id)}`);
  return domain === 'kafka.server' ? [...names, `${domain}:type=app-info`] : names;
}

type Attributes = Readonly<Record<string, () => number | string>>;

export type ClientKind = 'admin' | 'consumer' | 'producer';

export class ClientMetrics {
  readonly #metrics: Metrics;
  readonly #kind: ClientKind;
  readonly #clientId: string;
  /** What each MBean reads. */
  readonly #beans = new Map<string, Attributes>();
  #telemetry: Telemetry | null = null;
  #isFinished = false;

  constructor(client: NetworkClient, kind: ClientKind) {
    const { platform, settings, traffic } = client;
    this.#metrics = platform.metrics;
    this.#kind = kind;
    const names = taken.get(platform.metrics) ?? new Set<string>();
    taken.set(platform.metrics, names);
    let id = settings.clientId;
    for (let other = 2; names.has(`${kind} ${id}`); other++) id = `${settings.clientId}-${other}`;
    names.add(`${kind} ${id}`);
    this.#clientId = id;
    const startedMs = platform.clock.now();
    addAppInfo(platform.metrics, this.#domain, id, startedMs);
    this.add('kafka-metrics-count', { count: () => platform.metrics.size });
    const prefix = kind === 'admin' ? 'admin-client' : kind;
    const read = (): MetricSample[] =>
      Array.from(this.#beans, ([name, attributes]) =>
        Object.entries(attributes).map(([attribute, value]) => ({ name, attribute, value: value() })),
      ).flat();
    const startTelemetry = async (): Promise<void> => {
      const Loaded = await loadOnDemand(platform, async () => (await import('./telemetry.js')).Telemetry);
      if (!this.#isFinished) this.#telemetry = new Loaded(client, read, startedMs);
    };
    if (settings.enableMetricsPush)
      client.pool.onReady = (supported) => {
        if (supported.range(GET_TELEMETRY_SUBSCRIPTIONS) === undefined) return;
        startTelemetry().catch((error: unknown) => logFailure(platform.logger, 'debug', 'telemetry could not be loaded', error));
      };
    traffic.onNode = (nodeId, readings) => this.add(`${prefix}-node-metrics`, readings, { 'node-id': `node-${nodeId}` });
  }

  /** Adds an MBean such as `consumer-fetch-manager-metrics`. Replaces the one with the same name. */
  add(type: string, attributes: Attributes, tags: Readonly<Record<string, string>> = {}): void {
    const name = this.#nameOf(type, tags);
    this.#metrics.attributes(name, attributes);
    this.#beans.set(name, attributes);
  }

  remove(type: string, tags: Readonly<Record<string, string>>): void {
    const name = this.#nameOf(type, tags);
    if (this.#beans.delete(name)) this.#metrics.remove(name);
  }

  /** Call this before the connections are closed. Never rejects. */
  async finish(): Promise<void> {
    this.#isFinished = true;
    await this.#telemetry?.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  close(): void {
    void this.finish();
    for (const name of this.#beans.keys()) this.#metrics.remove(name);
    this.#beans.clear();
    for (const name of appInfoNames(this.#domain, this.#clientId)) this.#metrics.remove(name);
    taken.get(this.#metrics)?.delete(`${this.#kind} ${this.#clientId}`);
  }

  get #domain(): string {
    return this.#kind === 'admin' ? 'kafka.admin.client' : `kafka.${this.#kind}`;
  }

  #nameOf(type: string, tags: Readonly<Record<string, string>>): string {
    const text = Object.entries({ 'client-id': this.#clientId, ...tags }).map(([tag, value]) => `,${tag}=${mbeanValue(value)}`);
    return `${this.#domain}:type=${type}${text.join('')}`;
  }
}

/** A value in the name of an MBean, quoted as Java does it. */
export function mbeanValue(value: string): string {
  return /^[\w.% \t-]*$/.test(value) ? value : `"${value.replaceAll(/["*?\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
}
