/** Without this check, a site that points its own name at 127.0.0.1 could use the REST API through the operator's browser. */
import type { IncomingMessage } from 'node:http';
import { refusedHost } from '@millrace/platform/node';
import { RequestError } from '../errors.js';
import { matchesWildcards } from '../options/option-rules.js';
import type { WorkerConfig } from '../settings/worker-settings.js';

/** @throws RequestError 403 */
export type CheckHost = (request: IncomingMessage, listenerHost: string) => void;

export function hostCheck(settings: WorkerConfig, advertisedHost: string): CheckHost {
  const patterns = settings.list('access.control.allow.origin').map((origin) => origin.replaceAll(/^\w+:\/\/|:[\d*]+$/g, ''));
  return (request, listenerHost) => {
    const name = refusedHost(request, { allowedHosts: [advertisedHost], listenerHost });
    if (name === null || patterns.some((pattern) => matchesWildcards(pattern, name))) return;
    const advice = `Use localhost, or add http://${name} to access.control.allow.origin`;
    throw new RequestError(403, `The worker does not serve browsers under the name '${name}'. ${advice}`);
  };
}
