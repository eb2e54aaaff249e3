/** The deliberate differences between today's Streams and that of earlier releases. */
import type { Correction } from '../comparison.js';
import { type StreamsProgram, type StreamsResult, withPlainFunctions } from '../streams-programs.js';

export const corrections: Correction<StreamsProgram, StreamsResult>[] = [
  {
    why: 'Where branches meet, a record could overtake one that was in an async function. The order is that of plain functions.',
    releases: ['0.3'],
    covers: ({ steps }) => steps.some(({ concurrency }) => concurrency !== null) && steps.some(({ inputs }) => inputs.length > 1),
    expected: (program, _earlier, run) => run('0.3', withPlainFunctions(program)),
  },
  {
    why: 'An async function got a private copy of a shared object. It gets the object itself.',
    releases: ['0.4'],
    covers: ({ steps }) => steps.some(({ operator, concurrency }) => operator.startsWith('shared') && concurrency !== null),
    expected: (program, _earlier, run) => run('0.4', { ...program, hasPrivateAccounts: true }),
  },
  {
    why: 'A replayed dead letter was counted twice, because its record had left writes and results. It is rolled back as in 0.4.',
    releases: ['0.3'],
    covers: ({ skipping }, { failures }) => skipping === 'deadLetterTopic' && failures.length > 0,
    expected: (program, _earlier, run) => run('0.4', { ...program, hasPrivateAccounts: true }),
  },
  {
    why: 'Without a dead letter, one failing call dropped the other results of its record. It fails alone, as in 0.3.',
    releases: ['0.4'],
    covers: ({ skipping }, { failures }) => skipping === 'onFailedRecord' && failures.length > 0,
    expected: (program, _earlier, run) => run('0.3', withPlainFunctions(program)),
  },
  {
    why:
      'After a table, a cache or a pair of a join, 0.4 rolled back work that no replay brings back, 0.3 lost the other pairs, and both ' +
      'charged a change from a cache to an input record. Only the failing call is skipped, and it is charged to the row.',
    releases: ['0.3', '0.4'],
    covers: ({ skipping, steps }, { failures }) =>
      skipping !== 'none' &&
      failures.length > 0 &&
      steps.some(({ operator }) => /^(toStream|joinStreams|joinTables|.*Count)$/.test(operator)),
    expected: (program, _earlier, run) => run('0.4', { ...withPlainFunctions(program), callsFailAlone: true }),
  },
  {
    why: 'A dead letter did not say whether it can be replayed.',
    releases: ['0.3', '0.4'],
    covers: (_program, { deadLetters }) => deadLetters.length > 0,
    expected: (_program, earlier) => {
      for (const { headers } of earlier.deadLetters) headers.push('replayable');
      return earlier;
    },
  },
];
