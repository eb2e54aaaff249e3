/** How the clients of a workload reach a cluster. */
import { adminTable } from '@millrace/config';
// @boundaries-ignore A file for --command-config must mean the same here as in the tools.
import { clientOptions, clientSettings } from '../../../apps/millrace/src/cli/client-settings.js';

/** Client settings by their Kafka names. They can hold passwords, so they go into no command line and no report. */
export type Properties = Readonly<Record<string, string>>;

export function connectionOptions(bootstrapServers: string, properties: Properties | null): ReturnType<typeof clientOptions> {
  if (properties === null) return { bootstrapServers, logLevel: 'error' };
  return { ...clientOptions(clientSettings(adminTable, { ...properties, 'bootstrap.servers': bootstrapServers })), logLevel: 'error' };
}
