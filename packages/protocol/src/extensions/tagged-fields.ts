/** Reads and writes the fields of `tagExtensions` by name. */
import type { UnknownTag } from '../unknown-tag.js';
import { tagExtensions, type TagName } from './extension-table.js';

/** A message, or a part of one. */
export interface Tagged {
  readonly unknownTags?: UnknownTag[] | undefined;
}

export function tagOfBytes(name: TagName, data: Uint8Array = new Uint8Array(0)): UnknownTag {
  return { tag: tagExtensions[name].tag, data };
}

/** Null if the message lacks the field. */
export function bytesOfTag({ unknownTags }: Tagged, name: TagName): Uint8Array | null {
  return unknownTags?.find(({ tag }) => tag === tagExtensions[name].tag)?.data ?? null;
}

export function hasTag(message: Tagged, name: TagName): boolean {
  return bytesOfTag(message, name) !== null;
}

export function tagOfInt32(name: TagName, value: number): UnknownTag {
  const data = new Uint8Array(Int32Array.BYTES_PER_ELEMENT);
  new DataView(data.buffer).setInt32(0, value);
  return tagOfBytes(name, data);
}

/** Null if the message lacks the field, or it has another size. */
export function int32OfTag(message: Tagged, name: TagName): number | null {
  const data = bytesOfTag(message, name);
  return data?.length === Int32Array.BYTES_PER_ELEMENT ? new DataView(data.buffer, data.byteOffset).getUint32(0) : null;
}

export function tagOfText(name: TagName, text: string): UnknownTag {
  return tagOfBytes(name, new TextEncoder().encode(text));
}

/** Null if the message lacks the field. */
export function textOfTag(message: Tagged, name: TagName): string | null {
  const data = bytesOfTag(message, name);
  return data === null ? null : new TextDecoder().decode(data);
}

export function tagOfLines(name: TagName, lines: readonly string[]): UnknownTag {
  return tagOfText(name, lines.join('\n'));
}

/** Null if the message lacks the field. */
export function linesOfTag(message: Tagged, name: TagName): string[] | null {
  return textOfTag(message, name)?.split('\n') ?? null;
}
