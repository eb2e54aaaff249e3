import { batchRecordCount, ErrorCode } from '@millrace/protocol/internal';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { batchSizeAfterResponse } from '../src/batch-growth.js';
import { ProducerWorld } from './producer-world.js';

const KIB = 1024;
const limits = {
  minBatchBytes: 16 * KIB,
  maxBatchBytes: 256 * KIB,
  maxBulkBytes: 512 * KIB,
  maxBatchRecords: 500,
  maxRequestBytes: 512 * KIB,
  maxTransferMs: 500,
};

test.each([
  // size, batch, request, transferMs, waiting, next size
  ['a backlog doubles the size', 16, 16, 16, 1, 2, 32],
  ['an old small batch counts too', 128, 16, 16, 1, 9, 256],
  ['the batch that is being filled is no backlog', 16, 16, 16, 1, 1, 16],
  ['the size has a maximum', 256, 256, 256, 1, 9, 256],
  ['a request of many partitions is large enough', 32, 32, 384, 1, 9, 32],
  ['so is one that would be, with the batches of the current size', 32, 16, 192, 1, 9, 32],
  ['a transfer that would become slow stops the growth', 16, 16, 16, 262, 9, 16],
  ['so does one of an old small batch', 64, 16, 16, 65, 9, 64],
  ['a slow response halves the size despite a backlog', 64, 64, 64, 501, 9, 32],
  ['a batch of a quarter keeps the size', 64, 16, 16, 1, 0, 64],
  ['a smaller one halves it', 64, 15, 15, 1, 1, 32],
  ['a small batch with a backlog behind it does not', 256, 1, 16, 1, 2, 256],
  ['the size has a minimum', 16, 1, 1, 900, 0, 16],
])('%s', (_case, size, batch, request, transferMs, waitingBatches, expected) => {
  const response = { batchBytes: batch * KIB, batchRecords: batch, requestBytes: request * KIB, transferMs, waitingBatches, bulkShare: 0 };
  expect(batchSizeAfterResponse(size * KIB, response, limits) / KIB).toBe(expected);
});

test.each([
  // size, batch, records, next size
  ['the size grows while 500 records would not fit', 32, 32, 499, 64],
  ['the size stays once 500 records fit', 32, 32, 500, 32],
  ['the size stays at its minimum for tiny records', 16, 16, 1_500, 16],
  ['the size shrinks if 500 records fit into half of it', 256, 128, 500, 128],
])('during a backlog, %s', (_case, size, batch, batchRecords, expected) => {
  const response = { batchBytes: batch * KIB, batchRecords, requestBytes: batch * KIB, transferMs: 1, waitingBatches: 9, bulkShare: 0 };
  expect(batchSizeAfterResponse(size * KIB, response, limits) / KIB).toBe(expected);
});

test.each([
  // size, share, next size
  ['a share of 500 records changes nothing', 256, 500, 256],
  ['the size grows until the share fits', 256, 1_000, 512],
  ['the size stays once the share fits', 256, 800, 256],
  ['the size has a maximum', 512, 100_000, 512],
  ['the size shrinks after the large calls', 512, 0, 256],
])('with sendBatch and records of 300 bytes, %s', (_case, size, bulkShare, expected) => {
  const response = { batchBytes: 150_000, batchRecords: 500, requestBytes: 150_000, transferMs: 1, waitingBatches: 9, bulkShare };
  expect(batchSizeAfterResponse(size * KIB, response, limits) / KIB).toBe(expected);
});

/** A producer with a round trip of 30 ms, whose records are numbered. They have 1 kB, unless a test replaces `paddingOf`. */
function distant(options = {}, partitions = 1, seed = 1) {
  const world = new ProducerWorld(seed, partitions);
  const { simulation } = world;
  Object.assign(simulation.network.faults, { delayMs: [15, 15], windowBytes: 1 << 23, pieceBytes: 1 << 18 });
  const producer = world.producer(options);
  const sizes = [];
  const scene = { world, producer, sizes, refuse: (_bytes) => undefined, sent: 0, mostBuffered: 0, timeouts: 0 };
  Object.assign(scene, { counts: [], paddingOf: (_number) => 1_000, callRecords: 100 });
  world.fault = (bytes) => {
    sizes.push(bytes.length);
    scene.counts.push(batchRecordCount(bytes, 0));
    scene.mostBuffered = Math.max(scene.mostBuffered, producer.bufferedBytes);
    return scene.refuse(bytes);
  };
  producer.on('request', ({ error }) => (scene.timeouts += Number(error?.code === 'ETIMEDOUT')));
  const burst = (count, partitionOf = (_number) => undefined) =>
    producer.sendBatch(
      't',
      Array.from({ length: count }, () => ({
        partition: partitionOf(scene.sent),
        value: `${scene.sent}${' '.repeat(scene.paddingOf(scene.sent++))}`,
      })),
    );
  /** Callers that each await their records. */
  const backlog = (total, partitionOf, callers = 5) => {
    const until = scene.sent + total;
    const caller = async () => {
      while (scene.sent < until) await burst(scene.callRecords, partitionOf);
    };
    return Promise.all(Array.from({ length: callers }, caller));
  };
  const wait = (ms) => new Promise((resolve) => simulation.after(ms, resolve));
  const numbers = (partition = 0) => world.logs[partition].values.map((value) => Number.parseInt(value));
  const isInOrder = () => numbers().length === scene.sent && numbers().every((number, at) => number === at);
  const largestKib = () => Math.ceil(Math.max(...sizes.splice(0)) / KIB);
  return Object.assign(scene, { burst, backlog, wait, numbers, isInOrder, largestKib });
}

describe('a backlog with high latency', () => {
  test('needs less than half the round trips of a fixed size', async () => {
    const roundTrips = async (options) => {
      const scene = distant(options);
      await scene.world.run(() => scene.backlog(4_000));
      expect(scene.isInOrder()).toBe(true);
      return scene.world.simulation.timeMs / 30;
    };
    expect(await roundTrips({})).toBeLessThan((await roundTrips({ batchSize: 16_384 })) / 2);
  });

  test.each([
    [{ batchSize: 16_384 }, 16],
    [{ enableIdempotence: false }, 16],
    [{ acks: 1 }, 16],
    [{ maxRequestSize: 70_000 }, 64],
    [{ bufferMemory: 600_000 }, 32],
  ])('with %j has batches of %i KiB', async (options, kib) => {
    const scene = distant(options);
    await scene.world.run(() => scene.backlog(1_500));
    expect([scene.largestKib(), scene.isInOrder()]).toEqual([kib, true]);
    expect(scene.mostBuffered).toBeLessThanOrEqual(options.bufferMemory ?? Infinity);
  });

  test('does not grow batches while the partition refuses writes', async () => {
    const scene = distant();
    scene.refuse = () => (scene.world.simulation.timeMs < 3_000 ? ErrorCode.NOT_ENOUGH_REPLICAS : undefined);
    await scene.world.run(() => Promise.all([scene.burst(200), scene.wait(2_900).then(() => scene.burst(200))]));
    expect([scene.largestKib(), scene.isInOrder()]).toEqual([16, true]);
  });

  test('spreads records without keys over all partitions', async () => {
    const scene = distant({}, 4);
    await scene.world.run(() => scene.backlog(3_000));
    expect(scene.largestKib()).toBeGreaterThan(16);
    expect(Math.min(...scene.world.logs.map(({ values }) => values.length))).toBeGreaterThan(500);
  });

  test('of one partition does not starve a thousand others', async () => {
    const scene = distant({ bufferMemory: 1 << 22, maxBlockMs: 2_000 }, 1_000);
    await scene.world.run(() => scene.backlog(4_000, (number) => (number < 1_000 || number % 3 > 0 ? 0 : (number / 3) % 1_000)));
    expect(scene.world.logs.filter(({ values }) => values.length === 0)).toEqual([]);
    expect(scene.mostBuffered).toBeLessThanOrEqual(1 << 22);
  });
});

describe('a backlog of small records', () => {
  async function written(options, paddingOf, records) {
    const scene = Object.assign(distant(options), { paddingOf, callRecords: 500 });
    await scene.world.run(() => scene.backlog(records, undefined, 10));
    expect(scene.isInOrder()).toBe(true);
    return scene;
  }

  test('grows batches to 500 records, and reserves little more memory than they need', async () => {
    const scene = await written({}, () => 60, 12_000);
    expect([Math.max(...scene.counts), scene.largestKib()]).toEqual([500, 37]);
    // The callers have 5,000 records of 73 bytes outstanding.
    expect(scene.mostBuffered).toBeLessThan(2.2 * 5_000 * 73);
  });

  test('fills a large batchSize with more than 500 records', async () => {
    const scene = await written({ batchSize: 64 * KIB }, () => 60, 3_000);
    expect([Math.max(...scene.counts) > 850, scene.largestKib()]).toEqual([true, 64]);
  });

  test('fills the default size with more than 500 tiny records, also after batches have grown', async () => {
    const { sizes, counts } = await written({}, (number) => (number < 8_000 ? 100 : 0), 16_000);
    const crowded = sizes.filter((_size, at) => counts[at] > 500);
    expect(Math.max(...sizes)).toBeGreaterThan(32 * KIB);
    // A record has at most 14 bytes, so no further one would fit into the first batches.
    expect(crowded.slice(0, 3).map((size) => size > 16 * KIB - 14)).toEqual([true, true, true]);
    expect(Math.max(...crowded)).toBeLessThanOrEqual(16 * KIB);
  });
});

describe('a backlog of calls with 1,000 records of 300 bytes', () => {
  const large = (partitions = 1) => Object.assign(distant({}, partitions), { paddingOf: () => 300, callRecords: 1_000 });

  test('sends each call to one partition as one batch', async () => {
    const scene = large();
    await scene.world.run(() => scene.backlog(25_000));
    expect([scene.counts.slice(-5), Math.max(...scene.counts), scene.isInOrder()]).toEqual([Array(5).fill(1_000), 1_000, true]);
  });

  test('keeps the limit of 500 records where each partition gets fewer of a call', async () => {
    const scene = Object.assign(large(3), { paddingOf: () => 60 });
    await scene.world.run(() => scene.backlog(40_000, (number) => number % 3, 15));
    expect(Math.max(...scene.counts)).toBe(500);
  });

  test('does not raise the limits of the records that send adds afterwards', async () => {
    const scene = large();
    const send = (bytes) => scene.producer.send({ topic: 't', value: 'x'.repeat(bytes) });
    await scene.world.run(async () => {
      await scene.backlog(20_000);
      scene.counts.length = scene.sizes.length = 0;
      await Promise.all([scene.burst(600), ...Array.from({ length: 1_100 }, (_, at) => send(at < 500 ? 300 : 1_000))]);
    });
    expect([scene.counts.slice(0, 2), scene.largestKib()]).toEqual([[600, 500], 256]);
  });
});

test('a single burst keeps the default size, also after a backlog and a pause', async () => {
  const scene = distant();
  const largest = [];
  await scene.world.run(async () => {
    for (const step of [() => scene.burst(1), () => scene.burst(1_000), () => scene.backlog(1_500), () => scene.burst(1_000)]) {
      await step();
      largest.push(scene.largestKib());
      await scene.wait(300);
    }
  });
  expect(largest.map((kib) => (kib > 16 ? 'grown' : kib))).toEqual([2, 16, 'grown', 16]);
});

test('a light load shrinks the batches without a pause', async () => {
  const scene = distant();
  await scene.world.run(async () => {
    await scene.backlog(1_500);
    for (let count = 0; count < 4; count++) await scene.burst(1);
    scene.largestKib();
    await scene.burst(300);
  });
  expect(scene.largestKib()).toBe(16);
});

test.each([1, 12])('an uplink of 500 kbit/s keeps the default size and has no timeout, with %i partitions', async (partitions) => {
  const scene = distant({}, partitions);
  scene.world.simulation.network.setBandwidth('client', 62_500);
  await scene.world.run(() => scene.backlog(1_500, (number) => number % partitions));
  expect([scene.largestKib(), scene.timeouts]).toEqual([16, 0]);
});

test('an uplink that drops to 500 kbit/s has no timeout, and shrinks the batches', async () => {
  const scene = distant({}, 3);
  const partitionOf = (number) => number % 3;
  await scene.world.run(async () => {
    await scene.backlog(1_500, partitionOf);
    expect(scene.largestKib()).toBeGreaterThan(16);
    scene.world.simulation.network.setBandwidth('client', 62_500);
    await scene.backlog(1_500, partitionOf);
  });
  expect([Math.max(...scene.sizes.slice(-10)) <= 16 * KIB, scene.timeouts]).toEqual([true, 0]);
});

test.each([
  ['MESSAGE_TOO_LARGE', 20_000],
  ['MESSAGE_TOO_LARGE', 40_000],
  ['RECORD_LIST_TOO_LARGE', 20_000],
])('after %s above %i bytes, all records are written in order without retries, and splits do not recur', async (code, limit) => {
  const scene = distant({ retries: 0, bufferMemory: 1 << 22 });
  scene.refuse = (bytes) => (bytes.length > limit ? ErrorCode[code] : undefined);
  await scene.world.run(async () => {
    await scene.backlog(1_500);
    expect(scene.largestKib() * KIB).toBeGreaterThan(limit);
    await scene.wait(5_000);
    await scene.backlog(1_500);
  });
  expect([scene.largestKib() * KIB <= limit, scene.isInOrder()]).toEqual([true, true]);
});

test('a record that is too large for the topic fails alone in a grown batch', async () => {
  const scene = distant();
  scene.refuse = (bytes) => (bytes.length > 50_000 ? ErrorCode.MESSAGE_TOO_LARGE : undefined);
  const outcome = await scene.world.run(async () => {
    const load = scene.backlog(1_500);
    while (scene.sent < 700) await scene.wait(1);
    const large = scene.producer.send({ topic: 't', value: 'x'.repeat(60_000) }).catch(({ code }) => code);
    await load;
    return large;
  });
  expect([outcome, scene.isInOrder()]).toEqual([ErrorCode.MESSAGE_TOO_LARGE, true]);
});

test('writes every record once and in order while batches grow, split and fail', async () => {
  const faults = ['lost response', 'lost request', 'late replicas', ErrorCode.NOT_LEADER_OR_FOLLOWER];
  for (const seed of seeds({ short: 4, full: 400, failedOnce: [37] })) {
    const scene = distant({ compression: seed % 5 === 0 ? 'lz4' : 'none', bufferMemory: seed % 2 === 0 ? 1 << 20 : 1 << 25 }, 1, seed);
    const { random, network } = scene.world.simulation;
    network.setBandwidth('client', [Infinity, 5e6, 500_000][seed % 3]);
    const hasSmallRecords = seed % 4 === 3;
    if (hasSmallRecords)
      Object.assign(scene, { paddingOf: (number) => [100, 0, 30][(number >> 11) % 3], callRecords: seed % 8 === 3 ? 800 : 500 });
    const maxRecords = (10 + random.below(120)) * (hasSmallRecords ? 20 : 1);
    scene.refuse = (bytes) => {
      if (batchRecordCount(bytes, 0) > maxRecords) return ErrorCode.MESSAGE_TOO_LARGE;
      return random.float() < 0.04 ? faults[random.below(faults.length)] : undefined;
    };
    await scene.world.run(() => scene.backlog(hasSmallRecords ? 12_000 : 1_500));
    const crowded = scene.sizes.filter((size, at) => size > 16 * KIB && scene.counts[at] > Math.max(500, scene.callRecords));
    expect([scene.isInOrder(), scene.producer.bufferedBytes, crowded], `seed ${seed}`).toEqual([true, 0, []]);
    expect(scene.mostBuffered, `seed ${seed}`).toBeLessThanOrEqual(seed % 2 === 0 ? 1 << 20 : 1 << 25);
  }
});
