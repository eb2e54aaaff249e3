import { expect, test } from 'vitest';
import { limitTests } from './limit-tests.js';
import { namedTests, rowsOf, sourceOf } from './limits-page.js';

test('tests/hostile/limit-tests.ts has a line for each row of docs/reference/limits.md, and no other', () => {
  expect(limitTests.map(([row]) => row).toSorted()).toEqual(rowsOf(sourceOf('docs/reference/limits.md')).toSorted());
});

test('the tests that it names exist', () => {
  const missing = namedTests.filter(({ file, title }) => ![`'${title}'`, `"${title}"`].some((quoted) => sourceOf(file).includes(quoted)));
  expect(missing.map(({ name }) => name)).toEqual([]);
});
