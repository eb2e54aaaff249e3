/** The cost of Node.js itself: the time to run an empty program, and its memory. */
import { spawn } from 'node:child_process';
import { beforeExitBySignal } from '../interruption.js';
import { residentBytes } from '../macro/resident-memory.js';

export interface BareNode {
  startMs: number;
  /** In bytes. */
  memory: number;
}

export async function measureBareNode(): Promise<BareNode> {
  const startedAt = performance.now();
  const child = spawn(process.execPath, ['-e', 'console.log(1); setInterval(() => {}, 1000)'], { stdio: ['ignore', 'pipe', 'inherit'] });
  // Synchronous work delays the handler of a signal, and a process that starts meanwhile does not get that signal.
  beforeExitBySignal(() => child.kill('SIGKILL'));
  try {
    await new Promise<void>((resolve, reject) => {
      child.once('error', reject);
      child.stdout.once('data', () => resolve());
    });
    const startMs = performance.now() - startedAt;
    return { startMs, memory: child.pid === undefined ? 0 : residentBytes(child.pid) };
  } finally {
    child.kill();
  }
}
