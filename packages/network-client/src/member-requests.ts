/**
 * Sends the joins and heartbeats of a group member, and announces in them that the member reconnects at once. A Millrace coordinator
 * removes such a member about two seconds after its connection has closed, so the member must keep that promise. The responses
 * also show until when the coordinator cannot have removed the member.
 */
import { ErrorCode, reconnectsTag, type Decoded, type UnknownTag } from '@millrace/protocol/internal';
import { joinGroupApi } from '@millrace/protocol/messages/join-group';
import type { Api } from './api.js';
import type { BrokerConnection, Versioned } from './broker-connection.js';
import type { ChannelOptions, NetworkClient } from './network-client.js';

/** With a longer backoff, a member could return from an outage so long after the others that the coordinator removes it. */
const MAX_BACKOFF_MS = 1_000;
/** A client that closes its connections sooner, such as between two heartbeats, wants them to stay closed. */
const MIN_IDLE_MS = 10_000;

export interface MemberRequestsOptions {
  readonly groupId: string;
  readonly wantsFastFailover: boolean;
  /** The coordinator keeps a static member for its whole session. */
  readonly isStatic: boolean;
  readonly sessionTimeoutMs: number;
  /** Sends a heartbeat at once. Its failures must be retried with the client's backoff while `isAnnounced` is true. */
  reconnect(): void;
  /** Called when a response confirms a membership that was in doubt. */
  onConfirmed?(): void;
}

export class MemberRequests {
  readonly #client: NetworkClient;
  readonly #options: MemberRequestsOptions;
  readonly #watched = new WeakSet<BrokerConnection>();
  #wantsFastFailover: boolean;
  #isAnnounced = false;
  /** The connection of the latest confirmation. */
  #connection: BrokerConnection | null = null;
  #sessionEndMs = -Infinity;

  constructor(client: NetworkClient, options: MemberRequestsOptions) {
    this.#client = client;
    this.#options = options;
    this.#wantsFastFailover = options.wantsFastFailover;
  }

  /** Whether the coordinator may have the announcement. A request without it withdraws it. */
  get isAnnounced(): boolean {
    return this.#isAnnounced;
  }

  /**
   * The monotonic time before which the coordinator cannot have removed the member. A client cannot tell which brokers remove a member
   * early, so the close of its connection ends that time on all of them.
   */
  get confirmedUntilMs(): number {
    const mayBeRemovedEarly = this.#isAnnounced && !this.#options.isStatic && this.#connection?.isOpen !== true;
    return mayBeRemovedEarly ? -Infinity : this.#sessionEndMs;
  }

  /** Later requests lack the announcement. */
  withdraw(): void {
    this.#wantsFastFailover = false;
  }

  async send<Request extends { unknownTags?: UnknownTag[] | undefined }, Response extends { readonly errorCode: number }>(
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    const { clock, timers } = this.#client.platform;
    const sent: { connection?: BrokerConnection; announces?: boolean; atMs?: number } = {};
    const tagged = (version: number): Request => {
      const request = typeof message === 'function' ? message(version) : message;
      sent.announces = this.#canAnnounce() && version >= api.request.flexibleVersion;
      sent.atMs = clock.monotonic();
      this.#isAnnounced ||= sent.announces;
      return sent.announces ? { ...request, unknownTags: [...(request.unknownTags ?? []), reconnectsTag()] } : request;
    };
    const onConnection = (connection: BrokerConnection): void => void (sent.connection = connection);
    const response = await this.#client.sendToCoordinator('group', this.#options.groupId, api, tagged, { ...options, onConnection });
    const wasInDoubt = clock.monotonic() >= this.confirmedUntilMs;
    this.#isAnnounced = sent.announces === true;
    // Only a connection that has worked is watched, or a broker that closes each one would be retried without a backoff.
    if (this.#isAnnounced) this.#watch(sent.connection!);
    if (!confirmsMember(api.key, (response as Response).errorCode)) return response;
    this.#connection = sent.connection!;
    // The session counts from the request, because a process that was frozen can read a response that is older than its session.
    this.#sessionEndMs = Math.max(this.#sessionEndMs, sent.atMs! + this.#options.sessionTimeoutMs);
    // The caller must take the response first. A poll that is woken before that would miss the assignment in it.
    if (wasInDoubt) timers.soon(() => this.#options.onConfirmed?.());
    return response;
  }

  #canAnnounce(): boolean {
    const { pool, settings } = this.#client;
    const backoffMs = Math.max(
      settings.retryBackoffMs,
      settings.retryBackoffMaxMs,
      settings.reconnectBackoffMs,
      settings.reconnectBackoffMaxMs,
    );
    return this.#wantsFastFailover && backoffMs <= MAX_BACKOFF_MS && pool.maxIdleMs >= MIN_IDLE_MS;
  }

  #watch(connection: BrokerConnection): void {
    if (this.#watched.has(connection)) return;
    this.#watched.add(connection);
    const reconnect = (): void => {
      if (this.#isAnnounced && !this.#client.isClosed) this.#options.reconnect();
    };
    // The timer lets a process exit whose last connection was closed for that purpose.
    connection.onClose(() => {
      if (!this.#client.isClosed) this.#client.platform.timers.schedule(0, reconnect, { keepAlive: false });
    });
  }
}

/** A JoinGroup can also succeed for a member that the group had removed. */
function confirmsMember(apiKey: number, errorCode: number): boolean {
  return apiKey !== joinGroupApi.key && (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS);
}
