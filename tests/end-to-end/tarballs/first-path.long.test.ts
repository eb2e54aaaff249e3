/**
 * Follows the README and then Getting started in one directory, as a newcomer does: it types each command and saves each file, in the order of
 * the pages. Only the ports differ. They are the same for every server that a page starts, so a second broker fails as it would for the reader.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { freePort } from '../../processes/free-port.js';
import { watchLog } from '../../settings/logged-errors.js';
import { registryTrust } from '../../settings/registry-trust.js';
import { byForm } from '../../settings/seeds.js';
import { blocksOf, blockWith, type Block } from '../samples/page-samples.js';
import { install, INSTALLATION_MS } from './installation.js';
import { PUBLISHED_BEFORE } from './project.js';

const root = join(import.meta.dirname, '../../..');
const home = mkdtempSync(join(tmpdir(), 'millrace-first-path-'));
const origin = join(home, 'origin.git');
/** The benchmark and the tarball with the broker take minutes. */
const isFull = byForm({ short: false, full: true });

const ports = { 9092: await freePort(), 8081: await freePort(), 8080: await freePort(), 9404: await freePort() };
const here = (text: string): string =>
  text.replaceAll(/(localhost:|127\.0\.0\.1:|--console-port )(9092|8081|8080|9404)\b/g, (_, before, port) => before + ports[port]);
const portFlags = `--port ${ports[9092]} --schema-registry-port ${ports[8081]}`;

const environment = {
  // The npm that runs this test describes this repository in its variables, and puts its programs on the path.
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_(package|lifecycle)_|INIT_CWD)/.test(name))),
  PATH: process.env['PATH']!.split(':')
    .filter((directory) => !directory.includes('node_modules'))
    .join(':'),
  ...registryTrust(),
  NO_COLOR: '1',
  CI: '',
  MILLRACE_BOOTSTRAP_SERVERS: `127.0.0.1:${ports[9092]}`,
  TURBO_CACHE_DIR: byForm({ short: join(root, '.turbo/cache'), full: join(home, 'build-cache') }),
  npm_config_before: PUBLISHED_BEFORE,
  // A command in the wrong directory must fail, and not fetch a stranger's package with our name.
  npm_config_yes: 'false',
  'npm_config_@millrace:registry': 'http://127.0.0.1:1',
};

/** A command in its own process group, as in a terminal. */
class Command {
  output = '';
  readonly #child;
  readonly #closed;

  constructor(line: string, cwd: string) {
    const options = { cwd, env: environment, detached: true };
    this.#child = watchLog(spawn('bash', ['-o', 'pipefail', '-c', line], { ...options, stdio: ['ignore', 'pipe', 'pipe'] }));
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream.on('data', (text) => (this.output += text));
    running.add(this);
    this.#closed = once(this.#child, 'close').finally(() => running.delete(this));
  }

  async untilPrinted(text: string): Promise<void> {
    await expect.poll(() => this.output.includes(text) || !running.has(this), { timeout: INSTALLATION_MS }).toBe(true);
    expect(this.output).toContain(text);
  }

  async untilSuccess(): Promise<void> {
    expect(await this.#closed, this.output).toEqual([0, null]);
  }

  async signal(name: NodeJS.Signals): Promise<void> {
    process.kill(-this.#child.pid!, name);
    await this.#closed;
  }
}

const running = new Set<Command>();
afterAll(async () => {
  for (const command of running) await command.signal('SIGKILL');
  await rm(home, { recursive: true, force: true });
});

class Reader {
  directory = home;
  server: Command | undefined;
  /** The output of each command by its line on the page. */
  readonly outputs = new Map<string, string>();

  /** Types the commands of the page, and saves each block whose file the sentence before it names. */
  async follow(page: string): Promise<void> {
    const lines = readFileSync(join(root, page), 'utf8').split('\n');
    for (const block of blocksOf(page)) {
      const [, file] = /Save (?:it|this) as `(.+)`:$/.exec(lines[block.line - 3]!) ?? [];
      if (file !== undefined) writeFileSync(join(this.directory, file), here(block.code));
      else if (['sh', 'shell'].includes(block.language)) await this.type(block);
    }
  }

  async type({ code }: Block): Promise<void> {
    for (const line of code.trim().split('\n')) this.outputs.set(line, await this.#enter(line));
  }

  async #enter(written: string): Promise<string> {
    const line = here(written).replace('<repository-url>', origin);
    if (line.startsWith('npm run bench') && !isFull) return '';
    if (line.startsWith('npm install')) return install('bash', ['-c', line], { cwd: this.directory, env: environment });
    if (line === 'npm start') return this.#start(`${line} -- ${portFlags} --console-port ${ports[8080]} --metrics-port ${ports[9404]}`);
    if (line.startsWith('npx millrace start')) return this.#start(`${line} ${portFlags}`);
    const command = new Command(line, this.directory);
    const [, file] = /^node (\S+)$/.exec(line) ?? [];
    const program = file === undefined ? '' : readFileSync(join(this.directory, file), 'utf8');
    for (const [, expected] of program.matchAll(/\/\/ prints (.+)$/gm)) await command.untilPrinted(`${expected}\n`);
    if (program.includes("'SIGINT'")) await command.signal('SIGINT');
    await command.untilSuccess();
    if (line.startsWith('cd ')) this.directory = resolve(this.directory, line.slice('cd '.length));
    return command.output;
  }

  async #start(line: string): Promise<string> {
    this.server = new Command(line, this.directory);
    await this.server.untilPrinted(here('The console is on http://127.0.0.1:8080'));
    return this.server.output;
  }
}

/** Commits the working tree, so that the clone has the changes that are not committed yet. */
function publish(): void {
  execFileSync('git', ['init', '-q', '--bare', origin]);
  const git = ['--git-dir', origin, '--work-tree', root, '-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  for (const command of ['add -A', 'commit -qm all']) execFileSync('git', [...git, ...command.split(' ')], { cwd: root });
}

const reader = new Reader();

test('the README and then Getting started work in one directory', { timeout: INSTALLATION_MS }, async () => {
  publish();
  await reader.follow('README.md');
  await reader.follow('docs/getting-started.md');

  expect(Object.fromEntries(reader.outputs)).toMatchObject({
    'node hello.mjs': 'hello\n',
    'curl -sS http://127.0.0.1:8081/subjects/names-value/versions/latest': expect.stringContaining('"version":1'),
    'node consume.mjs': 'customer-7 pays 40 for a lamp\n',
    'npx millrace consume orders --from-beginning --max-messages 1': expect.stringContaining('{"item":"lamp","price":40}\n'),
    'npx millrace groups describe billing': expect.stringMatching(/^billing +orders +\d +1 +1 +0 /m),
    'npx tsx produce.ts': 'sent\n',
  });
  expect(new Set(readdirSync(home).filter((name) => name !== 'build-cache'))).toEqual(new Set(['origin.git', 'millrace', 'shop']));
  expect(readdirSync(join(home, 'shop/vendor'))).toEqual([expect.stringMatching(/^millrace-client-/)]);
});

test('the console has what the two pages link to', async () => {
  const text = ['README.md', 'docs/getting-started.md'].map((page) => readFileSync(join(root, page), 'utf8')).join('');
  const links = Array.from(text.matchAll(/\((http:\/\/127\.0\.0\.1:8080)(\/[^)]+)\)/g), ([, url, path]) => ({ url: here(url), path }));
  expect(links.map(({ path }) => path)).toEqual(['/topics/greetings', '/topics/orders', '/groups/billing']);
  for (const { url, path } of links) {
    expect(await (await fetch(url + path)).text()).toContain('<script');
    expect((await fetch(`${url}/api${path}`)).status, path).toBe(200);
  }
});

test('Installation has the same recipe as the README', () => {
  const recipe = (page: string): string => blockWith(page, '../shop/vendor client').code;
  expect(recipe('docs/installation.md')).toBe(recipe('README.md').replace('npm init -y\n', ''));
});

test.runIf(isFull)(
  'Installation moves the broker and its console into the project (needs --full)',
  { timeout: INSTALLATION_MS },
  async () => {
    await reader.server!.signal('SIGINT');
    reader.directory = join(home, 'millrace');
    await reader.type(blockWith('docs/installation.md', '../shop/vendor millrace'));
    expect((await fetch(here('http://127.0.0.1:8080/api/topics'))).status).toBe(200);
  },
);
