/** Starts a program of the root package: in an installation from a git URL (see ../git-package.mjs), or in a clone. */
import { existsSync } from 'node:fs';

export async function launch(program, packageName) {
  const places = [`../../apps/${program}/dist/`, `../../dist/node_modules/${packageName}/dist/`];
  const place = places.map((path) => new URL(path, import.meta.url)).find((url) => existsSync(url));
  if (place === undefined) {
    console.error(
      `${program} is not built. In a clone, run \`npm run build\`. An installation from a git URL must be allowed to run scripts.`,
    );
    process.exit(1);
  }
  await import(new URL(`../bin/${program}.js`, place).href);
}
