/** For the packages of Millrace only. */
export { fetchAfterLookup, sharedLookup } from './node/name-lookups.js';
