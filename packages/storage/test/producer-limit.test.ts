/** The limit on the producers of all logs, through a log manager. */
import { seededRandom } from '@millrace/platform/simulated';
import type { MemoryLogger } from '@millrace/platform/memory';
import { buildEndTransactionMarker, crc32c, ErrorCode } from '@millrace/protocol/internal';
import { defaultLogConfig, formatDirectory, type Log, type LogEnvironment, LogManager } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test } from 'vitest';
import { asClient, asCoordinator, batchOf, environmentOver, memoryEnvironment, START_MS } from './world.js';

const config = { ...defaultLogConfig, producerIdExpirationMs: 2 ** 63, retentionMs: -1, segmentMs: 2 ** 63, segmentBytes: 4000 };

async function open(maxProducers: number, platform: LogEnvironment = memoryEnvironment()) {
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
    return open(max, environmentOver(platform.files.copy()));
  };
  return {
    manager,
    platform,
    logOf,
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

test('evicts from the partition with the most producers, by log order and not by timestamps, and warns once', async () => {
  const { logOf, warnings } = await open(4);
  send(logOf('calm'), 1);
  for (const id of [2, 3, 4]) send(logOf('busy'), id);
  send(logOf('busy'), 2, 1, { timestamp: 1 });
  expect(warnings()).toEqual([]);
  send(logOf('calm'), 5);
  expect([idsOf(logOf('calm')), idsOf(logOf('busy'))]).toEqual([
    [1, 5],
    [2, 4],
  ]);
  send(logOf('calm'), 6);
  expect(warnings()).toEqual([expect.stringMatching(/Reuse producers.*millrace\.producer\.state\.max\.bytes.*busy: 3, calm: 1/)]);
});

test('accepts any sequence of an evicted producer, and checks its next one again', async () => {
  const log = (await open(2)).logOf('t');
  for (const id of [1, 2, 3]) send(log, id);
  expect([send(log, 1, 7).errorCode, send(log, 1, 9).errorCode]).toEqual([0, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]);
});

test('evicts transactional producers last, and never one with an open transaction', async () => {
  const log = (await open(3)).logOf('t');
  begin(log, 1);
  begin(log, 2);
  commit(log, 2);
  for (const id of [3, 4, 5]) send(log, id);
  expect(idsOf(log)).toEqual([1, 2, 5]);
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

interface Known {
  sequence: number;
  offset: number;
  isOpen: boolean;
}

const isTransactional = (id: number): boolean => id % 5 === 0;

test.each(seeds({ short: 4, full: 200 }))(
  'evicts exactly the expected producers under random appends and restarts, seed %i',
  async (seed) => {
    const random = seededRandom(seed);
    const max = [8, 150, 400][seed % 3]!;
    const topics = ['a', 'b', 'c', 'd', 'e'];
    let node = await open(max);
    // The maps are in the order of the last append.
    const model = new Map(topics.map((topic) => [topic, new Map<number, Known>()]));
    const evictable = (topic: string): number[] => [...model.get(topic)!].flatMap(([id, { isOpen }]) => (isOpen ? [] : [id]));
    const sizes = (): number[] => topics.map((topic) => node.logOf(topic).producerState.size);
    const faults: string[] = [];
    for (let step = 1; step <= 1500; step++) {
      // The busy topic changes, so that tables grow and shrink.
      const topic = topics[random.below(4) === 0 ? random.below(5) : Math.floor(step / 400)]!;
      const id = random.below(2 * max) + 5 * 2 ** 32 * random.below(2);
      const [log, known] = [node.logOf(topic), model.get(topic)!];
      const before = known.get(id);
      if (before !== undefined && send(log, id, before.sequence, { transactional: isTransactional(id) }).baseOffset !== before.offset)
        faults.push(`step ${step}: the retry of ${id} is not a duplicate`);
      const sequence = (before?.sequence ?? 0) + 1;
      const { baseOffset: offset } = send(log, id, sequence, { transactional: isTransactional(id), timestamp: random.below(2 ** 30) });
      const isOpen = isTransactional(id) && random.below(10) === 0;
      if (isTransactional(id) && !isOpen) commit(log, id);
      const lost = sizes().map((size, index) => model.get(topics[index]!)!.size + Number(topics[index] === topic && !before) - size);
      const total = (): number => [...model.values()].reduce((sum, { size }) => sum + size, 0);
      while (before === undefined && total() >= max && topics.some((one) => evictable(one).length > 0)) {
        const most = Math.max(...topics.map((one) => evictable(one).length));
        const index = topics.findIndex((one, at) => lost[at]! > 0 && evictable(one).length === most);
        if (index < 0) throw new Error(`step ${step}: the largest partition has lost no producer`);
        const candidates = evictable(topics[index]!);
        model.get(topics[index]!)!.delete(candidates.find((one) => !isTransactional(one)) ?? candidates[0]!);
        lost[index]!--;
      }
      if (lost.some((count) => count !== 0)) faults.push(`step ${step}: evicted too many`);
      known.delete(id);
      known.set(id, { sequence, offset, isOpen });
      if (step % 500 === 0 && total() <= max) node = await node.restart('shutdown');
      if (step % 100 === 0)
        expect(topics.map((one) => idsOf(node.logOf(one)))).toEqual(
          topics.map((one) => [...model.get(one)!.keys()].sort((left, right) => left - right)),
        );
    }
    expect(faults).toEqual([]);
  },
);
