import { readFileSync } from 'node:fs';
import { optionsList, ownOptions } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { consumerOptionTable } from '../src/consumer-options.js';
import { shareConsumerOptionTable, shareRunOptionTable } from '../src/internal.js';
import { runOptionTable } from '../src/run/run-options.js';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

test('the README has the current lists of options', () => {
  expect(readme).toContain(optionsList(ownOptions(consumerOptionTable)));
  expect(readme).toContain(optionsList(runOptionTable, false));
  expect(readme).toContain(optionsList(ownOptions(shareConsumerOptionTable)));
  expect(readme).toContain(optionsList(shareRunOptionTable, false));
});
