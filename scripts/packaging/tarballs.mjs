/** Packs the published packages. A tarball has more than its directory: the licence, the repository, and a README whose links work on npm. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { buildPackages } from '../build-packages.mjs';
import { lighten } from './light-packages.mjs';
import { replaceLinks } from './markdown-links.mjs';
import { root, timed } from '../prepare.mjs';
import { publishedPackages, withDependencies } from './published-packages.mjs';
import { publishedFiles, writeTarball } from './tar-file.mjs';

/**
 * Builds the packages with these names, or all, and packs them into `directory`. Returns `{ name, version, file }` of each, in the order of
 * `publishedPackages`. A tarball contains our packages that it needs. With `isThin` it names them by version, as a registry needs it.
 */
export async function pack(
  directory,
  { repository, isThin = false, isForRegistry = false, isNamedKafkajs = false, isBuilt = false, names = [] },
) {
  const all = publishedPackages();
  const packages = names.length === 0 ? all : withDependencies(names, all);
  mkdirSync(directory, { recursive: true });
  if (!isBuilt) await buildPackages(packages.map(({ manifest }) => manifest.name));
  const isWanted = ({ manifest }) => isThin || names.length === 0 || names.includes(manifest.name);
  const nameOf = ({ name }) => (isNamedKafkajs && name === '@millrace/kafkajs' ? 'kafkajs' : name);
  const tarballs = [];
  await timed('Packing', async () => {
    const staged = await publishedForms(packages, repository);
    const wanted = staged.filter(isWanted);
    // A CommonJS package is one bundle already.
    const isModule = ({ manifest }) => manifest.type === 'module';
    // It loads a parser, which may be installed only now.
    if (!isThin) (await import('./self-contained.mjs')).makeSelfContained(staged.filter(isModule), wanted.filter(isModule));
    // Only with this mark does create-millrace-connector let a new project ask a registry for our names.
    if (isForRegistry) for (const { manifest } of wanted) manifest.isOnRegistry = true;
    for (const { manifest, files } of wanted) {
      const [name, version] = [nameOf(manifest), manifest.version];
      const file = join(directory, `${name.replace('@', '').replace('/', '-')}-${version}.tgz`);
      await writeTarball(file, { ...manifest, name }, files);
      tarballs.push({ name, version, file });
    }
  });
  return tarballs;
}

/** Returns `{ manifest, files, isBundle, isLight }` of each of these built packages, as its thin tarball has them. */
export async function publishedForms(packages, repository) {
  const light = withDependencies(['@millrace/client'], publishedPackages()).map(({ path }) => path);
  // It loads bundlers, which may be installed only now.
  const { planChunks, writeChunks } = await import('./client-chunks.mjs');
  const plan = await planChunks();
  const scratch = mkdtempSync(join(tmpdir(), 'millrace-pack-'));
  try {
    const forms = [];
    for (const one of packages) {
      const directory = join(scratch, one.path);
      const { manifest: whole, isBundle } = await stage(one, directory, repository);
      const isLight = light.includes(one.path);
      if (isLight) await writeChunks(one.manifest, join(root, one.path), directory, plan);
      const manifest = isLight ? await lighten(whole, directory) : whole;
      forms.push({ manifest, isBundle, isLight, files: publishedFiles(directory, manifest) });
    }
    return forms;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function stage({ path, manifest }, directory, repository) {
  const source = join(root, path);
  const isBundle = manifest.exports === undefined && manifest.scripts.build.includes('bundle.mjs');
  // The type check of a program leaves modules beside its bundle, which nothing runs.
  const bundled = ['chunks', 'pages', `${basename(path)}.js`, `${basename(path)}.js.map`];
  const isUnused = (file) => isBundle && dirname(file) === join(source, 'dist') && !bundled.includes(basename(file));
  const filter = (file) =>
    file !== join(source, 'node_modules') &&
    file !== join(source, 'test') &&
    !file.endsWith('.tsbuildinfo') &&
    !isUnused(file) &&
    !isOrphan(source, file);
  cpSync(source, directory, { recursive: true, filter });
  cpSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
  if (repository !== null) writeFileSync(join(directory, 'README.md'), publishedReadme(path, repository));
  const published = publishedManifest(manifest, path, repository);
  if (manifest.name === '@millrace/kafkajs')
    return { manifest: await (await import('./kafkajs-package.mjs')).layOutAsKafkajs(published, source, directory) };
  const commonJs = addCommonJs(manifest, directory);
  if (manifest.name === '@millrace/nestjs') await keepInSandbox(join(directory, 'dist'));
  return { isBundle, manifest: { ...published, ...commonJs } };
}

/** The compiler leaves its output behind when a source file is deleted, so a clone that built an earlier release has modules whose imports fail. */
export function isOrphan(source, file) {
  const [, stem] = /^dist[/\\](.*?)\.(?:js|d\.ts)(?:\.map)?$/.exec(relative(source, file)) ?? [];
  if (stem === undefined || !existsSync(join(source, 'dist', `${stem}.d.ts`))) return false;
  return !['ts', 'tsx'].some((extension) => existsSync(join(source, 'src', `${stem}.${extension}`)));
}

function publishedReadme(path, repository) {
  return replaceLinks(`${path}/README.md`, readFileSync(join(root, path, 'README.md'), 'utf8'), (link) =>
    link.isImage
      ? `![${link.label}](${repository}/raw/main/${link.path})`
      : `[${link.label}](${repository}/blob/main/${link.path}${link.anchor})`,
  );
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

/**
 * Outside of Jest's sandbox, the transport would get another copy of NestJS than the application, and none of its metadata. So Jest gets a
 * CommonJS bundle of it, and only `millrace.js`, which imports our other packages, loads outside.
 */
async function keepInSandbox(dist) {
  // It may be installed only now.
  const { build } = await import('esbuild');
  const outside = { path: './millrace.cjs', external: true };
  await build({
    entryPoints: [join(dist, 'index.js')],
    absWorkingDir: dist,
    outfile: join(dist, 'sandbox.cjs'),
    bundle: true,
    packages: 'external',
    format: 'cjs',
    platform: 'node',
    plugins: [{ name: 'outside', setup: ({ onResolve }) => onResolve({ filter: /^\.\/millrace\.js$/ }, () => outside) }],
  });
  writeFileSync(join(dist, 'millrace.cjs'), commonJsEntry('./millrace.js'));
  writeFileSync(
    join(dist, 'index.cjs'),
    "'use strict';\ntry {\n  module.exports = require('./index.js');\n} catch {\n  module.exports = require('./sandbox.cjs');\n}\n",
  );
}

function commonJsEntry(file) {
  return `'use strict';
try {
  module.exports = require('${file}');
} catch {
  // Jest replaces require by one that cannot load ES modules. That of Node.js can, and throws any other error again.
  const { Module } = require('node:module');
  module.exports = { __esModule: true, ...new Module(__filename).require(require.resolve('${file}')) };
  // The errors of that module have the Error of Node.js as their class. The code under test must still recognize them with instanceof.
  const OuterError = require('node:vm').runInThisContext('Error');
  if (Error !== OuterError && !Object.hasOwn(Error, Symbol.hasInstance)) {
    Object.defineProperty(Error, Symbol.hasInstance, {
      configurable: true,
      value(value) {
        return Function.prototype[Symbol.hasInstance].call(this, value) || (this === Error && value instanceof OuterError);
      },
    });
  }
}
`;
}
