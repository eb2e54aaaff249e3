import { shareNameLookups } from '@millrace/platform/node';
import { runRegistry } from './run-registry.js';

const MAX_EXIT_MS = 1_000;

const stopRequested = new Promise<void>((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => resolve());
});

// The registry keeps serving when nobody reads its log any more.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

shareNameLookups();
process.exitCode = await runRegistry(process.argv.slice(2), {
  environment: process.env,
  out: (line) => console.log(line),
  err: (line) => console.error(line),
  stopRequested,
});
// A request that was forwarded to the leader can outlive the stop, and would keep the process alive until its timeout.
setTimeout(() => process.exit(), MAX_EXIT_MS).unref();
