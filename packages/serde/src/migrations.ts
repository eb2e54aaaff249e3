/** Finds the migration rules between the version that a value was written with and the version that the reader wants. */
import type { Rule } from '@millrace/schema';
import { undefinedIfNotFound } from './registry/registry-error.js';
import type { RegisteredSchema, SchemaRegistry, SubjectVersion } from './registry/registry-api.js';
import { contentOf } from './registry/schema-content.js';
import type { RuleMode } from './rules/rule-context.js';
import { selectRules } from './rules/select-rules.js';

/** The rules of one step. The rules of a version lead from the previous version to this one, and back. */
export interface Migration {
  readonly mode: Extract<RuleMode, 'UPGRADE' | 'DOWNGRADE'>;
  readonly rules: readonly Rule[];
  readonly schema: SubjectVersion;
}

export async function migrationsBetween(
  registry: SchemaRegistry,
  subject: string,
  writer: RegisteredSchema,
  target: SubjectVersion,
): Promise<readonly Migration[]> {
  if (writer.id === target.id) return [];
  const from = await versionOf(registry, subject, writer);
  if (from === undefined || from === target.version) return [];
  const mode = from < target.version ? 'UPGRADE' : 'DOWNGRADE';
  const [first, last] = mode === 'UPGRADE' ? [from, target.version] : [target.version, from];
  const steps: Migration[] = [];
  for (let version = first + 1; version <= last; version++) {
    const schema = version === target.version ? target : await existing(registry, subject, version);
    const rules = schema === undefined ? [] : selectRules(schema.ruleSet, 'migration', mode);
    if (schema !== undefined && rules.length > 0) steps.push({ mode, rules, schema });
  }
  return mode === 'UPGRADE' ? steps : steps.toReversed();
}

/** The version of the writer's schema in the subject; undefined if the subject does not have it. */
export async function versionOf(registry: SchemaRegistry, subject: string, writer: RegisteredSchema): Promise<number | undefined> {
  return (await registry.lookup(subject, contentOf(writer), { deleted: true }).catch(undefinedIfNotFound))?.version;
}

/** Permanently deleted versions leave gaps. */
function existing(registry: SchemaRegistry, subject: string, version: number): Promise<SubjectVersion | undefined> {
  return registry.version(subject, version).catch(undefinedIfNotFound);
}
