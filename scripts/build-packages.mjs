/** Compiles some packages without installing or building what only the others need. */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packagesOf } from './lock-file.mjs';
import { installToBuild, npm, root, timed } from './prepare.mjs';

/** Compiles the workspaces with these names and all that they need. */
export async function buildPackages(names) {
  const workspaces = workspacesToBuild(names);
  await installToBuild(workspaces);
  // Without --only, turbo would also build what the tests of these packages need.
  const turbo = ['turbo', 'run', 'build', '--only', '--output-logs=errors-only', ...workspaces.map((path) => `--filter=./${path}`)];
  await timed('Building the packages', () => npm(['exec', '--no', '--', ...turbo]));
}

/** The paths of these workspaces, of their dependencies, and of those whose types they import. */
export function workspacesToBuild(names) {
  const packages = packagesOf(join(root, 'package-lock.json'));
  const pathOf = (name) => packages[`node_modules/${name}`];
  const paths = new Set(names.map((name) => pathOf(name).resolved));
  // The set grows while it is read.
  for (const path of paths) {
    const dependencies = Object.keys(packages[path].dependencies ?? {}).map(pathOf);
    for (const one of dependencies) if (one?.link === true) paths.add(one.resolved);
    for (const referenced of referencesOf(`${path}/tsconfig.json`)) paths.add(referenced);
  }
  return [...paths];
}

function referencesOf(tsconfig) {
  // The benchmarks run from their sources.
  if (!existsSync(join(root, tsconfig))) return [];
  const { references = [] } = JSON.parse(readFileSync(join(root, tsconfig), 'utf8'));
  const paths = references.map(({ path }) => posix.join(posix.dirname(tsconfig), path));
  return paths.flatMap((path) => (path.endsWith('.json') ? referencesOf(path) : path));
}
