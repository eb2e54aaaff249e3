/** Measures the longest turn of the event loop. */
import { closeSync, openSync, readSync } from 'node:fs';

/** The processor time of the main thread, because on a busy machine a turn also waits for other processes. Only Linux tells it. */
export async function longestTurn(run: () => Promise<void>): Promise<number> {
  const file = openSync(`/proc/self/task/${process.pid}/schedstat`, 'r');
  const bytes = Buffer.alloc(64);
  const usedMs = (): number => Number(bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, 0)).split(' ')[0]) / 1e6;
  let longest = 0;
  let before = usedMs();
  let timer = setImmediate(function turn() {
    const now = usedMs();
    longest = Math.max(longest, now - before);
    before = now;
    timer = setImmediate(turn);
  });
  try {
    await run();
    return Math.max(longest, usedMs() - before);
  } finally {
    clearImmediate(timer);
    closeSync(file);
  }
}
