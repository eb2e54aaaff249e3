/** The lines of standard input. It is a stream and may hold binary records, so it cannot be decoded as a whole like a file. */
import { isUtf8 } from 'node:buffer';
import { encodingOf, TextFileError } from '@millrace/text/decode-text';

/** Bytes only if they are not UTF-8. */
export type Line = string | Uint8Array;

/** Far more than a broker accepts in a record. Without it, input without line ends would fill the memory. */
const MAX_LINE_BYTES = 256 * 1024 * 1024;
/** Longer lines are collected outside of the heap, which can be smaller than a line. */
const MAX_HEAP_BYTES = 1024 * 1024;
const INPUT = 'standard input';

/** `\n`, `\r` and `\r\n` end a line; the last line may lack its end. */
export async function* linesOf(input: AsyncIterable<Uint8Array>): AsyncGenerator<Line> {
  const open = new OpenLine();
  let number = 1;
  let endedByReturn = false;
  for await (const chunk of withoutMark(input, () => number)) {
    let text = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1');
    if (text === '') continue;
    // The previous chunk ended between \r and \n.
    if (endedByReturn && text.startsWith('\n')) text = text.slice(1);
    endedByReturn = text.endsWith('\r');
    const parts = text.split(/\r\n|\r|\n/);
    for (const [index, part] of parts.entries()) {
      open.add(part);
      if (open.length > MAX_LINE_BYTES) throw new TextFileError(INPUT, number, `the line is longer than ${MAX_LINE_BYTES} bytes`);
      if (index === parts.length - 1) break;
      yield open.take();
      number++;
    }
  }
  if (open.length > 0) yield open.take();
}

class OpenLine {
  length = 0;
  readonly #start: Buffer[] = [];
  /** Has one character per byte. */
  #rest = '';

  add(bytes: string): void {
    this.length += bytes.length;
    this.#rest += bytes;
    if (this.#rest.length > MAX_HEAP_BYTES) this.#moveRest();
  }

  take(): Line {
    if (this.#start.length > 0) this.#moveRest();
    const bytes = this.#start.length > 0 ? Buffer.concat(this.#start.splice(0)).toString('latin1') : this.#rest;
    this.length = 0;
    this.#rest = '';
    return lineOf(bytes);
  }

  #moveRest(): void {
    this.#start.push(Buffer.from(this.#rest, 'latin1'));
    this.#rest = '';
  }
}

/** `bytes` has one character per byte. */
export function lineOf(bytes: string): Line {
  if (!/[\u0080-\u00FF]/.test(bytes)) return bytes;
  const buffer = Buffer.from(bytes, 'latin1');
  return isUtf8(buffer) ? buffer.toString() : buffer;
}

/** Drops a byte order mark at the start. After one of UTF-16, it converts the input to UTF-8. */
async function* withoutMark(input: AsyncIterable<Uint8Array>, line: () => number): AsyncGenerator<Uint8Array> {
  let start: Buffer | null = Buffer.alloc(0);
  let wide: InstanceType<typeof TextDecoder> | null = null;
  const converted = (bytes: Uint8Array, stream: boolean): Uint8Array => {
    try {
      return wide === null ? bytes : Buffer.from(wide.decode(bytes, { stream }));
    } catch {
      throw new TextFileError(INPUT, line(), 'the input starts as UTF-16, but from here on it is not valid UTF-16. Save it as UTF-8.');
    }
  };
  for await (let chunk of input) {
    if (start !== null) {
      start = Buffer.concat([start, chunk]);
      const hex = start.toString('hex', 0, 3);
      if (['', 'ef', 'efbb', 'ff', 'fe'].includes(hex)) continue;
      if (encodingOf(start) !== 'utf-8') wide = new TextDecoder(encodingOf(start), { fatal: true });
      chunk = hex === 'efbbbf' ? start.subarray(3) : start;
      start = null;
    }
    yield converted(chunk, true);
  }
  yield converted(start ?? Buffer.alloc(0), false);
}
