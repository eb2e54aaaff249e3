/** The check that `npm run generate` applies to the comment of each public option. */
import { expect, test } from 'vitest';
// @boundaries-ignore The scripts are not a package.
import { problemOf } from '../../scripts/options/tooltips.js';

const row = { type: 'number', default: 500 };

test.each([
  ['', '500 ms', 'expected a comment that gives its meaning'],
  ['The wait.', null, 'expected "Default: …" or "Required" in its comment'],
  ['The wait.', '500', 'expected the unit in its comment, milliseconds'],
  ['The wait.', '5000 ms', 'its comment says "Default: 5000 ms", but its table has 500'],
  ['The wait.', 'automatic, up to 5000 ms', 'its comment says "Default: automatic, up to 5000 ms", but its table has 500'],
  ['The wait, in milliseconds.', 'none', 'its comment says "Default: none", but its table has 500'],
  ['The wait.', '500 ms (half a second)', null],
  ['The wait.', 'automatic, up to 500 ms', null],
])('judges the meaning "%s" with the default %s', (meaning, stated, problem) => {
  expect(problemOf({ name: 'waitMs', meaning, stated, page: null }, row)).toBe(problem);
});
