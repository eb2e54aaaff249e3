/** `topics` of a cluster file. */
import type { Admin, ConfigChange, ConfigEntry, TopicDescription } from '@millrace/admin';
import { describePlan, type Goal } from '@millrace/balancer';
import { isInternalTopic } from '@millrace/admin/internal';
import { replicationFactors } from '@millrace/admin/internal/current-factors';
import { inheritedValue } from '@millrace/admin/internal/data-loss';
import { oneLine } from '../../cli/one-line.js';
import { bytesText, runGoal } from '../balance/run-goal.js';
import { describeEachConfig } from '../batches.js';
import { type Change, type Entry, type Plan, type Section, sortedBy, type Step, type Target } from './section.js';
import { FEWER_COPIES, hasValue, partitionsChange, settingChanges } from './topic-settings.js';
import { MIN_IN_SYNC_REPLICAS, PlannedRisks } from './planned-risks.js';
import type { Field } from './yaml-field.js';

interface WantedTopic extends Entry {
  readonly resource: string;
  readonly topic: string;
  readonly partitions: number | undefined;
  readonly replicationFactor: number | undefined;
  readonly config: readonly { readonly at: Field; readonly name: string; readonly value: string }[];
}

interface ExistingTopic extends TopicDescription {
  readonly configs: readonly ConfigEntry[];
  /** The distinct replication factors of its partitions, after and before the running reassignments. */
  readonly factors: readonly number[];
}

export const topicsSection: Section<WantedTopic> = {
  read(at) {
    const { name, partitions, replicationFactor, config } = at.members(['name'], ['partitions', 'replicationFactor', 'config']);
    return {
      at,
      resource: `topic ${name.text()}`,
      topic: name.text(),
      partitions: partitions?.wholeNumber(1, 2 ** 31 - 1),
      replicationFactor: replicationFactor?.wholeNumber(1, 2 ** 15 - 1),
      config: (config?.entries() ?? []).map((field) => {
        const values = field.oneOrMore().map((item) => item.text({ mayBeEmpty: true }));
        return { at: field, name: field.name, value: values.join() };
      }),
    };
  },

  async plan(entries, target, plan) {
    const { admin } = target;
    const names = new Set(entries.map(({ topic }) => topic));
    const all = await admin.describeTopics(null);
    const listed = all.filter(({ topic }) => names.has(topic));
    const existing = await withSettings(admin, listed);
    const maxFactor = target.isDevelopment ? (await admin.describeCluster({ includeFencedBrokers: true })).brokers.length : Infinity;
    const isCapped = ({ replicationFactor = 0 }: WantedTopic): boolean => replicationFactor > maxFactor;
    if (entries.some(isCapped)) plan.notes.push(`Replication factors are limited to ${maxFactor}, the number of brokers.`);
    const altered = entries.flatMap((entry) => {
      const found = existing.get(entry.topic);
      return found === undefined ? [] : { topic: entry.topic, configs: found.configs, changes: configChanges(entry, found, target) };
    });
    const shown = await settingChanges(admin, altered, target.io.nowMs());
    const risks = new PlannedRisks(admin);
    const newNames = new Map<string, string>();
    await plan.attemptEach(entries, async (entry, own) => {
      const wanted = isCapped(entry) ? { ...entry, replicationFactor: maxFactor } : entry;
      const found = existing.get(wanted.topic);
      if (found !== undefined) return planUpdate(wanted, found, shown.get(wanted.topic)!, target, own, risks);
      // The cluster validates each new topic alone, so it would notice this only after it has created the first.
      const key = wanted.topic.replaceAll('.', '_');
      if (newNames.has(key)) throw new Error(`${wanted.resource} collides with ${newNames.get(key)}: Kafka treats . and _ alike`);
      newNames.set(key, wanted.topic);
      own.steps.push(await creation(wanted, admin, risks));
    });
    for (const { topic, topicId } of sortedBy(all, (one) => one.topic))
      if (!names.has(topic) && !belongsToProgram(topic))
        plan.prune(target, {
          phase: 'delete',
          changes: [{ action: 'delete', resource: `topic ${topic}`, dataLoss: 'all its records are deleted' }],
          // The ID spares a topic that somebody has created under this name since the plan.
          run: () => admin.deleteTopics([{ topicId }]),
        });
  },

  async export({ admin, io }) {
    const all = await admin.describeTopics(null);
    const own = all.filter(({ topic }) => !belongsToProgram(topic));
    // Only its name suggests that such a topic belongs to Streams, so it can be one of the user's own.
    const guessed = all
      .map(({ topic }) => topic)
      .filter((topic) => belongsToProgram(topic) && !isInternalTopic({ topic, isInternal: false }));
    if (guessed.length > 0)
      io.err(`Left out, because Streams gives its topics such names: ${guessed.toSorted().join(', ')}. Add those that are your own.`);
    return sortedBy((await withSettings(admin, own)).values(), ({ topic }) => topic).map(({ topic, partitions, factors, configs }) => {
      const overrides = sortedBy(configs.filter(isOverride), ({ name }) => name).map((entry) => [entry.name, exportedValue(entry)]);
      return {
        name: topic,
        partitions: partitions.length,
        ...(factors.length === 1 && { replicationFactor: factors[0] }),
        ...(overrides.length > 0 && { config: Object.fromEntries(overrides) }),
      };
    });
  },
};

/** Kafka, the registry, Connect, MirrorMaker and Streams create these topics themselves, and keep their state in them. */
export function belongsToProgram(topic: string): boolean {
  return (
    isInternalTopic({ topic, isInternal: false }) ||
    /-(?:changelog|repartition)$|-subscription-(?:registration|response)-(?:\d+-)?topic$/i.test(topic)
  );
}

/** The lists of throttled replicas belong to a running reassignment. */
function isOverride({ name, value, source }: ConfigEntry): boolean {
  return source === 'DYNAMIC_TOPIC_CONFIG' && value !== null && !name.endsWith('.replication.throttled.replicas');
}

function exportedValue({ type, value }: ConfigEntry): unknown {
  if (type === 'BOOLEAN') return value === 'true';
  return String(Number(value)) === value ? Number(value) : value;
}

async function withSettings(admin: Admin, topics: readonly TopicDescription[]): Promise<Map<string, ExistingTopic>> {
  const factorsOf = await replicationFactors(admin);
  const existing = new Map<string, ExistingTopic>();
  const byName = new Map(topics.map((one) => [one.topic, one]));
  await describeEachConfig(admin, 'topic', [...byName.keys()], ({ name, configs, error }) => {
    if (error?.name === 'UNKNOWN_TOPIC_OR_PARTITION') return;
    if (error !== null) throw new Error(error.message);
    const topic = byName.get(name)!;
    const factors = topic.partitions.flatMap((partition) => {
      const { current, target } = factorsOf(name, partition);
      return [target, current];
    });
    existing.set(name, { ...topic, configs, factors: [...new Set(factors)] });
  });
  return existing;
}

/** Sends the request with `validateOnly`. An error gets the line of the setting that it names. */
async function validated(
  wanted: WantedTopic,
  changes: Change[],
  send: (validateOnly: boolean) => Promise<{ error: Error | null }[]>,
): Promise<Step> {
  const error = (await send(true))[0]?.error ?? null;
  if (error !== null) {
    const words = oneLine(error).split(/[\s:=,'"]+/);
    const { at } = wanted.config.find(({ name }) => words.includes(name)) ?? wanted;
    throw Object.assign(at.error(`${wanted.resource}: ${oneLine(error)}`), { cause: error });
  }
  const run = async (): Promise<void> => {
    for (const result of await send(false)) if (result.error !== null) throw result.error;
  };
  return { phase: 'write', changes, run };
}

async function creation(wanted: WantedTopic, admin: Admin, risks: PlannedRisks): Promise<Step> {
  const { resource, topic, partitions, replicationFactor } = wanted;
  const configs = Object.fromEntries(wanted.config.map(({ name, value }) => [name, value]));
  const given = Object.entries({ partitions, replicationFactor, ...configs }).filter(([, value]) => value !== undefined);
  const detail = given.map((pair) => pair.join('=')).join(', ') || undefined;
  // The response has the factor that the cluster would choose.
  let factor = -1;
  const step = await validated(wanted, [{ action: 'create', resource, detail }], async (validateOnly) => {
    const results = await admin.createTopics([{ topic, partitions, replicationFactor, configs }], { validateOnly });
    factor = replicationFactor ?? results[0]?.replicationFactor ?? -1;
    return results;
  });
  const minimum = configs[MIN_IN_SYNC_REPLICAS];
  return withWarning(step, await risks.warningOf(factor, minimum === undefined ? undefined : Number(minimum)));
}

/** @param isCause selects the changes that get the warning */
function withWarning(step: Step, warning: string | undefined, isCause: (change: Change) => boolean = () => true): Step {
  if (warning === undefined) return step;
  const warned = (change: Change): Change => ({
    ...change,
    warning: change.warning === undefined ? warning : `${change.warning}; ${warning}`,
  });
  return { ...step, changes: step.changes.map((change) => (isCause(change) ? warned(change) : change)) };
}

/** The value after the plan. */
function plannedMinimum(wanted: WantedTopic, { configs }: ExistingTopic, { prunes }: Target): number {
  const current = configs.find(({ name }) => name === MIN_IN_SYNC_REPLICAS);
  const inherited = prunes ? (inheritedValue(current) ?? 1) : current?.value;
  return Number(wanted.config.find(({ name }) => name === MIN_IN_SYNC_REPLICAS)?.value ?? inherited);
}

async function planUpdate(
  wanted: WantedTopic,
  found: ExistingTopic,
  shown: Change[],
  target: Target,
  plan: Plan,
  risks: PlannedRisks,
): Promise<void> {
  const count = found.partitions.length;
  const { resource, topic, partitions: totalCount = count, replicationFactor = 0 } = wanted;
  if (totalCount < count) throw new Error(`${resource} has ${count} partitions, and Kafka cannot reduce them to ${totalCount}`);
  const settings = await settingsUpdate(wanted, found, shown, target, plan);
  const resizing = await factorUpdate(wanted, found, target);
  // A change of the factor carries the warning if there is one, and otherwise the change of the minimum does.
  const cause = resizing.length > 0 ? 'replicationFactor ' : `${MIN_IN_SYNC_REPLICAS} `;
  const isCause = ({ detail = '' }: Change): boolean => detail.startsWith(cause);
  const isAffected = [...settings, ...resizing].some(({ changes }) => changes.some(isCause));
  const factor = wanted.replicationFactor ?? Math.min(...found.factors);
  const risk = isAffected ? await risks.warningOf(factor, plannedMinimum(wanted, found, target)) : undefined;
  const steps = [...settings, ...resizing].map((step) => withWarning(step, risk, isCause));
  // In between, min.insync.replicas must not exceed the replication factor.
  plan.steps.push(...(replicationFactor > Math.min(...found.factors) ? steps.toReversed() : steps));
  if (totalCount === count) return;
  const change = partitionsChange(resource, count, totalCount);
  plan.steps.push(
    await validated(wanted, [change], (validateOnly) => target.admin.createPartitions([{ topic, totalCount }], { validateOnly })),
  );
}

/** The settings that a topic has of its own, and that the file does not name. */
function surplusSettings(wanted: WantedTopic, { configs }: ExistingTopic): string[] {
  return configs.filter(isOverride).flatMap(({ name }) => (wanted.config.some((setting) => setting.name === name) ? [] : name));
}

function configChanges(wanted: WantedTopic, found: ExistingTopic, { prunes }: Target): ConfigChange[] {
  const current = new Map(found.configs.map((entry) => [entry.name, entry]));
  const changes = wanted.config.flatMap(({ name, value }) => {
    const entry = current.get(name);
    return entry?.source === 'DYNAMIC_TOPIC_CONFIG' && hasValue(entry, value) ? [] : { name, value };
  });
  return [...changes, ...(prunes ? surplusSettings(wanted, found).map((name) => ({ name, value: null })) : [])];
}

/** One request, because a setting can be valid or harmless only together with another. */
async function settingsUpdate(wanted: WantedTopic, found: ExistingTopic, shown: Change[], target: Target, plan: Plan): Promise<Step[]> {
  if (!target.prunes) plan.kept.push(...surplusSettings(wanted, found).map((name) => `${name} of ${wanted.resource}`));
  const changes = configChanges(wanted, found, target);
  if (changes.length === 0) return [];
  const altered = [{ type: 'topic', name: wanted.topic, changes }] as const;
  return [await validated(wanted, shown, (validateOnly) => target.admin.alterConfigs(altered, { validateOnly }))];
}

async function factorUpdate(wanted: WantedTopic, found: ExistingTopic, target: Target): Promise<Step[]> {
  const { factors } = found;
  const { admin, io } = target;
  const { resource, topic, replicationFactor } = wanted;
  if (replicationFactor === undefined || factors.every((factor) => factor === replicationFactor)) return [];
  const goal: Goal = { type: 'replication-factor', topics: [topic], replicationFactor };
  const isLower = replicationFactor < Math.max(...factors);
  const name = MIN_IN_SYNC_REPLICAS;
  const minimum = plannedMinimum(wanted, found, target);
  if (isLower && replicationFactor < minimum)
    throw new Error(`${resource}: replicationFactor ${replicationFactor} is below ${name}=${minimum}. Lower that in its config too`);
  // The file can lower the minimum before the replicas are removed.
  const moves = await describePlan(admin, goal, isLower ? { minInSyncReplicas: minimum } : {});
  if (moves.problems.length > 0) throw new Error(`${resource}: ${moves.problems.join(' ')}`);
  const detail = `replicationFactor ${factors.join(' and ')} -> ${replicationFactor}${moves.bytes > 0 ? `, copies ${bytesText(moves.bytes)}` : ''}`;
  // The risk afterwards is left to the caller, which knows the planned min.insync.replicas.
  const ofMoves = moves.warnings.filter((text) => !text.includes('cannot lose a broker afterwards'));
  const warnings = isLower ? [...ofMoves, 'if the topic should keep its replicas, raise the factor in the file'] : ofMoves;
  const warning = warnings.length === 0 ? undefined : warnings.map(asClause).join('; ');
  const dataLoss = isLower ? FEWER_COPIES : undefined;
  return [
    {
      phase: 'write',
      changes: [{ action: 'update', resource, detail, dataLoss, warning }],
      run: () => runGoal(goal, {}, admin, { ...io, out: () => {} }),
    },
  ];
}

/** The planner warns in sentences, and the warnings of a change are clauses. */
function asClause(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1).replace(/\.$/, '');
}
