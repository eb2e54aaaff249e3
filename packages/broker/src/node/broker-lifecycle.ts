/** Registers this broker with the controller, sends heartbeats until it is unfenced and while it runs, and shuts it down (KIP-631). */
import { isDeepStrictEqual } from 'node:util';
import type { BrokerConfig } from '@millrace/config';
import { initialMinIsrFeature, uncleanRecoveryFeature } from '@millrace/controller';
import { machineFeature, type MetadataImage, supportedFeatures, supportsDirectoryAssignment } from '@millrace/metadata';
import type { Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep, withTimeout } from '@millrace/platform/waiting';
import { WarningLimit } from '@millrace/platform/warnings';
import { ErrorCode, errorName, isRetriable, KafkaError, type UnknownTag } from '@millrace/protocol/internal';
import { brokerHeartbeatApi, type BrokerHeartbeatResponse } from '@millrace/protocol/messages/broker-heartbeat';
import { brokerRegistrationApi, type BrokerRegistrationRequest } from '@millrace/protocol/messages/broker-registration';
import { addressText } from '@millrace/text/address';
import { initialMinIsr } from '../dynamic-config/replication-defaults.js';
import type { ControllerChannel } from '../metadata/controller-channel.js';
import type { LeaderHandovers } from '../replication/leader-handovers.js';
import { StartError } from '../start-error.js';
import { shareDefaultsFeature } from '../share-groups/share-groups.js';

export interface AdvertisedListener {
  name: string;
  host: string;
  port: number;
  /** Kafka's number of the security protocol. */
  securityProtocol: number;
}

/** The content of a heartbeat. */
export interface BrokerStatus {
  /** Offset of the last metadata record that this node has applied. */
  readonly metadataOffset: number;
  readonly wantsFence: boolean;
  /** Ids of the log directories that failed. */
  readonly offlineDirectories: readonly string[];
  /** Ids of the log directories that take no new replicas; null if the controller may not know the field. */
  readonly cordonedDirectories: readonly string[] | null;
  /** The tagged field with the ends of the logs that have no leader, if there are any. */
  readonly logEnds: readonly UnknownTag[];
  /** The tagged fields with the users of this broker, and with the controllers that refuse its new connections. */
  readonly logins: readonly UnknownTag[];
}

export interface RegistrationOptions {
  readonly listeners: readonly AdvertisedListener[];
  /** Ids of the log directories. */
  readonly directories: readonly string[];
  /** From the clean-shutdown marker, -1 without one. It tells the controller that no record was lost. */
  readonly previousEpoch: number;
}

/** Interval of heartbeats while the broker waits to be unfenced or to be allowed to stop. */
const EAGER_INTERVAL_MS = 10;
const SHUTDOWN_INTERVAL_MS = 50;
const HANDOVER_INTERVAL_MS = 20;
/** More than the one interval after which a request over the network fails with its own reason. */
const LATE_INTERVALS = 1.25;
/** A broker can be fenced after each heartbeat, if the next one comes too late. */
const FENCED_WARNING_INTERVAL_MS = 60_000;

/** The response can have a handover in an unknown tagged field, whose bytes would be gone with the socket's buffer. */
const heartbeatApi = { ...brokerHeartbeatApi, keepsBytes: true };

/** The controller responded, so it does not help to wait for it. */
class RefusedHeartbeat extends Error {}

export class BrokerLifecycle {
  /** Called if no controller has learned of a failed log directory within log.dir.failure.timeout.ms. Its partitions then get no new leaders. */
  onDirectoryUnreported: ((reason: string) => void) | null = null;
  onRegistered: (() => void) | null = null;
  onResponse: ((response: BrokerHeartbeatResponse) => void) | null = null;
  /** Called after each regular heartbeat, with null if it has failed. */
  onBeat: ((response: BrokerHeartbeatResponse | null) => void) | null = null;
  readonly #platform: Platform;
  readonly #config: BrokerConfig;
  readonly #channel: ControllerChannel;
  readonly #clusterId: string;
  readonly #incarnationId: string;
  readonly #status: () => BrokerStatus;
  readonly #handovers: LeaderHandovers;
  /** Whether the heartbeat that is on its way is outdated. */
  #isBeatDue = false;
  /** These wait for the next heartbeat that is sent. */
  readonly #beatWaiters: ((response: BrokerHeartbeatResponse | null) => void)[] = [];
  #timer: Timer | null = null;
  #epoch = -1;
  #registration: BrokerRegistrationRequest | null = null;
  #isRefreshing = false;
  #isReady = false;
  #isStopped = false;
  /** Failed heartbeats in a row. */
  #failures = 0;
  #lastFailure = '';
  /** The number of failed log directories that the controller knows of, and since when there are more. */
  #reportedDirectories = 0;
  #unreportedSinceMs: number | null = null;
  #wasFenced = true;
  #hasAskedForFence = false;
  readonly #fenceWarnings: WarningLimit;

  constructor(
    platform: Platform,
    config: BrokerConfig,
    channel: ControllerChannel,
    clusterId: string,
    status: () => BrokerStatus,
    handovers: LeaderHandovers,
  ) {
    this.#handovers = handovers;
    this.#platform = platform;
    this.#config = config;
    this.#channel = channel;
    this.#clusterId = clusterId;
    this.#status = status;
    this.#incarnationId = platform.random.uuid();
    this.#fenceWarnings = new WarningLimit(platform.clock, FENCED_WARNING_INTERVAL_MS);
  }

  /** The offset of the broker's registration record; -1 before it is registered. */
  get epoch(): number {
    return this.#epoch;
  }

  /**
   * Registers the broker. It is fenced at first.
   * @throws StartError if the controller refuses the broker, or none responds within initial.broker.registration.timeout.ms
   */
  async register({ listeners, directories, previousEpoch }: RegistrationOptions): Promise<void> {
    const machineId = this.#config.intOrNull('millrace.machine.node.id');
    const request = {
      brokerId: this.#config.nodeId,
      clusterId: this.#clusterId,
      incarnationId: this.#incarnationId,
      listeners: listeners.map((listener) => ({ ...listener })),
      features: [
        ...supportedFeatures,
        uncleanRecoveryFeature,
        shareDefaultsFeature,
        ...(machineId === null ? [] : [machineFeature(machineId)]),
        ...(this.#config.isController ? [] : [initialMinIsrFeature(initialMinIsr(this.#config))]),
      ].map((feature) => ({ ...feature })),
      rack: this.#config.stringOrNull('broker.rack'),
      logDirs: [...directories].sort(),
      previousBrokerEpoch: previousEpoch,
    };
    const { clock, timers, logger } = this.#platform;
    const deadline = clock.monotonic() + this.#config.int('initial.broker.registration.timeout.ms');
    for (let attempt = 0; !this.#isStopped; attempt++) {
      const remainingMs = Math.max(1, deadline - clock.monotonic());
      const { errorCode, brokerEpoch = -1 } = await this.#channel
        .send(brokerRegistrationApi, request, remainingMs)
        .catch((error: unknown) => {
          throw new StartError(`Cannot register broker ${request.brokerId}: no controller of the cluster responds: ${String(error)}`, {
            cause: error,
          });
        });
      if (errorCode === ErrorCode.NONE) {
        this.#epoch = brokerEpoch;
        this.#registration = request;
        this.onRegistered?.();
        return;
      }
      // After a crash, the session of the previous process must end first.
      const mayPass = errorCode === ErrorCode.DUPLICATE_BROKER_REGISTRATION || isRetriable(errorCode);
      if (!mayPass || clock.monotonic() >= deadline) throw new StartError(refusalText(request.brokerId, errorCode));
      if (attempt === 0) logger.info(`broker ${request.brokerId} is not registered yet: ${refusalText(request.brokerId, errorCode)}`);
      await sleep(timers, Math.min(100, this.#config.int('broker.heartbeat.interval.ms')));
    }
  }

  /** Tells the cluster of new listeners. */
  advertise(listeners: readonly AdvertisedListener[], image: MetadataImage): void {
    if (this.#registration !== null) this.#registration = { ...this.#registration, listeners: [...listeners] };
    this.refresh(image);
  }

  /**
   * Follows the own registration in a new image. Registers this process again if its listeners have changed, or if the cluster does not know
   * its log directories, because metadata.version was below 3.7-IV2 when it registered. The epoch stays the same.
   */
  refresh({ brokers, metadataVersion }: MetadataImage): void {
    const known = brokers.get(this.#config.nodeId);
    if (known?.epoch === this.#epoch) this.#noteFence(known.fenced);
    const registration = this.#registration;
    if (registration === null || this.#isRefreshing || known?.epoch !== this.#epoch) return;
    const lacksDirectories = known.directories.length === 0 && supportsDirectoryAssignment(metadataVersion);
    if (!lacksDirectories && isDeepStrictEqual(addressesOf(known.listeners), addressesOf(registration.listeners))) return;
    this.#registerAgain(registration);
  }

  #registerAgain(registration: BrokerRegistrationRequest): void {
    this.#isRefreshing = true;
    this.#channel
      .send(brokerRegistrationApi, registration)
      .then(
        ({ errorCode }) => (errorCode === ErrorCode.NONE ? null : errorName(errorCode)),
        (error: unknown) => String(error),
      )
      .then((reason) => {
        this.#isRefreshing = false;
        if (reason !== null && !this.#isStopped)
          this.#platform.logger.warn(`the controller does not know the log directories or listeners of this broker yet: ${reason}`);
        // The listeners have changed again in the meantime.
        if (this.#registration !== registration && !this.#isStopped) this.#registerAgain(this.#registration!);
      })
      .catch((error: unknown) => this.#noteBug(error));
  }

  /** Requests to be unfenced, and resolves when the broker can serve clients. Heartbeats continue from here on. */
  async unfence(): Promise<void> {
    this.#isReady = true;
    while (!this.#isStopped) {
      const response = await this.#heartbeat(false).catch((error: unknown) => this.#noteBug(error));
      if (response?.isFenced === false) break;
      await sleep(this.#platform.timers, EAGER_INTERVAL_MS);
    }
    this.#schedule();
  }

  /** Ends the heartbeats. Hands over all leaderships first if `handOver` is set, and gives up if no controller responds. */
  async stop(handOver: boolean): Promise<void> {
    // The heartbeats go on meanwhile, or the controller would fence this broker.
    if (handOver && this.#isReady) await this.#handovers.prepareShutdown();
    this.#isStopped = true;
    this.#timer?.cancel();
    if (!handOver || this.#epoch < 0) return;
    const { clock, timers, logger } = this.#platform;
    const limitMs = this.#config.int('broker.session.timeout.ms');
    const startMs = clock.monotonic();
    while (clock.monotonic() - startMs < limitMs) {
      try {
        // There may be no controller for a moment. Without a handover, clients would wait until the session of this broker ends.
        if ((await this.#heartbeat(true, limitMs / 2)).shouldShutDown) return;
      } catch (error) {
        this.#noteBug(error);
        logger.warn(`stopping without handing over leaderships: ${failureText(error)}`, failureFields(error));
        return;
      }
      await sleep(timers, SHUTDOWN_INTERVAL_MS);
    }
    logger.warn(`the leaderships were not handed over within ${limitMs} ms; stopping anyway`);
  }

  async #heartbeat(
    wantShutDown: boolean,
    // A late heartbeat is of no use, because the next one follows.
    timeoutMs: number = this.#config.int('broker.heartbeat.interval.ms'),
  ): Promise<BrokerHeartbeatResponse> {
    const { metadataOffset, wantsFence, offlineDirectories, cordonedDirectories, logEnds, logins } = this.#status();
    if (offlineDirectories.length > this.#reportedDirectories) this.#unreportedSinceMs ??= this.#platform.clock.monotonic();
    this.#hasAskedForFence ||= wantsFence;
    const request = {
      brokerId: this.#config.nodeId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: metadataOffset,
      wantFence: !this.#isReady || wantsFence,
      wantShutDown,
      unknownTags: [...(this.#handovers.report(metadataOffset).unknownTags ?? []), ...logEnds, ...logins],
      ...(offlineDirectories.length > 0 && { offlineLogDirs: [...offlineDirectories] }),
      ...(cordonedDirectories !== null && { cordonedLogDirs: [...cordonedDirectories] }),
    };
    const response = await this.#channel.send(heartbeatApi, request, timeoutMs);
    if (response.errorCode !== ErrorCode.NONE) throw new RefusedHeartbeat(heartbeatRefusal(this.#config.nodeId, response.errorCode));
    this.#reportedDirectories = offlineDirectories.length;
    this.#unreportedSinceMs = null;
    this.#handovers.onResponse(response);
    this.onResponse?.(response);
    return response;
  }

  /** Sends the next heartbeat at once, because the controller should know the new state of this broker. */
  beatSoon(): void {
    this.#isBeatDue = true;
    if (this.#timer === null) return;
    this.#timer.cancel();
    this.#schedule(0);
  }

  /** Like `beatSoon`. Resolves with the response, or with null if that heartbeat fails. Never resolves once the broker stops. */
  beatAgain(): Promise<BrokerHeartbeatResponse | null> {
    this.beatSoon();
    return new Promise((resolve) => this.#beatWaiters.push(resolve));
  }

  #schedule(delayMs: number = this.#config.int('broker.heartbeat.interval.ms')): void {
    if (this.#isStopped) return;
    const { clock, timers } = this.#platform;
    const intervalMs = this.#config.int('broker.heartbeat.interval.ms');
    const beat = (): void => {
      this.#timer = null;
      this.#isBeatDue = false;
      const nextMs = clock.monotonic() + intervalMs;
      const waiters = this.#beatWaiters.splice(0);
      // A request to the controller of this node has no timeout, and its response waits for the disk. The session would end meanwhile.
      withTimeout(timers, LATE_INTERVALS * intervalMs, this.#heartbeat(false), timedOut, { keepAlive: false })
        .then(
          (response) => (this.#noteResponse(response), response),
          (error: unknown) => (this.#noteFailure(error), null),
        )
        .then((response) => {
          for (const resolve of waiters) resolve(response);
          const isUrgent = this.#failures === 0 && (this.#isBeatDue || this.#handovers.isAwaited);
          this.#schedule(isUrgent ? HANDOVER_INTERVAL_MS : Math.max(0, nextMs - clock.monotonic()));
        })
        .catch((error: unknown) => this.#noteBug(error));
    };
    this.#timer = timers.schedule(delayMs, beat, { keepAlive: false });
  }

  #noteBug(error: unknown): void {
    logFailure(this.#platform.logger, 'silent', 'cannot keep the session with the controller', error);
  }

  // Heartbeats go on every two seconds, so only the first failure of a kind and the end of the outage are worth a line.
  #noteFailure(error: unknown): void {
    if (this.#isStopped) return;
    this.#noteBug(error);
    this.onBeat?.(null);
    const text = failureText(error);
    const level = this.#failures++ === 0 || text !== this.#lastFailure ? 'warn' : 'debug';
    this.#lastFailure = text;
    this.#platform.logger[level](text, failureFields(error));
    const limitMs = this.#config.long('log.dir.failure.timeout.ms');
    if (this.#platform.clock.monotonic() - (this.#unreportedSinceMs ?? Infinity) >= limitMs)
      this.onDirectoryUnreported?.(`no controller learned of a failed log directory within log.dir.failure.timeout.ms=${limitMs}`);
  }

  /** Clients and followers turn away from a fenced broker, and its own requests go on as if nothing had happened. */
  #noteFence(isFenced: boolean): void {
    const isNews = isFenced && !this.#wasFenced && !this.#isStopped;
    if (this.#wasFenced && !isFenced) this.#hasAskedForFence = false;
    this.#wasFenced = isFenced;
    if (!isNews || this.#hasAskedForFence || !this.#fenceWarnings.allows()) return;
    const intervalMs = this.#config.int('broker.heartbeat.interval.ms');
    this.#platform.logger.warn(
      `the controller fenced broker ${this.#config.nodeId}, because it got no heartbeat within its broker.session.timeout.ms, ` +
        'or connections between the two were refused in both directions. ' +
        `This broker sends them with broker.heartbeat.interval.ms=${intervalMs}`,
    );
  }

  #noteResponse(response: BrokerHeartbeatResponse): void {
    if (this.#failures > 0) this.#platform.logger.info(`the controller responds again after ${this.#failures} failed heartbeats`);
    this.#failures = 0;
    this.onBeat?.(response);
  }
}

function timedOut(): Promise<never> {
  return Promise.reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT));
}

function addressesOf(listeners: readonly AdvertisedListener[]): Set<string> {
  return new Set(listeners.map(({ name, host, port, securityProtocol }) => `${name}://${addressText({ host, port })} ${securityProtocol}`));
}

function refusalText(brokerId: number, errorCode: number): string {
  switch (errorCode) {
    case ErrorCode.DUPLICATE_BROKER_REGISTRATION:
      return `another broker with node.id=${brokerId} is running, or its session is not over yet`;
    case ErrorCode.INCONSISTENT_CLUSTER_ID:
      return `the controller belongs to another cluster than the directories of broker ${brokerId}: check cluster.id in meta.properties`;
    case ErrorCode.INVALID_REGISTRATION:
      return `the controller refused the log directories of broker ${brokerId}: another broker has a directory with the same directory.id`;
    case ErrorCode.UNSUPPORTED_VERSION:
      return `the cluster has finalized a feature level that broker ${brokerId} does not support`;
    default:
      return `the controller refused broker ${brokerId}: ${errorName(errorCode)}`;
  }
}

function failureText(error: unknown): string {
  return error instanceof RefusedHeartbeat ? error.message : 'the controller does not respond to heartbeats';
}

function failureFields(error: unknown): { error?: string } {
  return error instanceof RefusedHeartbeat ? {} : { error: String(error) };
}

function heartbeatRefusal(brokerId: number, errorCode: number): string {
  switch (errorCode) {
    case ErrorCode.BROKER_ID_NOT_REGISTERED:
      return `broker ${brokerId} was unregistered while it runs, and clients do not use it any more. Restart it to register it again`;
    case ErrorCode.STALE_BROKER_EPOCH:
      return `another process has registered as broker ${brokerId}. Give each broker its own node.id`;
    default:
      return `the controller refuses the heartbeats of broker ${brokerId}: ${errorName(errorCode)}`;
  }
}
