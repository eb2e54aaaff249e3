/**
 * Slow syncs and short pauses as the only faults, while the metadata changes and producers write to every broker.
 * A node that is slow within the limits keeps its leaderships. A slower one may step aside once, and loses no acknowledged record.
 */
import { Admin } from '@millrace/admin';
import type { Random } from '@millrace/platform';
import type { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import type { BrokerHost } from './broker-host.js';
import { newestImage, notWhole, onDisk } from './cluster.js';
import { oneOf } from './mixed/plan.js';

export interface SlowCluster {
  readonly simulation: Simulation;
  readonly random: Random;
  readonly hosts: readonly BrokerHost[];
  readonly bootstrapServers: string;
  readonly sessionMs: number;
}

export const slownesses = ['one node is slow', 'all nodes are slow', 'one node is too slow'] as const;
export type Slowness = (typeof slownesses)[number];

const TOPIC = 'slow';
const SLOW_SESSIONS = 6;
const WRITES_PER_SESSION = 12;
const MAX_RECOVERY_MS = 90_000;

/** @param victim the slow node, unless all are slow */
export async function runSlowly(cluster: SlowCluster, slowness: Slowness, victim: BrokerHost): Promise<void> {
  const { simulation, hosts, sessionMs, bootstrapServers } = cluster;
  const client = { bootstrapServers, platform: simulation.node('slow-client').platform };
  const admin = new Admin(client);
  const partitions = newestImage(hosts).brokers.size;
  await admin.ensureTopics([{ topic: TOPIC, partitions }]);
  await wait(cluster, sessionMs / 2);
  const changes = watchChanges(cluster);
  const producers = [new Producer({ ...client, acks: 1, enableIdempotence: false }), new Producer(client)];
  const acknowledged: { partition: number; value: string }[] = [];
  const calls: Promise<unknown>[] = [];
  const end = slowDown(cluster, slowness, victim);
  for (let step = 0; step < SLOW_SESSIONS * WRITES_PER_SESSION; step++) {
    for (let partition = 0; partition < partitions; partition++) {
      const record = { topic: TOPIC, partition, value: `v${step}` };
      const sent = producers[step % 4 === 0 ? 1 : 0]!.send(record);
      calls.push(sent.then(() => acknowledged.push(record)));
    }
    if (step === 0 || cluster.random.below(WRITES_PER_SESSION) === 0) calls.push(changeMetadata(admin, step));
    await wait(cluster, sessionMs / WRITES_PER_SESSION);
  }
  end();
  await Promise.all(calls);
  await recover(cluster);
  await Promise.all([admin.close(), ...producers.map((producer) => producer.close())]);
  changes.stop();

  const stored = Array.from({ length: partitions }, (_, partition) => new Set(onDisk(hosts, TOPIC, partition).map(({ value }) => value)));
  const lost = acknowledged.filter(({ partition, value }) => !stored[partition]!.has(value));
  if (lost.length > 0) throw new Error(`${lost.length} of ${acknowledged.length} acknowledged records are lost, although only ${slowness}`);
  if (slowness !== 'one node is too slow' && changes.leaders.length > 0)
    throw new Error(`${changes.leaders[0]}, although only ${slowness}`);
  if (changes.fencedIds.length > 1) throw new Error(`brokers ${changes.fencedIds.join(', ')} were fenced, although only ${slowness}`);
}

/** A quorum of slow nodes may have no leader, so the change may fail. */
function changeMetadata(admin: Admin, step: number): Promise<unknown> {
  const changes = [{ name: 'max.message.bytes', value: String(1_000_000 + step) }];
  return Promise.allSettled([admin.alterConfigs([{ type: 'topic', name: TOPIC, changes }])]);
}

/** Returns the function that ends the faults. */
function slowDown({ simulation, random, hosts, sessionMs }: SlowCluster, slowness: Slowness, victim: BrokerHost): () => void {
  const nodes = (slowness === 'all nodes are slow' ? hosts : [victim]).map(({ node }) => node);
  const healthyMs = nodes.map(({ disk }) => disk.faults.syncMs);
  const isTooSlow = slowness === 'one node is too slow';
  const syncMs = sessionMs * (isTooSlow ? oneOf(random, 0.45, 0.6, 0.8, 1.5) : oneOf(random, 0.1, 0.2, 0.33, 0.33));
  const pauseMs = isTooSlow ? 0 : sessionMs * oneOf(random, 0, 0.1, 0.24);
  let isOver = false;
  for (const node of nodes) {
    node.logger.info(`fault: syncs take up to ${syncMs} ms, and pauses ${pauseMs} ms`);
    node.disk.faults.syncMs = [syncMs * (isTooSlow ? 0.8 : oneOf(random, 0.1, 0.9)), syncMs];
    const pauseAfter = (delayMs: number): void =>
      simulation.after(delayMs + random.below(sessionMs), () => {
        if (isOver) return;
        node.pause(pauseMs);
        pauseAfter(sessionMs + pauseMs);
      });
    if (pauseMs > 0) pauseAfter(0);
  }
  return () => {
    isOver = true;
    for (const [index, { disk }] of nodes.entries()) disk.faults.syncMs = healthyMs[index]!;
  };
}

function watchChanges({ simulation, hosts }: SlowCluster): { leaders: string[]; fencedIds: number[]; stop: () => void } {
  const leaders: string[] = [];
  const fencedIds: number[] = [];
  let before = newestImage(hosts);
  let isStopped = false;
  simulation.afterEvent(() => {
    const image = isStopped ? before : newestImage(hosts);
    if (image.offset === before.offset) return;
    for (const { id, fenced } of image.brokers.values()) if (fenced && before.brokers.get(id)?.fenced === false) fencedIds.push(id);
    for (const { id, name, partitions } of before.topics.byId.values())
      for (const [index, { leader }] of partitions.entries())
        if (image.partition(id, index)?.leader !== leader) leaders.push(`broker ${leader} lost the leadership of ${name}-${index}`);
    before = image;
  });
  return { leaders, fencedIds, stop: () => (isStopped = true) };
}

/** The last slow syncs end after the faults, and can still cost a leadership. */
async function recover(cluster: SlowCluster): Promise<void> {
  const { simulation, hosts, sessionMs } = cluster;
  await wait(cluster, 2 * sessionMs);
  const endMs = simulation.timeMs + MAX_RECOVERY_MS;
  for (let problem = notWhole(hosts); problem !== null; problem = notWhole(hosts)) {
    if (simulation.timeMs > endMs) throw new Error(`the disks are fast again, but ${problem}`);
    await wait(cluster, 250);
  }
}

function wait({ simulation }: SlowCluster, delayMs: number): Promise<void> {
  return new Promise((resolve) => simulation.after(delayMs, resolve));
}
