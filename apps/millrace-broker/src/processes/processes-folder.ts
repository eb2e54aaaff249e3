/** Where the further processes keep their data: inside each directory of the first one, because that is the only place known to be on its volume. */
import type { Files } from '@millrace/platform';

/** No partition can have this name. */
export const PROCESSES_FOLDER = 'millrace.processes';

/** @throws Error if a single node would leave the partitions of further processes without a broker */
export function refuseFurtherProcesses(files: Files, directories: readonly string[]): void {
  const folder = directories.map((path) => `${path}/${PROCESSES_FOLDER}`).find((path) => files.exists(path));
  if (folder === undefined) return;
  throw new Error(
    `${folder} has the data of further broker processes, which a single node would not serve. Start with --processes auto or N, or set ` +
      'MILLRACE_PROCESSES. To return to a single node, run --processes 1 until the log says that the data has moved.',
  );
}
