/** A producer changes the kind of its promises when a program collects them. The program must not notice. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

const looks = [
  async (sent) => await sent,
  (sent) => sent.then(),
  (sent) => sent.finally(() => {}),
  (sent) => Promise.race([sent, sent]),
  async (sent) => (await Promise.all([sent, sent]))[0],
];

test.each(Array.from({ length: 30 }, (_, index) => index + 1))(
  'each failure goes to its caller, or to onError if nobody has looked yet, seed %d',
  async (seed) => {
    const world = new ProducerWorld(seed, 2);
    const { random } = world.simulation;
    const [reported, rejected, ignored, written, later] = [[], [], [], [], []];
    const late = [];
    const onError = (_error, { records }) => void reported.push(...records.map(({ timestamp }) => timestamp));
    const producer = world.producer({ batchSize: 400, onError });
    const recordOf = (id) => ({ topic: 't', partition: id % 2, value: String(id), timestamp: id });
    const senders = [
      (id) => producer.send(recordOf(id)),
      (id) => producer.send(recordOf(id)),
      (id) => producer.send(recordOf(id), { signal: new AbortController().signal }),
    ];
    const ids = Array.from({ length: 200 }, (_, index) => index + 1);
    await world.run(async () => {
      await collect(producer);
      world.fault = (bytes) =>
        bytes.length > 300 ? ErrorCode.MESSAGE_TOO_LARGE : random.float() < 0.4 ? ErrorCode.INVALID_RECORD : undefined;
      for (const id of ids) {
        const sent = senders[random.below(senders.length)](id);
        const look = () =>
          looks[id % looks.length](sent).then(
            (metadata) => written.push([id, metadata]),
            () => rejected.push(id),
          );
        const lookLater = () => {
          late.push(id);
          later.push(look);
        };
        [look, lookLater, () => ignored.push(id)][random.below(3)]();
      }
      await producer.flush();
      await Promise.all(later.map((look) => look()));
      await producer.close();
      await new Promise((resolve) => world.simulation.after(10, resolve));
    });
    const failed = ids.filter((id) => !world.logs[id % 2].values.includes(String(id)));
    expect(reported.toSorted((a, b) => a - b)).toEqual(failed.filter((id) => ignored.includes(id) || late.includes(id)));
    expect(rejected.toSorted((a, b) => a - b)).toEqual(failed.filter((id) => !ignored.includes(id)));
    expect(written.length + rejected.length + ignored.length).toBe(ids.length);
    for (const [id, { partition, offset, timestamp }] of written)
      expect([world.logs[partition].values[offset], timestamp]).toEqual([String(id), id]);
  },
);

test('collected promises need no wrapper, and their callbacks keep their async context', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer();
  const storage = new AsyncLocalStorage();
  await world.run(async () => {
    await collect(producer);
    const sent = ['a', 'b'].map((value) => producer.send({ topic: 't', value }));
    expect(Promise.resolve(sent[0]) === sent[0]).toBe(true);
    expect(await Promise.all(sent.map((one, index) => storage.run(index, () => one.then(() => storage.getStore()))))).toEqual([0, 1]);
    await producer.close();
  });
});

test.each(Array.from({ length: 30 }, (_, index) => index + 1))(
  'onError gets exactly the records that nobody has looked at, in whatever order the others were, seed %d',
  async (seed) => {
    const world = new ProducerWorld(seed, 2);
    const { random } = world.simulation;
    const reported = [];
    const onError = (_error, { records }) => void reported.push(...records.map(({ timestamp }) => timestamp));
    const producers = [world.producer({ onError }), world.producer({ onError })];
    const sent = [];
    const looked = new Set();
    await world.run(async () => {
      for (const producer of producers) await collect(producer);
      world.fault = () => ErrorCode.INVALID_RECORD;
      for (let step = 0; step < 8; step++) {
        const first = sent.length;
        for (let left = random.below(6); left >= 0; left--)
          sent.push(producers[random.below(2)].send({ topic: 't', value: 'x', timestamp: sent.length }));
        const from = random.below(2) === 0 ? first : random.below(sent.length);
        const ids = [...sent.keys()].slice(from, from + random.below(7));
        for (const id of ids) looked.add(id);
        void Promise.allSettled(ids.map((id) => sent[id]));
      }
      for (const producer of producers) await producer.close();
    });
    expect(reported.toSorted((a, b) => a - b)).toEqual([...sent.keys()].filter((id) => !looked.has(id)));
  },
);

async function collect(producer) {
  for (const length of [1, 10]) await Promise.all(Array.from({ length }, () => producer.send({ topic: 't', partition: 0, value: 'x' })));
}
