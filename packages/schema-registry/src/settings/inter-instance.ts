/** Chooses the listener and the protocol with which other instances reach this one. */
import type { SchemaRegistrySettings } from '@millrace/config';
import type { HttpListener } from './load-settings.js';

export interface InterInstance {
  readonly listener: HttpListener;
  readonly scheme: HttpListener['scheme'];
  /** A mismatch does not prevent the start, because a single instance never forwards, and a proxy can add TLS. */
  readonly warning: string | null;
}

const NAME = 'inter.instance.protocol';
const OLDER_NAME = 'schema.registry.inter.instance.protocol';

/** @param listeners at least one */
export function interInstance(settings: SchemaRegistrySettings, listeners: readonly HttpListener[]): InterInstance {
  const name = settings.isGiven(NAME) || !settings.text(OLDER_NAME) ? NAME : OLDER_NAME;
  const wanted = settings.string(name).toLowerCase();
  const matching = listeners.find(({ scheme }) => scheme === wanted);
  if (matching !== undefined) return { listener: matching, scheme: matching.scheme, warning: null };
  const listener = listeners[0]!;
  const mismatch = `${name}=${wanted}, but no listener uses ${wanted}`;
  if (name === NAME && wanted === 'https') {
    const warning = `${mismatch}. Other instances cannot forward writes to this one, unless a proxy at host.name and host.port adds TLS. Add an https listener.`;
    return { listener, scheme: 'https', warning };
  }
  const warning = settings.isGiven(name) ? `${mismatch}. Other instances forward writes with ${listener.scheme}.` : null;
  return { listener, scheme: listener.scheme, warning };
}
