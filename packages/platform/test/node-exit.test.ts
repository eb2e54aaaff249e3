import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const source = new URL('../src/node/node-exit.ts', import.meta.url).href;

test.each([
  ['nodeExit.check(() => true)', 1],
  ['nodeExit.check(() => true); process.exit(0)', 1],
  ['nodeExit.check(() => true); process.exit(3)', 3],
  ['nodeExit.check(() => false); nodeExit.check(() => true)(); process.exit()', 0],
])('%s exits with code %i', (program, code) => {
  const script = `import { nodeExit } from '${source}'; ${program}`;
  const options = { cwd: new URL('..', import.meta.url) };
  expect(spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '--eval', script], options).status).toBe(code);
});
