/**
 * Connections by broker and channel, opened on first use. A broker handles the requests of one connection one after the
 * other, so a request that may wait there (Fetch, JoinGroup, Produce) gets a channel of its own. After a failure the next attempt waits.
 */
import { NetworkError, type LogFields } from '@millrace/platform';
import { Backoff, sleep, backoffMs } from '@millrace/platform/waiting';
import type { KafkaError } from '@millrace/protocol';
import { addressText, type BrokerAddress, type BrokerNode } from './address.js';
import type { BrokerConnection, ConnectionSettings } from './broker-connection.js';
import { hooksOf } from './connection-hooks.js';
import { ClosedAtStart, openLike } from './open-connection.js';
import { isRefusedLogin, LOGIN_BACKOFF_MS, temporaryRefusal, TOKEN_GRACE_MS } from './refused-logins.js';
import { isRetriableFailure } from './retry.js';
import { abortable } from './signals.js';
import type { SupportedVersions } from './supported-versions.js';
import type { Traffic } from './traffic.js';

export type ConnectTimeouts = Pick<PoolSettings, 'connectTimeoutMs' | 'connectTimeoutMaxMs'>;

export interface PoolSettings extends Omit<ConnectionSettings, 'traffic'> {
  /** Measures the connections of a channel. */
  trafficOf?: (channel: string) => Traffic;
  /** `connectTimeoutMs` doubles after each attempt that timed out, up to this value (KIP-601). Default: it stays the same. */
  connectTimeoutMaxMs?: number;
  /** As in `ClientSettings`. Undefined for the connections between nodes. */
  bootstrap?: readonly BrokerAddress[];
  bootstrapTimeoutMs?: number;
  reconnectBackoffMs: number;
  reconnectBackoffMaxMs: number;
}

/** A broker that stops can close one connection before its first response, but hardly this many. */
const UNSERVED_UNTIL_WARNING = 3;
/** About a minute, with the default backoff. */
const ATTEMPTS_BETWEEN_WARNINGS = 60;
/** How long a bootstrap address may stay silent while another one has not been tried. */
const FIRST_RESPONSE_MS = 2_000;
/** How long the first connection is preferred. Later it may lead to a broker that has left the cluster. */
const STARTUP_MS = 5_000;

interface Entry {
  node: BrokerNode;
  channel: string;
  readonly address: string;
  connection: BrokerConnection | null;
  opening: Promise<BrokerConnection> | null;
  /** Ends `opening`, also during its backoff. */
  abortOpening: AbortController | null;
  /** When the attempt to connect began that is under way, after its backoff. */
  attemptMs: number | null;
  failures: number;
  /** How many attempts in a row timed out. */
  timeouts: number;
  /** How many connections in a row the broker closed after ApiVersions. */
  unserved: number;
  /** How many connections in a row the broker closed before that. */
  closedAtStart: number;
  /** Since when the broker refuses the login; null if it does not. */
  refusedSinceMs: number | null;
  notBeforeMs: number;
}

export class ConnectionPool {
  /** Called when the first connection is open. */
  onReady: ((supported: SupportedVersions) => void) | null = null;
  readonly #settings: PoolSettings;
  readonly #backoff: Backoff;
  readonly #entries = new Map<string, Entry>();
  /** Addresses whose last attempt failed. Only the first failure and the first refusal of an outage are warnings. */
  readonly #unreachable = new Map<string, 'failed' | 'refused'>();
  /** Addresses that have had a connection. */
  readonly #reached = new Set<string>();
  #firstAttemptMs: number | null = null;
  #hasConnected = false;
  #first: { readonly entry: Entry; readonly connection: BrokerConnection; readonly untilMs: number } | null = null;
  /** From the connection that knew the latest features of the cluster. */
  #newest: SupportedVersions | null = null;
  #maxIdleMs: number | null = null;
  #closed = false;

  constructor(settings: PoolSettings) {
    this.#settings = settings;
    this.#backoff = new Backoff(settings.platform.random, settings.reconnectBackoffMs, settings.reconnectBackoffMaxMs);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** The open connection, or one being opened; waits out the backoff first. @throws NetworkError, KafkaError. */
  async connection(node: BrokerNode, channel: string = ''): Promise<BrokerConnection> {
    if (this.#closed) throw closedError(node);
    const key = keyOf(node, channel);
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      entry = {
        node,
        channel,
        address: addressText(node),
        connection: null,
        opening: null,
        abortOpening: null,
        attemptMs: null,
        failures: 0,
        timeouts: 0,
        unserved: 0,
        closedAtStart: 0,
        refusedSinceMs: null,
        notBeforeMs: 0,
      };
      this.#entries.set(key, entry);
    }
    if (entry.connection !== null) return entry.connection;
    entry.opening ??= this.#open(entry);
    return entry.opening;
  }

  /** The open connection, without opening one. */
  openedConnection(node: BrokerNode, channel: string = ''): BrokerConnection | null {
    return this.#entries.get(keyOf(node, channel))?.connection ?? null;
  }

  /** @internal Opens a connection that will be needed soon. A failure is left to the request that needs it. */
  connectAhead(node: BrokerNode, channel: string = ''): void {
    this.connection(node, channel).catch(() => {});
  }

  /** @internal If the address has failures, connects to it in the background. Success clears them. */
  retryFailed(address: BrokerAddress): void {
    const text = addressText(address);
    const failed = [...this.#entries.values()].filter((entry) => entry.address === text && entry.failures > 0);
    if (failed.length > 0 && failed.every(({ opening }) => opening === null)) this.connectAhead(failed[0]!.node, failed[0]!.channel);
  }

  /** @internal The connection to the bootstrap address, while the client starts. Quick requests use it instead of waiting for another one. */
  get bootstrapConnection(): BrokerConnection | null {
    if (this.#first === null || this.#settings.platform.clock.monotonic() >= this.#first.untilMs) return null;
    const { connection } = this.#first;
    return connection.isOpen && connection.throttledMs === 0 ? connection : null;
  }

  /**
   * @internal Gives the idle bootstrap connection to a channel that has never had one, which saves the handshakes of another. The node must
   * announce the very same address: any other may be that of a load balancer, or of a tunnel to another broker.
   */
  takeOver(node: BrokerNode, channel: string): BrokerConnection | null {
    const connection = this.bootstrapConnection;
    const key = keyOf(node, channel);
    if (connection?.where !== addressText(node) || connection.inFlightCount > 0 || this.#entries.has(key)) return null;
    const { entry } = this.#first!;
    this.#first = null;
    this.#entries.delete(keyOf(entry.node, entry.channel));
    entry.node = node;
    entry.channel = channel;
    this.#entries.set(key, entry);
    connection.assignTo(node.nodeId);
    return connection;
  }

  /** How often connections to this address ended or could not be opened, since one has opened. The next attempt waits longer with each failure. */
  failures(address: BrokerAddress): number {
    const part = ` ${addressText(address)} `;
    return Math.max(0, ...Array.from(this.#entries, ([key, { failures }]) => (key.includes(part) ? failures : 0)));
  }

  /** How long this client has tried to reach a first broker; 0 before the first attempt and once one was reached. */
  get bootstrapMs(): number {
    return this.#hasConnected || this.#firstAttemptMs === null ? 0 : this.#settings.platform.clock.monotonic() - this.#firstAttemptMs;
  }

  /** @internal Whether a request has outlasted its timeout, because bytes keep arriving. */
  get isOverdue(): boolean {
    return [...this.#entries.values()].some(({ connection }) => connection?.isOverdue === true);
  }

  /** @internal By address: since when a broker that owes a response or a connection has sent nothing, on any connection. */
  silentSinceMs(): Map<string, number> {
    const sinceMs = new Map<string, number>();
    for (const { address, connection, attemptMs } of this.#entries.values()) {
      const responseDueMs = connection?.responseDueMs ?? attemptMs ?? Infinity;
      if (responseDueMs < (sinceMs.get(address) ?? Infinity)) sinceMs.set(address, responseDueMs);
    }
    for (const { address, connection } of this.#entries.values())
      if (connection !== null && connection.lastReadMs > (sinceMs.get(address) ?? Infinity)) sinceMs.set(address, connection.lastReadMs);
    return sinceMs;
  }

  /** @internal Ends the connections to an address, and the attempts to open one. */
  disconnect(address: string, reason: NetworkError): void {
    if (!this.#unreachable.has(address)) {
      this.#settings.platform.logger.warn(`closing the connections to ${address}`, this.#fieldsOf(reason));
      this.#unreachable.set(address, 'failed');
    }
    for (const entry of this.#entries.values()) {
      if (entry.address !== address) continue;
      if (entry.attemptMs !== null) entry.abortOpening?.abort(reason);
      entry.connection?.close(reason);
    }
  }

  /** @internal Closes the connections to a node on which no request waits. The next request connects again, and resolves the host name again. */
  closeIdle(nodeId: number): void {
    for (const [key, { connection }] of this.#entries)
      if (key.startsWith(`${nodeId} `) && connection?.inFlightCount === 0) connection.close();
  }

  /** The level of a feature that the cluster has finalized, such as `transaction.version`; 0 if it has none. */
  finalizedLevel(feature: string): number {
    return this.#newest?.finalizedFeatures.get(feature)?.max ?? 0;
  }

  /** After how long an unused connection is closed; Infinity if never. */
  get maxIdleMs(): number {
    const maxIdleMs = this.#maxIdleMs ?? this.#settings.connectionsMaxIdleMs ?? -1;
    return maxIdleMs > 0 ? maxIdleMs : Infinity;
  }

  /** Replaces `connectionsMaxIdleMs` for open and new connections, which keep the process alive. Null restores it. */
  limitIdleTime(maxIdleMs: number | null): void {
    this.#maxIdleMs = maxIdleMs;
    for (const entry of this.#entries.values()) entry.connection?.limitIdleTime(maxIdleMs);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Ends every connection and every attempt to open one; requests that wait on them fail. */
  close(): void {
    this.#closed = true;
    for (const entry of this.#entries.values()) {
      entry.abortOpening?.abort(closedError(entry.node));
      entry.connection?.finish();
    }
    this.#entries.clear();
  }

  async #open(entry: Entry): Promise<BrokerConnection> {
    const { node, channel } = entry;
    const { clock, timers } = this.#settings.platform;
    entry.abortOpening = new AbortController();
    const { signal } = entry.abortOpening;
    try {
      const waitMs = entry.notBeforeMs - clock.monotonic();
      if (waitMs > 0) await sleep(timers, waitMs, { signal });
      if (this.#closed) throw closedError(node);
      this.#firstAttemptMs ??= clock.monotonic();
      const traffic = this.#settings.trafficOf?.(channel);
      const { connectTimeoutMs: firstMs, connectTimeoutMaxMs = firstMs } = this.#settings;
      const connectTimeoutMs = backoffMs(entry.timeouts + 1, firstMs, connectTimeoutMaxMs);
      const settings = { ...this.#settings, connectTimeoutMs, ...this.#hurryFor(node), ...(traffic !== undefined && { traffic }) };
      const opening = openLike(this.#newest, node, settings, signal);
      entry.attemptMs = clock.monotonic();
      this.#settings.onOwed?.();
      // A program's own network may ignore the signal.
      const connection = await abortable(signal, opening);
      if (this.#closed) {
        connection.close();
        throw closedError(node);
      }
      // The broker works, so the failures of channels that are not in use must not count against it.
      for (const other of this.#entries.values()) if (other.address === entry.address) other.failures = 0;
      entry.timeouts = entry.closedAtStart = 0;
      entry.refusedSinceMs = null;
      entry.connection = connection;
      if (this.#maxIdleMs !== null) connection.limitIdleTime(this.#maxIdleMs);
      if (connection.supported.finalizedFeaturesEpoch >= (this.#newest?.finalizedFeaturesEpoch ?? -1)) this.#newest = connection.supported;
      const isFirst = !this.#hasConnected;
      if (isFirst) this.#first = { entry, connection, untilMs: clock.monotonic() + STARTUP_MS };
      this.#onConnected(connection.where);
      if (isFirst) this.onReady?.(connection.supported);
      connection.onClose((error) => {
        entry.connection = null;
        if (!connection.wasIdle) this.#delayNext(entry);
        this.#onDisconnected(connection.where, error);
        if (!connection.wasIdle) this.#warnOfMissingLogin(entry, connection, error);
      });
      return connection;
    } catch (error) {
      if (error instanceof NetworkError && error.code === 'ETIMEDOUT') entry.timeouts++;
      this.#delayNext(entry);
      const failure = isRefusedLogin(error) ? this.#onRefusedLogin(entry, error) : this.#withTunnelAdvice(node, error as Error);
      if (!this.#closed) this.#onFailed(addressText(node), failure);
      if (!this.#closed) this.#warnOfWrongProtocol(entry, addressText(node), error as Error);
      throw failure;
    } finally {
      entry.opening = null;
      entry.abortOpening = entry.attemptMs = null;
    }
  }

  /**
   * One timeout at a host that has vanished, or at a frozen broker whose machine still accepts connections, would use up the time of most calls.
   * The last address and later rounds get the whole timeout, because a broker may only be busy.
   */
  #hurryFor(node: BrokerNode): Pick<ConnectionSettings, 'firstResponseTimeoutMs'> {
    const { bootstrap = [], bootstrapTimeoutMs = 0, requestTimeoutMs } = this.#settings;
    const isUntried = (other: BrokerAddress): boolean => addressText(other) !== addressText(node) && this.failures(other) === 0;
    if (this.#hasConnected || !bootstrap.some(isUntried)) return {};
    const shareMs = bootstrapTimeoutMs === 0 ? Infinity : Math.ceil(bootstrapTimeoutMs / bootstrap.length);
    return { firstResponseTimeoutMs: Math.min(FIRST_RESPONSE_MS, requestTimeoutMs, shareMs) };
  }

  /** Behind a tunnel, only the bootstrap address works. An address that has worked, or that the user gave, has an outage instead. */
  #withTunnelAdvice(node: BrokerNode, error: Error): Error {
    const { bootstrap = [], usesTls } = this.#settings;
    // Nodes, clients of a gateway and clients with another API do not have the option.
    const hasOption = typeof usesTls === 'boolean' && hooksOf(this.#settings) === undefined;
    const address = addressText(node);
    const isOnlyAnnounced = this.#hasConnected && !this.#reached.has(address) && !bootstrap.map(addressText).includes(address);
    if (!hasOption || !isOnlyAnnounced || !(error instanceof NetworkError) || !isRetriableFailure(error)) return error;
    const cause = `The bootstrap server has responded, but ${address}, which node ${node.nodeId} announces, does not`;
    const advice =
      'If it is behind a tunnel, check that the tunnel is open, and map that address with the option addressMap, or --map-address in the tools';
    return new NetworkError(error.code, `${error.message}. ${cause}. ${advice}`, error);
  }

  #onConnected(broker: string): void {
    const { platform, events } = this.#settings;
    this.#hasConnected = true;
    this.#reached.add(broker);
    if (this.#unreachable.delete(broker)) platform.logger.info(`connected to ${broker} again`);
    if (events?.isObserved('connect') === true) events.emit('connect', { broker });
  }

  #onFailed(broker: string, error: Error): void {
    const { platform, events } = this.#settings;
    const logged = this.#unreachable.get(broker);
    const kind = isRetriableFailure(error) ? 'failed' : 'refused';
    if (logged === kind || logged === 'refused') platform.logger.debug(`still no connection to ${broker}`, { error: error.message });
    else {
      const outcome = kind === 'failed' ? ', trying again' : ': the handshake or authentication failed';
      platform.logger.warn(`no connection to ${broker}${outcome}`, this.#fieldsOf(error));
      this.#unreachable.set(broker, kind);
    }
    if (events?.isObserved('connectFailed') === true) events.emit('connectFailed', { broker, error });
  }

  /** The clients of a process share their log, and all of them report the same broker. */
  #fieldsOf(error: Error): LogFields {
    return { clientId: this.#settings.clientId, error: error.message };
  }

  #onDisconnected(broker: string, error: Error): void {
    const { platform, events } = this.#settings;
    if (!this.#closed) platform.logger.debug(`the connection to ${broker} ended`, { error: error.message });
    if (events?.isObserved('disconnect') === true) events.emit('disconnect', { broker, error });
  }

  /** A listener with SASL gives a client without a login no error. It only closes the connection. */
  #warnOfMissingLogin(entry: Entry, { isServed, where }: BrokerConnection, error: Error): void {
    entry.unserved = !isServed && error instanceof NetworkError && error.code === 'ECONNRESET' ? entry.unserved + 1 : 0;
    if (entry.unserved !== UNSERVED_UNTIL_WARNING) return;
    const advice = 'If its listener requires authentication, use the security protocol SASL_PLAINTEXT or SASL_SSL';
    this.#settings.platform.logger.warn(`${where} closes each connection at the first request. ${advice}`);
  }

  #warnOfWrongProtocol(entry: Entry, broker: string, error: Error): void {
    entry.closedAtStart = error instanceof ClosedAtStart ? entry.closedAtStart + 1 : 0;
    if (error instanceof ClosedAtStart && entry.closedAtStart % ATTEMPTS_BETWEEN_WARNINGS === UNSERVED_UNTIL_WARNING)
      this.#settings.platform.logger.warn(`${broker} closes each connection at once. ${error.advice}`);
  }

  /** Returns the failure for the caller, which is retriable if the next login may succeed. */
  #onRefusedLogin(entry: Entry, refusal: KafkaError): Error {
    const { platform, sasl } = this.#settings;
    const nowMs = platform.clock.monotonic();
    entry.refusedSinceMs ??= nowMs;
    // The next login may have a new token, but it has the same password.
    const isInGrace = this.#hasConnected && sasl?.mechanism === 'OAUTHBEARER' && nowMs < entry.refusedSinceMs + TOKEN_GRACE_MS;
    const temporary = temporaryRefusal(refusal, isInGrace);
    if (temporary === null) return refusal;
    entry.notBeforeMs = Math.max(entry.notBeforeMs, nowMs + LOGIN_BACKOFF_MS * (1 + platform.random.float()));
    return temporary;
  }

  #delayNext(entry: Entry): void {
    entry.failures++;
    entry.notBeforeMs = this.#settings.platform.clock.monotonic() + this.#backoff.afterFailures(entry.failures);
  }
}

function keyOf(node: BrokerNode, channel: string): string {
  return `${node.nodeId} ${addressText(node)} ${channel}`;
}

function closedError(node: BrokerNode): NetworkError {
  return new NetworkError('ECONNABORTED', `connecting to ${addressText(node)}: this client is closed`);
}
