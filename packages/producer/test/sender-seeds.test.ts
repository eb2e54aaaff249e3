/** Many small worlds with lost requests and responses, refusals and resets. */
import { ErrorCode } from '@millrace/protocol';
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

async function runSeed(seed: number) {
  const world = new ProducerWorld(seed, 3);
  const { random } = world.simulation;
  const pause = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  world.simulation.network.faults.resetRate = 0.01 + (seed % 5) * 0.01;
  world.fault = (bytes) =>
    bytes.length > 150 ? ErrorCode.MESSAGE_TOO_LARGE : random.float() < 0.15 ? faults[random.below(faults.length)] : undefined;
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
      sent.push(producer.send({ topic: 't', partition: Number(value) % 3, value }));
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
