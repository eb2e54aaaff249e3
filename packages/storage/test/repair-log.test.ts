/** Which replica a repair copies from, what it gives up, and how it ends the transactions whose markers are lost. */
import { batchLastOffset } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import { type OffsetRange, repairLog, type RepairSource, withoutLastAfterGap } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { describe, expect, test } from 'vitest';
import { contentOf, overwrite, parseBatch, segmentPath, withLogs, wordsOf } from './simulated-logs.js';

expectLoggedErrors(/^found damaged records.*\/a\/t-0/);

function replica(batches: string, id: number): RepairSource {
  const parse = (word: string): Uint8Array => parseBatch(word.replace('!', ''));
  return {
    id,
    async read(offset) {
      if (batches === 'unreachable') return batches;
      const word = wordsOf(batches).find((one) => batchLastOffset(parse(one), 0) >= offset);
      if (word === undefined) return 'absent';
      return word.startsWith('!') ? 'damaged' : { records: parse(word), committedOffset: -1 };
    },
  };
}

type Options = Partial<Parameters<typeof repairLog>[1]>;
const skip: Options = { maySkip: () => true };
const merge: Options = { ...skip, mayMerge: true };

/** The replicas have the IDs 0, 1 and so on. */
async function repair(log: Log, replicas: string[], options: Options = {}): Promise<string> {
  await log.damage.verify();
  const result = await repairLog(log, { sources: replicas.map(replica), maySkip: () => false, mayMerge: false, ...options });
  const span = ({ firstOffset, endOffset }: OffsetRange): string => `${firstOffset}-${endOffset - 1}`;
  return [
    ...result.copied.map((range) => `${range.isMerged ? 'merged' : 'copied'} ${span(range)} from ${range.sourceId}`),
    ...(['skipped', 'lost', 'undecided'] as const).flatMap((kind) => result[kind].map((range) => `${kind} ${span(range)}`)),
    ...result.unreachableIds.map((id) => `${id} is unreachable`),
  ].join(', ');
}

const stateOf = async (log: Log): Promise<string> => (log.damage.needsRepair ? 'damaged' : contentOf(log));

describe('a log that has lost the offsets 1 to 3', () => {
  const OWN = '0:a !1:b !2:c !3:d 4:e';
  const WHOLE = '0:a 1:b 2:c 3:d 4:e';

  test.each<[string[], string, Options, string]>([
    [[WHOLE, WHOLE], 'copied 1-3 from 0', {}, WHOLE],
    [['unreachable', WHOLE], 'copied 1-3 from 1', {}, WHOLE],
    [['0:a 1:b', WHOLE], 'copied 1-3 from 1', {}, WHOLE],
    [['0:a 1:b 3:d 4:e', WHOLE], 'copied 1-3 from 1', {}, WHOLE],
    [['0:a 1:b,c,d 4:e'], 'copied 1-3 from 0', {}, WHOLE],
    [['1:b !2:c !3:d', '!1:b 2:c 3:d'], 'copied 1-1 from 0, copied 2-3 from 1', {}, WHOLE],
    [['1:b !2:c 3:d'], 'lost 2-2', {}, 'damaged'],
    [['1:b !2:c 3:d'], 'copied 1-1 from 0, copied 3-3 from 0, skipped 2-2', skip, '0:a 1:b 3:d 4:e'],
    [['!1:b 2:c !3:d'], 'lost 1-1, lost 3-3', { maySkip: ({ firstOffset }) => firstOffset === 1 }, 'damaged'],
    [['0:a,b 2:c 3:d'], 'lost 1-1', {}, 'damaged'],
    [['1:b 2:c 3:d,e'], 'lost 3-3', {}, 'damaged'],
    [['', 'unreachable'], 'lost 1-3, 1 is unreachable', {}, 'damaged'],
    [[], 'skipped 1-3', skip, '0:a 4:e'],
  ])('with the replicas %j has %s', (replicas, result, options, content) =>
    withLogs(async ({ create }) => {
      const log = await create(OWN);
      expect(await repair(log, replicas, options)).toBe(result);
      expect([await stateOf(log), log.logEndOffset]).toEqual([content, 5]);
    }),
  );

  test.each([
    [2, 'copied 2-3 from 0', '2:c 3:d 4:e'],
    [4, '', '4:e'],
  ])('needs no record before its start at %i', (start, result, content) =>
    withLogs(async ({ create }) => {
      const log = await create(OWN);
      log.deleteRecordsBefore(start);
      expect(await repair(log, ['!1:b 2:c 3:d'])).toBe(result);
      expect(await stateOf(log)).toBe(content);
    }),
  );

  test.each([
    ['copied', [WHOLE], true],
    ['skipped', [], false],
  ])('and has %s them decides whether a follower at offset 2 may continue', (_, replicas, mayContinue) =>
    withLogs(async ({ create }) => {
      const log = await create(OWN);
      await repair(log, replicas, skip);
      expect(log.removals.copies.open().advance(2, false)).toBe(mayContinue);
    }),
  );

  test.each([
    ['1:b 3:d', 'the other replica has changed'],
    ['1:b', 'the replica has no usable batch at offset 2'],
  ])('stops if the replica changes to %s during the repair, and can begin again', (later, message) =>
    withLogs(async ({ create }) => {
      const log = await create(OWN);
      let passes = 0;
      const read: RepairSource['read'] = (offset) => {
        if (offset === 1) passes++;
        return replica(passes === 1 ? WHOLE : later, 0).read(offset);
      };
      await expect(repair(log, [], { sources: [{ id: 0, read }] })).rejects.toMatchObject({ name: 'JobAborted', message });
      expect(await repair(log, [WHOLE])).toBe('copied 1-3 from 0');
    }),
  );

  test('passes on an unexpected error of a replica, and skips nothing', () =>
    withLogs(async ({ create }) => {
      const log = await create(OWN);
      const sources = [{ id: 0, read: () => Promise.reject(new Error('unexpected')) }];
      await expect(repair(log, [], { ...skip, sources })).rejects.toThrow('unexpected');
      expect(await stateOf(log)).toBe('damaged');
    }));
});

describe('a compacted log whose replicas were compacted otherwise', () => {
  const OWN = '0:a=1 !1:b=1 !2:c=1 3:b=2';
  const DAMAGED = '!0:a=1 2:c=1 3:b=2';
  const CLEANED = '0:a=1 2:c=1 3:b=2';

  test.each<[string[], string, Options, string]>([
    [[CLEANED], 'copied 0-2 from 0', {}, CLEANED],
    [[DAMAGED, CLEANED], 'copied 0-2 from 1', merge, CLEANED],
    [[DAMAGED], 'lost 1-2', skip, 'damaged'],
    [[DAMAGED], 'lost 1-2', { mayMerge: true }, 'damaged'],
    [[DAMAGED], 'merged 0-2 from 0', merge, CLEANED],
    [['!0:a=1 !1:b=1 2:c=1 3:b=2'], 'copied 2-2 from 0, skipped 1-1', merge, CLEANED],
    [[DAMAGED, 'unreachable'], 'skipped 1-2, 1 is unreachable', merge, '0:a=1 3:b=2'],
  ])('with %j has %s', (replicas, result, options, content) =>
    withLogs(async ({ create }) => {
      const log = await create(OWN, { cleanupCompact: true });
      expect(await repair(log, replicas, options)).toBe(result);
      expect(await stateOf(log)).toBe(content);
    }),
  );

  test.each([
    ['drops a value that the replica has removed', '4:z=0 9:z=1', '9:z=1', '9:z=1'],
    ['does not bring back a value that it has removed', '9:z=1', '4:z=0 9:z=1', '9:z=1'],
    ['keeps the tombstone of a value that only it has', '4:a 9:z=1', '9:z=1', '4:a 9:z=1'],
    ['takes the tombstone of a value that only the replica has', '9:z=1', '4:c 9:z=1', '4:c 9:z=1'],
    ['keeps the markers of both', '4:COMMIT@7 9:z=1', '5:ABORT@8 9:z=1', '4:COMMIT 5:ABORT 9:z=1'],
    ['keeps the records that the replica has not reached', '4:y=1 9:z=1', '', '4:y=1 9:z=1'],
  ])('in a merge %s', (_, own, other, merged) =>
    withLogs(async ({ create }) => {
      const log = await create(`${OWN} ${own}`, { cleanupCompact: true });
      expect(await repair(log, [`${DAMAGED} ${other}`], merge)).toBe('merged 0-9 from 0');
      expect(await stateOf(log)).toBe(`${CLEANED} ${merged}`);
    }),
  );

  test('passes on an unexpected error of a replica during a merge', () =>
    withLogs(async ({ create }) => {
      const log = await create(`${OWN} 9:z=1`, { cleanupCompact: true });
      const read: RepairSource['read'] = (offset) =>
        offset > 3 ? Promise.reject(new Error('unexpected')) : replica(DAMAGED, 0).read(offset);
      await expect(repair(log, [], { ...merge, sources: [{ id: 0, read }] })).rejects.toThrow('unexpected');
      expect(await stateOf(log)).toBe('damaged');
    }));

  test('does not merge with a replica that becomes unreachable', () =>
    withLogs(async ({ create }) => {
      const log = await create(`${OWN} 9:z=1`, { cleanupCompact: true });
      const read: RepairSource['read'] = (offset) => replica(offset > 3 ? 'unreachable' : DAMAGED, 0).read(offset);
      expect(await repair(log, [], { ...merge, sources: [{ id: 0, read }] })).toBe('skipped 1-2, 0 is unreachable');
    }));
});

describe('a skip', () => {
  test.each([
    ['0:a@7 !1:ABORT@7 2:z', '0:a 1:ABORT 2:z', [0], 3],
    ['0:a@7 !1:COMMIT@7 2:z', '0:a 1:COMMIT 2:z', [], 3],
    ['0:a@7 | !1:ABORT@7 2:z', '0:a 1:ABORT 2:z', [0], 3],
    ['0:a@7 !1:b@7 2:z', '0:a 2:z', [], 0],
    ['0:a@7 !1:b@7 2:ABORT@7', '0:a 2:ABORT', [0], 3],
    ['0:a@7 !1:b@7 2:COMMIT@7', '0:a 2:COMMIT', [], 3],
    ['0:a@7 !1:COMMIT@7 2:b@7 3:ABORT@7', '0:a 1:COMMIT 2:b 3:ABORT', [2], 4],
    ['0:a@7 !1:ABORT@7 2:b@7 3:COMMIT@7', '0:a 1:ABORT 2:b 3:COMMIT', [0], 4],
    ['0:a@7 !1:COMMIT@7 2:b@7', '0:a 1:COMMIT 2:b', [], 2],
    ['0:a@7 1:b@8 !2:ABORT@7 3:ABORT@8', '0:a 1:b 2:ABORT 3:ABORT', [0, 1], 4],
    ['0:a@7 1:b@8 !2:COMMIT@8 !3:ABORT@7 4:z', '0:a 1:b 2:COMMIT 3:ABORT 4:z', [0], 5],
    ['0:a@7 1:COMMIT@7 !2:b 3:z', '0:a 1:COMMIT 3:z', [], 4],
  ])('turns %s into %s', (own, content, abortedFrom, lastStableOffset) =>
    withLogs(async ({ create }) => {
      const log = await create(own);
      await repair(log, [], skip);
      expect([await stateOf(log), log.lastStableOffset]).toEqual([content, lastStableOffset]);
      expect(log.collectAborted(0, 9).map(({ firstOffset }) => firstOffset)).toEqual(abortedFrom);
    }),
  );

  test.each([
    ['its length', 11, [99], 'ABORT'],
    ['its format', 16, [99], 'ABORT'],
    ['one byte of its attributes', 22, [0], 'ABORT'],
    ['two bytes', 30, [1, 1], 'COMMIT'],
  ])('of an abort marker with damage in %s follows the operator only if the checksum proves nothing', (_, at, bytes, type) =>
    withLogs(async ({ create, files }) => {
      const log = await create('0:a@7 | 1:ABORT@7 2:z');
      overwrite(files, segmentPath(log, 1), at, Uint8Array.from(bytes));
      expect(await repair(log, [], { ...skip, outcomeOf: () => 'COMMIT' })).toBe('skipped 1-1');
      expect(await stateOf(log)).toBe(`0:a 1:${type} 2:z`);
    }),
  );

  test('waits if the skipped offsets are too few for the markers that the operator wants', () =>
    withLogs(async ({ create }) => {
      const log = await create('0:a,b@7 2:c@8 !3:d 4:z');
      expect(await repair(log, [], { ...skip, outcomeOf: () => 'ABORT' })).toBe('lost 3-3, undecided 0-1');
    }));
});

test.each([
  ['', 0, ''],
  ['5:a', 0, '5:a'],
  ['0:a,b 2:c', 0, '0:a,b 2:c'],
  ['0:a,b 3:c', 0, '0:a,b'],
  ['0:a 2:b 3:c', 0, '0:a 2:b 3:c'],
  ['0:a 2:b 3:c', 1, '0:a'],
])('a copy takes no unconfirmed batch behind a gap: "%s" without its last %i bytes gives "%s"', (read, cut, taken) => {
  const joined = (batches: string): Uint8Array => Uint8Array.from(wordsOf(batches).flatMap((word) => [...parseBatch(word)]));
  const records = joined(read);
  expect(withoutLastAfterGap(records.subarray(0, records.length - cut))).toEqual(joined(taken));
});
