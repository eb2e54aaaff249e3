/**
 * Makes tarballs that need no other tarball. Each gets a copy of our packages that it depends on, in `dist/node_modules`, and imports them by
 * relative paths. No package manager learns their names: Yarn would ask its registry even for `bundleDependencies`. The directory's name lets
 * TypeScript treat the copies of one version as one package, without which classes with private members would not be assignable.
 */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { findBindings, findImports, findReexports, shareExports, specifierOf, specifiersOf } from './module-edits.mjs';
import { withDependencies } from './published-packages.mjs';

const COPIES = 'dist/node_modules';
/** A relative path cannot choose by the condition `browser`, so it leads to this module, which can. */
const CONDITIONAL_ENTRY = 'dist/conditional-entry.js';

/** `staged` has `{ manifest, files, isBundle, isLight }` of each package, after its dependencies. Changes those that are `wanted`. */
export function makeSelfContained(staged, wanted) {
  if (wanted.length === 0) return;
  const packages = new Map();
  for (const one of staged) packages.set(one.manifest.name, prepare(one, packages));
  for (const one of wanted) {
    const own = packages.get(one.manifest.name);
    const all = [...packages.values()];
    const closure = withDependencies([own.manifest.name], all);
    const imported = [...own.modules.values()].flatMap(({ imports }) => imports.map(({ name }) => name));
    const copied = (own.isBundle ? withDependencies(imported, all) : closure).filter((other) => other !== own);
    const placeOf = (name) => (name === own.manifest.name ? '.' : `${COPIES}/${name}`);
    one.files = new Map([
      ...own.files,
      ...[...own.modules].map(([file, module]) => [file, redirected(module, file, placeOf, packages)]),
      ...copied.flatMap((other) => (other.copy ??= copyOf(other, packages))),
    ]);
    if (own.isLight) one.files = withoutUnusedCopies(one.files);
    one.manifest = {
      ...own.manifest,
      dependencies: thirdParty(closure, 'dependencies'),
      optionalDependencies: thirdParty(closure, 'optionalDependencies'),
      // Worker threads and `require` of ES modules need real files, which Yarn's Plug'n'Play would keep in a zip file.
      preferUnplugged: true,
    };
  }
}

function prepare({ manifest: original, files, isBundle, isLight }, packages) {
  const manifest = JSON.parse(JSON.stringify(original, (key, value) => (key === '@millrace/source' ? undefined : value)));
  if (manifest.exports?.['.']?.browser !== undefined) {
    const { browser, default: otherwise } = manifest.exports['.'];
    manifest.imports = { ...manifest.imports, '#entry': { browser, default: otherwise } };
    files.set(CONDITIONAL_ENTRY, "export * from '#entry';\n");
  }
  const sources = [...files.keys()]
    .filter((file) => /^dist\/(?!vendor\/|pages\/).*\.(js|d\.ts)$/.test(file))
    .map((file) => [file, String(files.get(file))]);
  // Two commits can have the same version, and only equal code may be shared.
  const dependencies = Object.entries(manifest.dependencies ?? {}).map(([name, version]) => packages.get(name)?.build ?? version);
  const build = createHash('sha256')
    .update(JSON.stringify([sources, dependencies]))
    .digest('base64url')
    .slice(0, 12);
  const modules = sources.map(([file, source]) => {
    const isChunked = isLight && file.endsWith('.js');
    const linked = isChunked ? linkedToChunks(source, file, packages) : source;
    const code = manifest.exports !== undefined && file.endsWith('.js') ? shareExports(linked, `${build}/${file}`) : linked;
    return [file, { code, imports: findImports(code, file), reexports: isChunked ? findReexports(linked, file) : null }];
  });
  return { manifest, isBundle, isLight, files, build, modules: new Map(modules) };
}

/**
 * Imports each value of another package from the file that defines it. An entry of that package would be one more file to load, and would load
 * all else that it exports. Lines move, so this suits only packages without source maps.
 */
function linkedToChunks(code, file, packages) {
  return findBindings(code, file).reduceRight((text, { isExport, specifier, names, start, end }) => {
    if (!specifier.startsWith('@millrace/')) return text;
    const clauses = new Map();
    for (const [local, imported] of names) {
      const [origin, name] = originOf(specifier, imported, packages);
      clauses.set(origin, [...(clauses.get(origin) ?? []), name === local ? name : `${name} as ${local}`]);
    }
    const statements = [...clauses].map(([origin, list]) => `${isExport ? 'export' : 'import'} { ${list.join(', ')} } from '${origin}';`);
    return text.slice(0, start) + statements.join('\n') + text.slice(end);
  }, code);
}

/** Follows the re-exports of a value. Returns the specifier of the file that defines it, and its name there. */
function originOf(specifier, name, packages) {
  const [, owner, rest] = /^(@millrace\/[^/]+)(.*)$/.exec(specifier);
  const { manifest, modules } = packages.get(owner);
  const file = posix.normalize(exportedFile(manifest, `.${rest}`, false));
  const found = modules.get(file).reexports.get(name);
  if (found === undefined || !/^(\.|@millrace\/)/.test(found.specifier)) return [`${owner}/${file}`, name];
  const next = found.specifier.startsWith('.') ? posix.join(owner, posix.dirname(file), found.specifier) : found.specifier;
  return originOf(next, found.name, packages);
}

/**
 * Leaves out the modules and declarations of the copies that no import leads to, such as the messages that only brokers send. A module that
 * stays has all that it can load, so it also serves the other tarballs of a project.
 */
function withoutUnusedCopies(files) {
  const used = new Set([...files.keys()].filter((file) => !file.startsWith(COPIES) || !/\.c?[jt]s$/.test(file)));
  // The set grows while it is read.
  for (const file of used) {
    if (!/\.(js|d\.ts)$/.test(file)) continue;
    for (const target of specifiersOf(String(files.get(file)), file).flatMap((specifier) => targetsOf(specifier, file, files)))
      used.add(file.endsWith('.d.ts') ? target.replace(/\.js$/, '.d.ts') : target);
  }
  return new Map([...files].filter(([file]) => used.has(file)));
}

/** The files of the copies that an import may lead to. A specifier with `#` has one for each condition. */
function targetsOf(specifier, importer, files) {
  if (specifier.startsWith('.')) return [posix.join(posix.dirname(importer), specifier)];
  if (!specifier.startsWith('#') || !importer.startsWith(COPIES)) return [];
  const directory = importer.slice(0, importer.lastIndexOf('/dist/'));
  const pathsOf = (target) => (typeof target === 'string' ? [posix.join(directory, target)] : Object.values(target).flatMap(pathsOf));
  return pathsOf(JSON.parse(files.get(`${directory}/package.json`)).imports[specifier]);
}

/** The files of a package as other tarballs contain it, without sources and source maps. */
function copyOf({ manifest, files, modules }, packages) {
  const { name, version, license, type, sideEffects, types, typesVersions, exports, imports } = manifest;
  const codeOf = (file) =>
    redirected(modules.get(file), `${name}/${file}`, (other) => other, packages).replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
  return [['package.json', JSON.stringify({ name, version, license, type, sideEffects, types, typesVersions, exports, imports })], ...files]
    .filter(([file]) => !/^(src\/|README|LICENSE)|\.map$/.test(file))
    .map(([file, contents]) => [`${COPIES}/${name}/${file}`, modules.has(file) ? codeOf(file) : contents]);
}

/** The code of the module at `path`, with relative paths for our packages. `placeOf` gives the directory of each. */
function redirected({ code, imports }, path, placeOf, packages) {
  return imports.reduceRight((text, { name, subpath, start, end }) => {
    if (!packages.has(name)) throw new Error(`${path} imports ${name}, which is not a dependency of its package`);
    const file = exportedFile(packages.get(name).manifest, subpath, path.endsWith('.d.ts'));
    return `${text.slice(0, start)}'${specifierOf(path, posix.join(placeOf(name), file))}'${text.slice(end)}`;
  }, code);
}

function exportedFile({ name, exports }, subpath, isDeclaration) {
  // Only `linkedToChunks` names a file.
  if (subpath.startsWith('./dist/')) return subpath;
  const key = subpath in exports ? subpath : Object.keys(exports).find((one) => one.endsWith('*') && subpath.startsWith(one.slice(0, -1)));
  if (key === undefined) throw new Error(`${name} does not export ${subpath}`);
  const entry = exports[key];
  if (typeof entry === 'string') return entry;
  if (entry.browser !== undefined && key !== '.')
    throw new Error(`${name}: only the export "." may have the condition browser, not ${key}`);
  if (entry.browser !== undefined && !isDeclaration) return CONDITIONAL_ENTRY;
  return (isDeclaration ? entry.types.replace(/\.d\.ts$/, '.js') : entry.default).replace('*', subpath.slice(key.length - 1));
}

/** The copies have no dependencies of their own, so the tarball names the libraries of all of them. */
function thirdParty(packages, field) {
  const versions = {};
  for (const { manifest } of packages)
    for (const [name, version] of Object.entries(manifest[field] ?? {}))
      if (!name.startsWith('@millrace/') && (versions[name] ??= version) !== version)
        throw new Error(`${manifest.name} needs ${name} ${version}, but another of our packages needs ${versions[name]}`);
  return versions;
}
