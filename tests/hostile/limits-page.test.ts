import { expect, test } from 'vitest';
import { limitTests } from './limit-tests.js';
import { namedTests, rowsOfLimits, sourceOf } from './limits-page.js';

test('tests/hostile/limit-tests.ts has a line for each limit in docs/reference, and no other', () => {
  expect(limitTests.map(([row]) => row).toSorted()).toEqual(rowsOfLimits().toSorted());
});

test('the tests that it names exist', () => {
  const missing = namedTests.filter(({ file, title }) => ![`'${title}'`, `"${title}"`].some((quoted) => sourceOf(file).includes(quoted)));
  expect(missing.map(({ name }) => name)).toEqual([]);
});
