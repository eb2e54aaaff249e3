/** The deliberate differences between today's pipelines and those of earlier releases. */
import type { Correction } from '../comparison.js';
import type { PipelineProgram, PipelineResult } from '../pipeline-programs.js';

export const corrections: Correction<PipelineProgram, PipelineResult>[] = [
  {
    why: 'A migration sent all rows again, so a reader acted twice on each. That happens only on request, and the default is that of 0.4.',
    releases: ['0.5'],
    covers: ({ options, statements }) => !('snapshot.altered.tables' in options) && statements.some((one) => one.startsWith('ALTER')),
    expected: (program, _earlier, run) => run('0.4', program),
  },
];
