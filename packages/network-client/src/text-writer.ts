/** Encodes texts in the cheapest way that the runtime has. */
import { runtime } from '#runtime';

/** The result writes a text as UTF-8 to the start of `memory`, which must be large enough, and returns the number of bytes. */
export function textWriter(memory: Uint8Array): (text: string) => number {
  return runtime.textWriter(memory);
}
