/** The entry for code that runs only in Node.js. Browsers have no counterpart of these. */
export { fetchAfterLookup, sharedLookup, shareNameLookups } from './node/name-lookups.js';
export { addShutdown, HttpShutdown } from './node/http-shutdown.js';
export { NodeConnection } from './node/node-connection.js';
export { publishingErrors } from './node/published-errors.js';
export { type HostRules, refusedHost } from './node/refused-host.js';
