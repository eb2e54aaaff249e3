/** Progress of tools that run for long. It goes to standard error, so that scripts read the same output with and without it. */
import type { ToolIo } from './io.js';

const PROGRESS_INTERVAL_MS = 2_000;

/** Returns a function that says whether the next line of progress is due. A tool that ends sooner prints none. */
export function progressPace(io: Pick<ToolIo, 'nowMs'>, intervalMs: number = PROGRESS_INTERVAL_MS): () => boolean {
  let printedMs = io.nowMs();
  return () => {
    if (io.nowMs() - printedMs < intervalMs) return false;
    printedMs = io.nowMs();
    return true;
  };
}

export function shareText(done: number, total: number, unit: string): string {
  return `${done} of ${total} ${unit} (${total === 0 ? 100 : Math.floor((100 * done) / total)} %)`;
}

/** A tool without an end prints less often, because its lines go to a log for weeks. */
export const FLOW_INTERVAL_MS = 5_000;

/** Returns a function that counts records. While they flow, it prints their number every few seconds. */
export function recordCounter(io: ToolIo, verb: string): (more: number) => void {
  const isDue = progressPace(io, FLOW_INTERVAL_MS);
  let count = 0;
  return (more) => {
    count += more;
    if (more > 0 && isDue()) io.progress(`${verb} ${count} records so far.`);
  };
}
