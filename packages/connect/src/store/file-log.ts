/**
 * The offsets of a standalone worker in its `offset.storage.file.filename`. The file holds a Java `HashMap` of byte arrays in Java's serialization
 * format, as Apache's workers write it, so that either worker can go on with the file of the other.
 */
import type { Files } from '@millrace/platform';
import { jsonText, parseJson } from '@millrace/text';
import { ConfigError } from '../errors.js';
import type { LogRecord } from '../herder/config-state.js';
import type { ConnectLog, OnRecord } from './connect-log.js';

export class FileLog implements ConnectLog {
  readonly #files: Files;
  readonly #path: string;
  readonly #entries = new Map<string, Uint8Array>();
  #onRecord: OnRecord = () => {};
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(files: Files, path: string) {
    this.#files = files;
    this.#path = path;
  }

  /** @throws ConfigError if the file holds something else */
  start(onRecord: OnRecord): Promise<void> {
    this.#onRecord = onRecord;
    if (this.#files.exists(this.#path)) {
      for (const [key, value] of readMap(this.#files.readAll(this.#path), this.#path)) {
        this.#entries.set(Buffer.from(key).toString(), value);
        onRecord({ key: Buffer.from(key).toString(), value: parseJson(Buffer.from(value).toString()) }, 0);
      }
    }
    return Promise.resolve();
  }

  /** Writes take turns, because they share one temporary file. Two at once would fail, or mix their bytes. */
  append(records: readonly LogRecord[]): Promise<void> {
    const written = this.#lastWrite.then(() => this.#write(records));
    this.#lastWrite = written.catch(() => {});
    return written;
  }

  async #write(records: readonly LogRecord[]): Promise<void> {
    for (const { key, value } of records) {
      if (value === null) this.#entries.delete(key);
      else this.#entries.set(key, Buffer.from(jsonText(value)));
    }
    await this.#files.replaceAsync(this.#path, writeMap(this.#entries));
    for (const record of records) this.#onRecord(record, 0);
  }

  readToEnd(): Promise<void> {
    return Promise.resolve();
  }

  stop(): Promise<void> {
    return Promise.resolve();
  }
}

/** Everything before the first field of the map: the magic number, its class with both fields, and no superclass. */
const mapHeader = Buffer.concat([
  Buffer.from('aced00057372', 'hex'),
  named('java.util.HashMap'),
  Buffer.from('0507dac1c31660d103000246', 'hex'),
  named('loadFactor'),
  Buffer.from('49', 'hex'),
  named('threshold'),
  Buffer.from('7870', 'hex'),
]);
const LOAD_FACTOR = 0.75;
const ARRAY_CODE = 0x75;
const NULL_CODE = 0x70;
/** The first array describes its class, the others refer to it: it is the third object of the stream. */
const arrayClass = Buffer.concat([Buffer.from('72', 'hex'), named('[B'), Buffer.from('acf317f8060854e00200007870', 'hex')]);
const arrayClassReference = Buffer.from('71007e0002', 'hex');
const END = 0x78;

function named(name: string): Buffer {
  return Buffer.concat([Buffer.from([0, name.length]), Buffer.from(name)]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function writeMap(entries: ReadonlyMap<string, Uint8Array>): Uint8Array {
  let capacity = 16;
  while (capacity * LOAD_FACTOR < entries.size) capacity *= 2;
  const ratio = Buffer.alloc(4);
  ratio.writeFloatBE(LOAD_FACTOR);
  const parts = [mapHeader, ratio, int32(capacity * LOAD_FACTOR), Buffer.from('7708', 'hex'), int32(capacity), int32(entries.size)];
  let isFirst = true;
  for (const bytes of Array.from(entries, ([key, value]) => [Buffer.from(key), value]).flat()) {
    parts.push(Buffer.from([ARRAY_CODE]), isFirst ? arrayClass : arrayClassReference, int32(bytes.length), Buffer.from(bytes));
    isFirst = false;
  }
  return Buffer.concat([...parts, Buffer.from([END])]);
}

/** Entries without a value are left out. */
function readMap(content: Uint8Array, path: string): [Uint8Array, Uint8Array][] {
  const bytes = Buffer.from(content);
  const wrong = (): ConfigError =>
    new ConfigError(`offset.storage.file.filename=${path}: the file has no offsets of Kafka Connect; choose another file`);
  if (bytes.length === 0) return [];
  if (!bytes.subarray(0, mapHeader.length).equals(mapHeader)) throw wrong();
  // Load factor, threshold, the header of the block, and the capacity.
  let at = mapHeader.length + 4 + 4 + 2 + 4;
  const size = bytes.readInt32BE(at);
  at += 4;
  const array = (): Uint8Array | null => {
    const code = bytes[at++];
    if (code === NULL_CODE) return null;
    if (code !== ARRAY_CODE) throw wrong();
    at += bytes[at] === arrayClass[0] ? arrayClass.length : arrayClassReference.length;
    const length = bytes.readInt32BE(at);
    at += 4 + length;
    return bytes.subarray(at - length, at);
  };
  const entries: [Uint8Array, Uint8Array][] = [];
  for (let index = 0; index < size; index++) {
    const [key, value] = [array(), array()];
    if (key !== null && value !== null) entries.push([key, value]);
  }
  return entries;
}
