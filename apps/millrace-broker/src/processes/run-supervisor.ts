/** `millrace-broker --processes`. The exit code is 0 if all processes stopped cleanly, and 1 if one did not, or could not start. */
import { type CommandProcess, exitCodeOf, runCommand } from '../run-command.js';
import { parseProcessFlags } from './process-flags.js';
import { Supervisor } from './supervisor.js';

/** @param program the file that this process was started from */
export function runSupervisor(args: readonly string[], own: CommandProcess, program: string): Promise<number> {
  return exitCodeOf(own, () => {
    const flags = parseProcessFlags(args, own.environment);
    return runCommand(flags.others, own, (command) => new Supervisor(command, flags, own, program).run());
  });
}
