/** Limits the bandwidth of reassignments, with settings of the brokers and topics that take part (KIP-73). */
import type { PartitionReassignment, Admin, ConfigChange } from '@millrace/admin';
import { topicNames } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import type { Assignment } from './reassignment-json.js';

const LEADER_RATE = 'leader.replication.throttled.rate';
const FOLLOWER_RATE = 'follower.replication.throttled.rate';
const LOG_DIR_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const LEADER_REPLICAS = 'leader.replication.throttled.replicas';
const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas';

/** The brokers that a partition moves between. */
interface Move {
  topic: string;
  partition: number;
  sources: readonly number[];
  destinations: readonly number[];
}

/** The throttle covers the new moves and those in progress, whose sources are the replicas from before. */
function allMoves(targets: readonly Assignment[], current: readonly Assignment[], ongoing: readonly PartitionReassignment[]): Move[] {
  const moves = new Map<string, Move>();
  for (const { topic, partition, replicas, addingReplicas } of ongoing) {
    const sources = replicas.filter((id) => !addingReplicas.includes(id));
    moves.set(`${topic}-${partition}`, { topic, partition, sources, destinations: addingReplicas });
  }
  for (const { topic, partition, replicas } of targets) {
    const name = `${topic}-${partition}`;
    const sources = moves.get(name)?.sources ?? current.find((one) => one.topic === topic && one.partition === partition)?.replicas ?? [];
    moves.set(name, { topic, partition, sources, destinations: replicas.filter((id) => !sources.includes(id)) });
  }
  return [...moves.values()];
}

export async function throttleReplication(
  bytesPerSecond: number,
  {
    targets,
    current,
    ongoing,
  }: { targets: readonly Assignment[]; current: readonly Assignment[]; ongoing: readonly PartitionReassignment[] },
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  const moves = allMoves(targets, current, ongoing);
  for (const topic of new Set(moves.map((move) => move.topic))) {
    const own = moves.filter((move) => move.topic === topic);
    const list = (brokersOf: (move: Move) => readonly number[]): string =>
      own.flatMap((move) => brokersOf(move).map((id) => `${move.partition}:${id}`)).join(',');
    const changes = [
      { name: LEADER_REPLICAS, value: list(({ sources }) => sources) },
      { name: FOLLOWER_REPLICAS, value: list(({ destinations }) => destinations) },
    ];
    await admin.alterConfigs([{ type: 'topic', name: topic, changes }]);
  }
  const brokers = new Set(moves.flatMap(({ sources, destinations }) => [...sources, ...destinations]));
  const value = String(bytesPerSecond);
  await alterBrokers(
    brokers,
    [LEADER_RATE, FOLLOWER_RATE].map((name) => ({ name, value })),
    admin,
    io,
  );
  io.out(`The inter-broker throttle limit was set to ${bytesPerSecond} B/s`);
}

export async function throttleLogDirs(bytesPerSecond: number, brokers: Iterable<number>, admin: Admin, io: ToolIo): Promise<void> {
  await alterBrokers(brokers, [{ name: LOG_DIR_RATE, value: String(bytesPerSecond) }], admin, io);
  io.out(`The replica-alter-dir throttle limit was set to ${bytesPerSecond} B/s`);
}

/** Removes the throttles of all brokers, because nothing records which of them took part. */
export async function clearThrottles(
  targets: readonly Assignment[],
  admin: Admin,
  io: ToolIo,
  print: (line: string) => void,
): Promise<void> {
  const { brokers: nodes } = await admin.describeCluster();
  const brokers = [...new Set([...nodes.map(({ nodeId }) => nodeId), ...targets.flatMap(({ replicas }) => replicas)])].toSorted(
    (a, b) => a - b,
  );
  print(`Clearing broker-level throttles on broker${brokers.length === 1 ? '' : 's'} ${brokers.join(',')}`);
  await alterBrokers(
    brokers,
    [LEADER_RATE, FOLLOWER_RATE, LOG_DIR_RATE].map((name) => ({ name, value: null })),
    admin,
    io,
  );
  const existing = new Set(await topicNames(admin));
  const topics = [...new Set(targets.map(({ topic }) => topic))].filter((topic) => existing.has(topic));
  if (topics.length === 0) return;
  print(`Clearing topic-level throttles on topic${topics.length === 1 ? '' : 's'} ${topics.join(',')}`);
  const changes = [LEADER_REPLICAS, FOLLOWER_REPLICAS].map((name) => ({ name, value: null }));
  for (const name of topics) await admin.alterConfigs([{ type: 'topic', name, changes }]);
}

/** Only a broker itself accepts a change of its settings. One that is down moves no records, so it must not stop the others. */
async function alterBrokers(brokers: Iterable<number>, changes: readonly ConfigChange[], admin: Admin, io: ToolIo): Promise<void> {
  const live = new Set((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId));
  for (const id of brokers) {
    if (live.has(id)) await admin.alterConfigs([{ type: 'broker', name: String(id), changes }]);
    else io.err(`Broker ${id} is not running, so its throttle stays as it is. If it comes back, run the command again.`);
  }
}
