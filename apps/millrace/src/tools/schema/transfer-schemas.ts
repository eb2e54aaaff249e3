/** `millrace schema export` and `import`: every version of every subject as one JSON object per line. */
import type { SchemaRegistryClient, SubjectVersion } from '@millrace/serde/registry';
import { progressPace, shareText } from '../../cli/progress.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { argument, writeOut, type SchemaCall } from './schema-call.js';

/** Referenced schemas come first, so that an import can resolve them. */
export async function exportSchemas(call: SchemaCall): Promise<number> {
  const { client, flags, io } = call;
  const [module] = call.args;
  const misplaced = (module === undefined ? (['name', 'draft', 'writes', 'subject'] as const) : (['prefix'] as const)).find(
    (name) => flags[name] !== undefined,
  );
  if (misplaced !== undefined)
    throw new ToolError(`Option --${misplaced} cannot be used ${module === undefined ? 'without' : 'with'} a module.`);
  if (module !== undefined) return (await import('./export-module.js')).exportModule(call, module);
  const versions: SubjectVersion[] = [];
  const subjects = await client.subjects(flags.prefix === undefined ? {} : { prefix: flags.prefix });
  const isDue = progressPace(io);
  for (const [index, subject] of subjects.entries()) {
    if (isDue()) io.progress(`Exporting ${subject}: ${shareText(index, subjects.length, 'subjects')}`);
    for (const version of await client.versions(subject)) versions.push(await client.version(subject, version));
  }
  const lines = referencedFirst(versions).map(({ subject, version, id, schemaType, schema, references, metadata, ruleSet }) =>
    JSON.stringify({
      subject,
      version,
      id,
      schemaType,
      ...(references && { references }),
      ...(metadata && { metadata }),
      ...(ruleSet && { ruleSet }),
      schema,
    }),
  );
  writeOut(call, lines.map((line) => `${line}\n`).join(''));
  if (flags.out !== undefined) io.out(`${lines.length} schemas written to ${flags.out}`);
  return 0;
}

/** Keeps the versions of a subject in their order. */
function referencedFirst(versions: readonly SubjectVersion[]): SubjectVersion[] {
  const byName = new Map(versions.map((version) => [`${version.version} ${version.subject}`, version]));
  const ordered = new Set<SubjectVersion>();
  const visiting = new Set<SubjectVersion>();
  const visit = (version: SubjectVersion): void => {
    if (ordered.has(version) || visiting.has(version)) return;
    visiting.add(version);
    const before = byName.get(`${version.version - 1} ${version.subject}`);
    if (before !== undefined) visit(before);
    for (const reference of version.references ?? []) {
      const needed = byName.get(`${reference.version} ${reference.subject}`);
      if (needed !== undefined) visit(needed);
    }
    ordered.add(version);
  };
  versions.forEach(visit);
  return [...ordered];
}

/** Keeps IDs and versions. Each subject is in mode IMPORT until the import ends. */
export async function importSchemas(call: SchemaCall): Promise<number> {
  const { client, io } = call;
  const path = argument(call, 0, 'file');
  const schemas = io
    .readText(path)
    .split('\n')
    .flatMap((line, index) => (line.trim() === '' ? [] : [schemaOfLine(line, `${path}:${index + 1}`)]));
  const subjects = [...new Set(schemas.map(({ subject }) => subject))];
  const modes = new Map<string, string | null>();
  try {
    for (const subject of subjects) {
      modes.set(subject, await modeOf(client, subject));
      await client.updateMode('IMPORT', subject);
    }
    const isDue = progressPace(io);
    for (const [index, { subject, ...schema }] of schemas.entries()) {
      if (isDue()) io.progress(`Importing ${subject}: ${shareText(index, schemas.length, 'schemas')}`);
      await importOne(client, subject, schema);
    }
  } finally {
    for (const [subject, mode] of modes) await client.updateMode(mode, subject);
  }
  io.out(`${schemas.length} schemas of ${subjects.length} subjects imported`);
  return 0;
}

async function importOne(client: SchemaRegistryClient, subject: string, schema: Omit<SubjectVersion, 'subject'>): Promise<void> {
  try {
    await client.importVersion(subject, schema);
  } catch (error) {
    throw new ToolError(`${subject} version ${schema.version}: ${oneLine(error)}`);
  }
}

/** Null if the subject has no mode of its own. */
async function modeOf(client: SchemaRegistryClient, subject: string): Promise<string | null> {
  try {
    return await client.mode(subject);
  } catch {
    return null;
  }
}

function schemaOfLine(line: string, place: string): SubjectVersion {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (error) {
    throw new ToolError(`${place}: expected JSON: ${oneLine(error)}`);
  }
  const { subject, version, id, schema } = (typeof json === 'object' && json !== null ? json : {}) as Partial<SubjectVersion>;
  if (typeof subject !== 'string' || typeof schema !== 'string' || !Number.isInteger(version) || !Number.isInteger(id))
    throw new ToolError(`${place}: expected a line of \`millrace schema export\` with subject, version, id and schema`);
  return json as SubjectVersion;
}
