/** The deliberate differences in what `run` does with a handler whose result is rejected. */
import type { Correction } from '../comparison.js';
import type { HandlerProgram, HandlerResult } from '../handler-programs.js';

export const corrections: Correction<HandlerProgram, HandlerResult>[] = [
  {
    why: 'A result that can never be written blocked its partition for all retries. Its record fails as it does with few retries.',
    releases: ['0.4', '0.5'],
    covers: (_program, { end }) => end === 'blocked',
    expected: (program, _earlier, run) => run('0.5', { ...program, retries: 2 }),
  },
];
