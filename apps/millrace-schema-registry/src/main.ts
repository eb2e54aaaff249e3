import { shareNameLookups } from '@millrace/platform/internal';
import { runRegistry } from './run-registry.js';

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
