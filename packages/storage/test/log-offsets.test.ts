import { describe, expect, test } from 'vitest';
import { LogOffsets } from '../src/log/log-offsets.js';
import { asClient, batchOf, newLog } from './world.js';

const loaded = { logStartOffset: 10, highWatermark: 20, flushedOffset: 25, recoveryPoint: 25, logEndOffset: 30 };
const valuesOf = ({ start, highWatermark, flushed, recoveryPoint, written, end }) => [
  start,
  highWatermark,
  flushed,
  recoveryPoint,
  written,
  end,
];

/** The records from 30 to 40 are not written yet. */
function appended() {
  const offsets = new LogOffsets('orders-0', loaded);
  offsets.noteAppended(40);
  return offsets;
}

describe('a log', () => {
  test.each(['logStartOffset', 'logEndOffset', 'writtenOffset', 'flushedOffset', 'recoveryPoint', 'highWatermark', 'cleanedOffset'])(
    'lets nobody assign its %s',
    async (name) => {
      await using log = await newLog();
      expect(() => (log[name] = 7)).toThrow(TypeError);
      expect(log[name]).toBe(0);
    },
  );

  test('does not count records as copied before they are appended', async () => {
    await using log = await newLog();
    log.append(batchOf(['a']), asClient);
    log.copiedOffset = 1;
    expect(() => log.updateCopiedOffset(2)).toThrow('orders-0: the copied offset cannot be 2, expected 0 to 1');
    expect(() => (log.copiedOffset = 2)).toThrow('cannot be 2');
    expect(log.copiedOffset).toBe(1);
  });

  test('does not count records as synced before they are written', async () => {
    await using log = await newLog();
    log.append(batchOf(['a']), asClient);
    expect(() => log.durability.onFlushed(1)).toThrow('orders-0: the flushed offset cannot be 1');
    expect([log.flushedOffset, log.recoveryPoint]).toEqual([0, 0]);
  });
});

test.each([
  ['noteAppended', [39], 'the end after an append cannot be 39, expected 40 to Infinity'],
  ['noteAppended', [NaN], 'the end after an append cannot be NaN'],
  ['noteWritten', [29], 'the written offset cannot be 29, expected 30 to 40'],
  ['noteWritten', [41], 'the written offset cannot be 41, expected 30 to 40'],
  ['noteFlushed', [31], 'the flushed offset cannot be 31'],
  ['raiseHighWatermark', [19], 'the high watermark cannot be 19, expected 20 to 40'],
  ['raiseHighWatermark', [41], 'the high watermark cannot be 41, expected 20 to 40'],
  ['deleteBefore', [9], 'the start after a deletion cannot be 9, expected 10 to 20'],
  ['deleteBefore', [21], 'the start after a deletion cannot be 21, expected 10 to 20'],
  ['forgetRemote', [41], 'the start without remote storage cannot be 41, expected 10 to 40'],
  ['truncate', [9, true], 'the end after a truncation cannot be 9, expected 10 to 40'],
  ['truncate', [41, true], 'the end after a truncation cannot be 41, expected 10 to 40'],
  ['truncate', [29, false], 'the end after a truncation cannot be 29, expected 30 to 40'],
  ['restart', [5, 6], 'the end of an emptied log cannot be 6, expected 0 to 5'],
  ['skipRemote', [39], 'the end after the remote records cannot be 39'],
])('refuses %s%j and changes nothing', (change, values, message) => {
  const offsets = appended();
  expect(() => offsets[change](...values)).toThrow(`orders-0: ${message}`);
  expect(valuesOf(offsets)).toEqual([10, 20, 25, 25, 30, 40]);
});

test.each([{ highWatermark: 9 }, { highWatermark: 31 }, { recoveryPoint: 31 }, { flushedOffset: 26 }])(
  'refuses to start with %j',
  (wrong) => {
    expect(() => new LogOffsets('orders-0', { ...loaded, ...wrong })).toThrow(/cannot be/);
  },
);

test.each([
  ['truncate', [35, false], [10, 20, 25, 25, 30, 35]],
  ['truncate', [15, true], [10, 15, 15, 15, 15, 15]],
  ['restart', [50, 50], [50, 50, 25, 25, 50, 50]],
  ['restart', [10, 8], [10, 10, 8, 8, 8, 8]],
  ['noteFlushed', [22], [10, 20, 25, 25, 30, 40]],
  ['noteFlushed', [30], [10, 20, 30, 30, 30, 40]],
])('%s%j moves the offsets that depend on it', (change, values, expected) => {
  const offsets = appended();
  offsets[change](...values);
  expect(valuesOf(offsets)).toEqual(expected);
});

test('takes a write that ends after the log has failed', () => {
  const offsets = appended();
  offsets.endChecks();
  offsets.truncate(30, false);
  offsets.noteWritten(35);
  expect([offsets.written, offsets.end]).toEqual([35, 30]);
});
