import { decodeText } from '@millrace/text';
import { expect, test } from 'vitest';

const CLEAN = 'user=bob\npassword=grün\n';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(CLEAN)],
  ['a byte order mark', Buffer.from(`\uFEFF${CLEAN}`)],
  ['a byte order mark in each part', Buffer.from('\uFEFFuser=bob\n\uFEFFpassword=grün\n')],
  ['UTF-16 LE', utf16(`\uFEFF${CLEAN}`)],
  ['UTF-16 BE', utf16(`\uFEFF${CLEAN}`).swap16()],
  ['CR LF', Buffer.from(CLEAN.replaceAll('\n', '\r\n'))],
  ['CR', Buffer.from(CLEAN.replaceAll('\n', '\r'))],
  ['Ctrl-Z at the end', Buffer.from(`${CLEAN}\u001A`)],
])('reads a file with %s', (_, bytes) => {
  expect(decodeText(bytes, 'f')).toBe(CLEAN);
  expect(decodeText(bytes, 'f', 'properties')).toBe(CLEAN);
});

test('reads the lines of properties that are not UTF-8 as ISO-8859-1', () => {
  expect(decodeText(Buffer.from(`${CLEAN}a=\u0080`, 'latin1'), 'f', 'properties')).toBe(`${CLEAN}a=\u0080`);
  expect(decodeText(Buffer.concat([Buffer.from('# für\r\n', 'latin1'), Buffer.from(CLEAN)]), 'f', 'properties')).toBe(`# für\n${CLEAN}`);
});

test('keeps the line ends of a file that is one value', () => {
  expect(decodeText(Buffer.from('\uFEFFa\r\n'), 'f', 'verbatim')).toBe('a\r\n');
});

test.each([
  [Buffer.from(CLEAN.replaceAll('\n', '\r\n'), 'latin1'), 'f, line 2: a character is not valid UTF-8'],
  [Buffer.concat([utf16(`\uFEFF${CLEAN}`), Buffer.from('a')]), 'f, line 3: a character is not valid UTF-16LE'],
  [Buffer.concat([Buffer.from(CLEAN), utf16('a=b')]), 'f, line 3: expected text, but found a zero byte'],
  [Buffer.from('PK\u0003\u0004\u0014\0'), 'f, line 1: expected text'],
  [Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'f, line 1: expected text'],
])('names the file, the line and the cause (%#)', (bytes, message) => {
  expect(() => decodeText(bytes, 'f')).toThrow(message);
});

test.each(['text', 'properties', 'verbatim'] as const)('refuses UTF-16 without a byte order mark as %s', (kind) => {
  for (const text of [CLEAN, 'secret'])
    for (const bytes of [utf16(text), utf16(text).swap16()])
      expect(() => decodeText(bytes, 'f', kind)).toThrow(/^f, line \d: .* Save the file as UTF-8\.$/);
});

test('drops the byte order mark of properties whose first line is ISO-8859-1', () => {
  expect(decodeText(Buffer.concat([Buffer.from('\uFEFF'), Buffer.from('a=ü', 'latin1')]), 'f', 'properties')).toBe('a=ü');
});
