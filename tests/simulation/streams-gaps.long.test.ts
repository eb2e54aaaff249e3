/** Streams stops at incomplete input, and only there. Random deployments with gaps are in streams-deployments.long.test.ts. */
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const optionIn = (message: string) => ({ acceptGapsBefore: JSON.parse(/acceptGapsBefore: (\S+\})/.exec(message)![1]!) });
const table = (builder, options = {}) => builder.table('in', { store: 'rows', ...options });
const global = (builder, options = {}) => builder.globalTable('in', { store: 'rows', ...options });
const counts = (builder, options = {}) => builder.stream('in', options).groupByKey().count({ store: 'rows' });

async function scene(configs = {}, properties = {}) {
  const simulation = await simulatedBroker(1, { properties });
  const operator = { bootstrapServers, platform: simulation.node('operator').platform };
  const [admin, producer] = [new Admin(operator), new Producer(operator)];
  await simulation.complete(admin.createTopics([{ topic: 'in', partitions: 2, configs }]));
  let [sent, starts] = [0, 0];
  const errors: string[] = [];
  const wait = () => simulation.run({ maxTimeMs: 3_000 });
  /** Each record has a new key. */
  const send = (count: number, partition = 0) =>
    simulation.complete(
      producer.sendBatch(
        'in',
        Array.from({ length: count }, () => ({ partition, key: `k${sent++}`, value: '1' })),
      ),
    );
  const deleteBefore = (beforeOffset: number, partition = 0) =>
    simulation.complete(admin.deleteRecords([{ topic: 'in', partition, beforeOffset }]));
  async function start(program, options = {}, buildOptions = {}) {
    const builder = new StreamsBuilder();
    program(builder);
    const { platform } = simulation.node(`app${starts++}`);
    const onError = ({ message }: Error) => void errors.push(message);
    const app = new KafkaStreams(builder.build(buildOptions), { applicationId: 'app', bootstrapServers, platform, onError, ...options });
    await simulation.complete(app.start());
    await wait();
    return app;
  }
  /** Returns the number of rows, or the error of the start. */
  async function run(...given: Parameters<typeof start>) {
    const app = await start(...given).catch(({ message }: Error) => message);
    if (typeof app === 'string') return app;
    const rows = [...app.keyValueStore('rows').all()].length;
    await simulation.complete(app.close());
    return rows;
  }
  return { simulation, operator, admin, errors, wait, send, deleteBefore, start, run };
}

async function expired(configs = {}, properties = {}) {
  const own = await scene(configs, properties);
  await own.send(10);
  await own.deleteBefore(6);
  return own;
}

describe('a first start on a topic that has lost its first records', () => {
  test.each([
    ['a table', table, {}],
    ['a global table', global, {}],
    ['a table that is restored from its topic', table, { topologyOptimization: 'all' }],
    ['a table behind a repartition', (builder) => builder.stream('in').repartition({ name: 'moved' }).toTable({ store: 'rows' }), {}],
  ])('rejects for %s, and the option in the error holds once', async (_title, program, buildOptions) => {
    const { run, send, deleteBefore } = await expired();
    const error = await run(program, {}, buildOptions);
    expect(error).toMatch(/offsets 0 to 5 of in-0.*store rows would be incomplete/);
    expect(await run(program, {}, buildOptions)).toBe(error);
    expect(await run(program, optionIn(error), buildOptions)).toBe(4);
    await send(5);
    await deleteBefore(12);
    expect(await run(program, optionIn(error), buildOptions)).toMatch(/ to 11 of in-0/);
  });

  test.each([
    ['an aggregate of a stream', counts, {}, 4],
    [
      'a total of such an aggregate',
      (builder) =>
        counts(builder)
          .groupBy(() => ['all', 1], { name: 'all' })
          .count({ store: 'all' }),
      {},
      4,
    ],
    ['a table that begins at the end', table, { autoOffsetReset: 'latest' }, 0],
    ['a table with its own offsetReset', (builder) => table(builder, { offsetReset: 'earliest' }), {}, 4],
    ['a global table with its own offsetReset', (builder) => global(builder, { offsetReset: 'earliest' }), {}, 4],
  ])('runs %s', async (_title, program, options, rows) => {
    expect(await (await expired()).run(program, options)).toBe(rows);
  });

  test.each([
    [0, 3],
    [1, expect.stringContaining('incomplete')],
  ])('with %i rows before a truncate event and a snapshot', async (rowsBefore, expected) => {
    const { simulation, operator, admin, run } = await scene();
    await simulation.complete(admin.createTopics([{ topic: 'changes', partitions: 1 }]));
    const source = { db: 'shop', schema: 'public', table: 'orders' };
    const event = (op: string, key: string | null) => ({ key, value: JSON.stringify({ op, source, after: key && { id: key } }) });
    const records = [event('c', 'a'), event('c', 'b'), event('t', null), ...['c', 'd', 'e'].map((key) => event('r', key))];
    await simulation.complete(new Producer(operator).sendBatch('changes', records));
    await simulation.complete(admin.deleteRecords([{ topic: 'changes', partition: 0, beforeOffset: 2 - rowsBefore }]));
    expect(await run((builder) => builder.table('changes', { store: 'rows' }))).toEqual(expected);
  });

  test.each([
    ['compact', 4],
    ['compact,delete', expect.stringContaining('incomplete')],
  ])('depends on cleanup.policy=%s', async (value, expected) => {
    const { simulation, admin, run } = await expired();
    await simulation.complete(admin.alterConfigs([{ type: 'topic', name: 'in', changes: [{ name: 'cleanup.policy', value }] }]));
    expect([await run(table), await run(global)]).toEqual([expected, expected]);
  });
});

describe.each(['exactly_once_v2', 'at_least_once'])('deleted input with %s', (processingGuarantee) => {
  const options = { processingGuarantee };

  test('stops a stream before it writes, also in a partition that had no records', async () => {
    const { run, send, deleteBefore } = await scene();
    expect(await run(counts, options)).toBe(0);
    await send(10);
    await deleteBefore(6);
    const error = await run(counts, options);
    expect(error).toContain('offsets 0 to 5 of in-0');
    expect(await run(counts, { ...options, ...optionIn(error) })).toBe(4);
    await send(10);
    await deleteBefore(15);
    expect(await run(counts, { ...options, ...optionIn(error) })).toContain('offsets 10 to 14 of in-0');
    expect(await run(counts, { ...options, autoOffsetReset: 'earliest' })).toBe(9);
  });

  test('stops a running application that has fallen behind, and commits nothing after the gap', async () => {
    const { start, run, send, deleteBefore, wait, errors } = await scene();
    const app = await start(counts, {
      ...options,
      bufferedRecordsPerPartition: 1,
      consumer: { fetchMaxBytes: 1, maxPartitionFetchBytes: 1 },
    });
    app.pause();
    for (let left = 30; left > 0; left--) await send(1);
    await deleteBefore(28);
    app.resume();
    await wait();
    expect(errors).toEqual([expect.stringMatching(/ to 27 of in-0/)]);
    const error = await run(counts, options);
    const read = Number(/offsets (\d+) to 27/.exec(error)![1]);
    expect(await run(counts, { ...options, ...optionIn(errors[0]!) })).toBe(read + 2);
  });

  test('does not stop a table that has read the records, or at the markers of aborted transactions', async () => {
    const { simulation, operator, start, run, send, deleteBefore, wait, errors } = await scene();
    await send(10);
    expect(await run(table, options)).toBe(10);
    const app = await start(table, options);
    const transaction = await simulation.complete(new Producer({ ...operator, transactionalId: 't' }).beginTransaction());
    await simulation.complete(transaction.send({ topic: 'in', partition: 0, key: 'aborted', value: '1' }));
    await simulation.complete(transaction.abort());
    await wait();
    await simulation.complete(app.close());
    await deleteBefore(12);
    await send(1);
    expect([await run(table, options), errors]).toEqual([11, []]);
  });
});

test('a table goes on if one of its partitions has never got a commit', async () => {
  const { simulation, admin, run, send, deleteBefore } = await scene();
  await send(3, 1);
  await deleteBefore(3, 1);
  await send(5);
  expect(await run(table, { autoOffsetReset: 'earliest' })).toBe(5);
  await simulation.complete(admin.deleteConsumerGroupOffsets('app', [{ topic: 'in', partition: 1 }]));
  await send(1, 1);
  expect(await run(table)).toBe(6);
});

test('a table stops if its offsets have expired together with its input', async () => {
  const { simulation, admin, run, send, deleteBefore } = await scene();
  await send(5);
  expect(await run(table)).toBe(5);
  await send(5);
  await deleteBefore(8);
  await simulation.complete(admin.deleteConsumerGroups(['app']));
  expect(await run(table)).toContain('would be incomplete');
});

test('a standby task, a purged repartition topic and a partition that is added later stop nothing', async () => {
  const { simulation, admin, start, run, send, deleteBefore, errors } = await scene();
  const program = (builder) => builder.stream('in').repartition({ name: 'moved', partitions: 2 }).toTable({ store: 'rows' });
  await send(5);
  const first = await start(program, { numStandbyReplicas: 1 });
  await deleteBefore(5);
  const second = await start(program, { numStandbyReplicas: 1 });
  await simulation.run({ maxTimeMs: 35_000 });
  await send(1);
  await simulation.run({ maxTimeMs: 3_000 });
  for (const app of [first, second]) await simulation.complete(app.close());
  await simulation.complete(admin.createPartitions([{ topic: 'in', totalCount: 3 }]));
  await send(2, 2);
  expect([await run(program), errors]).toEqual([8, []]);
});

describe('a store that is added after its input was read', () => {
  const copied = (builder) => builder.stream('in').foreach(() => {});
  const latest = (builder) => builder.stream('in').toTable({ store: 'rows' });

  async function read() {
    const own = await scene();
    await own.send(5);
    await own.simulation.complete((await own.start(copied)).close());
    await own.send(2);
    return own;
  }

  test('is refused at each start if it is a table, until the program accepts that', async () => {
    const { run } = await read();
    const error = await run(latest);
    expect(error).toContain('the store rows would begin empty');
    expect(await run(table)).toBe(error);
    expect(await run(latest, optionIn(error))).toBe(2);
  });

  test.each([
    ['an aggregate of a stream', counts, {}],
    ['a table that wants only new records', latest, { autoOffsetReset: 'latest' }],
  ])('begins with the next record if it is %s', async (_title, program, options) => {
    expect(await (await read()).run(program, options)).toBe(2);
  });

  test('is refused with any option if it is a total of an existing table', async () => {
    const { run, send } = await scene();
    await send(5);
    await run(table);
    const total = (builder) =>
      table(builder)
        .groupBy(() => ['all', 1], { name: 'all' })
        .count({ store: 'total' });
    const error = await run(total, { autoOffsetReset: 'latest', acceptGapsBefore: { in: { 0: 5 } } });
    expect(error).toContain('the store total would begin empty');
    expect(error).not.toContain('acceptGapsBefore');
  });
});

test('a missing dead-letter topic that the application may not create fails the start', async () => {
  const { simulation, admin, run, send } = await scene(
    {},
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true' },
  );
  await send(1);
  const acl = { resourceType: 'topic', resourceName: 'dead', patternType: 'literal', host: '*', operation: 'all', permission: 'allow' };
  await simulation.complete(admin.createAcls([{ ...acl, principal: 'User:other' }]));
  expect(await run(counts, { deadLetterTopic: 'dead' })).toContain('the deadLetterTopic dead is missing or not accessible');
  await simulation.complete(admin.createAcls([{ ...acl, principal: 'User:ANONYMOUS' }]));
  expect(await run(counts, { deadLetterTopic: 'dead' })).toBe(1);
});
