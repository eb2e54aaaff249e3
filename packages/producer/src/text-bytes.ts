/** Encodes texts into reused memory until they are in a batch: new memory for each takes longer than all else that `send` does. */
import { textWriter } from '@millrace/network-client';
import type { RecordHeader } from '@millrace/protocol';
import { headerEntries, type Data, type RecordHeaders } from './producer-record.js';

const utf8 = new TextEncoder();
/** Up to this length, a loop is faster than a call of the encoder. */
const MAX_SHORT_LENGTH = 24;
/** A new view costs as much as encoding a text, so one is kept for each length below this. */
const MAX_KEPT_VIEW_BYTES = 1024;

type Encode = (data: Data | undefined) => Uint8Array | null;

let encodedTexts = 0;

/** While this number stays the same, all bytes that were returned are valid. */
export function encodingCount(): number {
  return encodedTexts;
}

export const keyBytes: Encode = encoderWith(new Uint8Array(1024));
export const valueBytes: Encode = encoderWith(new Uint8Array(65_536));

/** Headers beyond this number, and longer texts, get new memory. */
const MAX_HEADER_ENCODERS = 16;
const HEADER_MEMORY_BYTES = 768;
const headerEncoders: Encode[] = [];

const noHeaders: readonly RecordHeader[] = [];

/** Returns the headers as they are written, in the order given. Their values are valid until the next call. */
export function headersOf(headers: RecordHeaders | undefined): readonly RecordHeader[] {
  if (headers === undefined) return noHeaders;
  return headerEntries(headers).map((entry, position) => ({ key: entry[0], value: headerBytes(position, entry[1]) }));
}

function headerBytes(position: number, data: Data): Uint8Array | null {
  if (typeof data !== 'string') return data;
  if (position >= MAX_HEADER_ENCODERS) return utf8.encode(data);
  headerEncoders[position] ??= encoderWith(new Uint8Array(HEADER_MEMORY_BYTES));
  return headerEncoders[position](data);
}

/** The encoder returns bytes that are valid until its next call. */
export function encoderWith(memory: Uint8Array): Encode {
  const views = Array.from<Uint8Array | undefined>({ length: MAX_KEPT_VIEW_BYTES });
  const write = textWriter(memory);
  return (data) => {
    if (typeof data !== 'string') return data ?? null;
    encodedTexts++;
    // A character takes at most three bytes.
    if (data.length * 3 > memory.length) return utf8.encode(data);
    const length = data.length <= MAX_SHORT_LENGTH && copyAscii(data, memory) ? data.length : write(data);
    return length < MAX_KEPT_VIEW_BYTES ? (views[length] ??= memory.subarray(0, length)) : memory.subarray(0, length);
  };
}

/** Returns false if the text has other characters. */
function copyAscii(text: string, memory: Uint8Array): boolean {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 0x7f) return false;
    memory[at] = code;
  }
  return true;
}
