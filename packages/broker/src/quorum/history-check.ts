/**
 * Keeps a node from following a second quorum with the ID of its cluster. A controller begins one if it is formatted alone after the loss
 * of its disk. Raft compares only offsets and epochs, which that quorum uses again, so it would truncate this log or mix the two.
 */
import type { MetadataRecord } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { batchCrc, batchPartitionLeaderEpoch, ErrorCode, RecordReader, ZERO_UUID } from '@millrace/protocol/internal';
import type { FetchMessage, FetchResponse, RaftRequest, RaftResponse } from '@millrace/raft';
import type { Log } from '@millrace/storage';
import { addressText } from '@millrace/text/address';
import { readBatches } from '../log-records.js';
import type { QuorumPeers } from './quorum-peers.js';

interface KnownQuorum {
  readonly voters: readonly unknown[];
  readonly kraftVersion: number;
  /** Has only committed records. */
  readonly image: { readonly offset: number };
}

interface Sample {
  readonly offset: number;
  readonly previousEpoch: number;
  /** Null if the log ends at the offset. */
  readonly batch: { readonly epoch: number; readonly crc: number } | null;
}

type Verdict = 'fits' | 'foreign' | 'unknown';

/** No log has this epoch. As the last epoch of a fetch, it says that the sender has compared the logs and refuses this leader. */
export const FOREIGN_EPOCH: number = 0x7fff_ffff;
const RETRY_MS = 500;
/** The leader counts no progress for this replica. */
const NO_REPLICA = { id: -1, directoryId: ZERO_UUID };

export class HistoryCheck {
  readonly #platform: Platform;
  readonly #log: Log;
  readonly #peers: QuorumPeers;
  readonly #quorum: KnownQuorum;
  /** The leader and epoch that passed the check. A failed fetch ends that, because another process may respond to the next one. */
  #trusted: string | null = null;
  #hasReported = false;

  constructor(platform: Platform, log: Log, peers: QuorumPeers, quorum: KnownQuorum) {
    this.#platform = platform;
    this.#log = log;
    this.#peers = peers;
    this.#quorum = quorum;
  }

  /** @throws as `QuorumPeers.send` does, and if the response must not be used */
  send(to: number, request: RaftRequest): Promise<RaftResponse> {
    // One of several static voters cannot elect itself.
    const isAtRisk = this.#quorum.kraftVersion >= 1 || this.#quorum.voters.length === 1;
    return request.type === 'fetch' && isAtRisk ? this.#fetch(to, request) : this.#peers.send(to, request);
  }

  async #fetch(to: number, request: FetchMessage): Promise<FetchResponse> {
    try {
      const response = (await this.#peers.send(to, request)) as FetchResponse;
      const leader = `${to} ${response.leaderEpoch}`;
      const mayLead = response.leaderId >= 0 && (to < 0 || to === response.leaderId);
      if (!mayLead || this.#trusted === leader || response.errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) return response;
      const history = request.fetchOffset === 0 ? 'fits' : await this.#judge(to, request, response.leaderEpoch);
      if (history === 'foreign') return await this.#refuse(to, request);
      if (history === 'fits') this.#trusted = leader;
      else if (response.errorCode === ErrorCode.NONE) throw new Error('the log of the leader cannot be compared yet');
      return response;
    } catch (error) {
      this.#trusted = null;
      throw error;
    }
  }

  async #judge(to: number, request: FetchMessage, leaderEpoch: number): Promise<Verdict> {
    for (const sample of await this.#samples(request)) {
      const verdict = await this.#compare(to, request, leaderEpoch, sample);
      if (verdict !== 'fits') return verdict;
    }
    return 'fits';
  }

  /** In one quorum, batches with the same offset and epoch are equal, and every leader has all that was committed before its epoch. */
  async #compare(to: number, request: FetchMessage, leaderEpoch: number, { offset, previousEpoch, batch }: Sample): Promise<Verdict> {
    const mayBeDeposed = leaderEpoch < request.currentLeaderEpoch && this.#quorum.voters.length > 1;
    const committedEnd = mayBeDeposed ? 0 : Math.min(request.fetchOffset, this.#quorum.image.offset + 1);
    const probe = {
      replica: NO_REPLICA,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: offset,
      lastFetchedEpoch: previousEpoch,
      maxWaitMs: 0,
    };
    const response = (await this.#peers.send(to, { ...request, ...probe })) as FetchResponse;
    if (response.errorCode !== ErrorCode.NONE) return 'unknown';
    if (response.divergingEpoch !== null) return offset <= committedEnd ? 'foreign' : 'fits';
    if (response.snapshotId !== null || batch === null) return 'fits';
    const other = new RecordReader(response.records);
    if (!other.nextBatch()) return 'unknown';
    const { epoch, crc } = identityOf(other);
    if (epoch === batch.epoch) return crc === batch.crc ? 'fits' : 'foreign';
    return offset < committedEnd ? 'foreign' : 'fits';
  }

  /** The first two batches, because a young quorum has their offsets too, and a fetch of the first one can get a snapshot instead. */
  async #samples({ fetchOffset, lastFetchedEpoch }: FetchMessage): Promise<Sample[]> {
    const samples: Sample[] = [];
    let previousEpoch: number | null = null;
    for await (const reader of readBatches(this.#platform.timers, { log: this.#log })) {
      const [offset, batch] = [reader.baseOffset, identityOf(reader)];
      if (previousEpoch !== null) return [...samples, { offset, previousEpoch, batch }];
      // A fetch of offset 1 gets the same batch if that has several records, and never a snapshot while the leader has the batch.
      if (offset === 0)
        samples.push(reader.lastOffset > 0 ? { offset: 1, previousEpoch: batch.epoch, batch } : { offset, previousEpoch: 0, batch });
      previousEpoch = batch.epoch;
    }
    return [...samples, { offset: fetchOffset, previousEpoch: lastFetchedEpoch, batch: null }];
  }

  async #refuse(nodeId: number, request: FetchMessage): Promise<never> {
    const endpoint = this.#peers.endpoint(nodeId);
    const message =
      `the controller at ${endpoint && addressText(endpoint)} has the ID of this cluster, but another metadata log: it was formatted again ` +
      `and began a second quorum. This node keeps its data and ${this.#log.directory}, and does not follow it. Restore the volume of that controller, ` +
      'or empty the volume and name the other controllers in its controller.quorum.bootstrap.servers';
    if (!this.#hasReported) this.#platform.logger.error(message);
    this.#hasReported = true;
    await this.#peers.send(nodeId, { ...request, lastFetchedEpoch: FOREIGN_EPOCH, maxWaitMs: 0 });
    await sleep(this.#platform.timers, RETRY_MS, { keepAlive: false });
    throw new Error(message);
  }
}

/** Whether two states of the metadata share a random ID: that of a topic, or of this broker's process or directories. */
export function isSameCluster(known: Iterable<MetadataRecord>, other: Iterable<MetadataRecord>, nodeId: number): boolean {
  const own = [...known];
  if (!own.some(({ type }) => type === 'TopicRecord')) return true;
  // Other brokers may have registered with both quorums, so they count only for a node that is not one itself.
  const isBroker = own.some(({ type, record }) => type === 'RegisterBrokerRecord' && record.brokerId === nodeId);
  const idsOf = ({ type, record }: MetadataRecord): readonly (string | undefined)[] => {
    if (type === 'TopicRecord') return [record.topicId];
    if (type !== 'RegisterBrokerRecord' || (isBroker && record.brokerId !== nodeId)) return [];
    return [record.incarnationId, ...(record.logDirs ?? [])];
  };
  const ids = new Set(own.flatMap(idsOf));
  return [...other].flatMap(idsOf).some((id) => ids.has(id));
}

function identityOf({ buffer, position }: RecordReader): NonNullable<Sample['batch']> {
  return { epoch: batchPartitionLeaderEpoch(buffer, position), crc: batchCrc(buffer, position) };
}
