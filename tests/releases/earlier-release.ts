/**
 * Bundles the last release from the history of this repository, once in a run. Its third-party libraries are today's, so tests/package.json
 * lists those that only the last release needs. MILLRACE_LAST_RELEASE can name a directory in which it is built already.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import type { Program } from '../processes/program.js';
import { sharedDirectory } from '../settings/run-directory.js';

/** Behaviour, the rolling upgrade and the rollback are compared with this release only. */
export const LAST_RELEASE = { version: '0.10', commit: '13524cac' } as const;

/** The code of the last release, or that of the work tree. */
export type Version = 'earlier' | 'today';

export interface Libraries {
  readonly client: typeof import('@millrace/client');
  readonly serde: typeof import('@millrace/serde');
  readonly streams: typeof import('@millrace/streams');
}

export interface ConnectLibraries {
  readonly connect: typeof import('@millrace/connect');
  readonly platform: typeof import('@millrace/platform');
  readonly postgres: typeof import('@millrace/connect-postgres');
}

const root = join(import.meta.dirname, '../..');

/** Null if the last release is available, otherwise what is missing. */
export function missingRelease(): string | null {
  if (builtDirectory() !== null) return null;
  const { status } = spawnSync('git', ['cat-file', '-e', LAST_RELEASE.commit], { cwd: root });
  return status === 0 ? null : `missing: the commit ${LAST_RELEASE.commit} in this clone`;
}

export function earlierBroker(): Program {
  const built = builtDirectory();
  const directory = built === null ? bundleBroker() : join(built, 'apps/millrace-broker/dist');
  return { path: join(directory, 'millrace-broker.js'), remove: () => {} };
}

/** Today's libraries are bundled in the same way, so that only the sources differ. */
export function librariesOf(version: Version): Promise<Libraries> {
  const contents = ['client', 'serde', 'streams'].map((name) => `export * as ${name} from '@millrace/${name}';`).join('\n');
  return bundled('libraries', version, contents);
}

export function registryOf(version: Version): Promise<typeof import('@millrace/schema-registry')> {
  return bundled('registry', version, "export * from '@millrace/schema-registry';");
}

export function connectOf(version: Version): Promise<ConnectLibraries> {
  const contents = `
    export * as connect from '@millrace/connect';
    export * as platform from '@millrace/platform';
    export * as postgres from '@millrace/connect-postgres';`;
  return bundled('connect', version, contents);
}

/** Bundles a module with these contents from the sources of that version. */
export function bundled<Exports>(name: string, version: Version, contents: string): Promise<Exports> {
  const directory = sharedDirectory(`${name}-${version}`, (outdir) => {
    const sources = version === 'today' ? root : (builtDirectory() ?? earlierSources());
    buildSync({
      stdin: { contents, resolveDir: sources },
      // Vitest leaves files in a directory of this name to Node.js, instead of transforming them.
      outfile: join(outdir, 'node_modules/libraries.mjs'),
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
      conditions: ['@millrace/source'],
      external: ['fs-native-extensions', 'lmdb', 'fastify', '@fastify/*'],
      banner: { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" },
    });
  });
  return import(/* @vite-ignore */ pathToFileURL(join(directory, 'node_modules/libraries.mjs')).href);
}

function bundleBroker(): string {
  // The script bundles nothing if the path by which it is started has a symbolic link.
  const sources = realpathSync(earlierSources());
  return sharedDirectory(`broker-${LAST_RELEASE.commit}`, (outdir) => {
    execFileSync(process.execPath, [join(sources, 'scripts/bundle.mjs'), outdir], { cwd: join(sources, 'apps/millrace-broker') });
  });
}

function builtDirectory(): string | null {
  const directory = process.env['MILLRACE_LAST_RELEASE'];
  if (directory === undefined || directory === '') return null;
  if (!existsSync(directory))
    throw new Error(`MILLRACE_LAST_RELEASE=${directory}: expected a built copy of release ${LAST_RELEASE.version}`);
  return resolve(directory);
}

function earlierSources(): string {
  const { commit } = LAST_RELEASE;
  return sharedDirectory(`sources-${commit}`, (directory) => {
    const paths = ['packages', 'connectors', 'apps/millrace-broker', 'scripts', 'tsconfig.base.json', ':!*/test/*'];
    execFileSync('git', ['archive', `--output=${directory}/sources.tar`, commit, ...paths], { cwd: root });
    execFileSync('tar', ['-xf', 'sources.tar'], { cwd: directory });
    mkdirSync(join(directory, 'node_modules/@millrace'), { recursive: true });
    // The links are relative, because the directory is renamed when it is complete.
    for (const parent of ['packages', 'connectors'])
      for (const name of readdirSync(join(directory, parent)))
        symlinkSync(join('../..', parent, name), join(directory, 'node_modules/@millrace', name));
  });
}
