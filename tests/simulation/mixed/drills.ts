/**
 * Single faults in a cluster that has come to rest. Nothing else can explain a delay or a loss then, so the checks are stricter than
 * during the random faults: while a majority is fit, writes and reads must go on.
 */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import type { BrokerHost } from '../broker-host.js';
import { newestImage } from '../cluster.js';
import { runSlowly, slownesses } from '../slow-nodes.js';
import { clientNode, pause } from '../world.js';
import { checkpointed, type DamagedFiles } from './damaged-files.js';
import { clientOf, type MixedWorld } from './mixed-world.js';
import { oneOf, SESSION_MS } from './plan.js';
import { readTopic } from './readers.js';
import { expectOutcome, producerOptions } from './writers.js';

/** For one write to each topic, one after the other. It is below `replica.lag.time.max.ms` of most seeds, which must not be waited for. */
const MAX_WRITE_MS = 3_500;
const MAX_READ_MS = 8_000;
/** A session until the node steps aside, an election of the controller, and the timeouts and backoffs of the clients. */
const MAX_FAILOVER_MS = 15_000;
/** A disk that hangs shows only as silence, which counts after a whole session. */
const MAX_HANGING_MS = MAX_FAILOVER_MS + SESSION_MS;
/** A broker has this long to make durable what it knows of damage. */
const KILL_DELAY_MS = 200;

/** Runs one of the drills that fit the seed. Returns false if there is none. */
export async function runDrill(world: MixedWorld, files: DamagedFiles): Promise<boolean> {
  const { plan, hosts, random } = world;
  const drills: (() => Promise<void>)[] = [];
  if (hosts.length > 1 && plan.has('full disks')) drills.push(() => writeWithFullDisk(world));
  if (hosts.length > 1 && plan.has('full disks')) drills.push(() => goOnWithout(world, 'has no free byte'));
  if (hosts.length > 1 && plan.has('slow disks')) drills.push(() => goOnWithout(world, 'has a disk that hangs'));
  if (hosts.length > 1 && plan.has('slow disks'))
    drills.push(() => runSlowly({ ...world, sessionMs: SESSION_MS }, oneOf(random, ...slownesses), dispensableHost(world)));
  if (hosts.length > 1 && plan.has('cluster faults'))
    drills.push(() => goOnWithout(world, oneOf(random, 'reaches no controller', 'reaches no node')));
  if (hosts.length > 1 && plan.has('unreadable sectors')) drills.push(() => readWithBadSector(world, files));
  if (hosts.length === 1 && plan.has('kills after damage')) drills.push(() => killAfterDamage(world, files));
  if (drills.length === 0) return false;
  await oneOf(random, ...drills)();
  return true;
}

async function writeWithFullDisk(world: MixedWorld): Promise<void> {
  const { overlaps } = world;
  const { node } = dispensableHost(world);
  node.disk.faults.capacityBytes = node.disk.tree.usedBytes;
  node.logger.info('fault: the disk is full');
  overlaps.note('full disks');
  await within(world, MAX_WRITE_MS, `writes stall although only the disk of ${node.name} is full`, writeToEach(world));
  node.disk.faults.capacityBytes = Infinity;
}

/** Without the only voter, no in-sync set can change. */
function dispensableHost({ plan, hosts, random }: MixedWorld): BrokerHost {
  const hasOneVoter = plan.shape.nodes[1]?.isController !== true;
  return oneOf(random, ...hosts.slice(hasOneVoter ? 1 : 0));
}

type Handicap = 'has no free byte' | 'has a disk that hangs' | 'reaches no controller' | 'reaches no node';

/** Clients can still reach the node. Those that are connected to it must find the new leaders, and a new topic must work too. */
async function goOnWithout(world: MixedWorld, handicap: Handicap): Promise<void> {
  const host = dispensableHost(world);
  const client = clientOf(world, 'driller');
  const admin = new Admin(client);
  const producer = new Producer({ ...client, ...producerOptions });
  const consumer = new Consumer({ ...client, autoOffsetReset: 'earliest' });
  const places: { topic: string; partition: number }[] = [];
  const addTopic = async (topic: string): Promise<void> => {
    await admin.ensureTopics([{ topic, partitions: world.hosts.length }]);
    places.push(...world.hosts.map((_, partition) => ({ topic, partition })));
    consumer.assign(places);
  };
  const writeAndRead = async (): Promise<void> => {
    await Promise.all(places.map((place) => producer.send({ ...place, value: 'drill' })));
    for (let count = 0; count < places.length;) count += (await consumer.poll({ timeoutMs: 500 })).records.length;
  };
  await addTopic('before');
  await writeAndRead();
  const end = impose(world, host, handicap);
  const cause = `although only ${host.node.name} ${handicap}`;
  const limitMs = handicap === 'has a disk that hangs' ? MAX_HANGING_MS : MAX_FAILOVER_MS;
  await within(world, limitMs, `connected clients stall ${cause}`, writeAndRead());
  await within(world, MAX_FAILOVER_MS, `a new topic stalls ${cause}`, addTopic('after').then(writeAndRead));
  end();
  await Promise.all([admin.close(), producer.close(), consumer.close()]);
}

/** Returns the function that ends the fault. */
function impose({ hosts, plan, random, simulation }: MixedWorld, { node }: BrokerHost, handicap: Handicap): () => void {
  const { faults, tree } = node.disk;
  const before = { ...faults };
  node.logger.info(`fault: the node ${handicap}`);
  // With 0, the other program also takes every byte that the broker frees.
  if (handicap === 'has no free byte') faults.capacityBytes = oneOf(random, 0, tree.usedBytes);
  else if (handicap === 'has a disk that hangs') faults.syncMs = [2 * MAX_FAILOVER_MS, 2 * MAX_FAILOVER_MS];
  else {
    const lost = hosts.filter((_, index) => handicap === 'reaches no node' || plan.shape.nodes[index]!.isController);
    for (const other of lost) if (other.node !== node) simulation.network.partition(node.name, other.node.name);
  }
  return () => {
    Object.assign(faults, before);
    simulation.network.heal();
  };
}

async function readWithBadSector(world: MixedWorld, files: DamagedFiles): Promise<void> {
  const topic = oneOf(world.random, ...world.plan.topics.keys());
  const leader = leaderOf(world, topic);
  const target = files.targetOn(leader, topic);
  if (target === null || !files.breakSector(target)) return;
  await within(
    world,
    MAX_READ_MS,
    `${topic}: reads stall although only a sector of ${leader.node.name} is unreadable`,
    readTopic(world, topic),
  );
}

/** The damage is behind the recovery point, where only the running broker knows that it is no torn write. */
async function killAfterDamage(world: MixedWorld, files: DamagedFiles): Promise<void> {
  const host = world.hosts[0]!;
  const { platform } = clientNode(world, 'auditor');
  for (let round = 0; round < 2; round++) await writeToEach(world);
  const target = files.targetOn(host, 'events');
  if (target === null || !files.flipRecords(target, Infinity, checkpointed(target))) return;
  await target.log.damage.verify();
  await pause(platform, KILL_DELAY_MS);
  world.overlaps.note('kills after damage');
  host.crash(world.random.below(2) === 0);
}

async function writeToEach(world: MixedWorld): Promise<void> {
  const producer = new Producer({ ...clientOf(world, 'driller'), ...producerOptions });
  for (const topic of world.plan.topics.keys()) {
    const record = { topic, key: 'drill', value: `d${world.counts.acknowledged++}` };
    const { offset } = await producer.send({ ...record, partition: 0 });
    expectOutcome(world, [{ ...record, offset }], 'committed');
  }
  await producer.close();
}

function leaderOf({ hosts }: MixedWorld, topic: string): BrokerHost {
  return hosts[newestImage(hosts).topicByName(topic)!.partitions[0]!.leader - 1]!;
}

async function within(world: MixedWorld, limitMs: number, problem: string, work: Promise<void>): Promise<void> {
  const late = pause(clientNode(world, 'auditor').platform, limitMs).then(() => 'late' as const);
  if ((await Promise.race([work, late])) === 'late') throw new Error(problem);
}
