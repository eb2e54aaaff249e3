/** When the scrubber finds damage that no reader has met. */
import { LogScrubber } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { withLogs } from './simulated-logs.js';

expectLoggedErrors(/^found damaged records.*\/a\/t-0/);

const fast = { bytesPerSecond: 1e9, intervalMs: 3_000 };

test.each<[string, number[], number, (scrubber: LogScrubber) => void]>([
  ['after its initial delay', [1, 4, 7], 1_000, () => {}],
  ['after an interval that is shorter than that delay', [3, 6], 60_000, () => {}],
  ['by its latest settings', [1, 6], 1_000, (scrubber) => scrubber.updateSettings({ ...fast, intervalMs: 5_000 })],
  ['never at a rate of 0', [], 1_000, (scrubber) => scrubber.updateSettings({ ...fast, bytesPerSecond: 0 })],
  ['never after a stop', [], 1_000, (scrubber) => scrubber.stop()],
])('reads the logs %s, in the seconds %j', (_, expected, initialDelayMs, change) =>
  withLogs(async ({ create, platform, wait }) => {
    const log = await create('0:a !1:b 2:c');
    const beganMs = platform.clock.now();
    const seconds: number[] = [];
    const logs = () => {
      seconds.push(Math.round((platform.clock.now() - beganMs) / 1_000));
      return [log];
    };
    const scrubber = new LogScrubber(platform, logs, initialDelayMs);
    scrubber.updateSettings(fast);
    change(scrubber);
    await wait(8_000);
    expect([seconds, log.damage.needsRepair]).toEqual([expected, expected.length > 0]);
  }),
);

test.each([
  [0, false],
  [1e9, true],
])('applies a rate of %i to a slow pass at once', (bytesPerSecond, isFound) =>
  withLogs(async ({ create, platform, wait }) => {
    const log = await create('0:a 1:b 2:c !3:d 4:e');
    const scrubber = new LogScrubber(platform, () => [log], 0);
    scrubber.updateSettings({ ...fast, bytesPerSecond: 1 });
    await wait(1_000);
    expect(log.damage.needsRepair).toBe(false);
    scrubber.updateSettings({ ...fast, bytesPerSecond });
    await wait(100);
    expect(log.damage.needsRepair).toBe(isFound);
  }),
);
