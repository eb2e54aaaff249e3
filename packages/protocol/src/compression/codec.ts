/** The codec in bits 0-2 of a batch's attributes: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. */
export type CodecId = 0 | 1 | 2 | 3 | 4;

/** The ID of zstd. Old versions of Produce and Fetch do not allow it. */
export const ZSTD = 4;

/** The names that `compression.type` uses. */
export type CodecName = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** Indexed by codec ID. */
export const codecNames: readonly CodecName[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** A compression method for the records of a batch. */
export interface Codec {
  readonly id: CodecId;
  readonly name: CodecName;
  /** Returns the compressed bytes. Uses the default level if `level` is not supported. */
  compress(bytes: Uint8Array, level?: number): Uint8Array;
  /**
   * Returns the decompressed bytes, at most `maxBytes`. Allocates no more than the input could decompress to, whatever size it declares.
   * @param memory may be overwritten, and the result may be a view of it
   * @throws ProtocolError `malformed` if the input is damaged or the output too large
   */
  decompress(bytes: Uint8Array, maxBytes: number, memory?: Uint8Array): Uint8Array;
  /** Loads what `compress` needs. Must be awaited before the first `compress`. */
  load?(): Promise<void>;
  /** False until `load` has ended. Until then, the broker checks no batch of zstd on its event loop. */
  readonly isLoaded?: boolean;
}
