import { gzipSync } from 'node:zlib';
import { type ConfigResource, ConfigResourceType, ImmutableMap } from '@millrace/metadata';
import { encodeMetrics, type MetricPoint } from '@millrace/network-client';
import { metricsRegistry, nodePlatform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ClientTelemetry, type Push } from '../../src/telemetry/client-telemetry.js';
import { subscriptionOf, type SubscriptionSource } from '../../src/telemetry/subscriptions.js';

const shop = {
  client_id: 'shop',
  client_instance_id: 'xxxxxxxxxxxxxxxxxxxxxx',
  client_software_name: 'apache-kafka-java',
  client_software_version: '4.4.0',
  client_source_address: '10.0.0.7',
  client_source_port: '4711',
};

/** The part of an image with these subscriptions, by name. */
function imageWith(subscriptions: Readonly<Record<string, Readonly<Record<string, string>>>>): SubscriptionSource {
  const type = ConfigResourceType.CLIENT_METRICS;
  const resources = Object.entries(subscriptions).map(
    ([name, values]) => [name, { type, name, values: new Map(Object.entries(values)) }] as const,
  );
  const configs = ImmutableMap.empty<string, ConfigResource>().with(new Map(resources));
  return { configs };
}

function telemetryWith(subscriptions: Parameters<typeof imageWith>[0], maxBytes = 1000) {
  const state = { nowMs: 0, image: imageWith(subscriptions) };
  const clock = { now: () => state.nowMs, monotonic: () => state.nowMs };
  const metrics = metricsRegistry(clock);
  const telemetry = new ClientTelemetry({ ...nodePlatform(), clock, metrics }, () => state.image, maxBytes);
  const values = (): [string, number | string][] =>
    metrics
      .snapshot()
      .flatMap(({ name, attribute, value }) => (name.startsWith('kafka.producer') ? [[`${name} ${attribute}`, value]] : []));
  return { state, telemetry, values };
}

function pushOf(value: number, kind: MetricPoint['kind'], subscriptionId: number): Push {
  const metrics = encodeMetrics(
    [{ name: 'org.apache.kafka.producer.topic.record.send.total', attributes: { topic: 'a' }, value, kind }],
    0,
    1,
  );
  return { subscriptionId, terminating: false, compressionType: 0, metrics };
}

test('a client gets what all matching subscriptions want together', () => {
  const image = imageWith({
    one: { metrics: 'b,a', 'interval.ms': '2000', match: 'client_id=sh.*,client_software_version=4\\..*' },
    two: { metrics: 'a', 'interval.ms': '1000' },
    other: { metrics: 'c', 'interval.ms': '100', match: 'client_id=sh' },
    wrong: { metrics: 'd', match: 'client_id=(' },
  });
  expect(subscriptionOf(image, shop)).toMatchObject({ metrics: ['a', 'b'], intervalMs: 1000 });
  expect(subscriptionOf(imageWith({ all: { metrics: 'a,*' } }), shop)).toMatchObject({ metrics: ['*'], intervalMs: 300_000 });
});

test('keeps totals, adds differences, and forgets both with the client', () => {
  const { state, telemetry, values } = telemetryWith({ all: { metrics: '*', 'interval.ms': '1000' } });
  const subscription = telemetry.subscribe(shop);
  if (typeof subscription === 'number') throw new Error('refused');
  const name = `kafka.producer:type=producer-topic-metrics,client-id=shop,client-instance-id=${shop.client_instance_id},topic=a record-send-total`;
  for (const [value, kind, expected] of [
    [5, 'total', 5],
    [7, 'total', 7],
    [2, 'delta', 9],
  ] as const) {
    expect(telemetry.push(shop, pushOf(value, kind, subscription.id))).toBe(ErrorCode.NONE);
    expect(values()).toEqual([[name, expected]]);
    state.nowMs += 1000;
  }
  telemetry.forget(shop.client_instance_id);
  expect(values()).toEqual([]);
});

test('refuses what Kafka refuses', () => {
  const { state, telemetry } = telemetryWith({ all: { metrics: '*', 'interval.ms': '1000' } }, 200);
  const subscription = telemetry.subscribe(shop);
  if (typeof subscription === 'number') throw new Error('refused');
  const push = pushOf(1, 'total', subscription.id);
  const later = (changes: Partial<Push>): ErrorCode => {
    state.nowMs += 1000;
    return telemetry.push(shop, { ...push, ...changes });
  };
  expect(telemetry.subscribe(shop)).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  expect(later({})).toBe(ErrorCode.NONE);
  expect(telemetry.push(shop, push)).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  expect(later({ metrics: new Uint8Array(201) })).toBe(ErrorCode.TELEMETRY_TOO_LARGE);
  expect(later({ compressionType: 9 })).toBe(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  expect(later({ metrics: Uint8Array.of(1, 2, 3) })).toBe(ErrorCode.INVALID_RECORD);
  // 100 kB of zeros in 120 bytes.
  expect(later({ compressionType: 1, metrics: gzipSync(new Uint8Array(100_000)) })).toBe(ErrorCode.INVALID_RECORD);

  // Other subscriptions: the client gets them at once.
  state.image = imageWith({ all: { metrics: 'a', 'interval.ms': '1000' } });
  expect(later({})).toBe(ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
  expect(telemetry.subscribe(shop)).toMatchObject({ metrics: ['a'] });

  expect(later({ terminating: true, subscriptionId: subscriptionOf(state.image, shop).id })).toBe(ErrorCode.NONE);
  expect(later({})).toBe(ErrorCode.INVALID_REQUEST);
});

function kept(subscribed: string, points: readonly Partial<MetricPoint>[]): string[] {
  const clock = { now: () => 0, monotonic: () => 0 };
  const metrics = metricsRegistry(clock);
  const image = imageWith({ all: { metrics: subscribed } });
  const telemetry = new ClientTelemetry({ ...nodePlatform(), clock, metrics }, () => image, 10_000_000);
  const whole = points.map((point): MetricPoint => ({
    name: 'org.apache.kafka.producer.x',
    attributes: {},
    value: 1,
    kind: 'gauge',
    ...point,
  }));
  const push = { ...pushOf(0, 'gauge', subscriptionOf(image, shop).id), metrics: encodeMetrics(whole, 0, 1) };
  expect(telemetry.push(shop, push)).toBe(ErrorCode.NONE);
  const identity = `,client-id=shop,client-instance-id=${shop.client_instance_id}`;
  return metrics
    .snapshot()
    .flatMap(({ name, attribute }) => (name.includes(identity) ? [`${name.replace(identity, '')} ${attribute}`] : []));
}

test('keeps only metrics that a subscription names', () => {
  const points = [{}, { name: 'org.apache.kafka.consumer.y' }];
  expect(kept('org.apache.kafka.consumer.', points)).toEqual(['kafka.consumer:type=consumer-metrics y']);
  expect(kept('', points)).toEqual([]);
});

test('keeps nothing that looks like a metric of the node or of another client', () => {
  const names = ['org.apache.kafka.server.x', 'Controller.x', 'server_raft.x', '.server.x'];
  expect(
    kept(
      '*',
      names.map((name) => ({ name })),
    ),
  ).toEqual([]);
  const attributes = { type: 'raft-metrics', Client_Id: 'other', a: '1', A: '2', b: 'kafka.server<type=x><>y' };
  expect(kept('*', [{ attributes }])).toEqual(['kafka.producer:type=producer-metrics,a=1,b="kafka.server%3Ctype=x%3E%3C%3Ey" x']);
});

test('limits the characters of the names of one client', () => {
  const points = Array.from({ length: 2000 }, (_, index) => ({ attributes: { a: String(index).padEnd(2000, 'x'), b: 'y'.repeat(250) } }));
  const names = kept('*', points);
  expect(names.length).toBeGreaterThan(800);
  expect(names.join('').length).toBeLessThan(512 * 1024);
});

test('keeps 2,000 numbers of one client, with up to 16 labels and 1,024 characters', () => {
  const labels = (length: number, value: string) => ({
    attributes: Object.fromEntries(Array.from({ length }, (_, index) => [`a${index}`, value])),
  });
  expect(
    kept(
      '*',
      Array.from({ length: 2001 }, (_, index) => labels(1, String(index))),
    ),
  ).toHaveLength(2000);
  const points = [labels(16, 'x'), labels(17, 'x'), labels(4, 'x'.repeat(200)), labels(5, 'x'.repeat(200))];
  expect(points.map((point) => kept('*', [point]).length)).toEqual([1, 0, 1, 0]);
});

function keptOfClients(clients: number, length: number, padding = 0): string[] {
  const { state, telemetry, values } = telemetryWith({ all: { metrics: '*' } }, 1e6);
  const point = { name: 'org.apache.kafka.producer.x', value: 1, kind: 'gauge' } as const;
  const points = Array.from({ length }, (_, index) => ({ ...point, attributes: { a: String(index).padEnd(padding, 'x') } }));
  const metrics = encodeMetrics(points, 0, 1);
  const errorCodes = new Set<number>();
  for (let index = 0; index < clients; index++) {
    const client = { ...shop, client_instance_id: `${String(index).padStart(21, '0')}A` };
    errorCodes.add(telemetry.push(client, { ...pushOf(0, 'gauge', subscriptionOf(state.image, client).id), metrics }));
  }
  expect([...errorCodes]).toEqual([ErrorCode.NONE]);
  return values().map(([name]) => name);
}

test('keeps the numbers of 10,000 clients', () => expect(keptOfClients(10_001, 1).length).toBe(10_000));

test('keeps 100,000 numbers of all clients, with 16 MiB of names', () => {
  expect(keptOfClients(51, 2000).length).toBe(100_000);
  expect(Math.ceil(keptOfClients(50, 1000, 250).join('').length / 1024)).toBe(16 * 1024);
});
