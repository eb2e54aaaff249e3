/** `millrace schema import`: writes what the registry lacks of an export, so a second import catches up. */
import { isDeepStrictEqual } from 'node:util';
import { httpOf } from '@millrace/serde/internal';
import { RegistryError } from '@millrace/serde/registry';
import { oneLine } from '../../cli/one-line.js';
import { progressPace, shareText } from '../../cli/progress.js';
import { ToolError } from '../../cli/tool.js';
import {
  ALL_CONTEXTS,
  allSubjects,
  contextScopeOf,
  scopeName,
  scopePath,
  settingsOf,
  versionKey,
  versionsOf,
  type CopiedVersion,
  type ScopeSettings,
} from './registry-contents.js';
import { argument, type SchemaCall } from './schema-call.js';
import { readExport } from './transfer-schemas.js';

export async function importSchemas(call: SchemaCall): Promise<number> {
  const { client, flags, io } = call;
  const { versions, settings } = readExport(call, argument(call, 0, 'file'));
  const subjects = new Set(versions.map(({ subject }) => subject));
  const existing = await allSubjects(client);
  const present = await versionsOf(
    call,
    existing.filter((subject) => subjects.has(subject)),
  );
  const { settings: current } = await settingsOf(call, [...subjects, ...settings.map(({ scope }) => scope)], present);
  const others = existing.filter((subject) => !subjects.has(subject));
  const target = new ImportTarget(call, present, current);
  target.check(versions);
  const allowed = flags.replaceSettings ? settings : settings.map((one) => keepingOwn(call, one, current));
  const wanted = allowed.filter(({ scope, config, mode }) => {
    const old = current.get(scope);
    if (old === undefined || (isDeepStrictEqual(config, old.config) && mode === old.mode)) return false;
    const other = others.find((subject) => scope === ALL_CONTEXTS || scope === contextScopeOf(subject));
    if (other !== undefined)
      io.err(
        `Warning: ${scopeName(scope)} keeps its settings, because they also apply to ${other}, which is not in the file. The file has ${JSON.stringify({ config, mode })}.`,
      );
    return other === undefined;
  });
  try {
    if (flags.replaceSettings && settings.length > 0 && others.length === 0) await target.liftOverride();
    for (const one of wanted) await target.configure(one).catch(warning(call, `the settings of ${scopeName(one.scope)} are not copied`));
    await target.write(versions);
    for (const { scope, maxId = 0 } of settings) {
      if (maxId <= (current.get(scope)?.maxId ?? 0) || versions.some(({ subject, id }) => id >= maxId && contextScopeOf(subject) === scope))
        continue;
      await target.useUp(scope, maxId).catch(warning(call, `${scopeName(scope)} may assign IDs up to ${maxId} again`));
    }
  } finally {
    await target.setModes();
  }
  const inFile = new Set(settings.map(({ scope }) => scope));
  for (const { scope, config, mode } of settings.length === 0 ? [] : current.values())
    if (!inFile.has(scope) && scope !== ALL_CONTEXTS && !existing.includes(scope) && (config ?? mode) !== undefined)
      io.err(`Warning: the settings of ${scopeName(scope)} are not in the file, and stay.`);
  io.out(`${versions.length} schemas of ${subjects.size} subjects imported`);
  return 0;
}

/** Takes the file's config only where the registry has none. It takes no mode, which could block or allow registrations. */
function keepingOwn({ io }: SchemaCall, copied: ScopeSettings, current: ReadonlyMap<string, ScopeSettings>): ScopeSettings {
  const { scope } = copied;
  const old = current.get(scope);
  if (old === undefined) return copied;
  const warn = (kept: string, inFile: string = 'none'): void =>
    io.err(`Warning: ${scopeName(scope)} keeps ${kept}, but the file has ${inFile}. To copy that, use --replace-settings.`);
  // A config of a context would hide the one for all contexts.
  const isHiding = scope === contextScopeOf(scope) && copied.config !== undefined;
  const own = ownConfig(old) ?? (isHiding ? ownConfig(current.get(ALL_CONTEXTS)) : undefined);
  if (own !== undefined && !isDeepStrictEqual(own, copied.config)) warn(`the config ${JSON.stringify(own)}`, JSON.stringify(copied.config));
  if ((old.mode ?? 'READWRITE') !== (copied.mode ?? 'READWRITE'))
    warn(old.mode === undefined ? 'its mode' : `the mode ${old.mode}`, copied.mode);
  return { scope, config: own === undefined ? copied.config : old.config, mode: old.mode };
}

/** The widest scope shows the default level even if nobody has set one. */
function ownConfig(settings: ScopeSettings | undefined): ScopeSettings['config'] {
  const isDefault = settings?.scope === ALL_CONTEXTS && isDeepStrictEqual(settings.config, { compatibilityLevel: 'BACKWARD' });
  return isDefault ? undefined : settings?.config;
}

/** An account that may import schemas may lack the permission for the rest. */
function warning({ io }: SchemaCall, consequence: string): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof RegistryError) || error.isUnavailable) throw error;
    io.err(`Warning: ${consequence}: ${oneLine(error)}`);
  };
}

class ImportTarget {
  readonly #call: SchemaCall;
  readonly #present: Map<string, CopiedVersion>;
  readonly #current: ReadonlyMap<string, ScopeSettings>;
  /** The scopes that are in mode IMPORT, with the mode that each gets at the end. */
  readonly #finalModes = new Map<string, string | undefined>();
  /** Soft-deleted subjects whose versions are in the way. As in Confluent's registry, an import removes them. */
  readonly #replaced = new Set<string>();
  /** Versions that were soft-deleted and registered again under a new number, which removes the old one. */
  readonly #superseded: CopiedVersion[] = [];

  constructor(call: SchemaCall, present: readonly CopiedVersion[], current: ReadonlyMap<string, ScopeSettings>) {
    this.#call = call;
    this.#present = new Map(present.map((one) => [versionKey(one), one]));
    this.#current = current;
  }

  /** Mode IMPORT lets a version overwrite another one, whose records would become unreadable. @throws ToolError before any write */
  check(versions: readonly CopiedVersion[]): void {
    const live = new Set([...this.#present.values()].filter(({ deleted }) => !deleted).map(({ subject }) => subject));
    for (const one of versions) {
      const old = this.#present.get(versionKey(one));
      if (old === undefined || isSameSchema(old, one)) continue;
      if (!live.has(one.subject) && !one.deleted) this.#replaced.add(one.subject);
      else if (old.id !== one.id)
        throw new ToolError(
          `${versionKey(one)} has the ID ${old.id} in the registry, and ${one.id} in the file. Nothing was imported. If no record has the ID ${old.id}, ` +
            'remove that version with `schema delete --version`, and again with --permanent. Otherwise import into an empty registry.',
        );
    }
    const keys = new Set(versions.map(versionKey));
    for (const [key, old] of this.#present) {
      if (this.#replaced.has(old.subject)) this.#present.delete(key);
      if (this.#replaced.has(old.subject) || keys.has(key)) continue;
      const successor = versions.findLast(({ subject, id, version }) => id === old.id && subject === old.subject && version > old.version);
      if (successor !== undefined && !this.#present.has(versionKey(successor))) this.#superseded.push(old);
      else this.#call.io.err(`Warning: ${key} is in the registry, but not in the file.`);
    }
  }

  /** This mode of the default context overrides the modes of all subjects. */
  async liftOverride(): Promise<void> {
    if (this.#current.get('')?.mode === 'READONLY_OVERRIDE') await this.#open('');
  }

  async configure({ scope, config, mode }: ScopeSettings): Promise<void> {
    const { client, io } = this.#call;
    const old = this.#current.get(scope)!;
    await this.#open(scope);
    this.#finalModes.set(scope, mode);
    if (mode !== old.mode && (old.mode !== undefined || mode !== 'READWRITE'))
      io.err(`The mode of ${scopeName(scope)} becomes ${mode ?? 'the default'}, as in the file.`);
    if (isDeepStrictEqual(config, old.config)) return;
    if (old.config !== undefined) io.err(`The file replaces the config ${JSON.stringify(old.config)} of ${scopeName(scope)}.`);
    const removed = Object.fromEntries(Object.keys(old.config ?? {}).map((name) => [name, null]));
    const { compatibilityLevel: compatibility, ...members } = { ...removed, ...config };
    const path = scopePath('config', scope);
    await httpOf(client).call(
      config === undefined ? { method: 'DELETE', path } : { method: 'PUT', path, body: { ...members, compatibility } },
    );
  }

  async write(versions: readonly CopiedVersion[]): Promise<void> {
    const { io } = this.#call;
    for (const old of this.#superseded) await this.#writeOne({ ...old, deleted: true });
    // A version cannot be deleted while a live one refers to it, so referrers go first here, and new versions are deleted at once.
    for (const one of versions.toReversed()) if (this.#present.has(versionKey(one))) await this.#writeOne(one);
    const twins = new Map<string, CopiedVersion[]>();
    for (const one of versions.filter((version) => !this.#present.has(versionKey(version)))) {
      const key = `${one.id} ${one.subject}`;
      twins.set(key, [...(twins.get(key) ?? []), one]);
    }
    // A new version removes earlier soft-deleted ones with its ID, so it goes before them.
    const missing = [...twins.values()].flatMap((group) => group.toSorted((one, other) => other.version - one.version));
    const isDue = progressPace(io);
    for (const [index, one] of missing.entries()) {
      if (isDue()) io.progress(`Importing ${one.subject}: ${shareText(index, missing.length, 'schemas')}`);
      await this.#writeOne(one);
    }
  }

  /** Records may still have the ID of a schema that was deleted permanently. They must not be decoded with a later schema. */
  async useUp(context: string, id: number): Promise<void> {
    const { client } = this.#call;
    const subject = `${context}millrace-import-${id}`;
    await this.#open(subject);
    await client.importVersion(subject, { id, version: 1, schema: `{"type":"fixed","name":"Removed${id}","size":1}` });
    await client.deleteSubject(subject);
    await client.deleteSubject(subject, { permanent: true });
  }

  async setModes(): Promise<void> {
    const { client } = this.#call;
    for (const [scope, mode] of [...this.#finalModes].toReversed())
      await client.updateMode(mode ?? null, scope || undefined, { force: true });
  }

  async #writeOne(one: CopiedVersion): Promise<void> {
    const { client } = this.#call;
    const { subject, deleted = false, ...schema } = one;
    const old = this.#present.get(versionKey(one));
    if (old !== undefined && isSameSchema(old, one) && deleted === (old.deleted ?? false)) return;
    try {
      await this.#open(subject);
      // The registry accepts another spelling of the schema that has this ID, and refuses another schema.
      await client.importVersion(subject, schema);
      if (deleted) await client.deleteVersion(subject, one.version);
    } catch (error) {
      throw new ToolError(`${versionKey(one)}: ${oneLine(error)}`);
    }
  }

  async #open(scope: string): Promise<void> {
    if (this.#finalModes.has(scope)) return;
    const { client, io } = this.#call;
    const isReplaced = this.#replaced.has(scope);
    // Only `force` keeps the versions of the scope.
    await client.updateMode('IMPORT', scope || undefined, { force: !isReplaced });
    this.#finalModes.set(scope, this.#current.get(scope)?.mode);
    if (isReplaced) io.err(`Warning: the file replaces the soft-deleted versions of ${scope}.`);
  }
}

function isSameSchema(one: CopiedVersion, other: CopiedVersion): boolean {
  return (['id', 'schema', 'references', 'metadata', 'ruleSet'] as const).every((name) => isDeepStrictEqual(one[name], other[name]));
}
