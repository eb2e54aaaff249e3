/** The deliberate differences in what a consumer allows after its run. */
import type { Correction } from '../comparison.js';
import type { RunEndProgram, RunEndResult } from '../run-end-programs.js';

export const corrections: Correction<RunEndProgram, RunEndResult>[] = [
  {
    why: 'A commit some seconds after the run was rejected, so handled records were redelivered. It succeeds, as in 0.4.',
    releases: ['0.5'],
    covers: ({ pauseMs, sequel }, { isSequelRejected }) => pauseMs > 0 && sequel.startsWith('commit') && isSequelRejected,
    expected: (program, _earlier, run) => run('0.4', program),
  },
  {
    why: 'The automatic commit of close undid a late commit past a failed record. That commit stays, as it does for a sole member in 0.5.',
    releases: ['0.4', '0.5'],
    covers: ({ consumer, end, pauseMs, sequel }) =>
      consumer.enableAutoCommit && end === 'failure' && pauseMs > 0 && sequel === 'commit past the last record',
    expected: ({ at }, earlier) => ({ ...earlier, committed: at + 1 }),
  },
  {
    why: 'A late commit of another offset was ignored or undone in 0.4, and rejected beside another member in 0.5. It works as for a sole member in 0.5.',
    releases: ['0.4', '0.5'],
    covers: ({ pauseMs, commitsFirst }) => pauseMs > 0 && commitsFirst !== null,
    expected(program, _earlier, run) {
      // With nothing left to commit, the consumer leaves as early as in 0.5, and a group with another member rejects its commit.
      const hasLeft = program.consumer.enableAutoCommit && program.end === 'stop';
      // After a transaction that lagged behind the run, 0.5 repeated records. After the same commit by the consumer it did not, nor did 0.4.
      const lags = !program.consumer.enableAutoCommit && program.commitsFirst === 0;
      const commitsFirstBy = lags ? 'consumer' : program.commitsFirstBy;
      return run('0.5', hasLeft ? program : { ...program, hasOtherMember: false, commitsFirstBy });
    },
  },
];
