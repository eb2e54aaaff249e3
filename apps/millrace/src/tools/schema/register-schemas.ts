/** `millrace schema register`, for a file or a directory. */
import { RegistryError, type SchemaToRegister } from '@millrace/serde/registry';
import { printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import { exportAdvice, respellingWarning } from './export-advice.js';
import { argument, naming, schemaOfFile, type SchemaCall } from './schema-call.js';

interface Registered {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
}

export async function registerSchemas(call: SchemaCall): Promise<number> {
  const { args, flags, io } = call;
  const first = argument(call, 0, 'subject');
  const isDirectory = args.length === 1 && io.exists(first) && io.list(first) !== null;
  const result = isDirectory ? await registerDirectory(call, first) : await registerFile(call, first, argument(call, 1, 'file'));
  if (flags.json) printJson(io, result);
  return 0;
}

async function registerFile(call: SchemaCall, subject: string, file: string): Promise<Registered> {
  if (call.flags.exclude !== undefined) throw new ToolError('Option --exclude cannot be used with a subject.');
  const schema = await schemaOfFile(call, file);
  return register(call, subject, schema)
    .catch(naming(file))
    .catch((error: unknown) => explainImports(call, file, error))
    .catch(advising(subject));
}

async function registerDirectory(call: SchemaCall, path: string): Promise<(Registered & { readonly file: string })[]> {
  if (call.flags.reference !== undefined)
    throw new ToolError('Option --reference cannot be used with a directory: imports are resolved from the files.');
  const { planDirectory } = await import('./directory-plan.js');
  const done = new Map<string, Registered>();
  for (const { schema, subject: own } of await planDirectory(call, path)) {
    const references = Array.from(schema.imports(), ([name, { label }]) => {
      const { subject, version } = done.get(label)!;
      return { name, subject, version };
    });
    const content = { schemaType: schema.parsed.schemaType, schema: schema.text, ...(references.length > 0 && { references }) };
    done.set(schema.label, await register(call, own, content).catch(naming(schema.label)).catch(advising(own)));
  }
  return Array.from(done, ([file, registered]) => ({ file, ...registered }));
}

async function register({ client, flags, io }: SchemaCall, subject: string, schema: SchemaToRegister): Promise<Registered> {
  const normalize = flags.normalize === true;
  const { id, version: returned } = await client.register(subject, schema, { normalize });
  // Registries before 8.0 return only the ID.
  const version = returned ?? (await client.lookup(subject, schema, { normalize })).version;
  if (!flags.json) io.out(`${subject}: version ${version}, id ${id}`);
  const warning = await respellingWarning(client, subject, version, schema);
  if (warning !== undefined) io.err(warning);
  return { subject, version, id };
}

/** `schema check` finds imports in the file's directory, which a registry cannot see. */
async function explainImports(call: SchemaCall, file: string, error: unknown): Promise<never> {
  if (!(error instanceof ToolError)) throw error;
  const { withImports } = await import('./check-schemas.js');
  if (withImports(call, file) === undefined) throw error;
  throw new ToolError(
    `${error.message.replace(/\.$/, '')}. Use \`schema register <directory>\`. Or register each file that it imports, and add --reference <name>=<subject>:<version> for it. The name is the full name of an Avro type, or the path in an import or $ref.`,
  );
}

function advising(subject: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RegistryError)) throw error;
    const advice = exportAdvice(subject, [error.message]);
    throw advice === undefined ? error : new ToolError(`${error.message.replace(/\.$/, '')}. ${advice}`);
  };
}
