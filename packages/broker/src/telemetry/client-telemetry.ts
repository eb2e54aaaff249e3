/**
 * Receives the metrics that clients push (KIP-714), and serves them with those of the node: under the names that they have in the client, so
 * that dashboards need not know where they come from.
 */
import { decodeMetrics, type MetricPoint } from '@millrace/network-client';
import { countOf, Measurement, type MetricSample, type Platform } from '@millrace/platform';
import { codecById, ErrorCode, ProtocolError } from '@millrace/protocol/internal';
import { clientLabel } from '../metrics/client-label.js';
import { type ClientProperties, type ClientSubscription, subscriptionOf, type SubscriptionSource } from './subscriptions.js';

/** Clients choose their instance IDs, so there can be any number. The oldest are forgotten. */
const MOST_CLIENTS = 10_000;
/** Limit on the numbers of one client, and on those of all. Further ones are left out. */
const MOST_SERIES_OF_CLIENT = 2_000;
const MOST_SERIES = 100_000;
/** Limits on the characters in the names of these numbers. Reading them takes most of the time of a scrape. */
const MOST_CHARACTERS_OF_SERIES = 1024;
const MOST_CHARACTERS_OF_CLIENT = 512 * 1024;
const MOST_CHARACTERS = 16 * 1024 * 1024;
const MOST_POINTS = 20_000;
const MOST_ATTRIBUTES = 16;
/** The names of the node's own metrics begin with these. */
const domainsOfNode = /^(?:server|controller|network|log|cluster|coordinator|utils|security)(?:[-_]|$)/i;
/** Decompressed metrics may have this many times telemetry.max.bytes. */
const MOST_EXPANSION = 10;
const NAME_PREFIX = 'org.apache.kafka.';
/** The types of MBeans whose names have several words. The names in a push do not tell where the type ends. */
const types = [
  'consumer-share-fetch-manager',
  'consumer-share-coordinator',
  'consumer-fetch-manager',
  'consumer-coordinator',
  'consumer-share',
  'consumer-node',
  'producer-topic',
  'producer-node',
  'admin-client-node',
  'admin-client',
];

interface Client {
  subscription: ClientSubscription;
  image: SubscriptionSource;
  lastGetMs: number;
  lastPushMs: number;
  /** It may get its subscription again before the interval is over. */
  mayGet: boolean;
  hasEnded: boolean;
  readonly series: Map<string, MetricSample>;
  characters: number;
}

export interface Push {
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
  readonly metrics: Uint8Array;
}

export class ClientTelemetry {
  readonly maxBytes: number;
  readonly #platform: Platform;
  readonly #image: () => SubscriptionSource;
  readonly #clients = new Map<string, Client>();
  readonly #unknownSubscriptions: Measurement;
  #seriesCount = 0;
  #characters = 0;

  /** @param maxBytes telemetry.max.bytes */
  constructor(platform: Platform, image: () => SubscriptionSource, maxBytes: number) {
    this.maxBytes = maxBytes;
    this.#platform = platform;
    this.#image = image;
    this.#unknownSubscriptions = new Measurement(platform.clock);
    const unknown = countOf('unknown-subscription-request', this.#unknownSubscriptions);
    platform.metrics.attributes('kafka.server:type=client-metrics', {
      'instance-count': () => this.#clients.size,
      'unknown-subscription-request-count': unknown['unknown-subscription-request-total']!,
      'unknown-subscription-request-rate': unknown['unknown-subscription-request-rate']!,
    });
    platform.metrics.collect('client telemetry', () => this.#samples());
  }

  /** Returns what the client should push, or an error code if it asks too often. */
  subscribe(properties: ClientProperties): ClientSubscription | ErrorCode {
    const client = this.#client(properties);
    const now = this.#platform.clock.monotonic();
    const isEarly = now - Math.max(client.lastGetMs, client.lastPushMs) < client.subscription.intervalMs;
    if (isEarly && !client.mayGet) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    client.lastGetMs = now;
    client.mayGet = false;
    return client.subscription;
  }

  push(properties: ClientProperties, { subscriptionId, terminating, compressionType, metrics }: Push): ErrorCode {
    const client = this.#client(properties);
    const now = this.#platform.clock.monotonic();
    const isEarly = client.lastPushMs >= client.lastGetMs && now - client.lastPushMs < client.subscription.intervalMs;
    if (client.hasEnded) return ErrorCode.INVALID_REQUEST;
    client.hasEnded = terminating;
    if (isEarly && !terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    client.lastPushMs = now;
    if (subscriptionId !== client.subscription.id) {
      client.mayGet = true;
      this.#unknownSubscriptions.record(1);
      return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (metrics.length > this.maxBytes) return ErrorCode.TELEMETRY_TOO_LARGE;
    if (compressionType < 0 || compressionType > 4) {
      client.mayGet = true;
      return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    }
    try {
      this.#keep(client, properties, decodeMetrics(codecById(compressionType).decompress(metrics, this.maxBytes * MOST_EXPANSION)));
      return ErrorCode.NONE;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return ErrorCode.INVALID_RECORD;
    }
  }

  /** The client has disconnected. */
  forget(clientInstanceId: string): void {
    this.#seriesCount -= this.#clients.get(clientInstanceId)?.series.size ?? 0;
    this.#characters -= this.#clients.get(clientInstanceId)?.characters ?? 0;
    this.#clients.delete(clientInstanceId);
  }

  #client(properties: ClientProperties): Client {
    const id = properties.client_instance_id;
    const image = this.#image();
    let client = this.#clients.get(id);
    if (client === undefined) {
      const subscription = subscriptionOf(image, properties);
      const times = { lastGetMs: -Infinity, lastPushMs: -Infinity, mayGet: true, hasEnded: false };
      client = { subscription, image, ...times, series: new Map(), characters: 0 };
      this.#clients.set(id, client);
      const [oldest] = this.#clients.keys();
      if (this.#clients.size > MOST_CLIENTS && oldest !== undefined) this.forget(oldest);
    } else if (client.image.configs !== image.configs) {
      const subscription = subscriptionOf(image, properties);
      client.mayGet ||= subscription.id !== client.subscription.id;
      client.subscription = subscription;
      client.image = image;
    }
    return client;
  }

  #keep(client: Client, properties: ClientProperties, points: readonly MetricPoint[]): void {
    const identity = `,client-id=${clientLabel(properties.client_id)},client-instance-id=${properties.client_instance_id}`;
    const { metrics } = client.subscription;
    for (const point of points.slice(0, MOST_POINTS)) {
      const names = metrics.some((prefix) => prefix === '*' || point.name.startsWith(prefix)) ? namesOf(point, identity) : null;
      if (names === null) continue;
      const { name, attribute } = names;
      const key = `${name} ${attribute}`;
      if (key.length > MOST_CHARACTERS_OF_SERIES) continue;
      const before = client.series.get(key);
      if (before === undefined) {
        if (client.series.size >= MOST_SERIES_OF_CLIENT || this.#seriesCount >= MOST_SERIES) continue;
        if (client.characters + key.length > MOST_CHARACTERS_OF_CLIENT || this.#characters + key.length > MOST_CHARACTERS) continue;
        this.#seriesCount++;
        client.characters += key.length;
        this.#characters += key.length;
      }
      const total = point.kind === 'delta' ? ((before?.value as number | undefined) ?? 0) : 0;
      client.series.set(key, { name, attribute, value: total + point.value });
    }
  }

  #samples(): MetricSample[] {
    const samples = Array.from(this.#clients.values(), ({ series }) => [...series.values()]).flat();
    return samples.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  }
}

/**
 * `org.apache.kafka.producer.topic.record.send.total` is `record-send-total` of `kafka.producer:type=producer-topic-metrics`. Returns null for
 * a point that is too large, or that would look like a metric of the node.
 */
function namesOf({ name, attributes }: MetricPoint, identity: string): { name: string; attribute: string } | null {
  const given = Object.entries(attributes);
  if (name.length > MOST_CHARACTERS_OF_SERIES || given.length > MOST_ATTRIBUTES) return null;
  const words = (name.startsWith(NAME_PREFIX) ? name.slice(NAME_PREFIX.length) : name).replaceAll(/[^\w]+/g, '-');
  if (!/^[a-z]/i.test(words) || domainsOfNode.test(words)) return null;
  const type = types.find((one) => words.startsWith(`${one}-`)) ?? words.split('-')[0]!;
  const domain = type.startsWith('admin-client') ? 'admin.client' : type.split('-')[0]!;
  // The rules may change the case of labels, and no label may occur twice.
  const taken = new Set(['type', 'client-id', 'client-instance-id']);
  let tags = identity;
  for (const [key, value] of given) {
    const tag = key.replaceAll(/[^\w-]/g, '').replaceAll(/[_-]+/g, '-');
    if (!/^[a-z]/i.test(tag) || taken.has(tag.toLowerCase())) continue;
    taken.add(tag.toLowerCase());
    tags += `,${tag}=${clientLabel(value)}`;
  }
  return { name: `kafka.${domain}:type=${type}-metrics${tags}`, attribute: words.slice(type.length + 1) };
}
