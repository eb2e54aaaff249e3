/** `millrace schema get`, `list` and `delete`. */
import type { RegisteredSchema } from '@millrace/serde/registry';
import { formatJson } from '@millrace/text';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import { readConcurrently } from './read-concurrently.js';
import { argument, versionOf, type SchemaCall } from './schema-call.js';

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
  const schemas = await readConcurrently(versions, (version) => client.version(subject, version));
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
