/** What a start makes of the files that a crash, a bad disk or an operator has left. */
import { readTopicId, writeTopicId } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import {
  bytesOf,
  contentOf,
  fill,
  lasting,
  overwrite,
  parseBatch,
  segmentPath,
  segmentsOnDisk,
  TOPIC_ID,
  withLogs,
} from './simulated-logs.js';
import { drain, START_MS, valuesFrom } from './world.js';

const OTHER_ID = 'BBBBBBBBBBBBBBBBBBBBBQ';

test.each([
  ['.log.cleaned', '.log.cleaned', '0:a=1 1:a=2 2:b=1 3:b=2 4:c=1', [0, 1, 2, 3, 4]],
  ['.log.cleaned', '.log.swap', '0:a=1 1:a=2 2:b=1 3:b=2 4:c=1', [0, 1, 2, 3, 4]],
  ['.log.swap', '.log.cleaned', '1:a=2 2:b=1 3:b=2 4:c=1', [0, 2, 3, 4]],
  ['.log.swap', '.log.swap', '1:a=2 3:b=2 4:c=1', [0, 2, 4]],
])('a cleaning of Apache Kafka that has left %s and %s gives %s', (first, second, content, segments) =>
  withLogs(async ({ create, manager, files, open }) => {
    const old = await create('0:a=1 | 1:a=2 | 2:b=1 | 3:b=2 | 4:c=1');
    await manager.shutdown(1, false);
    for (const name of files.list('/a/t-0')) if (name.endsWith('.deleted')) files.removeSync(`/a/t-0/${name}`);
    files.replace(segmentPath(old, 0, first), parseBatch('1:a=2'));
    files.replace(segmentPath(old, 2, second), parseBatch('3:b=2'));
    const log = (await open({ configOf: () => ({ ...lasting, cleanupCompact: true }) })).get('t', 0);
    expect([await contentOf(log), segmentsOnDisk(log)]).toEqual([content, segments]);
    expect(files.list('/a/t-0').filter((name) => /swap|cleaned/.test(name))).toEqual([]);
  }),
);

test.each([
  ['with one wrong character', TOPIC_ID.replace('A', 'C'), TOPIC_ID],
  ['that is cut off', 'AAA', TOPIC_ID],
  ['that is invalid', '???', TOPIC_ID],
  ['of another topic', OTHER_ID, OTHER_ID],
])('a topic ID %s (%s) becomes %s', (_, stored, topicId) =>
  withLogs(async ({ create, manager, files, open }) => {
    await create('0:a');
    await manager.shutdown(1);
    writeTopicId(files, '/a/t-0', stored);
    expect([(await open()).get('t', 0).topicId, readTopicId(files, '/a/t-0')]).toEqual([topicId, topicId]);
  }),
);

test.each([
  [[0], 0, 2],
  [[0, 2], 0, 3],
  [[2], 0, 0],
  [[0, 3], 1, 2],
  [[2], 2, 3],
])('without the segments %j, a log that starts at %i has its first record at %i', (missing, start, offset) =>
  withLogs(async ({ create, manager, files, open }) => {
    expectLoggedErrors(/^(found damaged records|a segment is missing).*\/a\/t-0/);
    const old = await create('0:a 1:b | 2:c | 3:d | 4:e');
    old.deleteRecordsBefore(start);
    await manager.shutdown(1);
    for (const baseOffset of missing) files.removeSync(segmentPath(old, baseOffset));
    const log = (await open()).get('t', 0);
    expect([log.logStartOffset, log.damage.firstPresentOffset]).toEqual([start, offset]);
  }),
);

const indexFaults = ['unreadable', 'deleted', 'emptied', 'changed'].flatMap((fault) => [
  ['.index', fault],
  ['.timeindex', fault],
]);

test.each(indexFaults)('a %s file that is %s after the start costs no record, and is rebuilt', (suffix, fault) =>
  withLogs(async ({ create, manager, files, open, node }) => {
    const old = await create('0:k=a 1:k=b 2:k=c | 3:k=d', { indexIntervalBytes: 1 });
    await manager.shutdown(1);
    const path = segmentPath(old, 0, suffix);
    const intact = files.readAll(path);
    const log = (await open({ configOf: () => old.config })).get('t', 0);
    if (fault === 'unreadable') node.disk.makeUnreadable(path, 0, 1);
    if (fault === 'deleted') files.removeSync(path);
    if (fault === 'emptied') files.open(path, 'truncate').close();
    if (fault === 'changed') overwrite(files, path, 7, Uint8Array.of(140));
    expect(await valuesFrom(log, 1)).toEqual(['b', 'c', 'd']);
    expect(drain(log.offsetForTimestamp(START_MS)).offset).toBe(0);
    await log.damage.verify();
    expect([log.damage.markedOffsets, log.damage.ranges]).toEqual([[0], []]);
    await repairLog(log, { sources: [], maySkip: () => false, mayMerge: false });
    expect([log.damage.needsRepair, files.readAll(path)]).toEqual([false, intact]);
  }),
);

test.each([
  ['0\n1\nt 0 1\n', 1],
  ['0\n1\nt 0 9\n', 2],
  ['0\n2\nt 0 1\nu 0 x\n', 0],
  ['0\n2\nt 0 1\nmillrace:crc32c 0 5\n', 0],
  ['', 0],
])('the checkpoint %j gives a log of two records the high watermark %i', (text, highWatermark) =>
  withLogs(async ({ create, manager, files, open }) => {
    await create('0:a 1:b');
    await manager.shutdown(1);
    files.replace('/a/replication-offset-checkpoint', bytesOf(text));
    expect((await open()).get('t', 0).highWatermark).toBe(highWatermark);
  }),
);

test.each([
  ['notes.txt', '0:a 1:b 2:c'],
  ['partition.metadata', '0:longer-batch'],
  ['stray-offset-checkpoint', '0:longer-batch'],
])('takes back the stray that is known to have the most records, if the longest has a garbled %s', (name, content) =>
  withLogs(async ({ create, manager, files }) => {
    const shorter = manager.setAsideAsStray(await create('0:longer-batch'));
    const longest = manager.setAsideAsStray(await create('0:a 1:b 2:c'));
    files.replace(`${longest}/${name}`, bytesOf('garbled'));
    const log = drain(manager.takeBackStray({ topic: 't', partition: 0, topicId: TOPIC_ID, config: lasting }));
    expect(await contentOf(log)).toBe(content);
    expect([shorter, longest].filter((path) => files.exists(path))).toHaveLength(1);
  }),
);

test('a move between directories continues after a restart, and leaves one log', () =>
  withLogs(async ({ create, manager, files, open, wait }) => {
    const current = await create('0:a 1:b');
    await fill(manager.directories[1].createFuture(current), '0:a');
    for (const directory of manager.directories) expect(() => directory.createFuture(current)).toThrow('the partition already exists');
    await manager.shutdown(1);
    const next = await open({ settings: { fileDeleteDelayMs: 100 } });
    await next.replace(next.get('t', 0), await fill(next.futureLogs()[0], '1:b'));
    expect(next.describe()).toMatchObject([{ logs: [] }, { logs: [{ topic: 't', isFuture: false }] }]);
    await wait(1_000);
    expect(files.list('/a').filter((name) => name.startsWith('t-0'))).toEqual([]);
    expect([next.get('t', 0).directory, await contentOf(next.get('t', 0))]).toEqual(['/b/t-0', '0:a 1:b']);
  }));

test.each(['/a/recovery-point-offset-checkpoint', '/a/t-0/leader-epoch-checkpoint', '/a/t-0/partition.metadata'])(
  'a bad sector in %s costs nothing',
  (path) =>
    withLogs(async ({ create, manager, node, open }) => {
      await create('0:a | 1:b');
      await manager.shutdown(1);
      node.disk.makeUnreadable(path, 0, 1);
      const log = (await open()).get('t', 0);
      expect(log).toMatchObject({ failure: null, topicId: TOPIC_ID, latestEpoch: 0 });
      expect(await contentOf(log)).toBe('0:a 1:b');
    }),
);
