/** The tools that put load on a broker, and `groups` and `delete-records` on what they leave. */
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dateFormat } from '../src/tools/perf/consumer-perf-test.js';
import { Pace, type Load } from '../src/tools/perf/load.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIo } from './fake-io.js';

let broker: RunningBroker;
let admin: Admin;

beforeAll(async () => {
  broker = await startBroker();
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  await admin.createTopics([{ topic: 'small', configs: { 'max.message.bytes': '50' } }, { topic: 'endless' }]);
});
afterAll(async () => {
  await admin.close();
  await broker.stop();
});

async function run(line: string, io = fakeIo()): Promise<{ code: number; out: string; err: string }> {
  const [tool = '', ...flags] = line.split(' ');
  const code = await runTool([tool, '--bootstrap-server', broker.bootstrapServers, ...flags], io);
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

/** A terminal whose user presses Ctrl-C when this text appears. */
function interruptedAt(text: string): FakeIo {
  const io = fakeIo();
  return { ...io, out: (line) => (io.out(line), void (line.includes(text) && io.interrupt())) };
}

const eventsOf = (out: string): Record<string, unknown>[] =>
  out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

test('the consumer reads the bytes that the producer has sent, and both print their metrics', async () => {
  const sent = await run(
    'producer-perf-test --topic load --num-records 2048 --record-size 1024 --throughput -1 --warmup-records 48 --print-metrics',
  );
  expect(sent.out).toMatch(/^2048 records sent, .* ms 99.9th.\n2000 steady state records sent, .*\n\nMetric Name +Value$/m);
  expect(sent.out).toMatch(/^producer-metrics:record-send-total:\{client-id=perf-producer-client\} +: 2048.000$/m);
  const read = await run(
    'consumer-perf-test --include lo.d --num-records 2048 --timeout 600000 --hide-header --date-format yyyy --print-metrics',
  );
  expect(read.out).toMatch(/^\d{4}, \d{4}, 2.0000, [\d.]+, 2048, /);
  expect(read.out).toMatch(/^consumer-fetch-manager-metrics:records-consumed-total:\{client-id=perf-consumer-client\} +: 2048.000$/m);
  expect((await run('consumer-perf-test --topic load --num-records 9999 --timeout 0')).out).toContain('WARNING: Exiting before');
});

test('the producer commits its transactions, and the verifiable consumer commits exactly what it printed', async () => {
  expect(
    (await run('producer-perf-test --topic numbers --num-records 5 --payload-monotonic --throughput 200 --transaction-duration-ms 1')).code,
  ).toBe(0);
  const files = { committed: 'isolation.level=read_committed' };
  const values = async (flags: string): Promise<unknown[]> => {
    const line = `verifiable-consumer --topic numbers --group-id counters --verbose --command-config committed ${flags}`;
    return eventsOf((await run(line, fakeIo({ files }))).out).flatMap(({ value }) => value ?? []);
  };
  expect(await values('--max-messages 2 --enable-autocommit')).toEqual(['0', '1']);
  expect(await values('--max-messages 2 --assignment-strategy org.apache.kafka.clients.consumer.StickyAssignor')).toEqual(['2', '3']);
  expect(await values('--max-messages 1 --group-protocol consumer')).toEqual(['4']);
  expect((await run('groups --list --group-type consumer')).out).toMatch(
    /^GROUP {16}TYPE {17}PROTOCOL +\ncounters +Consumer +consumer +\n$/,
  );
});

test('the verifiable tools end in order after Ctrl-C', async () => {
  const sent = eventsOf(
    (await run('verifiable-producer --topic endless --throughput 0 --message-create-time 77', interruptedAt('send_success'))).out,
  );
  expect(sent.slice(1)).toMatchObject([{ value: '0', offset: 0 }, { name: 'shutdown_complete' }, { sent: 1, acked: 1 }]);
  expect(await admin.listOffsets([{ topic: 'endless', partition: 0, at: { timestamp: 0 } }])).toMatchObject([{ timestamp: 77 }]);
  const read = await run('verifiable-consumer --topic endless --group-id endless', interruptedAt('offsets_committed'));
  expect(
    eventsOf(read.out)
      .map(({ name }) => name)
      .join(' '),
  ).toBe('startup_complete partitions_assigned records_consumed offsets_committed shutdown_requested partitions_revoked shutdown_complete');
});

test('the producers report records that the broker refuses', async () => {
  expect(eventsOf((await run('verifiable-producer --topic small --max-messages 1')).out)).toMatchObject([
    {},
    { name: 'producer_send_error', value: '0', exception: 'MESSAGE_TOO_LARGE' },
    {},
    { sent: 1, acked: 0 },
  ]);
  expect(await run('producer-perf-test --topic small --num-records 3 --record-size 100 --throughput -1')).toMatchObject({
    code: 1,
    out: expect.stringContaining('0 records sent, 0.000000 records/sec (0.00 MB/sec), 0.00 ms avg latency'),
    err: expect.stringContaining('3 records were not acknowledged.'),
  });
});

test('e2e-latency takes arguments without flags, and delete-records removes its records', async () => {
  const io = fakeIo();
  expect(await runTool(['e2e-latency', broker.bootstrapServers, 'timed', '3', 'all', '10'], io)).toBe(0);
  expect(io.printed()).toMatch(/^Topic "timed" does not exist.*\n0\t[\d.]+\nAvg latency: [\d.]+ ms\nPercentiles: 50th = \d+, /);
  const files = { all: JSON.stringify({ partitions: [{ topic: 'timed', partition: 0, offset: -1 }] }) };
  expect((await run('delete-records --offset-json-file all', fakeIo({ files }))).out).toContain('partition: timed-0\tlow_watermark: 3\n');
});

test('the pace follows the rate, and waits for acknowledgements', async () => {
  const platform = nodePlatform();
  let nowMs = 0;
  const clock = { ...platform.clock, monotonic: () => nowMs };
  const schedule = (delayMs: number, fire: () => void) => platform.timers.schedule(0, () => ((nowMs += delayMs), fire()));
  const load = {
    platform: { ...platform, clock, timers: { soon: (fire: () => void) => platform.timers.soon(fire), schedule } },
    signal: new AbortController().signal,
  } as Load;
  const slow = new Pace(load, 4);
  for (let sent = 0; sent < 3; sent++) if (slow.sent(1)) await slow.wait();
  expect(nowMs).toBe(750);
  const fast = new Pace(load, -1);
  const steps: string[] = [];
  fast.sent(1 << 25);
  const waiting = fast.wait().then(() => steps.push('goes on'));
  for (let turn = 0; turn < 3; turn++) await new Promise<void>((resolve) => platform.timers.soon(resolve));
  steps.push('acknowledged');
  fast.settled(1 << 25);
  await waiting;
  expect(steps).toEqual(['acknowledged', 'goes on']);
});

test("formats times like Java's SimpleDateFormat", () => {
  expect(dateFormat("yy-M-dd'T'HH:mm:ss:SSS")(new Date(2026, 0, 2, 3, 4, 5, 6).getTime())).toBe('26-1-02T03:04:05:006');
});

test.each([
  ['producer-perf-test --topic a --num-records 0 --throughput -1 --record-size 1', 'Expected a whole number ≥ 1'],
  ['producer-perf-test --topic a --num-records 1 --throughput fast --record-size 1', 'fast is not a number'],
  ['producer-perf-test --topic a --num-records 1 --throughput -1', 'Exactly one of --record-size'],
  ['producer-perf-test --topic a --num-records 1 --throughput -1 --payload-file empty', 'empty is empty'],
  ['producer-perf-test --topic a --num-records 1 --throughput -1 --record-size 99999999999', 'Expected a whole number ≤ 1073741824'],
  ['producer-perf-test --topic a --num-records 1 --throughput -1 --payload-file empty --payload-delimiter (', '--payload-delimiter (:'],
  ['e2e-latency --topic a --producer-acks 1 --record-size 1 --num-records 99999999999', 'Expected a whole number ≤'],
  ['e2e-latency --topic a --producer-acks 1 --record-size 1 --num-records 1 --num-headers 999999999', 'Expected a whole number ≤'],
  ['consumer-perf-test --topic a', '--num-records'],
  ['consumer-perf-test --include [ --num-records 1', 'expected a regular expression'],
  ['consumer-perf-test --topic a --num-records 1 --date-format EEE', 'EEE is not supported'],
  ['verifiable-consumer --topic a --group-id a --assignment-strategy Mine', 'expected RangeAssignor'],
  ['verifiable-consumer --topic a --group-id a --reset-policy soon', 'auto.offset.reset'],
  ['groups --list --group-type dogs', 'expected classic, consumer, share, streams'],
  ['groups --list --consumer --share', "--share can't be used with option --consumer"],
  ['delete-records --offset-json-file wrong', 'wrong: offset of a-0 is -2'],
])('refuses %s', async (line, message) => {
  const files = { empty: '', wrong: JSON.stringify({ partitions: [{ topic: 'a', partition: 0, offset: -2 }] }) };
  expect(await run(line, fakeIo({ files }))).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});
