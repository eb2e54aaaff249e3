/** Verification finds a wrong index of aborted transactions in a log of Apache Kafka, which has no summary to confirm it. */
import { repairLog } from '@millrace/storage';
import { expect, test } from 'vitest';
import { overwrite, segmentPath, withLogs } from './simulated-logs.js';

const ENTRY_BYTES = 34;
/** The last byte of each field in an entry. */
const fields = { producer: 9, 'first offset': 17, 'last offset': 25, 'last stable offset': 33 };

test.each<[keyof typeof fields, number, number, boolean]>([
  ['producer', 0, 7, false],
  ['producer', 0, 8, true],
  ['first offset', 0, 1, true],
  ['first offset', 1, 3, true],
  ['first offset', 1, 5, true],
  ['last offset', 1, 5, true],
  ['last stable offset', 0, 1, false],
  ['last stable offset', 0, 3, true],
  ['last stable offset', 1, 8, true],
])('the %s of entry %i is %i, which could mislead a consumer: %s', (field, entry, value, isWrong) =>
  withLogs(async ({ create, manager, files, open }) => {
    const old = await create('0:a@7 | 1:b@7 2:c@8 3:ABORT@7 4:d@7 5:COMMIT@8 6:ABORT@7 | 7:z');
    await manager.shutdown(1);
    for (const name of files.list('/a/t-0')) if (name.endsWith('.deleted')) files.removeSync(`/a/t-0/${name}`);
    overwrite(files, segmentPath(old, 1, '.txnindex'), entry * ENTRY_BYTES + fields[field], Uint8Array.of(value));
    const log = (await open()).get('t', 0);
    await log.damage.verify();
    expect([log.damage.needsRepair, log.lastStableOffset]).toEqual([isWrong, isWrong ? 0 : 8]);
    if (isWrong) await repairLog(log, { sources: [], maySkip: () => false, mayMerge: false });
    expect(log.collectAborted(0, 8)).toEqual([0, 4].map((firstOffset) => ({ producerId: 7, firstOffset })));
    expect(log.lastStableOffset).toBe(8);
  }),
);
