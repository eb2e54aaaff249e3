/** `millrace-connect`: connect-distributed.sh, connect-standalone.sh and connect-mirror-maker.sh in one. The first file says which. */
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { startWorker } from '@millrace/connect';
import { startMirrorMaker } from '@millrace/connect-mirror/internal';
import { shareNameLookups } from '@millrace/platform/node';
import { builtInConnectors, builtInConverters } from './built-in.js';
import { readConnector, readProperties } from './read-files.js';
import { serveWorkerMetrics } from './serve-metrics.js';

const usage = [
  'Usage: millrace-connect worker.properties [connector.properties | connector.json …]',
  '       millrace-connect mm2.properties [--clusters <cluster> …]',
  '',
  'With a group.id, the worker is distributed and connectors are created through its REST API.',
  'Without one, it is standalone: it needs offset.storage.file.filename, and starts the connectors of the other files.',
  'A file with clusters starts MirrorMaker. --clusters limits it to copies into these clusters.',
].join('\n');

const MAX_START_AFTER_STOP_MS = 3_000;
const MAX_EXIT_MS = 1_000;

shareNameLookups();

// Records wait for Kafka long enough to reach V8's old generation, which by default grows to four times its live size during a long transaction.
if (!('bun' in process.versions) && !('deno' in process.versions)) setFlagsFromString('--heap-growing-percent=50');

const stopRequested = new Promise<void>((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => resolve());
});

// The worker goes on when nobody reads its log any more.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

process.exitCode = await run(process.argv.slice(2));

async function run([file, ...more]: readonly string[]): Promise<number> {
  if (file === undefined || file.startsWith('-')) {
    console.log(usage);
    return file === '--help' || file === '-h' ? 0 : 1;
  }
  try {
    const { text, properties } = readProperties(file);
    await serveWorkerMetrics(properties);
    const starting = 'clusters' in properties ? mirror(text, more) : connect(text, file, more);
    // A start waits a minute for a cluster that is away. One that is about to succeed may finish, so that it stops cleanly.
    const abandoned = stopRequested.then(() => setTimeout(MAX_START_AFTER_STOP_MS, null, { ref: false }));
    const running = await Promise.race([starting, abandoned]);
    if (running === null) process.exit(0);
    await stopRequested;
    await running.stop();
    // A request that was forwarded to another worker can outlive the stop, and would keep the process alive until its timeout.
    void setTimeout(MAX_EXIT_MS, null, { ref: false }).then(() => process.exit());
    return 0;
  } catch (error) {
    console.error((error as Error).message);
    return 1;
  }
}

async function connect(text: string, file: string, connectors: readonly string[]): Promise<{ stop(): Promise<void> }> {
  const worker = await startWorker({
    text,
    file,
    environment: process.env,
    connectors: builtInConnectors,
    converters: builtInConverters,
    start: connectors.map(readConnector),
  });
  console.log(`Kafka Connect listens on ${worker.listeners.join(', ')}`);
  return worker;
}

async function mirror(text: string, [flag, ...targets]: readonly string[]): Promise<{ stop(): Promise<void> }> {
  if (flag !== undefined && (flag !== '--clusters' || targets.length === 0)) throw new Error(usage);
  const running = await startMirrorMaker({ text, environment: process.env, ...(flag !== undefined && { targets }) });
  console.log('MirrorMaker is running');
  return running;
}
