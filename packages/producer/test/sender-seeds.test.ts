/** Many small worlds with lost requests and responses, refusals and resets. */
import { batchProducerId, ErrorCode } from '@millrace/protocol/internal';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { ProducerWorld, type Fault } from './producer-world.js';

const values = Array.from({ length: 300 }, (_, index) => String(index));
const faults: Fault[] = ['lost response', 'lost request', 'late replicas', ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.REQUEST_TIMED_OUT];

test('writes every record once and in order, and resolves with its offset', async () => {
  for (const seed of seeds({ short: 30, full: 1_000 })) {
    const { logs, results } = await runSeed(seed);
    for (const [partition, log] of logs.entries()) {
      expect(log, `seed ${seed}, partition ${partition}`).toEqual(values.filter((value) => Number(value) % 3 === partition));
    }
    const misplaced = results.filter(({ partition, offset }, index) => offset >= 0 && logs[partition]![offset] !== String(index));
    expect(misplaced, `seed ${seed}`).toEqual([]);
  }
});

test('with refused producer IDs, writes no record twice or out of order, and reports each that it may have lost', async () => {
  let failures = 0;
  for (const seed of seeds({ short: 15, full: 1_000 })) {
    const { logs, results } = await runSeed(seed, 0.04);
    for (const log of logs) expect(log, `seed ${seed}`).toEqual(values.filter((value) => log.includes(value)));
    for (const [index, result] of results.entries()) {
      if (result instanceof Error) expect(result.message, `seed ${seed}`).toContain('An earlier attempt may have written this record');
      else expect(logs[index % 3], `seed ${seed}`).toContain(String(index));
    }
    failures += results.filter((result) => result instanceof Error).length;
  }
  expect(failures).toBeGreaterThan(0);
});

/** @param refusalRate how likely a batch makes the broker refuse its producer ID from then on */
async function runSeed(seed: number, refusalRate = 0) {
  const world = new ProducerWorld(seed, 3);
  const { random } = world.simulation;
  const pause = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  world.simulation.network.faults.resetRate = 0.01 + (seed % 5) * 0.01;
  const refused = new Set<string>();
  world.fault = (bytes, partition) => {
    // With odd seeds, each partition refuses an ID on its own.
    const id = `${batchProducerId(bytes, 0)} ${seed % 2 === 1 ? partition : ''}`;
    if (refusalRate > 0 && random.float() < refusalRate) refused.add(id);
    if (refused.has(id)) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    if (bytes.length > 150) return ErrorCode.MESSAGE_TOO_LARGE;
    return random.float() < 0.15 ? faults[random.below(faults.length)] : undefined;
  };
  const lingerMs = seed % 11 < 2 ? undefined : seed % 3;
  const producer = world.producer({
    lingerMs,
    batchSize: 60 + (seed % 7) * 40,
    retryBackoffMs: 10,
    compression: seed % 4 === 0 ? 'gzip' : 'none',
    bufferMemory: seed % 2 === 1 ? 2000 : 1 << 20,
  });
  const results = await world.run(async () => {
    const sent = [];
    for (const value of values) {
      const sending = producer.send({ topic: 't', partition: Number(value) % 3, value });
      sent.push(refusalRate > 0 ? sending.catch((error) => error) : sending);
      // Pauses and awaited records make a producer without lingerMs start and stop lingering.
      if (lingerMs === undefined && random.float() < 0.1) await (random.float() < 0.5 ? sent.at(-1) : pause(random.below(5)));
    }
    await producer.flush();
    const all = await Promise.all(sent);
    await producer.close();
    return all;
  });
  return { logs: world.logs.map((log) => log.values), results };
}
