import { readFileSync } from 'node:fs';
import { optionsMarkdown } from '@millrace/network-client';
import { ownOptions } from '@millrace/network-client/internal';
import { expect, test } from 'vitest';
import { consumerOptionTable } from '../src/consumer-options.js';
import { shareConsumerOptionTable, shareRunOptionTable } from '../src/index.js';
import { runOptionTable } from '../src/run/run-options.js';

/** The formatter aligns the columns of tables. */
const unaligned = (markdown: string): string => markdown.replace(/ +/g, ' ').replace(/-{3,}/g, '---');
const readme = unaligned(readFileSync(new URL('../README.md', import.meta.url), 'utf8'));

test('the README has the current tables of options', () => {
  expect(readme).toContain(unaligned(optionsMarkdown(ownOptions(consumerOptionTable))));
  expect(readme).toContain(unaligned(optionsMarkdown(runOptionTable, false)));
  expect(readme).toContain(unaligned(optionsMarkdown(ownOptions(shareConsumerOptionTable))));
  expect(readme).toContain(unaligned(optionsMarkdown(shareRunOptionTable, false)));
});
