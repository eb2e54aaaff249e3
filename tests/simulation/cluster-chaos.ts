/**
 * Faults in a cluster. Kafka does not sync what it acknowledges: with `min.insync.replicas=2` records survive one node that loses
 * unsynced data. So a power failure only comes while all replicas are in sync, and until they are again no other node ends without a
 * clean shutdown, because the controller must assume that it lost data too (KIP-966).
 */
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { ofFailedDisks, ofFullDisks, ofShortWrites } from '../settings/storage-errors.js';
import type { BrokerHost, RestartPlan } from './broker-host.js';
import type { ClusterWorld } from './cluster.js';
import { SECOND_DIRECTORY } from './cluster-shape.js';
import { isCalm, pick } from './world.js';

const operations = ['open', 'write', 'sync', 'syncDirectory', 'rename', 'truncate', 'remove', 'read', 'list', 'stat'];
const errorCodes = ['EIO', 'EIO', 'ENOSPC', 'EACCES'];
const healthyDelayMs = [0.05, 1] as const;
const healthyCallMs = [0.005, 0.05] as const;
const MAX_CLOCK_STEP_MS = 20_000;

type DiskFaults = BrokerHost['node']['disk']['faults'];

export class ClusterChaos {
  readonly #world: ClusterWorld;
  readonly #members: readonly string[];
  /** The node that lost its power, or will, until all replicas are in sync again. */
  #withoutPower: BrokerHost | null = null;

  constructor(world: ClusterWorld, members: readonly string[]) {
    allowLoggedErrors(...ofFailedDisks, ...ofFullDisks);
    // A power failure can take the ID of a log before its first flush. If the next start fails, it closes the log, which then looks synced.
    allowLoggedErrors('has no topic ID in its partition.metadata');
    this.#world = world;
    this.#members = members;
  }

  /** Causes faults at random intervals until they must end. Those for which `isDue` returns false are left out. */
  begin(isDue: () => boolean = () => true): void {
    const { simulation, random } = this.#world;
    const next = (): void => {
      if (isCalm(this.#world)) {
        this.#calmDown();
        return;
      }
      if (isDue()) this.#disturb();
      simulation.after(100 + random.below(1_200), next);
    };
    simulation.after(2_000 + random.below(2_000), next);
  }

  planRestart(host: string): RestartPlan {
    const { random } = this.#world;
    const isSpared = this.#withoutPower !== null && this.#withoutPower.node.name !== host;
    const crashesAgain = !isSpared && !isCalm(this.#world) && random.below(4) === 0;
    return {
      delayMs: 20 + random.below(random.below(2) === 0 ? 500 : 5_000),
      crashAtCall: crashesAgain ? 1 + random.below(random.below(2) === 0 ? 60 : 400) : 0,
      powerLost: this.#withoutPower?.node.name === host && random.below(2) === 0,
    };
  }

  /** Kills the node, or shuts it down. */
  end(host: BrokerHost): void {
    if (this.#withoutPower === null && this.#world.random.below(2) === 0) host.crash(false);
    else this.#stopOrderly(host);
  }

  #disturb(): void {
    const { random, hosts, simulation } = this.#world;
    const host = hosts[random.below(hosts.length)]!;
    const mayEnd = this.#withoutPower === null || this.#withoutPower === host;
    pick<() => unknown>(random, [
      [3, () => mayEnd && host.crash(false)],
      [5, () => this.loseData(host, () => host.crash(true))],
      [5, () => this.loseData(host, () => host.crashAtFileCall(1 + random.below(300), true))],
      [3, () => mayEnd && !host.node.crashed && host.crashAtFileCall(1 + random.below(300), false)],
      [2, () => mayEnd && this.#failNextCall(host)],
      [3, () => mayEnd && this.#breakSecondDirectory(host)],
      [3, () => this.#stopOrderly(host)],
      [1, () => this.#restartAll()],
      [5, () => this.#cutOff(host)],
      [3, () => void simulation.network.reset(host.node.name, this.#otherThan(host))],
      [2, () => this.#restartProxy(host)],
      [1, () => this.#slowNetwork()],
      [2, () => this.#forAWhile(host, { callMs: [0.005, 60] }, { callMs: healthyCallMs })],
      [1, () => this.#forAWhile(host, { slowness: 2 + random.below(20) }, { slowness: 1 })],
      [2, () => this.#shortenWrites(host)],
      [1, () => (host.node.clockOffsetMs = random.below(MAX_CLOCK_STEP_MS * 2) - MAX_CLOCK_STEP_MS)],
      [1, () => simulation.node(this.#members[random.below(this.#members.length)]!).crash({ powerLost: false })],
    ])();
  }

  /** Its reads fail too, so a log can report unreadable bytes before the directory is offline. */
  #breakSecondDirectory(host: BrokerHost): void {
    allowLoggedErrors(new RegExp(`^found damaged records .* segment=${SECOND_DIRECTORY}/.* reason="the disk cannot read`));
    this.#forAWhile(host, { brokenPath: SECOND_DIRECTORY }, { brokenPath: null });
  }

  #shortenWrites(host: BrokerHost): void {
    allowLoggedErrors(...ofShortWrites);
    this.#forAWhile(host, { shortWriteRate: 0.3 }, { shortWriteRate: 0 });
  }

  #failNextCall({ node }: BrokerHost): void {
    const { random } = this.#world;
    node.disk.failNext(operations[random.below(operations.length)]!, errorCodes[random.below(errorCodes.length)]!);
  }

  /** Another node, or a client. */
  #otherThan(host: BrokerHost): string {
    const { random, hosts, clients } = this.#world;
    const names = [...hosts.map(({ node }) => node.name), ...clients].filter((name) => name !== host.node.name);
    return names[random.below(names.length)]!;
  }

  /** Cuts a node off from one other or from all nodes, in one direction or both. */
  #cutOff(host: BrokerHost): void {
    const { random, hosts, simulation } = this.#world;
    const { network } = simulation;
    const { name } = host.node;
    const others = random.below(2) === 0 ? [this.#otherThan(host)] : hosts.flatMap(({ node }) => (node.name === name ? [] : [node.name]));
    const cut = pick<(other: string) => void>(random, [
      [2, (other) => network.partition(name, other)],
      [1, (other) => network.block(name, other)],
      [1, (other) => network.block(other, name)],
    ]);
    for (const other of others) cut(other);
    simulation.after(50 + random.below(6_000), () => network.heal());
  }

  /** To the other nodes this looks like a crash, so they may fence the broker at once, although it runs and still has its clients. */
  #restartProxy(host: BrokerHost): void {
    const { random, hosts, simulation } = this.#world;
    const { network } = simulation;
    const { name } = host.node;
    const others = hosts.flatMap(({ node }) => (node.name === name ? [] : [node.name]));
    const reject = (isRejected: boolean): void => {
      for (const other of others) {
        network.reject(name, other, isRejected);
        network.reject(other, name, isRejected);
      }
    };
    reject(true);
    for (const other of others) network.reset(name, other);
    simulation.after(random.below(3_000), () => reject(false));
  }

  #slowNetwork(): void {
    const { simulation, random } = this.#world;
    const { faults } = simulation.network;
    Object.assign(faults, { delayMs: [1, 40], pieceBytes: 400, resetRate: 0.002 });
    simulation.after(random.below(2_000), () => Object.assign(faults, { delayMs: healthyDelayMs, pieceBytes: 16_384, resetRate: 0 }));
  }

  #forAWhile({ node }: BrokerHost, faults: Partial<DiskFaults>, healthy: Partial<DiskFaults>): void {
    const { simulation, random } = this.#world;
    Object.assign(node.disk.faults, faults);
    simulation.after(200 + random.below(2_000), () => Object.assign(node.disk.faults, healthy));
  }

  /** Shuts down one node after the other, as an upgrade does. */
  #restartAll(): void {
    const { simulation, hosts } = this.#world;
    const left = [...hosts];
    const next = (): void => {
      if (isCalm(this.#world)) return;
      if (!this.#world.isWhole()) {
        simulation.after(100, next);
        return;
      }
      const host = left.pop();
      if (host === undefined) return;
      this.#stopOrderly(host);
      simulation.after(100, next);
    };
    next();
  }

  /** Runs `cut` only if the cluster can bear that this node loses records. */
  loseData(host: BrokerHost, cut: () => void): void {
    if (this.#withoutPower !== null || !this.#world.isWhole()) return;
    this.#withoutPower = host;
    for (const { node } of this.#world.hosts) {
      node.crashAtFileCall(Infinity);
      node.disk.forgetFailures();
      node.disk.faults.brokenPath = null;
    }
    cut();
    this.#watchRecovery(host);
  }

  #watchRecovery(host: BrokerHost): void {
    const { simulation } = this.#world;
    const { starts } = host;
    const look = (): void => {
      // The planned crash has not come.
      if (host.starts === starts && !host.node.crashed) host.node.crashAtFileCall(Infinity);
      if (!this.#world.isWhole()) {
        simulation.after(200, look);
        return;
      }
      // Since its last start it may be about to lose its power again. From now on other nodes may crash.
      host.node.crashAtFileCall(Infinity);
      this.#withoutPower = null;
    };
    simulation.after(1_000, look);
  }

  #stopOrderly(host: BrokerHost): void {
    host.stop().catch((error: unknown) => {
      host.node.logger.warn('an orderly stop failed', { error: String(error) });
      host.crash(false);
    });
  }

  #calmDown(): void {
    const { simulation, hosts } = this.#world;
    this.#world.isCalmedDown = true;
    simulation.network.heal();
    Object.assign(simulation.network.faults, { delayMs: healthyDelayMs, pieceBytes: 16_384, resetRate: 0 });
    for (const { node } of hosts) {
      node.crashAtFileCall(Infinity);
      node.disk.forgetFailures();
      Object.assign(node.disk.faults, { shortWriteRate: 0, slowness: 1, callMs: healthyCallMs, brokenPath: null });
    }
  }
}
