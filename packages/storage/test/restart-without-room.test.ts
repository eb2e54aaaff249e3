import { FileError } from '@millrace/platform';
import { openLog } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { logOptions, memoryEnvironment, newLog } from './world.js';

const tiering = { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };

test.each([
  ['before there is room', false, 0],
  ['after there is room', true, 20],
])('a tiered log that restarts on a full disk, and crashes %s, has no segment without its snapshot', async (_when, hasRoom, endOffset) => {
  const environment = memoryEnvironment();
  const first = await newLog(environment, { tiering });
  vi.spyOn(first.producerState.snapshots, 'finishWrites').mockImplementationOnce(() => {
    throw new FileError('ENOSPC', 'write', 'snapshot');
  });
  first.truncateFullyAndStartAt(20);
  if (hasRoom) await first.barrier.passed();
  first.abandon();
  const log = await openLog(environment, logOptions({ tiering }));
  log.damage.checkFirstSnapshot();
  expect([log.logEndOffset, log.damage.needsRepair]).toEqual([endOffset, false]);
  log.abandon();
});
