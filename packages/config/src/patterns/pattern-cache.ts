/** Keeps compiled patterns, up to a limit in bytes. The oldest is dropped first. */
import { patternSize } from './pattern-size.js';

const MAX_BYTES = 32 * 1024 * 1024;
/** Measured with re2js. */
const BYTES_PER_STEP = 600;
const BYTES_PER_PATTERN = 4096;

/** Match with `matcher()`: `matches` and `test` of re2js fill a table of up to 8 MiB for each pattern, which is not counted here. */
export class PatternCache<Compiled> {
  readonly #compile: (pattern: string) => Compiled;
  readonly #entries = new Map<string, { readonly compiled: Compiled; readonly bytes: number }>();
  #bytes = 0;

  constructor(compile: (pattern: string) => Compiled) {
    this.#compile = compile;
  }

  get(pattern: string): Compiled {
    const known = this.#entries.get(pattern);
    if (known !== undefined) return known.compiled;
    const compiled = this.#compile(pattern);
    const bytes = BYTES_PER_PATTERN + 2 * pattern.length + BYTES_PER_STEP * patternSize(pattern);
    if (bytes > MAX_BYTES) return compiled;
    this.#entries.set(pattern, { compiled, bytes });
    this.#bytes += bytes;
    for (const [oldest, entry] of this.#entries) {
      if (this.#bytes <= MAX_BYTES) break;
      this.#entries.delete(oldest);
      this.#bytes -= entry.bytes;
    }
    return compiled;
  }
}
