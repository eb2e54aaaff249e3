/** Streams refuses to compute a result that it knows to be wrong. Each test follows the remedy, and programs that are right still start. */
import { exec } from 'node:child_process';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { Producer } from '@millrace/producer';
import { JoinWindows, Suppressed, TimeWindows, type StreamsOptions } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { knownBug } from '../settings/known-bug.js';
import { patiently, streamsSetup, upTo } from './streams-setup.js';

const { admin, bootstrapServers, producer, read, scene, values } = await streamsSetup();

async function deployments(partitions = 1) {
  const own = await scene({ partitions });
  const codes: string[] = [];
  const errors: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (_message, fields) => void (fields?.code && codes.push(fields.code)) };
  const onError = ({ message }: Error) => void errors.push(message);
  const start = async (program, options: Partial<StreamsOptions> = {}) => {
    const app = own.application(program, { logger, logLevel: undefined, onError, ...options });
    await app.start();
    return app;
  };
  /** Sends one payment, and returns the total that follows from it. */
  const pay = async (program, amount: number, options: Partial<StreamsOptions> = {}) => {
    const before = (await read(own.output)).length;
    const app = await start(program, options);
    await own.send([amount]);
    await expect.poll(async () => (await read(own.output)).length, patiently).toBeGreaterThan(before);
    await app.close();
    return (await values(own.output)).at(-1);
  };
  const sum =
    (prepare = (payments) => payments, options = {}) =>
    (builder) =>
      prepare(builder.stream(own.input))
        .groupByKey()
        .sum((amount) => amount, options)
        .toStream()
        .to(own.output);
  const ownTopics = async () =>
    (await admin.listTopics()).flatMap(({ topic }) => (topic.startsWith(`${own.applicationId}-`) ? [topic] : []));
  return { ...own, codes, errors, start, pay, sum, ownTopics };
}

const refusalOf = (started: Promise<unknown>) =>
  started.then(
    () => 'it has started',
    ({ message }: Error) => message,
  );
const filtered = (payments) => payments.filter(() => true);

describe('a store with a generated name', () => {
  test('is refused at each start after a step was added, and keeps its total under the printed name', async () => {
    const { start, pay, sum, ownTopics } = await deployments();
    await pay(sum(), 1_000);
    const topics = await ownTopics();
    await expect(start(sum(filtered))).rejects.toThrow('To keep the state, pass { store:');
    const store = /\{ store: '(.*?)' \}/.exec(await refusalOf(start(sum(filtered))))![1];
    expect(await ownTopics()).toEqual(topics);
    expect(await pay(sum(filtered, { store }), 5)).toBe(1_005);
  });

  test('begins empty under a name of its own', async () => {
    const { pay, sum } = await deployments();
    await pay(sum(), 1_000);
    expect(await pay(sum(filtered, { store: 'fresh' }), 5)).toBe(5);
  });

  test('starts beside a changelog that an older version has left behind', async () => {
    const { pay, sum, applicationId, codes } = await deployments();
    await pay(sum(), 1_000);
    await producer.send({ topic: `${applicationId}-KSTREAM-AGGREGATE-STATE-STORE-0000000009-changelog`, key: 'k0', value: '1' });
    expect([await pay(sum(), 5), codes]).toEqual([1_005, ['MLR_UNUSED_CHANGELOG']]);
  });

  test('of a join of streams keeps its state if the step comes after it', async () => {
    const { start, input, dead, send, untilCommitted, output } = await deployments();
    const joined = (before, after) => (builder) => {
      const windows = JoinWindows.ofTimeDifference('1h').withGrace('1h');
      after(before(builder.stream(input)).join(builder.stream(dead), (left, right) => left + right, windows)).to(output);
    };
    const same = (stream) => stream;
    const first = await start(joined(same, same));
    await send([1]);
    await untilCommitted(1);
    await first.close();
    await expect(start(joined(filtered, same))).rejects.toThrow('add and remove steps only after the last operator');
    await start(joined(same, filtered));
    await producer.send({ topic: dead, key: 'k0', value: '2' });
    await expect.poll(() => values(output), patiently).toEqual([3]);
  });
});

describe('aggregations without names', () => {
  const storeAt = (number: number) => `KSTREAM-AGGREGATE-STATE-STORE-${String(number).padStart(10, '0')}`;
  const printedNames = (message: string) => [...message.matchAll(/\{ store: '(.*?)' \}/g)].map((match) => match[1]);
  async function aggregations() {
    const own = await deployments();
    const tally =
      (options = {}) =>
      (builder) =>
        builder
          .stream(own.input)
          .groupByKey()
          .sum(() => 1, options);
    const both =
      (...programs) =>
      (builder) =>
        programs.forEach((program) => program(builder));
    /** Leaves the commits as release 0.9 writes them for these programs: with a time, and without entries. */
    const asOfRelease09 = async () => {
      const offsets = await admin.listConsumerGroupOffsets(own.applicationId);
      const timeOnly = (metadata: string) =>
        Buffer.concat([Buffer.from(metadata, 'base64').subarray(0, 9), Buffer.alloc(4)]).toString('base64');
      await admin.alterConsumerGroupOffsets(
        own.applicationId,
        offsets.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata: timeOnly(metadata) })),
      );
    };
    const leaveBehind = (store: string) => producer.send({ topic: `${own.applicationId}-${store}-changelog`, key: 'k0', value: '1' });
    return { ...own, tally, both, asOfRelease09, leaveBehind };
  }

  test.each(['this release', 'release 0.9', 'a leftover changelog'])('are refused if one is added first, after %s', async (history) => {
    const { start, pay, sum, tally, both, asOfRelease09, leaveBehind, ownTopics } = await aggregations();
    await pay(sum(), 50);
    if (history === 'release 0.9') await asOfRelease09();
    if (history === 'a leftover changelog') await leaveBehind(storeAt(4));
    const topics = await ownTopics();
    const names = printedNames(await refusalOf(start(both(tally(), sum()))));
    expect([names, await ownTopics()]).toEqual([[storeAt(1)], topics]);
    expect(await pay(both(tally({ store: 'tally' }), sum(undefined, { store: names[0] })), 10)).toBe(60);
    expect(await pay(sum(), 1)).toBe(61);
  });

  test('are refused if the first is removed, and the other keeps its total under the printed name', async () => {
    const { start, pay, sum, tally, both } = await aggregations();
    await pay(both(tally(), sum()), 50);
    const names = printedNames(await refusalOf(start(sum())));
    expect(names).toEqual([storeAt(1), storeAt(4)]);
    expect(await pay(sum(undefined, { store: names[1] }), 10)).toBe(60);
  });

  test('start unchanged after release 0.9, also beside a leftover changelog and after a run without a commit', async () => {
    const { start, pay, sum, tally, both, asOfRelease09, leaveBehind } = await aggregations();
    const program = both(tally(), sum());
    await (await start(program)).close();
    await pay(program, 50);
    await asOfRelease09();
    await leaveBehind(storeAt(7));
    await (await start(program)).close();
    expect([await pay(program, 10), await pay(program, 1)]).toEqual([60, 61]);
  });

  test('start when later stores with names, or of another kind, come and go', async () => {
    const { pay, sum, tally, both, dead } = await aggregations();
    const table = (builder) => builder.table(dead, { caching: false }).groupBy((key, row) => [key, row]);
    const totals: unknown[] = [];
    for (const later of [[], [tally({ store: 'first' })], [tally({ store: 'second' })], [table], []])
      totals.push(await pay(both(sum(), ...later), 1));
    expect(totals).toEqual([1, 2, 3, 4, 5]);
  });

  test('before a suppress can be followed by a named store, and lose the last one with its changelog', async () => {
    const { start, pay, sum, tally, both, input, applicationId } = await aggregations();
    const held = (builder) => builder.stream(input).groupByKey().sum(Number).suppress(Suppressed.untilTimeLimit('1h'));
    await pay(both(sum(), held, tally()), 50);
    await expect(start(both(sum(), held))).rejects.toThrow(/No option brings back the name KTABLE-SUPPRESS.*delete its changelogs/);
    await admin.deleteTopics([`${applicationId}-${storeAt(11)}-changelog`]);
    expect(await pay(both(sum(), held), 10)).toBe(60);
    await expect(start(both(sum(), held, tally()))).rejects.toThrow('name each store that you add');
    expect(await pay(both(sum(), held, tally({ store: 'tally' })), 1)).toBe(61);
  });

  knownBug('an unnamed aggregation that is removed with the upgrade from 0.9 is noticed', 'it has started', async () => {
    const { start, pay, sum, tally, both, asOfRelease09 } = await aggregations();
    await pay(both(tally(), sum()), 50);
    await asOfRelease09();
    expect(await refusalOf(start(sum()))).toContain('To keep the state');
  });

  test.each([
    ['directly', (payments) => payments],
    ['behind repartition topics', (payments) => payments.selectKey((key) => key)],
  ])('are refused if two change places %s, and keep their totals under the printed names', async (_title, prepare) => {
    const { start, pay, input, output } = await aggregations();
    const program =
      (isSumFirst: boolean, names: string[] = []) =>
      (builder) => {
        const grouped = prepare(builder.stream(input)).groupByKey();
        const steps = [() => grouped.sum(Number, { store: names[0] }), () => grouped.sum(() => 1, { store: names[1] })];
        const tables = (isSumFirst ? steps : steps.toReversed()).map((step) => step());
        tables[isSumFirst ? 0 : 1].toStream().to(output);
      };
    await pay(program(true), 50);
    const names = printedNames(await refusalOf(start(program(false))));
    expect(names).toHaveLength(2);
    expect([await pay(program(true), 1), await pay(program(false, names), 10)]).toEqual([51, 61]);
  });

  test('are refused if another operator replaces one, which begins empty under a name of its own', async () => {
    const { start, pay, sum, input, output } = await aggregations();
    const smallest = (options) => (builder) => builder.stream(input).groupByKey().min(Number, options).toStream().to(output);
    await pay(sum(), 5);
    await expect(start(smallest({}))).rejects.toThrow(`the state of ${storeAt(1)} is that of another operator or input`);
    expect(await pay(smallest({ store: 'smallest' }), 10)).toBe(10);
  });

  test('are refused if one gets another input, and keep the total under the printed name', async () => {
    const { start, pay, sum, input, dead, output } = await aggregations();
    const ofBoth = (options) => (builder) => builder.stream([input, dead]).groupByKey().sum(Number, options).toStream().to(output);
    await pay(sum(), 50);
    const [store] = printedNames(await refusalOf(start(ofBoth({}))));
    expect([store, await pay(ofBoth({ store }), 10)]).toEqual([storeAt(1), 60]);
  });

  test('start with other functions and later steps, also if that makes two of them alike', async () => {
    const { pay, input, output, dead } = await aggregations();
    const program =
      (amountOf, ...topics) =>
      (builder) => {
        const grouped = builder.stream(input).groupByKey();
        const [first, second] = [grouped.sum(amountOf), grouped.sum(amountOf)];
        first.toStream().to(output);
        for (const topic of topics) second.toStream().to(topic);
      };
    await pay(program(Number), 50);
    expect([
      await pay(
        program((amount) => 2 * amount, dead),
        5,
      ),
      await pay(program(Number, output), 1),
    ]).toEqual([60, 61]);
  });
});

describe('state without offsets', () => {
  async function withoutGroup() {
    const own = await deployments();
    await own.pay(own.sum(), 10);
    await admin.deleteConsumerGroups([own.applicationId]);
    return own;
  }

  const paste = (message: string, edit = (command: string) => command) => promisify(exec)(edit(/`(npx .*?)`/.exec(message)![1]!));

  test('is refused, and is kept by the printed command, also behind repartition topics', async () => {
    const { start, pay, sum, input, applicationId } = await deployments();
    const program = (builder) => {
      builder.stream(input).repartition({ name: 'other' }).groupByKey().count({ store: 'counts' });
      sum((payments) => payments.repartition({ name: 'moved' }), { store: 'totals' })(builder);
    };
    await pay(program, 10);
    await admin.deleteConsumerGroups([applicationId]);
    const refusal = await refusalOf(start(program));
    expect(refusal).toContain(`--topic ${applicationId}-moved-repartition`);
    await paste(refusal);
    expect(await pay(program, 5)).toBe(15);
  });

  test('gets the records since the stop if the command has the time of the stop', async () => {
    const { start, sum, input, output } = await withoutGroup();
    const stopMs = (await read(input))[0]!.timestamp + 1;
    await producer.send({ topic: input, key: 'k0', value: '5', timestamp: stopMs });
    await paste(await refusalOf(start(sum())), (command) =>
      command.replace('--to-latest', `--to-datetime ${new Date(stopMs).toISOString()}`),
    );
    await start(sum());
    await expect.poll(() => values(output), patiently).toEqual([10, 15]);
  });

  test('is kept by one run with at-least-once if the processed records are deleted', async () => {
    const { start, pay, sum, input, send, untilCommitted, codes } = await withoutGroup();
    await send([5]);
    await admin.deleteRecords([{ topic: input, partition: 0, beforeOffset: 1 }]);
    await expect(start(sum())).rejects.toThrow("run once with processingGuarantee: 'at_least_once'");
    const app = await start(sum(), { processingGuarantee: 'at_least_once' });
    await untilCommitted(2);
    await app.close();
    expect([await pay(sum(), 1), codes]).toEqual([16, ['MLR_STATE_WITHOUT_OFFSETS']]);
  });

  test('starts if the input is read from its end', async () => {
    const { start, sum, codes } = await withoutGroup();
    expect([(await start(sum(), { autoOffsetReset: 'latest' })).state, codes]).toEqual(['RUNNING', []]);
  });

  test('starts if its store only mirrors the input', async () => {
    const { pay, start, input, output, applicationId, codes } = await deployments();
    const mirror = (builder) => builder.table(input, { store: 'rows' }).toStream().to(output);
    await pay(mirror, 10);
    await admin.deleteConsumerGroups([applicationId]);
    expect([(await start(mirror)).keyValueStore('rows').get('k0'), codes]).toEqual([10, []]);
  });

  test('starts with a warning if its input replaces another', async () => {
    const { pay, start, sum, dead, codes } = await deployments();
    await pay(sum(undefined, { store: 'totals' }), 10);
    await producer.send({ topic: dead, key: 'k0', value: '5' });
    const app = await start((builder) => builder.stream(dead).groupByKey().sum(Number, { store: 'totals' }));
    await expect.poll(() => app.keyValueStore('totals').get('k0'), patiently).toBe(15);
    expect(codes).toEqual(['MLR_STATE_WITHOUT_OFFSETS']);
  });

  test('starts if the first transaction was aborted', async () => {
    const { start, sum, send, output, applicationId } = await deployments();
    await send([10]);
    const crashed = new Producer({ bootstrapServers, transactionalId: `${applicationId}-crashed` });
    const transaction = await crashed.beginTransaction();
    await transaction.send({ topic: `${applicationId}-totals-changelog`, key: 'k0', value: 'never committed' });
    await transaction.abort();
    await crashed.close();
    await start(sum(undefined, { store: 'totals' }));
    await expect.poll(() => values(output), patiently).toEqual([10]);
  });
});

test('another size of windows is refused, until the size is restored or the store is renamed', async () => {
  const { start, pay, input, output } = await deployments();
  const windowed = (size, store) => (builder) =>
    builder
      .stream(input)
      .groupByKey()
      .windowedBy(TimeWindows.ofSize(size).withGrace(0))
      .sum((amount) => amount, { store })
      .toStream()
      .to(output);
  // These windows are so long that all payments are in the first one.
  await pay(windowed('100000d', 'first'), 10);
  await expect(start(windowed('200000d', 'first'))).rejects.toThrow(
    'restore the size. To begin with empty windows, give the store another',
  );
  expect([await pay(windowed('100000d', 'first'), 5), await pay(windowed('200000d', 'second'), 1)]).toEqual([15, 1]);
});

describe('a repartition topic that the topology has dropped', () => {
  const moved = (payments) => payments.repartition({ name: 'moved' });
  async function afterRepartition() {
    const own = await deployments();
    const [before, after] = [own.sum(moved, { store: 'totals' }), own.sum(undefined, { store: 'totals' })];
    await own.pay(before, 10);
    return { ...own, before, after, topic: `${own.applicationId}-moved-repartition` };
  }

  test('is no obstacle if only markers of transactions are left', async () => {
    const { pay, after, codes } = await afterRepartition();
    expect([await pay(after, 1), codes]).toEqual([11, []]);
  });

  test.each([
    ['processed', 16],
    ['deleted', 11],
  ])('stops the application until its records are %s', async (remedy, total) => {
    const { start, pay, before, after, topic, output } = await afterRepartition();
    await producer.send({ topic, key: 'k0', value: '5' });
    await expect(start(after)).rejects.toThrow(`the repartition topic ${topic} has unprocessed records`);
    if (remedy === 'deleted') await admin.deleteTopics([topic]);
    else {
      const app = await start(before);
      await expect.poll(() => values(output), patiently).toEqual([10, 15]);
      await app.close();
    }
    expect(await pay(after, 1)).toBe(total);
  });

  test('only warns if its offsets have expired', async () => {
    const { pay, after, topic, applicationId, codes } = await afterRepartition();
    await admin.deleteConsumerGroupOffsets(applicationId, [{ topic, partition: 0 }]);
    expect([await pay(after, 1), codes]).toEqual([11, ['MLR_UNREAD_REPARTITION']]);
  });
});

describe('a join', () => {
  const keys = upTo(60).map((number) => `customer-${number}`);
  const write = (topic: string, isForeign: boolean) =>
    producer.sendBatch(
      topic,
      keys.map((key) => ({ key, value: JSON.stringify(key), ...(isForeign && { partition: crc32(key) % 4 }) })),
    );
  async function withCustomers(isForeign: boolean) {
    const own = await deployments(4);
    const customers = `${own.input}-customers`;
    await admin.createTopics([{ topic: customers, partitions: 4 }]);
    await write(customers, isForeign);
    const joined =
      (prepare = (orders) => orders) =>
      (builder) =>
        prepare(builder.stream(own.input, { timestampExtractor: ({ timestamp }) => timestamp + 1 }))
          .join(builder.table(customers, { store: 'customers' }), () => 1)
          .to(own.output);
    const untilJoined = () => expect.poll(() => values(own.output), patiently).toHaveLength(keys.length);
    return { ...own, customers, joined, untilJoined };
  }

  test('with one foreign partitioner is refused before any result, and finds all rows after a repartition', async () => {
    const { start, input, output, joined, untilJoined } = await withCustomers(false);
    await write(input, true);
    await expect(start(joined())).rejects.toThrow(`stream('${input}').repartition()`);
    expect(await read(output)).toEqual([]);
    await start(joined((orders) => orders.repartition()));
    await untilJoined();
  });

  test('does not offer the state of a table that has moved behind a repartition', async () => {
    const { start, input, customers, output } = await withCustomers(true);
    await write(input, true);
    const joined = (tableOf) => (builder) =>
      tableOf(builder, input)
        .join(tableOf(builder, customers), () => 1)
        .toStream({ tombstones: 'drop' })
        .to(output);
    const first = await start(joined((builder, topic) => builder.table(topic)));
    await expect.poll(async () => (await read(output)).length, patiently).toBeGreaterThanOrEqual(keys.length);
    await first.close();
    const moved = joined((builder, topic) => (topic === input ? builder.table(topic) : builder.stream(topic).repartition().toTable()));
    await expect(start(moved)).rejects.toThrow(/STATE-STORE-\d+ fits only a table that reads its topic directly/);
  });

  test('stops when a producer with a foreign partitioner appears', async () => {
    const { start, input, joined, errors } = await withCustomers(false);
    await start(joined());
    await write(input, true);
    await expect.poll(() => errors, patiently).toEqual([expect.stringContaining(`stream('${input}').repartition()`)]);
  });

  test("with librdkafka's partitioner and a third one is refused, and finds all rows after a repartition of both", async () => {
    const { start, input, customers, output, joined } = await withCustomers(true);
    await producer.sendBatch(
      input,
      keys.map((key, index) => ({ key, value: '1', partition: index % 4 })),
    );
    await expect(start(joined())).rejects.toThrow(`stream('${input}').repartition() and stream('${customers}').repartition()`);
    expect(await read(output)).toEqual([]);
    await start((builder) =>
      builder
        .stream(input)
        .repartition()
        .toTable()
        .join(builder.stream(customers).repartition().toTable(), () => 1)
        .toStream({ tombstones: 'drop' })
        .to(output),
    );
    await expect.poll(async () => new Set((await read(output)).map(({ keyText }) => keyText)).size, patiently).toBe(keys.length);
  });

  test('runs if both topics have the same foreign partitioner', async () => {
    const { start, input, joined, untilJoined, errors } = await withCustomers(true);
    // librdkafka sends a record with an empty key to a random partition.
    await producer.send({ topic: input, key: '', value: '1', partition: 1 });
    await write(input, true);
    await start(joined());
    await untilJoined();
    expect(errors).toEqual([]);
  });

  test('starts if the misplaced keys are behind the committed offsets', async () => {
    const { start, input, joined, untilJoined, applicationId } = await withCustomers(false);
    await write(input, true);
    const ends = await admin.listOffsets(upTo(4).map((partition) => ({ topic: input, partition, at: 'latest' as const })));
    await admin.alterConsumerGroupOffsets(
      applicationId,
      ends.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
    );
    await write(input, false);
    await start(joined());
    await untilJoined();
  });

  test('by foreign key is refused if its right table has a foreign partitioner, and finds all rows after a repartition', async () => {
    const { start, input, output, customers } = await withCustomers(true);
    await write(input, false);
    const joined = (rightOf) => (builder) =>
      builder
        .table(input)
        .join(rightOf(builder), String, () => 1)
        .toStream({ tombstones: 'drop' })
        .to(output);
    await expect(start(joined((builder) => builder.table(customers)))).rejects.toThrow('places the keys of an internal topic');
    await start(joined((builder) => builder.stream(customers).repartition().toTable()));
    await expect.poll(async () => new Set((await read(output)).map(({ keyText }) => keyText)).size, patiently).toBe(keys.length);
  });
});
