/**
 * Keeps what V8 has compiled of a script in a file, for the next start. Node.js 20 has no such cache for modules. Whoever can write the file
 * can run code in the broker, so it lies beside the script, and not in a shared temporary directory.
 */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;

export interface CachedScript {
  /** The value of the script's last expression. */
  readonly value: unknown;
  /**
   * Writes the cache unless it was used, with all functions that have run so far. Call it before any flag of V8 is changed, or V8 refuses the
   * cache at the next start. Does nothing if the directory cannot be written.
   */
  save(): void;
}

/** Runs a script that has only ASCII characters. Its cache is `<path>.cache`. */
export function runCached(path: string): CachedScript {
  const source = readFileSync(path);
  const cachePath = `${path}.cache`;
  // V8 compares only the length of the source, and it can crash on a damaged cache.
  const origin = crc32(source, crc32(`${process.version} ${process.arch}`));
  const cachedData = readCache(cachePath, origin);
  const script = new Script(source.toString('latin1'), { filename: path, ...(cachedData !== null && { cachedData }) });
  return {
    value: script.runInThisContext(),
    save() {
      if (script.cachedDataRejected !== false) writeCache(cachePath, origin, script);
    },
  };
}

function readCache(path: string, origin: number): Buffer | null {
  try {
    const file = readFileSync(path);
    const data = file.subarray(CHECKSUM_BYTES);
    return file.readUInt32BE(0) === crc32(data, origin) ? data : null;
  } catch {
    return null;
  }
}

function writeCache(path: string, origin: number, script: Script): void {
  // Other brokers may start from the same script at this moment.
  const temporary = `${path}.${process.pid}`;
  try {
    // This fails in a read-only installation, before the cache is made.
    writeFileSync(temporary, '', { mode: 0o644 });
  } catch {
    return;
  }
  try {
    const data = script.createCachedData();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32BE(crc32(data, origin));
    writeFileSync(temporary, Buffer.concat([checksum, data]));
    renameSync(temporary, path);
  } catch {
    rmSync(temporary, { force: true });
  }
}
