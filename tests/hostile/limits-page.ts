/** The limits in docs/reference, and the tests that `limit-tests.ts` names for them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { byForm } from '../settings/seeds.js';
import { limitTests } from './limit-tests.js';

export const repository: string = join(import.meta.dirname, '../..');

/** Empty if the file does not exist. */
export const sourceOf = (file: string): string => (existsSync(join(repository, file)) ? readFileSync(join(repository, file), 'utf8') : '');

const pagesOfParts = {
  Broker: 'cluster',
  Patterns: 'patterns',
  'Schema registry': 'schema-registry',
  Connect: 'connectors',
  Console: 'console',
  Tools: 'tools',
  Clients: 'clients',
  Streams: 'streams',
  Serializers: 'schema-values',
};

/** The rows of each table with the column "when exceeded", as their part and their first cell: `Broker: request size`. */
export function rowsOfLimits(): string[] {
  return Object.entries(pagesOfParts).flatMap(([part, page]) => {
    const tables = sourceOf(`docs/reference/${page}.md`).matchAll(/\| when exceeded +\|\n.*\n((?:\|.*\n)+)/g);
    const rows = Array.from(tables, ([, body]) => body).join('');
    return Array.from(rows.matchAll(/^\|(.*?)\|/gm), ([, cell]) => `${part}: ${cell!.trim()}`);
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
