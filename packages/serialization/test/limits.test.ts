import { expect, test } from 'vitest';
import { jsonProblem } from '../src/json-problem.js';

test('refuses JSON that is nested more than 2,000 deep', () => {
  const nested = (depth: number): unknown => JSON.parse(`${'['.repeat(depth)}1${']'.repeat(depth)}`);
  expect(jsonProblem(nested(2000))).toBeUndefined();
  expect(jsonProblem(nested(2002))?.detail).toContain('nested more than 2000 deep');
});
