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
  const pages = { page: read('docs/limitations.md'), index: read('tests/known-bugs.md') };
  expect(knownBugProblems(pages, { sources, seeds: failingSeeds })).toEqual([]);
});

const TEST = 'Test: `keeps a row` in `a.test.ts`';
const SEED = 'Seed: `npm run simulate -- 1 7 mixed`';
const ROW = '**A row is lost.**';
const LOG = '**A log is empty.**';
const FAILING = "knownBug(\n  'keeps a row', 'lost', () => {})";
const REWRITE = "a.test.ts: write a failing or skipped test as knownBug('a plain title', 'its message', …)";

test.each([
  ['both in step', `- ${ROW} ${TEST.replace(' in', '\n  in')}\n- ${LOG} ${SEED}`, FAILING, []],
  ['a test without an entry', `- ${LOG} ${SEED}`, FAILING, [`expected to fail, but not listed: ${TEST}`]],
  ['a seed without an entry', `- ${ROW} ${TEST}`, FAILING, [`expected to fail, but not listed: ${SEED}`]],
  ['a fixed bug', `- ${ROW} ${TEST}\n- ${LOG} ${SEED}`, "test('keeps a row', () => {})", [`listed, but not expected to fail: ${TEST}`]],
  ['only a sentence', `- ${LOG} ${SEED}\n- ${ROW}`, '', [`this entry names no test or seed: ${ROW}`]],
  ['a computed title', `- ${LOG} ${SEED}`, 'knownBug(title, message, f)', [REWRITE]],
  ['a test that may fail in any way', `- ${LOG} ${SEED}`, "test.fails('a', f)", [REWRITE]],
  ['nothing for the heading of a part', `Introduction.\n\n### Broker\n\n- ${LOG} ${SEED}`, '', []],
  ['an option', `- ${LOG} ${SEED}`, "it('a', { fails: true }, f)", [REWRITE]],
  ['an option on its own line', `- ${LOG} ${SEED}`, "test(\n  'a',\n  { fails: true },\n  () => {},\n)", [REWRITE]],
  ['a condition', `- ${LOG} ${SEED}`, "test.skipIf(isSlow).fails('a', f)", [REWRITE]],
  ['a skipped test', `- ${LOG} ${SEED}`, "test.skip('a', f)", [REWRITE]],
  ['a test to do', `- ${LOG} ${SEED}`, "test.todo('a')", [REWRITE]],
  [
    'a test in a comment',
    `- ${ROW} ${TEST}\n- ${LOG} ${SEED}`,
    "// knownBug('keeps a row', f)",
    [`listed, but not expected to fail: ${TEST}`],
  ],
  ['another list marker', `- ${LOG} ${SEED}\n* ${ROW}`, '', [`this entry names no test or seed: ${ROW}`]],
  ['a paragraph', `Introduction.\n\n- ${LOG} ${SEED}\n\n${ROW}`, '', [`this entry names no test or seed: ${ROW}`]],
])('the check reports %s', (_, entries, source, problems) => {
  expect(problemsOf(entries, entries, source)).toEqual(problems);
});

test.each([
  ['an entry without a line', `- ${LOG} Restart.\n- ${ROW} Copy it.`, [`missing in tests/known-bugs.md: ${ROW}`]],
  ['a line without an entry', 'Introduction.', [`missing in docs/limitations.md: ${LOG}`]],
  ['an entry without a title', `- ${LOG} Restart.\n- A row is lost.`, ['this entry has no bold title: A row is lost.']],
  ['a repeated title', `- ${LOG} Restart.\n- ${LOG} Wait.`, [`two entries have the title ${LOG}`]],
])('the check reports %s', (_, entries, problems) => {
  expect(problemsOf(entries, `- ${LOG} ${SEED}`, '')).toEqual(problems);
});

function problemsOf(entries: string, lines: string, source: string): string[] {
  const page = `# Limitations\n\n## Known bugs\n\n${entries}\n\n## Broker\n\n- No Kerberos.\n`;
  const failures = { sources: new Map([['a.test.ts', source]]), seeds: [{ job: 'mixed', seed: 7 }] };
  return knownBugProblems({ page, index: `# Tests\n\n${lines}\n` }, failures);
}

test('a known bug passes only with its stated message', async () => {
  const losesRow = () => Promise.reject(new Error('row 7 is lost'));
  await expectFailure('is lost', losesRow);
  await expectFailure(/row \d/, losesRow);
  await expect(expectFailure('is doubled', losesRow)).rejects.toThrow('but got: row 7 is lost');
  await expect(expectFailure(/.*/, losesRow)).rejects.toThrow('must state a part of the message');
  await expect(expectFailure('is lost', () => {})).rejects.toThrow('the known bug is fixed');
});
