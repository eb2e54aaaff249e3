/** The exit of a Node.js process. */
import type { Exit } from '../exit.js';

/** They share one listener, because Node.js warns of a leak at eleven. */
const checks = new Set<() => boolean>();

export const nodeExit: Exit = {
  check(hasFailed) {
    if (checks.size === 0) process.on('exit', runChecks);
    checks.add(hasFailed);
    return () => {
      if (checks.delete(hasFailed) && checks.size === 0) process.off('exit', runChecks);
    };
  },
};

function runChecks(code: number): void {
  const failures = [...checks].filter((hasFailed) => hasFailed());
  if (failures.length > 0 && Number(process.exitCode ?? code) === 0) process.exitCode = 1;
}
