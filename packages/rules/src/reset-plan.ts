/** The new offsets of a group's reset, and the records that it skips and repeats. The tools and the console share this plan. */

interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** `current` keeps a position, and takes the end of the log without one. */
export type ResetTarget =
  | { readonly to: 'earliest' | 'latest' | 'current' }
  | { readonly to: 'time' | 'shift'; readonly value: number }
  | { readonly to: 'offset'; readonly value: number | readonly number[] };

/** The group is done with all records before `offset`. */
export interface GroupPosition extends Place {
  readonly offset: number;
  /** Only a share group has it: how many later records are unfinished, or null if the broker does not know. */
  readonly lag?: number | null;
}

/** What a plan reads from the cluster. */
export interface ResetSource {
  /** In the order of the partitions. -1 if no record is as late as the timestamp. */
  offsetsAt(partitions: readonly Place[], at: 'earliest' | 'latest' | { readonly timestamp: number }): Promise<number[]>;
  positions(): Promise<readonly GroupPosition[]>;
}

export interface ResetOffset extends Place {
  readonly offset: number;
  /** The offset outside of the log that the target names. Null for a time after the last record. */
  readonly wanted?: number | null;
}

/** Counts are of offsets, so they include transaction markers and the gaps of compaction. */
export interface ResetEffect extends Place {
  /** Null if the group has no position. */
  readonly from: number | null;
  readonly to: number;
  /** Unfinished records that the group never gets. */
  readonly skipped: number;
  /** Finished records that it gets again. */
  readonly repeated: number;
  /** If false, both counts are upper limits: brokers report how many jobs of a share group are unfinished, but not which. */
  readonly isExact: boolean;
}

/** A shift leaves out the partitions without a position. */
export async function resetOffsets(source: ResetSource, partitions: readonly Place[], target: ResetTarget): Promise<ResetOffset[]> {
  if (partitions.length === 0) return [];
  const placed = (offsets: readonly number[]): ResetOffset[] =>
    partitions.map(({ topic, partition }, index) => ({ topic, partition, offset: offsets[index]! }));
  switch (target.to) {
    case 'earliest':
    case 'latest':
      return placed(await source.offsetsAt(partitions, target.to));
    case 'time':
      return missingAtEnd(source, placed(await source.offsetsAt(partitions, { timestamp: target.value })), { wanted: null });
    case 'offset': {
      const { value } = target;
      return withinLog(source, placed(typeof value === 'number' ? partitions.map(() => value) : value));
    }
    case 'current':
      return missingAtEnd(source, placed((await positionsIn(source, partitions)).map((position) => position?.offset ?? -1)), {});
    default: {
      const ends = await source.offsetsAt(partitions, 'latest');
      const shifted = (await positionsIn(source, partitions)).flatMap((position, index) =>
        position === undefined
          ? []
          : [{ topic: position.topic, partition: position.partition, offset: firstUnfinished(position, ends[index]!) + target.value }],
      );
      return withinLog(source, shifted);
    }
  }
}

export async function resetEffects(source: ResetSource, offsets: readonly ResetOffset[]): Promise<ResetEffect[]> {
  if (offsets.length === 0) return [];
  const [starts, ends] = await Promise.all([source.offsetsAt(offsets, 'earliest'), source.offsetsAt(offsets, 'latest')]);
  const positions = await positionsIn(source, offsets);
  // A lag can include jobs that have arrived since the ends were read.
  const laterEnds = positions.some((one) => one?.lag !== undefined) ? await source.offsetsAt(offsets, 'latest') : ends;
  return offsets.map((offset, index) =>
    effectOf(offset, positions[index], { start: starts[index]!, end: ends[index]!, arrived: laterEnds[index]! - ends[index]! }),
  );
}

/** The positions of a share group, from the offsets that its coordinator lists. */
export function sharePositions(
  offsets: readonly (Place & { readonly startOffset: number | null; readonly lag: number | null })[],
): GroupPosition[] {
  return offsets.flatMap(({ topic, partition, startOffset: offset, lag }) => (offset === null ? [] : [{ topic, partition, offset, lag }]));
}

/**
 * The start offset of Apache Kafka and of release 0.10 stays before the jobs of the last acknowledgement, so a lag of 0 means the end.
 * @param end must have been read before the lag, or a job that has arrived since would count as finished
 */
export function firstUnfinished({ offset, lag }: Pick<GroupPosition, 'offset' | 'lag'>, end: number): number {
  return lag === 0 ? Math.max(offset, end) : offset;
}

/** Whether the topic is named like one through which this group, as a Streams application, passes records to itself. */
export function isRepartitionTopicOf(groupId: string, topic: string): boolean {
  return topic.startsWith(`${groupId}-`) && /-repartition$|-subscription-(registration|response)(-\d+)?-topic$/i.test(topic);
}

/** Such as `at most 5`. */
export function resetCount(effects: readonly ResetEffect[], name: 'skipped' | 'repeated'): string {
  const total = effects.reduce((sum, effect) => sum + effect[name], 0);
  return `${effects.some((effect) => !effect.isExact && effect[name] > 0) ? 'at most ' : ''}${total.toLocaleString('en')}`;
}

function effectOf(
  { topic, partition, offset: to }: ResetOffset,
  position: GroupPosition | undefined,
  { start, end, arrived }: { start: number; end: number; arrived: number },
): ResetEffect {
  const from = position === undefined ? null : firstUnfinished(position, end);
  const first = Math.min(end, Math.max(start, from ?? start));
  const lag = position?.lag;
  // The bounds of the unfinished records from `first` to the end. A lag can also count records that retention has deleted.
  const most = Math.min(end - first, lag ?? Infinity);
  const least = lag === undefined ? most : Math.min(most, Math.max(0, (lag ?? 0) - Math.max(0, first - from!) - arrived));
  const before = Math.max(0, to - first);
  const after = Math.max(0, end - first - before);
  const skipped = Math.min(most, before);
  const leastKept = Math.max(0, least - before);
  const isExact = skipped === Math.max(0, least - after) && leastKept === Math.min(most, after);
  return { topic, partition, from, to, skipped, repeated: Math.max(0, first - to) + after - leastKept, isExact };
}

async function positionsIn(source: ResetSource, partitions: readonly Place[]): Promise<(GroupPosition | undefined)[]> {
  const keyOf = ({ topic, partition }: Place): string => `${topic}-${partition}`;
  const known = new Map((await source.positions()).filter(({ offset }) => offset >= 0).map((one) => [keyOf(one), one]));
  return partitions.map((one) => known.get(keyOf(one)));
}

async function missingAtEnd(source: ResetSource, found: ResetOffset[], note: Pick<ResetOffset, 'wanted'>): Promise<ResetOffset[]> {
  const missing = found.filter(({ offset }) => offset < 0);
  const ends = missing.length === 0 ? [] : await source.offsetsAt(missing, 'latest');
  let next = 0;
  return found.map((one) => (one.offset < 0 ? { ...one, offset: ends[next++]!, ...note } : one));
}

async function withinLog(source: ResetSource, wanted: readonly ResetOffset[]): Promise<ResetOffset[]> {
  if (wanted.length === 0) return [];
  const starts = await source.offsetsAt(wanted, 'earliest');
  const ends = await source.offsetsAt(wanted, 'latest');
  return wanted.map((one, index) => {
    const offset = Math.max(starts[index]!, Math.min(ends[index]!, one.offset));
    return offset === one.offset ? one : { ...one, offset, wanted: one.offset };
  });
}
