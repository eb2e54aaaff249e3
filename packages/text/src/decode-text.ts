/** Turns the bytes of a user's file into text, whichever editor or system saved it. */

/**
 * - `text`: UTF-8 or UTF-16. Every line ends with `\n`.
 * - `properties`: the same, but a line that is not UTF-8 is ISO-8859-1, which is how Java reads `.properties`. Also for PEM files.
 * - `verbatim`: like `text`, but line ends stay, because the whole content is one value, such as a password.
 */
export type TextKind = 'text' | 'properties' | 'verbatim';

export class TextFileError extends Error {
  readonly file: string;
  /** From 1. */
  readonly line: number;

  constructor(file: string, line: number, cause: string) {
    super(`${file}, line ${line}: ${cause}`);
    this.name = 'TextFileError';
    this.file = file;
    this.line = line;
  }
}

const CR = 0x0d;
const LF = 0x0a;
const SAVE_AS_UTF8 = 'Save the file as UTF-8.';

/** `file` is the name for errors, which never quote the content. @throws TextFileError */
export function decodeText(bytes: Uint8Array, file: string, kind: TextKind = 'text'): string {
  if (startsWith(bytes, 0x50, 0x4b, 3, 4) || startsWith(bytes, 0xd0, 0xcf, 0x11, 0xe0))
    throw new TextFileError(file, 1, 'expected text, but this is a workbook, a document or an archive. Save it as plain text or CSV.');
  if (startsWith(bytes, 0xff, 0xfe, 0, 0) || startsWith(bytes, 0, 0, 0xfe, 0xff))
    throw new TextFileError(file, 1, `the encoding is UTF-32. ${SAVE_AS_UTF8}`);
  const wide = utf16Of(bytes);
  const text = wide === null ? fromUtf8(bytes, file, kind === 'properties') : fromUtf16(bytes, wide, file);
  if (kind === 'verbatim') return text.replace(/^\uFEFF/, '');
  // Files that were joined have a byte order mark at the start of each part.
  const clean = text.replace(/\r\n?/g, '\n').replace(/(^|\n)\uFEFF+/g, '$1');
  const zero = clean.indexOf('\0');
  if (zero >= 0) throw new TextFileError(file, lineAt(clean, zero), `expected text, but found a zero byte. ${SAVE_AS_UTF8}`);
  // `copy` of Windows appends Ctrl-Z.
  return clean.endsWith('\u001A') ? clean.slice(0, -1) : clean;
}

/** The number of the line that contains `index`, from 1. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split(/\r\n|\r|\n/).length;
}

function startsWith(bytes: Uint8Array, ...start: number[]): boolean {
  return start.every((byte, index) => bytes[index] === byte);
}

/** Without a byte order mark, the first character shows the encoding: it is ASCII in all formats that we read. */
function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (startsWith(bytes, 0xff, 0xfe)) return 'utf-16le';
  if (startsWith(bytes, 0xfe, 0xff)) return 'utf-16be';
  if (bytes.length < 2 || bytes.length % 2 === 1 || (bytes[0] === 0) === (bytes[1] === 0)) return null;
  return bytes[1] === 0 ? 'utf-16le' : 'utf-16be';
}

function fromUtf16(bytes: Uint8Array, encoding: string, file: string): string {
  const text = strictly(bytes, encoding);
  if (text !== null) return text;
  const damaged = new TextDecoder(encoding).decode(bytes);
  const line = lineAt(damaged, damaged.indexOf('\uFFFD'));
  throw new TextFileError(file, line, `the file starts as UTF-16, but this line is not valid UTF-16. ${SAVE_AS_UTF8}`);
}

function fromUtf8(bytes: Uint8Array, file: string, allowsLatin1: boolean): string {
  const whole = strictly(bytes, 'utf-8');
  if (whole !== null) return whole;
  // Each line is decided alone, so that one old comment does not change a password in UTF-8.
  let text = '';
  let start = startsWith(bytes, 0xef, 0xbb, 0xbf) ? 3 : 0;
  for (let at = start; at < bytes.length; at++) {
    if (bytes[at] !== LF && bytes[at] !== CR && at < bytes.length - 1) continue;
    const line = bytes.subarray(start, at + 1);
    const decoded = strictly(line, 'utf-8');
    if (decoded === null && !allowsLatin1)
      throw new TextFileError(file, lineAt(text, text.length), `a character is not valid UTF-8. ${SAVE_AS_UTF8}`);
    // The `latin1` of TextDecoder is Windows-1252, which differs from Java's.
    text += decoded ?? Array.from(line, (byte) => String.fromCharCode(byte)).join('');
    start = at + 1;
  }
  return text;
}

function strictly(bytes: Uint8Array, encoding: string): string | null {
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}
