/** Chooses the addresses that the registry listens on. */
import type { SchemaRegistrySettings } from '@millrace/config';
import { type HttpListener, parseListener, type SettingsSources } from './load-settings.js';

/** Confluent's default of all interfaces would let the whole network delete schemas. @throws TypeError */
export function listenersOf(settings: SchemaRegistrySettings, environment: SettingsSources['environment']): HttpListener[] {
  const listeners = settings.list('listeners').map(parseListener);
  if (listeners.length === 0) throw new TypeError('listeners is empty: set it to http://host:port');
  const hasLogin = settings.string('authentication.method') !== 'NONE' || Boolean(settings.text('oauthbearer.jwks.endpoint.url'));
  // In a container, the published ports decide who can connect.
  const isForNetwork =
    settings.isGiven('listeners') || Boolean(settings.text('host.name')) || environment?.['MILLRACE_IN_IMAGE'] === 'true';
  return hasLogin || isForNetwork ? listeners : listeners.map((listener) => ({ ...listener, host: '127.0.0.1' }));
}
