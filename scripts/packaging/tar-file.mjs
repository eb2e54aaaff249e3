/**
 * Writes a package's tarball. `npm pack` takes seconds for each self-contained package, and would need all its copies on
 * disk. Order, times and modes are fixed, so the same code gives the same bytes, and the checksum in a user's lock file stays valid.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';

/** The time that npm gives to every file. */
const MODIFIED = new Date(499_162_500_000);

/** Returns the bytes of each file that the manifest publishes, by its path. An entry of `files` is a name in the directory, or `!` and a pattern. */
export function publishedFiles(directory, { files }) {
  const names = [...files, 'LICENSE', 'README.md'];
  const excluded = files
    .filter((name) => name.startsWith('!'))
    .map((name) => new RegExp(`^${name.slice(1).replaceAll('.', '\\.').replaceAll('*', '[^/]*')}$`));
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(directory, join(parentPath, name)).replaceAll(sep, '/'))
    .filter((path) => names.some((name) => `${path}/`.startsWith(`${name}/`)) && !excluded.some((pattern) => pattern.test(path)));
  return new Map(paths.toSorted().map((path) => [path, readFileSync(join(directory, path))]));
}

/** `files` has the bytes or the text of each path. */
export async function writeTarball(target, manifest, files) {
  // It may be installed only now.
  const archive = (await import('tar-stream')).pack();
  for (const [path, contents] of [['package.json', `${JSON.stringify(manifest, null, 2)}\n`], ...files])
    archive.entry({ name: `package/${path}`, mode: path.startsWith('bin/') ? 0o755 : 0o644, mtime: MODIFIED }, Buffer.from(contents));
  archive.finalize();
  writeFileSync(target, gzipSync(await buffer(archive)));
}
