/** The addresses in the memory of the kernels, and their error codes. Only pages that are written take physical memory. */

/** The kernels copy 16 bytes at a time, so they read and write a little beyond the end of their data. */
export const SLACK_BYTES = 64;
export const ZSTD_BLOCK_BYTES = 131_072;
export const WINDOW_BYTES = 1_048_576;

// The four alphabets that zstd codes with finite state entropy (FSE).
export const LITERAL_LENGTHS = 0;
export const OFFSETS = 1;
export const MATCH_LENGTHS = 2;
export const HUFFMAN_WEIGHTS = 3;

// Each of these has 64 words for each alphabet, one for each symbol.
export const BASELINES = 0;
export const EXTRA_BITS: number = BASELINES + 1024;
export const DEFAULT_SHARES: number = EXTRA_BITS + 1024;
export const SYMBOL_COUNTS: number = DEFAULT_SHARES + 1024;
/** The symbols of short lengths: 256 bytes for each alphabet. */
export const SHORT_SYMBOLS: number = SYMBOL_COUNTS + 1024;

/** 4 KiB for each alphabet. An entry refers to the next one by an address of 16 bits. */
export const FSE_TABLES: number = SHORT_SYMBOLS + 1024;
/** A word for each alphabet: the logarithm of the size of its table, or -1 if the frame has none yet. */
export const FSE_LOGS: number = FSE_TABLES + 4 * 4096;
export const HAS_HUFFMAN_TABLE: number = FSE_LOGS + 16;
export const REPEATED_OFFSETS: number = HAS_HUFFMAN_TABLE + 4;
export const LITERAL_COUNT: number = REPEATED_OFFSETS + 12;
/** For the table that is being built: how many states each symbol has, its next state, and the symbol of each state. */
export const SHARES: number = FSE_LOGS + 64;
export const NEXT_STATES: number = SHARES + 256;
export const STATE_SYMBOLS: number = NEXT_STATES + 256;

export const HUFFMAN_TABLE: number = STATE_SYMBOLS + 512;
export const WEIGHTS: number = HUFFMAN_TABLE + 4096;
export const WEIGHT_STARTS: number = WEIGHTS + 256 + SLACK_BYTES;
export const BYTE_COUNTS: number = WEIGHT_STARTS + 64;
export const TREE_COUNTS: number = BYTE_COUNTS + 1024;
export const TREE_PARENTS: number = TREE_COUNTS + 2048;
export const LITERALS: number = TREE_PARENTS + 2048;

/** The result of a search for matches. A sequence has four words: literal length, match length, distance, and zstd's three symbols. */
export const SEQUENCES: number = LITERALS + ZSTD_BLOCK_BYTES + SLACK_BYTES;
export const SEQUENCE_BYTES = 16;
export const MAX_HASH_BITS = 16;
export const HASHES: number = SEQUENCES + (ZSTD_BLOCK_BYTES / 4) * SEQUENCE_BYTES;
export const LONG_HASHES: number = HASHES + (4 << MAX_HASH_BITS);
export const CHAINS: number = LONG_HASHES + (4 << MAX_HASH_BITS);
/** The input of an encoder. */
export const WINDOW: number = CHAINS + 4 * WINDOW_BYTES;
/** A compressed block: the output of an encoder, or the input of a decoder, whose output follows it. */
export const BLOCK: number = WINDOW + WINDOW_BYTES + SLACK_BYTES;

export const INCOMPLETE = -1;
export const TOO_LONG = -2;
export const BAD_DISTANCE = -3;
export const BAD_TABLE = -4;
export const BAD_BITS = -5;
export const BAD_END = -6;

export const PAGE_BYTES = 65_536;
/** This leaves more than 16 MiB for a block and the output. */
export const MEMORY_BYTES: number = 384 * PAGE_BYTES;
/** Addresses are signed integers of 32 bits. */
export const MAX_MEMORY_BYTES: number = 32_767 * PAGE_BYTES;
