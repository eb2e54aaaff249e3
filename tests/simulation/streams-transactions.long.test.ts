/** Exactly-once processing finishes slow calls, fences replaced instances, and does not start on a cluster that cannot run its transactions. */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { seededRandom } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { json, KafkaStreams, keyValueStore, StreamsBuilder, text, Topology } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { numbers } from './run-scene.js';
import { pause } from './world.js';

async function scene(values: readonly unknown[], properties = {}) {
  const simulation = await simulatedBroker(1, { properties });
  const operator = { bootstrapServers, platform: simulation.node('operator').platform };
  const [admin, producer] = [new Admin(operator), new Producer(operator)];
  await simulation.complete(admin.createTopics(['in', 'archive', 'out'].map((topic) => ({ topic, partitions: 1 }))));
  const send = async (more: readonly unknown[]) => {
    for (const value of more) await simulation.complete(producer.send({ topic: 'in', key: 'k', value: JSON.stringify(value) }));
  };
  await send(values);
  const node = simulation.node('app');
  const errors: string[] = [];
  /** Each record is archived before its call. */
  const application = (call, options = {}, copies = 1) => {
    const builder = new StreamsBuilder();
    const input = builder.stream('in');
    input.flatMapValues((value) => Array.from({ length: copies }, () => value)).to('archive');
    input.mapValues(call).to('out');
    const onError = ({ message }: Error) => void errors.push(message);
    const common = { applicationId: 'app', bootstrapServers, platform: node.platform, processingGuarantee: 'exactly_once_v2', onError };
    return new KafkaStreams(builder.build(), { ...common, ...options });
  };
  const read = async (topic: string) => {
    const consumer = new Consumer(operator);
    const [place, found] = [{ topic, partition: 0 }, [] as unknown[]];
    consumer.assign([place]);
    do for (const { valueText } of await consumer.poll({ timeoutMs: 100 })) found.push(JSON.parse(valueText!));
    while (consumer.lag(place) !== 0);
    await consumer.close();
    return found;
  };
  const slowly = (value: unknown) => pause(node.platform, 25_000).then(() => value);
  return { simulation, admin, node, errors, send, application, slowly, read: (topic: string) => simulation.complete(read(topic)) };
}

describe('a call that takes longer than a transaction may', () => {
  test.each(['is declared as async', 'only returns a promise'])('is made once if its function %s', async (kind) => {
    const { simulation, admin, node, application, slowly, read } = await scene([1, 2]);
    const calls: unknown[] = [];
    const call = (value: unknown) => (calls.push(value), slowly(value));
    await simulation.complete(application(kind === 'is declared as async' ? async (value) => call(value) : call).start());
    await simulation.run({ maxTimeMs: 5_000 });
    const transactions = await simulation.complete(admin.listTransactions());
    expect(transactions.map(({ state }) => state)).toEqual(['Empty']);
    await simulation.run({ maxTimeMs: 60_000 });
    expect([calls, await read('archive'), await read('out')]).toEqual(Array.from({ length: 3 }, () => [1, 2]));
    expect(node.logger.lines.filter((line) => line.includes('fewer records'))).toEqual([]);
  });

  test('is repeated once if its function has not returned a promise before', async () => {
    const { simulation, application, send, slowly, read } = await scene([1]);
    const calls: unknown[] = [];
    await simulation.complete(application((value) => (calls.push(value), value === 1 ? value : slowly(value))).start());
    await simulation.run({ maxTimeMs: 5_000 });
    await send([2, 3]);
    await simulation.run({ maxTimeMs: 90_000 });
    expect(calls).toEqual([1, 2, 2, 3]);
    expect([await read('archive'), await read('out')]).toEqual(Array.from({ length: 2 }, () => [1, 2, 3]));
  });
});

test('held output is committed early at half of its limit', async () => {
  const values = Array.from({ length: 40 }, () => 'x'.repeat(200_000));
  const { simulation, node, application, read } = await scene(values);
  const call = async () => pause(node.platform, 100).then(() => 1);
  await simulation.complete(application(call, { commitIntervalMs: 600_000 }).start());
  await simulation.run({ maxTimeMs: 30_000 });
  expect(await read('out')).toHaveLength(Math.ceil(2 ** 22 / 200_000));
});

test('a slow call after more output than can be held stops the application, and a longer timeout lets it finish', async () => {
  const { simulation, application, errors, slowly, read } = await scene(['x'.repeat(500_000)]);
  const call = async () => slowly(1);
  const run = async (options) => {
    await simulation.complete(application(call, options, 17).start());
    await simulation.run({ maxTimeMs: 60_000 });
  };
  await run({});
  expect(errors).toEqual([expect.stringContaining('producer.transactionTimeoutMs=10000. Raise that option')]);
  await run({ producer: { transactionTimeoutMs: 40_000 } });
  expect([errors.length, await read('out')]).toEqual([1, [1]]);
});

describe.each(['classic', 'streams'] as const)('a punctuator in a %s group', (groupProtocol) => {
  /** Writes the next number of a stored counter at each punctuation, or nothing. */
  function counter(platform, isSilent = false): KafkaStreams {
    const processor = (context) => {
      const store = context.getStateStore('counter');
      context.schedule(1_000, 'wall-clock-time', (timestamp: number) => {
        if (isSilent) return;
        const value = (store.get('last') ?? 0) + 1;
        store.put('last', value);
        context.forward({ key: 'k', value, timestamp, headers: [] });
      });
      return { process: () => {} };
    };
    const serdes = { key: text(), value: json() };
    const topology = new Topology()
      .addSource('in', 'in', serdes)
      .addProcessor('count', processor, 'in')
      .addStateStore(keyValueStore({ name: 'counter', ...serdes }), 'count')
      .addSink('out', 'out', serdes, 'count');
    return new KafkaStreams(topology, { applicationId: 'app', bootstrapServers, platform, groupProtocol });
  }

  test.each([[[]], [[1]]])('cannot commit on an instance that the group has replaced, after the input %j', async (values) => {
    const { simulation, node, read } = await scene(values);
    await simulation.complete(counter(node.platform).start());
    await simulation.run({ maxTimeMs: 10_500 });
    const before = (await read('out')).length;
    node.pause(90_000);
    await simulation.complete(counter(simulation.node('successor').platform).start());
    await simulation.run({ maxTimeMs: 120_000 });
    const numbers = await read('out');
    expect(numbers).toEqual(numbers.map((_, index) => index + 1));
    expect([before > 0, numbers.length > before + 40]).toEqual([true, true]);
  });

  test('causes no transactions while it has no output', async () => {
    const { simulation, admin, node } = await scene([1]);
    await simulation.complete(counter(node.platform, true).start());
    const offsetsWritten = async () => {
      await simulation.run({ maxTimeMs: 10_000 });
      const [{ partitions }] = await simulation.complete(admin.describeTopics(['__consumer_offsets']));
      const ends = partitions.map((_, partition) => ({ topic: '__consumer_offsets', partition, at: 'latest' as const }));
      return (await simulation.complete(admin.listOffsets(ends))).reduce((sum, { offset }) => sum + offset, 0);
    };
    expect(await offsetsWritten()).toBe(await offsetsWritten());
  });
});

describe('start', () => {
  const authorized = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const acl = { resourceType: 'transactional-id', resourceName: 'app-', patternType: 'prefixed', host: '*', operation: 'write' };
  const allow = (principal: string) => [{ ...acl, principal, permission: 'allow' }];

  test.each([
    [{ 'transaction.state.log.replication.factor': '3' }, 'Set transaction.state.log.replication.factor and transaction.state.log.min.isr'],
    [{ 'transaction.max.timeout.ms': '5000' }, 'exceeds transaction.max.timeout.ms'],
  ])('rejects on a cluster with %j, and at-least-once runs there', async (properties, remedy) => {
    const { simulation, application, read } = await scene([1], properties);
    const app = application((value) => value);
    await expect(simulation.complete(app.start())).rejects.toThrow(new RegExp(`${remedy}.*processingGuarantee: 'at_least_once'`));
    expect(app.state).toBe('ERROR');
    await simulation.complete(application((value) => value, { processingGuarantee: 'at_least_once' }).start());
    await simulation.run({ maxTimeMs: 5_000 });
    expect(await read('out')).toEqual([1]);
  });

  test('rejects without the ACL for transactions, and resolves with it', async () => {
    const { simulation, admin, application, read } = await scene([1], authorized);
    await simulation.complete(admin.createAcls(allow('User:other')));
    await expect(simulation.complete(application((value) => value).start())).rejects.toThrow("transactional IDs with the prefix 'app-'");
    await simulation.complete(admin.createAcls(allow('User:ANONYMOUS')));
    await simulation.complete(application((value) => value).start());
    await simulation.run({ maxTimeMs: 5_000 });
    expect(await read('out')).toEqual([1]);
  });

  test('ends with close while it waits for the coordinator', async () => {
    const { simulation, application } = await scene([], { 'transaction.state.log.replication.factor': '3' });
    const app = application((value) => value);
    const started = app.start();
    await simulation.run({ maxTimeMs: 5_000 });
    expect(app.state).toBe('REBALANCING');
    const closedAtMs = simulation.timeMs;
    expect(await simulation.complete(Promise.all([app.close({}), started]))).toEqual([true, undefined]);
    expect(simulation.timeMs - closedAtMs).toBeLessThan(5_000);
  });
});

test.each(seeds({ short: 24, full: 400 }))('an input that is created again is read from its beginning: seed %i', async (seed) => {
  const random = seededRandom(seed);
  const pick = (choices) => choices[random.below(choices.length)];
  const { simulation, admin, node, errors, application, read } = await scene(numbers(0, pick([3, 30])));
  const callMs = pick([10, 1_000]);
  const options = { processingGuarantee: pick(['exactly_once_v2', 'at_least_once']) };
  await simulation.complete(application(async (value) => pause(node.platform, callMs).then(() => value), options).start());
  await simulation.run({ maxTimeMs: random.below(pick([200, 2_000, 20_000])) });
  await simulation.complete(admin.deleteTopics(['in']).then(() => admin.createTopics([{ topic: 'in', partitions: 1 }])));
  const values = numbers(100, 100 + pick([5, 40]));
  const records = values.map((value) => ({ key: 'k', value: JSON.stringify(value) }));
  await simulation.complete(new Producer({ bootstrapServers, platform: simulation.node('operator').platform }).sendBatch('in', records));
  await simulation.run({ maxTimeMs: 150_000 });
  expect([(await read('out')).filter((value) => value >= 100), errors]).toEqual([values, []]);
});
