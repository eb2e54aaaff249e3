import { parseSchema, type AnySchema } from '@millrace/schema';
import { fetchReferences } from '../references.js';
import type { SchemaRegistry, SchemaToRegister } from '../registry/registry-api.js';

/** Parses a schema with everything that it references. */
export async function parseRegistered(registry: SchemaRegistry, schema: SchemaToRegister): Promise<AnySchema> {
  const resolve = await fetchReferences(registry, schema);
  return parseSchema(schema.schemaType ?? 'AVRO', { schema: schema.schema, references: schema.references, resolve });
}
