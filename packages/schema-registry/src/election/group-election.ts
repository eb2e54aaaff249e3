/**
 * Elects the leader through the classic group protocol: the member that leads the group chooses, and all members receive its
 * choice. A leader stays leader during a rebalance. It stops when the group names another, or when the coordinator has not
 * responded for a whole session. Two registries that both believe to lead do no harm: see the claims in the log.
 */
import { clientSettings, type ClientOptions, type MemberAssignment } from '@millrace/network-client';
import { RejoiningMember } from '@millrace/network-client';
import type { Logger, Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import type { Decoded } from '@millrace/protocol';
import type { JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import type { Election, ElectionListener } from './election.js';
import {
  chooseLeader,
  decodeAssignment,
  decodeIdentity,
  encodeAssignment,
  encodeIdentity,
  PROTOCOL_NAME,
  PROTOCOL_TYPE,
  urlOf,
  type Assignment,
  type Identity,
  type Member,
} from './sr-protocol.js';

export interface GroupElectionOptions {
  readonly client: ClientOptions & { readonly platform: Platform };
  /** `schema.registry.group.id` */
  readonly groupId: string;
  readonly identity: Omit<Identity, 'isLeader'>;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly retryAfterMs: number;
  /** `leader.election.sticky` */
  readonly isSticky: boolean;
  /** Called with the public keys of the members after each election. */
  readonly onPublicKeys?: (publicKeys: readonly string[]) => void;
}

export class GroupElection implements Election {
  readonly #options: GroupElectionOptions;
  readonly #member: RejoiningMember;
  readonly #logger: Logger;
  #listener: ElectionListener | null = null;
  #isLeader = false;

  constructor(options: GroupElectionOptions) {
    const { client, groupId, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs } = options;
    this.#options = options;
    this.#logger = client.platform.logger;
    this.#member = new RejoiningMember(clientSettings(client, 'millrace-schema-registry'), {
      groupId,
      protocolType: PROTOCOL_TYPE,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      rebalanceTimeoutMs,
      retryAfterMs: options.retryAfterMs,
      keepAlive: false,
      attempt: () => this.#join(),
    });
  }

  start(listener: ElectionListener): void {
    this.#listener = listener;
    this.#member.start();
  }

  /** Leaves the group, so that another registry leads at once. */
  async stop(): Promise<void> {
    await this.#member.close('the registry stops');
  }

  /** True if the member is in the group. Never throws. */
  async #join(): Promise<boolean> {
    const { groupId, identity } = this.#options;
    this.#stopLeadingIfAlone(); // joining may take long
    try {
      const metadata = encodeIdentity({ ...identity, isLeader: this.#isLeader });
      const joined = await this.#member.join([{ name: PROTOCOL_NAME, metadata }], (response) => this.#choose(response));
      if (joined !== undefined) this.#apply(decodeAssignment(joined.assignment));
      else this.#stopLeadingIfAlone();
      return joined !== undefined;
    } catch (error) {
      if (!this.#member.isStopped) logFailure(this.#logger, 'warn', 'the election failed, trying again', error, { group: groupId });
      this.#stopLeadingIfAlone();
      return false;
    }
  }

  /** After a session without a response the group may have elected another leader. */
  #stopLeadingIfAlone(): void {
    if (this.#member.isSessionOver) this.#apply({ hasDuplicates: false, leader: null });
  }

  #choose(joined: Decoded<JoinGroupResponse>): MemberAssignment[] {
    const members = joined.members.flatMap(({ memberId, metadata }): Member[] => {
      try {
        return [{ memberId, identity: decodeIdentity(metadata) }];
      } catch (error) {
        this.#logger.warn('a member of the group cannot lead, because its metadata is not readable', {
          member: memberId,
          error: (error as Error).message,
        });
        return [];
      }
    });
    const assignment = encodeAssignment(chooseLeader(members, this.#options.isSticky));
    return joined.members.map(({ memberId }) => ({ memberId, assignment }));
  }

  #apply({ hasDuplicates, leader, publicKeys = [] }: Assignment): void {
    if (this.#member.isStopped) return;
    this.#options.onPublicKeys?.(publicKeys);
    if (hasDuplicates)
      this.#logger.error('two registries have the same address: set host.name and port so that the others can reach each of them', {
        url: urlOf({ ...this.#options.identity, isLeader: false }),
      });
    const wasLeader = this.#isLeader;
    this.#isLeader = leader !== null && leader.memberId === this.#member.memberId;
    if (this.#isLeader && !wasLeader) this.#listener?.onElected();
    if (!this.#isLeader) this.#listener?.onFollowing(leader?.identity ?? null);
  }
}
