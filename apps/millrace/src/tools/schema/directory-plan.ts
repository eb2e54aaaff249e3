/** Chooses the order and the subjects for `schema register <directory>`, before anything is registered. */
import { extname } from 'node:path';
import type { SchemaToRegister } from '@millrace/serde/registry';
import { ToolError } from '../../cli/tool.js';
import { isOfTopic, localSchemas, mismatchAdvice, stemOf, subjectNames, type LocalSchema } from './local-schemas.js';
import { subjectsOfUrl } from './registry-contents.js';
import type { SchemaCall } from './schema-call.js';

export interface PlannedFile {
  readonly file: string;
  readonly subject: string;
  /** Without the references for `imports`. */
  readonly schema: SchemaToRegister;
  /** The imported files by the names of their references. */
  readonly imports: ReadonlyMap<string, string>;
  /** Said of a new subject in a dry run. */
  readonly remark?: string | undefined;
  /** The remedy if the subject may belong to another schema. */
  readonly mismatch?: string | undefined;
}

/** Warns of the subjects that `schema check` compares a file with, and that do not get it. */
export async function planDirectory({ client, flags, io }: SchemaCall, path: string): Promise<PlannedFile[]> {
  const all = localSchemas(io, path, flags);
  const known = await subjectsOfUrl(client);
  // A schema of Avro IDL contains the types that it uses, so those need no subjects.
  const isInlined = (one: LocalSchema): boolean => one.isPart && /\.avdl$/i.test(one.file) && !isOfTopic(one);
  const ordered = importsFirst(all.filter((one) => !isInlined(one) || subjectNames(one).some((name) => known.has(name))));
  const unused = new Set(all.filter(({ isPart }) => !isPart).map(({ label }) => label));
  const newSubjects = ordered.map((one) => newSubject(one, !unused.has(one.label)));
  const owners = new Map<string, string>();
  const chosen = ordered.map((schema, index) => {
    const own = newSubjects[index]!;
    const isFixed = isOfTopic(schema) || known.has(own);
    const subject = isFixed ? own : (subjectNames(schema).find((name) => known.has(name) && !newSubjects.includes(name)) ?? own);
    if (owners.has(subject))
      throw new ToolError(
        `${owners.get(subject)} and ${schema.label} would both be registered in subject ${subject}. Rename one, or use --exclude. ` +
          'A folder is no part of a subject: name the file after its topic, such as <topic>-value, or use `schema register <subject> <file>`.',
      );
    owners.set(subject, schema.label);
    return { schema, subject };
  });
  for (const { schema, subject } of chosen)
    for (const other of subjectNames(schema).filter((name) => known.has(name) && !owners.has(name)))
      io.err(
        `Warning: ${schema.label} goes to subject ${subject}, and subject ${other} is left out, although it matches too. ` +
          (/-(?:key|value)$/.test(other) && !isOfTopic(schema)
            ? `To use it instead, name the file ${other}${extname(schema.file)}.`
            : 'To update it too, use `schema register <subject> <file>`.'),
      );
  return chosen.map(({ schema, subject }) => ({
    file: schema.label,
    subject,
    schema: { schemaType: schema.parsed.schemaType, schema: schema.text },
    imports: new Map(Array.from(schema.imports(), ([name, { label }]) => [name, label])),
    remark: unused.has(schema.label) && !isOfTopic(schema) ? "which is no topic's, because it does not end in -key or -value" : undefined,
    mismatch: mismatchAdvice(schema, subject),
  }));
}

/** It is one of `subjectNames`, so that `schema check` finds it. */
function newSubject(schema: LocalSchema, isImported: boolean): string {
  const { file, parsed, isWholeFile } = schema;
  if (isOfTopic(schema) || (isWholeFile && !isImported)) return stemOf(file);
  return (parsed.schemaType === 'AVRO' ? parsed.name : undefined) ?? file.replace(/^(?:\.\.\/)+/, '');
}

/** Includes the imported files that are excluded, or outside of the directory. */
function importsFirst(schemas: readonly LocalSchema[]): LocalSchema[] {
  const ordered: LocalSchema[] = [];
  /** For each file, the files of all references below it, by their names. */
  const below = new Map<string, Map<string, string>>();
  const visit = (schema: LocalSchema, importers: readonly string[]): ReadonlyMap<string, string> => {
    const { label } = schema;
    if (below.has(label)) return below.get(label)!;
    const chain = [...importers, label];
    if (importers.includes(label))
      throw new ToolError(`${chain.join(' imports ')}, but references cannot form a cycle. Put these types into one file.`);
    const files = new Map<string, string>();
    for (const [own, imported] of schema.imports())
      for (const [name, file] of [[own, imported.label] as const, ...visit(imported, chain)]) {
        // A registry keeps one schema for each name, and would silently use it for both files.
        if ((files.get(name) ?? file) !== file)
          throw new ToolError(`${label}: the reference ${name} stands for both ${files.get(name)} and ${file}. Rename one of them.`);
        files.set(name, file);
      }
    below.set(label, files);
    ordered.push(schema);
    return files;
  };
  for (const schema of schemas) visit(schema, []);
  return ordered;
}
