/** Runs a registry from its arguments. The exit code is 0 after a normal stop and 1 if the registry could not start. */
import { MILLRACE_VERSION } from '@millrace/config/version';
import { nodeFiles } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { decodeText } from '@millrace/text/decode-text';
import { parseArguments, usage, type RegistryArguments } from './arguments.js';

/** The parts of the process that the registry uses. */
export interface RegistryProcess {
  environment: Readonly<Record<string, string | undefined>>;
  out(line: string): void;
  err(line: string): void;
  /** Resolves on SIGINT, SIGTERM or SIGHUP. */
  stopRequested: Promise<void>;
}

const VERSION = `8.2.0 (Millrace ${MILLRACE_VERSION})`;

export async function runRegistry(args: readonly string[], process: RegistryProcess): Promise<number> {
  const parsed = parseArguments(args);
  if (parsed.kind === 'help') process.out(usage);
  if (parsed.kind === 'version') process.out(VERSION);
  if (parsed.kind === 'wrong') process.err(parsed.message);
  if (parsed.kind !== 'run') return parsed.kind === 'wrong' ? 1 : 0;
  try {
    return await serve(parsed.arguments, process);
  } catch (error) {
    // One line for each error.
    for (const line of (error as Error).message.split('\n')) process.err(line);
    return 1;
  }
}

async function serve({ file, overrides }: RegistryArguments, process: RegistryProcess): Promise<number> {
  if (file === null && !Object.keys(process.environment).some((name) => name.startsWith('SCHEMA_REGISTRY_')) && overrides.length === 0) {
    process.err('millrace-schema-registry needs a properties file or settings; see millrace-schema-registry --help');
    return 1;
  }
  const text = file === null ? '' : decodeText(nodeFiles().readAll(file), file, 'properties');
  const stopping = new AbortController();
  void process.stopRequested.then(() => stopping.abort());
  try {
    const registry = await startRegistry({
      text,
      file: file ?? 'properties',
      environment: process.environment,
      overrides,
      signal: stopping.signal,
    });
    for (const listener of registry.listeners) process.out(`The schema registry listens on ${listener}`);
    await process.stopRequested;
    await registry.stop();
    return 0;
  } catch (error) {
    // A signal during the start cancels it, which is a normal stop.
    if (stopping.signal.aborted) return 0;
    throw error;
  }
}
