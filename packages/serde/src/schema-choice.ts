/** Chooses the registered schema that a value is written with. */
import { checkCompatibility, type AnySchema } from '@millrace/schema';
import type { SchemaFormat } from './codec.js';
import { findSchema } from './find-schema.js';
import { existingKeySchema, refuseCommentedVersions, registersEveryChange } from './key-schema.js';
import type { FindOptions, OwnSchema } from './own-schema.js';
import { RegistryError } from './registry/registry-error.js';
import type { RegisteredSchema } from './registry/registry-api.js';
import type { SchemaChoiceOptions, SchemaContract, SerializerOptions } from './serde-options.js';

/** @throws RegistryError; TypeError if the options require a schema that was not given */
export async function chooseSchema(
  subject: string,
  own: OwnSchema | undefined,
  format: SchemaFormat<unknown>,
  options: SerializerOptions & SchemaContract,
  checkNew: NonNullable<FindOptions['checkNew']>,
): Promise<RegisteredSchema> {
  const chosen = await selectSchema(subject, own, format, options, checkNew);
  const isNamed = options.useSchemaId !== undefined && !isAutoRegistering(options);
  if (keepsId(subject, options) && !isNamed) await refuseCommentedVersions(options.registry, subject, chosen);
  return chosen;
}

function keepsId(subject: string, options: SerializerOptions): boolean {
  return !(registersEveryChange in options) && (options.part === undefined ? subject.endsWith('-key') : options.part === 'key');
}

async function selectSchema(
  subject: string,
  own: OwnSchema | undefined,
  format: SchemaFormat<unknown>,
  options: SerializerOptions & SchemaContract,
  checkNew: NonNullable<FindOptions['checkNew']>,
): Promise<RegisteredSchema> {
  const { registry, normalize = false, metadata, ruleSet } = options;
  const find = {
    normalize,
    isRegistering: isAutoRegistering(options),
    checkNew,
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
  };
  const kept = async (needed: OwnSchema): Promise<RegisteredSchema | undefined> =>
    keepsId(subject, options) ? existingKeySchema(registry, subject, needed, format, find, options.autoRegister === true) : undefined;
  if (find.isRegistering) {
    const needed = needOwn(own, 'autoRegister');
    return (await kept(needed)) ?? needed.registerIn?.(subject, find) ?? findSchema(registry, subject, needed, find);
  }
  if (options.useSchemaId !== undefined) return registry.schemaById(options.useSchemaId, subject);
  if (options.useLatestWithMetadata !== undefined) return existing(registry.latestWithMetadata(subject, options.useLatestWithMetadata));
  if (options.useLatestVersion === true) return existing(registry.latestVersion(subject));
  const needed = needOwn(own, 'autoRegister: false');
  return existing(findSchema(registry, subject, needed, find)).catch(async (error: unknown) => {
    const found = error instanceof RegistryError && error.isNotFound ? await kept(needed) : undefined;
    if (found === undefined) throw error;
    return found;
  });
}

/** Adds the next step to the registry's message that there is no such subject, version or schema. */
async function existing<T>(response: Promise<T>): Promise<T> {
  try {
    return await response;
  } catch (error) {
    // Other servers respond with 404 too, but without the registry's codes.
    if (!(error instanceof RegistryError) || !error.isNotFound || error.errorCode === error.status) throw error;
    const { message, status, errorCode, url } = error;
    throw new RegistryError(
      `${message.replace(/\.$/, '')}. Register a schema first, or let the serializer register its own schema with autoRegister: true`,
      { status, errorCode, url, cause: error },
    );
  }
}

/** Whether the chosen schema may change while the process runs. */
export function followsLatest(
  options: Pick<SchemaChoiceOptions, 'autoRegister' | 'useSchemaId' | 'useLatestVersion' | 'useLatestWithMetadata'>,
): boolean {
  return (
    !isAutoRegistering(options) &&
    options.useSchemaId === undefined &&
    (options.useLatestVersion === true || options.useLatestWithMetadata !== undefined)
  );
}

export function isAutoRegistering(options: SchemaChoiceOptions): boolean {
  return options.autoRegister ?? !isChosen(options);
}

/** Whether the serializer writes with its own schema, and not with one that the options select in the registry. */
export function writesOwnSchema(options: SchemaChoiceOptions): boolean {
  return isAutoRegistering(options) || !isChosen(options);
}

function isChosen(options: SchemaChoiceOptions): boolean {
  return options.useSchemaId !== undefined || options.useLatestWithMetadata !== undefined || options.useLatestVersion === true;
}

function needOwn(own: OwnSchema | undefined, what: string): OwnSchema {
  if (own === undefined)
    throw new TypeError(`${what} needs a schema: pass schema, or use useLatestVersion, useLatestWithMetadata or useSchemaId`);
  return own;
}

/** The chosen schema must be able to read data of the serializer's own schema. Otherwise values may not fit. */
export function checkChosen(own: OwnSchema, parsed: AnySchema, chosen: RegisteredSchema): void {
  if (own.parsed.canonicalString === parsed.canonicalString) return;
  const result = checkCompatibility(parsed, [{ schema: own.parsed, version: 0 }], 'BACKWARD');
  if (result.isCompatible || own.isReadableBy?.(parsed) === true) return;
  throw new TypeError(
    `the serializer's schema is not compatible with version ${chosen.version ?? '?'} (ID ${chosen.id}) in the registry: ${result.differences.map(({ text }) => text).join('; ')}`,
  );
}
