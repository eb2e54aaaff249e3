/** Tells the operator why nodes of the metadata quorum do not find each other, or cannot vote. Each node is reported once. */
import type { Logger } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { type RaftResponse, type ReplicaKey, sameReplica, type VoterSet } from '@millrace/raft';
import { addressText } from '@millrace/text/address';
import type { QuorumEndpoint } from './raft-wire.js';

export class QuorumWarnings {
  readonly #logger: Logger;
  readonly #clusterId: string;
  /** This node. */
  readonly #replica: ReplicaKey;
  readonly #foreign = new Set<number>();
  /** By address, because a bootstrap server has another ID until its own is known. */
  readonly #denying = new Set<string>();
  readonly #duplicates = new Set<number>();

  constructor(logger: Logger, clusterId: string, replica: ReplicaKey) {
    this.#logger = logger;
    this.#clusterId = clusterId;
    this.#replica = replica;
  }

  /** Duplicates are reported again after this. */
  votersChanged(): void {
    this.#duplicates.clear();
  }

  /** Call this for each response. */
  checkCluster({ errorCode }: RaftResponse, nodeId: number, endpoint: QuorumEndpoint | null): void {
    if (errorCode !== ErrorCode.INCONSISTENT_CLUSTER_ID || this.#foreign.has(nodeId)) return;
    this.#foreign.add(nodeId);
    this.#logger.error(
      `the controller at ${endpoint && addressText(endpoint)} belongs to another cluster. This node has cluster.id=${this.#clusterId}: ` +
        `check controller.quorum.voters and controller.quorum.bootstrap.servers, or format the directories of this node with the other cluster ID`,
    );
  }

  /** Call this for each response. The node retries for ever, and only the log of the other node would show why it does not start. */
  checkAccess({ errorCode }: RaftResponse, endpoint: QuorumEndpoint | null): void {
    if (errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return;
    const address = `${endpoint && addressText(endpoint)}`;
    if (this.#denying.has(address)) return;
    this.#denying.add(address);
    this.#logger.error(
      `the ACLs of the controller at ${address} deny the requests of this node. ` +
        `Its log names the user in a line with 'is Denied': add that user to super.users of all nodes`,
    );
  }

  /** Reports a replica with the ID of a voter and another directory: it only observes the quorum, and nothing else shows that. */
  checkReplica(replica: ReplicaKey, voters: VoterSet): void {
    const voter = voters.find(({ id }) => id === replica.id);
    if (voter === undefined || sameReplica(voter, replica)) return;
    this.#warnOfDuplicate(replica, `the voter with directory.id=${voter.directoryId}`);
  }

  /** This node cannot follow a leader with its own ID, so it does not get the directory IDs of the voters. */
  leaderHasOwnId(): void {
    this.#warnOfDuplicate(this.#replica, 'the leader of the metadata quorum, which logs its directory.id');
  }

  #warnOfDuplicate({ id, directoryId }: ReplicaKey, voter: string): void {
    if (this.#duplicates.has(id)) return;
    this.#duplicates.add(id);
    this.#logger.warn(
      `two controllers have node.id=${id}: ${voter}, and a node with directory.id=${directoryId}, which cannot vote. ` +
        `Give that node another node.id. If it replaces the voter, remove the voter with 'millrace metadata-quorum remove-controller'`,
    );
  }
}
