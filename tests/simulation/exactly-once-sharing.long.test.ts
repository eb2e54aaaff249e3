/** The option `callsPerTransaction` of `run`, on a broker in virtual time. */
import { describe, expect, test } from 'vitest';
import { blockWith } from '../end-to-end/samples/page-samples.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, protocols } from './recipes/deployment.js';
import { Program } from './recipes/program.js';
import { inScene, numbers, type Scene } from './run-scene.js';

const committedOnly = { isolationLevel: 'read_committed' } as const;
const sorted = (values: readonly (string | null)[]): number[] => values.map(Number).toSorted((one, other) => one - other);

/** A run of the topic `wide`, which has the numbers up to 12 in four partitions. */
async function start(scene: Scene, options: (producer: object) => object, consumerOptions: object = {}) {
  await scene.kafka.admin().createTopics([{ topic: 'wide', partitions: 4 }]);
  await scene.kafka.producer().sendBatch(
    'wide',
    numbers(0, 12).map((number) => ({ partition: number % 4, value: String(number) })),
  );
  const consumer = scene.consumer(consumerOptions, 'wide');
  const producer = scene.kafka.producer({ transactionalId: 'p' });
  const counts = { transactions: 0 };
  producer.on('request', ({ api }) => api === 'EndTxn' && counts.transactions++);
  return { consumer, counts, running: consumer.run({ transaction: producer, callsPerTransaction: 100, ...options(producer) }) };
}

const copy = ({ message, messages = [message], transaction }): void => {
  for (const { value } of messages) void transaction.send({ topic: 'out', value });
};

async function offsets(scene: Scene): Promise<number> {
  return (await scene.kafka.admin().listConsumerGroupOffsets('g')).reduce((sum, { offset }) => sum + offset, 0);
}

test.each([
  ['eachMessage', 100, 1],
  ['eachMessage', 5, 3],
  ['eachMessage', 1, 12],
  ['eachBatch', 100, 1],
  ['eachBatch', 2, 2],
  ['eachBatch', undefined, 4],
])('%s with callsPerTransaction=%s takes %i transactions for four partitions', (name, callsPerTransaction, expected) =>
  inScene(committedOnly, async (scene) => {
    let before = -1;
    const handler = (processing): void => {
      // The first transaction commits the positions at which the group begins.
      if (before < 0) before = counts.transactions;
      copy(processing);
    };
    const { counts } = await start(scene, () => ({ callsPerTransaction, [name]: handler }));
    await scene.wait(10_000);
    expect([counts.transactions - before, sorted(await scene.values('out')), await offsets(scene)]).toEqual([expected, numbers(0, 12), 12]);
  }),
);

test.each([
  ['throws', () => Promise.reject(new Error('no'))],
  ['does not await a send that fails', ({ transaction }) => void transaction.send({ topic: 'out', value: 'x'.repeat(2_000_000) })],
  ['outlasts handlerTimeoutMs', () => new Promise(() => {})],
  ['pauses its partition and throws', ({ pause }, scene) => (void scene.wait(500).then(pause()), Promise.reject(new Error('no')))],
])('only the call that %s becomes a dead letter', (_, fail) =>
  inScene(committedOnly, async (scene) => {
    expectLoggedErrors(/^a record could not be processed.*topic=wide partition=2 offset=1 failures=1/);
    await start(scene, (producer) => ({
      retries: 0,
      handlerTimeoutMs: 1_000,
      deadLetter: { topic: 'dead', producer },
      eachMessage: (processing) => (copy(processing), processing.message.valueText === '6' && fail(processing, scene)),
    }));
    await scene.wait(15_000);
    const others = numbers(0, 12).filter((number) => number !== 6);
    expect([sorted(await scene.values('out')), await scene.values('dead'), await offsets(scene)]).toEqual([others, ['6'], 12]);
  }),
);

test('the span of a call ends with the outcome of its transaction', () =>
  inScene(committedOnly, async (scene) => {
    const ends: string[] = [];
    const process = (_records, _consumer, run) =>
      run().then(
        () => ends.push('committed'),
        (error) => (ends.push(error.name), Promise.reject(error)),
      );
    let calls = 0;
    const eachBatch = (processing): void => {
      if (++calls === 4) scene.broker.faults.inject({ api: 'EndTxn', error: 'TRANSACTION_ABORTABLE', times: 1 });
      copy(processing);
    };
    await start(scene, () => ({ eachBatch }), { instrumentation: { process, send: () => null, received() {} } });
    await scene.wait(10_000);
    expect(ends).toEqual([...Array(4).fill('TRANSACTION_ABORTABLE'), ...Array(4).fill('committed')]);
    expect(sorted(await scene.values('out'))).toEqual(numbers(0, 12));
  }));

test('a handler can await stop, and the calls before it are committed with it', () =>
  inScene(committedOnly, async (scene) => {
    let calls = 0;
    let stoppedMs = 0;
    const eachMessage = async (processing): Promise<void> => {
      copy(processing);
      stoppedMs = scene.simulation.timeMs;
      if (++calls === 5) await consumer.stop();
    };
    const { consumer, running } = await start(scene, () => ({ eachMessage }));
    await running;
    expect(scene.simulation.timeMs - stoppedMs).toBeLessThan(3_000);
    expect([calls, (await scene.values('out')).length, await offsets(scene)]).toEqual([5, 5, 5]);
  }));

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  test('a rebalance abandons the calls that wait for a slow one, and none runs twice at once or commits twice', () =>
    inScene({ ...committedOnly, ...protocol }, async (scene) => {
      const running = new Set<number>();
      const overlaps: number[] = [];
      let calls = 0;
      const eachBatch = async (processing): Promise<void> => {
        const { partition, signal } = processing;
        if (running.has(partition)) overlaps.push(partition);
        running.add(partition);
        signal.addEventListener('abort', () => running.delete(partition));
        copy(processing);
        if (++calls === 4) await scene.wait(30_000);
        running.delete(partition);
      };
      await start(scene, () => ({ eachBatch, stopTimeoutMs: 2_000 }));
      await scene.until(() => calls === 4);
      const other = scene.consumer({}, 'wide');
      void other.run({ transaction: scene.kafka.producer({ transactionalId: 'q' }), eachBatch });
      await scene.wait(45_000);
      expect([overlaps, sorted(await scene.values('out')), await offsets(scene)]).toEqual([[], numbers(0, 12), 12]);
    }));
});

/** The times are virtual, so they count round trips. */
test.each([
  [100, 0, 200],
  [1, 3_000, 60_000],
])(
  "with callsPerTransaction=%i, the median record of the guide's service waits between %i and %i ms at a distance",
  (callsPerTransaction, leastMs, mostMs) =>
    inScene({}, async (scene) => {
      const { simulation } = scene;
      await scene.kafka.admin().createTopics(['sales', 'sales.copied'].map((topic) => ({ topic, partitions: 50 })));
      simulation.network.setDistance('service', BROKER_HOST, 15);
      const { code } = blockWith('docs/guides/exactly-once.md', "groupId: 'sales-tax'");
      const waitsMs: number[] = [];
      const beforeHandler = async (records): Promise<void> => {
        for (const { valueText } of records) waitsMs.push(simulation.timeMs - Number(valueText));
      };
      const surroundings = { bootstrapServers, instance: 0, consumerOptions: {}, beforeHandler, onProcessed() {} };
      const service = callsPerTransaction === 1 ? code.replace(/callsPerTransaction: 100,/, '') : code;
      const program = new Program(simulation.node('service'), service, surroundings);
      await scene.wait(6_000);
      const producer = scene.kafka.producer();
      for (const number of numbers(0, 2_000)) {
        void producer.send({ topic: 'sales', key: String(number), value: String(simulation.timeMs) });
        await scene.wait(10);
      }
      await scene.until(() => waitsMs.length === 2_000);
      program.terminate();
      await program.ended;
      const medianMs = waitsMs.toSorted((one, other) => one - other)[1_000]!;
      console.log(`callsPerTransaction=${callsPerTransaction}: the median record waits ${Math.round(medianMs)} ms`);
      expect(await scene.values('sales.copied')).toHaveLength(2_000);
      expect(medianMs).toBeGreaterThan(leastMs);
      expect(medianMs).toBeLessThan(mostMs);
    }),
  120_000,
);
