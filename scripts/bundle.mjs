/**
 * Bundles an app: one file to start from, named as the app, and a chunk for each part that is loaded on first use, so that
 * a start reads only what it needs. As a program it bundles the app of the current directory, into dist or into its argument.
 * With `--library` it bundles the package there.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const workers = {
  'chunks/batch-worker': fileURLToPath(new URL('../packages/storage/src/batch-worker.ts', import.meta.url)),
  'chunks/tls-worker': fileURLToPath(new URL('../packages/broker/src/node/tls-worker.ts', import.meta.url)),
};

const common = {
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  conditions: ['@millrace/source'],
  sourcemap: 'linked',
  logLevel: 'warning',
};

/** Native modules, modules that are loaded by name at run time, and modules that serve files of their own. */
const external = [
  'fs-native-extensions',
  'lmdb',
  // MongoDB's driver names it as an optional compressor.
  'snappy',
  '@millrace/connect-sqlite/internal/driver',
  '@photostructure/sqlite',
  'fastify',
  '@fastify/swagger',
  '@fastify/swagger-ui',
  'prom-client',
];

export async function bundle(app, outdir = `${app}/dist`) {
  // The console runs searches in processes of their own, and looks for their script beside the chunks.
  const search = basename(app) === 'millrace' && { 'chunks/filter-process': `${app}/../console/src/search/filter-process.ts` };
  await bundleProgram({ [basename(app)]: `${app}/src/main.ts`, ...search }, outdir);
  if (basename(app) === 'millrace-broker') await bundleScript(`${app}/src/run-broker.ts`, `${outdir}/chunks/run-broker.cjs`);
}

export async function bundleProgram(entryPoints, outdir) {
  rmSync(`${outdir}/chunks`, { recursive: true, force: true });
  await build({
    ...common,
    // Worker threads look for their script beside the chunks.
    entryPoints: { ...entryPoints, ...workers },
    outdir,
    chunkNames: 'chunks/[name]-[hash]',
    external,
    banner: { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" },
    // Puts constants where they are used. A bundle has them as variables, which the compiler of V8 must read each time.
    minifySyntax: true,
  });
}

/**
 * Bundles a module as one script, because Node.js 20 has a code cache only for scripts. The value of the script is a function that returns
 * the module's exports. It takes what a script lacks: `require`, the script's URL, and `import` as a function.
 */
async function bundleScript(entry, outfile) {
  const { outputFiles } = await build({
    ...common,
    entryPoints: [entry],
    format: 'cjs',
    splitting: false,
    sourcemap: false,
    write: false,
    external,
    define: { 'import.meta.url': 'scriptUrl' },
    minifySyntax: true,
  });
  const code = outputFiles[0].text
    .replaceAll('await import(', 'await importModule(')
    // The script is read as Latin-1, so that V8 keeps one byte for each character.
    .replaceAll(/[\u0080-\uffff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
  // Comments and the start code of worker threads may have it.
  const remaining = /^(?!\s*\/?\*).*\bimport\((?!\$\{).*/m.exec(code);
  if (remaining !== null) throw new Error(`${entry}: a script can use import() only directly after await: ${remaining[0].trim()}`);
  const head = "(function (require, scriptUrl, importModule) { 'use strict'; const module = {}, exports = {};";
  writeFileSync(outfile, `${head}\n${code}\nreturn module.exports; })\n`);
}

/**
 * Joins the modules of one package into a file for each export, and chunks beside them. Node.js takes longer to find a small module than to
 * run it. Other packages stay outside, so that no class exists twice.
 */
async function bundleLibrary(directory) {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const entryPoints = Object.values(exports).map((files) => ({
    in: join(directory, files['@millrace/source']),
    out: files.default.replace(/^\.\/dist\/|\.js$/g, ''),
  }));
  for (const [name, file] of Object.entries(workers))
    if (file.startsWith(join(directory, 'src')) && !entryPoints.some((entry) => entry.in === file))
      entryPoints.push({ in: file, out: basename(name) });
  const outdir = join(directory, 'dist');
  for (const file of readdirSync(outdir, { recursive: true })) if (/\.js(\.map)?$/.test(file)) rmSync(join(outdir, file));
  await build({ ...common, entryPoints, outdir, packages: 'external' });
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  await (process.argv[2] === '--library' ? bundleLibrary(process.cwd()) : bundle(process.cwd(), process.argv[2]));
