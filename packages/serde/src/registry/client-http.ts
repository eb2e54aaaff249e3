/** Lets Millrace's tools send requests for which the client has no public method. */
import type { RegistryHttp } from './registry-http.js';

export const httpOfClients: WeakMap<object, RegistryHttp> = new WeakMap();

export function httpOf(client: object): RegistryHttp {
  return httpOfClients.get(client)!;
}
