/** The text that a serializer would write with in a subject. The serializer's own search finds it, in a dry run. */
import { INCOMPATIBLE } from '../find-schema.js';
import type { RegisteredSchema, SchemaToRegister } from '../registry/registry-api.js';
import type { ListingRegistry, SchemaRegistryClient } from '../registry/registry-client.js';
import { RegistryError, undefinedIfNotFound } from '../registry/registry-error.js';
import type { ConvertedSchema } from './converted-schema.js';
import { ownConverted } from './standard-contract.js';

export type PlannedSchema = { readonly text: string } | { readonly reasons: readonly string[] };

/** Changes nothing in the registry. If the subject accepts no form of the schema, the reasons are those of the closest one. */
export async function plannedSchema(
  client: SchemaRegistryClient,
  subject: string,
  converted: ConvertedSchema,
  onWarning: (message: string) => void,
  part?: 'key' | 'value',
): Promise<PlannedSchema> {
  let reasons: readonly string[] | undefined;
  const register = async (_subject: string, sent: SchemaToRegister): Promise<RegisteredSchema> => {
    const accepted = { ...sent, schemaType: 'JSON', id: -1 } as const;
    if ((await client.lookup(subject, sent).catch(undefinedIfNotFound)) !== undefined) return accepted;
    const { is_compatible: isCompatible, messages = [] } = await client.checkCompatibility(subject, sent, 'all');
    if (isCompatible) return accepted;
    if (reasons === undefined || messages.length < reasons.length) reasons = messages;
    throw new RegistryError('the schema is not compatible', { status: INCOMPATIBLE, errorCode: INCOMPATIBLE, url: '' });
  };
  const registry: ListingRegistry = {
    config: client.config.bind(client),
    versions: client.versions.bind(client),
    register,
    lookup: client.lookup.bind(client),
    schemaById: client.schemaById.bind(client),
    schemaByGuid: client.schemaByGuid.bind(client),
    latestVersion: client.latestVersion.bind(client),
    latestWithMetadata: client.latestWithMetadata.bind(client),
    version: client.version.bind(client),
    latestTtlMs: client.latestTtlMs,
  };
  const own = (await ownConverted(converted, { registry, onWarning, ...(part && { part }) }).schemaFor('', ''))!;
  try {
    const { schema } = await own.registerIn!(subject, { isRegistering: true, normalize: false });
    return { text: schema };
  } catch (error) {
    if (!(error instanceof RegistryError) || error.status !== INCOMPATIBLE) throw error;
    return { reasons: reasons ?? [error.message] };
  }
}
