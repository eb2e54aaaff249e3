/** The membership of a distributed worker in the group of its cluster. */
import { clientSettings, type ClientOptions, type MemberAssignment } from '@millrace/network-client';
import { RejoiningMember } from '@millrace/network-client';
import { Measurement, type Platform, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import type { Decoded } from '@millrace/protocol';
import type { JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import { ConfigError } from '../errors.js';
import type { ConfigState } from '../herder/config-state.js';
import type { Membership, MembershipListener } from '../herder/membership.js';
import type { Runnable } from '../herder/status-state.js';
import { Beans, timeOf } from '../metrics/beans.js';
import { Assignor, keyOf, type Member } from './assignor.js';
import {
  decodeAssignment,
  decodeState,
  encodeAssignment,
  encodeState,
  PROTOCOL_TYPE,
  protocolVersions,
  type Assignment,
  type ProtocolName,
} from './connect-protocol.js';

export interface ConnectGroupOptions {
  readonly client: ClientOptions & { readonly platform: Platform };
  readonly groupId: string;
  /** Where the other workers reach this one. */
  url(): string;
  /** Says why this worker cannot be in a group with these others. Null if it can. */
  problemWith(otherUrls: readonly string[]): string | null;
  readonly protocols: readonly ProtocolName[];
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceTimeoutMs: number;
  /** `scheduled.rebalance.max.delay.ms` */
  readonly maxDelayMs: number;
  /** `task.shutdown.graceful.timeout.ms` */
  readonly stopTimeoutMs: number;
  /** The worker, as `host:port`, that runs a task according to the statuses; null if none does. */
  runnerOf(task: Runnable): string | null;
  /** Called when this worker has become the leader, or still is. */
  onLead(isNew: boolean): void;
  /** The configs as far as this worker has read them. */
  state(): ConfigState;
  readConfigs(): Promise<void>;
}

const RETRY_AFTER_MS = 500;
/** After this many session timeouts, a worker that is cut off has noticed it and stopped its tasks. */
const SESSIONS_UNTIL_STOPPED = 3;

export class ConnectGroup implements Membership {
  readonly joined: Promise<void>;
  readonly #options: ConnectGroupOptions;
  #onJoined: () => void = () => {};
  #onRefused: (error: Error) => void = () => {};
  /** The other workers at the last assignment that this one computed. */
  #followerUrls: readonly string[] = [];
  readonly #member: RejoiningMember;
  readonly #assignor: Assignor;
  readonly #owned = new Map<string, Runnable>();
  readonly #beans: Beans;
  readonly #rebalanceMs: Measurement;
  #rebalancedAtMs = Number.NaN;
  #listener: MembershipListener | null = null;
  /** Connectors or tasks have changed since the last assignment was computed. */
  #isChanged = false;
  #leader: { readonly memberId: string; readonly url: string } | null = null;
  #protocol = '';
  /** Joins again for connectors and tasks that wait for their worker. */
  #delayed: Timer | null = null;
  #watching: Timer | null = null;
  /** Resolves when the tasks have stopped that `#watch` gave up. Null once the leader knows of that. */
  #givenUp: Promise<void> | null = null;

  constructor(options: ConnectGroupOptions) {
    const { client, groupId, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs, maxDelayMs } = options;
    this.#options = options;
    this.joined = new Promise((resolve, reject) => {
      this.#onJoined = resolve;
      this.#onRefused = reject;
    });
    this.#assignor = new Assignor(maxDelayMs, options.stopTimeoutMs);
    this.#member = new RejoiningMember(clientSettings(client, 'millrace-connect'), {
      groupId,
      protocolType: PROTOCOL_TYPE,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      rebalanceTimeoutMs,
      retryAfterMs: RETRY_AFTER_MS,
      keepAlive: true,
      attempt: () => this.#join(),
    });
    const { metrics, clock } = client.platform;
    this.#rebalanceMs = new Measurement(clock);
    this.#beans = new Beans(metrics);
    this.#beans.add('connect-worker-rebalance-metrics', {
      'connect-protocol': () => this.#protocol,
      'leader-name': () => this.leaderUrl ?? '',
      epoch: () => this.generation,
      rebalancing: () => Number(this.#member.isAttempting),
      'completed-rebalances-total': () => this.#rebalanceMs.count,
      'time-since-last-rebalance-ms': () => clock.monotonic() - this.#rebalancedAtMs,
      ...timeOf('rebalance', this.#rebalanceMs),
    });
  }

  get generation(): number {
    return this.#member.generation;
  }

  get isLeader(): boolean {
    return this.#leader !== null && this.#leader.memberId === this.#member.memberId;
  }

  get leaderUrl(): string | null {
    return this.#leader?.url ?? null;
  }

  owns(runnable: Runnable): boolean {
    return this.#owned.has(keyOf(runnable));
  }

  confirm(): Promise<boolean> {
    return this.#member.confirm();
  }

  start(listener: MembershipListener): void {
    this.#listener = listener;
    this.#member.start();
    this.#watch();
  }

  onConfigChange(): void {
    this.#isChanged = true;
    if (this.isLeader) this.#member.requestJoin('connectors or tasks have changed');
  }

  async stop(): Promise<void> {
    this.#beans.close();
    this.#delayed?.cancel();
    this.#watching?.cancel();
    await this.#member.close('the worker stops');
  }

  /** Stops the tasks at the end of the session. A request to a coordinator that is cut off can take much longer to fail. */
  #watch(): void {
    const { client, heartbeatIntervalMs } = this.#options;
    if (this.#owned.size > 0 && this.#member.isSessionOver) {
      client.platform.logger.warn('stopping all connectors and tasks: no response from the coordinator for a whole session');
      this.#owned.clear();
      this.#givenUp = this.#listener!.onRevoked();
      this.#member.requestJoin('gave up connectors and tasks');
    }
    if (this.#owned.size > 0) void this.#member.beatDuringJoin();
    const leftMs = this.#member.isSessionOver ? Infinity : this.#member.sessionLeftMs + 1;
    this.#watching = client.platform.timers.schedule(Math.min(heartbeatIntervalMs, leftMs), () => this.#watch(), { keepAlive: false });
  }

  /** True if the worker is in the group. Never throws. */
  async #join(): Promise<boolean> {
    const { protocols, client, groupId } = this.#options;
    this.#delayed?.cancel();
    const startMs = client.platform.clock.monotonic();
    try {
      await this.#loseIfGone();
      const state = { url: this.#options.url(), configOffset: offsetOf(this.#options.state()), owned: [...this.#owned.values()] };
      const offered = protocols.map((name) => ({ name, metadata: encodeState(protocolVersions[name], state) }));
      const joined = await this.#member.join(offered, (response) => this.#assign(response));
      if (joined === undefined) return false;
      await this.#apply(decodeAssignment(joined.assignment));
      // An assignment begins with the version of its protocol, as an int16.
      this.#protocol = protocols.find((name) => protocolVersions[name] === joined.assignment[1]) ?? '';
      this.#rebalancedAtMs = client.platform.clock.monotonic();
      this.#rebalanceMs.record(this.#rebalancedAtMs - startMs);
      return true;
    } catch (error) {
      if (!this.#member.isStopped)
        logFailure(client.platform.logger, 'warn', 'cannot join the group, trying again', error, { group: groupId });
      return false;
    }
  }

  /** The group has gone on without this worker, so others may run what it had. */
  async #loseIfGone(): Promise<void> {
    await this.#givenUp;
    this.#givenUp = null;
    const isLost = this.#member.takeLost() || this.#member.isSessionOver;
    if (!isLost || this.#owned.size === 0) return;
    this.#owned.clear();
    await this.#listener?.onRevoked();
  }

  async #assign(joined: Decoded<JoinGroupResponse>): Promise<MemberAssignment[]> {
    const { clock } = this.#options.client.platform;
    const version = protocolVersions[joined.protocolName as ProtocolName];
    const members = joined.members.map(({ memberId, metadata }): Member => ({ memberId, ...decodeState(metadata) }));
    this.#followerUrls = members.filter(({ memberId }) => memberId !== joined.leader).map(({ url }) => url);
    const newest = Math.max(...members.map(({ configOffset }) => configOffset));
    if (offsetOf(this.#options.state()) < newest) await this.#options.readConfigs();
    this.#isChanged = false;
    const state = this.#options.state();
    const configured = state.connectors.flatMap(({ name, tasks, targetState }): Runnable[] => [
      { connector: name, task: null },
      ...(targetState === 'STOPPED' ? [] : (tasks?.configs ?? []).map((_, task) => ({ connector: name, task }))),
    ]);
    const former = this.#leader;
    if (former !== null && !members.some(({ url }) => url === former.url))
      this.#assignor.succeed(former, configured, clock.monotonic(), SESSIONS_UNTIL_STOPPED * this.#options.sessionTimeoutMs);
    const workerIds = new Set(members.map(({ url }) => url.replaceAll(/^\w+:|[/[\]]/g, '')));
    const { shares, delayMs } = this.#assignor.assign(configured, members, clock.monotonic(), (runnable) => {
      const runner = runnable.task === null ? null : this.#options.runnerOf(runnable);
      return runner !== null && !workerIds.has(runner);
    });
    const common = { isMismatch: false, leader: joined.leader, leaderUrl: this.#options.url(), configOffset: offsetOf(state) };
    return members.map(({ memberId }) => {
      const { assigned, revoked } = shares.get(memberId)!;
      return { memberId, assignment: encodeAssignment(version, { ...common, assigned, revoked, delayMs: Math.ceil(delayMs) }) };
    });
  }

  async #apply({ isMismatch, leader, leaderUrl, configOffset, assigned, revoked, delayMs }: Assignment): Promise<void> {
    const problem = this.#options.problemWith(leader === this.#member.memberId ? this.#followerUrls : [leaderUrl]);
    if (problem !== null && this.#leader === null) return this.#onRefused(new ConfigError(problem));
    // A newcomer must not end a worker that runs connectors.
    if (problem !== null) this.#options.client.platform.logger.error(problem);
    const isNew = this.#leader?.memberId !== leader;
    this.#leader = { memberId: leader, url: leaderUrl };
    if (this.isLeader) this.#options.onLead(isNew);
    this.#onJoined();
    if (isMismatch) {
      await this.#options.readConfigs();
      return this.#member.requestJoin('the leader had not read all configs');
    }
    for (const runnable of revoked) this.#owned.delete(keyOf(runnable));
    for (const runnable of assigned) this.#owned.set(keyOf(runnable), runnable);
    if (offsetOf(this.#options.state()) < configOffset) await this.#options.readConfigs();
    if (revoked.length > 0) {
      // The others get them only after this worker has stopped them and joined again.
      await this.#listener?.onRevoked();
      this.#member.requestJoin('gave up connectors and tasks');
    }
    this.#listener?.onAssigned();
    // A request to join during the join is lost.
    if (this.#givenUp !== null) this.#member.requestJoin('gave up connectors and tasks');
    if (this.isLeader && this.#isChanged) this.#member.requestJoin('connectors or tasks have changed');
    if (delayMs > 0)
      this.#delayed = this.#options.client.platform.timers.schedule(
        delayMs,
        () => this.#member.requestJoin('the wait for a lost worker is over'),
        {
          keepAlive: false,
        },
      );
  }
}

/** As Apache's workers count: the offset after the last record, and -1 for an empty log. */
function offsetOf({ nextOffset }: ConfigState): number {
  return nextOffset === 0 ? -1 : nextOffset;
}
