/**
 * Behind a proxy, NODE_EXTRA_CA_CERTS names the CA of the package registry. With it, Node.js 20 parses all root certificates at each start,
 * which takes several times as long as the start itself. Tests start thousands of processes, so only package managers get it.
 */

/** A global setup of vitest. */
export function setup(): void {
  const file = process.env['NODE_EXTRA_CA_CERTS'];
  if (file === undefined) return;
  process.env['TEST_REGISTRY_CA_CERTS'] = file;
  delete process.env['NODE_EXTRA_CA_CERTS'];
}

/** The variables that a process needs to download packages. */
export function registryTrust(): NodeJS.ProcessEnv {
  const file = process.env['TEST_REGISTRY_CA_CERTS'];
  return file === undefined ? {} : { NODE_EXTRA_CA_CERTS: file };
}
