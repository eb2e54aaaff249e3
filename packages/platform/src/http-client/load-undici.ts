import type Undici from 'undici';

/** Most processes never need undici. */
export async function loadUndici(): Promise<typeof Undici> {
  // This starts the runtime's own `fetch`. Otherwise undici would become the dispatcher of all requests of the application.
  void new Headers();
  // For the bare name, Bun has a module of its own, which silently ignores certificates and proxies.
  return (await import('undici/index.js')).default;
}
