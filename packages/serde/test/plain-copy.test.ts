import fc from 'fast-check';
import { expect, test } from 'vitest';
import { plainCopy } from '../src/json/plain-copy.js';

test('is what a reader parses from the JSON, or undefined', () => {
  const anything = fc.anything({ withDate: true, withMap: true, withBigInt: true, withSparseArray: true, withBoxedValues: true });
  const property = fc.property(anything, (value) => {
    const copy = plainCopy(value);
    if (copy !== undefined) expect(copy).toStrictEqual(JSON.parse(JSON.stringify(value)));
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test('shares no object with the value, and leaves out undefined members', () => {
  const value = { lines: [{ price: 1.5, note: null, gift: undefined }] };
  const copy = plainCopy(value) as typeof value;
  expect(copy).toStrictEqual({ lines: [{ price: 1.5, note: null }] });
  expect(copy.lines[0]).not.toBe(value.lines[0]);
});

test('leaves everything that JSON may change to the real text', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle, cycle);
  const parts = [
    -0,
    Number.NaN,
    2 ** 53,
    1n,
    new Date(0),
    new Map(),
    [undefined],
    { toJSON: () => 1 },
    JSON.parse('{"__proto__":1}'),
    cycle,
  ];
  expect(parts.map((part) => plainCopy({ part }))).toEqual(parts.map(() => undefined));
});
