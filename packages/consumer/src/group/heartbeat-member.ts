/**
 * A member of a group whose coordinator assigns: a consumer group of KIP-848, a share group (KIP-932) or a streams group (KIP-1071). The
 * member joins with epoch 0. The responses to its heartbeats have its epoch, and its assignment whenever that changes.
 */
import { forgetIfMoved, MemberRequests, type NetworkClient } from '@millrace/network-client';
import { leaveGroup } from '@millrace/network-client';
import { NetworkError, type Timer } from '@millrace/platform';
import { Backoff } from '@millrace/platform/waiting';
import type { Logger } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';

const JOINING = 0;
const LEAVING = -1;
/** A static member that leaves keeps its partitions until its session ends. */
const LEAVING_FOR_NOW = -2;
/** The broker decides the session, and no response has it. This is Kafka's default, and the lowest value that a group may set by default. */
const ASSUMED_SESSION_MS = 45_000;

export interface TopicIdPartitions {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

export interface PartitionAssignment {
  readonly topicPartitions: readonly TopicIdPartitions[];
}

/** The fields that the heartbeat responses of all kinds of groups share. */
export interface HeartbeatResponse<Assignment> {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly assignment: Assignment | null;
}

export interface HeartbeatMemberOptions<Assignment> {
  readonly groupId: string;
  readonly groupInstanceId: string | null;
  readonly maxPollIntervalMs: number;
  readonly missedPollWarning?: string | undefined;
  /** Sends a heartbeat with this epoch. */
  send(memberId: string, epoch: number): Promise<HeartbeatResponse<Assignment>>;
  /** While it returns true, the member stays without polls. */
  isFinishing?(): boolean;
  /** Called when the next `poll` has something to do. */
  onChange(): void;
  /** Called when a response has ended a doubt about the membership. */
  onConfirmed?(): void;
}

export class HeartbeatMember<Assignment> {
  readonly memberId: string;
  /** `send` must use it for each heartbeat. */
  readonly requests: MemberRequests;
  readonly #client: NetworkClient;
  readonly #options: HeartbeatMemberOptions<Assignment>;
  readonly #backoff: Backoff;
  #epoch = JOINING;
  #assignment: Assignment | null = null;
  #isBeating = false;
  /** The coordinator may have this member. */
  #isKnown = false;
  #isLost = false;
  #failure: Error | null = null;
  /** Another member has taken the groupInstanceId. This one must not take it back. */
  #isReplaced = false;
  #failures = 0;
  #lastPollMs = 0;
  #timer: Timer | null = null;
  /** The number of times that the member left. It makes the response to an earlier heartbeat void. */
  #departures = 0;
  /** Requests go one after the other: a heartbeat that overtakes a LeaveGroup would join again. */
  #last: Promise<void> = Promise.resolve();
  /** The heartbeat that waits for the one in flight. */
  #next: Promise<void> | null = null;

  constructor(client: NetworkClient, options: HeartbeatMemberOptions<Assignment>) {
    this.#client = client;
    this.#options = options;
    this.#backoff = new Backoff(client.platform.random, client.settings.retryBackoffMs, client.settings.retryBackoffMaxMs);
    this.requests = new MemberRequests(client, {
      groupId: options.groupId,
      wantsFastFailover: true,
      isStatic: options.groupInstanceId !== null,
      sessionTimeoutMs: ASSUMED_SESSION_MS,
      reconnect: () => void this.beat(),
      onConfirmed: () => options.onConfirmed?.(),
    });
    this.memberId = client.platform.random.uuid();
  }

  /** -1 outside of the group. */
  get epoch(): number {
    return this.#epoch === JOINING ? -1 : this.#epoch;
  }

  /** The latest assignment; a new object whenever it changes. Null outside of the group. */
  get assignment(): Assignment | null {
    return this.#assignment;
  }

  /** Call in each poll. Returns true once after the group went on without this member: its partitions may belong to another one. */
  takeLost(): boolean {
    this.#lastPollMs = this.#client.platform.clock.monotonic();
    const isLost = this.#isLost;
    this.#isLost = false;
    return isLost;
  }

  /** Begins with the heartbeats, unless they are on already. @throws KafkaError if the coordinator has refused the member */
  join(): void {
    if (this.#failure !== null) {
      const failure = this.#failure;
      if (!this.#isReplaced) this.#failure = null;
      throw failure;
    }
    if (this.#isBeating) return;
    this.#isBeating = true;
    void this.beat();
  }

  /** Sends a heartbeat at once, or after the one in flight. Resolves when it has ended, however it does. */
  beat(): Promise<void> {
    if (!this.#isBeating) return Promise.resolve();
    if (this.#next !== null) return this.#next;
    const departures = this.#departures;
    const beat = async (): Promise<void> => {
      this.#next = null;
      if (this.#isBeating && departures === this.#departures) await this.#beat(departures);
    };
    this.#next = this.#last.then(beat);
    this.#last = this.#next;
    return this.#next;
  }

  /** Leaves the group; a static member keeps its place in it until its session ends. Never throws: the session ends by itself. */
  leave(isForGood: boolean = false): Promise<void> {
    this.stop();
    this.#departures++;
    this.#epoch = JOINING;
    this.#assignment = null;
    this.#next = null;
    const leave = async (): Promise<void> => {
      if (!this.#isKnown) return;
      this.#isKnown = false;
      const { groupId, groupInstanceId } = this.#options;
      const epoch = groupInstanceId === null || isForGood ? LEAVING : LEAVING_FOR_NOW;
      await leaveGroup(this.#client, groupId, () => this.#options.send(this.memberId, epoch));
    };
    this.#last = this.#last.then(leave);
    return this.#last;
  }

  /** Makes the coordinator keep the member for its whole session after the client has closed. Never throws. */
  async remain(): Promise<void> {
    this.requests.withdraw();
    if (this.requests.isAnnounced) await this.beat();
  }

  /** Ends the heartbeats without leaving. */
  stop(): void {
    this.#isBeating = false;
    this.#timer?.cancel();
  }

  async #beat(departures: number): Promise<void> {
    this.#timer?.cancel();
    const { clock, logger, timers } = this.#client.platform;
    const { groupId, maxPollIntervalMs } = this.#options;
    if (this.#options.isFinishing?.() === true) this.#lastPollMs = clock.monotonic();
    if (clock.monotonic() - this.#lastPollMs > maxPollIntervalMs) {
      warnOfMissedPoll(logger, groupId, this.#options);
      this.#isLost = true;
      void this.leave();
      return;
    }
    let waitMs: number;
    try {
      this.#isKnown = true;
      const response = await this.#options.send(this.memberId, this.#epoch);
      if (departures !== this.#departures) return;
      if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, response.errorMessage ?? undefined);
      this.#failures = 0;
      // With a longer interval, the assumed session would end between two heartbeats.
      waitMs = Math.min(response.heartbeatIntervalMs, ASSUMED_SESSION_MS / 2);
      this.#take(response);
    } catch (error) {
      if (departures !== this.#departures) return;
      this.#onFailure(error as Error);
      waitMs = this.#backoff.afterFailures(++this.#failures);
    }
    if (this.#isBeating) this.#timer = timers.schedule(waitMs, () => void this.beat(), { keepAlive: false });
  }

  #take({ memberEpoch, assignment }: HeartbeatResponse<Assignment>): void {
    const isNews = memberEpoch !== this.#epoch || assignment !== null;
    this.#epoch = memberEpoch;
    if (assignment !== null) this.#assignment = assignment;
    if (isNews) this.#options.onChange();
  }

  #onFailure(error: Error): void {
    const { groupId, groupInstanceId } = this.#options;
    const code = error instanceof KafkaError ? error.code : ErrorCode.NONE;
    forgetIfMoved(this.#client, groupId, code);
    if (error instanceof NetworkError || (error instanceof KafkaError && error.retriable)) {
      this.#client.platform.logger.debug('a heartbeat failed', { group: groupId, error: error.message });
      return;
    }
    this.stop();
    this.#isReplaced = code === ErrorCode.FENCED_INSTANCE_ID;
    // A group without offsets is deleted some minutes after its last member has expired. A join creates it again.
    const isDeleted = code === ErrorCode.GROUP_ID_NOT_FOUND && this.#epoch !== JOINING;
    const isRemoved = isDeleted || code === ErrorCode.FENCED_MEMBER_EPOCH || code === ErrorCode.UNKNOWN_MEMBER_ID;
    if (this.#isReplaced || isRemoved) this.#lose();
    if (this.#isReplaced)
      this.#failure = new KafkaError(code, `group '${groupId}': another member has taken over the groupInstanceId '${groupInstanceId}'`);
    else if (!isRemoved)
      this.#failure = error instanceof KafkaError ? new KafkaError(code, `group '${groupId}': ${error.message}`, { cause: error }) : error;
    this.#options.onChange();
  }

  #lose(): void {
    this.#isLost ||= this.#epoch !== JOINING;
    this.#epoch = JOINING;
    this.#assignment = null;
  }
}

export function warnOfMissedPoll(
  logger: Logger,
  group: string,
  { maxPollIntervalMs, missedPollWarning }: Pick<HeartbeatMemberOptions<unknown>, 'maxPollIntervalMs' | 'missedPollWarning'>,
): void {
  if (missedPollWarning !== undefined) logger.warn(missedPollWarning, { group });
  else logger.warn('no poll within maxPollIntervalMs: this consumer leaves its group', { group, maxPollIntervalMs });
}
