import { expect, test, vi } from 'vitest';
import { MissedTombstones } from '../src/missed-tombstones.js';

test.each([
  ['old gaps after a restart', 'compact', 4, [5, 9, 20], 0, 1],
  ['a gap where the task resumes', 'compact', 4, [9], 4_900, 1],
  ['young gaps', 'compact', 4, [6, 9], 4_900, 0],
  ['old gaps in a new copy', 'compact', null, [5, 9], 0, 0],
  ['old records without gaps', 'compact', 4, [5, 6], 0, 0],
  ['gaps without compaction', 'delete', 4, [9], 0, 0],
])('counts the warnings for %s', async (_name, policy, copied, offsets, timestamp, warnings) => {
  const configs = Object.entries({ 'cleanup.policy': policy, 'delete.retention.ms': '1000' }).map(([name, value]) => ({ name, value }));
  const warn = vi.fn();
  const missed = new MissedTombstones({ describeConfigs: vi.fn().mockResolvedValue([{ name: 'users', configs }]) }, warn);
  const place = { topic: 'users', partition: 0 };
  if (copied !== null) missed.resume(place, copied);
  const records = offsets.map((offset) => ({ ...place, offset, timestamp }));
  await missed.check(records, 5_000);
  expect(warn).toHaveBeenCalledTimes(warnings);
});
