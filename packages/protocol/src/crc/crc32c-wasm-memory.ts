/** What is where in the memory of the WebAssembly module. Its size is fixed, because growing it would detach the views. */

export const PAGES = 1;
/** A fold eliminates this much at a time. */
export const TURN_BYTES = 64;
/** How far the two folds reach. Each leaves at least that much, and needs that many zeros before its input. */
export const NEAR_BYTES = 209;
export const FAR_BYTES: number = 16 * NEAR_BYTES;

/** The address of `crcTables`. */
export const TABLES = 0;
/** The address of the walk's results, and the index of each of these words. */
export const WALK = 8192;
export const Walk = { count: 0, least: 1, greatest: 2, greatestAt: 3, lacksKeys: 4 } as const;
/** The addresses of what the folds leave. */
export const NEAR_REST = 8256;
export const FAR_REST = 9216;
/** The address of the input, which comes in chunks that stay in the processor's first cache. */
export const CHUNK = 16_384;
export const CHUNK_BYTES = 16_384;
/**
 * This much of the next chunk is copied too. A record that ends after it leaves the walk to JavaScript. It must be at least
 * FAR_BYTES + TURN_BYTES, so that the last chunk can be folded.
 */
export const LOOK_AHEAD_BYTES = 4096;
