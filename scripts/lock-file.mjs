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
  const selected = selection === null ? ['', ...links] : links.filter((path) => selection.workspaces.includes(packages[path].resolved));
  const tools = (selection?.tools ?? []).map((name) => `node_modules/${name}`);
  const namesOf = (entry) =>
    Object.keys({ ...entry.dependencies, ...entry.optionalDependencies, ...entry.peerDependencies, ...entry.devDependencies });
  const ofTools = reachable(packages, tools, namesOf);
  // npm follows the development dependencies too, and then omits only the packages that no workspace needs at run time.
  const isInstalled = (path) => selection?.isWithDev !== false || packages[path].dev !== true || ofTools.includes(path);
  return reachable(packages, [...selected, ...tools], namesOf).filter((path) => path.includes('node_modules/') && isInstalled(path));
}

/** The paths of the third-party packages that these workspaces load at run time on this platform. */
export function librariesOf(packages, workspaces) {
  const namesOf = (entry) => {
    const peers = Object.keys(entry.peerDependencies ?? {}).filter((name) => entry.peerDependenciesMeta?.[name]?.optional !== true);
    return [...Object.keys({ ...entry.dependencies, ...entry.optionalDependencies }), ...peers];
  };
  return reachable(packages, workspaces, namesOf).filter((path) => path.includes('node_modules/') && packages[path].link !== true);
}

function reachable(packages, first, namesOf) {
  const paths = new Set(first);
  // The set grows while it is read.
  for (const path of paths) {
    const entry = packages[path];
    if (entry.link === true) paths.add(entry.resolved);
    for (const name of namesOf(entry)) {
      const found = find(name, path, packages);
      if (found !== undefined && fitsPlatform(packages[found])) paths.add(found);
    }
  }
  return [...paths];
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
