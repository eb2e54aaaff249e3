import { readFileSync } from 'node:fs';
import { optionsMarkdown } from '@millrace/network-client';
import { ownOptions } from '@millrace/network-client/internal';
import { expect, test } from 'vitest';
import { adminOptionTable } from '../src/index.js';

/** The formatter aligns the columns of tables. */
const unaligned = (markdown: string): string => markdown.replace(/ +/g, ' ').replace(/-{3,}/g, '---');
const readme = unaligned(readFileSync(new URL('../README.md', import.meta.url), 'utf8'));

test('the README has the current table of options', () => {
  expect(readme).toContain(unaligned(optionsMarkdown(ownOptions(adminOptionTable))));
});
