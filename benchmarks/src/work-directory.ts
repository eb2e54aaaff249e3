import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeExitBySignal } from './interruption.js';

/** Creates a temporary directory inside the given one. The caller deletes it, unless a signal ends the process. */
export function workDirectory(parent: string | null): string {
  if (parent !== null) mkdirSync(parent, { recursive: true });
  const directory = mkdtempSync(join(parent ?? tmpdir(), 'millrace-bench-'));
  // Brokers that stop at the same signal still write files.
  beforeExitBySignal(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}
