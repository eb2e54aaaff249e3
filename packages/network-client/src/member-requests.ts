/**
 * Sends the joins and heartbeats of a group member, and announces in them that the member reconnects at once. A Millrace coordinator
 * removes such a member about two seconds after its connection has closed, so the member must keep that promise.
 */
import { reconnectsTag, type Decoded, type UnknownTag } from '@millrace/protocol/internal';
import type { Api } from './api.js';
import type { BrokerConnection, Versioned } from './broker-connection.js';
import type { ChannelOptions, NetworkClient } from './network-client.js';

/** With a longer backoff, a member could return from an outage so long after the others that the coordinator removes it. */
const MAX_BACKOFF_MS = 1_000;
/** A client that closes its connections sooner, such as between two heartbeats, wants them to stay closed. */
const MIN_IDLE_MS = 10_000;

export class MemberRequests {
  readonly #client: NetworkClient;
  readonly #groupId: string;
  readonly #reconnect: () => void;
  readonly #watched = new WeakSet<BrokerConnection>();
  #wantsFastFailover: boolean;
  #isAnnounced = false;

  /** @param reconnect sends a heartbeat at once. Its failures must be retried with the client's backoff while `isAnnounced` is true. */
  constructor(client: NetworkClient, groupId: string, wantsFastFailover: boolean, reconnect: () => void) {
    this.#client = client;
    this.#groupId = groupId;
    this.#wantsFastFailover = wantsFastFailover;
    this.#reconnect = reconnect;
  }

  /** Whether the coordinator may have the announcement. A request without it withdraws it. */
  get isAnnounced(): boolean {
    return this.#isAnnounced;
  }

  /** Later requests lack the announcement. */
  withdraw(): void {
    this.#wantsFastFailover = false;
  }

  async send<Request extends { unknownTags?: UnknownTag[] | undefined }, Response>(
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    const sent: { connection?: BrokerConnection; announces?: boolean } = {};
    const tagged = (version: number): Request => {
      const request = typeof message === 'function' ? message(version) : message;
      sent.announces = this.#canAnnounce() && version >= api.request.flexibleVersion;
      this.#isAnnounced ||= sent.announces;
      return sent.announces ? { ...request, unknownTags: [...(request.unknownTags ?? []), reconnectsTag()] } : request;
    };
    const onConnection = (connection: BrokerConnection): void => void (sent.connection = connection);
    const response = await this.#client.sendToCoordinator('group', this.#groupId, api, tagged, { ...options, onConnection });
    this.#isAnnounced = sent.announces === true;
    // Only a connection that has worked is watched, or a broker that closes each one would be retried without a backoff.
    if (this.#isAnnounced) this.#watch(sent.connection!);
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
      if (this.#isAnnounced && !this.#client.isClosed) this.#reconnect();
    };
    // The timer lets a process exit whose last connection was closed for that purpose.
    connection.onClose(() => {
      if (!this.#client.isClosed) this.#client.platform.timers.schedule(0, reconnect, { keepAlive: false });
    });
  }
}
