/** Keys and values that follow schemas of a registry, as JSON text. Loaded only if a registry is used. */
import {
  avroSerializer,
  RegistryError,
  SchemaRegistryClient,
  type Part,
  type RegisteredSchema,
  type SchemaToRegister,
} from '@millrace/serde';
import { JsonTextDecoder, jsonTextEncoder, schemaIdOf, type DecodedText, type LogicalForm } from '@millrace/serde/internal';
import { parseSchema, type SchemaType } from '@millrace/schema';
import { oneLine } from '../../cli/one-line.js';
import { refuseNewComments } from '../schema/key-comments.js';
import { naming } from '../schema/schema-call.js';
import { ToolError } from '../../cli/tool.js';
import { confluentDecimals, refuseDecimal } from './ambiguous-decimals.js';
import type { SchemaFlags, SchemaFormat } from './console-producer-options.js';
import type { Deserializer } from './deserializers.js';
import type { PartEncoder } from './json-line.js';
import type { ConsumedRecord, RecordToSend } from './ports.js';
import { registryAddress, type RegistryAccess } from './registry-access.js';

async function connect(access: RegistryAccess): Promise<SchemaRegistryClient> {
  return new SchemaRegistryClient({ ...registryAddress(access), maxRetries: 1, ...(await access.readHttp()) });
}

const utf8 = new TextEncoder();

/** Decodes what was written with a schema. Other bytes are printed as they are, or refused if `isStrict`. */
export async function registryDeserializer(
  access: RegistryAccess,
  part: Part,
  isStrict: boolean,
  form?: LogicalForm,
): Promise<Deserializer> {
  const decoder = new JsonTextDecoder({ registry: await connect(access), part }, form);
  const withSchema = (bytes: Uint8Array, record: ConsumedRecord): Promise<DecodedText> | null => {
    if (schemaIdOf(bytes, record.headers, part) !== null)
      return decoder.decode(record.topic, bytes, record.headers) as Promise<DecodedText>;
    if (!isStrict) return null;
    throw new ToolError(`offset ${record.offset} of ${record.topic}-${record.partition}: the ${part} was not written with a schema`);
  };
  const deserialize = (bytes: Uint8Array, record: ConsumedRecord): Uint8Array | Promise<Uint8Array> =>
    withSchema(bytes, record)?.then(({ text }) => utf8.encode(text)) ?? bytes;
  return Object.assign(deserialize, { withSchema });
}

const schemaTypes: Readonly<Record<SchemaFormat, SchemaType>> = { avro: 'AVRO', json: 'JSON', protobuf: 'PROTOBUF' };

export async function registrySerializer(
  access: RegistryAccess,
  topic: string,
  part: Part,
  flags: SchemaFlags,
  warn: (line: string) => void,
): Promise<PartEncoder['encode']> {
  const registry = await connect(access);
  const encode = await jsonTextEncoder({ registry, part }, topic, await chosenSchema(registry, `${topic}-${part}`, flags));
  const form = flags.logicalTypes ?? (flags.hasConfluentReader ? confluentDecimals(warn) : refuseDecimal);
  return (text, messageName, source = text) => encode(text, messageName, { form, source });
}

/** Registers the schema of an Avro container file, and returns its values as records. */
export async function containerRecords(
  access: RegistryAccess,
  topic: string,
  flags: SchemaFlags,
  input: AsyncIterable<Uint8Array>,
): Promise<AsyncGenerator<RecordToSend>> {
  const { openContainer, storedValues } = await import('./avro-container.js');
  const { schema, values } = await openContainer(input);
  const [registry, subject] = [await connect(access), `${topic}-value`];
  const { id } = await chosenSchema(registry, subject, { ...flags, text: schema, file: 'standard input' });
  // Copying the bytes would bypass the rules of the subject, such as the encryption of fields.
  const serializer = avroSerializer<unknown>({ registry, useSchemaId: id, subjectName: () => subject, ...storedValues });
  return (async function* () {
    let number = 0;
    for await (const value of values) {
      number++;
      try {
        yield { key: null, value: await serializer.serialize(topic, value), headers: [] };
      } catch (error) {
        throw new ToolError(`record ${number}: ${oneLine(error)}`);
      }
    }
  })();
}

async function chosenSchema(client: SchemaRegistryClient, subject: string, flags: SchemaFlags): Promise<RegisteredSchema> {
  const { format, text, id, references } = flags;
  const wanted = format === null ? undefined : schemaTypes[format];
  if (text !== undefined && id === undefined) {
    const parsed = references === undefined ? [] : (JSON.parse(references) as NonNullable<SchemaToRegister['references']>);
    const own = { schema: text, schemaType: wanted ?? 'AVRO', references: parsed };
    if (flags.autoRegister) await refuseNewComments(client, subject, own);
    const registered = await (flags.autoRegister ? client.register(subject, own) : lookedUp(client, subject, own, flags.file)).catch(
      naming(flags.file),
    );
    return client.schemaById(registered.id, subject);
  }
  const found = await (id === undefined ? client.latestVersion(subject) : client.schemaById(id, subject)).catch((error: unknown) => {
    if (!(error instanceof RegistryError) || !error.isNotFound) throw error;
    throw new ToolError(`${oneLine(error)} Register a schema first, or give one with --value-schema or --key-schema.`);
  });
  if (wanted !== undefined && wanted !== found.schemaType)
    throw new ToolError(`the schema of ${subject} is of type ${found.schemaType}, not ${wanted}`);
  return found;
}

/** Versions of Millrace differ in the docs and the order of attributes that they make of Avro IDL. Neither changes the encoding. */
async function lookedUp(
  client: SchemaRegistryClient,
  subject: string,
  own: SchemaToRegister,
  file: string | undefined,
): Promise<RegisteredSchema> {
  try {
    return await client.lookup(subject, own);
  } catch (error) {
    if (!(error instanceof RegistryError) || !error.isNotFound || !/\.avdl$/i.test(file ?? '')) throw error;
    const keyOf = (schema: string): string =>
      parseSchema('AVRO', { schema })
        .normalize()
        .canonicalString.replaceAll(/,"doc":"(?:[^"\\]|\\.)*"/g, '');
    for (const number of (await client.versions(subject)).toReversed()) {
      const version = await client.version(subject, number);
      if (version.schemaType === 'AVRO' && !version.references?.length && keyOf(version.schema) === keyOf(own.schema)) return version;
    }
    throw error;
  }
}
