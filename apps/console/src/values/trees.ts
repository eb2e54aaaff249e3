/** What a deserializer returns has two forms in the console: JSON for people, and typed values for expressions. */
import { JsonNumber, writeJson } from '@millrace/text';
import { shortestFloat } from '@millrace/text/java-numbers';

/** A leaf whose type the JSON for people does not show, such as a decimal number in quotes. */
export class TypedLeaf {
  readonly shown: unknown;
  readonly typed: unknown;
  /** The number that the bytes hold, if people see another form of it. */
  readonly stored: unknown;

  constructor(shown: unknown, typed: unknown, stored: unknown = shown) {
    this.shown = shown;
    this.typed = typed;
    this.stored = stored;
  }

  /** 19.99, and not the 19.989999771118164 that its 32 bits are as a double. */
  static float(stored: number): TypedLeaf {
    const short = shortestFloat(stored);
    return new TypedLeaf(short, short, stored);
  }

  /** For a search, the text becomes a `String` object, which keeps its kind on the way to another process. */
  static decimal(text: string): TypedLeaf {
    return new TypedLeaf(text, Object(text));
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Bytes are text here, and long numbers have all their digits. */
export function shownText(tree: unknown, form: 'shown' | 'stored' = 'shown'): string {
  return writeJson(
    mapped(tree, (leaf) => {
      const shown = leaf instanceof TypedLeaf ? leaf[form] : leaf;
      return typeof shown === 'bigint' || (typeof shown === 'number' && !Number.isFinite(shown)) ? String(shown) : shown;
    }),
  );
}

export function typedValue(tree: unknown): unknown {
  return mapped(tree, (leaf) => (leaf instanceof TypedLeaf ? leaf.typed : leaf instanceof JsonNumber ? Object(leaf.text) : leaf));
}

/** Null for a leaf and for a list. */
export function membersOf(tree: unknown): Iterable<readonly [string, unknown]> | null {
  if (tree instanceof Map) return tree as Map<string, unknown>;
  if (typeof tree !== 'object' || tree === null || Array.isArray(tree)) return null;
  return [TypedLeaf, JsonNumber, Date, Uint8Array].some((kind) => tree instanceof kind) ? null : Object.entries(tree);
}

/** Null for bytes that are not UTF-8. */
export function utf8Of(bytes: Uint8Array): string | null {
  try {
    return utf8.decode(bytes);
  } catch {
    return null;
  }
}

/** Null for bytes that are not UTF-8, or that have control characters other than white space. */
export function textOf(bytes: Uint8Array): string | null {
  const text = utf8Of(bytes);
  // eslint-disable-next-line no-control-regex
  return text === null || /[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(text) ? null : text;
}

export function bytesText(bytes: Uint8Array): string {
  return textOf(bytes) ?? `0x${Buffer.from(bytes).toString('hex')}`;
}

function mapped(tree: unknown, convert: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(tree)) return tree.map((item) => mapped(item, convert));
  const members = membersOf(tree);
  if (members !== null) return new Map(Array.from(members, ([name, member]) => [name, mapped(member, convert)]));
  return tree instanceof Uint8Array ? bytesText(tree) : convert(tree);
}
