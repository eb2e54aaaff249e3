/**
 * The controller has one method per request, which only returns a decision. State changes in `replay`, `advance`, `commit` and
 * `resign`. The controller keeps each working image until it is committed, and returns to the committed one when it resigns.
 */
import { MetadataDelta, MetadataImage, type MetadataRecord } from '@millrace/metadata';
import type { AllocateProducerIdsRequest, AllocateProducerIdsResponse } from '@millrace/protocol/messages/allocate-producer-ids';
import type { AlterClientQuotasRequest, AlterClientQuotasResponse } from '@millrace/protocol/messages/alter-client-quotas';
import type { AlterConfigsRequest, AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import type { CreateDelegationTokenRequest, CreateDelegationTokenResponse } from '@millrace/protocol/messages/create-delegation-token';
import type { ExpireDelegationTokenRequest, ExpireDelegationTokenResponse } from '@millrace/protocol/messages/expire-delegation-token';
import type { RenewDelegationTokenRequest, RenewDelegationTokenResponse } from '@millrace/protocol/messages/renew-delegation-token';
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import type { AlterPartitionRequest, AlterPartitionResponse } from '@millrace/protocol/messages/alter-partition';
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '@millrace/protocol/messages/broker-heartbeat';
import type { BrokerRegistrationRequest, BrokerRegistrationResponse } from '@millrace/protocol/messages/broker-registration';
import type { ControllerRegistrationRequest, ControllerRegistrationResponse } from '@millrace/protocol/messages/controller-registration';
import type { CreateAclsRequest, CreateAclsResponse } from '@millrace/protocol/messages/create-acls';
import type { CreatePartitionsRequest, CreatePartitionsResponse } from '@millrace/protocol/messages/create-partitions';
import type { CreateTopicsRequest, CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import type { DeleteAclsRequest, DeleteAclsResponse } from '@millrace/protocol/messages/delete-acls';
import type { DeleteTopicsRequest, DeleteTopicsResponse } from '@millrace/protocol/messages/delete-topics';
import type { ElectLeadersRequest, ElectLeadersResponse } from '@millrace/protocol/messages/elect-leaders';
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '@millrace/protocol/messages/incremental-alter-configs';
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/list-partition-reassignments';
import type { UnregisterBrokerRequest, UnregisterBrokerResponse } from '@millrace/protocol/messages/unregister-broker';
import type { UnregisterControllerRequest, UnregisterControllerResponse } from '@millrace/protocol/messages/unregister-controller';
import type { UpdateFeaturesRequest, UpdateFeaturesResponse } from '@millrace/protocol/messages/update-features';
import { activate } from './activate.js';
import { allocateProducerIds } from './allocate-producer-ids.js';
import { alterClientQuotas } from './alter-client-quotas.js';
import { alterConfigs } from './alter-configs.js';
import { alterUserScramCredentials } from './alter-user-scram-credentials.js';
import { alterPartition } from './alter-partition.js';
import { alterPartitionReassignments } from './alter-partition-reassignments.js';
import { assignReplicasToDirs } from './assign-replicas-to-dirs.js';
import { brokerHeartbeat } from './broker-heartbeat.js';
import { BrokerSessions } from './broker-sessions.js';
import { defaultOptions, type ControllerOptions } from './controller-options.js';
import type { ControllerState } from './controller-state.js';
import { createAcls } from './create-acls.js';
import { createPartitions } from './create-partitions.js';
import { createTopics } from './create-topics.js';
import {
  type ControllerEvent,
  type Decision,
  type DecisionContext,
  type FormerLeader,
  type PeriodicElection,
  refusal,
} from './decision.js';
import { BROKER_REGISTRATION_MS } from './default-replicas.js';
import {
  createDelegationToken,
  expireDelegationToken,
  removeExpiredTokens,
  renewDelegationToken,
  type TokenContext,
} from './delegation-tokens.js';
import { deleteAcls } from './delete-acls.js';
import { deleteTopics } from './delete-topics.js';
import { balanceLeaders, electLeaders, electUncleanLeaders, recoverPartitions } from './elect-leaders.js';
import { fenceStaleBroker, sessionDeadline } from './fence-stale-broker.js';
import { incrementalAlterConfigs } from './incremental-alter-configs.js';
import { listPartitionReassignments } from './list-partition-reassignments.js';
import { registerBroker } from './register-broker.js';
import { registerController } from './register-controller.js';
import { unregisterBroker } from './unregister-broker.js';
import { unregisterController } from './unregister-controller.js';
import { updateFeatures } from './update-features.js';

/** The state after a batch. */
interface Point {
  readonly image: MetadataImage;
  /** The image before an open metadata transaction. Aborting the transaction restores it. */
  readonly beforeTransaction: MetadataImage | null;
}

export class Controller implements ControllerState {
  readonly options: Required<ControllerOptions>;
  readonly sessions: BrokerSessions;
  /** When the next periodic elections are due. Volatile, as the sessions are. */
  readonly #nextElectionsMs: Record<PeriodicElection, number> = { preferred: Infinity, unclean: Infinity };
  /** When expired delegation tokens are removed next. */
  #nextTokenRemovalMs = Infinity;
  /** Set by a report of log ends. */
  #nextRecoveryMs = Infinity;
  #committed: Point = { image: MetadataImage.empty, beforeTransaction: null };
  #working: Point = this.#committed;
  /** The state after each replayed batch that is not committed, oldest first. */
  #uncommitted: Point[] = [];

  constructor(options: ControllerOptions) {
    // Some options are getters, whose values change while the node leads.
    this.options = Object.defineProperties({ ...defaultOptions, ...options }, Object.getOwnPropertyDescriptors(options));
    this.sessions = new BrokerSessions(options.sessionTimeoutMs);
  }

  /** The image with everything that was replayed, committed or not. Decisions are made from it. */
  get image(): MetadataImage {
    return this.#working.image;
  }

  /** The image as of the high watermark. */
  get committed(): MetadataImage {
    return this.#committed.image;
  }

  get inTransaction(): boolean {
    return this.#working.beforeTransaction !== null;
  }

  /**
   * Replaces the state by a committed image.
   * @param inTransaction whether a metadata transaction is open behind the image
   */
  load(image: MetadataImage, inTransaction: boolean = false): void {
    this.#committed = { image, beforeTransaction: inTransaction ? image : null };
    this.#working = this.#committed;
    this.#uncommitted = [];
  }

  /**
   * Applies the records of one batch, whether decided here or read from the log.
   * @throws MetadataError if they do not fit the image
   */
  replay(records: readonly MetadataRecord[], baseOffset: number, epoch: number): void {
    const { image } = this.#working;
    let { beforeTransaction } = this.#working;
    let delta = new MetadataDelta(image);
    for (let index = 0; index < records.length; index++) {
      const record = records[index];
      if (record === undefined) continue;
      if (record.type === 'BeginTransactionRecord') {
        beforeTransaction = delta.apply();
        delta = new MetadataDelta(beforeTransaction);
      } else if (record.type === 'AbortTransactionRecord') {
        delta = new MetadataDelta(beforeTransaction ?? image);
        beforeTransaction = null;
      } else if (record.type === 'EndTransactionRecord') {
        beforeTransaction = null;
      }
      delta.replay(record, baseOffset + index, epoch);
    }
    this.#working = { image: delta.apply(), beforeTransaction };
    this.#uncommitted.push(this.#working);
  }

  /** Reverts the last replayed batch after its append failed. */
  revertLastBatch(): void {
    this.#uncommitted.pop();
    this.#working = this.#uncommitted.at(-1) ?? this.#committed;
  }

  /** Everything below the high watermark is committed. */
  commit(highWatermark: number): void {
    let count = 0;
    while ((this.#uncommitted[count]?.image.offset ?? Infinity) < highWatermark) count++;
    const last = this.#uncommitted[count - 1];
    if (last === undefined) return;
    this.#committed = last;
    this.#uncommitted.splice(0, count);
  }

  /** Drops everything that is not committed. Call this when the node stops being the leader. */
  resign(): void {
    this.#working = this.#committed;
    this.#uncommitted = [];
    this.sessions.clear();
    this.#nextElectionsMs.preferred = this.#nextElectionsMs.unclean = this.#nextTokenRemovalMs = Infinity;
    this.#nextRecoveryMs = Infinity;
  }

  /** Applies the events of a decision, after its records were replayed. */
  advance(event: ControllerEvent, now: number): void {
    switch (event.type) {
      case 'brokerContact':
        this.sessions.contact(event.brokerId, now, event.metadataOffset);
        return;
      case 'logEndsReported':
        this.sessions.noteLogEnds(event.brokerId, event.reports);
        this.#nextRecoveryMs = now;
        return;
      case 'recoveriesHeld':
        this.#nextRecoveryMs = Infinity;
        return;
      case 'shutdownBegan':
        this.sessions.beginShutdown(event.brokerId, event.offset);
        return;
      case 'sessionEnded':
        this.sessions.end(event.brokerId);
        return;
      case 'processEnded':
        if (this.image.brokers.get(event.brokerId)?.epoch === event.brokerEpoch) this.sessions.expire(event.brokerId);
        return;
      case 'processRemoved':
        this.sessions.removedProcesses.add(event.brokerId);
        return;
      case 'controllerJoined':
        this.sessions.brokerDeadlines.set(event.controllerId, now + BROKER_REGISTRATION_MS);
        return;
      case 'kraftVersionChosen':
        // The driver passes it to the quorum.
        return;
      case 'electionsHeld':
        this.#nextElectionsMs[event.election] = event.isComplete ? now + this.#electionIntervalMs(event.election) : now;
        return;
      case 'tokensRemoved':
        this.#nextTokenRemovalMs = event.isComplete ? now + this.options.delegationTokens.checkIntervalMs : now;
        return;
      case 'activated':
        this.sessions.clear();
        this.#nextTokenRemovalMs = this.options.delegationTokens.secretKey === null ? Infinity : now;
        for (const election of ['preferred', 'unclean'] as const) {
          this.#nextElectionsMs[election] = now + this.#electionIntervalMs(election);
        }
        for (const { id, fenced } of this.image.brokers.values()) {
          if (fenced) continue;
          // Another process with this node's ID must have ended, so there is no session to wait for.
          if (id === this.options.nodeId) this.sessions.expect(id, now);
          else this.sessions.contact(id, id === event.formerLeader?.nodeId ? this.#lastContact(event.formerLeader, now) : now, -1);
        }
        // The predecessor may have fenced a crashed broker just before.
        this.sessions.doubtAll();
        return;
    }
  }

  /** When to call `runDueTask` next; Infinity for never. */
  nextDeadline(): number {
    return Math.min(
      sessionDeadline(this),
      this.#nextElectionsMs.preferred,
      this.#nextElectionsMs.unclean,
      this.#nextTokenRemovalMs,
      this.#nextRecoveryMs,
    );
  }

  /** Does what the controller does without a request: fences a broker, removes expired tokens, or holds elections. The response names the fenced broker, or is null. */
  runDueTask(context: DecisionContext): Decision<number | null> {
    const fencing = fenceStaleBroker(this, context);
    if (fencing.response !== null) return fencing;
    if (this.#nextRecoveryMs <= context.now) return recoverPartitions(this, context.now);
    if (this.#nextTokenRemovalMs <= context.now) {
      const { records, response: mayNeedMore } = removeExpiredTokens(this, context.wallClockMs);
      return { records, events: [{ type: 'tokensRemoved', isComplete: !mayNeedMore }], response: null };
    }
    const election = (['unclean', 'preferred'] as const).find((one) => this.#nextElectionsMs[one] <= context.now);
    return election === undefined ? refusal(null) : this.#holdElections(election);
  }

  /** The periodic preferred elections of `runDueTask`, whether they are due or not. */
  electPreferredLeaders(): Decision<null> {
    return this.#holdElections('preferred');
  }

  #holdElections(election: PeriodicElection): Decision<null> {
    const { records, response: mayNeedMore } = election === 'preferred' ? balanceLeaders(this) : electUncleanLeaders(this);
    return { records, events: [{ type: 'electionsHeld', election, isComplete: !mayNeedMore }], response: null };
  }

  /** The election has taken a part of the session already. If the node lives, its broker needs the other half to find this controller. */
  #lastContact({ lastContactMs }: FormerLeader, now: number): number {
    return Math.max(lastContactMs, now - this.options.sessionTimeoutMs / 2);
  }

  #electionIntervalMs(election: PeriodicElection): number {
    return election === 'preferred' ? this.options.leaderBalanceIntervalMs : this.options.uncleanElectionIntervalMs;
  }

  /**
   * The first decision as the leader.
   * @param bootstrap the records of the bootstrap snapshot, for an empty log
   * @param formerLeader null if this node has not followed another one since it led
   */
  activate(bootstrap: readonly MetadataRecord[], formerLeader: FormerLeader | null = null): Decision<null> {
    return activate(this, bootstrap, this.inTransaction, formerLeader);
  }

  registerBroker(request: BrokerRegistrationRequest, context: DecisionContext): Decision<BrokerRegistrationResponse> {
    return registerBroker(this, request, context);
  }

  unregisterBroker(request: UnregisterBrokerRequest): Decision<UnregisterBrokerResponse> {
    return unregisterBroker(this, request);
  }

  registerController(request: ControllerRegistrationRequest): Decision<ControllerRegistrationResponse> {
    return registerController(this, request);
  }

  unregisterController(request: UnregisterControllerRequest): Decision<UnregisterControllerResponse> {
    return unregisterController(this, request);
  }

  brokerHeartbeat(request: BrokerHeartbeatRequest, context: DecisionContext): Decision<BrokerHeartbeatResponse> {
    return brokerHeartbeat(this, request, context);
  }

  alterPartition(request: AlterPartitionRequest): Decision<AlterPartitionResponse> {
    return alterPartition(this, request);
  }

  alterPartitionReassignments(request: AlterPartitionReassignmentsRequest): Decision<AlterPartitionReassignmentsResponse> {
    return alterPartitionReassignments(this, request);
  }

  listPartitionReassignments(request: ListPartitionReassignmentsRequest): Decision<ListPartitionReassignmentsResponse> {
    return listPartitionReassignments(this, request);
  }

  electLeaders(request: ElectLeadersRequest): Decision<ElectLeadersResponse> {
    return electLeaders(this, request);
  }

  assignReplicasToDirs(request: AssignReplicasToDirsRequest): Decision<AssignReplicasToDirsResponse> {
    return assignReplicasToDirs(this, request);
  }

  createTopics(request: CreateTopicsRequest, context: DecisionContext): Decision<CreateTopicsResponse> {
    return createTopics(this, request, context);
  }

  deleteTopics(request: DeleteTopicsRequest, context?: Pick<DecisionContext, 'takeMutations'>): Decision<DeleteTopicsResponse> {
    return deleteTopics(this, request, context);
  }

  createPartitions(request: CreatePartitionsRequest, context: DecisionContext): Decision<CreatePartitionsResponse> {
    return createPartitions(this, request, context);
  }

  incrementalAlterConfigs(request: IncrementalAlterConfigsRequest): Decision<IncrementalAlterConfigsResponse> {
    return incrementalAlterConfigs(this, request);
  }

  alterConfigs(request: AlterConfigsRequest): Decision<AlterConfigsResponse> {
    return alterConfigs(this, request);
  }

  alterClientQuotas(request: AlterClientQuotasRequest): Decision<AlterClientQuotasResponse> {
    return alterClientQuotas(this, request);
  }

  createAcls(request: CreateAclsRequest, context: DecisionContext): Decision<CreateAclsResponse> {
    return createAcls(this, request, context);
  }

  deleteAcls(request: DeleteAclsRequest): Decision<DeleteAclsResponse> {
    return deleteAcls(this, request);
  }

  alterUserScramCredentials(request: AlterUserScramCredentialsRequest): Decision<AlterUserScramCredentialsResponse> {
    return alterUserScramCredentials(this, request);
  }

  createDelegationToken(request: CreateDelegationTokenRequest, context: TokenContext): Decision<CreateDelegationTokenResponse> {
    return createDelegationToken(this, request, context);
  }

  renewDelegationToken(request: RenewDelegationTokenRequest, context: TokenContext): Decision<RenewDelegationTokenResponse> {
    return renewDelegationToken(this, request, context);
  }

  expireDelegationToken(request: ExpireDelegationTokenRequest, context: TokenContext): Decision<ExpireDelegationTokenResponse> {
    return expireDelegationToken(this, request, context);
  }

  /** @param version the version of the request, which decides how `allowDowngrade` is read */
  updateFeatures(request: UpdateFeaturesRequest, version: number): Decision<UpdateFeaturesResponse> {
    return updateFeatures(this, request, version);
  }

  allocateProducerIds(request: AllocateProducerIdsRequest): Decision<AllocateProducerIdsResponse> {
    return allocateProducerIds(this, request);
  }
}
