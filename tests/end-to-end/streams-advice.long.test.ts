/** Streams reports state that does not fit its input, and following the advice gives the right results. */
import { exec } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TimeWindows, type KafkaStreams, type StreamsOptions } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
import { patiently, streamsSetup, upTo } from './streams-setup.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const { admin, faults, scene } = await streamsSetup({
  'group.streams.heartbeat.interval.ms': 100,
  'group.streams.min.heartbeat.interval.ms': 100,
  'group.streams.initial.rebalance.delay.ms': 0,
});
const paste = (message: string) => promisify(exec)(message.slice(message.lastIndexOf('npx ')));
const total = (app: KafkaStreams) => expect.poll(() => app.keyValueStore('totals').get('all'), patiently);
const counted = (stream: Loose) => stream.groupBy(() => 'all', { name: 'all' }).count({ store: 'totals' });

async function watchedScene(options: Partial<StreamsOptions> = {}, partitions = 1) {
  const own = await scene({ partitions });
  const reports: { code: string; message: string }[] = [];
  const warn = (message: string, fields: Loose) => void (fields?.code && reports.push({ code: fields.code, message }));
  const onError = ({ message }: Error) => void reports.push({ code: 'error', message });
  const logger = { debug() {}, info() {}, warn, error() {} };
  const start = async (program: (builder: Loose) => unknown) => {
    const app = own.application(program, { logger, logLevel: undefined, onError, ...options });
    await app.start().catch(onError);
    return app;
  };
  return { ...own, start, reports, codes: () => reports.map(({ code }) => code) };
}

const changes: [string, string, (names: { input: string; applicationId: string }) => Promise<unknown>][] = [
  ['more partitions', 'error', ({ input }) => admin.createPartitions([{ topic: input, totalCount: 2 }])],
  ['a deleted changelog', 'MLR_EMPTY_STORE', ({ applicationId }) => admin.deleteTopics([`${applicationId}-totals-changelog`])],
  [
    'a rewound input',
    'error',
    ({ input, applicationId }) => admin.alterConsumerGroupOffsets(applicationId, [{ topic: input, partition: 0, offset: 0 }]),
  ],
  ['a deleted group', 'error', ({ applicationId }) => admin.deleteConsumerGroups([applicationId])],
];

for (const groupProtocol of ['classic', 'streams'] as const)
  test.each(changes)(`the printed command repairs a ${groupProtocol} group after %s`, async (_title, code, change) => {
    const stateDir = mkdtempSync(join(tmpdir(), 'streams-advice-'));
    onTestFinished(() => rmSync(stateDir, { recursive: true }));
    const own = await watchedScene({
      groupProtocol,
      stateDir,
      ...(groupProtocol === 'streams' && { consumer: { heartbeatIntervalMs: undefined } }),
    });
    const run = async () => {
      const app = await own.start(program);
      await own.untilCommitted(6);
      await total(app).toBe(3);
      await app.close();
    };
    const program = (b: Loose) => counted(b.stream(own.input));
    await own.send(upTo(3));
    await run();
    await run();
    await change(own);
    await (await own.start(program)).close();
    await paste(own.reports[0]!.message);
    await run();
    expect(own.codes()).toEqual([code]);
  });

test.each([
  ['ILLEGAL_GENERATION', true],
  ['UNKNOWN_MEMBER_ID', false],
])('the warning after a commit that gets %s says that no action is needed: %s', async (error, isHarmless) => {
  const { input, applicationId, application, send } = await scene();
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, warn: (message: string) => void warnings.push(message), error() {} };
  faults.inject({ api: 'TxnOffsetCommit', groupId: applicationId, error, times: 1 });
  const app = application((builder) => counted(builder.stream(input)), {
    logger,
    logLevel: undefined,
    processingGuarantee: 'exactly_once_v2',
  });
  await app.start();
  await send([1, 2]);
  await total(app).toBe(2);
  expect(warnings.filter((text) => text.includes('begin again')).map((text) => text.includes('no action is needed'))).toEqual([isHarmless]);
});

test('a second instance does not warn before the first commit', async () => {
  const { input, send, start, codes } = await watchedScene({
    processingGuarantee: 'at_least_once',
    commitIntervalMs: 600_000,
    cacheMaxBytes: 0,
    producer: { lingerMs: 0 },
  });
  const program = (b: Loose) => counted(b.stream(input));
  await send(upTo(3));
  await total(await start(program)).toBe(3);
  await start(program);
  expect(codes()).toEqual([]);
});

test('a corrected row stops each start, and reaches its total after the advice', async () => {
  const { input, send, start, reports, untilCommitted } = await watchedScene({ onFailedRecord: () => 'continue' });
  const programWith = (options: object) => (b: Loose) =>
    b
      .table(input, { store: 'rows' })
      .mapValues((row: Loose) => row.price.net, options)
      .groupBy((_key: string, net: number) => ['all', net], { name: 'all' })
      .sum((net: number) => net, { store: 'totals' });
  await send([{}, { price: { net: 1 } }]);
  const first = await start(programWith({}));
  await untilCommitted(3);
  await first.close();
  await send([{ price: { net: 1_000 } }]);
  for (const stops of [1, 2]) {
    const app = await start(programWith({}));
    await expect.poll(() => reports, patiently).toHaveLength(stops);
    await app.close();
  }
  expect(reports[1]!.message).toContain('mapValues() with a store');
  await paste(reports[1]!.message);
  await total(await start(programWith({ store: 'checked' }))).toBe(1_001);
});

test.each([
  [{ processingGuarantee: 'at_least_once' as const }, {}, ['MLR_EXPIRED_STATE']],
  [{ processingGuarantee: 'at_least_once' as const }, { 'retention.ms': '-1' }, []],
  [{}, {}, []],
])('windows of an old backlog with %j and %j give the warnings %j', async (options, logConfig, expected) => {
  const { input, send, start, codes, untilCommitted } = await watchedScene(options);
  await send(upTo(3));
  await start((b) =>
    b
      .stream(input, { timestampExtractor: () => 1 })
      .groupByKey()
      .windowedBy(TimeWindows.ofSize('1h').withGrace(0))
      .count({ logConfig }),
  );
  await untilCommitted(3);
  expect(codes()).toEqual(expected);
});
