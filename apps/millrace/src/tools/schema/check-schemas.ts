/** `millrace schema check`. A schema is called compatible only after it has been compared with another one. */
import { checkCompatibility, type AnySchema } from '@millrace/schema';
import { formatChanges } from '@millrace/serde/internal';
import { printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import { checkSubject, compared, uncompared, withFormatChanges, type Verdict } from './check-subject.js';
import { exportAdvice } from './export-advice.js';
import { isOfTopic, localSchemas, mismatchAdvice, stemOf, subjectNames, type LocalSchema } from './local-schemas.js';
import { readConcurrently } from './read-concurrently.js';
import { subjectsOfUrl } from './registry-contents.js';
import { argument, naming, schemaOfFile, type SchemaCall } from './schema-call.js';

type FileVerdict = Verdict & { readonly file: string; readonly subject?: string };

export async function checkSchemas(call: SchemaCall): Promise<number> {
  const { args, flags, io } = call;
  const refuse = (names: readonly (keyof typeof flags)[], reason: string): void => {
    for (const name of names) if (flags[name] !== undefined) throw new ToolError(`Option --${name} cannot be used ${reason}.`);
  };
  if (flags.allowNew) refuse(['strict'], 'with --allow-new');
  if (flags.against === undefined) refuse(['level'], 'without --against: the registry has the compatibility level of each subject');
  else refuse(['version', 'normalize', 'url', 'user', 'token', 'ca', 'cert', 'key'], 'with --against, which uses no registry');
  if (args.length === 2) {
    refuse(['against', 'exclude'], 'with a subject');
    return checkFile(call, argument(call, 0, 'subject'), argument(call, 1, 'file'));
  }
  refuse(['reference'], 'without a subject: imports are resolved from the files');
  const invalid: FileVerdict[] = [];
  const read = (path: string): LocalSchema[] =>
    localSchemas(io, path, flags, (file, { message }) =>
      invalid.push({ file, isCompatible: false, isCompared: false, messages: [message] }),
    );
  const schemas = read(argument(call, 0, 'directory'));
  const all =
    flags.against === undefined ? await againstRegistry(call, schemas) : againstFiles(call, schemas, read(flags.against), flags.against);
  // A file that is invalid on one side was neither added nor removed.
  const verdicts = all.filter((one) => !invalid.some(({ file }) => file === one.file));
  if (flags.json) printJson(io, [...verdicts, ...invalid]);
  else for (const one of verdicts) print(call, one.subject === undefined ? one.file : `${one.file} (${one.subject})`, one);
  for (const one of verdicts) {
    if (one.subject === undefined || one.isCompatible) continue;
    advise(
      call,
      one.subject,
      one,
      mismatchAdvice(
        schemas.find(({ label }) => label === one.file)!,
        one.subject,
      ),
    );
  }
  for (const { messages } of invalid) io.err(messages[0]!);
  if (invalid.length > 0 || verdicts.some((verdict) => fails(call, verdict))) return 1;
  const lacksSubject = flags.against === undefined && verdicts.some(({ subject }) => subject === undefined);
  if (flags.allowNew || (!lacksSubject && verdicts.some(({ isCompared }) => isCompared))) return 0;
  io.err(`${lacksSubject ? 'A file has no subject in the registry' : 'Nothing was compared'}. If the schemas are new, add --allow-new.`);
  return 1;
}

async function checkFile(call: SchemaCall, subject: string, file: string): Promise<number> {
  const verdict = await checkSubject(call, subject, await schemaOfFile(call, file), withImports(call, file)).catch(naming(file));
  if (call.flags.json) printJson(call.io, { subject, ...verdict });
  else print(call, subject, verdict);
  advise(call, subject, verdict);
  return fails(call, verdict) ? 1 : 0;
}

/** Undefined leaves the verdict to the registry, which also explains an invalid schema. */
export function withImports({ io, flags }: SchemaCall, file: string): AnySchema | undefined {
  if (flags.reference !== undefined) return undefined;
  try {
    return localSchemas(io, file, flags).find(({ isWholeFile }) => isWholeFile)?.parsed;
  } catch {
    return undefined;
  }
}

async function againstRegistry(call: SchemaCall, schemas: readonly LocalSchema[]): Promise<FileVerdict[]> {
  const known = await subjectsOfUrl(call.client);
  const checked = await readConcurrently(
    schemas,
    async (local) => {
      const warnings: string[] = [];
      const io = { ...call.io, err: (line: string): void => void warnings.push(line) };
      return { verdicts: await checkLocal({ ...call, io }, local, known), warnings };
    },
    { onResult: ({ warnings }) => warnings.forEach((line) => call.io.err(line)) },
  );
  return checked.flatMap(({ verdicts }) => verdicts);
}

async function checkLocal(call: SchemaCall, local: LocalSchema, known: ReadonlySet<string>): Promise<FileVerdict[]> {
  const { label, parsed, isPart } = local;
  const names = subjectNames(local);
  const subjects = names.filter((name) => known.has(name));
  // The file of a topic needs its subject even if another file imports it.
  if (subjects.length === 0 && (!isPart || isOfTopic(local)))
    return [{ file: label, ...uncompared(`the registry has no subject ${names.join(' or ')}`) }];
  const schema = { schemaType: parsed.schemaType, schema: parsed.canonicalString };
  const verdicts: FileVerdict[] = [];
  for (const subject of subjects) verdicts.push({ file: label, subject, ...(await checkSubject(call, subject, schema, parsed)) });
  return verdicts;
}

function againstFiles(
  { io, flags, args }: SchemaCall,
  schemas: readonly LocalSchema[],
  olds: readonly LocalSchema[],
  path: string,
): FileVerdict[] {
  const areFiles = io.list(path) === null && io.list(args[0]!) === null;
  const pairs = new Map<LocalSchema, LocalSchema>();
  const left = new Set(olds);
  const hasName = (one: LocalSchema, old: LocalSchema): boolean => one.parsed.name !== undefined && one.parsed.name === old.parsed.name;
  const rules: (typeof hasName)[] = [
    (one, old) => one.label === old.label || (areFiles && one.isWholeFile && old.isWholeFile),
    (one, old) => one.file === old.file && hasName(one, old),
    // A file that was moved, renamed or converted to IDL must not escape the check.
    (one, old) => one.isWholeFile && old.isWholeFile && stemOf(one.file) === stemOf(old.file),
    hasName,
  ];
  for (const isPair of rules)
    for (const schema of schemas.filter((one) => !pairs.has(one))) {
      const old = [...left].find((candidate) => isPair(schema, candidate));
      if (old !== undefined && left.delete(old)) pairs.set(schema, old);
    }
  const verdicts = schemas.flatMap((schema): FileVerdict[] => {
    const old = pairs.get(schema);
    if (old === undefined) return schema.isPart ? [] : [{ file: schema.label, ...uncompared(`it is not in ${path}`) }];
    const { level = 'BACKWARD' } = flags;
    const verdict = compared(checkCompatibility(schema.parsed, [{ schema: old.parsed, version: 1 }], level));
    return [
      { file: schema.label, ...withFormatChanges({ io, flags }, schema.label, verdict, formatChanges(schema.parsed, old.parsed, level)) },
    ];
  });
  const removed = [...left].filter(({ isPart }) => !isPart).map(({ label }) => ({ file: label, ...uncompared(`it is only in ${path}`) }));
  return [...verdicts, ...removed];
}

function fails({ flags }: SchemaCall, { isCompatible, isCompared }: Verdict): boolean {
  return !isCompatible || (!isCompared && flags.strict === true);
}

function advise({ io }: SchemaCall, subject: string, { isCompatible, messages }: Verdict, otherwise?: string): void {
  const advice = isCompatible ? undefined : (exportAdvice(subject, messages) ?? otherwise);
  if (advice !== undefined) io.err(advice);
}

function print({ io }: SchemaCall, name: string, { isCompatible, isCompared, messages }: Verdict): void {
  if (isCompatible) return io.out(isCompared ? `${name}: compatible` : `${name}: not compared, because ${messages.join(', ')}`);
  io.out(`${name}: not compatible`);
  for (const message of messages) io.out(`  ${message}`);
}
