import { expect, test } from 'vitest';
import { utf8Bytes, utf8Text } from '../src/wire/utf8.js';

test.each([0, 1, 87_379, 87_380, 87_382, 300_000])('writes and reads %i characters after a prefix', (length) => {
  const texts = ['a', '東', '\ufffd'].map((character) => character.repeat(length));
  const written = texts.map((text) => utf8Bytes(text, 5));
  expect(written.map((bytes, index) => bytes.subarray(5).equals(Buffer.from(texts[index])))).toEqual([true, true, true]);
  expect(written.map((bytes) => utf8Text(new Uint8Array(bytes), 5))).toEqual(texts);
});

test('drops one byte order mark', () => {
  expect(utf8Text(Buffer.from('x\ufeff\ufeff1'), 1)).toBe('\ufeff1');
});

test.each(['ff', 'c328', 'e69d', 'eda080', 'c0af', 'f4908080'])('rejects the bytes %s', (hex) => {
  expect(() => utf8Text(Buffer.from(`22${hex}22`, 'hex'), 0)).toThrow('not valid');
});
