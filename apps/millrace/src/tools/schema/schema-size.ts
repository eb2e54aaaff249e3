/** Applies the limits of a registry to a file before it is parsed, because a parser needs many times the memory of its text. */
import { MAX_SCHEMA_PARTS, schemaPartsOf } from '@millrace/text';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';

const MAX_SCHEMA_BYTES = 16 * 1024 * 1024;
/** The keywords of a schema's root come long before this. */
const START_BYTES = 256 * 1024;

export class SchemaSizeError extends ToolError {}

/** @throws SchemaSizeError */
export function readWithinLimits(io: ToolIo, path: string): string {
  if ((io.peek(path, 0)?.size ?? 0) > MAX_SCHEMA_BYTES)
    throw new SchemaSizeError(`${path}: the file is too large for a schema. Expected at most ${MAX_SCHEMA_BYTES} bytes`);
  const text = io.readText(path);
  if (text.length > MAX_SCHEMA_PARTS && schemaPartsOf(text) > MAX_SCHEMA_PARTS)
    throw new SchemaSizeError(`${path}: the file is too large for a schema. Expected at most ${MAX_SCHEMA_PARTS} brackets and separators`);
  return text;
}

/** The start of a large JSON file, with its open brackets closed. That is enough to distinguish data from a schema. */
export function startOfJson(io: ToolIo, path: string): string {
  // Keywords are ASCII in every encoding. This drops byte order marks, and the zero bytes of UTF-16.
  const bytes = io.peek(path, START_BYTES)?.start.filter((byte) => byte > 0 && byte < 0x80);
  const text = new TextDecoder().decode(bytes);
  const closers: string[] = [];
  let end = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"?|[[\]{},]/g)) {
    if (token.startsWith('"')) continue;
    if (token === '[' || token === '{') closers.push(token === '[' ? ']' : '}');
    else if (token !== ',') closers.pop();
    end = token === ',' ? index : index + 1;
  }
  return text.slice(0, end) + closers.toReversed().join('');
}
