/** What is where in the memory of the decoders. Its size is fixed, because growing it would detach the view. Only written pages take memory. */

/** Of the input, and of the output. */
export const MAX_BLOCK_BYTES = 1_048_576;
/** The decoders read and write a little more than they need. */
export const SLACK_BYTES = 64;
export const INPUT = 0;
export const OUTPUT: number = INPUT + MAX_BLOCK_BYTES + SLACK_BYTES;
export const PAGES: number = Math.ceil((OUTPUT + MAX_BLOCK_BYTES + SLACK_BYTES) / 65_536);
