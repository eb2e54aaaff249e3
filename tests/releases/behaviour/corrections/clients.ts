/** The deliberate differences between today's clients and those of earlier releases. */
import type { ClientProgram, ClientResult } from '../client-programs.js';
import type { Correction } from '../comparison.js';

export const corrections: Correction<ClientProgram, ClientResult>[] = [
  {
    why: 'Headers in a Map were dropped silently. They are written as the same pairs in an array are.',
    releases: ['0.3'],
    covers: ({ batches }) => batches.some(({ records }) => records.some(({ headers }) => headers instanceof Map)),
    expected(program, _earlier, run) {
      const batches = program.batches.map((batch) => ({
        ...batch,
        records: batch.records.map((record) => (record.headers instanceof Map ? { ...record, headers: [...record.headers] } : record)),
      }));
      return run('0.3', { ...program, batches });
    },
  },
];
