/**
 * An archive in data/ has the files that a release wrote, and what that release read from them. Its name begins with the release, whose
 * commit is in the table of docs/upgrading.md.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

/** The bytes of each path in Base64, or null for a directory. */
export type Files = Record<string, string | null>;

const data = join(import.meta.dirname, 'data');

export const archiveNames = (pattern: RegExp): string[] => readdirSync(data).filter((name) => pattern.test(name));

export function readArchive(name: string) {
  const stored = JSON.parse(gunzipSync(readFileSync(join(data, name))).toString());
  return { ...stored, writtenMs: stored.writtenMs ?? latestTimestamp(stored.files) };
}

export function writeArchive(name: string, contents: object): void {
  writeFileSync(join(data, name), gzipSync(JSON.stringify({ writtenMs: Date.now(), ...contents }), { level: 9 }));
}

export function readFiles(directory: string, isWanted: (path: string) => boolean = () => true): Files {
  const bytesOf = (path: string) => (statSync(path).isFile() ? readFileSync(path, 'base64') : null);
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(isWanted);
  return Object.fromEntries(paths.map((path) => [path, bytesOf(join(directory, path))]));
}

export function writeFiles(directory: string, files: Files, modifiedMs?: number): void {
  for (const [name, bytes] of Object.entries(files)) {
    const path = join(directory, name);
    mkdirSync(bytes === null ? path : dirname(path), { recursive: true });
    if (bytes !== null) writeFileSync(path, bytes, 'base64');
    if (modifiedMs !== undefined) utimesSync(path, modifiedMs / 1000, modifiedMs / 1000);
  }
}

/** The archives of 0.1 and 0.2 do not say when they were written, but the batches of their metadata log do. */
function latestTimestamp(files: Files): number {
  const [LENGTH_AT, LENGTH_END, MAX_TIMESTAMP_AT] = [8, 12, 35];
  const log = Buffer.from(files['node-1/__cluster_metadata-0/00000000000000000000.log']!, 'base64');
  let latest = 0;
  for (let at = 0; at < log.length; at += LENGTH_END + log.readInt32BE(at + LENGTH_AT))
    latest = Math.max(latest, Number(log.readBigInt64BE(at + MAX_TIMESTAMP_AT)));
  return latest;
}
