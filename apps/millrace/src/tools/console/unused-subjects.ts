/** The warning of `produce` that it writes text into a topic with a schema. */
import { httpClient, nodeTimers } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import type { ToolIo } from '../../cli/io.js';
import type { ConsoleProducerOptions } from './console-producer-options.js';
import { registryAddress } from './registry-access.js';

/** A few records are written about as fast as a registry responds. Without this wait after the write, the warning would come and go. */
const LAST_WAIT_MS = 250;
/** A tombstone with the wrong key deletes nothing, and `consume` prints both keys alike. So it waits for a slow registry too. */
const TOMBSTONE_WAIT_MS = 2_000;
const CONNECT_TIMEOUT_MS = 10_000;

/** Asks the registry while the records are written. The returned function ends that. No failure of the registry is reported. */
export function watchSubjects(options: ConsoleProducerOptions, parts: readonly ('key' | 'value')[], io: ToolIo): () => Promise<void> {
  const ending = new AbortController();
  const check = async (part: 'key' | 'value'): Promise<void> => {
    // With a timeout for connecting, the client opens its own sockets. Those of `fetch` cannot be aborted, and would keep the process alive.
    const http = httpClient({ connectTimeoutMs: CONNECT_TIMEOUT_MS, ...(await options.registry.readHttp()) });
    const registry = new SchemaRegistryClient({
      ...registryAddress(options.registry),
      maxRetries: 0,
      onWarning: () => {},
      fetch: (url, request) => http.fetch(url, { ...request, signal: AbortSignal.any([ending.signal, request.signal]) }),
    });
    const subject = `${options.topic}-${part}`;
    const { schemaType } = await registry.latestVersion(subject);
    const effect =
      options.isTombstone === true
        ? `the key of the tombstone is written as text, so it does not delete a key that has the schema of ${subject}`
        : `the ${part}s are written without the schema of ${subject}, so consumers that expect it will fail at them`;
    const note =
      options.hasRegistry === true ? '' : ' To use the schema, the registry must also be in --schema-registry or --reader-config.';
    io.err(
      `Warning: ${effect}. Add --${part}-format ${schemaType.toLowerCase()} to use the schema, or --${part}-format string to write text.${note}`,
    );
  };
  const checks = Promise.allSettled(parts.map(check));
  return async () => {
    await withTimeout(nodeTimers(), options.isTombstone === true ? TOMBSTONE_WAIT_MS : LAST_WAIT_MS, checks, () => []);
    ending.abort();
  };
}
