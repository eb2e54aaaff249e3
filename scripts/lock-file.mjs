/** Reads from a lock file which packages npm installs for some or all workspaces. */
import { existsSync, readFileSync } from 'node:fs';

/** The packages of a lock file by their path; none if there is no file. */
export function packagesOf(lockFile) {
  return existsSync(lockFile) ? JSON.parse(readFileSync(lockFile, 'utf8')).packages : {};
}

/**
 * The paths in node_modules that npm fills on this platform, links to workspaces included. `selection` is null for everything, or
 * `{ workspaces, tools, isWithDev }`: paths of workspaces, names of further packages, and whether to add what the workspaces need for development.
 */
export function selectedPackages(packages, selection) {
  const links = Object.keys(packages).filter((path) => packages[path].link === true);
  const tools = (selection?.tools ?? []).map((name) => `node_modules/${name}`);
  const paths = new Set(
    selection === null ? ['', ...links] : links.filter((path) => selection.workspaces.includes(packages[path].resolved)),
  );
  for (const tool of tools) paths.add(tool);
  // The set grows while it is read.
  for (const path of paths) {
    const entry = packages[path];
    if (entry.link === true) paths.add(entry.resolved);
    const names = Object.keys({
      ...entry.dependencies,
      ...entry.optionalDependencies,
      ...entry.peerDependencies,
      ...entry.devDependencies,
    });
    for (const name of names) {
      const found = find(name, path, packages);
      if (found === undefined || !fitsPlatform(packages[found])) continue;
      const isOmitted = selection?.isWithDev === false && packages[found].dev === true && !path.includes('node_modules/');
      if (!isOmitted) paths.add(found);
    }
  }
  return [...paths].filter((path) => path.includes('node_modules/'));
}

/** Looks for a dependency as Node.js does: in the node_modules of the directory itself, then of those above. */
function find(name, from, packages) {
  for (let directory = from; ; directory = directory.replace(/(^|\/)[^/]*$/, '')) {
    const path = `${directory}/node_modules/${name}`.replace(/^\//, '');
    if (path in packages) return path;
    if (directory === '') return undefined;
  }
}

function fitsPlatform({ os = [process.platform], cpu = [process.arch], libc }) {
  return os.includes(process.platform) && cpu.includes(process.arch) && (libc === undefined || libc.includes(libcName()));
}

function libcName() {
  return existsSync('/etc/alpine-release') ? 'musl' : 'glibc';
}
