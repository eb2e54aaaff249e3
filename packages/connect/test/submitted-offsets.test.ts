import { expect, test } from 'vitest';
import { SubmittedOffsets } from '../src/worker/submitted-offsets.js';

test('returns the offsets of a failed write again, unless there are newer ones', () => {
  const submitted = new SubmittedOffsets();
  for (const name of ['quiet', 'busy']) submitted.submit({ name }, { at: 1 })();
  const failed = submitted.take();
  submitted.submit({ name: 'busy' }, { at: 2 })();
  submitted.putBack(failed);
  expect(submitted.take()).toEqual([
    { partition: { name: 'busy' }, offset: { at: 2 } },
    { partition: { name: 'quiet' }, offset: { at: 1 } },
  ]);
});
