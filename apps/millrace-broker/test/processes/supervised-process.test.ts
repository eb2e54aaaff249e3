import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform } from '@millrace/platform';
import { memoryLogger } from '@millrace/platform/memory';
import { expect, onTestFinished, test } from 'vitest';
import { SupervisedProcess } from '../../src/processes/supervised-process.js';

/** Supervises a script in place of a broker. Its timers run only when the test says so. */
function supervise(script: string) {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-supervised-'));
  const program = join(directory, 'program.cjs');
  writeFileSync(program, `process.on('disconnect', () => process.exit()); ${script}`);
  const time = { nowMs: 0, due: new Set<{ delayMs: number; run(): void }>() };
  const clock = { now: () => 0, monotonic: () => time.nowMs };
  const schedule = (delayMs: number, run: () => void) => {
    const timer = { delayMs, run };
    time.due.add(timer);
    return { cancel: () => void time.due.delete(timer) };
  };
  const fire = async (delayMs: number): Promise<void> => {
    const due = () => [...time.due].filter((timer) => timer.delayMs === delayMs);
    await expect.poll(() => due().length, { interval: 2 }).toBeGreaterThan(0);
    for (const timer of due()) if (time.due.delete(timer)) timer.run();
  };
  const logger = memoryLogger(clock, 'warn');
  const own = { environment: {}, out() {}, err() {} };
  const environment = { clock, timers: { ...nodePlatform().timers, schedule }, logger, program, own };
  const launch = { settings: [], servesMetrics: false, rulesFile: null, stopsAfter: [] };
  const process = new SupervisedProcess(environment, 7, launch, new AbortController().signal);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return { process, fire, time, lines: () => logger.lines.map((line) => line.slice(line.indexOf(']') + 2)) };
}

const STARTED = `process.send({ type: 'started', brokerEpoch: 3 });`;

test('fails the first start with the reason of the process, and does not restart it', async () => {
  const { process, time } = supervise(`process.send({ type: 'failed', reason: 'no disk' }, () => process.exit(1));`);
  await expect(process.start(null)).rejects.toThrow('Broker 7 did not start: no disk');
  expect(time.due.size).toBe(0);
});

test('doubles the wait before each restart, until the process has served for a minute', async () => {
  const { process, fire, time, lines } = supervise(`${STARTED} process.on('message', ({ type }) => type === 'call' && process.exit(5));`);
  const crashes: number[] = [];
  process.onCrashed = (epoch) => crashes.push(epoch);
  await process.start(null);
  for (const [servedMs, waitMs] of [
    [0, 100],
    [59_999, 200],
    [0, 400],
    [60_000, 100],
  ] as const) {
    await expect.poll(() => process.serves, { interval: 2 }).toBe(true);
    time.nowMs += servedMs;
    await expect(process.call('ping')).rejects.toThrow('the process is not running');
    await expect.poll(() => lines().at(-1)).toBe(`ERROR process ended (process=7 reason="exit code 5" restartInMs=${waitMs})`);
    if (crashes.length < 4) await fire(waitMs);
  }
  expect(await process.stop()).toBe(false);
  expect([process.restarts, crashes]).toEqual([3, [3, 3, 3, 3]]);
});

test('kills a process that does not respond for a minute', async () => {
  const { process, fire, lines } = supervise(`${STARTED} process.on('message', () => {});`);
  await process.start(null);
  for (let ping = 0; ping < 6; ping++) {
    expect(process.serves).toBe(true);
    await fire(2000);
    await fire(8000);
  }
  await expect.poll(lines).toEqual([expect.stringContaining('reason="it did not respond for a minute, and was killed" restartInMs=100')]);
  await process.stop();
});

test('kills a process that does not stop within two minutes', async () => {
  const { process, fire, lines } = supervise(`${STARTED} process.on('message', () => {});`);
  await process.start(null);
  const stopped = process.stop();
  await fire(120_000);
  expect(await stopped).toBe(false);
  expect(lines()).toEqual(['ERROR process did not stop cleanly (process=7 reason="it did not stop within 120000 ms, and was killed")']);
});
