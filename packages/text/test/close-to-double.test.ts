import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isCloseToDouble } from '../src/close-to-double.js';
import { compareNumberTexts, digitsOf } from '../src/number-text.js';

const digits = fc.array(fc.constantFrom(...Array.from('000123456789999')), { minLength: 14, maxLength: 19 }).map((all) => all.join(''));
const decimals = fc
  .tuple(fc.constantFrom('', '-'), fc.nat(8), digits, fc.integer({ min: 1, max: 17 }))
  .map(([sign, zeros, rest, point]) => {
    const all = '0'.repeat(zeros) + rest;
    return `${sign}${all.slice(0, Math.min(point, all.length - 1))}.${all.slice(Math.min(point, all.length - 1))}`;
  });

test('accepts only what printing the nearest double gives again', () => {
  const results = new Set<boolean>();
  const property = fc.property(decimals, (text) => {
    const isClose = isCloseToDouble(text);
    results.add(isClose);
    return !isClose || compareNumberTexts(Number(text).toPrecision(Math.max(1, digitsOf(text).digits.length)), text) === 0;
  });
  fc.assert(property, { seed: 1, numRuns: 5_000 });
  expect(results.size).toBe(2);
});

test.each(['0.30000000000000004', '-73.98566412345679', '0.10000000000000001', '0.000012345678901234568', '0.0'])('accepts %s', (text) => {
  expect(isCloseToDouble(text)).toBe(true);
});

test.each(['0.30000000000000002', '9007199254740993.0', '9007199254740992', '1.5e3', '0.100000000000000001'])('rejects %s', (text) => {
  expect(isCloseToDouble(text)).toBe(false);
});
