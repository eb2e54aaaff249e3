/** Starts a program of the root package: in an installation from a git URL (see ../git-package.mjs), or in a clone, which builds it if needed. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export async function launch(program, packageName) {
  const places = [`../../apps/${program}/`, `../../dist/node_modules/${packageName}/`];
  const place = places.map((path) => new URL(path, import.meta.url)).find((url) => existsSync(url));
  if (place === undefined) {
    console.error(
      `${program} is not built. An installation from a git URL must be allowed to run scripts: add the URL to allowScripts in package.json, and install again.`,
    );
    process.exit(1);
  }
  if (!existsSync(new URL(program === 'create-millrace-connector' ? 'dist/main.js' : `dist/${program}.js`, place))) {
    const build = [fileURLToPath(new URL('../run.cjs', import.meta.url)), 'build-program', program];
    // Standard input and output belong to the program.
    if (spawnSync(process.execPath, build, { stdio: ['ignore', 2, 2] }).status !== 0) process.exit(1);
  }
  await import(new URL(`bin/${program}.js`, place).href);
}
