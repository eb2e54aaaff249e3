import { getEventListeners } from 'node:events';
import { expect, test, vi } from 'vitest';
import { backoffMs, sleep } from '../src/waiting.js';

function manualTimers() {
  const cancel = vi.fn();
  return { cancel, schedule: vi.fn(() => ({ cancel })) };
}

test('a sleep ends with its timer, and leaves no listener on the signal', async () => {
  const timers = manualTimers();
  const { signal } = new AbortController();
  const sleeping = sleep(timers, 70, { signal, keepAlive: false });
  const [delayMs, run, { keepAlive }] = timers.schedule.mock.calls[0];
  expect([delayMs, keepAlive]).toEqual([70, false]);
  run();
  await sleeping;
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('an abort ends a sleep and cancels its timer, and a later sleep starts none', async () => {
  const timers = manualTimers();
  const controller = new AbortController();
  const sleeping = sleep(timers, 70, { signal: controller.signal });
  controller.abort();
  await sleeping;
  await sleep(timers, 70, { signal: controller.signal });
  expect(timers.schedule).toHaveBeenCalledOnce();
  expect(timers.cancel).toHaveBeenCalledOnce();
});

test('the backoff doubles up to its limit, after any number of failures', () => {
  expect([0, 1, 2, 3, 4, 5_000].map((failures) => backoffMs(failures, 100, 500))).toEqual([100, 100, 200, 400, 500, 500]);
  expect(backoffMs(5_000, 0, 500)).toBe(0);
  expect(backoffMs(1, 100, 30)).toBe(30);
});
