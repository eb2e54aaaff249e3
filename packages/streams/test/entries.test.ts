import { expect, test } from 'vitest';
import { MemoryEntries } from '../src/state/entries.js';

const entry = (text: string) => ({ bytes: Buffer.from(text), timestamp: text.length });

test.each([0, 8, 33, 160, 161, 5_000])('a value of %i bytes does not keep the response that it is a part of', (length) => {
  const response = Buffer.from(Array.from({ length: 20_000 }, (_, index) => 255 - (index % 256)));
  const entries = new MemoryEntries();
  entries.set('a', { bytes: response.subarray(0, length), timestamp: 1 });
  expect(entries.get('a')).toEqual({ bytes: response.subarray(0, length), timestamp: 1 });
  expect(entries.get('a')!.bytes.buffer === response.buffer).toBe(false);
});

test('a change shows neither in a scan that has begun nor in an entry that was read', () => {
  const entries = new MemoryEntries();
  for (const key of ['a', 'b']) entries.set(key, entry('first'));
  const read = entries.get('b');
  entries.set('b', entry('second'));
  const scan = entries.scan(undefined, undefined);
  scan.next();
  entries.set('b', entry('the third'));
  expect([read, [...scan], entries.get('b')]).toEqual([entry('first'), [['b', entry('second')]], entry('the third')]);
});

test('the key that was used last can be deleted and set again', () => {
  const entries = new MemoryEntries();
  entries.set('a', entry('1'));
  for (const remove of [() => entries.set('a', null), () => entries.deleteBefore('b')]) {
    remove();
    expect(entries.get('a')).toBeUndefined();
    entries.set('a', entry('2'));
    expect(entries.list('a', 'b')).toEqual([['a', entry('2')]]);
  }
});

test('keys stay readable when earlier ones are deleted', () => {
  const entries = new MemoryEntries();
  for (const key of ['a', 'b', 'c']) entries.set(key, entry(key));
  entries.deleteBefore('b');
  entries.set('c', entry('changed'));
  expect(['a', 'b', 'c'].map((key) => entries.get(key))).toEqual([undefined, entry('b'), entry('changed')]);
});
