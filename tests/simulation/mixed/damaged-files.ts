/** Damages the files of replicas in the ways in which disks and file system repairs do. Each batch stays intact in all other replicas. */
import { basename, dirname } from 'node:path/posix';
import type { SimulatedDisk } from '@millrace/platform/simulated';
import { batchLastOffset } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import type { BrokerHost } from '../broker-host.js';
import { contentOf, namesOn } from '../disk-image.js';
import type { MixedWorld } from './mixed-world.js';
import { type Feature, oneOf } from './plan.js';
import { batchesIn, type StoredBatch, storedBatches } from './stored-batches.js';

/** A replica of a partition whose replicas are all in sync. */
export interface Target {
  readonly host: BrokerHost;
  readonly log: Log;
  /** Every replica has the offsets before this one. */
  readonly committedOffset: number;
}

type Mishap = 'flipped a bit in' | 'zeroed' | 'emptied' | 'cut' | 'removed' | 'made unreadable';

const BASE_OFFSET_BYTES = 8;
/** Of `.index`, `.timeindex` and `.txnindex`. A cut between two entries leaves a valid file. */
const entryBytes = [8, 12, 34];

export class DamagedFiles {
  readonly #world: MixedWorld;
  /** The node that has damaged a batch, by `topic offset`. */
  readonly #damagedOn = new Map<string, BrokerHost>();

  constructor(world: MixedWorld) {
    this.#world = world;
  }

  /** Null if the node has no replica of the topic, or if not all replicas are in sync. */
  targetOn(host: BrokerHost, topic: string = this.#anyTopic()): Target | null {
    const { models, plan } = this.#world;
    const { logs, image } = host.running!.node;
    const log = logs.get(topic, 0);
    if (log === undefined || log.failure !== null) return null;
    if ((image.partition(log.topicId, 0)?.isr.length ?? 0) < plan.replicationFactor) return null;
    return { host, log, committedOffset: Math.min(log.highWatermark, models.get(topic)!.history.endOffset) };
  }

  /** Returns false if no batch may be damaged. @param endOffset by default the recovery point on the disk */
  flipRecords(target: Target, endOffset: number = checkpointed(target), fromOffset = 0): boolean {
    const { random, models, plan, hosts } = this.#world;
    const { host, log } = target;
    const isOnlyCopy = hosts.length === 1;
    const batches = storedBatches(host.node.disk, log).filter(
      (batch) => batch.baseOffset >= fromOffset && !this.#damagedOn.has(keyOf(log, batch)) && this.#mayDamage(target, batch, endOffset),
    );
    if (batches.length === 0) return false;
    const batch = oneOf(random, ...batches);
    this.#noteDamaged(target, [batch]);
    // No checksum covers the base offset. A wrong one can fit into a gap of a compacted log, and a client cannot notice it at all.
    this.flipBit(host, batch, models.get(log.topic)!.isCompacted || plan.has('backups') || isOnlyCopy ? BASE_OFFSET_BYTES : 0);
    return true;
  }

  /** Returns a function that restores the bit, if the file still has the damaged batch. */
  flipBit({ node }: BrokerHost, { path, position, bytes, baseOffset }: StoredBatch, firstByte: number): () => void {
    const { random, overlaps, counts } = this.#world;
    const inode = fileAt(node.disk, path);
    const damaged = Buffer.from(bytes);
    const at = firstByte + random.below(bytes.length - firstByte);
    damaged[at]! ^= 1 << random.below(8);
    inode.content.write(damaged, 0, damaged.length, position);
    node.logger.info('fault: flipped a bit', { path, baseOffset, position, at });
    overlaps.note('flipped bits');
    counts.damages++;
    return () => {
      if (damaged.equals(contentOf(inode).subarray(position, position + bytes.length)))
        inode.content.write(bytes, 0, bytes.length, position);
    };
  }

  /** For a node that is down. */
  loseSegment(target: Target): void {
    const { random } = this.#world;
    const { disk } = target.host.node;
    const path = this.#takeSegment(target);
    if (path === null) return;
    if (random.below(2) === 0) return this.#deleteByAge(target, path);
    const mishap = oneOf<Mishap>(random, 'emptied', 'cut', 'removed');
    const cutAt = oneOf(random, ...batchesIn(disk, path)).position;
    this.#spoil(target.host, path, 'lost segments', mishap, cutAt);
    if (mishap !== 'removed' || random.below(2) === 0) return;
    for (const suffix of ['.index', '.timeindex', '.txnindex']) remove(disk, path.replace('.log', suffix));
  }

  /** Deletes a segment with its summary, and often the older ones too, as `find -mtime +7 -delete` does. */
  #deleteByAge(target: Target, path: string): void {
    const { host, log } = target;
    const { disk } = host.node;
    const names = namesOn(disk, log.directory);
    const segments = names.filter((name) => name.endsWith('.log')).map((name) => `${log.directory}/${name}`);
    const older = segments.filter((one) => one < path);
    const batches = older.flatMap((one) => batchesIn(disk, one));
    const mayTakeOlder = batches.every((batch) => this.#mayDamage(target, batch, Infinity)) && this.#world.random.below(3) > 0;
    if (mayTakeOlder) this.#noteDamaged(target, batches);
    // A young file is not deleted.
    const summaries = path === segments.at(-1) ? [] : names.filter((name) => name.startsWith('segment-'));
    for (const one of [...(mayTakeOlder ? older : []), path]) {
      const prefix = basename(one, 'log');
      this.#spoil(host, one, 'lost segments', 'removed');
      for (const name of names.filter((other) => other.startsWith(prefix))) remove(disk, `${log.directory}/${name}`);
      for (const name of summaries.filter((other) => other.includes(prefix))) remove(disk, `${log.directory}/${name}`);
    }
  }

  /** For a node that is down. */
  damageTopicId({ host, log }: Target): void {
    const path = `${log.directory}/partition.metadata`;
    // The first flush of a record makes the ID durable.
    if (checkpointed({ host, log, committedOffset: 0 }) > 0 && host.node.disk.tree.find('read', path) !== undefined)
      this.#spoil(host, path, 'damaged IDs', this.#anyMishap());
  }

  /** For a node that is down. Returns a function that writes the file again. */
  damageMetaProperties(host: BrokerHost, directory: string): () => void {
    const { disk } = host.node;
    const path = `${directory}/meta.properties`;
    if (disk.tree.find('read', path) === undefined) return () => {};
    const inode = fileAt(disk, path);
    const original = Buffer.from(contentOf(inode));
    const mishap = oneOf<Mishap>(this.#world.random, 'flipped a bit in', 'flipped a bit in', 'zeroed', 'emptied', 'cut');
    this.#spoil(host, path, 'damaged IDs', mishap);
    return () => inode.content.write(original, 0, original.length, 0);
  }

  /** Returns false if no segment may be damaged. */
  breakSector(target: Target): boolean {
    const path = this.#takeSegment(target);
    if (path !== null) this.#spoil(target.host, path, 'unreadable sectors', 'made unreadable');
    return path !== null;
  }

  /** Indexes and producer snapshots. */
  damageIndex({ host, log }: Target): void {
    const { random } = this.#world;
    const suffix = oneOf(random, '.index', '.timeindex', '.txnindex', '.txnindex', '.snapshot');
    const names = namesOn(host.node.disk, log.directory).filter((name) => name.endsWith(suffix));
    if (names.length > 0) this.#spoil(host, `${log.directory}/${oneOf(random, ...names)}`, 'damaged indexes', this.#anyMishap());
  }

  /** For a node that is down. */
  damageCheckpoint({ host, log }: Target): void {
    const { random } = this.#world;
    const parent = dirname(log.directory);
    const ofDirectory = namesOn(host.node.disk, parent).filter((name) => name.endsWith('-offset-checkpoint'));
    const paths = ofDirectory.map((name) => `${parent}/${name}`);
    const epochs = `${log.directory}/leader-epoch-checkpoint`;
    if (host.node.disk.tree.find('read', epochs) !== undefined) paths.push(epochs, epochs);
    if (paths.length > 0) this.#spoil(host, oneOf(random, ...paths), 'damaged checkpoints', this.#anyMishap());
  }

  #anyTopic(): string {
    const { random, plan, models, hosts } = this.#world;
    return oneOf(random, ...plan.topics.keys(), ...(hosts.length === 1 ? [] : models.keys()));
  }

  #anyMishap(): Mishap {
    return oneOf<Mishap>(
      this.#world.random,
      'flipped a bit in',
      'flipped a bit in',
      'zeroed',
      'emptied',
      'cut',
      'removed',
      'made unreadable',
    );
  }

  #mayDamage({ host, log, committedOffset }: Target, batch: StoredBatch, syncedOffset: number): boolean {
    const isSpare = (this.#damagedOn.get(keyOf(log, batch)) ?? host) === host;
    return isSpare && batchLastOffset(batch.bytes, 0) < Math.min(committedOffset, syncedOffset);
  }

  /** Chooses a synced segment that is not written any more, and counts all its batches as damaged. Returns its path. */
  #takeSegment(target: Target): string | null {
    const { host, log } = target;
    const { disk } = host.node;
    const syncedOffset = checkpointed(target);
    const wasClosed = namesOn(disk, dirname(log.directory)).includes('.kafka_cleanshutdown');
    const names = namesOn(disk, log.directory).filter((name) => name.endsWith('.log'));
    const segments = (wasClosed ? names : names.slice(0, -1))
      .map((name) => batchesIn(disk, `${log.directory}/${name}`))
      .filter((batches) => batches.length > 0 && batches.every((batch) => this.#mayDamage(target, batch, syncedOffset)));
    if (segments.length === 0) return null;
    const batches = oneOf(this.#world.random, ...segments);
    this.#noteDamaged(target, batches);
    return batches[0]!.path;
  }

  #noteDamaged({ host, log }: Target, batches: readonly StoredBatch[]): void {
    const { models, hosts } = this.#world;
    const { destroyed } = models.get(log.topic)!;
    for (const batch of batches) {
      this.#damagedOn.set(keyOf(log, batch), host);
      if (hosts.length > 1) continue;
      for (let offset = batch.baseOffset; offset <= batchLastOffset(batch.bytes, 0); offset++) destroyed.add(offset);
    }
  }

  #spoil({ node }: BrokerHost, path: string, feature: Feature, mishap: Mishap, cutAt?: number): void {
    const { random, overlaps, counts } = this.#world;
    const inode = fileAt(node.disk, path);
    const bytes = contentOf(inode);
    if (bytes.length === 0 && mishap !== 'removed') return;
    const at = cutAt ?? random.below(Math.max(1, bytes.length));
    switch (mishap) {
      case 'flipped a bit in':
        inode.content.write(Uint8Array.of(bytes[at]! ^ (1 << random.below(8))), 0, 1, at);
        break;
      case 'zeroed':
        inode.content.write(new Uint8Array(bytes.length), 0, bytes.length, 0);
        break;
      case 'emptied':
        inode.content.resize(0);
        break;
      case 'cut':
        inode.content.resize(cutAt ?? at - (at % oneOf(random, 1, ...entryBytes)));
        break;
      case 'removed':
        remove(node.disk, path);
        break;
      case 'made unreadable':
        node.disk.makeUnreadable(path, at, 1);
    }
    node.logger.info(`fault: ${mishap} a file`, { path, at });
    overlaps.note(feature);
    counts.damages++;
  }
}

/** The recovery point on the disk. Above it, a start cannot tell damage from a torn write. */
export function checkpointed({ host, log }: Target): number {
  const file = host.node.disk.tree.find('read', `${dirname(log.directory)}/recovery-point-offset-checkpoint`);
  const stored = new RegExp(`^${log.topic} 0 (\\d+)$`, 'm').exec(Buffer.from(contentOf(file)).toString());
  // The file may be damaged too.
  return Math.min(Number(stored?.[1] ?? 0), log.recoveryPoint);
}

function keyOf({ topic }: Log, { baseOffset }: StoredBatch): string {
  return `${topic} ${baseOffset}`;
}

function fileAt(disk: SimulatedDisk, path: string): Extract<ReturnType<SimulatedDisk['tree']['find']>, { isDirectory: false }> {
  const inode = disk.tree.find('write', path);
  if (inode?.isDirectory !== false) throw new Error(`${path} is not a file`);
  return inode;
}

function remove(disk: SimulatedDisk, path: string): void {
  const directory = disk.tree.find('list', dirname(path));
  if (directory?.isDirectory !== true) return;
  // A power failure must not bring the name back.
  disk.names.sync(directory);
  directory.entries.delete(basename(path));
}
