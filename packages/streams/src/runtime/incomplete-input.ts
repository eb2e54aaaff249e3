/** Refuses to start if a table would lack rows, or if input was deleted before the application read it. */
import { ErrorCode, type CommittedOffset } from '@millrace/network-client';
import { StreamsError } from '../streams-error.js';
import { readInput } from '../task/record-queues.js';
import { changelogName } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';
import { truncateEventOf } from '../truncation/truncate-event.js';
import { acceptingOption, acceptsDeletion, gapsText, globalTopics, inputSource, isListed, type Gap } from './accepted-gaps.js';
import { offsetResetOf } from './reset-offsets.js';
import { connectedNodes, inputTopicsOf } from './store-roles.js';
import { findRecord, hasMembers, offsetLookup, offsetRanges, stableOffsets, type OffsetRange, type StateCheck } from './topic-records.js';

const SNAPSHOT = 'let the producer send all rows again (with change data capture, send the signal execute-snapshot)';

type RangeWithGap = OffsetRange & Gap;

/** `empty` are the stores that would get a new changelog although the group has read their input. @throws StreamsError */
export async function refuseEmptyTables(check: StateCheck, offsets: readonly CommittedOffset[], empty: readonly string[]): Promise<void> {
  const { admin, topology, settings } = check;
  const tables = empty.filter((store) => topology.stores.get(store)!.isTable === true);
  const ranges = await offsetRanges(admin, [...new Set(tables.flatMap((store) => inputTopicsOf(topology, store)))]);
  const committedIn = offsetLookup(offsets);
  const wantsAllRecords = (topic: string): boolean => {
    const reset = offsetResetOf(inputSource(topology, topic)!, topology, settings);
    return reset === 'earliest' || reset === 'none';
  };
  const gaps = ranges
    .map((range): RangeWithGap => ({ ...range, from: 0, to: committedIn(range) ?? 0 }))
    .filter((gap) => wantsAllRecords(gap.topic) && !isListed(settings, gap));
  // No gap is acceptable for such an aggregate: it would subtract the old rows of the store before it, which it has never added.
  const totals = tables.filter(
    (store) => topology.stores.get(store)!.mirrorsInput !== true && storesBefore(topology, store).some((other) => !empty.includes(other)),
  );
  const refused = tables.filter(
    (store) => totals.includes(store) || gaps.some(({ topic }) => inputTopicsOf(topology, store).includes(topic)),
  );
  if (refused.length === 0) return;
  // An instance that has started at the same time can have created the changelogs, and committed since.
  const changelogs = await admin.describeTopics(refused.map((store) => changelogName(topology, check.applicationId, store)));
  if (changelogs.every(({ error }) => error === null)) return;
  const inputs = [...new Set(refused.flatMap((store) => inputTopicsOf(topology, store)))];
  const shortened = [...new Set(ranges.filter(({ start }) => start > 0).map(({ topic }) => topic))];
  const sentences = [
    `the store ${refused.join(', ')} would begin empty, but the application has already read its input ${inputs.join(', ')}, so rows would be missing and totals wrong`,
    'If you have renamed the store, restore its name, which keeps the state',
    ...(totals.length > 0 ? [] : [`To begin without the earlier rows, stop all instances and pass ${acceptingOption(settings, gaps)}`]),
    ...(shortened.length === 0 ? [] : [`The first records of ${shortened.join(', ')} are deleted, so reset only if you can ${SNAPSHOT}`]),
    check.resetAdvice,
  ];
  throw new StreamsError(sentences.join('. '));
}

/** `missing` are the internal topics that do not exist. Call it before they are created. @throws StreamsError */
export async function refuseDeletedInput(check: StateCheck, missing: readonly string[]): Promise<void> {
  const { admin, topology, applicationId, settings } = check;
  const inputs = topology.sources().flatMap(({ topics }) => topics.filter((topic) => !topology.internalTopics.has(topic)));
  const tables = tablesOfInputs(topology);
  const tablesOf = (topic: string): string[] => tables.filter((store) => inputTopicsOf(topology, store).includes(topic));
  const beginsEmpty = (store: string): boolean =>
    topology.sourceChangelogs.has(store) ||
    topology.globalStores.has(store) ||
    missing.includes(changelogName(topology, applicationId, store));
  // An unavailable partition must not hold up the others. Its task finds a gap behind a committed offset when it fetches.
  const ranges = await offsetRanges(admin, inputs, (topic) => tablesOf(topic).some(beginsEmpty));
  const shortened = ranges
    .map((range): RangeWithGap => ({ ...range, from: 0, to: range.start }))
    .filter((gap) => !acceptsDeletion(topology, settings, gap));
  if (shortened.length === 0) return;
  const global = globalTopics(topology);
  const ofGroup = ranges.filter(({ topic }) => !global.includes(topic));
  const offsets = ofGroup.length === 0 ? [] : await stableOffsets(check, ofGroup);
  const committedIn = offsetLookup(offsets);

  // A reset commits offsets too, so only an existing changelog shows that a table has the rows before them.
  const lacksEarlierRows = ({ topic }: Gap): boolean =>
    tablesOf(topic).some((store) => beginsEmpty(store) || !offsets.some((offset) => offset.topic === topic));
  const partial = await withoutCompacted(check, await withoutTruncated(check, shortened.filter(lacksEarlierRows)));
  const behind = shortened
    .filter((gap) => !partial.gaps.includes(gap))
    .map((gap): RangeWithGap => ({ ...gap, from: committedIn(gap) ?? gap.to }))
    .filter(({ from, to }) => from < to);
  // A running instance can have read the records without a commit so far. If it has not, the task that fetches them fails.
  const unread = behind.length === 0 || (await hasMembers(check)) ? [] : behind;
  const gaps = [...partial.gaps, ...unread];
  if (gaps.length === 0) return;

  // The end offsets stay valid while retention deletes more, and a snapshot comes after them.
  const option = acceptingOption(settings, gaps);
  const stores = [...new Set(gaps.flatMap(({ topic }) => tablesOf(topic)))];
  const deleted = `Kafka deleted ${gapsText(gaps)} before the application read them`;
  if (stores.length === 0)
    throw new StreamsError(
      `${deleted}. To go on without them, pass ${option}, which keeps the state. To skip deleted records every time, set autoOffsetReset: 'earliest'`,
    );
  const sentences = [
    `${deleted}, so the table in store ${stores.join(', ')} would be incomplete`,
    `To accept this gap once, pass ${option}`,
    `To get all rows, also ${SNAPSHOT}`,
    ...partial.unknown.map((topic) => `If ${topic} is compacted, allow DescribeConfigs on it instead`),
    ...(unread.some(({ topic }) => tablesOf(topic).length > 0)
      ? [`Rows whose deletion was missed stay in the table, unless you also reset the application. ${check.resetAdvice}`]
      : []),
  ];
  throw new StreamsError(sentences.join('. '));
}

/** A truncate event deletes all earlier rows, so a partition that begins with one lacks nothing. */
async function withoutTruncated(check: StateCheck, gaps: readonly RangeWithGap[]): Promise<RangeWithGap[]> {
  const left: RangeWithGap[] = [];
  for (const gap of gaps) {
    const first = await findRecord(check, [gap], () => true);
    const event = first?.key === null ? truncateEventOf(await readInput(inputSource(check.topology, gap.topic)!, first)) : null;
    if (event === null) left.push(gap);
  }
  return left;
}

/** Compaction keeps the latest row of each key. With `compact,delete`, retention deletes that row too. */
async function withoutCompacted(
  { admin }: StateCheck,
  gaps: readonly RangeWithGap[],
): Promise<{ gaps: RangeWithGap[]; unknown: string[] }> {
  const resources = [...new Set(gaps.map(({ topic }) => topic))].map((name) => ({ type: 'topic' as const, name }));
  const described = resources.length === 0 ? [] : await admin.describeConfigs(resources).catch(noneIfUnsupported);
  const policyOf = (topic: string): string | null | undefined =>
    described.find(({ name }) => name === topic)?.configs.find(({ name }) => name === 'cleanup.policy')?.value;
  return {
    gaps: gaps.filter(({ topic }) => policyOf(topic) !== 'compact'),
    unknown: described.filter(({ error }) => error !== null).map(({ name }) => name),
  };
}

function noneIfUnsupported(error: Error & { readonly code?: unknown }): [] {
  if (error.code === ErrorCode.UNSUPPORTED_VERSION) return [];
  throw error;
}

/** The tables whose rows come from input topics. An aggregate of a stream may begin at any record, and so may the tables after it. */
function tablesOfInputs(topology: Topology): string[] {
  const aggregatesStream = (store: string): boolean => {
    const { isTable, retentionMs } = topology.stores.get(store)!;
    return isTable === false || retentionMs !== null;
  };
  const tables = [...topology.stores.values()].filter(({ isTable }) => isTable === true).map(({ name }) => name);
  return tables.filter((store) => !storesBefore(topology, store).some(aggregatesStream));
}

function storesBefore(topology: Topology, store: string): string[] {
  const before = connectedNodes(topology, store, 'before').slice(1);
  const writerOf = (other: string): unknown =>
    [...topology.nodes.values()].find((node) => node.kind === 'processor' && node.stores.has(other));
  return [...topology.stores.keys()].filter((other) => before.some((node) => node === writerOf(other)));
}
