import { expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

test('is not open to other machines without users', async () => {
  const io = fakeIo();
  expect(await runTool(['console', '--host', '0.0.0.0'], io)).toBe(1);
  expect(io.complaints).toEqual([expect.stringContaining('Add --users')]);
});

test('writes a password as the file of users should have it', async () => {
  const io = fakeIo({ input: ['secr', 'et\nignored'] });
  expect(await runTool(['console', '--hash-password'], io)).toBe(0);
  expect(io.printed()).toMatch(/^SCRYPT:[0-9a-f]{32}:[0-9a-f]{64}\n$/);
});
