import { expect, test } from 'vitest';
import { HandlerFailures, MAX_FAILURE_BYTES } from '../../src/share-groups/handler-failures.js';

test('keeps errors up to the limit of the broker, and frees their room', () => {
  const room = { freeBytes: MAX_FAILURE_BYTES };
  const [one, other] = [new HandlerFailures(room), new HandlerFailures(room)];
  const failure = { attempts: 1, exception: 'Error', message: 'm'.repeat(1_000), stack: 's'.repeat(3_000) };
  const failures = Array.from({ length: 3_000 }, (_, offset) => ({ offset, ...failure }));
  const changed = [{ firstOffset: 1, lastOffset: 2_999, deliveryState: 3, deliveryCount: 1 }];
  const change = { startOffset: 0, deliveryCompleteCount: 0, changed, stateBatches: changed };
  for (const partition of [one, other]) partition.keep(failures, change);
  expect([one.get(0), one.get(2_999), other.get(1), other.get(2_999)]).toEqual([undefined, failures[2_999], failures[1], undefined]);
  expect(room.freeBytes).toBeGreaterThanOrEqual(0);
  one.forget(changed);
  other.clear();
  expect(room.freeBytes).toBe(MAX_FAILURE_BYTES);
});
