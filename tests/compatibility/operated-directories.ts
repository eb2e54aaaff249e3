/** Seeded log directories after an operator has worked on them: copies in several passes, restores over other files, and damage. */
import type { Files, Platform, Random } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, RecordBatchBuilder } from '@millrace/protocol/internal';
import { defaultLogCleanerSettings, formatDirectory, type Log, type LogConfig, LogManager } from '@millrace/storage';
import { type Image, imageOf, loadedConfig, owner, PARTITION, ROOT } from './served-directories.js';

export interface Copy {
  readonly image: Image;
  readonly isClosed: boolean;
}

export interface OperatedDirectory {
  readonly operation: string;
  readonly image: Image;
  readonly hasSummaries: boolean;
  /** To serve what any of these has is correct. */
  readonly sources: readonly Image[];
  /** The older copy that a restore has put on top; null after other operations. */
  readonly restored: Image | null;
}

const text = new TextEncoder();
const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)]!;

/** Copies of one directory, the oldest first, while transactions, elections, compaction and retention change it. */
export function copiesOf(seed: number): Promise<Copy[]> {
  const simulation = new Simulation(seed);
  return simulation.complete(live(simulation.node('node').platform, seededRandom(seed)));
}

async function live(platform: Platform, random: Random): Promise<Copy[]> {
  const policy = pick(random, ['compact', 'compact', 'delete', 'keep']);
  const config: LogConfig = {
    ...loadedConfig,
    cleanupCompact: policy === 'compact',
    cleanupDelete: policy === 'delete',
    retentionBytes: pick(random, [0, 500, 1500]),
    segmentBytes: pick(random, [400, 1000, 4000]),
    markedSegmentBytes: 300,
    minCleanableDirtyRatio: 0.01,
    deleteRetentionMs: pick(random, [0, 86_400_000]),
    fileDeleteDelayMs: pick(random, [0, 1000]),
  };
  const settings = { retentionCheckIntervalMs: 400, cleaner: { ...defaultLogCleanerSettings, backoffMs: 400, ioBufferBytes: 4096 } };
  const open = (): Promise<LogManager> => LogManager.open({ ...owner, platform, settings, configOf: () => config });
  format(platform.files);
  let manager = await open();
  manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAg', config });
  const write = writer(platform, random);
  const copies: Copy[] = [];
  for (let left = 2 + random.below(2); left > 0; left--) {
    const log = manager.get('orders', 0)!;
    for (let steps = 1 + random.below(20); steps > 0; steps--) {
      if (random.below(4) === 0) log.roll();
      write(log);
      await log.whenWritten(log.logEndOffset);
      log.updateHighWatermark(log.logEndOffset);
      if (random.below(10) === 0) await sleep(platform.timers, 500);
      if (random.below(10) === 0) await manager.checkpointRecoveryPoints();
    }
    const isClosed = random.below(4) < (left === 1 ? 3 : 1);
    if (isClosed) await manager.shutdown(1);
    copies.push({ image: imageOf(platform.files), isClosed });
    if (isClosed && left > 1) manager = await open();
  }
  return copies;
}

function format(files: Files): void {
  formatDirectory(files, ROOT, { version: 1, clusterId: owner.clusterId, nodeId: owner.nodeId, directoryId: 'AAAAAAAAAAAAAAAAAAAAAw' });
}

/** All records have one size, so that different segments often have the same size too. Producers 1 and 2 are transactional. */
function writer({ clock }: Platform, random: Random): (log: Log) => void {
  const keys = pick(random, [2, 8, 100]);
  const producers = pick(random, [1, 3]);
  const sequences = [0, 0, 0];
  const open = new Set<number>();
  let leaderEpoch = 0;
  return (log) => {
    const now = clock.now();
    const producerId = random.below(producers);
    const producer = { producerId, producerEpoch: 0 };
    const append = (batch: Uint8Array, origin: 'client' | 'coordinator'): void => {
      const { errorCode } = log.append(batch.slice(), { leaderEpoch, origin, now });
      if (errorCode !== 0) throw new Error(`an append failed with error ${errorCode}`);
    };
    if (random.below(8) === 0) leaderEpoch++;
    if (open.delete(producerId)) {
      const type = pick(random, ['ABORT', 'COMMIT'] as const);
      return append(buildEndTransactionMarker({ ...producer, type, coordinatorEpoch: 0, timestamp: now }), 'coordinator');
    }
    const builder = new RecordBatchBuilder(
      producerId === 0 ? {} : { ...producer, baseSequence: sequences[producerId]!, transactional: true },
    );
    for (let count = 1 + random.below(2); count > 0; count--) {
      const value = random.below(6) === 0 ? null : text.encode(`value-${1000 + random.below(9000)}`);
      builder.append(now, text.encode(`key-${100 + random.below(keys)}`), value);
      sequences[producerId]!++;
    }
    if (producerId > 0) open.add(producerId);
    append(builder.build(), 'client');
  };
}

export async function operatedDirectory(seed: number): Promise<OperatedDirectory> {
  const random = seededRandom(seed + 1_000_000);
  const copies = await copiesOf(seed);
  const last = copies.at(-1)!;
  const backup = pick(random, copies.slice(0, -1));
  const hasSummaries = random.below(3) > 0;
  const operation = pick(random, ['one copy', 'passes', 'passes', 'passes', 'restore', 'restore of a partition']);
  const sources = operation === 'restore' && backup.isClosed ? [last.image, backup.image] : [last.image];
  let layers = [last.image];
  if (operation === 'passes') layers = copies.map(({ image }) => image);
  if (operation === 'restore') layers.push(backup.image);
  if (operation === 'restore of a partition') layers.push(filtered(backup.image, (path) => path.startsWith(PARTITION)));
  // Like `rsync` without `--delete`, each layer replaces the files of the same name and leaves the others.
  const image = new Map(layers.flatMap((layer) => [...layer]));
  const restored = operation.startsWith('restore') ? backup.image : null;
  return { operation, hasSummaries, sources, restored, image: hasSummaries ? image : withoutSummaries(image) };
}

function filtered(image: Image, isKept: (path: string) => boolean): Image {
  return new Map([...image].filter(([path]) => isKept(path)));
}

/** As release 0.4 writes it. */
function withoutSummaries(image: Image): Image {
  return filtered(image, (path) => !path.endsWith('.summary.deleted'));
}

/** Single copies, each with up to three faults of a disk, a crash or an operator. */
export async function damagedDirectories(seed: number, length: number): Promise<{ image: Image; faults: string[] }[]> {
  const random = seededRandom(seed + 2_000_000);
  const copies = await copiesOf(seed);
  return Array.from({ length }, () => damaged(pick(random, copies).image, random));
}

function damaged(intact: Image, random: Random): { image: Image; faults: string[] } {
  const image = structuredClone(random.below(3) > 0 ? intact : withoutSummaries(intact));
  const faults: string[] = [];
  for (let count = random.below(4); count > 0; count--) {
    const pattern = pick(random, [/\.log$/, /\.log$/, /index$/, /checkpoint$|shutdown$/, /\.deleted$|\.snapshot$/]);
    const paths = [...image.keys()].filter((path) => pattern.test(path));
    if (paths.length === 0) continue;
    const path = random.below(3) === 0 ? paths.at(-1)! : pick(random, paths);
    const [name, apply] = pick(random, Object.entries(damages));
    apply(image, path, random);
    faults.push(`${name} ${path}`);
  }
  return { image, faults };
}

const placeIn = (bytes: Uint8Array, random: Random): number => random.below(Math.max(1, bytes.length));

const damages: Record<string, (image: Image, path: string, random: Random) => void> = {
  remove: (image, path) => image.delete(path),
  'remove all like': (image, path) => {
    const part = /\d{20}/.exec(path)?.[0] ?? path;
    for (const other of image.keys()) if (other.includes(part)) image.delete(other);
  },
  cut: (image, path, random) => image.set(path, image.get(path)!.slice(0, placeIn(image.get(path)!, random))),
  extend: (image, path, random) => image.set(path, Uint8Array.of(...image.get(path)!, ...new Uint8Array(24 * (1 + random.below(4))))),
  zero: (image, path, random) => {
    const from = placeIn(image.get(path)!, random);
    image.get(path)!.fill(0, from, from + 64);
  },
  flip: (image, path, random) => {
    const bytes = image.get(path)!;
    // No CRC covers the first 17 bytes of a batch.
    const at = random.below(2) === 0 ? random.below(17) : placeIn(bytes, random);
    bytes[at]! ^= 1 << random.below(8);
  },
  'interrupt the cleaner at': (image, path, random) => {
    if (!path.endsWith('.log')) return;
    image.set(`${path}.swap`, image.get(path)!.slice());
    if (random.below(2) === 0) image.set(path.replace(/log$/, 'index.cleaned'), new Uint8Array(0));
  },
};
