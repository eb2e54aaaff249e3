/** What needs the table of all APIs. It is not in internal.ts, or esbuild would put every message into the bundle of a client. */
export * from './apis.js';
export * from './request-header.js';
