import { basename, join } from 'node:path';
import { buildSync } from 'esbuild';

/** The library that reads keystores is CommonJS, and requires modules of Node.js. */
const banner = { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" };

/** Compiles a script of this directory with our clients. tsx would name each closure at run time, which the published packages do not. */
export function compiled(script: string, directory: string): string {
  const outfile = join(directory, `${basename(script)}.mjs`);
  const entryPoints = [join(import.meta.dirname, `${script}.ts`)];
  buildSync({
    entryPoints,
    outfile,
    banner,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    conditions: ['@millrace/source'],
  });
  return outfile;
}
