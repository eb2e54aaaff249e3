import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect } from 'vitest';
import { matcherOf } from '../src/capture/filters.js';

knownBug('a pattern with the inline flag for case matches only that case', 'to deeply equal', () => {
  const matches = matcherOf('table.include.list', '(?-i)_.+To.+');
  expect(['_PostToTag', '_history'].filter(matches)).toEqual(['_PostToTag']);
});
