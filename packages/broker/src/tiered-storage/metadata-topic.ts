/**
 * Writes and reads `__remote_log_metadata` with Produce and Fetch requests to its leaders. A broker reads only the partitions that it needs,
 * and only when it needs them.
 */
import type { Api } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { type Decoded, ErrorCode, errorName, ProtocolError, RecordBatchBuilder, RecordReader } from '@millrace/protocol/internal';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { produceApi } from '@millrace/protocol/messages/produce';
import {
  decodeSegmentEvent,
  encodeSegmentEvent,
  metadataPartitionOf,
  type RemoteSegment,
  RemoteSegments,
  type SegmentEvent,
  type TopicIdPartition,
} from '@millrace/remote-storage';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { NodeSettings } from '../dynamic-config/node-settings.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import type { ControllerChannel } from '../metadata/controller-channel.js';
import type { ReplicaParts } from '../replication/find-partition.js';

export const REMOTE_LOG_METADATA_TOPIC = '__remote_log_metadata';

const LATEST = -1;
const EARLIEST = -2;
/** Some thousand records, which are replayed in a few milliseconds. */
const FETCH_BYTES = 262_144;
/**
 * `<cluster ID>:<offset>`: how far the writer of a record had read `__cluster_metadata`. A broker that has read as far and does not know the
 * topic can be sure that it was deleted. Otherwise the topic could also be new, or belong to a cluster whose records were copied here.
 */
const METADATA_OFFSET_HEADER = 'millrace.metadata.offset';
/** `<cluster ID>:<offset>`: `SegmentEvent.decidedAt`. */
const DECIDED_AT_HEADER = 'millrace.decided.at';

export interface MetadataTopicSettings {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly minInSyncReplicas: number;
  readonly retentionMs: number;
}

/** What was read of one partition of the metadata topic. */
interface Replayed {
  readonly index: number;
  /** By topic ID and partition. An entry is never replaced, because the work on a partition keeps it across waits. */
  readonly segments: Map<string, RemoteSegments>;
  /** By topic ID: the lowest value of METADATA_OFFSET_HEADER. */
  readonly existedAt: Map<string, number>;
  nextOffset: number;
  /** The end of the last read, whether it failed or not. */
  reading: Promise<unknown>;
  /** A read that has not begun yet. All callers until then share it. */
  nextRead: Promise<void> | null;
}

export interface TieringParts extends ReplicaParts {
  readonly platform: Platform;
  readonly clusterId: string;
  readonly settings: NodeSettings;
  readonly dynamicConfig: DynamicConfig;
  readonly controller: ControllerChannel;
  readonly peers: BrokerPeers;
}

export class MetadataTopic {
  readonly #node: TieringParts;
  readonly #settings: MetadataTopicSettings;
  readonly #replayed = new Map<number, Replayed>();
  #topicId = '';
  #creating: Promise<void> | null = null;

  constructor(node: TieringParts, settings: MetadataTopicSettings) {
    this.#node = node;
    this.#settings = settings;
  }

  get exists(): boolean {
    return this.#node.image.topicByName(REMOTE_LOG_METADATA_TOPIC) !== undefined;
  }

  /** The segments of a partition as far as they were read. */
  known(partition: TopicIdPartition): RemoteSegments {
    return this.exists ? segmentsIn(this.#replayedFor(partition), partition) : new RemoteSegments();
  }

  /** Resolves with segments that include everything that was recorded before the call. Creates the topic if it is missing. */
  async current(partition: TopicIdPartition): Promise<RemoteSegments> {
    if (!this.exists) await (this.#creating ??= this.#create().finally(() => (this.#creating = null)));
    const replayed = this.#replayedFor(partition);
    await this.#catchUp(replayed);
    return segmentsIn(replayed, partition);
  }

  /** Resolves when the event is committed and replayed. After a rejection it may be recorded or not. */
  async record(event: SegmentEvent): Promise<void> {
    const { clusterId, image, nodeId, platform, settings } = this.#node;
    const replayed = this.#replayedFor(event.segment);
    const now = Math.floor(platform.clock.now());
    const builder = new RecordBatchBuilder();
    const header = (key: string, offset: number) => ({ key, value: new TextEncoder().encode(`${clusterId}:${offset}`) });
    const headers = [header(METADATA_OFFSET_HEADER, image.offset)];
    if (event.decidedAt !== undefined) headers.push(header(DECIDED_AT_HEADER, event.decidedAt));
    builder.append(now, null, encodeSegmentEvent(event, nodeId, now), headers);
    const partitionData = [{ index: replayed.index, records: builder.build() }];
    const { responses } = await this.#send(replayed, produceApi, {
      transactionalId: null,
      acks: -1,
      timeoutMs: Math.floor(settings.requestTimeoutMs / 2),
      topicData: [{ name: REMOTE_LOG_METADATA_TOPIC, topicId: this.#topicId, partitionData }],
    });
    succeeded(replayed, responses[0]?.partitionResponses[0]);
    await this.#catchUp(replayed);
  }

  /** The segments of deleted topics in one partition of the metadata topic. */
  async ofDeletedTopics(index: number, highWatermark: number): Promise<RemoteSegment[]> {
    const replayed = this.#replayedAt(index);
    if (replayed.nextOffset < highWatermark) await this.#catchUp(replayed);
    const { image } = this.#node;
    const found: RemoteSegment[][] = [];
    for (const [key, segments] of replayed.segments) {
      const [topicId = ''] = key.split('/');
      if (image.topicById(topicId) !== undefined || image.offset < (replayed.existedAt.get(topicId) ?? Infinity)) continue;
      if (segments.size === 0) replayed.segments.delete(key);
      found.push(segments.all());
    }
    return found.flat();
  }

  async #create(): Promise<void> {
    const { controller, settings } = this.#node;
    const { partitions, replicationFactor, minInSyncReplicas, retentionMs } = this.#settings;
    const configs = Object.entries({
      'cleanup.policy': 'delete',
      'retention.ms': retentionMs,
      'retention.bytes': -1,
      'min.insync.replicas': minInSyncReplicas,
      'unclean.leader.election.enable': false,
      'remote.storage.enable': false,
    }).map(([name, value]) => ({ name, value: String(value) }));
    const topic = { name: REMOTE_LOG_METADATA_TOPIC, numPartitions: partitions, replicationFactor, assignments: [], configs };
    const { topics } = await controller.send(createTopicsApi, {
      topics: [topic],
      timeoutMs: settings.requestTimeoutMs,
      validateOnly: false,
    });
    const { errorCode, errorMessage } = topics[0]!;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new Error(`cannot create ${REMOTE_LOG_METADATA_TOPIC}: ${errorMessage ?? errorName(errorCode)}`);
  }

  #replayedFor(partition: TopicIdPartition): Replayed {
    return this.#replayedAt(metadataPartitionOf(partition, this.#topic().partitions.length));
  }

  #replayedAt(index: number): Replayed {
    this.#topic();
    let replayed = this.#replayed.get(index);
    if (replayed === undefined) {
      replayed = { index, segments: new Map(), existedAt: new Map(), nextOffset: 0, reading: Promise.resolve(), nextRead: null };
      this.#replayed.set(index, replayed);
    }
    return replayed;
  }

  /** Forgets what was read if the topic was deleted and created again. */
  #topic() {
    const topic = this.#node.image.topicByName(REMOTE_LOG_METADATA_TOPIC);
    if (topic === undefined) throw new Error(`${REMOTE_LOG_METADATA_TOPIC} does not exist yet`);
    if (topic.id !== this.#topicId) this.#replayed.clear();
    this.#topicId = topic.id;
    return topic;
  }

  /** A read that is under way may have begun too early for this caller. */
  #catchUp(replayed: Replayed): Promise<void> {
    if (replayed.nextRead !== null) return replayed.nextRead;
    const read = replayed.reading.then(() => {
      replayed.nextRead = null;
      return this.#read(replayed);
    });
    replayed.nextRead = read;
    replayed.reading = read.catch(() => {});
    return read;
  }

  async #read(replayed: Replayed): Promise<void> {
    // Unlike Fetch, ListOffsets fails while a new leader does not know yet what was committed (KIP-207).
    const endOffset = await this.#offset(replayed, LATEST);
    if (replayed.nextOffset === 0 && endOffset > 0) replayed.nextOffset = await this.#offset(replayed, EARLIEST);
    while (replayed.nextOffset < endOffset) {
      const partitions = [{ partition: replayed.index, fetchOffset: replayed.nextOffset, partitionMaxBytes: FETCH_BYTES }];
      const topics = [{ topicId: this.#topicId, partitions }];
      const { responses } = await this.#send(replayed, fetchApi, { maxWaitMs: 0, minBytes: 0, maxBytes: FETCH_BYTES, topics });
      if (responses.length === 0) throw new Error(`${nameOf(replayed)}: the fetch returned nothing, as happens over a consumer quota`);
      const { records } = succeeded(replayed, responses[0]?.partitions[0]);
      const before = replayed.nextOffset;
      if (records instanceof Uint8Array) this.#replay(replayed, records);
      if (replayed.nextOffset === before) throw new Error(`${nameOf(replayed)} returned no records at offset ${before}`);
    }
  }

  #replay(replayed: Replayed, records: Uint8Array): void {
    const reader = new RecordReader(records);
    while (reader.nextBatch()) {
      for (let record = reader.nextRecord(); record !== undefined && !reader.isControl; record = reader.nextRecord()) {
        const event = record.offset < replayed.nextOffset ? null : this.#decode(replayed, record.offset, record.value);
        if (event === null) continue;
        const decidedAt = this.#offsetIn(record.headers, DECIDED_AT_HEADER);
        segmentsIn(replayed, event.segment).replay(decidedAt === null ? event : { ...event, decidedAt });
        const { topicId } = event.segment;
        const offset = this.#offsetIn(record.headers, METADATA_OFFSET_HEADER) ?? Infinity;
        if (offset < (replayed.existedAt.get(topicId) ?? Infinity)) replayed.existedAt.set(topicId, offset);
      }
      replayed.nextOffset = Math.max(replayed.nextOffset, reader.lastOffset + 1);
    }
  }

  /** Null unless the header has an offset of this cluster's metadata. */
  #offsetIn(headers: readonly { readonly key: string; readonly value: Uint8Array | null }[], name: string): number | null {
    const header = headers.find(({ key }) => key === name)?.value ?? null;
    const [clusterId, text = ''] = header === null ? [] : new TextDecoder().decode(header).split(':');
    const offset = Number.parseInt(text, 10);
    return clusterId === this.#node.clusterId && Number.isSafeInteger(offset) ? offset : null;
  }

  /** A client can write to the topic by mistake. That must not stop the tiering of all partitions that share its partition. */
  #decode(replayed: Replayed, offset: number, value: Uint8Array | null): SegmentEvent | null {
    try {
      return value === null ? null : decodeSegmentEvent(value);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#node.platform.logger.warn(`ignoring the invalid record at offset ${offset} of ${nameOf(replayed)}`, { error: error.message });
      return null;
    }
  }

  async #offset(replayed: Replayed, timestamp: number): Promise<number> {
    const currentLeaderEpoch = this.#topic().partitions[replayed.index]!.leaderEpoch;
    const topics = [{ name: REMOTE_LOG_METADATA_TOPIC, partitions: [{ partitionIndex: replayed.index, currentLeaderEpoch, timestamp }] }];
    const response = await this.#send(replayed, listOffsetsApi, { replicaId: -1, isolationLevel: 0, topics });
    return succeeded(replayed, response.topics[0]?.partitions[0]).offset;
  }

  #send<Req, Res>({ index }: Replayed, request: Api<Req, Res>, message: Req): Promise<Decoded<Res>> {
    return this.#node.peers.send(this.#topic().partitions[index]!.leader, request, message, REMOTE_LOG_METADATA_TOPIC);
  }
}

function segmentsIn({ segments }: Replayed, { topicId, partition }: TopicIdPartition): RemoteSegments {
  const key = `${topicId}/${partition}`;
  if (!segments.has(key)) segments.set(key, new RemoteSegments());
  return segments.get(key)!;
}

function succeeded<T extends { readonly errorCode: number }>(replayed: Replayed, result: T | undefined): T {
  if (result?.errorCode === ErrorCode.NONE) return result;
  throw new Error(`${nameOf(replayed)}: ${errorName(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)}`);
}

function nameOf({ index }: Replayed): string {
  return `${REMOTE_LOG_METADATA_TOPIC}-${index}`;
}
