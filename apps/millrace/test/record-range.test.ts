import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { seeds } from '@millrace/tests/settings/seeds.js';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

const START = Date.UTC(2020, 0, 1);
let broker, admin, client;
beforeAll(async () => {
  const properties = {
    'log.retention.ms': -1,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  broker = await startBroker({ logLevel: 'silent', properties });
  client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 };
  admin = new Admin(client);
});
afterAll(() => admin.close().then(() => broker.stop()));

async function consume(flags, onPrinted = async () => {}) {
  const io = fakeIo({ nowMs: () => START + 60_000, environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers } });
  const args = `console-consumer --command-property fetch.max.wait.ms=10 ${flags}`.split(' ');
  const code = await runTool(args, { ...io, writeBytes: (bytes) => io.writeBytes(bytes).then(onPrinted) });
  return code === 0 ? io.printed().split('\n').slice(0, -1).toSorted() : io.complaints.at(-1);
}

test.each(seeds({ short: 2, full: 100 }))(
  'prints exactly the range among markers and aborted records (seed %i)',
  async (seed) => {
    const topic = `t${seed}`;
    await admin.createTopics([{ topic, partitions: 3 }]);
    await using producer = new Producer({ ...client, transactionalId: topic, lingerMs: 0 });
    const written = [];
    for (const [isAborted, partitions] of fc.sample(fc.tuple(fc.boolean(), fc.array(fc.nat(1), { minLength: 1, maxLength: 4 })), {
      seed,
      numRuns: 6,
    })) {
      await producer
        .transaction(async (transaction) => {
          for (const partition of partitions) {
            const record = { topic, partition, value: `v${written.length}`, timestamp: START + 1000 * written.length };
            written.push({ ...record, isAborted });
            await transaction.send(record);
          }
          if (isAborted) throw new Error('abort');
        })
        .catch((error) => expect(error.message).toBe('abort'));
    }
    // The next transaction cannot write until the markers of the last one are in the log.
    await producer.transaction((transaction) => transaction.send({ topic: 'other', value: '' }));
    const values = (records) => records.map(({ value }) => value).toSorted();
    const [count, second] = [1 + (seed % 7), (seed * 5) % 20];
    for (const level of ['read_committed', 'read_uncommitted']) {
      const visible = written.filter(({ isAborted }) => !isAborted || level === 'read_uncommitted');
      const last = (wanted) => visible.filter(({ partition }) => partition === wanted).slice(-count);
      const later = values(visible.filter(({ timestamp }) => timestamp >= START + 1000 * second));
      const read = (flags) => consume(`--exit-at-end --isolation-level ${level} ${flags}`);
      expect(await read(`--include ${topic}|none`)).toEqual(values(visible));
      expect(await read(`--topic ${topic} --last ${count}`)).toEqual(values([...last(0), ...last(1)]));
      expect(await read(`--topic ${topic} --last ${count} --partition 1`)).toEqual(values(last(1)));
      const time = [`${60 - second}s`, START + 1000 * second, new Date(START + 1000 * second).toISOString()][seed % 3];
      expect(await read(`--topic ${topic} --from-time ${time}`)).toEqual(later);
    }
  },
  120_000,
);

test('a group continues with the records that arrived during its last run, and --last goes on with new ones', async () => {
  await admin.createTopics([{ topic: 'live', partitions: 1 }]);
  await using producer = new Producer({ ...client, lingerMs: 0 });
  let sent = 0;
  const send = () => producer.send({ topic: 'live', value: `${sent++}` });
  const flags = '--topic live --group g --exit-at-end --command-property max.poll.records=1';
  expect(await consume(flags)).toEqual([]);
  await Promise.all([send(), send()]);
  expect(await consume(flags, send)).toEqual(['0', '1']);
  expect(await consume(flags)).toEqual(['2', '3']);
  expect(await consume(flags)).toEqual([]);
  expect(await consume('--topic live --last 1 --max-messages 2', send)).toEqual(['3', '4']);
  expect(await consume('--topic live --exit-at-end --partition 0 --offset 5')).toEqual(['5']);
  expect(await consume('--topic live --exit-at-end --partition 1')).toBe('--partition 1: live has the partitions 0 to 0');
}, 120_000);

test.each([
  ['--topic t --last 1 --group g', 'Options last and group cannot be specified together.'],
  ['--topic t --from-time 1h --from-beginning', 'Options from-time and from-beginning cannot'],
  ['--topic t --from-time 1767225600', 'expected milliseconds since 1970'],
  ['--topic t --from-time 2026-02-30', 'is not a time'],
  ['--include none --exit-at-end', '--include matches no topic'],
])('rejects %s', async (flags, message) => {
  expect(await consume(flags)).toContain(message);
});
