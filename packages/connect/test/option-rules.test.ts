import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { defineSource } from '../src/connector.js';
import { enforceRules, unclassifiedOptions } from '../src/options/option-rules.js';
import { acceptConnector } from '../src/options/validate-connector.js';
import { Plugins } from '../src/plugins.js';

const source = defineSource({
  name: 'Orders',
  version: '1',
  options: { 'rows.min': { type: 'INT', default: 1, doc: '' }, 'rows.max': { type: 'INT', default: 9, doc: '' } },
  unsupported: [
    { names: ['mask.*.chars'], works: 'Masks columns.' },
    { names: ['mask.*', 'rows.*'], refused: 'Use a view.' },
    { names: ['quote'], refused: 'Names are quoted.', accepted: ['always'] },
    { names: ['threads'], noEffect: 'There is one thread.' },
  ],
  check(options) {
    if (options['rows.max'] === 0) throw new Error('no rows');
    return options['rows.min'] > options['rows.max'] ? [{ name: 'rows.min', message: 'rows.min is above rows.max' }] : [];
  },
  async *read() {},
});

function accept(config) {
  const warnings = [];
  const { logger } = nodePlatform({ log: { level: 'warn', write: (line) => void warnings.push(line) } });
  acceptConnector(new Plugins([source]), { name: 'orders', 'connector.class': 'Orders', ...config }, {}, logger);
  return warnings;
}

test('accepts listed options without a warning', () => {
  expect(accept({ 'rows.min': '2', 'mask.8.chars': 'a', quote: ' ALWAYS', threads: '4' })).toEqual([]);
});

test.each([
  [{ 'mask.chars': 'a' }, 'mask.chars is not supported. Use a view.'],
  [{ quote: 'never' }, "quote is not supported, except with the value 'always'. Names are quoted."],
  [{ 'rows.min': '10' }, 'rows.min is above rows.max'],
  [{ 'rows.max': '0' }, 'no rows'],
])('refuses %j in validation and at the start', (config, message) => {
  expect(() => accept(config)).toThrow(message);
  expect(() => enforceRules(source, config)).toThrow(message);
});

test('refuses a transformation that could not start', () => {
  const insert = { transforms: 'a', 'transforms.a.type': 'InsertField$Value' };
  expect(() => accept(insert)).toThrow('transforms.a: ');
  expect(() => accept({ ...insert, 'transforms.a.topic.field': 't', 'transforms.a.predicate': 'p' })).toThrow('predicates.p.type');
});

test('finds the options that no table has', () => {
  expect(unclassifiedOptions(source, ['rows.min', 'threads', 'mask.x', 'masks', 'toString'])).toEqual(['masks', 'toString']);
});
