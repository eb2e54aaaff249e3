/** The character sets that every Java has. A character that a set lacks is written as `?`. */

export interface Charset {
  encode(text: string): Uint8Array;
  /** May change the bytes. */
  decode(bytes: Buffer): string;
}

const littleEndian: Charset = {
  encode: (text) => Buffer.from(text, 'utf16le'),
  decode: (bytes) => new TextDecoder('utf-16le', { ignoreBOM: true }).decode(bytes),
};

const bigEndian: Charset = {
  encode: (text) => Buffer.from(text, 'utf16le').swap16(),
  decode(bytes) {
    bytes.subarray(0, bytes.length & ~1).swap16();
    return littleEndian.decode(bytes);
  },
};

const charsets: ReadonlyMap<string, Charset> = new Map<string, Charset>([
  ['utf8', { encode: (text) => Buffer.from(text), decode: (bytes) => bytes.toString() }],
  ['utf16le', littleEndian],
  ['utf16be', bigEndian],
  [
    'utf16',
    {
      encode: (text) => bigEndian.encode(text === '' ? '' : `\ufeff${text}`),
      decode: (bytes) => (bytes[0] === 0xff && bytes[1] === 0xfe ? littleEndian : bigEndian).decode(bytes).replace(/^\ufeff/, ''),
    },
  ],
  [
    'iso88591',
    { encode: (text) => Buffer.from(text.replace(/[\u0100-\u{10ffff}]/gu, '?'), 'latin1'), decode: (bytes) => bytes.toString('latin1') },
  ],
  [
    'usascii',
    {
      encode: (text) => Buffer.from(text.replace(/\P{ASCII}/gu, '?')),
      decode: (bytes) => bytes.toString('latin1').replace(/\P{ASCII}/gu, '\ufffd'),
    },
  ],
]);

export function charsetOf(name: string): Charset | null {
  return charsets.get(name.toLowerCase().replace(/[-_]/g, '')) ?? null;
}
