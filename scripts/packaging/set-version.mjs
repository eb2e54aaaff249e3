/** Writes a new version into every file that has it: the manifests, the reported version, the Helm chart and the commands in the docs. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Libraries and tracers check the version of the package that they find under the name `kafkajs`, so this one stays at 2.x. */
const KAFKAJS = '@millrace/kafkajs';

/** Moves the repository in `root` from the version `from` to `to`. The lock file is left to npm. */
export function setVersion(root, from, to) {
  const tracked = (...patterns) =>
    execFileSync('git', ['ls-files', '-z', '--', ...patterns], { cwd: root, encoding: 'utf8' })
      .split('\0')
      .filter((path) => path !== '');
  const read = (path) => readFileSync(join(root, path), 'utf8');
  const write = (path, text) => writeFileSync(join(root, path), text);

  const { workspaces } = JSON.parse(read('package.json'));
  const paths = tracked(...workspaces.map((pattern) => `:(glob)${pattern}/package.json`));
  const manifests = new Map(paths.map((path) => [path, JSON.parse(read(path))]));
  const versions = new Map([...manifests.values()].map(({ name, version }) => [name, name === KAFKAJS ? nextPatch(version) : to]));
  for (const [path, manifest] of manifests) {
    manifest.version = versions.get(manifest.name);
    for (const field of ['dependencies', 'devDependencies', 'peerDependencies', 'optionalDependencies'])
      for (const name of Object.keys(manifest[field] ?? {})) if (versions.has(name)) manifest[field][name] = versions.get(name);
    write(path, `${JSON.stringify(manifest, null, 2)}\n`);
  }

  for (const path of ['packages/config/src/version.ts', 'deploy/helm/millrace/Chart.yaml']) write(path, read(path).replaceAll(from, to));
  // The upgrade steps name earlier versions on purpose.
  for (const page of tracked('*.md', ':!docs/upgrading.md', ':!CHANGELOG.md')) {
    const text = read(page)
      .replaceAll(`/releases/download/v${from}/`, `/releases/download/v${to}/`)
      .replaceAll(`-${from}.tgz`, `-${to}.tgz`)
      .replaceAll(/(?<=millrace-kafkajs-)[\d.]+(?=\.tgz)/g, versions.get(KAFKAJS));
    write(page, text);
  }
}

function nextPatch(version) {
  return version.replace(/\d+$/, (patch) => Number(patch) + 1);
}
