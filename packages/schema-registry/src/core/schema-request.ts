/** A schema as a request sends it, and the version that a request names. */
import type { Metadata, RuleSet, SchemaReference } from '@millrace/schema';
import type { EntityTags } from '@millrace/schema/internal';
import { invalidVersion } from './registry-error.js';

export interface SchemaRequest {
  readonly schema?: string;
  /** Default: AVRO. */
  readonly schemaType?: string;
  readonly references?: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
  /** The ID that the schema has in another registry. Allowed only in IMPORT mode. */
  readonly id?: number;
  /** The number that the new version must get; -1 is the next one. */
  readonly version?: number;
  readonly schemaTagsToAdd?: readonly EntityTags[];
  readonly schemaTagsToRemove?: readonly EntityTags[];
  /** Copies the tags of the previous version. */
  readonly propagateSchemaTags?: boolean;
  /** Skips the compatibility check. */
  readonly force?: boolean;
}

/** A schema before it is parsed. */
export interface SchemaDraft {
  readonly schema: string;
  readonly schemaType: string;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
}

export function draftOf(request: SchemaRequest): SchemaDraft {
  return {
    schema: request.schema ?? '',
    schemaType: request.schemaType ?? 'AVRO',
    references: request.references ?? [],
    ...(request.metadata === undefined ? {} : { metadata: request.metadata }),
    ...(request.ruleSet === undefined ? {} : { ruleSet: request.ruleSet }),
  };
}

export const LATEST_VERSION = -1;

/** Reads a version number. `latest` in any case, and -1, mean the latest version. @throws RegistryError 42202 */
export function parseVersion(text: string): number {
  if (text.toLowerCase() === 'latest') return LATEST_VERSION;
  if (!/^[+-]?\d{1,10}$/.test(text)) throw invalidVersion(text);
  const version = Number(text);
  if (version !== LATEST_VERSION && (version < 1 || version > 0x7fff_ffff)) throw invalidVersion(text);
  return version;
}
