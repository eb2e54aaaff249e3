import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeClock, nodeTimers } from '@millrace/platform';
import { afterAll, expect, test } from 'vitest';
import { NodeProcess } from '../src/tools/local-cluster/node-process.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-node-'));
const [, program] = process.argv;
afterAll(() => {
  process.argv[1] = program!;
  rmSync(directory, { recursive: true });
});

test('restores a lost directory before the node starts again', async () => {
  const script = join(directory, 'node.mjs');
  writeFileSync(script, `console.log('serving'); setTimeout(() => process.exit(3), 1);`);
  process.argv[1] = script;
  const lines: string[] = [];
  const node = new NodeProcess({
    id: 3,
    args: [],
    timers: nodeTimers(),
    now: () => nodeClock().monotonic(),
    report: (line) => void lines.push(line),
    restoreDirectory: () => true,
  });
  await node.start();
  await expect.poll(() => lines.length).toBeGreaterThanOrEqual(3);
  await node.stop();
  expect(lines.slice(0, 3)).toEqual([
    'Node 3 died (exit code 3). It starts again in 0.5 seconds.',
    'Node 3 has lost its directory. It copies its data from the other nodes.',
    'Node 3 runs again.',
  ]);
});
