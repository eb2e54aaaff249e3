/** For the packages of Millrace only. */
export { fetchAfterLookup, sharedLookup, shareNameLookups } from './node/name-lookups.js';
export { addShutdown, HttpShutdown } from './node/http-shutdown.js';
export { NodeConnection } from './node/node-connection.js';
export { publishingErrors } from './node/published-errors.js';
