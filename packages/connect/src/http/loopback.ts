/** Without a login, anyone who reaches the REST API can read the passwords of connectors and the files of the worker. */
import { hostname, networkInterfaces } from 'node:os';
import { withoutBrackets } from '@millrace/text/address';
import type { Surroundings, WorkerConfig } from '../settings/worker-settings.js';

export const LOOPBACK = '127.0.0.1';

/** Whether the operator has said nothing that opens the REST API to the network. In a container, the published ports decide. */
export function staysOnLoopback(settings: WorkerConfig, hasLogin: boolean, { environment }: Surroundings): boolean {
  const isForNetwork =
    settings.isGiven('listeners') ||
    Boolean(settings.stringOrNull('rest.advertised.host.name')) ||
    environment['MILLRACE_IN_IMAGE'] === 'true';
  return !hasLogin && !isForNetwork;
}

/** Says why a worker on loopback cannot be in a group with the workers at these URLs. Null if it can. */
export function unreachableFrom(ownUrl: string, otherUrls: readonly string[]): string | null {
  const other = otherUrls.find((url) => url === ownUrl || !isOnThisMachine(url));
  if (other === undefined) return null;
  return (
    `listeners is not set, so only this machine can reach the worker at ${ownUrl}, but its group has a worker on another machine, ` +
    `which advertises ${other}. Set listeners=http://:8083 on all workers, and protect them with rest.basic.auth.file`
  );
}

function isOnThisMachine(url: string): boolean {
  if (!URL.canParse(url)) return false;
  const host = withoutBrackets(new URL(url).hostname);
  if (/^(?:localhost|127(?:\.\d+){3})$/.test(host) || host === hostname().toLowerCase()) return true;
  return Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === host));
}
