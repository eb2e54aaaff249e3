/** What only other packages of Millrace use. Any release may change it. */
export { equivalenceKey } from './equivalence-key.js';
export { bundledJsonSchema } from './json-schema/bundle-schema.js';
export { formatlessValueCheck, untranslatedValueCheck } from './json-schema/validate/json-data.js';
export { jsonDefaults, jsonProjection, type FillDefaults } from './json-schema/validate/json-defaults.js';
export { textWithoutDefaultJsonNames } from './protobuf/default-json-names.js';
export * from './qualified-subject.js';
export { referencesWithin, resolverWithin } from './schema-reference.js';
