/** The forms of headers that `send` and the `encode` of a typed topic take. */
type Data = Uint8Array | string | null;
type RecordHeader = { readonly key: string; readonly value: Uint8Array | null };

/**
 * `{ name: value }` with one value or a list of them, a Map, a list of `[name, value]`, or the headers of a record that a consumer read.
 * Lists keep their order and may repeat a name.
 */
export type RecordHeaders =
  | readonly (readonly [string, Data])[]
  | readonly RecordHeader[]
  | ReadonlyMap<string, Data | readonly Data[]>
  | Readonly<Record<string, Data | readonly Data[]>>;

/** `instanceof Map` would miss a Map from Jest's sandbox. */
export function isHeaderMap(headers: object): headers is ReadonlyMap<string, Data | readonly Data[]> {
  return Symbol.iterator in headers && 'get' in headers;
}

/** Returns headers of any form as pairs of name and value. */
export function headerEntries(headers: RecordHeaders): (readonly [string, Data])[] {
  if (!Array.isArray(headers)) {
    const entries = isHeaderMap(headers) ? [...headers] : Object.entries(headers as Readonly<Record<string, Data | readonly Data[]>>);
    // `flatMap` takes several times as long as the rest of `send`.
    if (!entries.some((entry) => Array.isArray(entry[1]))) return entries as [string, Data][];
    return entries.flatMap(([name, value]) =>
      // A list is not bytes: Uint8Array is no Array.
      Array.isArray(value) ? value.map((one: Data): [string, Data] => [name, one]) : [[name, value as Data] as const],
    );
  }
  return (headers as readonly (readonly [string, Data] | RecordHeader)[]).map((header) =>
    typeof header === 'object' && header !== null && 'key' in header ? [header.key, header.value] : header,
  );
}
