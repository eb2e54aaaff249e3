/**
 * Most tests run the sources, so they cannot see a mistake of the compiler. TypeScript 7 gives some classes an alias such as `_a`, and then
 * also renames the properties inside the class that have the name of the class.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');

/** The names of the keys, methods and fields that look like an alias. */
const aliasProperties = (code) => Object.keys(transformSync(code, { mangleProps: /^_[a-z]$/, mangleCache: {} }).mangleCache);

test('tells a renamed property from a use of the alias', () => {
  expect(aliasProperties('class A { #m() { return { _a: 1 }; } }')).toEqual(['_a']);
  expect(aliasProperties('class A { #m(x) { return x ? _a : new _a(); } }')).toEqual([]);
});

test('the compiler has renamed no property', () => {
  const packages = ['packages', 'connectors', 'apps'].flatMap((group) => readdirSync(join(root, group)).map((name) => join(group, name)));
  // Only the compiler writes a declaration beside its output. The bundles are minified, and come from the sources.
  const files = packages
    .filter((name) => existsSync(join(root, name, 'dist')))
    .flatMap((name) => readdirSync(join(root, name, 'dist'), { recursive: true }).map((file) => join(name, 'dist', file)))
    .filter((file) => file.endsWith('.js') && existsSync(join(root, file.replace(/js$/, 'd.ts'))));
  expect(files).toContain(join('connectors', 'connect-s3', 'dist', 'bucket.js'));
  const renamed = files.filter((file) => {
    const code = readFileSync(join(root, file), 'utf8');
    return /\b_[a-z]\b/.test(code) && aliasProperties(code).length > 0;
  });
  expect(renamed).toEqual([]);
});
