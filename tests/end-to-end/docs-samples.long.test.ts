/**
 * Runs the samples of the root README and of the pages in docs/ one after another. All use the same broker and schema registry, as they
 * do for a reader, so that no sample may disturb a later one. The fragments of other READMEs run in their contexts, each with its own broker.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import { bundleProgram, type Program } from '../processes/program.js';
import { fragments } from './samples/fragments.js';
import { blocksOf, blockWith, edited, samplesOf, type Block, type Sample } from './samples/page-samples.js';

const root = join(import.meta.dirname, '../..');
const guides = readdirSync(join(root, 'docs/guides')).map((name) => `docs/guides/${name}`);
const pages = ['README.md', 'docs/getting-started.md', 'docs/containers.md', 'docs/before-production.md', ...guides];
pages.push('docs/security.md', 'docs/reference/warnings.md', 'docs/migrating-from-platformatic.md', 'docs/migrating-from-confluent.md');
pages.push('docs/reference/testing.md');

// Inside the repository, so that the programs can import the packages.
mkdirSync(join(root, 'tests/.cache'), { recursive: true });
const scratch = mkdtempSync(join(root, 'tests/.cache/docs-'));
let millrace: Program;
let broker: RunningBroker;
let registry: RunningRegistry;
beforeAll(async () => {
  millrace = bundleProgram('millrace');
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': '30000', 'millrace.log.level': 'silent' },
  });
});
afterAll(async () => {
  await registry.stop();
  await broker.stop();
  rmSync(scratch, { recursive: true, force: true });
  millrace.remove();
});

const withResolvers = new URL('./samples/with-resolvers.ts', import.meta.url).href;

/** Only a program that hangs runs for so long. */
const LIMIT_MS = 550_000;

interface Ended {
  code: number | null;
  output: string;
}

function run(program: string, args: readonly string[], cwd: string, environment: Record<string, string> = {}): Promise<Ended> {
  const env = { ...process.env, NO_COLOR: '1', ...environment };
  const child = spawn(program, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'], env, timeout: LIMIT_MS, killSignal: 'SIGKILL' });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, output }));
  });
}

/** `npx millrace` without npm, which takes a second to find the program. */
const SHELL_FUNCTIONS = 'npx() { shift; node "$MILLRACE" "$@"; }\n';

/** Samples of the same kind that follow each other run in one process. */
function inRuns(samples: readonly Sample[]): Sample[][] {
  const runs: Sample[][] = [];
  for (const sample of samples) {
    const last = runs.at(-1);
    if (last?.[0]?.kind === sample.kind) last.push(sample);
    else runs.push([sample]);
  }
  return runs;
}

test.each(pages)('%s', async (page) => {
  const directory = join(scratch, page.replaceAll('/', '-').replace('.md', ''));
  mkdirSync(directory);
  const environment = { MILLRACE: millrace.path, MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers, SCHEMA_REGISTRY_URL: registry.url };
  const here = (text: string): string =>
    text
      .replaceAll(/(?:localhost|127\.0\.0\.1):9092/g, broker.bootstrapServers)
      .replaceAll(/http:\/\/(?:localhost|127\.0\.0\.1):8081/g, registry.url);
  const samples = samplesOf(join(root, page)).map((sample) => ({ ...sample, code: here(sample.code), prints: sample.prints.map(here) }));
  for (const run of inRuns(samples.filter(({ kind }) => kind === 'shell' || kind === 'program')))
    await (run[0]?.kind === 'shell' ? runShell(page, run, directory, environment) : runPrograms(page, run, directory));
  await runNodeTests(
    samples.filter(({ kind }) => kind === 'node:test'),
    directory,
  );
  const tests = samples.filter(({ kind }) => kind === 'vitest');
  if (tests.length > 0) await runVitest(tests, directory);
});

test('each setting of docs/before-production.md changes a default of the programs that the page names', async () => {
  const { changedDefaults } = await import('./samples/changed-defaults.js');
  expect(changedDefaults('docs/before-production.md')).toEqual({
    'log.flush.interval.messages': ['broker'],
    'auto.create.topics.enable': ['broker'],
    'millrace.auto.create.cluster.enable': ['broker'],
    'exactly.once.source.support': ['worker'],
  });
});

async function runShell(page: string, samples: readonly Sample[], directory: string, environment: Record<string, string>): Promise<void> {
  const script = samples.map(({ code, line }) => `echo '--- ${page}:${line}'\n${code}`).join('');
  const { code, output } = await run('bash', ['-euo', 'pipefail', '-c', SHELL_FUNCTIONS + script], directory, environment);
  expect({ code, output }).toMatchObject({ code: 0 });
  for (const line of samples.flatMap(({ prints }) => prints)) expect(output.split('\n')).toContain(line);
}

/** A program has this long to exit after its last expected line. */
const EXIT_LIMIT_MS = 60_000;
const onSources = ['--conditions=@millrace/source', '--import', 'tsx'];

/**
 * Runs each program in a process of its own, which must exit by itself. A program that handles SIGTERM, as a service does, gets it when
 * it has printed all expected lines.
 */
async function runPrograms(page: string, samples: readonly Sample[], directory: string): Promise<void> {
  for (const { code, line, prints } of samples) {
    const path = join(directory, `line-${line}.ts`);
    writeFileSync(path, code);
    const env = { ...process.env, NO_COLOR: '1' };
    const child = spawn(process.execPath, [...onSources, '--import', withResolvers, path], {
      cwd: directory,
      env,
      timeout: LIMIT_MS,
      killSignal: 'SIGKILL',
    });
    const printed: string[] = [];
    let errors = '';
    let late: NodeJS.Timeout | undefined;
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
    createInterface({ input: child.stdout }).on('line', (text) => {
      printed.push(text);
      if (late !== undefined || !prints.every((expected) => printed.includes(expected))) return;
      if (code.includes("'SIGTERM'")) child.kill('SIGTERM');
      late = setTimeout(() => child.kill('SIGKILL'), EXIT_LIMIT_MS);
    });
    const [exitCode, signal] = await once(child, 'close');
    clearTimeout(late);
    const ending = signal === 'SIGKILL' ? 'did not exit by itself' : 'failed';
    expect(signal ?? exitCode, `${page}:${line} ${ending} after it printed:\n${printed.join('\n')}\n${errors}`).toBe(0);
    expect(printed, `${page}:${line}`).toEqual(expect.arrayContaining([...prints]));
  }
}

async function runNodeTests(samples: readonly Sample[], directory: string): Promise<void> {
  for (const { line, code } of samples) {
    const path = join(directory, `line-${line}.ts`);
    writeFileSync(path, code);
    expect(await run(process.execPath, [...onSources, path], directory)).toMatchObject({ code: 0 });
  }
}

async function runVitest(samples: readonly Sample[], directory: string): Promise<void> {
  for (const { line, code } of samples) writeFileSync(join(directory, `line-${line}.test.ts`), code);
  const conditions = "conditions: ['@millrace/source', 'node', 'import', 'module', 'default']";
  writeFileSync(
    join(directory, 'vitest.config.ts'),
    `export default { resolve: { ${conditions} }, ssr: { resolve: { ${conditions} } } };\n`,
  );
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const ended = await run(process.execPath, [vitest, 'run', '--root', directory], directory);
  expect(ended).toMatchObject({ code: 0, output: expect.stringMatching(new RegExp(`Test Files {2}${samples.length} passed`)) as string });
}

/** A member gets its partitions with a heartbeat, by default after 5 seconds. */
const quickGroups = Object.fromEntries(
  ['consumer', 'share', 'streams'].flatMap((type) => [
    [`group.${type}.heartbeat.interval.ms`, 200],
    [`group.${type}.min.heartbeat.interval.ms`, 200],
  ]),
);

test.each(fragments.map((fragment) => [fragment.page, fragment.has, fragment] as const))('%s: %s', async (page, has, fragment) => {
  const { before = '', edits = {}, after = '' } = fragment;
  const { line, code } = blockWith(page, has);
  let program = ["import { expect, onTestFinished, vi } from 'vitest';", before, edited(code, edits), after].join('\n');
  if (program.includes('localhost:9092')) {
    const own = await startBroker({ logLevel: 'silent', properties: { ...quickGroups, 'group.streams.initial.rebalance.delay.ms': 0 } });
    onTestFinished(() => own.stop());
    program = program.replaceAll('localhost:9092', own.bootstrapServers);
  }
  const path = join(scratch, `${page.replaceAll('/', '-')}-${line}.ts`);
  writeFileSync(path, program.replaceAll('http://localhost:8081', registry.url).replaceAll("from '/", `from '${relative(scratch, root)}/`));
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  await import(/* @vite-ignore */ path);
});

/** Complete programs that readme-sessions.long.test.ts and porting-from-kafkajs.test.ts run. Only their types are checked here. */
const sessions = (): Block[] => [
  ...['admin', 'client', 'consumer', 'network-client', 'producer', 'protocol', 'schema'].map((name) =>
    blocksOf(`packages/${name}/README.md`).find(({ language }) => language === 'ts')!,
  ),
  ...blocksOf('packages/broker/README.md').slice(0, 2),
  blockWith('packages/serde/README.md', 'defineTopic'),
  ...blocksOf('docs/porting-from-kafkajs.md'),
];

test('a test runs each block of TypeScript or JavaScript', () => {
  const covered = [
    ...pages.flatMap((page) => blocksOf(page).filter(({ language, code }) => ['js', 'ts'].includes(language) && !code.startsWith(' '))),
    ...fragments.map(({ page, has }) => blockWith(page, has)),
    ...sessions(),
    // In cloud-guides.long.test.ts.
    ...['amazon-msk', 'aws-lambda', 'azure-event-hubs', 'confluent-cloud'].flatMap((name) =>
      blocksOf(`docs/guides/${name}.md`).filter(isProgram),
    ),
    // In kafkajs-alias/suite.ts.
    blockWith('docs/migrating-from-kafkajs.md', 'OTLPTraceExporter'),
    // In tarballs/nestjs.long.test.ts.
    ...['docs/guides/nestjs.md', 'docs/reference/nestjs.md', 'packages/nestjs/README.md'].flatMap(blocksOf).filter(isProgram),
    // In browser.long.test.ts and fresh-clone.long.test.ts.
    blocksOf('docs/guides/browser.md').find(({ language }) => language === 'javascript')!,
    blocksOf('docs/guides/testing.md').find(({ language }) => language === 'cjs')!,
  ].map(placeOf);
  const files = execFileSync('git', ['ls-files', '*.md', ':!*CHANGELOG.md'], { cwd: root, encoding: 'utf8' });
  const programs = files.trim().split('\n').flatMap(blocksOf).filter(isProgram).map(placeOf);
  expect(programs).toEqual(expect.arrayContaining(covered));
  expect(
    programs.filter((place) => !covered.includes(place)),
    'add each block to samples/fragments.ts, or its page to `pages`',
  ).toEqual([]);
});

const placeOf = ({ page, line }: Block): string => `${page}:${line}`;
const isProgram = ({ language, code }: Block): boolean =>
  language === '' ? /^ *(?:import|const|await) /m.test(code) : /^(?:[cm]?[jt]sx?|javascript|typescript)$/.test(language);

/** A library must be able to name the types that it passes on, because `tsc --init` turns on declarations. */
const PASSES_TYPES_ON = `
import type { ConsumerRecord } from '@millrace/client';
export const partsOf = (record: ConsumerRecord) => ({ key: record.key, headers: record.headers, all: record.toJSON() });
export function headersOf(record: ConsumerRecord) {
  return record.headers;
}
`;

test('the programs have no type errors in a project from tsc --init', async () => {
  for (const { page, line, code } of sessions()) writeFileSync(join(scratch, `${page.replaceAll('/', '-')}-${line}.ts`), code);
  writeFileSync(join(scratch, 'passes-types-on.ts'), PASSES_TYPES_ON);
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  expect(await run(process.execPath, [tsc, '--init'], scratch)).toMatchObject({ code: 0 });
  // The generated file tells users of Node.js to set the first two.
  const flags = ['--lib', 'esnext', '--types', 'node', '--customConditions', '@millrace/source', '--noEmit'];
  const { output } = await run(process.execPath, [tsc, '-p', '.', ...flags], scratch);
  expect(output).toBe('');
});
