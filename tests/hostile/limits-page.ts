/** The rows of docs/reference/limits.md, and the tests that `limit-tests.ts` names for them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { byForm } from '../settings/seeds.js';
import { limitTests } from './limit-tests.js';

export const repository: string = join(import.meta.dirname, '../..');

/** Empty if the file does not exist. */
export const sourceOf = (file: string): string => (existsSync(join(repository, file)) ? readFileSync(join(repository, file), 'utf8') : '');

/** Each as the heading of its program and its first cell: `Gateway: connections`. */
export function rowsOf(page: string): string[] {
  return page.split(/^## /m).flatMap((section) => {
    const cells = Array.from(section.matchAll(/^\|(.*?)\|/gm), ([, cell]) => cell!.trim());
    return cells.filter((cell) => !/^(what|-+)$/.test(cell)).map((cell) => `${section.split('\n', 1)[0]}: ${cell}`);
  });
}

/** The pattern matches the title with any values for the placeholders of `test.each`. */
export const namedTests = [...new Set(limitTests.flatMap(([, ...tests]) => tests))].map((name) => {
  const [file, title] = name.split(/ > (.*)/) as [string, string];
  const pattern = new RegExp(`${title.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll(/%[sij#]/g, '.*')}$`);
  return { name, file, title, pattern };
});

const setsItsHeap = (file: string): boolean => /^import .*\/small-heap\.js';$/m.test(sourceOf(file));

/** A `.heap.ts` file runs nowhere else. The full form adds the tests that also run with the usual heap. */
export const testsToRepeat = namedTests.filter(
  ({ file }) => file.endsWith('.heap.ts') || byForm({ short: false, full: !setsItsHeap(file) }),
);
