import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { sendWhatFits, type LetterParts } from '../src/send-what-fits.js';

const letter = {
  key: new Uint8Array(100),
  value: new Uint8Array(1_000),
  headers: [{ key: 'own', value: new Uint8Array(100) }],
  prefix: 'e.',
  origin: { offset: 7 },
  reason: { message: 'x'.repeat(1_000) },
};

async function written(maxBytes: number, needsValue = false) {
  let found: LetterParts | undefined;
  const send = async (parts: LetterParts): Promise<void> => {
    const bytes = [parts.key, parts.value, ...parts.headers.map(({ value }) => value)].reduce((sum, one) => sum + one!.length, 0);
    if (bytes > maxBytes) throw new KafkaError(ErrorCode.MESSAGE_TOO_LARGE);
    found = parts;
  };
  const omitted = await sendWhatFits(letter, send, needsValue);
  return [omitted, found?.key!.length, found?.value!.length, found?.headers.map(({ key }) => key).join(' ')];
}

test.each([
  [2_201, ['', 100, 1_000, 'own e.offset e.message']],
  [2_200, ['long error messages', 100, 1_000, 'own e.offset e.message']],
  [1_201, ['the error', 100, 1_000, 'own e.offset']],
  [1_200, ['the error and the origin', 100, 1_000, 'own']],
  [1_199, ['value', 100, 0, 'own e.offset e.message e.omitted']],
  [300, ['key, value, headers', 0, 0, 'e.offset e.message e.omitted']],
])('writes as much as fits into %i bytes', async (maxBytes, expected) => {
  expect(await written(maxBytes)).toEqual(expected);
});

test('writes no part of a record that is needed whole', async () => {
  expect(await written(1_199, true)).toEqual([null, undefined, undefined, undefined]);
});

test('passes on other errors at once, and the last one if nothing fits', async () => {
  let calls = 0;
  await expect(sendWhatFits(letter, () => Promise.reject(new Error(`call ${++calls}`)))).rejects.toThrow('call 1');
  await expect(written(1)).rejects.toMatchObject({ code: ErrorCode.MESSAGE_TOO_LARGE });
});
