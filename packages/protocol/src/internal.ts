/**
 * The whole package, for Millrace's own packages. Any release may change what index.ts does not list.
 * They import public values from here too: esbuild puts everything that a list of named exports leads to into the importer's first chunks.
 */
export * from './acl.js';
export type { Api, ApiCodecs, ApiInfo } from './apis.js';
export * from './base64.js';
export * from './decoded.js';
export * from './errors.js';
export * from './extensions/extension-table.js';
export * from './extensions/member-tags.js';
export * from './extensions/run-state.js';
export * from './extensions/share-group-rules.js';
export * from './extensions/share-tags.js';
export * from './extensions/tagged-fields.js';
export * from './external-records.js';
export * from './failure-headers.js';
export * from './frame.js';
export * from './generated/headers.js';
export * from './hashes.js';
export * from './message-codec.js';
export * from './protocol-error.js';
export * from './reader.js';
export * from './unknown-tag.js';
export * from './uuid.js';
export * from './writer.js';
export * from './compression/index.js';
export * from './crc/crc32c.js';
export * from './records/index.js';
