/** Records with everything that text and JSON tend to change. */
import fc from 'fast-check';

export interface Content {
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: readonly { key: string; value: Uint8Array | null }[];
}

export const longs = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n);
export const doubles = fc.oneof(fc.double(), fc.constantFrom(Number.NaN, Infinity, -Infinity, -0, 0.1));
export const decimals = fc.stringMatching(/^-?(0|[1-9]\d{0,25})\.\d{1,25}0(e-?\d)?$/);
export const texts = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('', 'null', 'a\nb', 'a\r\n', '\t', '\uFEFFa', 'NaN'));

const json = fc.tuple(longs, decimals).map(([id, total]) => `{ "id": ${id},\n "1": ${total} }`);
const bytes = fc.option(
  fc.oneof(
    fc.uint8Array(),
    fc.oneof(texts, json, fc.constant('{"base64":"AA=="}')).map((text) => Uint8Array.from(Buffer.from(text))),
  ),
);

export const anyRecords: fc.Arbitrary<Content> = fc.record({
  key: bytes,
  value: bytes,
  headers: fc.array(fc.record({ key: fc.oneof(texts, fc.constant('twice')), value: bytes }), { maxLength: 3 }),
});

/** In a form that `toEqual` compares whatever the class of the bytes is. */
export function contentOf({ key, value, headers }: Content) {
  const hex = (part: Uint8Array | null) => (part === null ? null : Buffer.from(part).toString('hex'));
  return { key: hex(key), value: hex(value), headers: headers.map((header) => [header.key, hex(header.value)]) };
}
