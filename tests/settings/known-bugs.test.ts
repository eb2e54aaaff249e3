import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { failingSeeds } from '../simulation/failing-seeds.js';
import { knownBugProblems } from './known-bugs.js';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('"Known bugs" lists exactly the tests and seeds that are expected to fail', () => {
  const search = ['grep', '-lw', '--untracked', 'fails', '--', '*.ts', '*.tsx', ':!*/src/*', ':!tests/settings/known-bugs*'];
  const paths = execFileSync('git', search, { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const sources = new Map(paths.map((path) => [path, read(path)]));
  expect(knownBugProblems(read('docs/limitations.md'), { sources, seeds: failingSeeds })).toEqual([]);
});

const TEST = 'Test: `keeps a row` in `a.test.ts`';
const SEED = 'Seed: `npm run simulate -- 1 7 mixed`';
const FAILING = "test.fails(\n  'keeps a row', () => {})";

test.each([
  ['both in step', `- A row is lost. ${TEST.replace(' in', '\n  in')}\n- A log is empty. ${SEED}`, FAILING, []],
  ['a test without an entry', `- ${SEED}`, FAILING, [`expected to fail, but not listed: ${TEST}`]],
  ['a seed without an entry', `- ${TEST}`, FAILING, [`expected to fail, but not listed: ${SEED}`]],
  ['a fixed bug', `- ${TEST}\n- ${SEED}`, "test('keeps a row', () => {})", [`listed, but not expected to fail: ${TEST}`]],
  ['only a sentence', `- ${SEED}\n- A row is lost.`, '', ['this entry names no test or seed: A row is lost.']],
  ['a computed title', `- ${SEED}`, 'test.fails.each(rows)', ["a.test.ts: write an expected failure as test.fails('a plain title', …)"]],
  ['an option', `- ${SEED}`, "it('a', { fails: true }, f)", ["a.test.ts: write an expected failure as test.fails('a plain title', …)"]],
])('the check reports %s', (_, entries, source, problems) => {
  const page = `# Limitations\n\n## Known bugs\n\n${entries}\n\n## Broker\n\n- No Kerberos.\n`;
  expect(knownBugProblems(page, { sources: new Map([['a.test.ts', source]]), seeds: [{ job: 'mixed', seed: 7 }] })).toEqual(problems);
});
