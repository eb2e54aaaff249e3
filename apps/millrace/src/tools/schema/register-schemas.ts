/** `millrace schema register`, for a file or a directory. */
import { RegistryError, type SchemaToRegister } from '@millrace/serde/registry';
import { printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import type { PlannedFile } from './directory-plan.js';
import { exportAdvice } from './export-advice.js';
import { refuseNewComments } from './key-comments.js';
import { inLayers, readConcurrently } from './read-concurrently.js';
import { argument, naming, schemaOfFile, type SchemaCall } from './schema-call.js';
import { ownVersion, subjectState, supersededWarning, type OwnVersion, type SubjectState } from './subject-state.js';

type Version = Pick<OwnVersion, 'version' | 'id'> & { readonly subject: string };

type Result = Partial<Version> & { readonly status?: 'new subject' | 'new version' | 'unchanged' | 'superseded' };

const INCOMPATIBLE = 409;

export async function registerSchemas(call: SchemaCall): Promise<number> {
  const { args, flags, io } = call;
  const first = argument(call, 0, 'subject');
  if (args.length === 1 && !(io.exists(first) && io.list(first) !== null))
    throw new ToolError(
      io.exists(first)
        ? `missing required argument 'file': ${first} is not a directory. Give the subject first, and then the file.`
        : `missing required argument 'file', or no such directory: ${first}. Check its spelling, or give a subject and a file.`,
    );
  const result = args.length === 1 ? await registerDirectory(call, first) : await registerFile(call, first, argument(call, 1, 'file'));
  if (flags.json) printJson(io, result);
  return 0;
}

async function registerFile(call: SchemaCall, subject: string, file: string): Promise<Result> {
  if (call.flags.exclude !== undefined) throw new ToolError('Option --exclude cannot be used with a subject.');
  const planned = { file, subject, schema: await schemaOfFile(call, file), imports: new Map() };
  const states = call.flags.dryRun ? await statesOf(call, [planned]) : new Map();
  const [result] = await carryOut(call, [planned], states, (error) => explainImports(call, file, error));
  return result!;
}

async function registerDirectory(call: SchemaCall, path: string): Promise<(Result & { readonly file: string })[]> {
  if (call.flags.reference !== undefined)
    throw new ToolError('Option --reference cannot be used with a directory: imports are resolved from the files.');
  const { planDirectory } = await import('./directory-plan.js');
  const files = await planDirectory(call, path);
  const results = await carryOut(call, files, await statesOf(call, files));
  return results.map((result, index) => ({ file: files[index]!.file, ...result }));
}

/** Looks the files up side by side. A real run needs no permission to read: it registers the files whose state is not known. */
async function statesOf(call: SchemaCall, files: readonly PlannedFile[]): Promise<Map<string, SubjectState>> {
  const states = new Map<string, SubjectState>();
  const found = new Map<string, Version>();
  for (const layer of inLayers(
    files,
    ({ file }) => file,
    ({ imports }) => imports.values(),
  ))
    await readConcurrently<PlannedFile, SubjectState | undefined>(
      layer,
      (one) => subjectState(call, one.subject, withReferences(one, found)),
      {
        onError: (error, { file }) => (call.flags.dryRun || isUnreachable(error) ? naming(file)(error) : undefined),
        onResult(state, { file, subject }) {
          if (state !== undefined) states.set(file, state);
          if (state?.own && (call.flags.dryRun || state.addsContract === false)) found.set(file, { subject, ...state.own });
        },
      },
    );
  return states;
}

function isUnreachable(error: unknown): boolean {
  return error instanceof RegistryError && error.status === 0;
}

/** Undefined if an import has no version. */
function withReferences({ schema, imports }: PlannedFile, versions: ReadonlyMap<string, Version>): SchemaToRegister | undefined {
  if (![...imports.values()].every((file) => versions.has(file))) return undefined;
  const references = Array.from(imports, ([name, file]) => ({
    name,
    subject: versions.get(file)!.subject,
    version: versions.get(file)!.version,
  }));
  return references.length === 0 ? schema : { ...schema, references };
}

/** Registers the files in their order, or prints what that would do. */
async function carryOut(
  call: SchemaCall,
  files: readonly PlannedFile[],
  states: ReadonlyMap<string, SubjectState>,
  explain?: (error: unknown) => Promise<never>,
): Promise<Result[]> {
  const { flags, io } = call;
  const done = new Map<string, Version>();
  const results: Result[] = [];
  const superseded: string[] = [];
  try {
    for (const planned of files) {
      const { file, subject } = planned;
      const state = states.get(file);
      // A schema whose imports are only planned has no references yet.
      const schema = withReferences(planned, done);
      if (schema && flags.moveKeys !== true && state?.addsContract !== false)
        await refuseNewComments(call.client, subject, schema, { normalize: flags.normalize === true }).catch(naming(file));
      const own =
        flags.dryRun || state?.addsContract === false
          ? state?.own
          : await register(call, subject, schema!, state).catch(naming(file)).catch(explain).catch(advising(planned));
      if (own !== undefined) done.set(file, { subject, version: own.version, id: own.id });
      results.push(flags.dryRun ? printPlan(call, planned, state!) : done.get(file)!);
      if (own === undefined) continue;
      if (!flags.dryRun && !flags.json) io.out(`${subject}: version ${own.version}, id ${own.id}`);
      if (own.respelling !== undefined) io.err(own.respelling);
      // The importers go first, because a version cannot be deleted while another one refers to it.
      if (own.later.length > 0) superseded.unshift(...supersededWarning(call, file, subject, own));
    }
  } finally {
    for (const line of superseded) io.err(line);
  }
  return results;
}

async function register(call: SchemaCall, subject: string, schema: SchemaToRegister, state: SubjectState | undefined): Promise<OwnVersion> {
  const { client, flags } = call;
  const normalize = flags.normalize === true;
  const { id, version: returned } = await client.register(subject, schema, { normalize });
  // Registries before 8.0 return only the ID.
  const version = returned ?? (await client.lookup(subject, schema, { normalize })).version;
  // The schema is registered, so a list that is not readable must not fail the command.
  const versions = state?.versions ?? (await client.versions(subject).catch(() => []));
  return ownVersion(call, subject, schema, { version, id }, versions);
}

function printPlan(
  { flags, io }: SchemaCall,
  { file, subject, remark }: PlannedFile,
  { versions, own, addsContract }: SubjectState,
): Result {
  const print = (text: string): void => (flags.json ? undefined : io.out(`${file} (${subject}): ${text}`));
  if (own === undefined) {
    const status = versions.length === 0 ? 'new subject' : 'new version';
    print(status === 'new subject' && remark !== undefined ? `${status}, ${remark}` : status);
    return { subject, status };
  }
  const { version, id, later } = own;
  print(later.length === 0 ? `unchanged, version ${version}` : `superseded, version ${version} of ${later.at(-1)}`);
  if (addsContract)
    io.err(`Warning: the config of subject ${subject} adds metadata or rules. If the latest version lacks them, ${file} adds a version.`);
  return { subject, status: later.length === 0 ? 'unchanged' : 'superseded', version, id };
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

function advising({ subject, mismatch }: PlannedFile): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RegistryError)) throw error;
    const advice = exportAdvice(subject, [error.message]) ?? (error.status === INCOMPATIBLE ? mismatch : undefined);
    throw advice === undefined ? error : new ToolError(`${error.message.replace(/\.$/, '')}. ${advice}`);
  };
}
