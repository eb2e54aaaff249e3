import { parseSchema, schemaDifferences } from '@millrace/schema';
import { expect, test } from 'vitest';

test('a schema refers to at most 1,000 others', () => {
  const parse = (length: number) => {
    const references = Array.from({ length }, (_, index) => ({ name: `r${index}`, subject: `r${index}`, version: 1 }));
    return parseSchema('JSON', { schema: '{}', references, resolve: () => ({ schema: '{}', references: [] }) });
  };
  expect(() => parse(1000)).not.toThrow();
  expect(() => parse(1001)).toThrow('refers to more than 1000 schemas');
});

test('a comparison takes at most 200,000 steps', () => {
  const choice = (prefix: string) =>
    parseSchema('JSON', {
      schema: JSON.stringify({ oneOf: Array.from({ length: 600 }, (_, index) => ({ type: 'string', pattern: `${prefix}${index}` })) }),
    });
  expect(() => schemaDifferences(choice('a'), choice('b'))).toThrow('more than 200000 steps');
});
