/** Refuses a topology in which a store with a generated name could begin empty, or get the state of another. */
import type { CommittedOffset } from '@millrace/network-client';
import { StreamsError } from '../streams-error.js';
import { changelogName } from '../task/stream-task.js';
import { committedStores, isNumbered, kindOf, numberedStores, numberOf } from './numbered-stores.js';
import { readOffsetMetadata } from './offset-metadata.js';
import { hasOtherRole } from './store-roles.js';
import { hasCommittedRecord, offsetRanges, type StateCheck } from './topic-records.js';
import { storeOfChangelog, unusedChangelogs } from './topic-warnings.js';

/** These operators add a suffix to the name that they are given, so no option brings a generated name back. */
const suffixedName = /^KTABLE-(SUPPRESS|FK-JOIN-SUBSCRIPTION)-|-store$/;

/**
 * `missing` are the internal topics that do not exist. `emptyStores` would get a new changelog although their input has committed offsets.
 * @throws StreamsError
 */
export async function refuseRenumberedStores(
  check: StateCheck,
  offsets: readonly CommittedOffset[],
  missing: readonly string[],
  emptyStores: readonly string[],
): Promise<void> {
  const { admin, topology, applicationId } = check;
  const changelogOf = (store: string): string => changelogName(topology, applicationId, store);
  const current = numberedStores(topology.stores);
  const unnamed = current.filter((store) => suffixedName.test(store) || topology.generatedNames.has(store.replace(/-Buffer$/, '')));
  if (unnamed.length === 0) return;
  const unused = (await unusedChangelogs(check)).map((topic) => storeOfChangelog(applicationId, topic)).filter(isNumbered);
  const existing = [...current.filter((store) => !missing.includes(changelogOf(store))), ...unused];
  const commits = offsets.map(({ metadata }) => {
    const marks = new Map<string, number>();
    readOffsetMetadata(metadata, new Map(), marks);
    return marks;
  });
  /** The stores of this kind in each commit that has some. A store that is gone together with its changelog does not count. */
  const versionsOf = (kind: string): string[][] =>
    commits
      .map((marks) => committedStores(kind, marks)?.filter((store) => current.includes(store) || unused.includes(store)))
      .filter((stores) => stores !== undefined);
  const previous = existing.filter((store) => {
    const versions = versionsOf(kindOf(store));
    return versions.length === 0 || versions.some((stores) => stores.includes(store));
  });

  const atRisk = new Set<string>();
  for (const kind of new Set(unnamed.map(kindOf))) {
    const isOfKind = (store: string): boolean => kindOf(store) === kind;
    const [own, versions] = [current.filter(isOfKind), versionsOf(kind)];
    // One commit is enough, because an idle partition keeps that of an older topology.
    if (versions.some((stores) => stores.length === own.length && own.every((store) => stores.includes(store)))) continue;
    const beginsEmpty = unnamed.some((store) => isOfKind(store) && emptyStores.includes(store));
    // Without such a commit, only a missing changelog shows a change. An unused one can be years old.
    if (versions.length === 0 && !beginsEmpty) continue;
    for (const store of previous) if (isOfKind(store) || (beginsEmpty && unused.includes(store))) atRisk.add(store);
  }
  const hasState = async (stores: readonly string[]): Promise<boolean> =>
    hasCommittedRecord(check, await offsetRanges(admin, stores.map(changelogOf)));
  // A store that gets a name uses up no number, so the later ones need their names too.
  const namesFrom = (stores: readonly string[]): string[] =>
    previous
      .filter((store) => stores.some((one) => numberOf(one) <= numberOf(store)))
      .toSorted((left, right) => numberOf(left) - numberOf(right));
  if (await hasState([...atRisk])) {
    const moved = namesFrom([...atRisk]);
    const inputs = topology.sources().flatMap(({ topics }) => topics);
    // Behind a repartition, the rows of such a store would be in the partitions of other keys.
    const formerTable = moved.find(
      (store) => inputs.some((topic) => store.startsWith(`${topic}-STATE-STORE-`)) && !current.map(kindOf).includes(kindOf(store)),
    );
    const advice =
      formerTable === undefined
        ? keepingAdvice(moved)
        : `${formerTable} fits only a table that reads its topic directly, so it cannot be kept`;
    throw new StreamsError(
      `the stores with generated names are ${unnamed.join(', ')}, but the state is that of ${moved.join(', ')}, so a store could begin empty or get the state of another: a generated name changes when you add or remove a step before it. ${advice}. ${check.resetAdvice}`,
    );
  }

  const peersOf = (store: string): string[] => current.filter((one) => kindOf(one) === kindOf(store));
  const changed = unnamed.filter((store) => hasOtherRole(topology, store, peersOf(store), commits));
  if (await hasState(changed))
    throw new StreamsError(
      `the state of ${changed.join(', ')} is that of another operator or input: a generated name only shows the position of a store in the program. ${keepingAdvice(namesFrom(changed.flatMap(peersOf)))}. ${check.resetAdvice}`,
    );
}

function keepingAdvice(stores: readonly string[]): string {
  const fixed = stores.filter((store) => suffixedName.test(store));
  if (fixed.length > 0)
    return `No option brings back the name ${fixed.join(', ')}. To keep the state, add and remove steps only after the last operator that has a generated store, and name each store that you add. If you have only removed that last operator, delete its changelogs`;
  const options = stores.map((store) =>
    store.endsWith('-Buffer') ? `{ name: '${store.replace(/-Buffer$/, '')}' }` : `{ store: '${store}' }`,
  );
  return `To keep the state, pass ${options.join(' and ')} to the operator that had the name, as topology.describe() of the previous version shows, unless you have removed it. Give each new store a name of your own`;
}
