/** The state of a node as gauges with Kafka's MBean names. They are computed only when they are read. */
import { KRAFT_VERSION_FEATURE, supportedFeatures } from '@millrace/metadata';
import { addAppInfo, mbeanValue } from '@millrace/network-client';
import { countOf, type MetricSample, type Metrics, sizeOf } from '@millrace/platform';
import { ZERO_UUID } from '@millrace/protocol/internal';
import type { Log, LogManager } from '@millrace/storage';
import type { GroupCoordinators } from '../coordinators/group-coordinators.js';
import type { BrokerServices, NodeServices } from '../apis/services.js';
import type { Partition } from '../replication/partition.js';
import { idleShare } from '../metrics/idle-time.js';
import { count, sum } from '../metrics/sums.js';

const COMMITTED_OFFSET = 'kafka.coordinator.group:type=GroupMetadataManager,name=CommittedOffset';
/** Limit on the committed offsets in one scrape. */
const MOST_COMMITTED_OFFSETS = 10_000;
/** How long Kafka waits for a marker beyond the longest transaction. */
const LATE_TRANSACTION_MS = 300_000;
/** The system's counters of what this process has read and written, and their names in Kafka. */
const DISK_COUNTERS = '/proc/self/io';

/** The protocols whose groups can be in a state. */
const coordinatorStates = { loading: 'loading', active: 'active', failed: 'closed' } as const;
const groupStates: Readonly<Record<string, readonly string[]>> = {
  Assigning: ['consumer', 'streams'],
  CompletingRebalance: ['classic'],
  Dead: ['classic', 'consumer', 'share', 'streams'],
  Empty: ['classic', 'consumer', 'share', 'streams'],
  NotReady: ['streams'],
  PreparingRebalance: ['classic'],
  Reconciling: ['consumer', 'streams'],
  Stable: ['classic', 'consumer', 'share', 'streams'],
};

/** @param state as Kafka numbers it */
export function registerNodeGauges(node: NodeServices, broker: BrokerServices | null, state: () => number): void {
  const { isBroker, isController } = node.dynamicConfig.broker;
  const { metrics, clock, heap } = node.platform;
  const startedMs = clock.now();
  addAppInfo(metrics, 'kafka.server', String(node.nodeId), startedMs);
  metrics.attributes('kafka.server:type=kafka-metrics-count', { count: () => metrics.size });
  const servers = [...(isBroker ? ['KafkaServer'] : []), ...(isController ? ['ControllerServer'] : [])];
  for (const server of servers) {
    metrics.gauge(`kafka.server:type=${server},name=ClusterId`, () => node.clusterId);
    metrics.gauge(`kafka.server:type=${server},name=yammer-metrics-count`, () => metrics.size);
    addDiskCounters(node, server);
  }
  if (heap) {
    metrics.gauge('kafka.server:type=Heap,name=LimitBytes', () => heap.limitBytes());
    metrics.gauge('kafka.server:type=Heap,name=UsedBytes', () => heap.usedBytes());
  }
  const isIdle = idleShare(node.platform);
  for (const pool of ['', ...(isBroker ? ['Broker'] : []), ...(isController ? ['Controller'] : [])])
    metrics.share(
      `kafka.server:type=KafkaRequestHandlerPool,name=${pool}RequestHandlerAvgIdlePercent`,
      () => node.platform.timers.idleMs(),
      'percent',
    );
  addQuorumMetrics(node, isIdle);
  addMetadataMetrics(node, isIdle);
  metrics.timer('kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs', 'calls');
  if (broker !== null) addBrokerMetrics(broker, isIdle, state);
}

/** The numbers of the things that clients create on the heap of a broker. */
export function heapContents(broker: BrokerServices | null): Record<string, number> {
  if (broker === null) return {};
  const { partitions, groups, transactions } = broker;
  return {
    partitions: count(partitions.all(), () => true),
    groups: sum(groups.active(), ({ groupCount }) => groupCount),
    committedOffsets: sum(groups.active(), ({ offsetCount }) => offsetCount),
    transactionalIds: sum(transactions.active(), ({ transactionalIdCount }) => transactionalIdCount),
  };
}

function addBrokerMetrics(node: BrokerServices, isIdle: () => number, state: () => number): void {
  const { metrics } = node.platform;
  const gauges = (type: string, read: Readonly<Record<string, () => number>>) => {
    for (const [name, value] of Object.entries(read)) metrics.gauge(`${type},name=${name}`, value);
  };
  gauges('kafka.server:type=KafkaServer', { BrokerState: state });
  addGroupMetrics(node, isIdle);
  const ofPartitions = (counts: (partition: Partition) => boolean) => (): number => count(node.partitions.all(), counts);
  gauges('kafka.server:type=ReplicaManager', {
    PartitionCount: ofPartitions(() => true),
    LeaderCount: ofPartitions((partition) => partition.isLeader),
    OfflineReplicaCount: ofPartitions((partition) => partition.log.failure !== null),
    UnwritableReplicaCount: ofPartitions((partition) => partition.isUnwritable),
    UnderReplicatedPartitions: ofPartitions((partition) => partition.isUnderReplicated),
    UnderMinIsrPartitionCount: ofPartitions((partition) => partition.isUnderMinIsr),
    AtMinIsrPartitionCount: ofPartitions((partition) => partition.isAtMinIsr),
    ReassigningPartitions: ofPartitions(({ isLeader, topicId, index }) => isLeader && isReassigning(node, topicId, index)),
    PartitionsWithLateTransactionsCount: ofPartitions((partition) => hasLateTransaction(node, partition)),
    ProducerIdCount: () => sum(node.partitions.all(), (partition) => partition.log.producerState.size),
    ProducerIdLimit: () => node.logs.maxProducers,
  });
  const { fetchSessions, shareGroups } = node;
  const evictions = metrics.meter('kafka.server:type=FetchSessionCache,name=IncrementalFetchSessionEvictionsPerSec', 'evictions');
  fetchSessions.onEvicted = () => evictions.mark();
  gauges('kafka.server:type=FetchSessionCache', {
    NumIncrementalFetchSessions: () => fetchSessions.size,
    NumIncrementalFetchPartitionsCached: () => fetchSessions.partitionCount,
  });
  gauges('kafka.server:type=ShareSessionCache', {
    ShareSessionsCount: () => shareGroups.sessions.size,
    SharePartitionsCount: () => shareGroups.sessions.partitionCount,
  });
  addLogMetrics(node);
  node.partitions.watch({
    added: (partition) => addPartitionGauges(metrics, partition),
    removed: (partition, isLast) => {
      for (const name of Object.keys(partitionGauges)) metrics.remove(partitionMetric(name, partition));
      if (isLast) node.trafficMetrics.forget(partition.topic);
    },
  });
}

function addLogMetrics({ dynamicConfig, logs, platform: { metrics } }: BrokerServices): void {
  const isCordoned = (path: string): boolean => dynamicConfig.cordonedDirectories([path]).has(path);
  metrics.gauge('kafka.log:type=LogManager,name=OfflineLogDirectoryCount', () => count(logs.directories, ({ error }) => error !== null));
  metrics.gauge('kafka.log:type=LogManager,name=CordonedLogDirectoryCount', () => count(logs.directories, ({ path }) => isCordoned(path)));
  for (const directory of logs.directories) {
    const tag = `logDirectory="${directory.path}"`;
    metrics.gauge(`kafka.log:type=LogManager,name=LogDirectoryOffline,${tag}`, () => (directory.error === null ? 0 : 1));
    metrics.gauge(`kafka.log:type=LogManager,name=LogDirectoryCordoned,${tag}`, () => (isCordoned(directory.path) ? 1 : 0));
    metrics.gauge(`kafka.log:type=LogManager,name=LogDirectoryUsableBytes,${tag}`, () => logs.freeBytes(directory).usable);
    metrics.gauge(`kafka.log:type=LogManager,name=LogDirectoryTotalBytes,${tag}`, () => logs.freeBytes(directory).total);
  }
  addCleanerGauges(metrics, logs);
  metrics.meter('kafka.utils:type=Throttler,name=cleaner-io', 'bytes');
}

/** A transaction of this partition is open for longer than any may be: its marker will never come. */
function hasLateTransaction({ platform: { clock }, settings }: BrokerServices, { log }: Partition): boolean {
  const latestMs = clock.now() - settings.transaction.maxTimeoutMs - LATE_TRANSACTION_MS;
  return log.producerState.entriesInTransaction().some(({ lastTimestamp }) => lastTimestamp.high * 2 ** 32 + lastTimestamp.low < latestMs);
}

function addDiskCounters({ platform }: NodeServices, server: string): void {
  if (!platform.files.exists(DISK_COUNTERS)) return;
  const read = (name: string): number => {
    const text = new TextDecoder().decode(platform.files.readAll(DISK_COUNTERS));
    return Number(new RegExp(`^${name}: (\\d+)$`, 'm').exec(text)?.[1] ?? 0);
  };
  for (const name of ['rchar', 'wchar', 'syscr', 'syscw', 'read_bytes', 'write_bytes', 'cancelled_write_bytes'])
    platform.metrics.gauge(`kafka.server:type=${server},name=linux-disk-${name.replaceAll('_', '-')}`, () => read(name));
}

function addQuorumMetrics({ platform: { metrics }, quorum }: NodeServices, isIdle: () => number): void {
  metrics.attributes('kafka.server:type=raft-metrics', {
    'current-state': () => quorum.status.state,
    'current-leader': () => quorum.leaderId,
    'current-epoch': () => quorum.epoch,
    'current-vote': () => quorum.status.vote?.id ?? -1,
    'current-vote-directory-id': () => quorum.status.vote?.directoryId ?? ZERO_UUID,
    'high-watermark': () => quorum.highWatermark,
    'log-end-offset': () => quorum.logEndOffset,
    'log-end-epoch': () => quorum.copy.logEndEpoch,
    'number-of-voters': () => quorum.voters.length,
    'number-of-observers': () => quorum.status.observerCount,
    'number-unknown-voter-connections': () => count(quorum.voters, ({ id }) => quorum.endpoint(id) === null),
    'uncommitted-voter-change': () => Number(quorum.status.hasUncommittedVoters),
    'poll-idle-ratio-avg': isIdle,
    ...quorum.metrics.readings,
  });
}

function addMetadataMetrics(node: NodeServices, isIdle: () => number): void {
  const { platform, quorum } = node;
  const { clock, metrics } = platform;
  metrics.attributes('kafka.server:type=broker-metadata-metrics', {
    'last-applied-record-offset': () => node.image.offset,
    'last-applied-record-timestamp': () => quorum.copy.replay.lastRecordMs,
    'last-applied-record-lag-ms': () => quorum.copy.lagMs,
    'ignored-static-voters': () => Number(quorum.ignoresStaticVoters),
  });
  const loader = 'kafka.server:type=MetadataLoader,name=';
  metrics.gauge(`${loader}CurrentMetadataVersion`, () => node.image.metadataVersion);
  metrics.gauge(`${loader}CurrentControllerId`, () => quorum.leaderId);
  metrics.gauge(`${loader}HandleLoadSnapshotCount`, () => quorum.metrics.loadedSnapshots);
  metrics.gauge(`${loader}AvgIdleRatio`, isIdle);
  for (const { name, minSupportedVersion, maxSupportedVersion } of supportedFeatures) {
    const level = (): number => (name === KRAFT_VERSION_FEATURE ? quorum.kraftVersion : (node.image.features.get(name) ?? 0));
    const camelCase = name.replaceAll(/\.(.)/g, (_, letter: string) => letter.toUpperCase());
    metrics.gauge(`${loader}FinalizedLevel,featureName=${camelCase}`, level);
    metrics.attributes(`kafka.server:type=node-metrics,feature-name=${name.replaceAll('.', '-')}`, {
      'minimum-supported-level': () => minSupportedVersion,
      'maximum-supported-level': () => maxSupportedVersion,
    });
  }
  const emitter = 'kafka.server:type=SnapshotEmitter,name=LatestSnapshotGenerated';
  metrics.gauge(`${emitter}Bytes`, () => quorum.copy.snapshots.latest.bytes);
  metrics.gauge(`${emitter}AgeMs`, () => clock.now() - quorum.copy.snapshots.latest.writtenMs);
}

/** Kafka does not have these. With the ends of the logs, which their leaders know, they give the lag of each group. */
function committedOffsets({ groups, shareStates, image }: BrokerServices): MetricSample[] {
  const samples: MetricSample[] = [];
  const add = (groupId: string, topic: string, partition: number, value: number): void => {
    const name = `${COMMITTED_OFFSET},group=${mbeanValue(groupId)},topic=${topic},partition=${partition}`;
    samples.push({ name, attribute: 'Value', value });
  };
  const shared = sum(shareStates.active(), ({ partitionCount }) => partitionCount);
  // Some of the offsets would look like a lag of 0 for the others.
  if (sum(groups.active(), ({ offsetCount }) => offsetCount) + shared > MOST_COMMITTED_OFFSETS) return samples;
  for (const coordinator of groups.active())
    for (const { groupId, topic, partition, offset } of coordinator.committedOffsets()) add(groupId, topic, partition, offset);
  for (const coordinator of shareStates.active()) {
    for (const { groupId, topicId, partition, offset } of coordinator.progress()) {
      const topic = image.topicById(topicId);
      if (topic !== undefined) add(groupId, topic.name, partition, offset);
    }
  }
  return samples;
}

/** The numbers of groups by `<protocol> <state>`, and by `<protocol> null`. A scrape reads dozens of them, and counts the groups only once. */
function tallyOfGroups(groups: GroupCoordinators): () => ReadonlyMap<string, number> {
  let tally: Map<string, number> | null = null;
  return () => {
    if (tally !== null) return tally;
    tally = new Map();
    void Promise.resolve().then(() => (tally = null));
    for (const coordinator of groups.active())
      for (const { protocol, state } of coordinator.summaries())
        for (const key of [`${protocol} ${state}`, `${protocol} null`]) tally.set(key, (tally.get(key) ?? 0) + 1);
    return tally;
  };
}

/** Groups by protocol and state. */
function addGroupMetrics(broker: BrokerServices, isIdle: () => number): void {
  const { groups, shareStates, transactions } = broker;
  const { metrics } = broker.platform;
  metrics.collect('committed offsets', () => committedOffsets(broker));
  const tally = tallyOfGroups(groups);
  const groupsIn = (protocol: string, state: string | null) => (): number => tally().get(`${protocol} ${state}`) ?? 0;
  const manager = 'kafka.coordinator.group:type=GroupMetadataManager,name=';
  metrics.gauge(`${manager}NumOffsets`, () => sum(groups.active(), (coordinator) => coordinator.offsetCount));
  metrics.gauge(`${manager}NumGroups`, groupsIn('classic', null));
  for (const state of ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty'])
    metrics.gauge(`${manager}NumGroups${state}`, groupsIn('classic', state));
  const coordinator = 'kafka.server:type=group-coordinator-metrics';
  const shares = 'kafka.server:type=share-coordinator-metrics';
  metrics.attributes(coordinator, {
    ...groups.metrics.readings,
    ...groups.counts.readings,
    'offset-count': () => sum(groups.active(), ({ offsetCount }) => offsetCount),
    'thread-idle-ratio-avg': isIdle,
  });
  metrics.attributes(shares, {
    ...shareStates.metrics.readings,
    ...countOf('write', shareStates.metrics.writes),
    ...sizeOf('write-latency', shareStates.metrics.writes),
    'thread-idle-ratio-avg': isIdle,
  });
  metrics.attributes('kafka.server:type=transaction-coordinator-metrics', transactions.metrics.loadReadings);
  for (const [name, of] of [
    [coordinator, groups],
    [shares, shareStates],
  ] as const)
    for (const [tag, state] of Object.entries(coordinatorStates))
      metrics.attributes(`${name},state=${tag}`, { 'num-partitions': () => of.countIn(state) });
  for (const protocol of ['classic', 'consumer', 'share', 'streams'])
    metrics.attributes(`${coordinator},protocol=${protocol}`, { 'group-count': groupsIn(protocol, null) });
  for (const [state, protocols] of Object.entries(groupStates)) {
    const counts = protocols.map((protocol) => [`${protocol}-group-count`, groupsIn(protocol, state)] as const);
    metrics.attributes(`${coordinator},state=${state}`, Object.fromEntries(counts));
  }
}

function addCleanerGauges(metrics: Metrics, { cleaner, directories }: LogManager): void {
  const { statistics } = cleaner;
  const gauge = (type: string, name: string, read: () => number): void => metrics.gauge(`kafka.log:type=${type},name=${name}`, read);
  gauge('LogCleaner', 'cleaner-recopy-percent', () => Math.trunc(100 * statistics.recopyRatio));
  gauge('LogCleaner', 'max-buffer-utilization-percent', () => Math.trunc(100 * statistics.keyBufferUtilization));
  gauge('LogCleaner', 'max-clean-time-secs', () => Math.trunc(statistics.durationMs / 1000));
  gauge('LogCleaner', 'max-compaction-delay-secs', () => Math.trunc(statistics.maxCompactionDelayMs / 1000));
  gauge('LogCleaner', 'DeadThreadCount', () => 0);
  gauge('LogCleanerManager', 'max-dirty-percent', () => Math.trunc(100 * statistics.maxDirtyRatio));
  gauge('LogCleanerManager', 'time-since-last-run-ms', () => cleaner.msSinceLastCheck);
  for (const directory of directories) {
    const tag = `logDirectory="${directory.path}"`;
    const uncleanable = (): readonly Log[] => cleaner.uncleanableLogs(directory);
    gauge('LogCleanerManager', `uncleanable-partitions-count,${tag}`, () => uncleanable().length);
    gauge('LogCleanerManager', `uncleanable-bytes,${tag}`, () => sum(uncleanable(), (log) => log.sizeInBytes));
  }
}

function isReassigning({ image }: BrokerServices, topicId: string, index: number): boolean {
  const partition = image.topicById(topicId)?.partitions[index];
  return partition !== undefined && partition.addingReplicas.length + partition.removingReplicas.length > 0;
}

/** By type and name. Only the leader knows the replicas; the values of a follower are 0, as in Kafka. */
const partitionGauges: Readonly<Record<string, (partition: Partition) => number>> = {
  'kafka.log:type=Log,name=Size': ({ log }) => log.sizeInBytes,
  'kafka.log:type=Log,name=LogStartOffset': ({ log }) => log.logStartOffset,
  'kafka.log:type=Log,name=LogEndOffset': ({ log }) => log.logEndOffset,
  'kafka.log:type=Log,name=NumLogSegments': ({ log }) => log.segments.all.length,
  'kafka.log:type=Log,name=RetentionSizeInPercent': ({ log }) =>
    log.config.retentionBytes > 0 ? Math.trunc((100 * log.sizeInBytes) / log.config.retentionBytes) : 0,
  'kafka.cluster:type=Partition,name=UnderReplicated': ({ isUnderReplicated }) => Number(isUnderReplicated),
  'kafka.cluster:type=Partition,name=UnderMinIsr': ({ isUnderMinIsr }) => Number(isUnderMinIsr),
  'kafka.cluster:type=Partition,name=AtMinIsr': ({ isAtMinIsr }) => Number(isAtMinIsr),
  'kafka.cluster:type=Partition,name=ReplicasCount': ({ replicas }) => replicas?.all.length ?? 0,
  'kafka.cluster:type=Partition,name=InSyncReplicasCount': ({ replicas }) => replicas?.isr.length ?? 0,
  'kafka.cluster:type=Partition,name=LastStableOffsetLag': ({ log }) => log.highWatermark - log.lastStableOffset,
};

function addPartitionGauges(metrics: Metrics, partition: Partition): void {
  for (const [name, read] of Object.entries(partitionGauges)) metrics.gauge(partitionMetric(name, partition), () => read(partition));
}

function partitionMetric(name: string, { topic, index }: Partition): string {
  return `${name},topic=${topic},partition=${index}`;
}
