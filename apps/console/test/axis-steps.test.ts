import { expect, test } from 'vitest';
import { valueSteps } from '../src/web/axis-steps.js';
import { bytes, rate, shortCount } from '../src/web/format.js';

test('an axis has no step that its labels cannot show', () => {
  expect(valueSteps(1.15, shortCount)[0]).toBe(1);
  expect(valueSteps(1.15, rate)[0]).toBe(0.1);
  expect(valueSteps(11, rate)[0]).toBe(1);
  expect(valueSteps(1, bytes, 'bytes')[0]).toBe(1);
  expect(valueSteps(1_200_000, shortCount)[0]).toBe(100_000);
});
