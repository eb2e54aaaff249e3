/** The registry client without the serializers and their libraries. */
export { SchemaRegistryClient } from './registry-client.js';
export { RegistryError } from './registry-error.js';
export type { Fetch, FetchResponse, FetchInit, RegistryAuth, SchemaRegistryOptions } from './registry-options.js';
export type {
  Association,
  CompatibilityResponse,
  LookupOptions,
  RegisteredSchema,
  RegisterOptions,
  SchemaInContext,
  SchemaRegistry,
  SchemaToRegister,
  SubjectConfig,
  SubjectVersion,
} from './registry-api.js';
export { DekRegistry, type Dek, type DekAlgorithm, type DekName, type Kek } from './dek-registry.js';
