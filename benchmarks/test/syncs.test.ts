import { expect, test } from 'vitest';
import { syncsNote } from '../src/macro/syncs.js';

test.each([
  [[false], /^0 without syncs\. [^\n]*$/],
  [[true, true], /^0 with syncs, 1 with syncs\. [^\n]*$/],
  [[true, false], /^0 with syncs, 1 without syncs\. .*\nWARNING/],
  [[false, null], /^0 without syncs, 1 with unknown syncs\. .*\nWARNING/],
])('names the guarantees %j, and warns unless they are equal', (all, expected) => {
  expect(syncsNote(all.map((syncs, index) => ({ name: String(index), syncs })))).toMatch(expected);
});
