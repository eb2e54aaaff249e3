import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { clientEventNames } from '../src/index.js';

/** The formatter aligns the columns of tables. */
const unaligned = (markdown: string): string => markdown.replace(/ +/g, ' ').replace(/-{3,}/g, '---');
const readme = unaligned(readFileSync(new URL('../README.md', import.meta.url), 'utf8'));

test('the README has all events', () => {
  for (const name of clientEventNames) expect(readme).toContain(`| \`${name}\` | \`millrace:${name}\` |`);
});
