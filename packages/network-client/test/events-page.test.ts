import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { clientEventNames } from '../src/index.js';

/** The formatter aligns the columns of tables. */
const unaligned = (markdown: string): string => markdown.replace(/ +/g, ' ').replace(/-{3,}/g, '---');
const page = unaligned(readFileSync(new URL('../../../docs/reference/clients.md', import.meta.url), 'utf8'));

test('the clients reference has all events', () => {
  for (const name of clientEventNames) expect(page).toContain(`| \`${name}\` | \`millrace:${name}\` |`);
});
