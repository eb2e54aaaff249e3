/** What tables and other operators do with the truncate events of captured tables. tests/simulation has several partitions and crashes. */
import { describe, expect, test } from 'vitest';
import { json, StreamsBuilder, text, TopologyTestDriver } from '../src/index.js';

const TOPIC = 'shop.public.orders';
const sourceOf = (table: string) => ({ connector: 'postgresql', db: 'shop', schema: 'public', table });
const row = (customer: string, cents: number, table = 'orders') => ({ op: 'c', after: { customer, cents }, source: sourceOf(table) });
const truncation = (table = 'orders') => ({ op: 't', before: null, after: null, source: sourceOf(table) });
const cutoff = [{ key: '__millrace.cutoff', value: Buffer.from('topic=abc offsets=2') }];
const afterOf = (event) => event?.after ?? null;
const skipsEvents = { onFailedRecord: ({ error }) => (error.name === 'IncompleteRecordError' ? 'continue' : 'fail') };

/** `orders` returns a table of rows, which are added up by customer. */
function totalsOf(orders, options = {}, topic = TOPIC) {
  const builder = new StreamsBuilder();
  orders(builder)
    .groupBy((_key, { customer, cents }) => [customer, cents], { name: 'by-customer' })
    .sum((cents) => cents, { store: 'totals' })
    .toStream()
    .to('totals');
  const driver = new TopologyTestDriver(builder.build(), options);
  const input = driver.createInputTopic(topic);
  const totals = () => Object.fromEntries(driver.getKeyValueStore('totals').all());
  return { driver, input, totals };
}

async function fillTruncateAndRefill(input, event: unknown = truncation(), headers = []) {
  await input.pipeInput('1', row('ann', 40), 10);
  await input.pipeInput('2', row('bob', 2), 20);
  await input.pipeInput(null, event, 30, headers);
  await input.pipeInput('1', row('ann', 1), 40);
}

const plainTable = (builder) => builder.table(TOPIC).mapValues(afterOf);

const tables = {
  'table()': plainTable,
  'a table without a cache': (builder) => builder.table(TOPIC, { caching: false }).mapValues(afterOf),
  'a versioned table': (builder) => builder.table(TOPIC, { store: 'orders', historyRetention: 5 }).mapValues(afterOf),
  'a table whose store comes after mapValues()': (builder) => builder.table(TOPIC).mapValues(afterOf, { store: 'rows' }),
  'toTable()': (builder) => builder.stream(TOPIC).mapValues(afterOf).toTable(),
  'toTable() after an async function': (builder) =>
    builder
      .stream(TOPIC)
      .mapValues(async (event) => afterOf(event), { concurrency: 4 })
      .toTable(),
  'repartition().toTable()': (builder) => builder.stream(TOPIC).repartition().toTable().mapValues(afterOf),
  'toTable() with another key': (builder) =>
    builder
      .stream(TOPIC)
      .selectKey((key) => key?.padStart(3, '0'))
      .mapValues(afterOf)
      .toTable(),
  ...Object.fromEntries(
    [(key) => String(key?.trim()), (key) => JSON.stringify({ order: key?.trim() }), (key) => key && key.trim()].flatMap((select) => [
      [`selectKey(${select.toString()})`, (builder) => builder.stream(TOPIC).selectKey(select).toTable().mapValues(afterOf)],
      [
        `map() with ${select.toString()}`,
        (builder) =>
          builder
            .stream(TOPIC)
            .map((key, event) => [select(key), afterOf(event)])
            .repartition()
            .toTable(),
      ],
    ]),
  ),
  'two repartitions': (builder) => builder.stream(TOPIC).repartition().mapValues(afterOf).repartition().toTable(),
};

describe.each([{}, { commitsEachRecord: false }, { deadLetterTopic: 'dead' }])('with the options %j', (options) => {
  test.each(Object.keys(tables))('totals follow a truncate event of %s', async (name) => {
    const { driver, input, totals } = totalsOf(tables[name], options);
    await fillTruncateAndRefill(input, truncation(), cutoff);
    await driver.commit();
    expect({ bob: 0, ...totals() }).toEqual({ ann: 1, bob: 0 });
    expect(driver.producedTopicNames()).not.toContain('dead');
    const headers = driver.createOutputTopic('totals').readRecords();
    expect(headers.flatMap((record) => record.headers)).toEqual([]);
  });
});

test('joins follow the truncate events of both tables', () => {
  const builder = new StreamsBuilder();
  const orders = plainTable(builder);
  const customers = builder.table('shop.public.customers').mapValues(afterOf);
  const joiner = (order, customer) => `${order.cents} ${customer?.customer}`;
  orders.leftJoin(customers, ({ customer }) => customer, joiner, { store: 'by-foreign-key' });
  orders.join(customers, joiner, { store: 'by-key' });
  const driver = new TopologyTestDriver(builder.build());
  const [orderInput, customerInput] = [TOPIC, 'shop.public.customers'].map((topic) => driver.createInputTopic(topic));
  const joined = () => ['by-foreign-key', 'by-key'].map((store) => [...driver.getKeyValueStore(store).all()]);
  customerInput.pipeInput('1', row('ann', 0, 'customers'));
  orderInput.pipeInput('1', row('1', 40));
  expect(joined()).toEqual([[['1', '40 ann']], [['1', '40 ann']]]);
  customerInput.pipeInput(null, truncation('customers'));
  expect(joined()).toEqual([[['1', '40 undefined']], []]);
  orderInput.pipeInput(null, truncation());
  expect(joined()).toEqual([[], []]);
});

test('a global table deletes its rows', async () => {
  const builder = new StreamsBuilder();
  builder.globalTable(TOPIC, { store: 'orders' });
  const driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic(TOPIC);
  await fillTruncateAndRefill(input, truncation(), cutoff);
  await fillTruncateAndRefill(input, truncation(), cutoff);
  expect([...driver.getKeyValueStore('orders').all()]).toEqual([['1', row('ann', 1)]]);
});

test('a versioned table keeps the history of its rows, and deletes those with later timestamps too', () => {
  const builder = new StreamsBuilder();
  builder.table(TOPIC, { store: 'orders', historyRetention: 100 });
  const driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic(TOPIC);
  input.pipeInput('1', row('ann', 40), 10);
  input.pipeInput('2', row('bob', 2), 50);
  input.pipeInput(null, truncation(), 30);
  const store = driver.getVersionedKeyValueStore('orders');
  expect([store.get('1'), store.get('2'), store.get('1', 29)?.validTo]).toEqual([null, null, 30]);
});

test('deletes a row whose key the serde would write differently today', async () => {
  let version = 'a';
  const key = {
    serializer: { serialize: (_topic, id) => (id === null ? null : Buffer.from(version + id)) },
    deserializer: { deserialize: (_topic, bytes) => (bytes === null ? null : Buffer.from(bytes).toString().slice(1)) },
  };
  const { driver, totals } = totalsOf((builder) => builder.table(TOPIC, { key }).mapValues(afterOf));
  const input = driver.createInputTopic(TOPIC, { key });
  input.pipeInput('1', row('ann', 40));
  version = 'b';
  input.pipeInput(null, truncation());
  input.pipeInput('1', row('ann', 1));
  expect(totals()).toEqual({ ann: 1 });
});

describe('recognizes', () => {
  test.each([
    ["Debezium's event, which has no header", truncation(), []],
    ['JSON with a schema', { schema: { type: 'struct' }, payload: truncation() }, []],
    ['a row with the metadata of ExtractNewRecordState', { __op: 't', __db: 'shop', __schema: 'public', __table: 'orders' }, []],
  ])('%s', async (_name, event, headers) => {
    const { input, totals } = totalsOf(plainTable);
    await fillTruncateAndRefill(input, event, headers);
    expect(totals()).toEqual({ ann: 1, bob: 0 });
  });

  test('an event that is read as text', async () => {
    const { input, totals } = totalsOf((builder) => builder.table(TOPIC, { value: text() }).mapValues((one) => JSON.parse(one).after));
    await fillTruncateAndRefill(input);
    expect(totals()).toEqual({ ann: 1, bob: 0 });
  });

  test('an event whose serde leaves out `op` and `source`', async () => {
    const { serializer, deserializer } = json();
    const deserialize = (topic, bytes) => ({ after: deserializer.deserialize(topic, bytes).after });
    const value = { serializer, deserializer: { deserialize } };
    const { input, totals } = totalsOf((builder) => builder.table(TOPIC, { value }).mapValues(afterOf));
    await fillTruncateAndRefill(input, truncation(), cutoff);
    expect(totals()).toEqual({ ann: 1, bob: 0 });
  });
});

describe('keeps the rows', () => {
  test.each([
    ['a filter', (builder) => builder.stream(TOPIC).filter((key) => key !== null)],
    [
      'a filter after a repartition',
      (builder) =>
        builder
          .stream(TOPIC)
          .repartition()
          .filterNot((_key, { op }) => op === 't'),
    ],
    ['an extractor', (builder) => builder.stream(TOPIC, { timestampExtractor: ({ key, timestamp }) => (key === null ? -1 : timestamp) })],
  ])('if %s skips the event', async (_name, streamOf) => {
    const { input, totals } = totalsOf((builder) => streamOf(builder).toTable().mapValues(afterOf));
    await fillTruncateAndRefill(input, truncation(), cutoff);
    expect(totals()).toEqual({ ann: 1, bob: 2 });
  });

  test.each([
    [{ op: 't' }, []],
    [{ op: 't', source: 'orders' }, []],
    [row('eve', 5), cutoff],
    [{ kind: 'heartbeat' }, cutoff],
    [null, []],
  ])('at a record without a key that is only similar: %j', async (value, headers) => {
    await expect(fillTruncateAndRefill(totalsOf(plainTable).input, value, headers)).rejects.toThrow('has none. To skip such records');
    const { input, totals } = totalsOf(plainTable, skipsEvents);
    await fillTruncateAndRefill(input, value, headers);
    expect(totals()).toEqual({ ann: 1, bob: 2 });
  });
});

describe('stops before it deletes a row', () => {
  test('if the topic has rows of another table, and can skip the event', () => {
    const [failing, skipping] = [totalsOf(plainTable), totalsOf(plainTable, skipsEvents)];
    for (const { input } of [failing, skipping]) {
      for (let id = 0; id < 600; id++) input.pipeInput(`a${id}`, row('ann', 1));
      input.pipeInput('b', row('bob', 2, 'refunds'));
    }
    expect(() => failing.input.pipeInput(null, truncation())).toThrow(
      /truncate event of table shop.public.orders, which deletes nothing, because .* also has rows of shop.public.refunds.* IncompleteRecordError/,
    );
    skipping.input.pipeInput(null, truncation());
    for (const { totals } of [failing, skipping]) expect(totals()).toEqual({ ann: 600, bob: 2 });
  });

  test('if neither the rows nor the topic name their table, until the rows do', async () => {
    const bare = totalsOf((builder) => builder.stream('all').mapValues(afterOf).toTable(), {}, 'all');
    await expect(fillTruncateAndRefill(bare.input)).rejects.toThrow('Keep the fields `op` and `source` in the rows until toTable()');
    expect(bare.totals()).toEqual({ ann: 40, bob: 2 });
    const whole = totalsOf((builder) => builder.stream('all').toTable().mapValues(afterOf), {}, 'all');
    await fillTruncateAndRefill(whole.input);
    expect(whole.totals()).toEqual({ ann: 1, bob: 0 });
  });

  test('if the event has lost the name of its table', async () => {
    await expect(fillTruncateAndRefill(totalsOf(plainTable).input, null, cutoff)).rejects.toThrow('the event does not name its table');
  });

  test.each([
    ['several topics', (builder) => builder.stream([TOPIC, 'refunds']).toTable()],
    ['several topics', (builder) => builder.stream(TOPIC).merge(builder.stream('refunds')).repartition().toTable()],
    [
      'an operator with state',
      (builder) =>
        builder
          .stream(TOPIC)
          .leftJoin(builder.table('notes'), (event) => event)
          .toTable(),
    ],
  ])('if the rows come from %s', async (reason, tableOf) => {
    const { input, totals } = totalsOf((builder) => tableOf(builder).mapValues(afterOf));
    await expect(fillTruncateAndRefill(input)).rejects.toThrow(reason);
    expect(totals()).toEqual({ ann: 40, bob: 2 });
  });

  test('if no store has the keys, until the table has one', async () => {
    const run = async (options) => {
      const builder = new StreamsBuilder();
      builder.table(TOPIC, options).mapValues(afterOf).toStream().to('rows');
      const driver = new TopologyTestDriver(builder.build());
      await fillTruncateAndRefill(driver.createInputTopic(TOPIC));
      return Object.fromEntries(driver.createOutputTopic('rows').readKeyValuesToMap());
    };
    await expect(run({})).rejects.toThrow('Give the table the option `store`');
    expect(await run({ store: 'orders' })).toEqual({ 1: { customer: 'ann', cents: 1 }, 2: null });
  });
});

describe('names the event in the error', () => {
  const advice = /truncate event of table shop.public.orders.*`key\?\.id`.*filter\(\(key\) => key !== null\) first/;

  test.each([
    ['an aggregate', (stream) => stream.groupByKey().count({ store: 'counts' })],
    ['a regrouping', (stream) => stream.groupBy((_key, { after }) => after?.customer).count({ store: 'counts' })],
    ['a function that fails', (stream) => stream.groupBy((key) => key.trim()).count({ store: 'counts' })],
    ['a join', (stream, builder) => stream.join(builder.table('notes'), () => 1)],
  ])('of %s, with a filter that works', async (_name, addOperator) => {
    const run = async (filters: boolean) => {
      const builder = new StreamsBuilder();
      const stream = builder.stream(TOPIC);
      const kept = filters ? stream.filter((key) => key !== null) : stream;
      addOperator(kept, builder);
      kept.to('kept');
      const driver = new TopologyTestDriver(builder.build());
      await fillTruncateAndRefill(driver.createInputTopic(TOPIC));
      return driver.createOutputTopic('kept').readRecords().length;
    };
    await expect(run(false)).rejects.toThrow(advice);
    expect(await run(true)).toBe(3);
  });

  test('of a key selector before a table', async () => {
    const orders = (builder) =>
      builder
        .stream(TOPIC)
        .selectKey((key) => key.padStart(3, '0'))
        .toTable()
        .mapValues(afterOf);
    await expect(fillTruncateAndRefill(totalsOf(orders).input)).rejects.toThrow(advice);
  });
});
