/** Names of earlier releases, which programs may still import. */
import { allSchemaTypes } from './parse-schema.js';
import { builtInImports } from './protobuf/built-in-imports.js';
import { compatibilityLevels } from './compatibility/compatibility-level.js';

/** @deprecated Use `allSchemaTypes`. */
export const SCHEMA_TYPES: typeof allSchemaTypes = allSchemaTypes;
/** @deprecated Use `compatibilityLevels`. */
export const COMPATIBILITY_LEVELS: typeof compatibilityLevels = compatibilityLevels;
/** @deprecated Use `builtInImports`. */
export const BUILT_IN_IMPORTS: typeof builtInImports = builtInImports;
