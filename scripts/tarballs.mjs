/** Packs the published packages. A tarball has more than its directory: the licence, the repository, and a README whose links work on npm. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { lighten } from './light-packages.mjs';
import { replaceLinks } from './markdown-links.mjs';
import { root } from './prepare.mjs';

/** Returns `{ path, manifest }` of each package that is not private, after those that it depends on. */
export function publishedPackages() {
  const all = ['packages', 'connectors', 'apps']
    .flatMap((group) => readdirSync(join(root, group)).map((name) => `${group}/${name}`))
    // Git leaves what was built in the directory of a package that another branch has.
    .filter((path) => existsSync(join(root, path, 'package.json')))
    .map((path) => ({ path, manifest: JSON.parse(readFileSync(join(root, path, 'package.json'), 'utf8')) }));
  const ordered = new Set();
  const add = (one) => {
    if (ordered.has(one)) return;
    for (const needed of all.filter(({ manifest }) => manifest.name in (one.manifest.dependencies ?? {}))) {
      if (needed.manifest.private === true) throw new Error(`${one.manifest.name} depends on ${needed.manifest.name}, which is private`);
      add(needed);
    }
    ordered.add(one);
  };
  all.filter(({ manifest }) => manifest.private !== true).forEach(add);
  return [...ordered];
}

/**
 * Builds all packages and packs them into `directory`. Returns `{ name, version, file }` of each, in the order of `publishedPackages`.
 * With `isLinked`, an archive names the other archives as its dependencies, so that no registry is asked for our names.
 */
export async function pack(directory, { repository, isLinked }) {
  const packages = publishedPackages();
  mkdirSync(directory, { recursive: true });
  execFileSync('npm', ['run', '-s', 'build'], { cwd: root, stdio: 'inherit' });
  const archives = packages.map(({ manifest: { name, version } }) => ({
    name,
    version,
    file: join(directory, `${name.replace('@', '').replace('/', '-')}-${version}.tgz`),
  }));
  const light = withDependencies('@millrace/client', packages);
  const staged = mkdtempSync(join(tmpdir(), 'millrace-pack-'));
  try {
    for (const one of packages)
      await stage(one, join(staged, one.path), { repository, isLight: light.has(one.manifest.name), links: isLinked ? archives : [] });
    const paths = packages.map(({ path }) => `./${path}`);
    execFileSync('npm', ['pack', '--silent', '--pack-destination', directory, ...paths], { cwd: staged, stdio: 'inherit' });
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
  return archives;
}

function withDependencies(name, packages) {
  const names = new Set([name]);
  // In this order, each package comes after all that depend on it.
  for (const { manifest } of packages.toReversed())
    if (names.has(manifest.name)) for (const needed of Object.keys(manifest.dependencies ?? {})) names.add(needed);
  return names;
}

/** The paths are absolute, because pnpm resolves a relative one from the user's project. */
function linkArchives({ dependencies = {} }, archives) {
  const own = archives.filter(({ name }) => name in dependencies);
  if (own.length === 0) return {};
  return {
    dependencies: { ...dependencies, ...Object.fromEntries(own.map(({ name, file }) => [name, `file:${file}`])) },
    // With this, npm also takes archives that were moved, if they are installed together.
    acceptDependencies: Object.fromEntries(own.map(({ name, version }) => [name, version])),
  };
}

async function stage({ path, manifest }, target, { repository, isLight, links }) {
  const source = join(root, path);
  const filter = (file) => file !== join(source, 'node_modules') && file !== join(source, 'test') && !file.endsWith('.tsbuildinfo');
  cpSync(source, target, { recursive: true, filter });
  cpSync(join(root, 'LICENSE'), join(target, 'LICENSE'));
  const whole = { ...publishedManifest(manifest, path, repository), ...addCommonJs(manifest, target) };
  const published = isLight ? await lighten(whole, target) : whole;
  writeFileSync(join(target, 'package.json'), `${JSON.stringify({ ...published, ...linkArchives(published, links) }, null, 2)}\n`);
  if (repository === null) return;
  const readme = replaceLinks(`${path}/README.md`, readFileSync(join(source, 'README.md'), 'utf8'), (link) =>
    link.isImage
      ? `![${link.label}](${repository}/raw/main/${link.path})`
      : `[${link.label}](${repository}/blob/main/${link.path}${link.anchor})`,
  );
  writeFileSync(join(target, 'README.md'), readme);
}

function publishedManifest({ scripts: _scripts, devDependencies: _devDependencies, ...manifest }, path, repository) {
  const types = manifest.exports?.['.']?.types;
  return {
    ...manifest,
    keywords: [...new Set(['kafka', 'millrace', ...(manifest.keywords ?? [])])],
    // The source maps of a library and its condition `@millrace/source` point into src.
    ...(types !== undefined && { types, files: [...manifest.files, 'src'] }),
    ...(repository !== null && {
      repository: { type: 'git', url: `git+${repository}.git`, directory: path },
      homepage: `${repository}/tree/main/${path}#readme`,
      bugs: `${repository}/issues`,
    }),
    publishConfig: { access: 'public' },
  };
}

/** Writes an entry for `require` next to each export of a library. Returns the parts of the manifest that lead CommonJS projects to them. */
function addCommonJs({ name, exports = {} }, target) {
  const entries = Object.entries(exports).filter(([, { types }]) => types !== undefined);
  if (entries.length === 0) return {};
  // With `"module": "commonjs"`, TypeScript 5 ignores `exports`.
  const typesOfSubpaths = entries.filter(([subpath]) => subpath !== '.').map(([subpath, { types }]) => [subpath.slice(2), [types]]);
  const typesVersions = typesOfSubpaths.length === 0 ? undefined : { '*': Object.fromEntries(typesOfSubpaths) };
  // Connect recognizes dates and maps with `instanceof`, so it must run inside the sandbox of Jest.
  if (name.startsWith('@millrace/connect')) return { typesVersions };
  const changed = entries
    .filter(([subpath]) => !subpath.includes('*'))
    .map(([subpath, { types, default: file, ...conditions }]) => {
      const required = { types: file.replace(/\.js$/, '.d.cts'), default: file.replace(/\.js$/, '.cjs') };
      writeFileSync(join(target, required.types), `export * from './${basename(file)}';\n`);
      writeFileSync(join(target, required.default), commonJsEntry(`./${basename(file)}`));
      return [subpath, { ...conditions, node: { require: required, types, default: file }, types, default: file }];
    });
  return { typesVersions, exports: { ...exports, ...Object.fromEntries(changed) } };
}

function commonJsEntry(file) {
  return `'use strict';
try {
  module.exports = require('${file}');
} catch {
  // Jest replaces require by one that cannot load ES modules. That of Node.js can, and throws any other error again.
  const { Module } = require('node:module');
  module.exports = { __esModule: true, ...new Module(__filename).require(require.resolve('${file}')) };
}
`;
}
