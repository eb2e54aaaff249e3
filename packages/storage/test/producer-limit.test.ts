/** The limit on the producers of all logs, through a log manager. */
import { seededRandom } from '@millrace/platform/simulated';
import type { MemoryLogger } from '@millrace/platform/memory';
import { buildEndTransactionMarker, crc32c, ErrorCode } from '@millrace/protocol/internal';
import { defaultLogConfig, formatDirectory, type Log, LogManager } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test } from 'vitest';
import { asClient, asCoordinator, batchOf, environmentAt, START_MS } from './world.js';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const config = { ...defaultLogConfig, producerIdExpirationMs: DAY, retentionMs: -1, segmentMs: 2 ** 63, segmentBytes: 4000 };

async function open(maxProducers: number, time = { ms: START_MS }, platform = environmentAt(time)) {
  if (!platform.files.exists('/disk'))
    formatDirectory(platform.files, '/disk', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  const settings = { producerStateMaxBytes: 200 * maxProducers };
  const manager = await LogManager.open({
    platform,
    directories: ['/disk'],
    clusterId: 'cluster',
    nodeId: 1,
    settings,
    configOf: () => config,
  });
  onTestFinished(() => manager.shutdown(1));
  const logOf = (topic: string): Log =>
    manager.get(topic, 0) ?? manager.create({ topic, partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
  const restart = async (how: 'shutdown' | 'crash', max = maxProducers) => {
    if (how === 'shutdown') await manager.shutdown(1);
    else for (const log of manager.logs()) await log.flush();
    return open(max, time, environmentAt(time, platform.files.copy()));
  };
  return {
    manager,
    platform,
    time,
    sendAfter(ms: number, topic: string, ...rest) {
      time.ms += ms;
      send(logOf(topic), ...rest);
    },
    logOf,
    expire: () => Array.from(manager.producerExpirySteps(time.ms)),
    restart,
    warnings: () => (platform.logger as MemoryLogger).lines.filter((line) => line.includes('WARN')),
  };
}

const send = (log: Log, producerId: number, baseSequence = 0, more = {}) =>
  log.append(batchOf(['a'], { producerId, producerEpoch: 0, baseSequence, ...more }), asClient);
const begin = (log: Log, producerId: number) => send(log, producerId, 0, { transactional: true });
const commit = (log: Log, producerId: number, producerEpoch = 0) =>
  log.append(
    buildEndTransactionMarker({ type: 'COMMIT', coordinatorEpoch: 0, producerId, producerEpoch, timestamp: START_MS }),
    asCoordinator,
  );
const idsOf = (log: Log): number[] =>
  log
    .activeProducers()
    .map(({ producerId }) => producerId)
    .sort((left, right) => left - right);
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);

test('evicts the producer with the oldest append of all partitions, whatever the timestamps, and warns once', async () => {
  const { logOf, warnings, sendAfter } = await open(4);
  sendAfter(1, 'calm', 1, 0, { timestamp: START_MS + 1000 });
  for (const id of [2, 3, 4]) sendAfter(1, 'busy', id);
  sendAfter(1, 'busy', 2, 1, { timestamp: 1 });
  expect(warnings()).toEqual([]);
  sendAfter(1, 'busy', 5);
  sendAfter(1, 'calm', 6);
  expect([idsOf(logOf('calm')), idsOf(logOf('busy'))]).toEqual([[6], [2, 4, 5]]);
  expect(warnings()).toEqual([expect.stringMatching(/Reuse producers.*millrace\.producer\.state\.max\.bytes.*busy: 3, calm: 1/)]);
});

test.each(['shutdown', 'crash'] as const)('keeps the newest producer of a busy partition after a %s', async (how) => {
  const first = await open(60);
  for (const id of range(0, 20)) for (const topic of ['busy', 'b', 'c']) first.sendAfter(1, topic, id);
  await first.logOf('busy').flush();
  first.time.ms += 1000;
  const { logOf, sendAfter } = await first.restart(how);
  for (const id of range(100, 145)) sendAfter(1, 'busy', id);
  expect(['busy', 'b', 'c'].map((topic) => idsOf(logOf(topic)).filter((id) => id < 100))).toEqual(Array(3).fill(range(15, 20)));
});

test('evicts the producers of a partition that was idle before a restart first', async () => {
  const first = await open(10);
  for (const id of range(0, 3)) send(first.logOf('idle'), id);
  await first.logOf('idle').flush();
  first.time.ms += HOUR;
  for (const id of range(0, 7)) send(first.logOf('busy'), id);
  const { logOf } = await first.restart('shutdown');
  for (const id of range(7, 10)) send(logOf('busy'), id);
  expect([idsOf(logOf('idle')), idsOf(logOf('busy'))]).toEqual([[], range(0, 10)]);
});

test('does not let the forgotten producers that a truncation replays evict newer ones', async () => {
  const { logOf, time, sendAfter } = await open(10);
  for (const id of range(0, 40)) sendAfter(1000, 'old', id);
  time.ms += 1000;
  for (const id of range(0, 8)) send(logOf('new'), id);
  time.ms += 1000;
  send(logOf('old'), 40);
  logOf('old').truncateTo(40);
  expect([idsOf(logOf('old')), idsOf(logOf('new'))]).toEqual([[38, 39], range(0, 8)]);
});

test('keeps the newest producers after the clock was set back', async () => {
  const { logOf, time, sendAfter } = await open(4);
  for (const id of range(0, 4)) sendAfter(1, 'a', id);
  time.ms -= HOUR;
  for (const id of range(0, 3)) sendAfter(1, 'b', id);
  expect([idsOf(logOf('a')), idsOf(logOf('b'))]).toEqual([[3], [0, 1, 2]]);
});

test('accepts any sequence of an evicted producer, and checks its next one again', async () => {
  const log = (await open(2)).logOf('t');
  for (const id of [1, 2, 3]) send(log, id);
  expect([send(log, 1, 7).errorCode, send(log, 1, 9).errorCode]).toEqual([0, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]);
});

test('evicts transactional producers by their age too, but never one with an open transaction', async () => {
  const log = (await open(3)).logOf('t');
  begin(log, 1);
  begin(log, 2);
  commit(log, 2);
  for (const id of [3, 4, 5]) send(log, id);
  expect(idsOf(log)).toEqual([1, 4, 5]);
  for (const id of [6, 7, 8]) begin(log, id);
  expect([idsOf(log), log.firstUnstableOffset]).toEqual([[1, 6, 7, 8], 0]);
});

test('gives the room of a deleted log to the others', async () => {
  const { manager, logOf, warnings } = await open(3);
  for (const id of [1, 2, 3]) send(logOf('old'), id);
  await manager.delete(logOf('old'));
  for (const id of [1, 2, 3]) send(logOf('new'), id);
  expect([idsOf(logOf('new')), warnings()]).toEqual([[1, 2, 3], []]);
});

test.each(['shutdown', 'crash'] as const)(
  'keeps the newest producers and the open transactions after a %s with a lower limit',
  async (how) => {
    const first = await open(1000);
    begin(first.logOf('a'), 0);
    for (const id of range(1, 300)) for (const topic of ['a', 'b']) send(first.logOf(topic), id, 0, { timestamp: START_MS - id });
    const { logOf, warnings } = await first.restart(how, 21);
    const [a, b] = [idsOf(logOf('a')), idsOf(logOf('b'))];
    expect([a.length + b.length, warnings().length]).toEqual([21, 1]);
    expect([10, 11]).toContain(b.length);
    expect([a, b]).toEqual([[0, ...range(301 - a.length, 300)], range(300 - b.length, 300)]);
    expect(send(logOf('b'), 299)).toMatchObject({ errorCode: 0, baseOffset: 298 });
  },
);

test('finds the newest producers in a snapshot of any order, as Apache Kafka writes it', async () => {
  const first = await open(1000);
  for (const id of range(0, 20)) send(first.logOf('t'), id);
  await first.manager.shutdown(1);
  const { files } = first.platform;
  const path = first.logOf('t').producerState.snapshots.pathOf(20);
  const sorted = Buffer.from(files.readAll(path));
  const entries = range(0, 20)
    .map((index) => 10 + 46 * ((7 * index) % 20))
    .map((at) => sorted.subarray(at, at + 46));
  const shuffled = Buffer.concat([sorted.subarray(0, 10), ...entries]);
  shuffled.writeUInt32BE(crc32c(shuffled, 6), 2);
  const { snapshots } = first.logOf('t').producerState;
  snapshots.write(20, shuffled);
  expect(idsOf((await first.restart('shutdown', 5)).logOf('t'))).toEqual(range(15, 20));
});

test('keeps the order of transactional producers whose markers have removed their batches', async () => {
  const first = await open(10);
  for (const id of [1, 2, 3, 4]) begin(first.logOf('t'), id);
  for (const id of [4, 2, 3, 1]) commit(first.logOf('t'), id, 1);
  expect(idsOf((await first.restart('shutdown', 2)).logOf('t'))).toEqual([1, 3]);
});

test('holds the limit when a truncation replays the log', async () => {
  const log = (await open(5)).logOf('t');
  for (const id of range(0, 40)) send(log, id);
  log.truncateTo(30);
  expect(idsOf(log)).toEqual(range(25, 30));
});

const isTransactional = (id: number): boolean => id % 5 === 0;
const topics = ['a', 'b', 'c', 'd', 'e'];

test.each(seeds({ short: 4, full: 200 }))('evicts exactly the oldest producers under random appends, seed %i', async (seed) => {
  const random = seededRandom(seed);
  const max = [8, 150, 400][seed % 3]!;
  const node = await open(max);
  // The map is in the order of the last append.
  const model = new Map<string, { topic: string; id: number; sequence: number; offset: number; isOpen: boolean }>();
  for (let step = 1; step <= 1500; step++) {
    node.time.ms += 1 + random.below(2000);
    // The busy topic changes, so that tables grow and shrink.
    const topic = topics[random.below(4) === 0 ? random.below(5) : Math.floor(step / 400)]!;
    const id = random.below(2 * max) + 5 * 2 ** 32 * random.below(2);
    const [log, key, transactional] = [node.logOf(topic), `${topic} ${id}`, isTransactional(id)];
    const before = model.get(key);
    if (before !== undefined) expect(send(log, id, before.sequence, { transactional }).baseOffset, `step ${step}`).toBe(before.offset);
    const sequence = (before?.sequence ?? 0) + 1;
    const { baseOffset: offset } = send(log, id, sequence, { transactional, timestamp: random.below(2 ** 30) });
    const isOpen = transactional && random.below(10) === 0;
    if (transactional && !isOpen) commit(log, id);
    if (before === undefined) for (const [other, known] of model) if (model.size >= max && !known.isOpen) model.delete(other);
    model.delete(key);
    model.set(key, { topic, id, sequence, offset, isOpen });
    if (step % 100 === 0)
      expect(topics.flatMap((one) => idsOf(node.logOf(one)).map((id) => `${one} ${id}`)).sort()).toEqual([...model.keys()].sort());
  }
});

test.each(seeds({ short: 4, full: 200 }))(
  'knows a retry for a day after the append and then forgets it, with any timestamp and through restarts and truncations, seed %i',
  async (seed) => {
    const random = seededRandom(seed);
    let node = await open(10_000);
    const { time } = node;
    const sent: { topic: string; id: number; offset: number; appendedMs: number }[] = [];
    for (let id = 1; id <= 400; id++) {
      time.ms += random.below([10, 5000, HOUR, 6 * HOUR][random.below(4)]!);
      const topic = topics[random.below(3)]!;
      const log = node.logOf(topic);
      const timestamp = [0, START_MS - 2 * DAY, START_MS, START_MS + HOUR / 2][random.below(4)];
      const { errorCode, baseOffset } = send(log, id, 0, { timestamp });
      expect(errorCode).toBe(0);
      sent.push({ topic, id, offset: baseOffset, appendedMs: time.ms });
      await log.flush();
      const event = random.below(20);
      if (event === 0) node = await node.restart(random.below(2) === 0 ? 'shutdown' : 'crash');
      else if (event === 1) log.truncateTo(sent.pop()!.offset);
      else if (event < 6) node.expire();
      const recent = sent.filter(({ appendedMs }) => time.ms - appendedMs < DAY);
      for (const one of recent) expect(send(node.logOf(one.topic), one.id), `producer ${one.id}`).toMatchObject({ baseOffset: one.offset });
    }
    // A producer that was read from a file can count as appended at the start.
    time.ms += DAY;
    node.expire();
    expect(topics.flatMap((topic) => idsOf(node.logOf(topic)))).toEqual([]);
  },
);
