/** What a share worker's small fetches cost if the log has offsets without records, or large batches. */
import type { ShareConsumer } from '@millrace/client';
import { expect, test } from 'vitest';
import { inScene, numbers, type Scene } from './run-scene.js';

const readCommitted = { 'share.isolation.level': 'read_committed' };
const jobs = (count: number, value = 'job') => numbers(0, count).map(() => ({ value }));

/** Processes `count` jobs, and returns the number of fetches until the last one. */
async function fetchesFor(scene: Scene, worker: ShareConsumer, count: number, callMs = 0): Promise<number> {
  let fetches = 0;
  let calls = 0;
  worker.on('request', ({ api }) => void (api === 'ShareFetch' && fetches++));
  void worker.run({
    eachMessage: () => {
      calls++;
      return scene.wait(callMs);
    },
  });
  await scene.until(() => calls >= count);
  return fetches;
}

async function abort(scene: Scene, transactions: number, records: readonly { value: string }[]): Promise<void> {
  const producer = scene.kafka.producer({ transactionalId: 'p' });
  for (let left = transactions; left > 0; left--) {
    const transaction = await producer.beginTransaction();
    await transaction.sendBatch('out', records);
    await transaction.abort();
  }
}

test.each([
  { transactions: 1, records: 1_000, bytes: 3, mostFetches: 8 },
  { transactions: 1, records: 3_000, bytes: 1_000, mostFetches: 8 },
  { transactions: 100, records: 2, bytes: 3, mostFetches: 18 },
])('a worker passes aborted records with few fetches: %j', ({ transactions, records, bytes, mostFetches }) =>
  inScene({}, async (scene) => {
    await abort(scene, transactions, jobs(records, 'x'.repeat(bytes)));
    await scene.kafka.producer().sendBatch('out', jobs(1));
    const worker = await scene.worker(readCommitted, 'out');
    expect(await fetchesFor(scene, worker, 1)).toBeLessThanOrEqual(mostFetches);
  }),
);

test('a worker passes the gaps that compaction has left in a batch with few fetches', () =>
  inScene({}, async (scene) => {
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
    await scene.kafka.admin().createTopics([{ topic: 'table', partitions: 1, configs }]);
    const producer = scene.kafka.producer({ batchSize: 1_000_000 });
    await producer.sendBatch(
      'table',
      numbers(0, 3_000).map((offset) => ({ key: offset % 1_000 === 0 ? String(offset) : 'same', value: 'job' })),
    );
    await scene.wait(2_000);
    await producer.send({ topic: 'table', key: 'last', value: 'job' });
    await scene.wait(40_000);
    expect(await scene.values('table')).toHaveLength(5);
    const worker = await scene.worker({}, 'table');
    expect(await fetchesFor(scene, worker, 5)).toBeLessThan(60);
  }));

test.each(['markers', 'an idle time after gaps', 'failed fetches'])('a worker with one slot locks only one slow job after %s', (before) =>
  inScene({}, async (scene) => {
    const worker = await scene.worker(readCommitted, 'out');
    const deliveryCounts: unknown[] = [];
    const producer = scene.kafka.producer({ transactionalId: 'other' });
    if (before === 'an idle time after gaps') await abort(scene, 30, jobs(1));
    if (before === 'failed fetches') scene.broker.faults.inject({ api: 'ShareFetch', error: 'NOT_LEADER_OR_FOLLOWER', times: 20 });
    void worker.run({
      eachMessage: ({ message }) => {
        deliveryCounts.push(message.deliveryCount);
        return scene.wait(7_000);
      },
    });
    if (before === 'an idle time after gaps') await scene.wait(10_000);
    for (let round = 0; round < 2; round++) await producer.transaction((transaction) => transaction.sendBatch('out', jobs(3)));
    await scene.until(() => deliveryCounts.length === 6);
    // A job that waits in the worker is released after five seconds.
    const samples = scene.simulation.node('broker').platform.metrics.snapshot();
    const acknowledged = (type: string) => samples.find(({ name, attribute }) => name.includes(`ackType=${type}`) && attribute === 'Count');
    expect(acknowledged('Accept')?.value).toBeGreaterThan(0);
    expect([deliveryCounts, acknowledged('Release')?.value ?? 0]).toEqual([[1, 1, 1, 1, 1, 1], 0]);
  }),
);

test.each(['none', 'gzip'] as const)('a share worker downloads a batch of slow jobs about once, with the compression %s', (compression) =>
  inScene({}, async (scene) => {
    const text = () => String.fromCodePoint(...numbers(0, 1_000).map(() => 48 + scene.simulation.random.below(64)));
    await scene.kafka.producer({ batchSize: 1_000_000, compression }).sendBatch(
      'out',
      numbers(0, 30).map(() => ({ value: text() })),
    );
    const worker = await scene.worker({}, 'out');
    let bytes = 0;
    worker.on('request', ({ api, responseBytes }) => void (api === 'ShareFetch' && (bytes += responseBytes)));
    await fetchesFor(scene, worker, 30, 1_000);
    expect(bytes, 'bytes of the fetch responses').toBeLessThan(3 * 30_000);
  }),
);
