/** `millrace schema register`, `get`, `list` and `delete`. */
import { RegistryError, type RegisteredSchema } from '@millrace/serde/registry';
import { formatJson } from '@millrace/text';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import { exportAdvice, respellingWarning } from './export-advice.js';
import { argument, naming, schemaOfFile, versionOf, type SchemaCall } from './schema-call.js';

export async function registerSchema(call: SchemaCall): Promise<number> {
  const subject = argument(call, 0, 'subject');
  const schema = await schemaOfFile(call, argument(call, 1, 'file'));
  const normalize = call.flags.normalize === true;
  const { id, version: returned } = await call.client
    .register(subject, schema, { normalize })
    .catch(naming(argument(call, 1, 'file')))
    .catch((error: unknown) => explainImports(call, error))
    .catch(advising(subject));
  // Registries before 8.0 return only the ID.
  const version = returned ?? (await call.client.lookup(subject, schema, { normalize })).version;
  if (call.flags.json) printJson(call.io, { subject, version, id });
  else call.io.out(`${subject}: version ${version}, id ${id}`);
  const warning = await respellingWarning(call.client, subject, version, schema);
  if (warning !== undefined) call.io.err(warning);
  return 0;
}

/** `schema check` finds imports in the file's directory, which a registry cannot see. */
async function explainImports(call: SchemaCall, error: unknown): Promise<never> {
  if (!(error instanceof ToolError)) throw error;
  const { withImports } = await import('./check-schemas.js');
  if (withImports(call, argument(call, 1, 'file')) === undefined) throw error;
  throw new ToolError(
    `${error.message.replace(/\.$/, '')}. Register each file that it imports, and add --reference <name>=<subject>:<version> for it. The name is the full name of an Avro type, or the path in an import or $ref.`,
  );
}

function advising(subject: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RegistryError)) throw error;
    const advice = exportAdvice(subject, [error.message]);
    throw advice === undefined ? error : new ToolError(`${error.message.replace(/\.$/, '')}. ${advice}`);
  };
}

export async function getSchema(call: SchemaCall): Promise<number> {
  const schema = await requestedSchema(call);
  call.io.out(call.flags.json === true ? JSON.stringify(schema, null, 2) : schemaText(schema));
  return 0;
}

async function requestedSchema(call: SchemaCall): Promise<RegisteredSchema> {
  const { client, flags } = call;
  if (flags.id === undefined) return versionNamed(call, argument(call, 0, 'subject'), flags.version ?? 'latest');
  if (!/^\d{1,10}$/.test(flags.id)) throw new ToolError(`--id ${flags.id}: expected a number`);
  if (flags.version !== undefined) throw new ToolError('Options --id and --version cannot be specified together.');
  return client.schemaById(Number(flags.id), call.args[0]);
}

export function versionNamed({ client }: SchemaCall, subject: string, text: string): Promise<RegisteredSchema> {
  const version = versionOf(text);
  return version === 'latest' ? client.latestVersion(subject) : client.version(subject, version);
}

/** A schema in a readable form: JSON on several lines, Protobuf as stored. */
export function schemaText({ schemaType, schema }: RegisteredSchema): string {
  if (schemaType === 'PROTOBUF') return schema.trimEnd();
  try {
    return formatJson(schema);
  } catch {
    return schema;
  }
}

export async function listSubjects({ client, flags, args, io }: SchemaCall): Promise<number> {
  const deleted = flags.deleted === true;
  const [subject] = args;
  if (subject === undefined) {
    const subjects = await client.subjects({ ...(flags.prefix !== undefined && { prefix: flags.prefix }), deleted });
    if (flags.json) printJson(io, subjects);
    else for (const name of subjects) io.out(name);
    return 0;
  }
  const versions = await client.versions(subject, { deleted });
  const schemas = await Promise.all(versions.map((version) => client.version(subject, version)));
  if (flags.json) {
    printJson(
      io,
      schemas.map(({ version, id, schemaType }) => ({ subject, version, id, schemaType })),
    );
    return 0;
  }
  const width = columnWidth(versions, 7);
  printHeading(io, `${cell('version', width)}  ${cell('id', 8)}  type`);
  for (const { version, id, schemaType } of schemas) io.out(`${cell(version, width)}  ${cell(id, 8)}  ${schemaType}`);
  return 0;
}

export async function deleteSchemas(call: SchemaCall): Promise<number> {
  const { client, flags, io } = call;
  const subject = argument(call, 0, 'subject');
  const permanent = flags.permanent === true;
  const how = permanent ? 'deleted permanently' : 'deleted';
  if (flags.version !== undefined)
    io.out(`${subject}: version ${await client.deleteVersion(subject, versionOf(flags.version), { permanent })} ${how}`);
  else io.out(`${subject}: versions ${(await client.deleteSubject(subject, { permanent })).join(', ')} ${how}`);
  return 0;
}
