/**
 * Joins the modules of each package of the clients into a few chunks, because Node.js takes longer to find a small module than to run it.
 * A package is bundled alone and always in the same way, so that its copies in several tarballs can share their values.
 */
import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { build } from 'esbuild';
import { rolldown } from 'rolldown';
import { root } from '../prepare.mjs';
import { publishedPackages } from './published-packages.mjs';

const SOURCE = '@millrace/source';
/** A module goes into the chunk of the first of these that needs it. So a chunk imports only earlier ones, and no cycle can arise. */
const parts = {
  producer: ['producer/src/index.ts', 'platform/src/index.ts'],
  // These are loaded on demand. Without chunks of their own, they would load those of the consumer or the admin client.
  codecs: ['protocol/src/compression/index.ts'],
  sasl: ['network-client/src/sasl-login.ts'],
  telemetry: ['network-client/src/telemetry.ts'],
  'describe-configs': ['protocol/src/generated/describe-configs.ts'],
  transactions: ['producer/src/transaction-messages.ts'],
  schedule: ['producer/src/ensure-schedule-topic.ts'],
  consumer: ['consumer/src/index.ts'],
  admin: ['admin/src/index.ts'],
};
/** Browsers can load these. What they do not use may need Node.js, and so has chunks of its own. */
const browserEntries = [
  'client/src/index.ts',
  ...Object.values(parts).flatMap(([entry]) => entry),
  'platform/src/browser/index.ts',
  'platform/src/memory/index.ts',
  'platform/src/simulated/index.ts',
];
const chunkNames = Object.keys(parts).flatMap((part) => [`for-${part}`, `for-${part}-in-node`]);

/** Returns the name of the chunk for each source file that one of the parts needs. Rolldown places the other files. */
export async function planChunks() {
  const portable = new Set();
  for (const entry of browserEntries) for (const file of await filesUsedBy(entry, 'browser')) portable.add(file);
  const chunks = new Map();
  for (const [part, entries] of Object.entries(parts))
    for (const file of (await Promise.all(entries.map((entry) => filesUsedBy(entry, 'node')))).flat())
      if (!chunks.has(file)) chunks.set(file, portable.has(file) ? `for-${part}` : `for-${part}-in-node`);
  return chunks;
}

/** Follows the static imports of a module through the sources of all packages. It leaves out the files that an index merely re-exports. */
async function filesUsedBy(entry, platform) {
  const directories = new Map(publishedPackages().map(({ manifest, path }) => [manifest.name, join(root, path)]));
  const resolveOurs = ({ onResolve, resolve }) =>
    onResolve({ filter: /./ }, ({ path, kind, pluginData }) => {
      if (kind === 'dynamic-import') return { external: true };
      if (/^[.#]/.test(path) || kind === 'entry-point' || pluginData !== undefined) return undefined;
      // A package finds itself by its name, also if npm has installed only other workspaces.
      const resolveDir = directories.get(path.split('/', 2).join('/'));
      return resolveDir === undefined ? { external: true } : resolve(path, { kind, resolveDir, pluginData: true });
    });
  const { metafile } = await build({
    entryPoints: [`./packages/${entry}`],
    absWorkingDir: root,
    bundle: true,
    format: 'esm',
    platform,
    conditions: [SOURCE],
    // A chunk has whole files, so it also needs the imports of their unused functions.
    treeShaking: false,
    plugins: [{ name: 'ours', setup: resolveOurs }],
    metafile: true,
    write: false,
    logLevel: 'error',
  });
  const [{ inputs }] = Object.values(metafile.outputs);
  const withCode = Object.keys(inputs).filter((file) => inputs[file].bytesInOutput > 0);
  return withCode.map((file) => join(root, file));
}

/** Replaces the modules in `directory`, a copy of the package in `source`, by a file for each export and the chunks of the plan. */
export async function writeChunks(manifest, source, directory, plan) {
  const dist = join(directory, 'dist');
  for (const file of readdirSync(dist, { recursive: true })) if (file.endsWith('.js')) rmSync(join(dist, file));
  const bundle = await rolldown({
    input: Object.fromEntries(entriesOf([manifest.exports, manifest.imports], source)),
    cwd: source,
    platform: 'neutral',
    // Other packages stay outside, so that no class exists twice. `#runtime` does, so that the user's bundler chooses it.
    external: (specifier) => !specifier.startsWith('.') && !isAbsolute(specifier),
    treeshake: { moduleSideEffects: false },
    preserveEntrySignatures: 'strict',
  });
  await bundle.write({
    dir: dist,
    chunkFileNames: 'chunks/[name].js',
    codeSplitting: { groups: chunkNames.map((name) => ({ name, test: (file) => plan.get(file) === name })) },
    minifyInternalExports: false,
    // Editors show the comments of the declarations.
    comments: { jsdoc: false },
  });
  await bundle.close();
}

/** Returns `[name in dist, source file]` of each module that these parts of a manifest lead to. */
function entriesOf(conditions, source) {
  if (typeof conditions !== 'object') return [];
  const nested = Object.values(conditions).flatMap((one) => entriesOf(one, source));
  if (conditions[SOURCE] === undefined) return nested;
  const file = join(source, conditions[SOURCE]);
  const name = conditions.default.replace(/^\.\/dist\/|\.js$/g, '');
  const stems = file.includes('*') ? readdirSync(dirname(file)).map((one) => basename(one, '.ts')) : [''];
  return [...nested, ...stems.toSorted().map((stem) => [name.replace('*', stem), file.replace('*', stem)])];
}
