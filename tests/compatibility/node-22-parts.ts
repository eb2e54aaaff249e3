/**
 * @platformatic/kafka needs Node.js 22. This adds what Node.js 20 lacks before the import: `Promise.withResolvers`, and zstd in
 * node:zlib, using Millrace's codec.
 */
import zlib from 'node:zlib';
import { codecByName, ensureCodec } from '@millrace/protocol/internal';

const MAX_DECOMPRESSED_BYTES = 16 << 20;

interface Resolvers<T> {
  promise: Promise<T>;
  resolve: (value: T | PromiseLike<T>) => void;
  reject: (reason: unknown) => void;
}

function withResolvers<T>(): Resolvers<T> {
  let resolve: Resolvers<T>['resolve'] = () => undefined;
  let reject: Resolvers<T>['reject'] = () => undefined;
  const promise = new Promise<T>((yes, no) => {
    resolve = yes;
    reject = no;
  });
  return { promise, resolve, reject };
}

const zstd = codecByName('zstd')!;
await ensureCodec(zstd.id);

if (!('withResolvers' in Promise))
  Object.defineProperty(Promise, 'withResolvers', { value: withResolvers, configurable: true, writable: true });
if (!('zstdCompressSync' in zlib)) {
  Object.assign(zlib, {
    zstdCompressSync: (bytes: Uint8Array) => Buffer.from(zstd.compress(bytes)),
    zstdDecompressSync: (bytes: Uint8Array) => Buffer.from(zstd.decompress(bytes, MAX_DECOMPRESSED_BYTES)),
  });
}
