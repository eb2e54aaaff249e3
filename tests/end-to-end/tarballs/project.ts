/** A user's project with tarballs in `vendor/`. An installation fails if it asks a registry for our scope. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { install, type Installation } from './installation.js';

export const managers = ['npm', 'pnpm', 'Yarn 1', 'Yarn 4'] as const;
export type Manager = (typeof managers)[number];

/** Nothing listens on this port. */
const NO_REGISTRY = 'http://127.0.0.1:1';
/**
 * npm ignores what was published after the last commit to the lock file, so that a run installs the same packages on any day.
 * Each version that we pin is older than that commit.
 */
export const PUBLISHED_BEFORE = execFileSync('git', ['log', '-1', '--format=%cI', '--', ':/package-lock.json'], {
  cwd: import.meta.dirname,
  encoding: 'utf8',
}).trim();
const npmFlags = ['--no-audit', '--no-fund', '--ignore-scripts', `--before=${PUBLISHED_BEFORE}`];
const tools = { pnpm: '10.34.10', yarn: '1.22.22', '@yarnpkg/cli-dist': '4.19.0' };

export const tarballOf = (packed: string, name: string): string =>
  join(
    packed,
    readdirSync(packed).find((file) => file.replace(/-[\d.]+\.tgz$/, '') === name)!,
  );

export class Project {
  directory: string;
  readonly #home: string;
  readonly #manager: Manager;

  constructor(home: string, name: string, manager: Manager = 'npm') {
    this.#home = home;
    this.#manager = manager;
    this.directory = join(home, `${name}-${manager.replace(' ', '')}`);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.directory, path)), { recursive: true });
    writeFileSync(join(this.directory, path), text);
  }

  /** Copies a tarball into the project, and returns its entry for `dependencies`. */
  vendor(tarball: string): string {
    cpSync(tarball, join(this.directory, 'vendor', basename(tarball)));
    return `file:./vendor/${basename(tarball)}`;
  }

  /** Returns the standard output. @throws Error with all output */
  async run(command: string, ...args: string[]): Promise<string> {
    const options = { ...this.#place(), timeout: 500_000 };
    const failed = (error) => Promise.reject(new Error(`${error.message}\n${error.stdout}`));
    return (await promisify(execFile)(command, args, options).catch(failed)).stdout;
  }

  node(...args: string[]): Promise<string> {
    return this.run(process.execPath, ...args);
  }

  async install(manifest: object): Promise<void> {
    const registry = execFileSync('npm', ['config', 'get', 'registry'], { cwd: this.#home, encoding: 'utf8' }).trim();
    this.write('package.json', JSON.stringify({ name: 'shop', private: true, ...manifest }));
    // Without hoisting, a package sees only what it declares.
    const pnpm = this.#manager === 'pnpm' ? 'store-dir=.cache\nhoist=false\n' : '';
    this.write('.npmrc', `registry=${registry}\n@millrace:registry=${NO_REGISTRY}\nupdate-notifier=false\nignore-scripts=true\n${pnpm}`);
    if (this.#manager === 'Yarn 1')
      this.write('.yarnrc', `registry "${registry}"\ncache-folder "./.cache"\ndisable-self-update-check true\n`);
    if (this.#manager === 'Yarn 4') {
      const registries = { npmRegistryServer: registry, npmScopes: { millrace: { npmRegistryServer: NO_REGISTRY } } };
      const off = { enableTelemetry: false, enableScripts: false, enableImmutableInstalls: false, enableHardenedMode: false };
      this.write(
        '.yarnrc.yml',
        JSON.stringify({ ...registries, ...off, nodeLinker: 'node-modules', npmMinimalAgeGate: 0, globalFolder: './.cache' }),
      );
    }
    await this.#manage('install');
  }

  /** Installs from the lock file at another path, with an empty cache, as a CI job or a Docker build does. */
  async installElsewhere(): Promise<void> {
    for (const name of ['node_modules', '.cache', '.yarn']) rmSync(join(this.directory, name), { recursive: true, force: true });
    renameSync(this.directory, (this.directory += '-moved'));
    const frozen = this.#manager === 'Yarn 4' ? '--immutable' : '--frozen-lockfile';
    await this.#manage(...(this.#manager === 'npm' ? ['ci', '--cache=.cache'] : ['install', frozen]));
  }

  #place(): Installation {
    // Package managers and tracers take settings from the environment.
    const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|DD_|SENTRY_|OTEL_|CI$|NODE_PATH$)/.test(name));
    return { cwd: this.directory, env: Object.fromEntries(inherited) };
  }

  async #manage(...args: string[]): Promise<string> {
    if (this.#manager === 'npm') return install('npm', [...args, ...npmFlags], this.#place());
    const installed = new Project(this.#home, 'managers');
    if (!existsSync(installed.directory)) await installed.install({ dependencies: tools });
    const program = { pnpm: 'pnpm/bin/pnpm.cjs', 'Yarn 1': 'yarn/bin/yarn.js', 'Yarn 4': '@yarnpkg/cli-dist/bin/yarn.js' }[this.#manager];
    return install(process.execPath, [join(installed.directory, 'node_modules', program), ...args], this.#place());
  }
}
