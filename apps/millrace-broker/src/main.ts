import { runBroker } from './run-broker.js';

const stopRequested = new Promise<void>((resolve) => {
  process.on('SIGINT', () => resolve()).on('SIGTERM', () => resolve());
});

// The broker keeps serving when nobody reads its log any more.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

/**
 * A request passes through many small functions, and V8 stops inlining them early. With twice its budget, a small one takes 5 to 10 % less time.
 * This follows the start, because Node.js has compiled its own modules ahead only for the original flags.
 */
async function inlineMore(): Promise<void> {
  if ('bun' in process.versions || 'deno' in process.versions) return;
  const { setFlagsFromString } = await import('node:v8');
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=2000');
}

process.exitCode = await runBroker(process.argv.slice(2), {
  environment: process.env,
  out: (line) => console.log(line),
  err: (line) => console.error(line),
  stopRequested,
  onStarted: () => void inlineMore(),
});
