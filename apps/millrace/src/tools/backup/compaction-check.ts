/** Checks that the saved records of compacted partitions give the table that the cluster had at the cut. */
import { createHash } from 'node:crypto';
import { partitionKey } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { RecordView } from '@millrace/protocol';
import { CHECKS_AT_ONCE, type CopiedRange, hasGrown, mayBeCleaned, tombstoneLifeMs } from './compaction.js';
import { emptyPartition, type Manifest, type SavedPartition } from './manifest.js';
import { checkFiles, type PartitionFile, savedBatches } from './partition-file.js';
import { readRanges } from './read-ranges.js';
import { progressOf, requireAll, type Transfer } from './transfer.js';

/** About 100 MB for one partition. */
const MAX_TRACKED_KEYS = 2_000_000;
/** Stands for the keys beyond that limit. No record clears it. */
const UNTRACKED = '';
/** The clocks of brokers decide when a tombstone expires. */
const CLOCK_MARGIN_MS = 60_000;

interface CompactedRange extends CopiedRange {
  readonly file: PartitionFile;
  /** `delete.retention.ms`. */
  readonly lifeMs: number;
}

export class CompactionCheck {
  readonly #transfer: Transfer;
  readonly #beganMs: number;
  /** By partition: how far it is checked. */
  readonly #checked = new Map<string, SavedPartition>();
  /** By partition, after its first round: the keys whose last saved value the cluster does not have. */
  readonly #staleKeys = new Map<string, Set<string>>();

  /** Create it before the first cut. */
  constructor(transfer: Transfer, last: Manifest | null) {
    this.#transfer = transfer;
    this.#beganMs = transfer.platform.clock.monotonic();
    for (const { topic, partitions } of last?.topics ?? [])
      for (const [partition, saved] of partitions.entries())
        if (saved.staleKeys === 0) this.#checked.set(partitionKey(topic, partition), saved);
  }

  /** Call it after each round. Sets `staleKeys`, and returns the topics that need a later cut. */
  async overtakenTopics(files: readonly PartitionFile[]): Promise<string[]> {
    const names = [...new Set(files.map(({ topic }) => topic))];
    const described = await this.#transfer.admin.describeConfigs(names.map((name) => ({ type: 'topic', name })));
    const settings = requireAll(described, ({ name }) => `read the settings of ${name}`);
    const lives = new Map(settings.map(({ name, configs }) => [name, tombstoneLifeMs(configs)]));
    const compacted = files.flatMap((file) => {
      const { topic, partition, saved } = file;
      // A topic that was compacted at an earlier run may have been cleaned since.
      const lifeMs = lives.get(topic) ?? (saved.staleKeys === undefined ? null : 0);
      const { nextOffset: start, records } = this.#checked.get(partitionKey(topic, partition)) ?? emptyPartition;
      return lifeMs === null ? [] : { file, lifeMs, topic, partition, start, end: saved.nextOffset, records: saved.records - records };
    });
    const overtaken = new Set<string>();
    await mapConcurrently(compacted, (range) => mayBeCleaned(this.#transfer, range), {
      concurrency: CHECKS_AT_ONCE,
      // The search for stale keys has the memory for one partition at a time.
      onResult: async (isCleaned, range) => {
        if (await this.#isOvertaken(range, isCleaned)) overtaken.add(range.topic);
      },
    });
    return [...overtaken];
  }

  async #isOvertaken(range: CompactedRange, isCleaned: boolean): Promise<boolean> {
    const transfer = this.#transfer;
    const { file, lifeMs, start } = range;
    const { topic, partition, saved } = file;
    const name = partitionKey(topic, partition);
    let stale = this.#staleKeys.get(name);
    // The tombstones of later rounds are younger than this run.
    const mayLackTombstones = stale === undefined || transfer.platform.clock.monotonic() - this.#beganMs + CLOCK_MARGIN_MS >= lifeMs;
    if (isCleaned && mayLackTombstones) stale = await findStaleKeys(transfer, file);
    else if (stale === undefined) stale = new Set();
    else if (stale.size > 0) for (const record of savedRecords(file)) if (record.offset >= start) stale.delete(digestOf(record));
    saved.staleKeys = stale.size;
    this.#staleKeys.set(name, stale);
    this.#checked.set(name, { ...saved });
    return isCleaned && (await hasGrown(transfer, range));
  }
}

/** Reads the partition next to its backup. A saved value that the cleaner has removed must have a saved successor. */
async function findStaleKeys(transfer: Transfer, file: PartitionFile): Promise<Set<string>> {
  checkFiles([file], transfer.io);
  const stale = new Set<string>();
  const add = (record: Pick<RecordView, 'key'>): unknown => stale.add(stale.size < MAX_TRACKED_KEYS ? digestOf(record) : UNTRACKED);
  const progress = progressOf(transfer, 'Comparing', file.saved.nextOffset);
  const saved = savedRecords(file);
  try {
    let own = saved.next().value;
    const passTo = (end: number, isCleaned: boolean): void => {
      for (; own !== undefined && own.offset < end; own = saved.next().value) {
        if (isCleaned && own.value !== null && own.key !== null) add(own);
        else if (stale.size > 0) stale.delete(digestOf(own));
      }
    };
    for await (const { records, from, next, isDeleted } of readRanges(transfer, [{ ...file, start: 0, end: file.saved.nextOffset }])) {
      for (const record of records) {
        passTo(record.offset, true);
        // An earlier leader had removed this tombstone, and the current one still has it, perhaps with the value.
        if (own?.offset !== record.offset && record.value === null) add(record);
        passTo(record.offset + 1, false);
      }
      // A backup keeps what retention deletes.
      passTo(next, !isDeleted);
      progress(next - from, file);
    }
    return stale;
  } finally {
    saved.return(undefined);
  }
}

function* savedRecords(file: PartitionFile): Generator<RecordView, undefined> {
  for (const batch of savedBatches(file)) yield* batch;
}

function digestOf({ key }: Pick<RecordView, 'key'>): string {
  return createHash('sha256')
    .update(key ?? '')
    .digest()
    .toString('latin1', 0, 12);
}
