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
  expect(readme).toContain(optionsList(shareRunOptionTable, false));
});

test('the README names each option of a share consumer, and describes it there or for a consumer', () => {
  const section = readme.slice(readme.indexOf('### Options of a share consumer'), readme.indexOf('\n## Options\n'));
  const options = ownOptions(shareConsumerOptionTable);
  for (const name of Object.keys(options)) expect(section).toMatch(new RegExp(`\`${name}\\b`));
  for (const line of optionsList(options).split('\n')) expect(readme).toContain(`${line}\n`);
});
