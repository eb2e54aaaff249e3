/** Which offset of a copy belongs to which offset of its source: written by the source connector, and read by the checkpoints. */
import type { Logger } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import type { Producer } from '@millrace/producer';
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { encodeOffsetSync, type OffsetSync } from './records.js';

interface Progress {
  last: OffsetSync;
  /** The offset in the copy at the last entry. */
  syncedDownstream: number;
  isPending: boolean;
}

/** Writes an entry for every `maxLag` records, for gaps, and for the last record when no more come. */
export class OffsetSyncs {
  readonly topic: string;
  readonly #producer: Producer;
  readonly #maxLag: number;
  readonly #logger: Logger;
  readonly #progress = new Map<string, Progress>();

  constructor(producer: Producer, topic: string, maxLag: number, logger: Logger) {
    this.#producer = producer;
    this.topic = topic;
    this.#maxLag = maxLag;
    this.#logger = logger;
  }

  onCopied({ topic, partition }: TopicPartition, upstream: number, downstream: number): void {
    const key = partitionKey(topic, partition);
    const progress = this.#progress.get(key);
    const last = { topic, partition, upstream, downstream };
    if (progress === undefined) {
      this.#progress.set(key, { last, syncedDownstream: downstream, isPending: false });
      return this.#write(last);
    }
    const hasGap = upstream !== progress.last.upstream + 1 || downstream < progress.last.downstream;
    progress.last = last;
    progress.isPending = !hasGap && downstream - (progress.syncedDownstream + 1) < this.#maxLag;
    if (progress.isPending) return;
    progress.syncedDownstream = downstream;
    this.#write(last);
  }

  /** Writes the last offsets of all partitions. */
  flush(): void {
    for (const progress of this.#progress.values()) {
      if (!progress.isPending) continue;
      progress.isPending = false;
      progress.syncedDownstream = progress.last.downstream;
      this.#write(progress.last);
    }
  }

  close(): Promise<void> {
    this.flush();
    return this.#producer.close();
  }

  #write(sync: OffsetSync): void {
    this.#producer.send({ topic: this.topic, partition: 0, ...encodeOffsetSync(sync) }).catch((error: Error) => {
      // No further record may come, so the next flush has to replace the lost entry.
      this.#progress.get(partitionKey(sync.topic, sync.partition))!.isPending = true;
      logFailure(this.#logger, 'warn', 'cannot write the offsets of a copy', error, { topic: this.topic });
    });
  }
}

/** Entries at equal distances, as a steady copy writes them. A run takes the same memory however many it has. */
interface Run {
  readonly first: OffsetSync;
  last: OffsetSync;
  /** The distance between two entries, which is the same in both clusters. Infinity for a single entry. */
  step: number;
}

/** Runs that are remembered for each partition. Where the group is far behind, there are gaps between them. */
const MAX_RUNS = 64;

/** Translates offsets with the entries of the topic. */
export class OffsetTranslation {
  /** Newest first. */
  readonly #runs = new Map<string, Run[]>();

  add(sync: OffsetSync): void {
    const key = partitionKey(sync.topic, sync.partition);
    const runs = this.#runs.get(key) ?? [];
    const [run] = runs;
    if (run !== undefined) {
      const [step, downstreamStep] = [sync.upstream - run.last.upstream, sync.downstream - run.last.downstream];
      // One of the topics was created again: older entries belong to the records of before.
      if (step < 0 || downstreamStep < 0) runs.length = 0;
      else if (step === 0) return;
      else if (step === downstreamStep && (run.step === step || run.step === Infinity)) {
        run.last = sync;
        run.step = step;
        return;
      }
    }
    runs.unshift({ first: sync, last: sync, step: Infinity });
    if (runs.length > MAX_RUNS) removeLeastUseful(runs);
    this.#runs.set(key, runs);
  }

  /** The position in the copy for a position in the source; null if it is not known. It may be too low, but never too high. */
  translate({ topic, partition }: TopicPartition, upstream: number): number | null {
    const run = this.#runs.get(partitionKey(topic, partition))?.find(({ first }) => first.upstream <= upstream);
    if (run === undefined) return null;
    const within = Math.min(upstream, run.last.upstream) - run.first.upstream;
    const toEntry = within - (within % run.step);
    return run.first.downstream + toEntry + (run.first.upstream + toEntry === upstream ? 0 : 1);
  }
}

/** The run whose neighbours are closest to each other, compared with their distance from the newest entry. */
function removeLeastUseful(runs: Run[]): void {
  const newest = runs[0]!.last.upstream;
  let least = 1;
  let leastGap = Infinity;
  for (let index = 1; index < runs.length - 1; index++) {
    const older = runs[index + 1]!.last.upstream;
    const gap = (runs[index - 1]!.first.upstream - older) / (newest - older);
    if (gap >= leastGap) continue;
    leastGap = gap;
    least = index;
  }
  runs.splice(least, 1);
}
