/** Injects random faults: crashes at any file operation and any time, failing and full disks, broken connections, killed members. */
import type { Random } from '@millrace/platform';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { ofFailedDisks, ofFullDisks, ofShortWrites } from '../settings/storage-errors.js';
import type { RestartPlan } from './broker-host.js';
import { BROKER_HOST } from './broker-host.js';
import type { OneBrokerWorld as World } from './one-broker.js';
import { isCalm, pick } from './world.js';

const operations = ['open', 'write', 'sync', 'syncDirectory', 'rename', 'truncate', 'remove', 'read', 'list', 'stat'];
const errorCodes = ['EIO', 'EIO', 'ENOSPC', 'EACCES'];
const fastCallMs = [0.005, 0.05] as const;
const slowCallMs = [0.005, 60] as const;
/** Less than a client's request time-out, so that later requests do not overtake earlier ones. */
const LONGEST_CUT_MS = 1_500;

export function planRestart(random: Random, isCalmNow: () => boolean): RestartPlan {
  const crashesAgain = !isCalmNow() && random.below(3) === 0;
  return {
    delayMs: 20 + random.below(1_500),
    crashAtCall: crashesAgain ? 1 + random.below(random.below(2) === 0 ? 60 : 400) : 0,
    powerLost: random.below(2) === 0,
  };
}

/** Repeats an action at random intervals until the faults end. */
export function unleash(world: World, members: readonly string[]): void {
  allowLoggedErrors(...ofFailedDisks, ...ofFullDisks);
  const { simulation, random } = world;
  const next = (): void => {
    if (isCalm(world)) {
      calmDown(world);
      return;
    }
    disturb(world, members);
    simulation.after(100 + random.below(1_600), next);
  };
  simulation.after(300 + random.below(1_000), next);
}

function disturb(world: World, members: readonly string[]): void {
  const { random, broker, simulation } = world;
  const { network } = simulation;
  const client = world.clients[random.below(world.clients.length)]!;
  const powerLost = random.below(2) === 0;
  pick<() => void>(random, [
    [4, () => void network.reset(BROKER_HOST, client)],
    [2, () => cutOff(world, client)],
    [1, () => refuse(world)],
    [3, () => broker.crash(powerLost)],
    [6, () => broker.node.crashed || broker.crashAtFileCall(1 + random.below(random.below(2) === 0 ? 30 : 600), powerLost)],
    [2, () => stopOrderly(world)],
    [4, () => failOnce(world)],
    [3, () => shortenWrites(world)],
    [2, () => forAWhile(world, { slowness: 2 + random.below(20) }, { slowness: 1 })],
    [3, () => slowDownAndCutPower(world)],
    [1, () => forAWhile(world, { capacityBytes: broker.node.disk.tree.usedBytes + random.below(20_000) }, { capacityBytes: Infinity })],
    [1, () => forAWhile(world, { errorRates: { write: 0.02, sync: 0.02, rename: 0.02 } }, { errorRates: {} })],
    [2, () => simulation.node(members[random.below(members.length)]!).crash({ powerLost: false })],
    [1, () => slowNetwork(world)],
  ])();
}

function cutOff(world: World, client: string): void {
  const { network } = world.simulation;
  pick<() => void>(world.random, [
    [2, () => network.partition(BROKER_HOST, client)],
    [1, () => network.block(BROKER_HOST, client)],
    [1, () => network.block(client, BROKER_HOST)],
  ])();
  world.simulation.after(50 + world.random.below(LONGEST_CUT_MS), () => network.heal());
}

function refuse(world: World): void {
  const { network } = world.simulation;
  network.refuse(BROKER_HOST, true);
  world.simulation.after(50 + world.random.below(800), () => network.refuse(BROKER_HOST, false));
}

function slowNetwork(world: World): void {
  const { faults } = world.simulation.network;
  Object.assign(faults, { delayMs: [1, 40], pieceBytes: 400, resetRate: 0.002 });
  world.simulation.after(world.random.below(2_000), () => Object.assign(faults, { delayMs: [0.05, 1], pieceBytes: 16_384, resetRate: 0 }));
}

function failOnce(world: World): void {
  const { random, broker } = world;
  broker.node.disk.failNext(operations[random.below(operations.length)]!, errorCodes[random.below(errorCodes.length)]!);
}

type DiskFaults = World['broker']['node']['disk']['faults'];

function forAWhile(world: World, faults: Partial<DiskFaults>, healthy: Partial<DiskFaults>): void {
  Object.assign(world.broker.node.disk.faults, faults);
  world.simulation.after(200 + world.random.below(2_000), () => Object.assign(world.broker.node.disk.faults, healthy));
}

function shortenWrites(world: World): void {
  allowLoggedErrors(...ofShortWrites);
  forAWhile(world, { shortWriteRate: 0.3 }, { shortWriteRate: 0 });
}

/** On a slow disk the log writes through the thread pool, so that writes and syncs overlap: the moment when a loss of power hurts most. */
function slowDownAndCutPower(world: World): void {
  const { broker, simulation, random } = world;
  const { faults } = broker.node.disk;
  faults.callMs = slowCallMs;
  simulation.after(300 + random.below(1_500), () => {
    faults.callMs = fastCallMs;
    if (!isCalm(world)) broker.crash(true);
  });
}

function stopOrderly(world: World): void {
  const { broker } = world;
  // The shutdown can fail because of an injected disk error. The process then ends like in a crash.
  broker.stop().catch((error: unknown) => {
    broker.node.logger.warn('an orderly stop failed', { error: String(error) });
    broker.crash(false);
  });
}

function calmDown(world: World): void {
  world.isCalmedDown = true;
  const { network } = world.simulation;
  network.heal();
  network.refuse(BROKER_HOST, false);
  Object.assign(network.faults, { delayMs: [0.05, 1], pieceBytes: 16_384, resetRate: 0 });
  const { node } = world.broker;
  node.crashAtFileCall(Infinity);
  node.disk.forgetFailures();
  Object.assign(node.disk.faults, { shortWriteRate: 0, slowness: 1, callMs: fastCallMs, capacityBytes: Infinity, errorRates: {} });
}
