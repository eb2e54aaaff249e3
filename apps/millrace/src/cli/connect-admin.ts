/** Makes the admin client from Kafka's properties. `withAdmin` loads this file on first use. */
import { Admin } from '@millrace/admin';
import { adminOptionTable } from '@millrace/admin/internal';
import { adminTable } from '@millrace/config';
import type { AdminSettings } from '@millrace/config';
import type { ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { clientOptions, clientSettings } from './client-settings.js';
export { watchConnections } from './connection-watch.js';

export function connectAdmin(properties: Readonly<Record<string, string>>, platform: Platform): Admin {
  const settings: AdminSettings = clientSettings(adminTable, properties);
  const bootstrapControllers = settings.list('bootstrap.controllers');
  const { bootstrapServers = [], ...options } = clientOptions(settings, adminOptionTable);
  return new Admin({ ...options, ...(bootstrapControllers.length === 0 ? { bootstrapServers } : { bootstrapControllers }), platform });
}

export function sharedOptions(properties: Readonly<Record<string, string>>): ClientOptions {
  return clientOptions(clientSettings(adminTable, properties));
}
