import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { failingSeeds } from '../simulation/failing-seeds.js';
import { expectFailure } from './known-bug.js';
import { knownBugProblems } from './known-bugs.js';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('"Known bugs" lists exactly the tests and seeds that are expected to fail', () => {
  const search = [
    'grep',
    '-lwE',
    '--untracked',
    'knownBug|fails|skip|todo',
    '--',
    '*.ts',
    '*.tsx',
    ':!*/src/*',
    ':!tests/settings/known-bug*',
  ];
  const paths = execFileSync('git', search, { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const sources = new Map(paths.map((path) => [path, read(path)]));
  expect(knownBugProblems(read('docs/limitations.md'), { sources, seeds: failingSeeds })).toEqual([]);
});

const TEST = 'Test: `keeps a row` in `a.test.ts`';
const SEED = 'Seed: `npm run simulate -- 1 7 mixed`';
const FAILING = "knownBug(\n  'keeps a row', 'lost', () => {})";
const REWRITE = "a.test.ts: write a failing or skipped test as knownBug('a plain title', 'its message', …)";

test.each([
  ['both in step', `- A row is lost. ${TEST.replace(' in', '\n  in')}\n- A log is empty. ${SEED}`, FAILING, []],
  ['a test without an entry', `- ${SEED}`, FAILING, [`expected to fail, but not listed: ${TEST}`]],
  ['a seed without an entry', `- ${TEST}`, FAILING, [`expected to fail, but not listed: ${SEED}`]],
  ['a fixed bug', `- ${TEST}\n- ${SEED}`, "test('keeps a row', () => {})", [`listed, but not expected to fail: ${TEST}`]],
  ['only a sentence', `- ${SEED}\n- A row is lost.`, '', ['this entry names no test or seed: A row is lost.']],
  ['a computed title', `- ${SEED}`, 'knownBug(title, message, f)', [REWRITE]],
  ['a test that may fail in any way', `- ${SEED}`, "test.fails('a', f)", [REWRITE]],
  ['nothing for the heading of a part', `Introduction.\n\n### Broker\n\n- ${SEED}`, '', []],
  ['an option', `- ${SEED}`, "it('a', { fails: true }, f)", [REWRITE]],
  ['an option on its own line', `- ${SEED}`, "test(\n  'a',\n  { fails: true },\n  () => {},\n)", [REWRITE]],
  ['a condition', `- ${SEED}`, "test.skipIf(isSlow).fails('a', f)", [REWRITE]],
  ['a skipped test', `- ${SEED}`, "test.skip('a', f)", [REWRITE]],
  ['a test to do', `- ${SEED}`, "test.todo('a')", [REWRITE]],
  ['a test in a comment', `- ${TEST}\n- ${SEED}`, "// knownBug('keeps a row', f)", [`listed, but not expected to fail: ${TEST}`]],
  ['another list marker', `- ${SEED}\n* A row is lost.`, '', ['this entry names no test or seed: A row is lost.']],
  ['a paragraph', `Introduction.\n\n- ${SEED}\n\nA row is lost.`, '', ['this entry names no test or seed: A row is lost.']],
])('the check reports %s', (_, entries, source, problems) => {
  const page = `# Limitations\n\n## Known bugs\n\n${entries}\n\n## Broker\n\n- No Kerberos.\n`;
  expect(knownBugProblems(page, { sources: new Map([['a.test.ts', source]]), seeds: [{ job: 'mixed', seed: 7 }] })).toEqual(problems);
});

test('a known bug passes only with its stated message', async () => {
  const losesRow = () => Promise.reject(new Error('row 7 is lost'));
  await expectFailure('is lost', losesRow);
  await expectFailure(/row \d/, losesRow);
  await expect(expectFailure('is doubled', losesRow)).rejects.toThrow('but got: row 7 is lost');
  await expect(expectFailure(/.*/, losesRow)).rejects.toThrow('must state a part of the message');
  await expect(expectFailure('is lost', () => {})).rejects.toThrow('the known bug is fixed');
});
