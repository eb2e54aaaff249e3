/** What all state stores have in common. */
import type { RecordHeader } from '@millrace/protocol';
import type { Serde } from '@millrace/serialization';
import type { RecordContext } from '../processor.js';
import type { Entries } from './entries.js';
import type { RecordCache, StoreCache } from './record-cache.js';

/** A write that takes effect only if its record succeeds. */
export interface StoreWrite {
  /** The memory that it holds after its preview. */
  readonly bytes?: number;
  /** Passes the last preview on to the cache or the changelog. */
  apply(): void;
  /** Makes the write visible to reads, and leaves the changelog and the cache alone. Returns the function that undoes it. */
  preview(): () => void;
}

/** What a store needs of its task. */
export interface StoreContext {
  /** The name of the changelog, which serdes get as the topic. */
  readonly changelogTopic: string;
  /** Of the record that is being processed. */
  record: RecordContext;
  readonly cache: RecordCache;
  /** Whether the store must pass on each change, whatever its option `caching` says. */
  readonly isUncached?: boolean | undefined;
  /** While it is set, stores pass their writes to it. It previews each at once, and again after it has undone an earlier write. */
  readonly journal?: { add(write: StoreWrite): void } | null;
  /** Entries expire by the latest time of the store, up to this limit. Default: there is none. */
  readonly timeLimit?: { see(timestamp: number): void; limited(latestMs: number): number } | undefined;
  /** Call it before a write changes anything. The default time is that of the record. @throws KafkaError if the changelog would reject it */
  beforeWrite?(timestamp?: number): void;
  /** A store that has a cache passes it here, so that its task can flush, measure and close it. */
  onCache?(cache: StoreCache): void;
  /** Where the store keeps its content: in memory, or on disk with the option `stateDir`. */
  entries(): Entries;
  /** Writes a change to the changelog. Does nothing for stores without one. */
  log(key: Uint8Array, value: Uint8Array | null, timestamp: number, headers?: readonly RecordHeader[]): void;
}

export interface StateStore {
  readonly name: string;
  /** Takes over a record of the changelog. */
  restore(key: Uint8Array, value: Uint8Array | null, timestamp: number, headers: readonly RecordHeader[]): void;
  /** Called before a commit. */
  flush?(): void;
  /** For stores whose entries expire: no changelog record with an earlier timestamp is needed to restore the store. */
  readonly restoreMarkMs?: number;
  /** Makes `restore` keep the windows that close after this time. With a lowered retention, they could expire before their final results. */
  keepUnsent?(closedMs: number): void;
  /**
   * Whether `restore` only copies the record into the store's entries, without its headers. Such a store can be given the bytes of a response,
   * and a record that it has already.
   */
  readonly restoresPlainly?: boolean;
}

/** Gets the changes of a store with a cache when the cache is flushed. The old value is null if it is not needed. */
export type StoreFlushListener<K, V> = (key: K, newValue: V | null, oldValue: V | null) => void;

export interface StoreBuilder<Store extends StateStore = StateStore> {
  readonly name: string;
  /** Whether the store has a changelog. Default true. */
  readonly logging: boolean;
  /** Topic settings of the changelog. */
  readonly logConfig: Readonly<Record<string, string>>;
  /** For windows and sessions: how long after its start or end an entry is kept. Null for other stores. */
  readonly retentionMs: number | null;
  /** @internal The size on which the meaning of its windows depends. */
  readonly windowSizeMs?: number | undefined;
  /** @internal Whether each record replaces an entry, so that the store ends up the same if its input is read twice. */
  readonly mirrorsInput?: boolean;
  /** @internal True if it needs all rows of its input: a table, or an aggregate of one. False for an aggregate of a stream. */
  readonly isTable?: boolean;
  /** @internal The method of the aggregation that fills it, such as 'sum'. */
  readonly method?: string;
  /** For versioned stores: how long earlier values are kept. */
  readonly historyRetentionMs?: number;
  /** For queries: how keys are written. */
  readonly key?: Serde<unknown> | undefined;
  readonly value?: Serde<unknown> | undefined;
  /** Whether the values have timestamps, as those of tables. Default false. */
  readonly hasTimestamps?: boolean;
  readonly isSession?: boolean;
  /** Whether only the final results of its windows are passed on. */
  readonly isFinal?: boolean;
  build(context: StoreContext): Store;
}

export interface StoreOptions {
  /** Whether the store has a changelog, from which another instance restores it. Default true. */
  logging?: boolean | undefined;
  /** Topic settings of the changelog, such as `{ 'segment.bytes': '1000000' }`. */
  logConfig?: Readonly<Record<string, string>> | undefined;
  /**
   * Whether only the last change of a key between two commits goes to the changelog and to the operators that follow. Default: true for
   * tables, and false for stores of processors.
   */
  caching?: boolean | undefined;
}

/** Bytes as text with the same order, to use them as keys. */
export function keyText(bytes: Uint8Array): string {
  return textAt(bytes, 0, bytes.length);
}

/** Up to this length, a loop is faster than the call of native code. */
const MAX_LOOPED_BYTES = 40;
/** The arguments of `fromCharCode`, by their number. */
const charCodes = Array.from({ length: MAX_LOOPED_BYTES + 1 }, (_, length) => Array.from({ length }, () => 0));

export function textAt(bytes: Uint8Array, start: number, end: number): string {
  if (end - start > MAX_LOOPED_BYTES)
    return (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)).toString('latin1', start, end);
  const codes = charCodes[end - start]!;
  for (let index = start; index < end; index++) codes[index - start] = bytes[index]!;
  return String.fromCharCode.apply(null, codes);
}

export function keyBytes(text: string): Buffer {
  const bytes = Buffer.allocUnsafe(text.length);
  writeText(text, bytes, 0);
  return bytes;
}

export function writeText(text: string, target: Buffer, at: number): void {
  if (text.length > MAX_LOOPED_BYTES) target.write(text, at, 'latin1');
  else for (let index = 0; index < text.length; index++) target[at + index] = text.charCodeAt(index);
}

export function copyBytes(source: Uint8Array, start: number, end: number, target: Uint8Array, at: number): void {
  if (end - start > MAX_LOOPED_BYTES) target.set(end - start === source.length ? source : source.subarray(start, end), at);
  else for (let index = start; index < end; index++) target[at++] = source[index]!;
}
