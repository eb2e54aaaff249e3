/** Turns the bytes of a user's file into text. */

/**
 * - `text`: UTF-8, or UTF-16 with a byte order mark. Every line ends with `\n`.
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
  const encoding = encodingOf(bytes);
  const allowsLatin1 = kind === 'properties' && encoding === 'utf-8';
  const text = strictly(bytes, encoding) ?? (allowsLatin1 ? withLatin1Lines(bytes) : null);
  if (text === null) {
    const damaged = new TextDecoder(encoding).decode(bytes);
    const line = lineAt(damaged, damaged.indexOf('\uFFFD'));
    throw new TextFileError(file, line, `a character is not valid ${encoding.toUpperCase()}. ${SAVE_AS_UTF8}`);
  }
  // UTF-16 without a byte order mark can be valid UTF-8, with a zero beside each letter.
  const zero = text.indexOf('\0');
  if (zero >= 0) throw new TextFileError(file, lineAt(text, zero), `expected text, but found a zero byte. ${SAVE_AS_UTF8}`);
  if (kind === 'verbatim') return text;
  // Files that were joined have a byte order mark at the start of each part, and `copy` of Windows appends Ctrl-Z.
  const clean = text.replace(/\r\n?/g, '\n').replace(/(^|\n)\uFEFF+/g, '$1');
  return clean.endsWith('\u001A') ? clean.slice(0, -1) : clean;
}

/** As in the Encoding Standard's "decode", only a byte order mark selects another encoding than UTF-8. `TextDecoder` leaves out that step. */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** The number of the line that contains `index`, from 1. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split(/\r\n|\r|\n/).length;
}

/** Each line is decided alone, so that one old comment does not change a password in UTF-8. */
function withLatin1Lines(bytes: Uint8Array): string {
  let text = '';
  let start = 0;
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== LF && bytes[at] !== CR && at < bytes.length - 1) continue;
    const line = bytes.subarray(start, at + 1);
    // The `latin1` of TextDecoder is Windows-1252, which differs from Java's.
    text += strictly(line, 'utf-8') ?? Array.from(line, (byte) => String.fromCharCode(byte)).join('');
    start = at + 1;
  }
  // These are the bytes of a byte order mark, if the first line is not UTF-8.
  return text.replace(/^\xEF\xBB\xBF/, '');
}

function strictly(bytes: Uint8Array, encoding: string): string | null {
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    return decoder.decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}
