/**
 * `millrace schema export`, and its file: every version of every subject as one JSON object per line. The first line of a subject has
 * its `settings`, and the first line of the file also has those of contexts and of subjects without versions.
 */
import { parseSubject, qualifiedWithin } from '@millrace/schema/internal';
import type { SubjectVersion } from '@millrace/serde/registry';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { allSubjects, contextScopeOf, settingsOf, versionsOf, type CopiedVersion, type ScopeSettings } from './registry-contents.js';
import { writeOut, type SchemaCall } from './schema-call.js';

/** Referenced schemas come first, so that an import can resolve them. */
export async function exportSchemas(call: SchemaCall): Promise<number> {
  const { client, flags, io } = call;
  const [module] = call.args;
  const misplaced = (module === undefined ? (['name', 'draft', 'writes', 'subject', 'part'] as const) : (['prefix'] as const)).find(
    (name) => flags[name] !== undefined,
  );
  if (misplaced !== undefined)
    throw new ToolError(`Option --${misplaced} cannot be used ${module === undefined ? 'without' : 'with'} a module.`);
  if (module !== undefined) return (await import('./export-module.js')).exportModule(call, module);
  const versions = referencedFirst(await versionsOf(call, await allSubjects(client, flags.prefix)));
  const subjects = new Set(versions.map(({ subject }) => subject));
  const { settings, isComplete } = await settingsOf(call, ['', ...[...subjects].map(contextScopeOf), ...subjects], versions);
  const isWanted = (scope: string): boolean =>
    parseSubject(scope).name === '' || scope.startsWith(flags.prefix?.replace(/^:\*:/, contextScopeOf(scope)) ?? '');
  const wider = [...settings.keys()].filter((scope) => !subjects.has(scope) && isWanted(scope)).toSorted();
  const entriesOf = (scopes: readonly string[]): ScopeSettings[] => scopes.flatMap((scope) => settings.get(scope) ?? []);
  const lines: object[] = versions.map((one, index) =>
    subjects.delete(one.subject) ? { ...one, settings: entriesOf([...(index === 0 ? wider : []), one.subject]) } : one,
  );
  if (lines.length === 0 && flags.prefix === undefined) lines.push({ settings: entriesOf(wider) });
  writeOut(call, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  if (!isComplete)
    io.err('Warning: this registry does not list the settings of subjects without versions, such as aliases. Copy them by hand.');
  if (versions.some(({ ruleSet }) => /"type":"ENCRYPT/.test(JSON.stringify(ruleSet ?? {}))))
    io.err('Warning: the export has no encryption keys. Copy them through /dek-registry/v1/keks, or encrypted fields stay unreadable.');
  if (flags.out !== undefined) io.out(`${versions.length} schemas written to ${flags.out}`);
  return 0;
}

function referencedFirst(versions: readonly SubjectVersion[]): SubjectVersion[] {
  const byName = new Map(versions.map((version) => [`${version.version} ${version.subject}`, version]));
  const ordered = new Set<SubjectVersion>();
  const visiting = new Set<SubjectVersion>();
  const visit = (version: SubjectVersion): void => {
    if (ordered.has(version) || visiting.has(version)) return;
    visiting.add(version);
    for (const reference of version.references ?? []) {
      const needed = byName.get(`${reference.version} ${qualifiedWithin(version.subject, reference.subject)}`);
      if (needed !== undefined) visit(needed);
    }
    ordered.add(version);
  };
  versions.forEach(visit);
  return [...ordered];
}

export function readExport({ io }: SchemaCall, path: string): { versions: CopiedVersion[]; settings: ScopeSettings[] } {
  const lines = io
    .readText(path)
    .split('\n')
    .flatMap((line, index) => (line.trim() === '' ? [] : [parsedLine(line, `${path}:${index + 1}`)]));
  return { versions: referencedFirst(lines.flatMap(({ copied }) => copied ?? [])), settings: lines.flatMap(({ settings }) => settings) };
}

function parsedLine(line: string, place: string): { copied?: CopiedVersion; settings: ScopeSettings[] } {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (error) {
    throw new ToolError(`${place}: expected JSON: ${oneLine(error)}`);
  }
  const { settings = [], ...copied } = (typeof json === 'object' && json !== null ? json : {}) as CopiedVersion & {
    settings?: ScopeSettings[];
  };
  if (!Array.isArray(settings) || settings.some((one) => typeof one?.scope !== 'string'))
    throw new ToolError(`${place}: settings: expected a list of objects with a scope`);
  if (settings.length > 0 && Object.keys(copied).length === 0) return { settings };
  const { subject, version, id, schema } = copied;
  if (typeof subject !== 'string' || typeof schema !== 'string' || !Number.isInteger(version) || !Number.isInteger(id))
    throw new ToolError(`${place}: expected a line of \`millrace schema export\` with subject, version, id and schema`);
  return { copied, settings };
}
