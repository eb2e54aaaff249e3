/** `process.exit()` ends an application at any moment of a write to its stores on disk. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { expect, onTestFinished, test } from 'vitest';
import { bundleTestScript } from '../processes/program.js';
import { caseCount } from '../settings/seeds.js';

test('the process exits with its code, and the next one opens the store', async () => {
  const script = bundleTestScript(join(import.meta.dirname, 'streams-exit.ts'));
  const stateDir = mkdtempSync(join(tmpdir(), 'millrace-exit-'));
  const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
  const admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  onTestFinished(async () => {
    await admin.close();
    await broker.stop();
    rmSync(stateDir, { recursive: true });
  });
  await admin.createTopics([{ topic: 'input', partitions: 1 }]);
  for (let round = 0; round < caseCount({ short: 4, full: 60 }); round++) {
    const ending = await new Promise((resolve) => {
      const parts = [script, broker.bootstrapServers, stateDir, String(3 + round)];
      execFile(process.execPath, parts, { timeout: 60_000, killSignal: 'SIGKILL' }, (error) => resolve(error?.signal ?? error?.code));
    });
    expect(ending).toBe(7);
  }
});
