import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { runCached } from './code-cache.js';
import type * as Broker from './run-broker.js';

/** The value of `chunks/run-broker.cjs`: see scripts/bundle.mjs. */
type BundledScript = (require: NodeJS.Require, url: string, importModule: (specifier: string) => Promise<unknown>) => typeof Broker;

const isBareNode = !('bun' in process.versions) && !('deno' in process.versions);

const stopRequested = new Promise<void>((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => resolve());
});

// The broker keeps serving when nobody reads its log any more.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

/** The bundle has the broker twice: as modules, and as one script, which starts faster once it has a code cache. */
async function loadBroker(): Promise<{ broker: typeof Broker; saveCache?: () => void }> {
  const isSource = import.meta.url.endsWith('.ts');
  if (isSource || !isBareNode || process.sourceMapsEnabled || process.env['NODE_DISABLE_COMPILE_CACHE'] !== undefined)
    return { broker: await import('./run-broker.js') };
  const url = new URL('chunks/run-broker.cjs', import.meta.url);
  const script = runCached(fileURLToPath(url));
  const broker = (script.value as BundledScript)(createRequire(url), url.href, (specifier) => import(specifier));
  return { broker, saveCache: () => script.save() };
}

/** This follows the start, because Node.js has compiled its own modules ahead only for the original flags. */
async function tuneV8(): Promise<void> {
  if (!isBareNode) return;
  const { setFlagsFromString } = await import('node:v8');
  // The objects of many new partitions all survive. V8 would then create every object of those code lines in the old generation, also for
  // requests. There each one keeps its whole request until the next full collection.
  setFlagsFromString('--no-allocation-site-pretenuring');
}

async function run(args: readonly string[]): Promise<number> {
  const own = {
    environment: process.env,
    out: (line: string) => console.log(line),
    err: (line: string) => console.error(line),
    stopRequested,
  };
  // The code for several processes is outside the script, so that a single node never reads it.
  const isSupervised = args[0] === 'supervised' && process.send !== undefined;
  if (!isSupervised && (process.env['MILLRACE_PROCESSES'] || args.some((argument) => argument.startsWith('--process')))) {
    const { runSupervisor } = await import('./processes/run-supervisor.js');
    return runSupervisor(args, own, fileURLToPath(import.meta.url));
  }
  const { broker, saveCache } = await loadBroker();
  broker.shareNameLookups();
  const onStarted = (): void => {
    saveCache?.();
    void tuneV8();
  };
  if (!isSupervised) return broker.runBroker(args, { ...own, onStarted });
  const { runSupervised } = await import('./processes/supervised-node.js');
  return runSupervised(broker, { ...own, onStarted });
}

process.exitCode = await run(process.argv.slice(2));
