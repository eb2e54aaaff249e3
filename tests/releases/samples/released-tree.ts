/**
 * Extracts the docs and examples of the last release, together with the tests that ran them then. The tree has no packages, so its imports
 * find today's. Only the way in which those tests start programs is adapted: their setup code and expectations stay as they were released.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { edited } from '../../end-to-end/samples/page-samples.js';
import { LAST_RELEASE } from '../earlier-release.js';

export const root: string = join(import.meta.dirname, '../../..');

/** The samples in the READMEs of these packages are not promised. */
const internalReadmes =
  /^packages\/(raft|controller|coordinator|metadata|storage|config|platform|network-client|text|serialization|key-stores|rules|metrics|remote-storage|doctor)\//;
/** The manual sends users to these: the contract of a remote store, and the logs and events of clients. */
const usedByManual = /createRemoteStore|logger: console|diagnostics_channel/;

export function isPromised(page: string, code: string): boolean {
  return !internalReadmes.test(page) || usedByManual.test(code);
}

/** Returns the path of the program without its types. Through tsx, each start would cost several times as much. */
export function compiled(path: string): string {
  const outfile = path.replace(/ts$/, 'mjs');
  const inject = [join(root, 'tests/end-to-end/samples/with-resolvers.ts')];
  buildSync({
    entryPoints: [path],
    outfile,
    inject,
    bundle: true,
    packages: 'external',
    format: 'esm',
    target: 'node20',
    platform: 'node',
  });
  return outfile;
}

/** A test that checks the docs or the repository, and runs no sample, becomes an expression without effect. */
const without = (...titles: string[]) => Object.fromEntries(titles.map((title) => [`test(${title}`, `void (${title}`]));
const withHelpers = { 'const root =': `import { compiled, isPromised } from ${JSON.stringify(import.meta.filename)};\nconst root =` };

/** The tests that run samples, each with its adaptation. Programs use the built packages, which start several times faster. */
export const releasedTests: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'tests/end-to-end/docs-samples.long.test.ts': {
    ...without("'each setting of docs/before-production.md"),
    "const { changedDefaults } = await import('./samples/changed-defaults.js');": '',
    ...withHelpers,
    "[...onSources, '--import', withResolvers, path]": '[compiled(path)]',
    '[...onSources, path]': '[compiled(path)]',
    "conditions: ['@millrace/source', ": 'conditions: [',
    "'--customConditions', '@millrace/source', ": '',
    'test.each(fragments.map(': 'test.each(fragments.filter(({ page, has }) => isPromised(page, has)).map(',
    'of sessions())': 'of sessions().filter(({ page, code }) => isPromised(page, code)))',
    "execFileSync('git', ['ls-files', '*.md', ':!.changeset', ':!*CHANGELOG.md'],": "execFileSync('cat', ['pages.txt'],",
    // The type check covers this directory, into which the test puts the examples too.
    "mkdtempSync(join(root, 'tests/.cache/docs-'))": "join(root, 'tests/.cache/docs')",
    // The slowest sample takes seconds. A break often makes one wait for ever.
    'LIMIT_MS = 550_000': 'LIMIT_MS = 120_000',
  },
  'tests/end-to-end/readme-sessions.long.test.ts': {
    ...without("'every package and program has one"),
    ...withHelpers,
    'bundleTestScript(file)': 'compiled(file)',
    "{ cwd, stdio: ['ignore'": "{ cwd, timeout: 120_000, stdio: ['ignore'",
    "'@millrace/source', 'node'": "'node'",
    "['@millrace/source']": '[]',
    "['packages/network-client/README.md',": '//',
  },
  'tests/end-to-end/cloud-guides.long.test.ts': {
    ...without("'the console logs in", '"a client names the mistake'),
    'dirname(millrace.path)': 'import.meta.dirname',
    "test.each([\n    ['wrong'": "((_) => () => {})([\n    ['wrong'",
  },
  'tests/compatibility/porting-from-kafkajs.test.ts': {
    ...without("'has a row", "'names only calls", "'has no dash"),
    "import { clientEventNames } from '@millrace/network-client';": '',
  },
  'packages/streams/test/examples.test.ts': { '../src/index.js': '@millrace/streams' },
  'tests/end-to-end/example-outputs.long.test.ts': without("'an unknown example"),
  'tests/end-to-end/examples.long.test.ts': {},
};

const releasedHelpers = {
  'tests/end-to-end/samples/fragments.ts': {},
  'tests/end-to-end/samples/page-samples.ts': {},
  'tests/end-to-end/samples/run-example.ts': {
    ...withHelpers,
    'await run(command)': 'await run(`exec "${process.execPath}" "${compiled(`${root}/examples/${name}/index.ts`)}"`)',
    '{ cwd: root,': '{ cwd: root, timeout: 120_000,',
  },
};

/** These start servers and programs with the internals of today's packages, so they must be today's too. */
const todaysHelpers = [
  'tests/compatibility/foreign-programs',
  'tests/connect/postgres-server',
  'tests/connect/requests',
  'tests/connect/worker-properties',
  'tests/end-to-end/certificates',
  'tests/end-to-end/cloud-front',
  'tests/end-to-end/service-profiles',
  'tests/processes/program',
];

export class ReleasedTree {
  readonly directory: string;
  /** All Markdown files that can have samples. */
  readonly pages: readonly string[];
  /** The source files in examples/. */
  readonly examples: readonly string[];

  constructor() {
    const { commit } = LAST_RELEASE;
    const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' });
    this.directory = mkdtempSync(join(process.env['TEST_RUN_DIRECTORY']!, 'samples-'));
    const files = git('ls-tree', '-r', '--name-only', commit).split('\n');
    this.pages = files.filter((file) => file.endsWith('.md') && !/^\.changeset|CHANGELOG/.test(file));
    this.examples = files.filter((file) => /^examples\/.*\.ts$/.test(file));
    const adapted = { ...releasedTests, ...releasedHelpers };
    git('archive', `--output=${this.path('release.tar')}`, commit, 'examples', ...this.pages, ...Object.keys(adapted));
    execFileSync('tar', ['-xf', 'release.tar'], { cwd: this.directory });
    for (const [file, edits] of Object.entries(adapted)) this.write(file, edited(this.read(file), edits));
    for (const file of todaysHelpers) this.write(`${file}.ts`, `export * from ${JSON.stringify(join(root, `${file}.js`))};`);
    this.write('pages.txt', this.pages.join('\n'));
    this.write('package.json', '{ "type": "module" }');
    symlinkSync(join(root, 'node_modules'), this.path('node_modules'), 'junction');
  }

  path(file: string): string {
    return join(this.directory, file);
  }

  read(file: string): string {
    return readFileSync(this.path(file), 'utf8');
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), text);
  }
}
