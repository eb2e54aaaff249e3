/** Slow and full disks, damaged files, missing volumes, long outages and crashes of all nodes, on top of the faults of `ClusterChaos`. */
import assert from 'node:assert/strict';
import { basename, dirname } from 'node:path/posix';
import type { RunningNode } from '@millrace/broker';
import type { SimulatedDisk } from '@millrace/platform/simulated';
import { allowLoggedErrors } from '../../settings/logged-errors.js';
import { ofDamagedLogs } from '../../settings/storage-errors.js';
import { type BrokerHost, DATA_DIRECTORY, type RestartPlan } from '../broker-host.js';
import { ClusterChaos } from '../cluster-chaos.js';
import { SECOND_DIRECTORY } from '../cluster-shape.js';
import { namesOn } from '../disk-image.js';
import { isCalm } from '../world.js';
import { DamagedFiles, type Target } from './damaged-files.js';
import type { MixedWorld } from './mixed-world.js';
import { oneOf } from './plan.js';
import { batchesIn } from './stored-batches.js';

export class StorageFaults {
  readonly files: DamagedFiles;
  readonly #world: MixedWorld;
  readonly #chaos: ClusterChaos;
  readonly #downUntilMs = new Map<BrokerHost, number>();
  /** What happens to the disk of a node before each of its next starts. */
  readonly #beforeStarts = new Map<BrokerHost, (() => void)[]>();
  /** What must hold if the current start of a node succeeds. */
  readonly #expectations = new Map<BrokerHost, (running: RunningNode) => void>();

  constructor(world: MixedWorld) {
    allowLoggedErrors(...ofDamagedLogs);
    this.files = new DamagedFiles(world);
    this.#world = world;
    this.#chaos = new ClusterChaos(world, ['bystander']);
  }

  begin(): void {
    const { plan, random, simulation, hosts, overlaps } = this.#world;
    this.#chaos.begin(() => {
      const isDue = plan.has('cluster faults') && random.below(3) > 0;
      if (isDue) overlaps.note('cluster faults');
      return isDue;
    });
    const repeat = (maxPauseMs: number, fault: (host: BrokerHost) => void): void =>
      simulation.after(500 + random.below(maxPauseMs), () => {
        if (isCalm(this.#world)) return;
        const host = oneOf(random, ...hosts);
        if (host.isServing) fault(host);
        repeat(maxPauseMs, fault);
      });
    if (plan.has('slow disks')) repeat(4_000, (host) => this.#slowDown(host));
    if (plan.has('flipped bits'))
      repeat(1_000, (host) => (random.below(10) === 0 ? this.#damageMetadata(host) : this.#damageRecords(host)));
    if (plan.has('missing volumes')) repeat(8_000, (host) => this.#unmount(host));
    if (plan.has('long outages')) repeat(3_000, (host) => this.#takeDown(host));
    const { files } = this;
    if (plan.has('lost segments')) repeat(4_000, (host) => this.#damageWhileDown(host, (target) => files.loseSegment(target)));
    if (plan.has('damaged indexes')) {
      repeat(2_000, (host) => this.#damageNow(host, (target) => files.damageIndex(target)));
      repeat(6_000, (host) => this.#damageWhileDown(host, (target) => files.damageIndex(target)));
    }
    if (plan.has('damaged checkpoints')) repeat(6_000, (host) => this.#damageWhileDown(host, (target) => files.damageCheckpoint(target)));
    if (plan.has('damaged IDs'))
      repeat(6_000, (host) =>
        random.below(3) === 0 ? this.#damageMetaProperties(host) : this.#damageWhileDown(host, (target) => files.damageTopicId(target)),
      );
    if (plan.has('unreadable sectors')) repeat(3_000, (host) => this.#damageNow(host, (target) => files.breakSector(target)));
    if (plan.has('full disks')) repeat(8_000, (host) => this.#fill(host));
    if (plan.has('crashes of all') && hosts.length > 1) repeat(8_000, (host) => this.#crashAll(host));
  }

  planRestart(host: BrokerHost): RestartPlan {
    const plan = this.#chaos.planRestart(host.node.name);
    const downMs = (this.#downUntilMs.get(host) ?? 0) - this.#world.simulation.timeMs;
    return { ...plan, delayMs: Math.max(plan.delayMs / 4, downMs), ...(!this.#world.plan.has('cluster faults') && { crashAtCall: 0 }) };
  }

  onStarted(host: BrokerHost, running: RunningNode): void {
    this.#expectations.get(host)?.(running);
  }

  beforeStart(host: BrokerHost): void {
    this.#expectations.delete(host);
    this.#beforeStarts.get(host)?.shift()?.();
  }

  #slowDown({ node: { disk } }: BrokerHost): void {
    const { random, simulation, overlaps } = this.#world;
    const durationMs = random.below(3_000);
    overlaps.note('slow disks', durationMs);
    disk.faults.syncMs = [5, oneOf(random, 50, 300)];
    simulation.after(durationMs, () => (disk.faults.syncMs = [0.2, 3]));
  }

  #takeDown(host: BrokerHost): void {
    const { random, simulation, overlaps } = this.#world;
    if (!this.#world.isWhole()) return;
    // Long enough for the node to be fenced, and for two cleanings after that: the second one purges tombstones.
    const durationMs = 3_000 + random.below(6_000);
    overlaps.note('long outages', durationMs);
    this.#downUntilMs.set(host, simulation.timeMs + durationMs);
    this.#chaos.end(host);
  }

  /** Another program fills the disk for a while. */
  #fill({ node: { disk, logger } }: BrokerHost): void {
    const { random, simulation, overlaps } = this.#world;
    const durationMs = random.below(4_000);
    overlaps.note('full disks', durationMs);
    logger.info('fault: the disk is full', { durationMs });
    disk.faults.capacityBytes = disk.tree.usedBytes + random.below(oneOf(random, 1, 4_000));
    simulation.after(durationMs, () => (disk.faults.capacityBytes = Infinity));
  }

  /** At least one replica of each partition keeps what it has written. The others lose different parts of it. */
  #crashAll(host: BrokerHost): void {
    const { random, hosts, overlaps } = this.#world;
    const withoutPower = new Set([host, oneOf(random, ...hosts)]);
    this.#chaos.loseData(host, () => {
      overlaps.note('crashes of all');
      for (const one of hosts) one.crash(withoutPower.has(one));
    });
  }

  #damageRecords(host: BrokerHost): void {
    const target = this.files.targetOn(host);
    const isDamaged = target !== null && this.files.flipRecords(target);
    if (isDamaged && this.#world.random.below(5) === 0) this.#chaos.end(host);
  }

  #damageNow(host: BrokerHost, damage: (target: Target) => unknown): void {
    const target = this.files.targetOn(host);
    if (target !== null) damage(target);
  }

  /** Ends the node, and damages its files before it starts again. */
  #damageWhileDown(host: BrokerHost, damage: (target: Target) => void): void {
    const target = this.files.targetOn(host);
    if (target === null || this.#beforeStarts.get(host)?.length || !this.#world.isWhole()) return;
    this.#beforeStarts.set(host, [() => damage(target)]);
    this.#chaos.end(host);
  }

  /** The node may refuse to start. Its operator then restores the damaged byte, and nothing else. */
  #damageMetadata(host: BrokerHost): void {
    if (this.#beforeStarts.get(host)?.length || !this.#world.isWhole()) return;
    const { disk } = host.node;
    const directory = `${this.#metadataVolume}/__cluster_metadata-0`;
    const { highWatermark } = host.running!.node.quorum;
    allowLoggedErrors(/Moved the metadata to \S+; fetching it again from the controllers/);
    const steps = [
      (): void => {
        const names = namesOn(disk, directory).filter((name) => /\.(log|checkpoint)$/.test(name));
        const batches = names
          .flatMap((name) => batchesIn(disk, `${directory}/${name}`))
          .filter(({ baseOffset }) => baseOffset < highWatermark);
        if (batches.length > 0) steps.push(this.files.flipBit(host, oneOf(this.#world.random, ...batches), 0));
      },
    ];
    this.#beforeStarts.set(host, steps);
    this.#chaos.end(host);
  }

  /** The node may refuse to start, and its operator then restores the file. If it starts, it must have the same IDs. */
  #damageMetaProperties(host: BrokerHost): void {
    if (this.#beforeStarts.get(host)?.length || !this.#world.isWhole()) return;
    const idsOf = ({ clusterId, node }: RunningNode): string => [clusterId, ...node.logs.directories.map((one) => one.directoryId)].join();
    const before = idsOf(host.running!);
    const directory = oneOf(this.#world.random, this.#metadataVolume, SECOND_DIRECTORY);
    const steps = [
      (): void => {
        const restore = this.files.damageMetaProperties(host, directory);
        this.#expectations.set(host, (running) => {
          const isOnline = running.node.logs.directories.every(({ error }) => error === null);
          if (isOnline && idsOf(running) !== before) this.#world.finalChecks.push(() => assert.equal(idsOf(running), before));
        });
        steps.push(restore);
      },
    ];
    this.#beforeStarts.set(host, steps);
    this.#chaos.end(host);
  }

  get #metadataVolume(): string {
    return this.#world.plan.propertiesOf(1)['metadata.log.dir'] ?? DATA_DIRECTORY;
  }

  /** The node starts once without a volume. The volume is back for the next start, unless replicas have been copied in its place. */
  #unmount(host: BrokerHost): void {
    const { random, hosts, plan, overlaps } = this.#world;
    if (this.#beforeStarts.get(host)?.length) return;
    // Raft is not safe if one of several voters forgets its log and its vote.
    const hasVoters = plan.shape.nodes[1]?.isController === true;
    const path = hasVoters ? SECOND_DIRECTORY : oneOf(random, SECOND_DIRECTORY, this.#metadataVolume);
    const steps = [
      (): void => {
        const mount = unmount(host.node.disk, path);
        const { readyStarts } = host;
        host.node.logger.info('fault: a volume is missing', { path });
        overlaps.note('missing volumes');
        steps.push(() => {
          const isOnlyCopy = hosts.length === 1 || (host === hosts[0] && path !== SECOND_DIRECTORY);
          if (host.readyStarts === readyStarts) return mount();
          if (!isOnlyCopy) return;
          // The volume hides what was written in its place. If the node refuses that, its operator unmounts the volume again.
          const uncover = unmount(host.node.disk, path);
          mount();
          steps.push(() => host.readyStarts === readyStarts + 1 && uncover());
        });
      },
    ];
    this.#chaos.loseData(host, () => {
      this.#beforeStarts.set(host, steps);
      host.crash(true);
    });
  }
}

/** Returns a function that mounts the volume again, over whatever is in its place by then. */
function unmount(disk: SimulatedDisk, path: string): () => void {
  const parent = disk.tree.find('list', dirname(path));
  if (parent?.isDirectory !== true) throw new Error(`${path} has no parent`);
  const volume = parent.entries.get(basename(path));
  // Under another name the disk goes on tracking the files.
  const hidden = `unmounted-${disk.calls}`;
  // After a disk error, a node that starts without a volume makes no directory in its place.
  if (volume === undefined) return () => {};
  parent.entries.set(hidden, volume).delete(basename(path));
  return () => {
    disk.names.sync(parent);
    parent.entries.set(basename(path), volume).delete(hidden);
  };
}
