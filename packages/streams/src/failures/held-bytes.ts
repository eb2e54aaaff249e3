/** Serialized records that a task keeps in memory. */
import { inspect } from 'node:util';
import { keyText } from '../state/state-store.js';
import type { OutputRecord } from '../task/task-options.js';

type Serialized = Pick<OutputRecord, 'key' | 'value' | 'headers'>;

/** The original bytes can belong to the application, which may change them, or to a much larger fetch response. */
export function copyOf<T extends Serialized>(record: T): T {
  const headers = record.headers.map(({ key, value }) => ({ key, value: copyBytes(value) }));
  return { ...record, key: copyBytes(record.key), value: copyBytes(record.value), headers };
}

function copyBytes(bytes: Uint8Array | null): Uint8Array | null {
  if (Buffer.isBuffer(bytes)) return Buffer.from(bytes);
  return bytes instanceof Uint8Array ? bytes.slice() : bytes;
}

export function sizeOf({ key, value, headers }: Serialized): number {
  return headers.reduce(
    (sum, header) => sum + (header.key?.length ?? 0) + (header.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0),
  );
}

/** JSON comes first, because the value returns from a store, which leaves out the same things. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return keyText(value);
  try {
    return JSON.stringify(value) ?? '';
  } catch {
    return inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  }
}
