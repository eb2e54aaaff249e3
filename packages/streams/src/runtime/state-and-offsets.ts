/** A store holds what its inputs had before their committed offsets. If only one of the two is deleted, results are wrong. */
import type { CommittedOffset } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { StreamsError } from '../streams-error.js';
import { changelogName, topicName } from '../task/stream-task.js';
import type { SourceNode, Topology } from '../topology/topology.js';
import { refuseResizedWindows } from './changed-topology.js';
import { refuseEmptyTables } from './incomplete-input.js';
import { sourceTopics } from './internal-topics.js';
import { refuseRenumberedStores } from './renumbered-stores.js';
import { skipCommand } from './reset-advice.js';
import { offsetResetOf } from './reset-offsets.js';
import { connectedNodes, inputTopicsOf } from './store-roles.js';
import { hasCommittedRecord, hasMembers, offsetLookup, offsetRanges, stableOffsets, type StateCheck } from './topic-records.js';

const EMPTY_STORE = 'a store begins empty although its input has committed offsets, so results lack the earlier records';
const STATE_WITHOUT_OFFSETS = 'a store has state although its input is read from the beginning, so records can count twice';

interface LoggedStore {
  readonly store: string;
  readonly topic: string;
  readonly sources: readonly SourceNode[];
}

/**
 * `missing` are the internal topics that do not exist. Call it before they are created, or a second start would find nothing wrong.
 * @throws StreamsError
 */
export async function checkState(check: StateCheck, missing: readonly string[]): Promise<void> {
  const { admin, topology, applicationId, logger } = check;
  const stores = [...topology.stores.values()]
    .filter(({ logging }) => logging)
    .map(({ name }) => ({ store: name, topic: changelogName(topology, applicationId, name), sources: sourcesOf(topology, name) }));
  if (stores.length === 0) return;
  const offsets = await admin.listConsumerGroupOffsets(applicationId);
  refuseResizedWindows(check, offsets, missing);
  const empty: LoggedStore[] = [];
  for (const one of stores) {
    if (!missing.includes(one.topic)) await checkStateHasOffsets(check, one, stores, offsets);
    else if (await isRead(check, inputTopicsOf(topology, one.store), offsets)) empty.push(one);
  }
  const emptyStores = empty.map(({ store }) => store);
  await refuseRenumberedStores(check, offsets, missing, emptyStores);
  await refuseEmptyTables(check, offsets, emptyStores);
  for (const one of empty.filter(({ store }) => topology.stores.get(store)!.isTable !== true)) {
    const fields = { store: one.store, topic: one.topic, inputs: inputTopicsOf(topology, one.store).join() };
    warn(logger, 'MLR_EMPTY_STORE', `${EMPTY_STORE}. ${check.resetAdvice}`, { fields });
  }
}

async function checkStateHasOffsets(
  check: StateCheck,
  logged: LoggedStore,
  stores: readonly LoggedStore[],
  offsets: readonly CommittedOffset[],
): Promise<void> {
  const { admin, topology, applicationId, settings, logger } = check;
  const { store, topic, sources } = logged;
  const topics = inputTopicsOf(topology, logged.store);
  const hasOwnCommit = (all: readonly CommittedOffset[]): boolean => all.some((one) => topics.includes(one.topic) && isOfTask(one));
  if (topology.stores.get(store)!.mirrorsInput === true || hasOwnCommit(offsets) || (await isRead(check, topics, offsets))) return;
  const hasOffsets = (name: string): boolean => offsets.some((offset) => offset.topic === name);
  const repeated = sources.flatMap((source) => {
    const names = source.topics.map((name) => topicName(topology, applicationId, name));
    // A repartition topic keeps processed records until the next purge.
    if (topology.internalTopics.has(source.topics[0]!)) return names.filter((name) => !hasOffsets(name));
    return offsetResetOf(source, topology, settings) === 'latest' ? names.filter(hasOffsets) : names;
  });
  const ranges = await offsetRanges(admin, repeated);
  if (ranges.every(({ start, end }) => start === end)) return;
  if (!(await hasCommittedRecord(check, await offsetRanges(admin, [topic])))) return;
  // Another instance can have begun meanwhile. With at-least-once, it writes its changelogs before its first commit.
  if ((await hasMembers(check)) || hasOwnCommit(await stableOffsets(check, ranges))) return;
  const inputs = topics.join();
  // With at-least-once, a crash before the first commit looks the same. And an input that replaces another can have only new records.
  if (!settings.isExactlyOnce || hasFormerInput(check, offsets))
    return warn(logger, 'MLR_STATE_WITHOUT_OFFSETS', `${STATE_WITHOUT_OFFSETS}. ${check.resetAdvice}`, {
      fields: { store, topic, inputs },
    });
  // Once the inputs have offsets, no store behind them is refused. So the command covers the repartition topics of all these stores.
  const repartitions = stores
    .filter(
      (other) =>
        topology.stores.get(other.store)!.mirrorsInput !== true && inputTopicsOf(topology, other.store).some((one) => topics.includes(one)),
    )
    .flatMap((other) => other.sources.flatMap((source) => source.topics.filter((name) => topology.internalTopics.has(name))))
    .map((name) => topicName(topology, applicationId, name))
    .filter((name) => !hasOffsets(name));
  const skipped = [...ranges, ...(await offsetRanges(admin, [...new Set(repartitions)]))].map((range) => range.topic);
  throw new StreamsError(
    `the store ${store} has state, but the group ${applicationId} has no offsets in its input ${inputs}, or they were reset, so records would count twice. To keep the state, move the offsets behind the processed records ${skipCommand(applicationId, [...new Set(skipped)], check.client)}. That also skips records that have come since the application stopped: to process them, replace --to-latest with --to-datetime and the time of the stop. If the input has no processed records any more, run once with processingGuarantee: 'at_least_once'. ${check.resetAdvice}`,
  );
}

/** A task commits metadata, and a tool that resets offsets does not. */
function isOfTask({ metadata }: CommittedOffset): boolean {
  return Boolean(metadata);
}

/** Whether the group has got past a record of these topics. */
async function isRead({ admin }: StateCheck, topics: readonly string[], offsets: readonly CommittedOffset[]): Promise<boolean> {
  const advanced = offsets.filter(({ topic, offset }) => topics.includes(topic) && offset > 0);
  if (advanced.some(isOfTask)) return true;
  const committedIn = offsetLookup(advanced);
  const ranges = await offsetRanges(admin, [...new Set(advanced.map(({ topic }) => topic))]);
  return ranges.some((range) => (committedIn(range) ?? 0) > range.start);
}

function hasFormerInput({ topology, applicationId }: StateCheck, offsets: readonly CommittedOffset[]): boolean {
  const read = topology.subtopologies().flatMap((subtopology) => sourceTopics(topology, applicationId, subtopology));
  return offsets.some((offset) => isOfTask(offset) && !read.includes(offset.topic));
}

function sourcesOf(topology: Topology, store: string): SourceNode[] {
  return connectedNodes(topology, store, 'before').filter((node) => node.kind === 'source');
}
