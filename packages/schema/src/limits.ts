/** Limits for schemas from clients, far beyond what real schemas need. Exceeding one causes a SchemaError `LIMIT_EXCEEDED`. */

/** Length of one schema's text in characters. */
export const MAX_SCHEMA_LENGTH = 8_388_608;

/** Nesting of brackets or types. It also limits every recursive function over a schema. Jackson's limit is 1,000. */
export const MAX_NESTING_DEPTH = 500;

/** Length of a resolved `$ref` or `$id`. They are resolved again for every reference. */
export const MAX_URI_LENGTH = 8_192;

/** Length of a full Protobuf name. */
export const MAX_NAME_LENGTH = 16_384;

/** Nesting of Protobuf messages. The limit of protoc is 32. */
export const MAX_MESSAGE_NESTING = 200;

/** Number of schemas that one schema refers to, directly or indirectly. */
export const MAX_REFERENCED_SCHEMAS = 1_000;

/** Nesting while two schemas are compared. References may lead deeper than the text is nested. */
export const MAX_COMPARISON_DEPTH = 300;

/** Steps of one comparison: the pairs of types compared, plus the differences found. */
export const MAX_COMPARISON_STEPS = 200_000;

/** Steps of all different patterns that one comparison runs. They fit into the cache of compiled patterns. */
export const MAX_COMPARED_PATTERN_SIZE = 40_000;

/** The steps of patterns times the characters that they read, in one comparison or one validation. That is half a second at worst. */
export const MAX_PATTERN_MATCHING = 25_000_000;
