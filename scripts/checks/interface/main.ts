/**
 * `npm run interface`: records the public interface in tests/releases/interface. It refuses if something that is recorded there is gone.
 * With --check it changes nothing, and also fails if something new is not recorded.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exportedNames, type Package } from './exports.js';
import { flags, routes, settings } from './names.js';

const root = join(import.meta.dirname, '../../..');
const directory = join(root, 'tests/releases/interface');
const recorded = (file: string): string => (existsSync(join(directory, file)) ? readFileSync(join(directory, file), 'utf8') : '');

// The script is JavaScript without declarations.
const { publishedPackages } = (await import(new URL('../../packaging/published-packages.mjs', import.meta.url).href)) as {
  publishedPackages(): { path: string; manifest: Partial<Package> & { name: string } }[];
};
const packages = publishedPackages().flatMap(({ path, manifest: { name, exports } }): Package[] =>
  exports === undefined ? [] : [{ name, exports, directory: join(root, path) }],
);
const lists = new Map([
  ['names.txt', new Set(exportedNames(packages))],
  ['flags.txt', new Set(await flags())],
  ['settings.txt', new Set(await settings(packages))],
  ['routes.txt', new Set(routes())],
]);

const problems = [...lists].flatMap(([file, lines]) =>
  recorded(file)
    .split('\n')
    .flatMap((line) => (line === '' || lines.has(line) ? [] : [`${file}: ${line} is gone`])),
);
const texts = [...lists].map(([file, lines]) => [file, `${[...lines].toSorted().join('\n')}\n`] as const);
const outdated = texts.filter(([file, text]) => recorded(file) !== text);

if (problems.length > 0) {
  console.log(
    `${problems.map((problem) => `tests/releases/interface/${problem}`).join('\n')}\nPrograms that follow the docs may need these. See tests/releases/interface/README.md.`,
  );
  process.exitCode = 1;
} else if (process.argv.includes('--check')) {
  for (const [file] of outdated) console.log(`tests/releases/interface/${file} lacks what is new; run \`npm run interface\``);
  process.exitCode = outdated.length === 0 ? 0 : 1;
} else for (const [file, text] of outdated) writeFileSync(join(directory, file), text);
