/** Seeded programs that mix awaited and unawaited sends, `flush`, `close`, and every style of `onError`. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { ProducerWorld } from './producer-world.js';

const faults = [ErrorCode.INVALID_RECORD, ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.MESSAGE_TOO_LARGE, 'lost response'];
const textOf = (value) => (typeof value === 'string' ? value : new TextDecoder().decode(value));

test('reports each failure once, before flush or close resolves', async () => {
  const problems = [];
  for (const seed of seeds({ short: 60, full: 5000 })) {
    const found = await problemsOf(seed).catch((error) => [error.message]);
    if (found.length > 0) problems.push(`seed ${seed}: ${found[0]}`);
  }
  expect(problems).toEqual([]);
});

async function problemsOf(seed) {
  const world = new ProducerWorld(seed, 2);
  const { random } = world.simulation;
  const pick = (choices) => choices[random.below(choices.length)];
  const sleep = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  const failureRate = pick([0.2, 0.6, 1]);
  world.fault = () => (random.float() < failureRate ? pick(faults) : undefined);

  const problems = [];
  /** The values of the records that nobody awaits. */
  const unawaited = [];
  /** The values that `onError` has got, and those that it has finished with. */
  const reported = new Set();
  const saved = new Set();
  let count = 0;

  function record() {
    const value = `record ${count++}`;
    return { topic: 't', value, ...pick([{}, {}, {}, { partition: 1 }, { topic: 'missing' }, { partition: 9 }, { timestamp: -5 }]) };
  }

  function sendUnawaited() {
    const records = Array.from({ length: 1 + random.below(4) }, record);
    if (random.below(4) > 0) for (const one of records) void producer.send(one);
    else
      void producer.sendBatch(
        't',
        records.map(({ value }) => ({ value })),
      );
    unawaited.push(...records.map(({ value }) => value));
  }

  /** A call from `onError` cannot wait for that call of `onError` to end. */
  async function checked(method, known, options) {
    const before = [...unawaited];
    await producer[method](options);
    const written = world.logs.flatMap((log) => log.values);
    // The failures of records that `onError` sends during a close are part of it.
    const due = method === 'close' && known === saved ? unawaited : before;
    const lost = due.filter((value) => !written.includes(value) && !known.has(value));
    if (lost.length > 0) problems.push(`${method} has resolved before ${lost[0]} was ${known === saved ? 'saved' : 'reported'}`);
  }

  const closeOptions = () => pick([{}, { timeoutMs: 0 }, { timeoutMs: 30 }]);
  const handlers = {
    sync: () => {},
    slow: () => sleep(random.below(300)),
    resend: () => (count < 60 ? sendUnawaited() : undefined),
    lateResend: () => sleep(5).then(handlers.resend),
    awaitedResend: () => producer.send(record()).catch(() => {}),
    flush: () => checked('flush', reported),
    lateFlush: () => sleep(random.below(50)).then(handlers.flush),
    close: () => checked('close', reported, closeOptions()),
    lateClose: () => sleep(random.below(50)).then(handlers.close),
  };
  const styles = [pick(Object.values(handlers)), pick(Object.values(handlers))];
  const awaited = new Set();
  const producer = world.producer({
    lingerMs: pick([0, 5]),
    batchSize: pick([80, 16_384]),
    bufferMemory: pick([400, 1 << 20]),
    maxBlockMs: 200,
    requestTimeoutMs: 200,
    deliveryTimeoutMs: 400,
    onError(_error, { records }) {
      const values = records.map(({ value }) => textOf(value));
      for (const value of values) {
        if (reported.has(value) || awaited.has(value)) problems.push(`${value} is reported twice`);
        reported.add(value);
      }
      const save = () => values.forEach((value) => saved.add(value));
      const work = pick(styles)();
      return work === undefined ? save() : work.then(save);
    },
  });

  await world.run(async () => {
    for (let step = 0; step < 10; step++) {
      const action = pick(['unawaited', 'unawaited', 'awaited', 'flush', 'sleep']);
      if (action === 'unawaited') sendUnawaited();
      if (action === 'flush') await checked('flush', saved);
      if (action === 'sleep') await sleep(random.below(100));
      if (action === 'awaited') {
        const one = record();
        awaited.add(one.value);
        await producer.send(one).catch(() => {});
      }
    }
    await checked('close', saved, closeOptions());
  });
  // The limit on the wait for `onError` would hide a deadlock.
  const gaveUp = world.simulation.node('client').logger.lines.filter((line) => line.includes('onError has not'));
  return [...problems, ...gaveUp];
}
