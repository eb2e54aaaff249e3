import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates a temporary directory inside the given one. The caller deletes it. */
export function workDirectory(parent: string | null): string {
  if (parent !== null) mkdirSync(parent, { recursive: true });
  return mkdtempSync(join(parent ?? tmpdir(), 'millrace-bench-'));
}
