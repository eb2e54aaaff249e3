/**
 * Fetch for consumers (KIP-74, KIP-98, KIP-227, KIP-516): returns the available records, or waits for `minBytes` up to `maxWaitMs`.
 * The response refers to ranges of the log, which are read when the socket can take them.
 */
import type { Timer } from '@millrace/platform';
import { AclOperation, AclResourceType, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import { fetchApi, type FetchRequest, type FetchResponse, type FetchResponsePartitionData } from '@millrace/protocol/messages/fetch';
import { checkedByHandler, occurrences } from '../access/guard.js';
import { endpointOf } from '../metadata/endpoints.js';
import type { BrokerServices } from './services.js';
import {
  type FetchContext,
  type FetchMetadata,
  type FetchPartition,
  moveToEnd,
  type OpenContext,
  partitionsOf,
} from '../replication/fetch-session-cache.js';
import type { DataChange, DataWaiter, Partition } from '../replication/partition.js';
import type { Activity, FetcherKind, QuietPartitions } from '../replication/quiet-partitions.js';
import {
  DEBUGGING_REPLICA_ID,
  type ReadLimits,
  type PartitionRead,
  readPartitions,
  recordProgress,
  releaseReads,
} from '../replication/read-partitions.js';
import { reportedHealth } from '../replication/replica-health.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

/**
 * A response that only tells a follower a new high watermark waits this long for records to take along. Under steady writes, followers would
 * otherwise fetch twice for each batch.
 */
const OFFSETS_DELAY_MS = 50;
/** For the first half of that time, only records of the same partition take it along. An entry of its own costs both sides almost as much as a batch. */
const DEFER_MS = OFFSETS_DELAY_MS / 2;
const unreferenced = { keepAlive: false } as const;

export const fetch: AnyHandler = handler(fetchApi, {
  permission: checkedByHandler,
  isOfBroker: ({ replicaId, replicaState }) => Math.max(replicaId, replicaState.replicaId) >= 0,
  countErrors({ errorCode = ErrorCode.NONE, responses }, errors): void {
    errors.error(errorCode);
    for (const { partitions } of responses) for (const partition of partitions) errors.error(partition.errorCode);
  },
  handle(node, request, context): FetchResponse | Promise<FetchResponse | null> {
    const replicaId = context.apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId;
    const follower = replicaId >= 0 ? { id: replicaId, brokerEpoch: request.replicaState.replicaEpoch } : null;
    const isRepair = replicaId === DEBUGGING_REPLICA_ID && context.clientId?.startsWith('broker-') === true;
    const session = openSession(node, request, context);
    if (session.kind === 'error') return topLevelError(session.errorCode);
    const quotaBytes = follower === null && !isRepair ? node.clientQuotas.maxBytes(context) : Infinity;
    const limits: ReadLimits = {
      maxBytes: Math.min(request.maxBytes, node.settings.fetchMaxBytes, quotaBytes),
      upTo: follower !== null ? 'logEnd' : request.isolationLevel === 1 ? 'lastStable' : 'highWatermark',
      byTopicId: context.apiVersion >= 13,
      follower,
      isRepair,
      isCutOff: node.standing.mayBeFenced,
      // Since version 11 consumers may read from a follower (KIP-392).
      rack: follower === null && context.apiVersion >= 11 ? request.rackId : null,
      denied: context.access.isUnlimited ? null : deniedTopics(node, session, follower !== null || isRepair, context),
    };
    const isDenied = (limits.denied?.size ?? 0) > 0;
    const readsAll = isDenied || (session.kind === 'incremental' && session.readsAll);
    const nowMs = node.platform.clock.monotonic();
    const quiet = session.kind === 'incremental' ? session.session.quiet : null;
    if (quiet !== null) quiet.fetcher = fetcherKind(node, limits);
    const named = quiet === null || readsAll ? partitionsOf(session, true, nowMs) : quiet.list(nowMs, Infinity);
    if (follower !== null && !isDenied) recordProgress(node, named, limits);
    if (quiet !== null && !readsAll && limits.isCutOff !== true && node.replicaSelector === null && !isRepair)
      for (const requested of named) quiet.set(requested, activityOf(requested, follower));
    const reads = readNews(node, session, limits, readsAll, nowMs, request.maxWaitMs > 0 ? DEFER_MS : 0);
    if (isRepair) return buildResponse(node, session, reads, context);
    const isEmpty = session.kind !== 'incremental' && reads.length === 0;
    const enough = Math.min(request.minBytes, limits.maxBytes);
    if (request.maxWaitMs <= 0 || isEmpty || isEnough(node, reads, enough)) {
      return respond(node, session, reads, context);
    }
    releaseReads(reads);
    return new DelayedFetch(node, session, limits, enough, context).wait(request.maxWaitMs, reads, nowMs);
  },
});

function fetcherKind({ replicaSelector }: BrokerServices, { follower, isRepair }: ReadLimits): FetcherKind {
  if (follower === null) return isRepair === true ? 'eager' : 'consumer';
  return replicaSelector === null ? 'follower' : 'eager';
}

/** Most requests only confirm the records of the last response. Such a partition needs no read, and any other stays awake. */
function activityOf(requested: FetchPartition, follower: ReadLimits['follower']): Activity {
  const source = requested.watch?.source ?? null;
  if (source === null || source.replicas === null || source.checkLeaderEpoch(requested.currentLeaderEpoch) !== ErrorCode.NONE)
    return 'awake';
  const { log, replicas } = source;
  const { fetchOffset, lastFetchedEpoch, lastHighWatermark, lastLogStartOffset } = requested;
  if (lastLogStartOffset !== log.logStartOffset || (lastFetchedEpoch >= 0 && lastFetchedEpoch !== log.latestEpoch)) return 'awake';
  const hasHighWatermark = lastHighWatermark === log.highWatermark;
  if (follower === null) return hasHighWatermark && fetchOffset === log.highWatermark ? 'quiet' : 'awake';
  if (fetchOffset !== log.logEndOffset || !replicas.hasInSyncFollower(follower.id)) return 'awake';
  if (source.isFormerProcess(follower.id, follower.brokerEpoch)) return 'awake';
  if (hasHighWatermark) return 'quiet';
  return source.isHighWatermarkUrgent ? 'awake' : 'deferred';
}

/** Returns the reads that belong in a response, which in a session are those with changes (KIP-227). Tells the session which partitions are quiet. */
function readNews(
  node: BrokerServices,
  context: OpenContext,
  limits: ReadLimits,
  withQuiet: boolean,
  nowMs: number,
  deferMs: number,
): PartitionRead[] {
  const reads = readPartitions(node, partitionsOf(context, withQuiet, nowMs, deferMs), limits);
  if (context.kind !== 'incremental') return reads;
  const { quiet } = context.session;
  for (const read of reads) {
    const watch = quiet.set(read.requested, isQuiet(read) ? 'quiet' : 'awake');
    watch.follow(read.source);
    watch.owedSinceMs = hasNewOffsets(read) ? (watch.owedSinceMs ?? nowMs) : null;
  }
  return reads.every(hasNews) ? reads : reads.filter(hasNews);
}

function isQuiet(read: PartitionRead): boolean {
  return !hasNews(read) && isAtEnd(read);
}

/** A follower that is not in sync does not count, because each of its requests may let it join. */
function isAtEnd({ requested, followerId, source }: PartitionRead): boolean {
  if (source === null) return false;
  const { log, replicas } = source;
  if (followerId === null) return requested.fetchOffset >= log.highWatermark;
  return requested.fetchOffset === log.logEndOffset && replicas?.hasInSyncFollower(followerId) === true;
}

/** Checks all topics of the session, because an incremental request names only those that have changed. */
function deniedTopics(node: BrokerServices, session: OpenContext, isFollower: boolean, context: RequestContext): Set<string> | null {
  const { access, apiVersion } = context;
  if (isFollower && access.allowsOnCluster(AclOperation.CLUSTER_ACTION)) return null;
  const kept = session.kind === 'incremental' && !isFollower ? session.session : null;
  // The topics count because an unknown ID passes the check, and may get a name later.
  const grounds = [access.rules, node.image.parts.topics, context.user, context.clientHost];
  if (kept?.allowedFor?.every((ground, index) => ground === grounds[index]) === true) return null;
  const partitions = session.kind === 'incremental' ? session.session.partitions.values() : session.partitions;
  const denied = new Set<string>();
  const checked = new Set<string>();
  const keyOf = ({ topic, topicId }: FetchPartition): string => (apiVersion >= 13 ? topicId : topic);
  const references = occurrences(partitions, keyOf);
  for (const partition of partitions) {
    const key = keyOf(partition);
    if (checked.has(key)) continue;
    checked.add(key);
    const name = apiVersion >= 13 ? node.image.topicById(key)?.name : key;
    const isAllowed =
      !isFollower && (name === undefined || access.allows(AclOperation.READ, AclResourceType.TOPIC, name, true, () => references(key)));
    if (!isAllowed) denied.add(key);
  }
  if (kept !== null) kept.allowedFor = denied.size === 0 ? grounds : null;
  return denied;
}

/** A fetch that waits for more bytes. It reads again at the end of each turn in which one of its partitions has new data. */
class DelayedFetch implements DataWaiter {
  readonly #node: BrokerServices;
  readonly #session: OpenContext;
  /** Null unless the request is incremental. */
  readonly #quiet: QuietPartitions | null;
  readonly #limits: ReadLimits;
  readonly #enough: number;
  readonly #context: RequestContext;
  readonly #fetchRuleCount: number;
  #resolve: ((response: FetchResponse | null) => void) | null = null;
  /** Ends the wait after `maxWaitMs`, or earlier if the follower lacks a high watermark. */
  #timer: Timer | null = null;
  #dueMs = Infinity;
  /** Null if the session watches the partitions. */
  readonly #watched: Set<Partition> | null;
  #readScheduled = false;
  #done = false;

  constructor(node: BrokerServices, session: OpenContext, limits: ReadLimits, enough: number, context: RequestContext) {
    this.#node = node;
    this.#session = session;
    this.#quiet = session.kind === 'incremental' ? session.session.quiet : null;
    this.#watched = this.#quiet === null ? new Set() : null;
    this.#limits = limits;
    this.#enough = enough;
    this.#context = context;
    this.#fetchRuleCount = node.interceptor?.fetchRuleCount ?? 0;
  }

  wait(maxWaitMs: number, reads: PartitionRead[], nowMs: number): Promise<FetchResponse | null> {
    return new Promise((resolve) => {
      this.#resolve = resolve;
      // Nobody gets the response then, but the request memory is released.
      this.#context.connection.whenClosed = () => {
        this.#finish();
        resolve(null);
      };
      this.#node.delayed.begin('Fetch');
      if (this.#quiet !== null) this.#quiet.waiter = this;
      this.#watch(reads, nowMs);
      this.#endAt(nowMs + maxWaitMs, nowMs, 'maxWait');
    });
  }

  moreData(change?: DataChange): void {
    if (this.#readScheduled || this.#done || (change === 'written' && this.#limits.follower === null)) return;
    this.#readScheduled = true;
    this.#node.platform.timers.soon(() => {
      this.#readScheduled = false;
      this.#readAgain('data');
    });
  }

  #watch(reads: readonly PartitionRead[], nowMs: number): void {
    if (this.#quiet !== null) this.#endAt(this.#quiet.owedSinceMs + OFFSETS_DELAY_MS, nowMs, 'offsets');
    if (this.#watched === null) return;
    for (const { source } of reads) {
      if (source === null) continue;
      this.#watched.add(source);
      source.watchData(this);
    }
  }

  /** Does nothing if the wait ends by then anyway. */
  #endAt(dueMs: number, nowMs: number, cause: 'offsets' | 'maxWait'): void {
    if (dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    this.#timer?.cancel();
    this.#timer = this.#node.platform.timers.schedule(Math.max(0, dueMs - nowMs), () => this.#readAgain(cause), unreferenced);
  }

  #readAgain(cause: 'data' | 'offsets' | 'maxWait'): void {
    if (this.#done) return;
    // The session has ended, or has gone on with another request. That may have added topics which this client may not read.
    const isOutdated = (this.#quiet !== null && this.#quiet.waiter !== this) || this.#predatesFault();
    const nowMs = this.#node.platform.clock.monotonic();
    const deferMs = cause === 'data' ? DEFER_MS : 0;
    const reads = isOutdated ? [] : readNews(this.#node, this.#session, this.#limits, cause === 'maxWait', nowMs, deferMs);
    if (cause === 'data' && !isOutdated && !isEnough(this.#node, reads, this.#enough)) {
      releaseReads(reads);
      return this.#watch(reads, nowMs);
    }
    if (cause === 'maxWait') this.#node.delayed.expired(this.#limits.follower === null ? 'consumer' : 'follower');
    this.#finish();
    this.#resolve!(respond(this.#node, this.#session, reads, this.#context));
  }

  /** A test has injected a fault while this request waited. An empty response makes the client send one that meets the fault. */
  #predatesFault(): boolean {
    return this.#limits.follower === null && (this.#node.interceptor?.fetchRuleCount ?? 0) !== this.#fetchRuleCount;
  }

  #finish(): void {
    this.#done = true;
    this.#node.delayed.end('Fetch');
    this.#context.connection.whenClosed = null;
    this.#timer?.cancel();
    if (this.#quiet?.waiter === this) this.#quiet.waiter = null;
    if (this.#watched !== null) for (const source of this.#watched) source.unwatchData(this);
  }
}

function isEnough({ replicaSelector }: BrokerServices, reads: readonly PartitionRead[], enough: number): boolean {
  let bytes = 0;
  for (const read of reads) {
    if (read.errorCode !== ErrorCode.NONE || read.divergingEpoch !== null || read.preferredReadReplica >= 0) return true;
    // As in Kafka, a backlog does not wait for `minBytes`, which its segment may never have.
    if (read.isInOlderSegment) return true;
    // With a selector, consumers wait at followers for the high watermark.
    if (hasNewOffsets(read) && (replicaSelector !== null || read.source!.isHighWatermarkUrgent || hasNewStart(read))) return true;
    bytes += read.records?.byteLength ?? 0;
  }
  return bytes >= enough;
}

function hasNewOffsets(read: PartitionRead): boolean {
  const { followerId, requested, highWatermark } = read;
  return followerId !== null && ((requested.lastHighWatermark >= 0 && highWatermark > requested.lastHighWatermark) || hasNewStart(read));
}

/** DeleteRecords waits until the followers have the new start. */
function hasNewStart({ requested, logStartOffset }: PartitionRead): boolean {
  return requested.lastLogStartOffset >= 0 && logStartOffset > requested.lastLogStartOffset;
}

function openSession(node: BrokerServices, request: Decoded<FetchRequest>, context: RequestContext): FetchContext {
  const partitions: FetchPartition[] = [];
  const unfit = reportedHealth(request);
  for (const topic of request.topics) {
    for (const requested of topic.partitions) {
      partitions.push({
        topic: topic.topic,
        topicId: topic.topicId,
        partition: requested.partition,
        fetchOffset: requested.fetchOffset,
        maxBytes: requested.partitionMaxBytes,
        // As in Kafka, every negative epoch means none.
        currentLeaderEpoch: Math.max(-1, requested.currentLeaderEpoch),
        lastFetchedEpoch: requested.lastFetchedEpoch,
        logStartOffset: requested.logStartOffset,
        health: unfit?.get(`${topic.topicId}/${requested.partition}`),
        lastHighWatermark: -1,
        lastLogStartOffset: -1,
        place: 0,
        watch: null,
      });
    }
  }
  const forgotten: FetchMetadata['forgotten'] = [];
  for (const { topic, topicId, partitions: indexes } of request.forgottenTopicsData)
    for (const partition of indexes) forgotten.push({ topic, topicId, partition });
  const { sessionId, sessionEpoch } = request;
  const usesTopicIds = context.apiVersion >= 13;
  return node.fetchSessions.open(
    {
      sessionId,
      sessionEpoch,
      usesTopicIds,
      partitions,
      forgotten,
    },
    node.platform.clock.now(),
  );
}

/** A consumer above its quota gets no records, and asks again after the time in the response. */
function respond(node: BrokerServices, session: OpenContext, reads: readonly PartitionRead[], context: RequestContext): FetchResponse {
  const { clientQuotas } = node;
  if (clientQuotas.has('consumer_byte_rate')) {
    const bytes = reads.reduce((sum, { records, followerId }) => sum + (followerId === null ? (records?.byteLength ?? 0) : 0), 0);
    const throttleTimeMs = bytes === 0 ? 0 : clientQuotas.record('consumer_byte_rate', context, bytes);
    if (throttleTimeMs > 0) {
      clientQuotas.unrecord('consumer_byte_rate', context, bytes);
      releaseReads(reads);
      return { throttleTimeMs, errorCode: ErrorCode.NONE, sessionId: sessionIdOf(session), responses: [] };
    }
  }
  return buildResponse(node, session, reads, context);
}

function sessionIdOf(session: OpenContext): number {
  return session.kind === 'sessionless' ? 0 : (session.session?.id ?? 0);
}

function buildResponse(
  node: BrokerServices,
  session: OpenContext,
  reads: readonly PartitionRead[],
  context: RequestContext,
): FetchResponse {
  const byTopic = new Map<string, { topic: string; topicId: string; partitions: FetchResponsePartitionData[] }>();
  for (const read of reads) {
    const { topic, topicId } = read.requested;
    const key = context.apiVersion >= 13 ? topicId : topic;
    let entry = byTopic.get(key);
    if (entry === undefined) byTopic.set(key, (entry = { topic, topicId, partitions: [] }));
    entry.partitions.push(partitionData(read, context.apiVersion));
    read.requested.lastHighWatermark = read.highWatermark;
    read.requested.lastLogStartOffset = read.logStartOffset;
    if (read.records !== null) read.source?.noteSent(read.followerId, read.requested.fetchOffset, read.records.byteLength);
    if (read.followerId !== null) noteReplicated(node, read, read.followerId);
    else if (read.source !== null)
      node.trafficMetrics.fetched(read.source.topic, read.errorCode === ErrorCode.NONE ? (read.records?.byteLength ?? 0) : null);
    if (session.kind !== 'incremental') continue;
    if (read.records !== null) moveToEnd(session.session, read.requested);
    const watch = session.session.quiet.set(read.requested, isQuiet(read) ? 'quiet' : 'awake');
    watch.owedSinceMs = null;
  }
  const nodeEndpoints = context.apiVersion >= 16 && reads.some(namesLeader) ? leaderEndpoints(node, reads, context) : [];
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    sessionId: sessionIdOf(session),
    responses: [...byTopic.values()],
    nodeEndpoints,
  };
}

function namesLeader({ currentLeader }: PartitionRead): boolean {
  return currentLeader !== null;
}

/** Where the leaders are reached that the response names, so that clients need no metadata request (KIP-951). */
function leaderEndpoints({ image }: BrokerServices, reads: readonly PartitionRead[], { listenerName }: RequestContext) {
  const leaders = new Set(reads.flatMap(({ currentLeader }) => (currentLeader === null ? [] : [currentLeader.leaderId])));
  return [...leaders].flatMap((id) => {
    const broker = image.brokers.get(id);
    const endpoint = broker === undefined ? undefined : endpointOf(broker, listenerName);
    return endpoint === undefined
      ? []
      : [
          {
            nodeId: id,
            host: endpoint.host,
            port: endpoint.port,
            rack: endpoint.rack,
          },
        ];
  });
}

function noteReplicated(
  { platform, replicationMetrics, throttles }: BrokerServices,
  { records, source }: PartitionRead,
  followerId: number,
): void {
  if (records === null) return;
  replicationMetrics.bytesOut.mark(records.byteLength);
  if (source?.isAdding(followerId) === true) replicationMetrics.reassignmentBytesOut.mark(records.byteLength);
  if (source?.throttled.asLeader === true) throttles.leader.record(records.byteLength, platform.clock.monotonic());
}

function hasNews(read: PartitionRead): boolean {
  if (read.records !== null && read.records.byteLength > 0) return true;
  if (read.errorCode !== ErrorCode.NONE || read.divergingEpoch !== null || read.preferredReadReplica >= 0) return true;
  return read.highWatermark !== read.requested.lastHighWatermark || read.logStartOffset !== read.requested.lastLogStartOffset;
}

function partitionData(read: PartitionRead, apiVersion: number): FetchResponsePartitionData {
  const data: FetchResponsePartitionData = {
    partitionIndex: read.requested.partition,
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    abortedTransactions: read.abortedTransactions,
    records: read.records ?? noRecords,
  };
  if (read.divergingEpoch !== null) data.divergingEpoch = read.divergingEpoch;
  if (read.preferredReadReplica >= 0) data.preferredReadReplica = read.preferredReadReplica;
  if (read.currentLeader !== null && apiVersion >= 16) data.currentLeader = read.currentLeader;
  return data;
}

const noRecords = new Uint8Array(0);

function topLevelError(errorCode: number): FetchResponse {
  return { throttleTimeMs: 0, errorCode, sessionId: 0, responses: [] };
}
