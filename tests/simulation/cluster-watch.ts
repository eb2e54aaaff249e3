/**
 * What must hold in a cluster after every event: one leader for each epoch of the quorum and of each partition, high watermarks of a
 * leader that never go back and that rest below min.insync.replicas, only synced records committed by a single replica, and new leaders that
 * have every committed record.
 */
import type { RunningNode } from '@millrace/broker';
import type { BrokerHost } from './broker-host.js';
import { recordsOfLog } from './disk-image.js';
import type { PartitionLedger } from './partition-ledger.js';
import type { TopicsLedger } from './topics-ledger.js';

type Partition = NonNullable<ReturnType<RunningNode['node']['partitions']['get']>>;

export class ClusterWatch {
  readonly #ledgers: ReadonlyMap<string, PartitionLedger>;
  readonly #topics: TopicsLedger;
  /** By epoch of the quorum. */
  readonly #quorumLeaders = new Map<number, number>();
  /** The leaders of each partition by epoch. `committed`: the highest high watermark in this epoch. */
  readonly #leaders = new Map<string, Map<number, { nodeId: number; committed: number }>>();
  /** What a leader had after its last event. */
  readonly #observed = new WeakMap<Partition, { epoch: number; partitionEpoch: number; highWatermark: number; logStartOffset: number }>();
  /** The epoch in which each controller decided last. */
  readonly #controllerEpochs = new Map<number, number>();

  constructor(ledgers: ReadonlyMap<string, PartitionLedger>, topics: TopicsLedger) {
    this.#ledgers = ledgers;
    this.#topics = topics;
  }

  check(host: BrokerHost): void {
    if (host.running === null) return;
    const { crashed } = host.node;
    if (!crashed) this.#checkQuorum(host.running);
    for (const partition of host.running.node.partitions.all()) {
      if (!partition.isLeader) continue;
      if (crashed) this.#noteCommitted(partition);
      else this.#checkLeader(host, partition);
    }
  }

  /** A leader can commit records and send the response in the event in which it crashes. */
  #noteCommitted(partition: Partition): void {
    const { highWatermark } = partition.log;
    const leader = this.#epochsOf(partition).get(partition.leaderEpoch);
    const ledger = this.#ledgers.get(partition.name);
    if (leader === undefined || ledger === undefined) return;
    leader.committed = Math.max(leader.committed, highWatermark);
    ledger.committedEnd = Math.max(ledger.committedEnd, highWatermark);
  }

  /** Compares what a node has on its disk below the high watermarks that it knows. Reads files, so not for every event. */
  compareReplicas(host: BrokerHost): void {
    for (const partition of host.running!.node.partitions.all()) {
      const ledger = this.#ledgers.get(partition.name);
      if (ledger !== undefined) compare(host, partition, ledger, partition.log.highWatermark);
    }
  }

  #checkQuorum({ nodeId, node, activeController }: RunningNode): void {
    const { epoch, leaderId } = node.quorum;
    if (leaderId < 0) return;
    const known = this.#quorumLeaders.get(epoch);
    if (known === undefined) this.#quorumLeaders.set(epoch, leaderId);
    else if (known !== leaderId) throw new Error(`in epoch ${epoch} of the quorum nodes ${known} and ${leaderId} are leaders`);
    if (activeController?.isActive !== true || this.#controllerEpochs.get(nodeId) === epoch) return;
    this.#controllerEpochs.set(nodeId, epoch);
    this.#topics.check(node.image);
  }

  #checkLeader(host: BrokerHost, partition: Partition): void {
    const { log, leaderEpoch, name } = partition;
    const { highWatermark, logStartOffset } = log;
    const { partitionEpoch } = partition.replicas!;
    const last = this.#observed.get(partition);
    if (last?.epoch === leaderEpoch) {
      // One event can both commit records and change the in-sync set. Then it is unknown which set was in force.
      const hasCommitted = highWatermark > last.highWatermark && partitionEpoch === last.partitionEpoch;
      if (hasCommitted && this.#ledgers.has(name)) checkMinInSyncReplicas(host.running!, partition);
      if (hasCommitted && partition.replicas!.isr.length === 1 && highWatermark > log.durableOffset)
        throw new Error(`${name}: its only in-sync replica has committed ${highWatermark}, and synced ${log.durableOffset}`);
      last.partitionEpoch = partitionEpoch;
      if (highWatermark === last.highWatermark && logStartOffset === last.logStartOffset) return;
      if (highWatermark < last.highWatermark)
        throw new Error(`${name}: the high watermark of its leader went back from ${last.highWatermark} to ${highWatermark}`);
      last.highWatermark = highWatermark;
      last.logStartOffset = logStartOffset;
    } else {
      this.#observed.set(partition, { epoch: leaderEpoch, partitionEpoch, highWatermark, logStartOffset });
      this.#checkNewLeader(host, partition);
    }
    const leader = this.#epochsOf(partition).get(leaderEpoch)!;
    leader.committed = Math.max(leader.committed, highWatermark);
    this.#ledgers.get(name)?.observe(log);
  }

  #checkNewLeader(host: BrokerHost, partition: Partition): void {
    const { log, leaderEpoch, name } = partition;
    const { nodeId } = host.running!;
    const epochs = this.#epochsOf(partition);
    const known = epochs.get(leaderEpoch)?.nodeId ?? nodeId;
    if (known !== nodeId) throw new Error(`${name}: nodes ${known} and ${nodeId} are leaders in epoch ${leaderEpoch}`);
    if (!epochs.has(leaderEpoch)) epochs.set(leaderEpoch, { nodeId, committed: 0 });
    const ledger = this.#ledgers.get(name);
    if (ledger === undefined) return;
    // A node that was cut off learns late that it was elected. It lacks what the leaders after it have committed.
    const committed = Math.max(0, ...Array.from(epochs, ([epoch, leader]) => (epoch <= leaderEpoch ? leader.committed : 0)));
    if (log.logEndOffset < committed)
      throw new Error(
        `${name}: node ${nodeId} became the leader of epoch ${leaderEpoch} with a log that ends at ${log.logEndOffset}, and ${committed} was committed`,
      );
    compare(host, partition, ledger, committed);
  }

  #epochsOf({ topicId, index }: Partition): Map<number, { nodeId: number; committed: number }> {
    const key = `${topicId}/${index}`;
    let epochs = this.#leaders.get(key);
    if (epochs === undefined) this.#leaders.set(key, (epochs = new Map()));
    return epochs;
  }
}

/** Such a commit loses records only if the leader fails next, which few seeds arrange. So the commit itself is the failure. */
function checkMinInSyncReplicas({ node }: RunningNode, { name, topic, replicas }: Partition): void {
  const { isr, all } = replicas!;
  if (isr.length === all.length) return;
  const { minInSyncReplicas } = node.dynamicConfig.ofTopic(node.image, topic);
  if (isr.length < minInSyncReplicas)
    throw new Error(`${name}: records were committed by ${isr.join(', ')} alone, and min.insync.replicas is ${minInSyncReplicas}`);
}

function compare(host: BrokerHost, { log }: Partition, ledger: PartitionLedger, committed: number): void {
  const to = Math.max(log.logStartOffset, Math.min(committed, ledger.committedEnd, log.writtenOffset));
  try {
    ledger.compare(recordsOfLog(host.node.disk, log, to), log.logStartOffset, to);
  } catch (error) {
    throw new Error(`${(error as Error).message} (on ${host.node.name})`, { cause: error });
  }
}
