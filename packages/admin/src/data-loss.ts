/** Which changes of a topic's settings can lose data, and how many records they delete. The tools and the console share this rule. */
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { Admin, ConfigChange, ConfigEntry, OffsetSpec, TopicPartition } from './index.js';

export interface DataLoss {
  /** A clause, such as 'older records are deleted'. */
  readonly consequence: string;
  /** The most records that the change deletes of those that the topic has. Null if the loss comes later, or if they cannot be counted. */
  readonly records: number | null;
}

export interface TopicChanges {
  readonly topic: string;
  /** The current settings of the topic, with their synonyms. */
  readonly configs: readonly ConfigEntry[];
  readonly changes: readonly ConfigChange[];
}

interface Limits {
  readonly maxAgeMs: number;
  readonly maxBytes: number;
}

interface UncountedLoss {
  readonly topic: string;
  readonly name: string;
  readonly consequence: string;
  /** Null if the loss comes later. */
  readonly limits: Limits | null;
}

/** Without the cleanup policy `policy`, the setting has no effect. */
type Risk = readonly [isRisky: (before: string, after: string) => boolean, consequence: string, policy?: string];
/** Null if the value is unknown. */
type ValueOf = (name: string) => string | null;

const POLICY = 'cleanup.policy';
const listOf = (text: string): string[] => text.split(',').flatMap((item) => item.trim().toLowerCase() || []);
const limitOf = (text: string): number => (Number(text) < 0 ? Infinity : Number(text));
const falls: Risk[0] = (before, after) => limitOf(after) < limitOf(before);
const rises: Risk[0] = (before, after) => falls(after, before);
const turnsOn: Risk[0] = (before, after) => !/true/i.test(before) && /true/i.test(after);

const risks: ReadonlyMap<string, Risk> = new Map<string, Risk>([
  ['retention.ms', [falls, 'older records are deleted', 'delete']],
  ['retention.bytes', [falls, 'the oldest records are deleted', 'delete']],
  [POLICY, [(before, after) => listOf(after).some((one) => !listOf(before).includes(one)), 'the new policy removes records']],
  ['delete.retention.ms', [falls, 'slow consumers miss tombstones', 'compact']],
  ['min.compaction.lag.ms', [falls, 'earlier values of a key are removed sooner', 'compact']],
  ['max.compaction.lag.ms', [falls, 'earlier values of a key are removed sooner', 'compact']],
  ['min.insync.replicas', [falls, 'writes are acknowledged with fewer copies']],
  ['flush.messages', [rises, 'a power failure loses more records']],
  ['flush.ms', [rises, 'a power failure loses more records']],
  ['unclean.leader.election.enable', [turnsOn, 'a replica that lacks records can become the leader']],
  ['remote.storage.enable', [(before, after) => turnsOn(after, before), 'the records in remote storage are deleted']],
]);

/** @param after null for the default, which can differ between brokers and so always counts as a risk */
export function dataLossOf(name: string, before: string, after: string | null): string | undefined {
  const [isRisky, consequence] = risks.get(name) ?? [];
  if (isRisky === undefined) return undefined;
  if (after === null) return `depending on the default of the brokers, ${consequence}`;
  return isRisky(before, after) ? consequence : undefined;
}

/** The losses of each topic, by the name of the changed setting. The topics share their requests, because a file can change hundreds. */
export async function dataLosses(
  admin: Admin,
  topics: readonly TopicChanges[],
  nowMs: number,
): Promise<Map<string, Map<string, DataLoss>>> {
  const found = (await mapConcurrently(topics, (one) => uncountedLosses(admin, one))).flat();
  const losses = new Map(topics.map(({ topic }) => [topic, new Map<string, DataLoss>()]));
  // A request can name a partition only once, so each setting has its own.
  for (const setting of new Set(found.map(({ name }) => name))) {
    const own = found.filter(({ name }) => name === setting);
    const limits = new Map(own.flatMap(({ topic, limits: one }) => (one === null ? [] : [[topic, one]])));
    // The user may lack the permission to read offsets, which must not stop the change.
    const counts = limits.size === 0 ? null : await recordsBeyond(admin, limits, nowMs).catch(() => null);
    for (const { topic, consequence } of own) losses.get(topic)!.set(setting, { consequence, records: counts?.get(topic) ?? null });
  }
  return losses;
}

async function uncountedLosses(admin: Admin, { topic, configs, changes }: TopicChanges): Promise<UncountedLoss[]> {
  const entries = new Map(configs.map((entry) => [entry.name, entry]));
  const before: ValueOf = (name) => entries.get(name)?.value ?? null;
  const changed = new Map<string, string | null>();
  for (const { name, value } of changes) if (risks.has(name)) changed.set(name, value ?? (await defaultValue(admin, entries.get(name))));
  const after: ValueOf = (name) => (changed.has(name) ? changed.get(name)! : before(name));
  return changes.flatMap(({ name, value = null }) => {
    const consequence = dataLossOf(name, before(name) ?? '', value);
    const policy = risks.get(name)?.[2];
    if (consequence === undefined || (policy !== undefined && !mayHave(after, policy))) return [];
    const isCounted = name === POLICY || policy === 'delete';
    const startsCompacting = name === POLICY && mayHave(after, 'compact') && !mayHave(before, 'compact');
    // Compaction can remove any record. The limits that this change leaves alone delete nothing more, unless the policy turns them on.
    const limit = (own: string): number =>
      startsCompacting ? 0 : mayHave(after, 'delete') && [own, POLICY].includes(name) ? limitOf(after(own) ?? '0') : Infinity;
    return { topic, name, consequence, limits: isCounted ? { maxAgeMs: limit('retention.ms'), maxBytes: limit('retention.bytes') } : null };
  });
}

function mayHave(valueOf: ValueOf, policy: string): boolean {
  return listOf(valueOf(POLICY) ?? policy).includes(policy);
}

/** An upper limit for each topic that can be counted, because brokers delete whole segments, and not every offset has a record. */
async function recordsBeyond(admin: Admin, limits: ReadonlyMap<string, Limits>, nowMs: number): Promise<Map<string, number>> {
  // A request for the offsets of a partition without a leader would wait for its timeout.
  const topics = (await admin.describeTopics([...limits.keys()])).filter(
    ({ error, partitions }) => error === null && partitions.every(({ leader }) => leader !== null),
  );
  const places = topics.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
  const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;
  const offsets = async (at: (limits: Limits) => OffsetSpec): Promise<Map<string, number>> => {
    const found = await admin.listOffsets(places.map((place) => ({ ...place, at: at(limits.get(place.topic)!) })));
    return new Map(found.map((one) => [keyOf(one), one.offset]));
  };
  const leaders = [...new Set(topics.flatMap(({ partitions }) => partitions.map(({ leader }) => leader!.nodeId)))];
  const measured = places.filter(({ topic }) => ![0, Infinity].includes(limits.get(topic)!.maxBytes));
  const [starts, ends, firstKept, directories] = await Promise.all([
    offsets(() => 'earliest'),
    offsets(() => 'latest'),
    offsets(({ maxAgeMs }) => (maxAgeMs === 0 ? 'latest' : maxAgeMs < nowMs ? { timestamp: nowMs - maxAgeMs } : 'earliest')),
    measured.length > 0 ? admin.describeLogDirs(leaders, measured) : [],
  ]);
  const replicas = directories.flatMap((directory) => directory.replicas);
  const tooLarge = new Set(replicas.filter(({ topic, sizeInBytes }) => sizeInBytes > limits.get(topic)!.maxBytes).map(keyOf));
  const counts = new Map<string, number>();
  for (const place of places) {
    const key = keyOf(place);
    const kept = limits.get(place.topic)!.maxBytes === 0 || tooLarge.has(key) ? -1 : firstKept.get(key)!;
    counts.set(place.topic, (counts.get(place.topic) ?? 0) + Math.max(0, (kept < 0 ? ends.get(key)! : kept) - starts.get(key)!));
  }
  return counts;
}

/** The value that a topic has without one of its own, if its synonyms have it. */
export function inheritedValue(entry: ConfigEntry | undefined): string | null | undefined {
  return entry?.synonyms.find(({ source }) => source !== 'DYNAMIC_TOPIC_CONFIG')?.value;
}

/** The value that a setting of a topic gets when its own is deleted, as one broker reports it. Null if it is unknown. */
export async function defaultValue(admin: Admin, entry: ConfigEntry | undefined): Promise<string | null> {
  if (entry?.source !== 'DYNAMIC_TOPIC_CONFIG') return null;
  const inherited = inheritedValue(entry);
  if (inherited !== undefined) return inherited;
  // The tables of settings would delay the start of every tool.
  const setting = (await import('@millrace/config')).topicTable.get(entry.name);
  if (setting?.serverSynonyms === undefined) return setting?.default ?? null;
  // Kafka lists no synonyms for a value that the broker has in another unit, such as log.retention.hours.
  const ofBroker = await brokerSettings(
    admin,
    setting.serverSynonyms.map(({ name }) => name),
  ).catch(() => []);
  for (const { name, times = 1 } of setting.serverSynonyms) {
    const value = ofBroker.find((one) => one.name === name)?.value ?? null;
    if (value !== null) return times === 1 ? value : String(Math.max(-1, Number(value) * times));
  }
  return null;
}

async function brokerSettings(admin: Admin, names: readonly string[]): Promise<readonly ConfigEntry[]> {
  const { brokers } = await admin.describeCluster();
  const [described] = await admin.describeConfigs([{ type: 'broker', name: String(brokers[0]!.nodeId), names }]);
  return described?.configs ?? [];
}
