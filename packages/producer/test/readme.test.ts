import { readFileSync } from 'node:fs';
import { optionsList, ownOptions } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { producerOptionTable } from '../src/internal.js';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

test('the README has the current list of options', () => {
  expect(readme).toContain(optionsList(ownOptions(producerOptionTable)));
});
