/** The deliberate differences between today's Streams and that of earlier releases, and the known bugs. */
import type { Correction } from '../comparison.js';
import { type StreamsProgram, type StreamsResult, withPlainFunctions } from '../streams-programs.js';

/** Only these steps meet the bug of 0.4 with shared objects. The others stay async, because that decides the order in which failures are reported. */
function withoutPrivateCopies(program: StreamsProgram): StreamsProgram {
  return { ...program, steps: program.steps.map((step) => (step.operator.startsWith('shared') ? { ...step, concurrency: null } : step)) };
}

export const corrections: Correction<StreamsProgram, StreamsResult>[] = [
  {
    why: 'Where branches meet, a record could overtake one that was in an async function. The order is that of plain functions.',
    releases: ['0.3'],
    covers: ({ steps }) => steps.some(({ concurrency }) => concurrency !== null) && steps.some(({ inputs }) => inputs.length > 1),
    expected: (program, _earlier, run) => run('0.3', withPlainFunctions(program)),
  },
  {
    why: 'A replayed dead letter was counted twice, because its record had left writes and results. It is rolled back as in 0.4, but not in a table.',
    releases: ['0.3'],
    covers: ({ skipping }, { failures }) => skipping === 'deadLetterTopic' && failures.length > 0,
    expected: async (program, { rows }, run) => ({ ...(await run('0.4', withoutPrivateCopies(program))), rows }),
  },
  {
    why: 'Known bug: an async function gets a private copy of a shared object.',
    releases: ['0.3'],
    covers: ({ steps }) => steps.some(({ operator, concurrency }) => operator.startsWith('shared') && concurrency !== null),
    expected: (program, _earlier, run) => run('0.4', program),
  },
  {
    why: 'Known bug: without a dead letter, one failing call drops the other results of its record.',
    releases: ['0.3'],
    covers: ({ skipping }, { failures }) => skipping === 'onFailedRecord' && failures.length > 0,
    expected: async (program, { rows }, run) => ({ ...(await run('0.4', withoutPrivateCopies(program))), rows }),
  },
  {
    why: "Known bug: a reader's failure undoes an update or a tombstone of a table.",
    releases: ['0.3'],
    covers: ({ hasCache }, { failures }) => !hasCache && failures.some(({ topic }) => topic === 'rows'),
    expected: (program, _earlier, run) => run('0.4', program),
  },
];
