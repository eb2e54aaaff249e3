/**
 * Stops a controller that has begun a second quorum after the loss of its disk. It would show its clients an empty cluster. Its own files
 * cannot tell it from the first controller of a new cluster, so it learns this from the requests of the nodes that have kept their data.
 */
import type { Platform } from '@millrace/platform';
import { batchMaxTimestamp, ZERO_UUID } from '@millrace/protocol/internal';
import { bootstrapSnapshotId, type RaftRequest, type ReplicaKey, sameReplica, type VoterSet } from '@millrace/raft';
import type { Log } from '@millrace/storage';
import { readBatches } from '../log-records.js';
import { StartError } from '../start-error.js';
import { FOREIGN_EPOCH } from './history-check.js';
import type { MetadataStore } from './metadata-store.js';

interface ThisNode {
  readonly clusterId: string;
  readonly replica: ReplicaKey;
  voters(): VoterSet;
  fail(what: string, error: unknown): void;
}

/** An older quorum has data of its own. A stray node with the same cluster ID, such as the default of the image, must not end it. */
const MAX_AGE_MS = 3_600_000;
const PROBLEM = 'this controller was formatted again and began a second quorum';

export class SecondQuorum {
  readonly #platform: Platform;
  readonly #log: Log;
  readonly #store: MetadataStore;
  readonly #node: ThisNode;
  #hasNoticed = false;

  constructor(platform: Platform, log: Log, store: MetadataStore, node: ThisNode) {
    this.#platform = platform;
    this.#log = log;
    this.#store = store;
    this.#node = node;
  }

  /** Without this, each automatic restart would serve clients until the other nodes have connected again. @throws StartError */
  refuseStart(): void {
    const witness = this.#store.readSecondQuorum();
    if (witness !== null) throw new StartError(`${PROBLEM}: ${this.#advice(witness)}`);
  }

  /** Call this for each request of another node. */
  check(request: RaftRequest): void {
    const witnessId = this.#hasNoticed ? null : this.#witnessOf(request);
    if (witnessId === null) return;
    this.#hasNoticed = true;
    this.#react(`node ${witnessId}`).catch((error: unknown) => this.#node.fail(PROBLEM, error));
  }

  /** The sender, if its request proves that it belongs to another quorum with the same cluster ID. */
  #witnessOf(request: RaftRequest): number | null {
    if (request.clusterId !== this.#node.clusterId) return null;
    if (request.type === 'fetch') return request.lastFetchedEpoch === FOREIGN_EPOCH ? request.replica.id : null;
    if (request.type !== 'vote' && request.type !== 'beginQuorumEpoch') return null;
    const { id, directoryId } = request.voter;
    const { replica } = this.#node;
    const isForLostDisk = id === replica.id && directoryId !== replica.directoryId && directoryId !== ZERO_UUID;
    // A controller that has joined with a new disk gets such requests too, until the old voter is removed.
    if (!isForLostDisk || !this.#isAlone(this.#node.voters()) || !this.#isAlone(this.#firstVoters())) return null;
    return request.type === 'vote' ? request.candidate.id : request.leaderId;
  }

  async #react(witness: string): Promise<void> {
    if (this.#isAlone(this.#node.voters()) && (await this.#isNew())) {
      await this.#store.writeSecondQuorum(witness);
      return this.#node.fail(PROBLEM, this.#advice(witness));
    }
    this.#platform.logger.error(
      `${witness} has the ID of this cluster, but another metadata log. If this controller has lost its volume, stop it and restore the ` +
        `volume. Otherwise ${witness} belongs to another cluster: correct its settings, or empty its volume`,
    );
  }

  #isAlone(voters: VoterSet): boolean {
    return voters.length === 1 && sameReplica(voters[0]!, this.#node.replica);
  }

  /** Empty if the directory was formatted without voters, or if that is no longer known. */
  #firstVoters(): VoterSet {
    return this.#store.snapshotFile(bootstrapSnapshotId) === null ? [] : (this.#store.readSnapshot(bootstrapSnapshotId).voters ?? []);
  }

  async #isNew(): Promise<boolean> {
    const { timers, clock } = this.#platform;
    if (this.#log.logStartOffset > 0) return false;
    const { done, value: first } = await readBatches(timers, { log: this.#log }).next();
    return done === true || clock.now() - batchMaxTimestamp(first.buffer, first.position) < MAX_AGE_MS;
  }

  #advice(witness: string): string {
    return (
      `${witness} has the older metadata log of cluster ${this.#node.clusterId}. Restore the volume of this node. If other controllers run, ` +
      'you can instead empty the volume and name them in controller.quorum.bootstrap.servers. To begin a new cluster without the old ' +
      `data, empty the volumes of the other nodes and delete ${this.#store.secondQuorumPath}`
    );
  }
}
