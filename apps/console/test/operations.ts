/** The API's tests of a reset, an import and a replay. Each must take effect once, whatever the cluster does meanwhile. */
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type RunningConsole, startConsole } from '../src/index.js';
import { apiKeys, faultyNetwork } from './faulty-network.js';
import { deadLetter, fileOf, queueWithFailingJobs, range, valuesOf } from './queue-states.js';

interface Cluster {
  readonly bootstrapServers: string;
  /** With it, each change loses a response of a broker, which then stops and hands over its leaderships. */
  readonly nodes?: readonly { readonly port: number; stop(): Promise<void>; start(): Promise<void> }[];
  stop(): Promise<void>;
}

export function testOperations(start: () => Promise<Cluster>): void {
  const network = faultyNetwork();
  let cluster: Cluster;
  let kafka: Kafka;
  let console: RunningConsole;

  beforeAll(async () => {
    cluster = await start();
    const { bootstrapServers } = cluster;
    kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
    console = await startConsole({ bootstrapServers, port: 0, client: { platform: network.platform } });
  });
  afterAll(async () => {
    await console?.stop();
    await cluster?.stop();
  });

  async function call(path: string, body?: object) {
    const isFile = body instanceof Buffer;
    const headers = { 'content-type': isFile ? 'application/jsonl' : 'application/json' };
    const init = body === undefined ? {} : { method: 'POST', headers, body: isFile ? body : JSON.stringify(body) };
    return (await fetch(`${console.url}/api/${path}`, init)).json();
  }

  async function duringLeaderChange(apiKey: number, passing: number, change: () => Promise<unknown>): Promise<unknown> {
    if (cluster.nodes === undefined) return change();
    const lost = network.at(apiKey, 'lose response', passing);
    const changing = change();
    const port = await Promise.race([lost, changing]);
    const node = cluster.nodes.find((one) => one.port === port);
    if (node === undefined) throw new Error(`The change ended before the fault, with ${JSON.stringify(port)}`);
    await node.stop();
    const result = await changing;
    await node.start();
    await using admin = kafka.admin();
    const partitions = async () => (await admin.describeTopics(null)).flatMap((topic) => topic.partitions);
    await expect.poll(async () => (await partitions()).every((one) => one.inSyncReplicas.length === one.replicas.length)).toBe(true);
    await expect.poll(() => call('status')).toMatchObject({ down: [] });
    return result;
  }

  async function create(topic: string, configs: Record<string, string> = {}): Promise<void> {
    await using admin = kafka.admin();
    await admin.createTopics([{ topic, partitions: 1, configs }]);
    await expect.poll(() => call(`topics/${topic}`)).toMatchObject({ name: topic });
  }

  test('the reset of a share group skips and repeats no more jobs than its plan says', async () => {
    const value = await queueWithFailingJobs(kafka, 'mails');
    await expect.poll(() => call('groups/mails')).toMatchObject({ state: 'Empty', lag: 5 });
    const plan = await call('groups/mails/preview', { topic: 'mails', to: 'time', value });
    expect(plan).toMatchObject([{ to: 50, skipped: 5, repeated: 50, isExact: false }]);
    expect(plan[0].from).toBeLessThanOrEqual(10);
    expect(await duringLeaderChange(apiKeys.alterShareGroupOffsets, 0, () => call('groups/mails/offsets', { plan }))).toEqual(plan);
    await using worker = kafka.shareConsumer({ groupId: 'mails', assumedConfigs: { 'errors.deadletterqueue.topic.name': '' } });
    worker.subscribe('mails');
    const delivered: number[] = [];
    while (!delivered.includes(99)) for (const { offset } of await worker.poll({ timeoutMs: 500 })) delivered.push(offset);
    expect(delivered).toEqual(range(50, 50));
  });

  test('a confirmed shift of two topics happens once, and leaves out the records that arrive later', async () => {
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    const topics = ['left', 'right'];
    for (const topic of topics) {
      await create(topic);
      await producer.sendBatch(
        topic,
        range(10).map(() => ({ value: 'v' })),
      );
      await admin.alterConsumerGroupOffsets('both', [{ topic, partition: 0, offset: topic === 'left' ? 2 : 8 }]);
    }
    await expect.poll(() => call('groups/both')).toMatchObject({ topics });
    const plan = await call('groups/both/preview', { topic: topics, to: 'shift', value: 3 });
    expect(plan).toMatchObject([
      { to: 5, skipped: 3 },
      { to: 10, skipped: 2 },
    ]);
    await producer.send({ topic: 'right', value: 'later' });
    expect(await duringLeaderChange(apiKeys.offsetCommit, 0, () => call('groups/both/offsets', { plan }))).toEqual(plan);
    await expect.poll(() => call('groups/both/offsets', { plan })).toMatchObject({ code: 'PLAN_CHANGED' });
    const offsets = await admin.listConsumerGroupOffsets('both');
    expect(Object.fromEntries(offsets.map(({ topic, offset }) => [topic, offset]))).toEqual({ left: 5, right: 10 });
  });

  test('an import writes each line once, in order', async () => {
    await create('imported');
    const values = range(2_000).map(String);
    const file = fileOf(values.map((value) => ({ value })));
    expect(await duringLeaderChange(apiKeys.produce, 2, () => call('topics/imported/import', file))).toEqual({ records: 2_000 });
    expect(await valuesOf(kafka, 'imported')).toEqual(values);
  });

  test('an import writes nothing if its topic would refuse one line, and names that line', async () => {
    await create('strict', { 'cleanup.policy': 'compact', 'max.message.bytes': '20000', 'message.timestamp.before.max.ms': '3600000' });
    const withLine701 = (line: object) =>
      call('topics/strict/import', fileOf(range(800, 1).map((at) => (at === 701 ? line : { key: 'k', value: 'v' }))));
    const sized = (length: number) => ({ key: 'k', value: 'x'.repeat(length), headers: [['h', null]] });
    for (const [line, reason] of [
      [{ value: 'v' }, 'the record has no key'],
      [sized(19_925), 'the record has 20001 bytes'],
      [{ key: 'k', value: 'v', timestamp: 5 }, 'the timestamp 5 is beyond message.timestamp.before.max.ms'],
    ] as const)
      expect((await withLine701(line)).message).toContain(`Nothing was written. Line 701: ${reason}`);
    expect(await valuesOf(kafka, 'strict')).toEqual([]);
    expect(await withLine701(sized(19_924))).toEqual({ records: 800 });
  });

  test.each(['produce', 'endTxn'] as const)('a replay writes the counted dead letters once, and no later one (%s)', async (request) => {
    const [topic, letters] = [`orders-${request}`, `failed-${request}`];
    await create(topic);
    await create(letters);
    await using producer = kafka.producer();
    const values = range(300).map(String);
    await producer.sendBatch(
      letters,
      values.map((value) => deadLetter(topic, 'billing', value)),
    );
    const { source, count, ends, rows } = await call(`topics/${letters}/dead-letters`);
    expect([count, rows.length, rows[0]]).toMatchObject([300, 200, { offset: 299, error: 'failed', origin: { topic } }]);
    await producer.send({ topic: letters, ...deadLetter(topic, 'billing', 'later') });
    const replay = (topicId: string = source.topicId) => call(`topics/${letters}/dead-letters/replay`, { topicId, ends });
    expect((await replay('another')).message).toContain('was deleted and created again');
    expect(await duringLeaderChange(apiKeys[request], 0, replay)).toEqual({ replayed: 300, skipped: 0 });
    expect(await replay()).toEqual({ replayed: 0, skipped: 0 });
    await expect.poll(() => valuesOf(kafka, topic)).toEqual(values);
    await expect.poll(() => call(`topics/${letters}/dead-letters`)).toMatchObject({ count: 1 });
  });
}
