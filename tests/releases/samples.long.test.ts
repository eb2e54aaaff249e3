/** The samples and examples of the last release compile and run against today's packages, changed only by samples/patches.ts. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import type * as PageSamples from '../end-to-end/samples/page-samples.js';
import { LAST_RELEASE } from './earlier-release.js';
import { testNestjs } from './samples/nestjs.js';
import { patches } from './samples/patches.js';
import { patched, upgradeSteps } from './samples/patching.js';
import { isPromised, releasedTests, ReleasedTree, root } from './samples/released-tree.js';

/** The index of the patch that this run leaves out, to show that a sample needs it. */
const omitted = process.env['MILLRACE_WITHOUT_PATCH'];
const { commit } = LAST_RELEASE;
const missing =
  spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status === 0 ? null : `missing: the commit ${commit} in this clone`;

/** The promised blocks that do not run, by page and a part of their code. */
const notRun = [
  ['docs/guides/browser.md', 'document.body', 'compiled: needs a browser'],
  ['docs/guides/nestjs.md', 'AsyncMicroserviceOptions', 'compiled: starts a service that the page does not stop'],
  ['docs/migrating-from-kafkajs.md', 'OTLPTraceExporter', 'left out: uses only OpenTelemetry'],
] as const;

describe.skipIf(missing !== null)(titled(`the samples of ${LAST_RELEASE.version}`, missing), async () => {
  if (missing !== null) return void test('compile and run', () => expect.unreachable());
  // Programs and the type check use the built packages, also if the tests run on the sources.
  if (process.env['MILLRACE_BUILT'] !== '1' && omitted === undefined)
    execFileSync(process.execPath, ['scripts/run.cjs', 'turbo', 'run', 'build'], { cwd: root, stdio: 'inherit' });

  const tree = new ReleasedTree();
  const { version } = JSON.parse(readFileSync(join(root, 'tests/package.json'), 'utf8'));
  const steps = upgradeSteps(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'), version.replace(/\.\d+$/, ''));
  for (const [index, patch] of patches.entries())
    if (String(index) !== omitted) tree.write(patch.file, patched(tree.read(patch.file), patch, steps));

  const load = (file: string) => import(/* @vite-ignore */ tree.path(file));
  const { blocksOf, blockWith }: typeof PageSamples = await load('tests/end-to-end/samples/page-samples.ts');
  const connectors = ['defineSource({', 'defineSink({'].map((has) => blockWith('packages/connect/README.md', has).code);
  tree.write('tests/connect/readme-connectors.ts', connectors.join(''));

  // The type check of the docs also covers what is in its directory.
  const examples = tree.examples.filter((file) => !file.startsWith('examples/nestjs'));
  tree.write('tests/.cache/docs/examples.ts', examples.map((file) => `import '../../../${file.replace(/ts$/, 'js')}';\n`).join(''));
  tree.write('tests/.cache/docs/browser.ts', `declare const document: any;\n${blockWith(notRun[0][0], notRun[0][1]).code}`);

  for (const file of Object.keys(releasedTests)) describe(file.replace(/.*\/|\..*/g, ''), () => load(file));
  describe('nestjs', () => testNestjs(tree, blocksOf('docs/guides/nestjs.md')));

  describe('docs/guides/testing.md, in CommonJS', () => {
    const globals = { require: createRequire(import.meta.url), beforeAll, afterAll, test, expect };
    // oxlint-disable-next-line no-implied-eval -- The sample expects the globals of Jest.
    new Function(...Object.keys(globals), blockWith('docs/guides/testing.md', "require('@millrace/broker')").code)(
      ...Object.values(globals),
    );
  });

  test('the agent for metrics and shareNameLookups, which the manual names outside of its samples, load', () => {
    const program = "import { shareNameLookups } from '@millrace/platform'; shareNameLookups(); console.log('loaded');";
    const args = ['--import', '@millrace/metrics/agent', '--input-type=module', '--eval', program];
    const env = { ...process.env, KAFKA_OPTS: '-javaagent:jmx_exporter.jar=127.0.0.1:0:docs/monitoring/jmx-exporter.yml' };
    expect(execFileSync(process.execPath, args, { cwd: root, env, encoding: 'utf8', timeout: 120_000 })).toContain('loaded');
  });

  // The release's own test 'a test runs each block' shows that the tests above have all other blocks.
  test('each block and example runs, or has a reason not to', () => {
    const blocks = tree.pages.flatMap(blocksOf).filter(({ language }) => /^(c?js|ts|javascript|typescript)$/.test(language));
    const fates = blocks.map(({ page, code }) =>
      isPromised(page, code) ? (notRun.find(([at, has]) => at === page && code.includes(has))?.[2] ?? 'runs') : 'internal',
    );
    const counts = Object.fromEntries(fates.map((fate) => [fate, fates.filter((other) => other === fate).length]));
    expect(counts).toEqual({ runs: 128, internal: 11, ...Object.fromEntries(notRun.map(([, , reason]) => [reason, 1])) });
    expect(new Set(tree.examples.map((file) => file.split('/')[1])).size).toBe(13);
  });

  if (omitted === undefined)
    for (const [index, { step, file }] of patches.entries())
      test(`a sample needs the patch "${step}" of ${file}`, async () => {
        // Most patches are for the tests that have the name of their file, which take seconds.
        const name = file.endsWith('fragments.ts')
          ? 'README.md: '
          : file.replace(/^(?:docs\/(?:guides\/)?|examples\/(?:streams\/)?)([\w-]+).*/, '$1');
        const isNeeded = (await failsWithout(index, `${name}|no type errors`, 20_000)) || (await failsWithout(index, '', 120_000));
        expect(isNeeded, 'all samples pass without this patch, so delete it').toBe(true);
      });
});

/** Runs the tests of this file that match the pattern without one patch. A sample that exceeds the time limit fails. */
async function failsWithout(index: number, pattern: string, limitMs: number): Promise<boolean> {
  const flags = ['--bail=1', '--reporter=tap-flat', `--testTimeout=${limitMs}`, `--testNamePattern=${pattern}`];
  const env = { ...process.env, MILLRACE_WITHOUT_PATCH: String(index) };
  const args = ['node_modules/vitest/vitest.mjs', 'run', import.meta.filename, ...flags];
  const child = spawn(process.execPath, args, { cwd: root, env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
  const output = text(child.stdout);
  const [code] = await once(child, 'exit');
  try {
    // A sample that hangs outlives the run.
    process.kill(-child.pid!, 'SIGKILL');
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
  const report = await output;
  const hasFailed = /^not ok .* > .* > /m.test(report);
  // A run that could not start says nothing about the patch.
  expect(code === 0 || hasFailed, report).toBe(true);
  return hasFailed;
}
