/**
 * Incremental fetch sessions (KIP-227): the broker remembers which partitions a client fetches and what it last sent, so both sides
 * exchange only changes. The number of sessions is limited. A new session replaces one that was not used for two minutes, or a
 * smaller one that is older than that. Kafka also prefers followers.
 */
import type { Random } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { PartitionMap } from './partition-map.js';
import { type PartitionWatch, QuietPartitions } from './quiet-partitions.js';
import type { ReplicaHealth } from './replica-health.js';

/** min.incremental.fetch.session.eviction.ms in Kafka. */
export const MIN_EVICTION_MS = 120_000;
/** Quiet partitions are read this often too: not every change is reported, and a follower must show that it still fetches them. */
const READ_ALL_MS = 250;
/** For all sessions together, because a client can add any names to its session. Without a session, fetches still work. */
const MAX_BYTES = 128 * 1024 * 1024;
const BYTES_PER_PARTITION = 400;
const SHORT_LIST = 40;
const FINAL_EPOCH = -1;
const INITIAL_EPOCH = 0;
const MAX_EPOCH = 2_147_483_647;

/** The client's last request for a partition, and the last response. */
export interface FetchPartition {
  topic: string;
  topicId: string;
  partition: number;
  fetchOffset: number;
  maxBytes: number;
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
  /** Of a follower's replica. Undefined if it is fit. */
  health?: ReplicaHealth | undefined;
  lastHighWatermark: number;
  lastLogStartOffset: number;
  /** Partitions of a session are read in this order. */
  place: number;
  /** Null outside a session. */
  watch: PartitionWatch | null;
}

export interface FetchSession {
  readonly id: number;
  epoch: number;
  /** Topics are identified by ID from version 13 on. A session cannot switch. */
  readonly usesTopicIds: boolean;
  readonly partitions: PartitionMap<FetchPartition>;
  readonly quiet: QuietPartitions;
  /** All that the last check of the ACLs depended on, if it allowed every topic. Null after a partition was added. */
  allowedFor: readonly unknown[] | null;
  lastPlace: number;
  /** About how much memory the partitions take. */
  bytes: number;
  /** When a request last read all partitions. */
  readAllMs: number;
  readonly createdMs: number;
  lastUsedMs: number;
}

/** How to respond to a fetch request. */
export type FetchContext =
  | { kind: 'sessionless'; partitions: FetchPartition[] }
  | { kind: 'new'; session: FetchSession | null; partitions: FetchPartition[] }
  | { kind: 'incremental'; session: FetchSession; readsAll: boolean }
  | { kind: 'error'; errorCode: number };

export type OpenContext = Exclude<FetchContext, { kind: 'error' }>;

export interface FetchMetadata {
  sessionId: number;
  sessionEpoch: number;
  usesTopicIds: boolean;
  /** If a partition is named twice, the last entry counts, in the place of the first, as in Kafka. */
  partitions: FetchPartition[];
  forgotten: { topic: string; topicId: string; partition: number }[];
}

export class FetchSessionCache {
  /** Called when a session had to make room for another one. */
  onEvicted: (() => void) | null = null;
  readonly #slots: number;
  readonly #random: Random;
  readonly #sessions = new Map<number, FetchSession>();
  #bytes = 0;

  /** @param slots max.incremental.fetch.session.cache.slots */
  constructor(slots: number, random: Random) {
    this.#slots = slots;
    this.#random = random;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** The partitions of all sessions. */
  get partitionCount(): number {
    let count = 0;
    for (const { partitions } of this.#sessions.values()) count += partitions.size;
    return count;
  }

  open(request: FetchMetadata, now: number): FetchContext {
    if (request.sessionEpoch === INITIAL_EPOCH || request.sessionEpoch === FINAL_EPOCH) {
      if (request.sessionId !== 0) this.#remove(request.sessionId);
      const partitions = withoutRepeats(request);
      if (request.sessionEpoch === FINAL_EPOCH) return { kind: 'sessionless', partitions };
      return { kind: 'new', session: this.#create({ ...request, partitions }, now), partitions };
    }
    const session = this.#sessions.get(request.sessionId);
    if (session === undefined) return { kind: 'error', errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
    if (session.usesTopicIds !== request.usesTopicIds) return { kind: 'error', errorCode: ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR };
    if (session.epoch !== request.sessionEpoch) return { kind: 'error', errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH };
    const before = session.bytes;
    update(session, request);
    this.#bytes += session.bytes - before;
    if (this.#bytes > MAX_BYTES) {
      this.#remove(session.id);
      this.onEvicted?.();
      return { kind: 'error', errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
    }
    session.epoch = session.epoch === MAX_EPOCH ? 1 : session.epoch + 1;
    session.quiet.dismiss();
    session.lastUsedMs = now;
    if (session.partitions.size === 0) {
      this.#remove(session.id);
      return { kind: 'sessionless', partitions: [] };
    }
    const readsAll = Math.abs(now - session.readAllMs) >= READ_ALL_MS;
    if (readsAll) session.readAllMs = now;
    return { kind: 'incremental', session, readsAll };
  }

  #remove(id: number): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    session.quiet.dismiss();
    for (const partition of session.partitions.values()) session.quiet.forget(partition);
    this.#bytes -= session.bytes;
    this.#sessions.delete(id);
  }

  #create(request: FetchMetadata, now: number): FetchSession | null {
    const bytes = request.partitions.reduce((sum, partition) => sum + bytesOf(partition), 0);
    if (!this.#freeBytes(bytes, now) || !this.#makeRoom(request.partitions.length, now)) return null;
    this.#bytes += bytes;
    let id = 0;
    while (id === 0 || this.#sessions.has(id)) id = 1 + this.#random.below(MAX_EPOCH - 1);
    const partitions = new PartitionMap<FetchPartition>();
    for (const partition of request.partitions) partitions.set(topicOf(partition, request), partition.partition, partition);
    const session: FetchSession = {
      id,
      epoch: 1,
      usesTopicIds: request.usesTopicIds,
      partitions,
      quiet: new QuietPartitions(),
      allowedFor: null,
      lastPlace: 0,
      bytes,
      readAllMs: now,
      createdMs: now,
      lastUsedMs: now,
    };
    for (const partition of request.partitions) {
      moveToEnd(session, partition);
      session.quiet.set(partition, 'awake');
    }
    this.#sessions.set(id, session);
    return session;
  }

  #freeBytes(bytes: number, now: number): boolean {
    while (this.#bytes + bytes > MAX_BYTES) {
      const unused = this.#longestUnused(now);
      if (unused === null) return false;
      this.#remove(unused.id);
      this.onEvicted?.();
    }
    return true;
  }

  /** Makes room for a session with `size` partitions. */
  #makeRoom(size: number, now: number): boolean {
    if (this.#slots <= 0) return false;
    if (this.#sessions.size < this.#slots) return true;
    const evicted = this.#longestUnused(now) ?? this.#smallerThan(size, now);
    if (evicted === null) return false;
    this.#remove(evicted.id);
    this.onEvicted?.();
    return true;
  }

  #longestUnused(now: number): FetchSession | null {
    let oldest: FetchSession | null = null;
    for (const session of this.#sessions.values()) {
      if (oldest === null || session.lastUsedMs < oldest.lastUsedMs) oldest = session;
    }
    return oldest !== null && now - oldest.lastUsedMs > MIN_EVICTION_MS ? oldest : null;
  }

  #smallerThan(size: number, now: number): FetchSession | null {
    let smallest: FetchSession | null = null;
    for (const session of this.#sessions.values()) {
      if (now - session.createdMs <= MIN_EVICTION_MS) continue;
      if (session.partitions.size < (smallest?.partitions.size ?? size)) smallest = session;
    }
    return smallest;
  }
}

/** Moves a partition that returned records to the end, so that every partition gets its turn if the byte limit is too small for all. */
export function moveToEnd(session: FetchSession, partition: FetchPartition): void {
  partition.place = ++session.lastPlace;
}

/**
 * The partitions of a request, in the order in which they are read.
 * @param withQuiet whether those of a session that are quiet count
 * @param deferMs as in `QuietPartitions.list`
 */
export function partitionsOf(context: OpenContext, withQuiet: boolean, nowMs: number = 0, deferMs: number = 0): FetchPartition[] {
  if (context.kind !== 'incremental') return context.partitions;
  const { partitions, quiet } = context.session;
  // This also drops forgotten partitions from the list, so every request must do it.
  const due = quiet.list(nowMs, deferMs);
  return sortByPlace(withQuiet ? partitions.values() : due);
}

/** Most lists are short, and `sort` allocates a kilobyte even for those. */
function sortByPlace(partitions: FetchPartition[]): FetchPartition[] {
  if (partitions.length > SHORT_LIST) return partitions.sort((one, other) => one.place - other.place);
  for (let next = 1; next < partitions.length; next++) {
    const partition = partitions[next]!;
    let at = next;
    for (; at > 0 && partitions[at - 1]!.place > partition.place; at--) partitions[at] = partitions[at - 1]!;
    partitions[at] = partition;
  }
  return partitions;
}

function withoutRepeats(request: FetchMetadata): FetchPartition[] {
  const places = new PartitionMap<number>();
  const partitions: FetchPartition[] = [];
  for (const requested of request.partitions) {
    const topic = topicOf(requested, request);
    const place = places.get(topic, requested.partition) ?? partitions.length;
    places.set(topic, requested.partition, place);
    partitions[place] = requested;
  }
  return partitions;
}

function update(session: FetchSession, request: FetchMetadata): void {
  for (const requested of request.partitions) {
    const topic = topicOf(requested, request);
    const known = session.partitions.get(topic, requested.partition);
    session.quiet.set(known ?? requested, 'awake');
    if (known === undefined) {
      session.partitions.set(topic, requested.partition, requested);
      session.allowedFor = null;
      session.bytes += bytesOf(requested);
      moveToEnd(session, requested);
    } else {
      known.fetchOffset = requested.fetchOffset;
      known.maxBytes = requested.maxBytes;
      known.currentLeaderEpoch = requested.currentLeaderEpoch;
      known.lastFetchedEpoch = requested.lastFetchedEpoch;
      known.logStartOffset = requested.logStartOffset;
      known.health = requested.health;
    }
  }
  for (const forgotten of request.forgotten) {
    const topic = topicOf(forgotten, request);
    const known = session.partitions.get(topic, forgotten.partition);
    if (known === undefined) continue;
    session.quiet.forget(known);
    session.bytes -= bytesOf(known);
    session.partitions.delete(topic, forgotten.partition);
  }
}

/** The name of the topic is also in the key. */
function bytesOf({ topic }: FetchPartition): number {
  return BYTES_PER_PARTITION + 2 * topic.length;
}

function topicOf({ topic, topicId }: { topic: string; topicId: string }, { usesTopicIds }: FetchMetadata): string {
  return usesTopicIds ? topicId : topic;
}
