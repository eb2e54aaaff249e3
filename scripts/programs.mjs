/** Builds the programs of apps/ on demand, without type checks and without the development tools. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buildPackages } from './build-packages.mjs';
import { installPackages, installToRun, root, timed } from './prepare.mjs';

/** Installs what the program needs, and bundles it if its sources have changed. */
export async function buildProgram(name, title = name) {
  // It is not a bundle, and the projects that it creates need the declarations of Connect.
  if (name === 'create-millrace-connector') return buildPackages([name]);
  const app = join(root, 'apps', name);
  // The SQLite driver of Connect is a development dependency, because its package contains a copy.
  if (name === 'millrace-connect') await installPackages();
  else await installToRun([`apps/${name}`]);
  if (!isOutdated(join(app, `dist/${name}.js`))) return;
  // Loads esbuild, which is installed only now.
  const [{ bundle }, { bundlePages }] = await Promise.all([import('./bundle.mjs'), import('./bundle-pages.mjs')]);
  await timed(`Building ${title}`, async () => {
    // The program last: its time says whether all of this is up to date.
    if (name === 'millrace') await bundlePages(join(app, 'dist/pages'));
    await bundle(app);
  });
}

/** Whether any source file or the lock file is newer than the bundle. */
function isOutdated(launcher) {
  if (!existsSync(launcher)) return true;
  const builtMs = statSync(launcher).mtimeMs;
  const isNewer = (path) => statSync(path).mtimeMs > builtMs;
  const sources = ['packages', 'connectors', 'apps']
    .flatMap((group) => readdirSync(join(root, group)).map((name) => join(root, group, name, 'src')))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory, { recursive: true }).map((name) => join(directory, name)));
  return [join(root, 'package-lock.json'), join(root, 'scripts/bundle.mjs'), join(root, 'scripts/bundle-pages.mjs'), ...sources].some(
    isNewer,
  );
}
