/**
 * Bundles an app: one file to start from, named as the app, and a chunk for each part that is loaded on first use, so that
 * a start reads only what it needs. As a program it bundles the app of the current directory, into dist or into its argument.
 */
import { rmSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const workers = {
  'chunks/batch-worker': fileURLToPath(new URL('../packages/storage/src/batch-worker.ts', import.meta.url)),
  'chunks/tls-worker': fileURLToPath(new URL('../packages/broker/src/node/tls-worker.ts', import.meta.url)),
};

export function bundle(app, outdir = `${app}/dist`) {
  return bundleProgram({ [basename(app)]: `${app}/src/main.ts` }, outdir);
}

export async function bundleProgram(entryPoints, outdir) {
  rmSync(`${outdir}/chunks`, { recursive: true, force: true });
  await build({
    // Worker threads look for their script beside the chunks.
    entryPoints: { ...entryPoints, ...workers },
    outdir,
    chunkNames: 'chunks/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    conditions: ['@millrace/source'],
    // Native modules, modules that are loaded by name at run time, and modules that serve files of their own.
    external: [
      'fs-native-extensions',
      '@millrace/connect-sqlite/driver',
      '@photostructure/sqlite',
      'pino',
      'fastify',
      '@fastify/swagger',
      '@fastify/swagger-ui',
      'prom-client',
    ],
    banner: { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" },
    // Puts constants where they are used. A bundle has them as variables, which the compiler of V8 must read each time.
    minifySyntax: true,
    sourcemap: 'linked',
    logLevel: 'warning',
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundle(process.cwd(), process.argv[2]);
