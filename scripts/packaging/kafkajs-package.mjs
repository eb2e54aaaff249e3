/**
 * Gives `@millrace/kafkajs` the form of kafkajs: CommonJS without an `exports` map, with `index.js`, `types/` and `src/`. Jest then runs it
 * inside its sandbox, and tracers find the files that they hook. The code is one bundle without dependencies.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, posix, relative, sep } from 'node:path';
import { build } from 'esbuild';
import { specifierOf } from './module-edits.mjs';
import { root } from '../prepare.mjs';

/** The files in kafkajs's src/ that have a part of its public API, with their exports. */
const publicFiles = {
  errors: "Object.fromEntries(Object.entries(api).filter(([name]) => name.startsWith('KafkaJS')))",
  'consumer/assignerProtocol': 'api.AssignerProtocol',
  'consumer/assigners/index': 'api.PartitionAssigners',
  'loggers/index': '{ LEVELS: api.logLevel }',
  'producer/partitioners/index': 'api.Partitioners',
  'producer/partitioners/default/index': 'api.Partitioners.DefaultPartitioner',
  'producer/partitioners/legacy/index': 'api.Partitioners.LegacyPartitioner',
  'protocol/aclOperationTypes': 'api.AclOperationTypes',
  'protocol/aclPermissionTypes': 'api.AclPermissionTypes',
  'protocol/aclResourceTypes': 'api.AclResourceTypes',
  'protocol/configResourceTypes': 'api.ConfigResourceTypes',
  'protocol/configSource': 'api.ConfigSource',
  'protocol/message/compression/index': '{ Types: api.CompressionTypes, Codecs: api.CompressionCodecs }',
  'protocol/resourcePatternTypes': 'api.ResourcePatternTypes',
};

/** These libraries are as large as all other code, and only OAuth and key stores need them. So each is a file that is loaded on demand. */
const rareLibraries = ['node-forge', 'undici'];

/** Changes the copy in `directory` of the built package in `source`, and returns its manifest. */
export async function layOutAsKafkajs({ exports: _exports, dependencies: _dependencies, ...manifest }, source, directory) {
  const write = (path, text) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  };
  for (const name of ['src', 'dist', 'package.json']) rmSync(join(directory, name), { recursive: true });
  await cp(join(source, 'commonjs'), join(directory, 'src'), { recursive: true });
  await writeBundle(join(source, 'dist/bundle.js'), write);
  writeTypes(join(source, 'dist'), write);
  const head = (path) => `'use strict';\nconst { api } = require('${specifierOf(path, 'dist/bundle.js')}');\n`;
  for (const [name, value] of Object.entries(publicFiles)) write(`src/${name}.js`, `${head(`src/${name}.js`)}module.exports = ${value};\n`);
  // Node.js finds the names for `import` only in plain assignments.
  const assignments = Object.keys(createRequire(import.meta.url)(join(source, 'dist/api.js'))).map(
    (name) => `exports.${name} = ${name === 'Kafka' ? "require('./src/index.js')" : `api.${name}`};\n`,
  );
  write('index.js', `${head('index.js')}${assignments.join('')}Object.defineProperty(exports, 'default', { value: exports });\n`);
  return { ...manifest, type: 'commonjs', main: 'index.js', types: 'types/index.d.ts', files: ['index.js', 'dist', 'src', 'types'] };
}

async function writeBundle(entry, write) {
  const keepApart = ({ onResolve }) =>
    onResolve({ filter: new RegExp(`^(${rareLibraries.join('|')})(/index\\.js)?$`) }, ({ path, kind }) =>
      kind === 'entry-point' ? undefined : { path: `./${path.split('/')[0]}.js`, external: true },
    );
  const { outputFiles, metafile } = await build({
    entryPoints: { bundle: entry, ...Object.fromEntries(rareLibraries.map((name) => [name, name])) },
    outdir: 'dist',
    absWorkingDir: root,
    plugins: [{ name: 'rare-libraries', setup: keepApart }],
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    banner: { js: "'use strict';" },
    // Jest rejects `import()`. Only worker threads and native modules need a module's URL, and clients use neither.
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': '""' },
    minifySyntax: true,
    metafile: true,
    write: false,
    logLevel: 'warning',
    // The chunks of our bundled libraries import each other only to keep their order.
    logOverride: { 'ignored-bare-import': 'silent' },
  });
  // With `require`, the package would fail in a user's bundle that is an ES module.
  const withoutRequire = (call, name) => (name.startsWith('node:') || isBuiltin(name) ? `process.getBuiltinModule("${name}")` : call);
  for (const { path, text } of outputFiles) write(`dist/${basename(path)}`, text.replaceAll(/\brequire\("([^"]+)"\)/g, withoutRequire));
  const libraries = new Set(Object.keys(metafile.inputs).flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []));
  for (const library of libraries) {
    // Our own packages are among them if esbuild has not followed the links of the workspaces.
    if (library.includes('@millrace/')) continue;
    const licence = readdirSync(join(root, library)).find((file) => /^licen[cs]e/i.test(file));
    write(`dist/${posix.basename(library)}.LICENSE`, readFileSync(join(root, library, licence)));
  }
}

/** Copies the declarations that the entry needs, also those of our other packages. In this package, TypeScript reads them as CommonJS. */
function writeTypes(dist, write) {
  const placeOf = (file) => `types/${file.startsWith(dist) ? relative(dist, file) : relative(root, file)}`.replaceAll(sep, '/');
  const declarationOf = (file) => file.replace(/\.js$/, '.d.ts');
  const files = new Set([join(dist, 'index.js')]);
  // Grows while it is read.
  for (const file of files) {
    const redirect = (_, start, specifier) => {
      const target = specifier.startsWith('.') ? join(dirname(file), specifier) : createRequire(file).resolve(specifier);
      files.add(target);
      return `${start}'${specifierOf(placeOf(file), placeOf(target))}'`;
    };
    const text = readFileSync(declarationOf(file), 'utf8').replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
    write(
      declarationOf(placeOf(file)),
      text.replaceAll(/(^(?:import|export) .* from |\bimport\()['"]((?:\.|@millrace\/)[^'"]+)['"]/gm, redirect),
    );
  }
}
