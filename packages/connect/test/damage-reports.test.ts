import { nodePlatform } from '@millrace/platform';
import { expect, test, vi } from 'vitest';
import { MemoryLog } from '../src/store/connect-log.js';
import { DamageNotes } from '../src/store/damage-notes.js';
import { SourceOffsets } from '../src/store/source-offsets.js';
import { DamageReports } from '../src/worker/damage-reports.js';

const { clock, logger } = nodePlatform({ log: { level: 'silent' } });

async function setUp() {
  const log = new MemoryLog();
  const offsets = new SourceOffsets(log);
  await offsets.start();
  const notes = new DamageNotes(offsets, 'shop');
  const startTask = (config = {}) => new DamageReports(notes, { clock, logger, config, hideSecrets: String });
  return { log, notes, startTask, reasons: () => notes.all().map(({ reason }) => reason) };
}

test.each([
  [['first', 'second'], ['first']],
  [['first', null], []],
  [['first', null, 'second'], ['second']],
])('the reports %j leave %j, awaited or not', async (reports, expected) => {
  for (const awaits of [true, false]) {
    const { startTask, reasons } = await setUp();
    const task = startTask();
    for (const reason of reports) {
      const stored = task.report('t', reason);
      if (awaits) await stored;
    }
    await task.flush();
    expect(reasons()).toEqual(expected);
  }
});

test('keeps the note of another worker that this one has not read yet', async () => {
  const { log, startTask, reasons } = await setUp();
  vi.spyOn(log, 'readToEnd').mockImplementationOnce(() => startTask().report('t', 'offset 1'));
  await startTask().report('t', 'offset 9');
  expect(reasons()).toEqual(['offset 1']);
});

test.each([
  [' False', ['other']],
  ['true', ['other', 'old', 'new']],
  ['auto', ['other', 'old', 'new']],
])('with the value "%s" of their option, %j remain', async (value, expected) => {
  const { startTask, reasons } = await setUp();
  await startTask().report('a', 'other');
  await startTask().report('b', 'old', { option: 'repairs' });
  const task = startTask({ repairs: value });
  task.clearAccepted();
  await task.report('c', 'new', { option: 'repairs' });
  expect(reasons()).toEqual(expected);
});

test('limits the number and the size of notes', async () => {
  const { notes, startTask } = await setUp();
  const task = startTask();
  await task.report('s'.repeat(9_000), 'r'.repeat(9_000));
  for (let table = 0; table < 1_100; table++) void task.report(`t${table}`, 'stale');
  await task.flush();
  const all = notes.all();
  expect(all).toHaveLength(1_001);
  expect(all[0].subject.length + all[0].reason.length).toBe(2_500);
  expect(all.at(-1).subject).toBe('further tables');
});
