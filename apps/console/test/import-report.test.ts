import { ErrorCode, KafkaError } from '@millrace/client';
import { expect, test } from 'vitest';
import { importReport } from '../src/import-report.js';

const TEXT = 'a\nb\nc\nd\ne\nf\n';
const neighbour = Object.assign(new KafkaError(ErrorCode.INVALID_RECORD, 'of the batch'), { isBadRecord: false });
const invalid = new KafkaError(ErrorCode.INVALID_RECORD, 'invalid');
const timeout = new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'late');

test.each([
  [[], '4 of 6 records were written: all up to line 4.'],
  [[neighbour, invalid], '2 of 6 records were written: all up to line 4, except for lines 2-3. Line 3: invalid'],
  [
    [timeout, invalid],
    'The outcome of line 2 is unknown. The cluster refused line 3. The other 2 records up to line 4 were written, and the remaining 2 were not sent. Line 2: late',
  ],
])('tells written, refused and unknown lines apart after the errors %j', (errors, report) => {
  const failed = errors.map((error, at) => ({ index: 2 * (at + 1), error }));
  expect(importReport(TEXT, { total: 6, written: 4 - errors.length, lastIndex: 6, failed })).toBe(report);
});
