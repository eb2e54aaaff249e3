import fc from 'fast-check';
import { expect, test } from 'vitest';
import { settingLines, settingsOf } from '../src/setting-lines.js';

test('settings come back from their lines unchanged', () => {
  const text = fc.string({ unit: fc.constantFrom('a', '=', '"', '\\', ' ', '\n', '\r', '\u2028', 'ü') });
  fc.assert(
    fc.property(fc.dictionary(text, text, { noNullPrototype: true }), (settings) => {
      expect(settingsOf(settingLines(Object.entries(settings)).replaceAll('\r', '\n'))).toEqual({ settings, wrong: null });
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('names a line that is not a setting', () => {
  expect(settingsOf(' a = b=c \n\nrest')).toEqual({ settings: { a: 'b=c' }, wrong: 'rest' });
});
