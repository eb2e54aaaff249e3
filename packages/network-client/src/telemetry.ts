/**
 * Client telemetry (KIP-714): pushes the metrics of a client to a broker, if the cluster has a subscription for them. The broker names the
 * metrics and the interval.
 */
import type { MetricSample, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { codecById, ensureCodec, ErrorCode, KafkaError, ZERO_UUID, type Decoded } from '@millrace/protocol/internal';
import {
  getTelemetrySubscriptionsApi,
  type GetTelemetrySubscriptionsResponse,
} from '@millrace/protocol/messages/get-telemetry-subscriptions';
import { pushTelemetryApi } from '@millrace/protocol/messages/push-telemetry';
import type { NetworkClient } from './network-client.js';
import { encodeMetrics, type MetricPoint } from './otlp.js';

type Subscription = Decoded<GetTelemetrySubscriptionsResponse>;

const NAME_PREFIX = 'org.apache.kafka.';
/** After a failure, as in Java's client. */
const RETRY_MS = 300_000;
/** The last push must not hold up `close` for long. */
const FAREWELL_MS = 1_000;

export class Telemetry {
  readonly #client: NetworkClient;
  readonly #read: () => readonly MetricSample[];
  readonly #startedMs: number;
  #clientInstanceId = ZERO_UUID;
  #subscription: Subscription | null = null;
  /** What was pushed last, for deltas. */
  #last = new Map<string, number>();
  #timer: Timer | null = null;
  #isClosed = false;

  /** Starts at once. @param read the metrics of this client as MBeans */
  constructor(client: NetworkClient, read: () => readonly MetricSample[], startedMs: number) {
    this.#client = client;
    this.#read = read;
    this.#startedMs = startedMs;
    this.#schedule(0);
  }

  /** Pushes the metrics for the last time. Never rejects. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer?.cancel();
    const subscription = this.#subscription;
    if (subscription === null || subscription.requestedMetrics.length === 0) return;
    await this.#push(subscription, true).catch(() => {});
  }

  #schedule(delayMs: number): void {
    const run = (): void => {
      this.#run().then(
        (nextMs) => {
          if (!this.#isClosed) this.#schedule(nextMs);
        },
        (error: Error) => {
          logFailure(this.#client.platform.logger, 'debug', 'telemetry could not be sent', error);
          this.#subscription = null;
          if (!this.#isClosed && !this.#client.isClosed) this.#schedule(RETRY_MS);
        },
      );
    };
    this.#timer = this.#client.platform.timers.schedule(delayMs, run, { keepAlive: false });
  }

  /** Returns after how many ms to run again. */
  async #run(): Promise<number> {
    const subscription = this.#subscription;
    if (subscription !== null && subscription.requestedMetrics.length > 0) {
      const errorCode = await this.#push(subscription, false);
      if (errorCode === ErrorCode.NONE) return subscription.pushIntervalMs;
      if (errorCode !== ErrorCode.UNKNOWN_SUBSCRIPTION_ID) throw new KafkaError(errorCode);
    }
    const found = await this.#client.sendToAny(getTelemetrySubscriptionsApi, { clientInstanceId: this.#clientInstanceId });
    if (found.errorCode !== ErrorCode.NONE) throw new KafkaError(found.errorCode);
    const isFirst = this.#subscription === null;
    this.#subscription = found;
    this.#clientInstanceId = found.clientInstanceId;
    this.#last = new Map();
    // Clients that started together should not push together.
    return found.pushIntervalMs * (isFirst ? 0.5 + this.#client.platform.random.float() : 1);
  }

  async #push(subscription: Subscription, terminating: boolean): Promise<number> {
    const { clock } = this.#client.platform;
    const bytes = encodeMetrics(this.#points(subscription), this.#startedMs, clock.now());
    const compressionType = subscription.acceptedCompressionTypes[0] ?? 0;
    await ensureCodec(compressionType);
    const metrics = codecById(compressionType).compress(bytes);
    const { clientInstanceId, subscriptionId } = subscription;
    const request = { clientInstanceId, subscriptionId, terminating, compressionType, metrics };
    const { errorCode } = await this.#client.sendToAny(pushTelemetryApi, request, terminating ? { timeoutMs: FAREWELL_MS } : {});
    return errorCode;
  }

  #points({ requestedMetrics, deltaTemporality }: Subscription): MetricPoint[] {
    const isWanted = (name: string): boolean => requestedMetrics.some((prefix) => prefix === '*' || name.startsWith(prefix));
    return this.#read().flatMap(({ name: mbean, attribute, value }): MetricPoint[] => {
      const [, group = '', tags = ''] = /:type=([^,]+)-metrics(?:,(.*))?$/.exec(mbean) ?? [];
      const name = `${NAME_PREFIX}${`${group}.${attribute}`.replaceAll('-', '.')}`;
      if (group === '' || typeof value !== 'number' || Number.isNaN(value) || !isWanted(name)) return [];
      const attributes = attributesOf(tags);
      if (!attribute.endsWith('-total')) return [{ name, attributes, value, kind: 'gauge' }];
      if (!deltaTemporality) return [{ name, attributes, value, kind: 'total' }];
      const key = `${mbean} ${attribute}`;
      const before = this.#last.get(key) ?? 0;
      this.#last.set(key, value);
      return [{ name, attributes, value: value - before, kind: 'delta' }];
    });
  }
}

/** The tags of an MBean without that of the client, which the request has. */
function attributesOf(tags: string): Record<string, string> {
  const pairs = Array.from(tags.matchAll(/([^=,]+)=(?:"((?:\\.|[^"\\])*)"|([^,]*))/g), ([, key, quoted, plain]) => [
    key!.replaceAll('-', '_'),
    quoted?.replaceAll(/\\(.)/g, '$1') ?? plain!,
  ]);
  return Object.fromEntries(pairs.filter(([key]) => key !== 'client_id'));
}
