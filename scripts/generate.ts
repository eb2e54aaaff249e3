/**
 * `npm run generate`: writes every file that is generated from definitions, tables or code. With --check it changes nothing,
 * names the files that differ and ends with 1.
 *
 * A package says what it generates in `scripts/generated.ts`: a function `generatedFiles` that returns a map from absolute
 * paths to texts, or to null for a file that must go.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { optionsPage } from './options/options-page.js';

const root = join(import.meta.dirname, '..');
const isCheck = process.argv.includes('--check');
let changed = 0;

for (const group of ['packages', 'connectors', 'apps']) {
  for (const name of readdirSync(join(root, group)).toSorted()) {
    const script = join(root, group, name, 'scripts/generated.ts');
    if (!existsSync(script)) continue;
    const { generatedFiles } = (await import(pathToFileURL(script).href)) as { generatedFiles: () => Map<string, string | null> };
    for (const [path, text] of generatedFiles()) update(path, text);
  }
}
// This page describes the options of many packages, so none of them owns it.
update(join(root, 'docs/reference/client-options.md'), optionsPage());
if (changed === 0) console.log('All generated files are up to date.');
if (isCheck && changed > 0) process.exitCode = 1;

function update(path: string, text: string | null): void {
  const current = existsSync(path) ? readFileSync(path, 'utf8') : null;
  if (current === text) return;
  changed++;
  console.log(`${relative(root, path)}${isCheck ? ' is not up to date' : ''}`);
  if (isCheck) return;
  mkdirSync(dirname(path), { recursive: true });
  if (text === null) rmSync(path);
  else writeFileSync(path, text);
}
