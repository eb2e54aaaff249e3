import { expect, test } from 'vitest';
import { shellWord } from '../src/index.js';

test.each([
  ['orders', 'orders', 'orders'],
  ['--config=a.b', '--config=a.b', '--config=a.b'],
  ['', "''", '""'],
  ['a,b', 'a,b', '"a,b"'],
  ['@file', '@file', '"@file"'],
  ['--', '--', '"--"'],
  ['-Da.b', '-Da.b', '"-Da.b"'],
  ['C:\\data', "'C:\\data'", 'C:\\data'],
  ['C:\\my data', "'C:\\my data'", '"C:\\my data"'],
  ['C:\\my data\\', "'C:\\my data\\'", "'C:\\my data\\'"],
  ["it's & more", "'it'\\''s & more'", `"it's & more"`],
  ["$it's", "'$it'\\''s'", "'$it''s'"],
  ['100%', '100%', "'100%'"],
  ['{"a":1}', `'{"a":1}'`, `'{"a":1}'`],
])('%j is %s in sh, and %s on Windows', (text, inSh, onWindows) => {
  expect([shellWord(text, 'linux'), shellWord(text, 'win32')]).toEqual([inSh, onWindows]);
});
