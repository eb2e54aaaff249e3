/** What lets the commands of the docs work on a bare clone. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const manifestOf = (directory: string) => JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
const inDocs = (pattern: string): string[] =>
  execFileSync('git', ['grep', '-ohE', pattern, '--', '*.md'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
const { scripts } = manifestOf('.');

test('every script starts with run.cjs, which installs what it needs', () => {
  expect(Object.keys(scripts).filter((name) => !/^(exec )?node scripts\/run\.cjs /.test(scripts[name]))).toEqual([]);
});

test('every script that the docs name exists', () => {
  const named = inDocs('npm run [a-z][a-z:-]*( -w)?').filter((command) => !command.endsWith(' -w'));
  expect(named.filter((command) => !(command.split(' ')[2]! in scripts))).toEqual([]);
});

test('the docs name the tarballs of this version', () => {
  const versionOf = (file: string) => manifestOf(file.includes('kafkajs') ? 'packages/kafkajs' : 'apps/millrace').version;
  expect(inDocs('[a-z}>]+-[0-9.]+\\.tgz').filter((file) => !file.endsWith(`-${versionOf(file)}.tgz`))).toEqual([]);
});

test('the scripts run Turborepo without its telemetry', () => {
  expect(Object.keys(scripts).filter((name) => /(?<!run\.cjs) turbo /.test(scripts[name]))).toEqual([]);
  const directory = mkdtempSync(join(tmpdir(), 'millrace-turbo-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const env = { ...process.env, TURBO_CONFIG_DIR_PATH: directory, TURBO_TELEMETRY_DISABLED: undefined, DO_NOT_TRACK: undefined };
  const ended = spawnSync(process.execPath, ['scripts/run.cjs', 'turbo', 'telemetry', 'status'], { cwd: root, env, encoding: 'utf8' });
  expect(ended.stdout).toMatch(/Status: .*Disabled/);
});

test.each([
  ['quick', 2],
  ['bootstrap-server', 2],
  ['record-size', 2],
  // This one may come from an .npmrc, so the script goes on, to its error about the name.
  ['json', 1],
])('bench names --%s if npm has kept it', (flag, status) => {
  const env = { ...process.env, npm_lifecycle_event: 'bench', [`npm_config_${flag.replace('-', '_')}`]: 'true' };
  const ended = spawnSync(process.execPath, ['scripts/run.cjs', 'bench', 'serd'], { cwd: root, encoding: 'utf8', env });
  expect(ended).toMatchObject({ status, stderr: expect.stringContaining(`npm has kept --${flag} for itself. Put -- before the flags`) });
});

test.each([
  [['bench', 'serd'], /^unknown benchmark serd: expected one of broker, .*serde/],
  [['pack', 'vendor', 'clients'], /^unknown package clients: expected one of .* client,/],
  [['pack'], /^usage: npm run pack/],
])('%j fails before it installs or builds', (args, message) => {
  const ended = spawnSync(process.execPath, ['scripts/run.cjs', ...args], { cwd: root, encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 1, stdout: '', stderr: expect.stringMatching(message) });
});
