/** `schemas` of a cluster file: the subjects of a schema registry. */
import { type AnySchema, checkCompatibility, type CompatibilityLevel, type SchemaReference, type SchemaType } from '@millrace/schema';
import { allSchemaTypes, compatibilityLevel, compatibilityLevels, referencesWithin } from '@millrace/schema/internal';
import { parseRegistered } from '@millrace/serde/internal';
import { RegistryError, type SchemaRegistryClient, type SubjectVersion } from '@millrace/serde/registry';
import { refuseNewComments } from '../schema/key-comments.js';
import { inLayers, nested, readConcurrently } from '../schema/read-concurrently.js';
import { qualifiedByUrl } from '../schema/registry-contents.js';
import { evidentSchemaType, readSchemaFile } from '../schema/schema-type.js';
import { schemaText } from '../schema/subject-actions.js';
import type { Entry, Plan, Section, Step, Target } from './section.js';
import { belongsToProgram } from './topics-section.js';

interface WantedSchema extends Entry {
  readonly resource: string;
  readonly subject: string;
  readonly schema: string;
  readonly schemaType: SchemaType;
  readonly references: readonly SchemaReference[];
  readonly compatibility: CompatibilityLevel | undefined;
}

interface SubjectPlan {
  readonly steps: readonly Step[];
  readonly note?: string;
  readonly error?: unknown;
}

/** The version of a reference without a number, and of a schema that is not registered yet. */
const LATEST = -1;

export const schemasSection: Section<WantedSchema> = {
  async read(at, io) {
    const fields = at.members(['subject'], ['file', 'schema', 'type', 'references', 'compatibility']);
    if ((fields.file === undefined) === (fields.schema === undefined)) throw at.expected('either file or schema');
    const schema = fields.schema?.text() ?? (await readSchemaFile(io, fields.file!.path()));
    const schemaType = fields.type?.choice(allSchemaTypes) ?? evidentSchemaType(fields.file?.text(), schema);
    if (schemaType === undefined) throw at.error('type is missing: expected AVRO, JSON or PROTOBUF');
    const references = (fields.references?.items() ?? []).map((item) => {
      const { name, subject, version } = item.members(['name', 'subject'], ['version']);
      return { name: name.text(), subject: subject.text(), version: version?.wholeNumber(1, 2 ** 31 - 1) ?? LATEST };
    });
    // The registry lists the subjects of the default context without a prefix, and --prune compares with that list.
    const subject = fields.subject.text().replace(/^:\.:/, '');
    const compatibility = fields.compatibility?.choice(compatibilityLevels);
    return { at, resource: `subject ${subject}`, subject, schema, schemaType, references, compatibility };
  },

  async plan(entries, target, plan) {
    const { registry } = target;
    if (registry === null) {
      if (entries.length === 0 && !target.prunes) return;
      if (!target.isDevelopment) throw new Error('schemas need a registry. Pass --schema-registry, or set SCHEMA_REGISTRY_URL');
      return void plan.notes.push('The schemas are skipped, because no registry is given.');
    }
    registry.forget();
    const subjects = await registry.subjects();
    const wanted = new Map(entries.map((entry) => [entry.subject, entry]));
    const planned = new Map<string, SubjectVersion>();
    const ordered = referencedFirst(wanted.keys(), (name) => referencedBy(wanted.get(name))).flatMap((name) => wanted.get(name) ?? []);
    const plans = new Map<WantedSchema, SubjectPlan>();
    for (const layer of inLayers(ordered, ({ subject }) => subject, referencedBy))
      await readConcurrently(layer, (entry) => planSubject(entry, registry, planned), {
        onError: (error) => ({ steps: [], error }),
        onResult: (own, entry) => plans.set(entry, own),
      });
    for (const entry of ordered) {
      const { steps, note, error } = plans.get(entry)!;
      plan.steps.push(...steps);
      if (note !== undefined) plan.notes.push(note);
      if (error !== undefined) await plan.attempt(entry.at, () => Promise.reject(error));
    }
    // With a context in the URL, the registry lists other names than the file has, and --prune would delete the file's subjects.
    const listed = entries.map((entry) => ({ ...entry, subject: qualifiedByUrl(registry, entry.subject) }));
    await planDeletions(subjects, new Map([...entries, ...listed].map((entry) => [entry.subject, entry])), registry, target, plan);
  },

  async export({ registry }) {
    if (registry === null) return null;
    const subjects = (await registry.subjects()).filter((name) => !isOfProgram(name)).toSorted();
    return readConcurrently(subjects, async (subject) => {
      const latest = await registry.latestVersion(subject);
      const references = [];
      for (const { version, ...reference } of latest.references ?? []) {
        const [other] = referencedBy({ subject, references: [{ ...reference, version }] });
        // Another registry gives the referenced schema another version number.
        references.push({ ...reference, ...((await registry.latestVersion(other!)).version !== version && { version }) });
      }
      const compatibility = (await registry.config(subject).catch(nullIfMissing))?.compatibilityLevel;
      const schema = `${schemaText(latest)}\n`;
      return { subject, type: latest.schemaType, compatibility, ...(references.length > 0 && { references }), schema };
    });
  },
};

/** @param planned gets the version that the subject has in the file, for the entries that reference it */
async function planSubject(
  wanted: WantedSchema,
  registry: SchemaRegistryClient,
  planned: Map<string, SubjectVersion>,
): Promise<SubjectPlan> {
  const { resource, subject, schema, schemaType, compatibility } = wanted;
  const latestVersion = async (name: string): Promise<SubjectVersion> => planned.get(name) ?? registry.latestVersion(name);
  const references: SchemaReference[] = [];
  for (const [index, name] of referencedBy(wanted).entries()) {
    const reference = wanted.references[index]!;
    references.push(reference.version === LATEST ? { ...reference, version: (await latestVersion(name)).version } : reference);
  }
  const content = { schema, schemaType, references };
  const awaitsReference = references.some(({ version }) => version === LATEST);
  const versions = { latestVersion, version: registry.version.bind(registry) };
  const parsed = await parseRegistered(versions, { ...content, subject });

  const steps: Step[] = [];
  const level = compatibility && (await registry.config(subject).catch(nullIfMissing))?.compatibilityLevel;
  if (compatibility !== undefined && compatibility !== level)
    steps.push({
      phase: 'write',
      changes: [{ action: 'update', resource, detail: `compatibility ${level ?? '(default)'} -> ${compatibility}` }],
      run: () => registry.updateConfig({ compatibility }, subject),
    });

  const latest = await registry.latestVersion(subject).catch(nullIfMissing);
  // A new version inherits metadata and rules, which the file does not have.
  const inherited = { ...(latest?.metadata && { metadata: latest.metadata }), ...(latest?.ruleSet && { ruleSet: latest.ruleSet }) };
  const lookup = (more: object): Promise<SubjectVersion | null> => registry.lookup(subject, { ...content, ...more }).catch(nullIfMissing);
  const found = latest === null || awaitsReference ? null : ((await lookup(inherited)) ?? (await lookup({})));
  planned.set(subject, found ?? { ...content, subject, id: -1, version: LATEST });
  if (found !== null) {
    if (found.version === latest?.version) return { steps };
    return { steps, note: `The file has version ${found.version} of ${resource}. Version ${latest?.version} stays the latest.` };
  }

  await parseRegistered(versions, { ...content, subject }, true);
  if (latest !== null) {
    await refuseNewComments(registry, subject, content, { parsed });
    const problems =
      awaitsReference || compatibility !== level
        ? await incompatibilities(wanted, parsed, registry)
        : await registry
            .checkCompatibility(subject, content, 'all')
            .then((result) => (result.is_compatible ? null : (result.messages ?? [])));
    if (problems !== null) throw new Error(`${resource}: the schema is incompatible with an earlier version. ${problems.join(' ')}`);
  }
  steps.push({
    phase: 'write',
    changes: [latest === null ? { action: 'create', resource, detail: schemaType } : { action: 'update', resource, detail: 'new version' }],
    run: () => registry.register(subject, content),
  });
  return { steps };
}

/** The registry cannot check with a level or a reference that it does not have yet. Null if the schema is compatible. */
async function incompatibilities(
  { subject, compatibility }: WantedSchema,
  parsed: AnySchema,
  registry: SchemaRegistryClient,
): Promise<string[] | null> {
  const config = { ...(await registry.config()), ...(await registry.config(subject, { defaultToGlobal: true })) };
  const level = compatibility ?? compatibilityLevel(config.compatibilityLevel ?? '') ?? 'BACKWARD';
  const previous = await readConcurrently(
    (await registry.versions(subject)).slice(level.endsWith('_TRANSITIVE') ? 0 : -1),
    async (version) => ({ version, schema: await parseRegistered(registry, await registry.version(subject, version)) }),
    nested,
  );
  const policy = config.compatibilityPolicy === 'LENIENT' ? 'LENIENT' : 'STRICT';
  const { isCompatible, differences } = checkCompatibility(parsed, previous, level, { policy });
  return isCompatible ? null : differences.map(({ text }) => text);
}

/** A registry refuses to delete a subject while any version of another one references it. */
async function planDeletions(
  subjects: readonly string[],
  wanted: ReadonlyMap<string, WantedSchema>,
  registry: SchemaRegistryClient,
  target: Target,
  plan: Plan,
): Promise<void> {
  const surplus = new Set(subjects.filter((subject) => !wanted.has(subject) && !isOfProgram(subject)));
  const stored = new Map(subjects.map((subject): [string, string[]] => [subject, []]));
  if (target.prunes && surplus.size > 0) {
    const listed = await readConcurrently(subjects, async (subject) =>
      (await registry.versions(subject)).map((version) => ({ subject, version })),
    );
    await readConcurrently(listed.flat(), async ({ subject, version }) => referencedBy(await registry.version(subject, version)), {
      onResult: (names, { subject }) => stored.get(subject)!.push(...names),
    });
  }
  const referencesOf = (subject: string): string[] => [...(stored.get(subject) ?? []), ...referencedBy(wanted.get(subject))];
  for (const subject of referencedFirst([...wanted.keys(), ...subjects.filter(isOfProgram)], referencesOf))
    if (surplus.delete(subject) && target.prunes) plan.notes.push(`The subject ${subject} is kept, because another one references it.`);
  for (const subject of referencedFirst(surplus, referencesOf).toReversed())
    if (surplus.has(subject))
      plan.prune(target, {
        phase: 'delete',
        changes: [{ action: 'delete', resource: `subject ${subject}`, dataLoss: 'all its versions are soft-deleted' }],
        run: () => registry.deleteSubject(subject),
      });
}

function referencedBy(schema: Pick<SubjectVersion, 'subject' | 'references'> | undefined): string[] {
  return schema === undefined ? [] : referencesWithin(schema.subject, schema.references).map(({ subject }) => subject);
}

/** The subjects and all that they reference, each after its references. */
function referencedFirst(subjects: Iterable<string>, referencesOf: (subject: string) => string[]): string[] {
  const seen = new Set<string>();
  const visit = (subject: string): string[] => {
    if (seen.has(subject)) return [];
    seen.add(subject);
    return [...referencesOf(subject).flatMap(visit), subject];
  };
  return [...subjects].flatMap(visit);
}

function isOfProgram(subject: string): boolean {
  return belongsToProgram(subject.replace(/-(?:key|value)$/, ''));
}

function nullIfMissing(error: unknown): null {
  if (error instanceof RegistryError && error.isNotFound) return null;
  throw error;
}
