/**
 * Sends requests to the active controller, in this process or over the network to its controller listener. If there is no active controller
 * or it changes, requests are repeated until their timeout. A change to the metadata is in this node's image when its response is returned.
 */
import {
  type Api,
  type BrokerConnection,
  ConnectionPool,
  type ConnectTimeouts,
  isRetriableFailure,
  requestFrame,
  type SaslOptions,
  Traffic,
  type Versioned,
} from '@millrace/network-client';
import { NetworkError, type Platform, TLS_FAILED } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { decodeResponseHeader, ErrorCode, KafkaError, Reader } from '@millrace/protocol/internal';
import { brokerHeartbeatApi } from '@millrace/protocol/messages/broker-heartbeat';
import { describeQuorumApi } from '@millrace/protocol/messages/describe-quorum';
import { envelopeApi } from '@millrace/protocol/messages/envelope';
import type { VoterChangeMessage } from '@millrace/raft';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { ClientQuotas, QuotaClient } from '../quotas/client-quotas.js';
import { type ActiveController, HANDOVER_LIMIT_MS } from './active-controller.js';
import type { BrokerProcesses } from './broker-processes.js';
import type { ControllerRequest } from './controller-requests.js';
import { encodePrincipal } from './forwarded-principal.js';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';
import type { QuorumPeers } from '../quorum/quorum-peers.js';

export interface ControllerChannelOptions {
  readonly nodeId: number;
  /** The requests that this node sends in its own name. */
  readonly ownRequests: readonly ControllerRequest<never, unknown>[];
  /** Default timeout of a request, including its retries. */
  readonly requestTimeoutMs: number;
  /** controller.socket.timeout.ms, for one attempt */
  readonly socketTimeoutMs: number;
  readonly retryBackoffMs: number;
  readonly deleteTopicEnabled: boolean;
  /** ACLs can be changed only with an authorizer. */
  readonly hasAuthorizer: boolean;
  readonly connectTimeouts: ConnectTimeouts;
  /** How this node logs in to others; null if the listener has no logins. */
  readonly sasl: SaslOptions | null;
}

/** The client whose request is forwarded. */
export interface Forwarded {
  readonly apiVersion: number;
  readonly user: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly connection: { readonly isClosed: boolean };
}
/** A node whose image lags for longer responds without the change in it. The change itself has succeeded. */
const MAX_CATCH_UP_MS = 2000;
const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;
/** The requests with connections of their own, and what Kafka calls these. The others count as registrations. */
const channels = {
  Envelope: 'forwarding',
  BrokerHeartbeat: 'heartbeat',
  BrokerRegistration: 'registration',
  AlterPartition: 'alter-partition',
  AssignReplicasToDirs: 'directory-assignments',
};
/** Node.js closes the connection without an alert if it does not trust the certificate of a client. */
export const refusedHandshakes: readonly string[] = [TLS_FAILED, 'ECONNRESET', 'EPIPE'];

export class ControllerChannel {
  readonly #platform: Platform;
  readonly #quorum: MetadataQuorum;
  readonly #peers: QuorumPeers;
  /** Null on a node that is only a broker. */
  readonly #local: ActiveController | null;
  readonly #dynamicConfig: DynamicConfig;
  readonly #quotas: ClientQuotas;
  readonly #options: ControllerChannelOptions;
  readonly #pool: ConnectionPool;
  readonly #waiting: (() => void)[] = [];
  readonly #pending = new Set<() => void>();
  /** False if the active controller's ACLs deny DescribeQuorum to this node. Asking again would only fill its log with denials. */
  #mayDescribeQuorum = true;
  /** The node that got the last heartbeat, and whether it has responded as the active controller. */
  #heartbeatTarget = { nodeId: -1, hasResponded: false };
  #closed = false;

  constructor(
    platform: Platform,
    quorum: MetadataQuorum,
    peers: QuorumPeers,
    local: ActiveController | null,
    dynamicConfig: DynamicConfig,
    quotas: ClientQuotas,
    options: ControllerChannelOptions,
  ) {
    this.#platform = platform;
    this.#quorum = quorum;
    this.#peers = peers;
    this.#local = local;
    this.#dynamicConfig = dynamicConfig;
    this.#quotas = quotas;
    this.#options = options;
    const traffic = new Map<string, Traffic>();
    for (const [name, bean] of Object.entries(channels)) {
      const of = new Traffic(platform.clock);
      traffic.set(name, of);
      platform.metrics.attributes(`kafka.server:type=${bean}-metrics,BrokerId=${options.nodeId}`, of.readings);
    }
    this.#pool = new ConnectionPool({
      platform,
      trafficOf: (channel) => traffic.get(channel) ?? traffic.get('BrokerRegistration')!,
      clientId: String(options.nodeId),
      requestTimeoutMs: options.requestTimeoutMs,
      ...options.connectTimeouts,
      maxInFlightRequests: 16,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      reconnectBackoffMs: options.retryBackoffMs,
      reconnectBackoffMaxMs: 1000,
      sasl: options.sasl,
    });
  }

  /**
   * How long to look for a controller while a client waits for the response. Its own timeout is usually the same as that of this broker,
   * and it must get the reason before.
   */
  get clientTimeoutMs(): number {
    return this.#options.requestTimeoutMs / 2;
  }

  /** Null on a node that is only a broker, and without fast failover. */
  get brokerProcesses(): BrokerProcesses | null {
    return this.#local?.brokerProcesses ?? null;
  }

  /**
   * Sends a request of this broker.
   * @throws KafkaError or NetworkError if no controller responds within `timeoutMs`
   */
  send<Request, Response>(
    of: Api<Request, Response>,
    request: Request,
    timeoutMs: number = this.#options.requestTimeoutMs,
    maxVersion: number = of.request.maxVersion,
  ): Promise<Response> {
    const known = this.#options.ownRequests.find(({ api }) => api.key === of.key) as ControllerRequest<Request, Response> | undefined;
    // Only a controller needs the decision. The leader of the quorum responds to DescribeQuorum without one.
    if (known === undefined && this.#local !== null && of.key !== describeQuorumApi.key)
      throw new Error(`${of.name} is not among the node's own requests`);
    return this.#retry(
      timeoutMs,
      () => !this.#closed,
      async (remainingMs) => {
        if (this.#local?.isActive === true) return this.#unlessFull(this.decide(known, request, of.request.maxVersion, null), remainingMs);
        const isHeartbeat = of.key === brokerHeartbeatApi.key;
        const isQuorumCheck = of.key === describeQuorumApi.key;
        if (isHeartbeat) this.#chooseHeartbeatTarget();
        const foundId = (isHeartbeat || isQuorumCheck) && this.#quorum.isWaitingForDisk ? this.#heartbeatTarget.nodeId : undefined;
        const connection = await this.#connectionFor(of.name, isQuorumCheck, foundId);
        const sending = connection.send(of, request as Versioned<Request>, { timeoutMs: remainingMs, maxVersion });
        // A controller that is cut off never responds. The request is repeated as after a lost connection.
        const response = await this.#untilReplaced(sending);
        const { errorCode } = response as { errorCode?: number };
        if (errorCode === ErrorCode.NOT_CONTROLLER) throw new KafkaError(errorCode);
        if (isHeartbeat) this.#heartbeatTarget.hasResponded = true;
        await this.#catchUpAfter(known);
        return response as Response;
      },
    );
  }

  /**
   * Forwards a client's request in its own version (KIP-590). Does not repeat it after the client has disconnected: the client may have sent
   * it to another broker, and a second deletion could delete a topic that was created in the meantime.
   * @throws the same errors as `send`
   */
  forward<Request, Response>(known: ControllerRequest<Request, Response>, request: Request, client: Forwarded): Promise<Response> {
    const isWanted = (): boolean => !client.connection.isClosed;
    let wasSent = false;
    return this.#retry(
      this.#options.requestTimeoutMs,
      isWanted,
      async (remainingMs) => {
        const { apiVersion } = client;
        if (this.#local?.isActive === true) {
          const response = this.decide(known, request, apiVersion, client);
          return this.#unlessFull(response, this.clientTimeoutMs);
        }
        // A request that waits for a handover must not delay those of other clients.
        const channel = known.movesLeaders === true ? 'Handover' : envelopeApi.name;
        const connection = await this.#connectionFor(channel, known.isReadOnly === true).catch((error: unknown) => {
          // The client may repeat a request that no controller got. It would not do that after REQUEST_TIMED_OUT.
          throw error instanceof NetworkError && !wasSent
            ? new KafkaError(ErrorCode.NOT_CONTROLLER, error.message, { cause: error })
            : error;
        });
        wasSent = true;
        const message = {
          // The forwarded request has its header, but not the size that begins a frame.
          requestData: Buffer.concat(requestFrame(known.api.request, request, apiVersion, 0, client.clientId)).subarray(4),
          requestPrincipal: encodePrincipal(client.user),
          clientHostAddress: addressBytes(client.clientHost),
        };
        const { errorCode, responseData } = await connection.send(envelopeApi, message, { timeoutMs: remainingMs });
        if (errorCode !== ErrorCode.NONE || responseData === null) throw new KafkaError(errorCode);
        await this.#catchUpAfter(known);
        const reader = new Reader(responseData);
        decodeResponseHeader(reader, known.api.response, apiVersion);
        return known.api.response.decode(reader, apiVersion) as unknown as Response;
      },
      // Another attempt after a handover has timed out would hold the writes with acks=1 twice as long.
      Math.min(this.clientTimeoutMs, known.movesLeaders === true ? HANDOVER_LIMIT_MS : Infinity),
    );
  }

  /**
   * Lets the controller of this node decide.
   * @param client whose quota for changes applies; null for requests of brokers
   * @throws KafkaError NOT_CONTROLLER if another node leads
   */
  async decide<Request, Response>(
    known: ControllerRequest<Request, Response> | undefined,
    request: Request,
    apiVersion: number,
    client: QuotaClient | null,
  ): Promise<Response> {
    if (known === undefined || this.#local === null) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    if ('voterChange' in known) return this.#changeVoters(known.voterChange(request)) as Promise<Response>;
    const { deleteTopicEnabled, hasAuthorizer } = this.#options;
    const strictSince = known.strictMutationsSince;
    const quota = client === null || strictSince === undefined ? null : this.#quotas.mutations(client, apiVersion >= strictSince);
    const details = {
      apiVersion,
      user: client?.user ?? '',
      dynamicConfig: this.#dynamicConfig,
      deleteTopicEnabled,
      hasAuthorizer,
      handovers: this.#local.handovers,
      takeMutations: quota?.take,
    };
    const response = await this.#local[known.movesLeaders === true ? 'decidePlanned' : 'decide'](
      (controller, context) => known.decide(controller, request, { ...context, ...details }),
      known.isForwarded ? 'applied' : 'committed',
    );
    const throttleTimeMs = quota?.throttleTimeMs() ?? 0;
    return (throttleTimeMs > 0 ? { ...(response as object), throttleTimeMs } : response) as Response;
  }

  /**
   * Waits until this node has the change that another node's controller has just made. Otherwise this node would not know a topic that it has
   * created, and a client would not find its own change on the same connection. No response has the offset of its records, so this asks for
   * the high watermark of the metadata log.
   */
  async #catchUpAfter<Request, Response>(known: ControllerRequest<Request, Response> | undefined): Promise<void> {
    if (known?.isForwarded !== true || known.isReadOnly === true || !this.#mayDescribeQuorum) return;
    const catchUp = async (): Promise<void> => {
      const connection = await this.#connection('CatchUp');
      const request = { topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] };
      const { errorCode, topics } = await connection.send(describeQuorumApi, request);
      if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) this.#mayDescribeQuorum = false;
      await this.#quorum.applied((topics[0]?.partitions[0]?.highWatermark ?? 0) - 1);
    };
    await new Promise<void>((resolve) => {
      const limit = this.#platform.timers.schedule(MAX_CATCH_UP_MS, resolve);
      const end = (): void => {
        limit.cancel();
        resolve();
      };
      // A failure must not reach the caller, which would repeat the change.
      catchUp().then(end, end);
    });
  }

  /** A request to the controller of this node has no time-out, unless the metadata log waits for room. The node could not even stop then. */
  #unlessFull<Response>(response: Promise<Response>, timeoutMs: number): Promise<Response> {
    const { timers } = this.#platform;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.#quorum.isWaitingForRoom) reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'The disk of the metadata log is full.'));
        else if (!this.#closed) timer = timers.schedule(timeoutMs, check);
      };
      let timer = timers.schedule(timeoutMs, check);
      void response.then(resolve, reject).then(() => timer.cancel());
    });
  }

  async #changeVoters(request: VoterChangeMessage): Promise<{ throttleTimeMs: number; errorCode: number; errorMessage: string | null }> {
    const { errorCode, errorMessage } = await this.#quorum.changeVoters(request);
    if (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    return { throttleTimeMs: 0, errorCode, errorMessage };
  }

  /** Call this when the active controller has changed. Waiting requests are repeated at once. */
  controllerChanged(): void {
    this.#mayDescribeQuorum = true;
    for (const giveUp of this.#pending) giveUp();
    for (const resume of this.#waiting.splice(0)) resume();
  }

  closeIdle(nodeId: number): void {
    this.#pool.closeIdle(nodeId);
  }

  close(): void {
    this.#closed = true;
    this.#pool.close();
    this.controllerChanged();
  }

  /**
   * The quorum learns of no election while it waits for the disk, so heartbeats then try one voter after the other. Otherwise the next
   * controller would fence this broker while it still acknowledges records alone.
   */
  #chooseHeartbeatTarget(): void {
    const { leaderId, isWaitingForDisk, voters } = this.#quorum;
    const { nodeId, hasResponded } = this.#heartbeatTarget;
    const next = voters[(voters.findIndex(({ id }) => id === nodeId) + 1) % voters.length];
    const foundId = hasResponded ? nodeId : (next?.id ?? leaderId);
    this.#heartbeatTarget = { nodeId: isWaitingForDisk ? foundId : leaderId, hasResponded: false };
  }

  async #connectionFor(channel: string, isReadOnly: boolean, nodeId?: number): Promise<BrokerConnection> {
    try {
      return await this.#connection(channel, nodeId);
    } catch (error) {
      const isRefused = error instanceof NetworkError && refusedHandshakes.includes(error.code);
      if (!isRefused || !isReadOnly) throw error;
      // After a mistake with certificates only open connections work, and `doctor` would conclude that no controller is active.
      return this.#connection('BrokerHeartbeat', nodeId);
    }
  }

  /** The controller handles the requests of a connection one after another, so a heartbeat must not wait behind a creation of topics. */
  async #connection(channel: string, nodeId: number = this.#quorum.leaderId): Promise<BrokerConnection> {
    const endpoint = this.#peers.endpoint(nodeId);
    if (endpoint === null || endpoint.nodeId === this.#options.nodeId) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    const opening = this.#pool.connection({ ...endpoint, rack: null }, channel);
    // A frozen controller accepts the connection and never responds. Waiting for the timeout would let its successor fence this broker.
    return this.#untilReplaced(opening);
  }

  /** Rejects with NOT_CONTROLLER if the active controller changes first. */
  #untilReplaced<T>(work: Promise<T>): Promise<T> {
    const { leaderId } = this.#quorum;
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        if (this.#quorum.leaderId !== leaderId) reject(new KafkaError(ErrorCode.NOT_CONTROLLER));
      };
      this.#pending.add(giveUp);
      void work.then(resolve, reject).then(() => this.#pending.delete(giveUp));
    });
  }

  /** @param retryMs how long to begin new attempts */
  async #retry<T>(
    timeoutMs: number,
    isWanted: () => boolean,
    attempt: (remainingMs: number) => Promise<T>,
    retryMs: number = timeoutMs,
  ): Promise<T> {
    const { clock, timers } = this.#platform;
    const deadline = clock.monotonic() + timeoutMs;
    const lastRetry = clock.monotonic() + retryMs;
    for (;;) {
      try {
        return await attempt(Math.max(1, Math.min(this.#options.socketTimeoutMs, deadline - clock.monotonic())));
      } catch (error) {
        // For its callers, a node that stops is one whose controller does not respond.
        // Most callers try again after any error, without a line in the log.
        logFailure(this.#platform.logger, 'silent', 'a request to the controller failed', error);
        if (this.#closed && error instanceof NetworkError) throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'The node is stopping.');
        if (this.#closed || !isWanted() || !isRetriableFailure(error) || clock.monotonic() + this.#options.retryBackoffMs >= lastRetry)
          throw error;
        await new Promise<void>((resolve) => {
          this.#waiting.push(resolve);
          timers.schedule(this.#options.retryBackoffMs, resolve, { keepAlive: false });
        });
      }
    }
  }
}

/** The 4 or 16 bytes of an IP address, as in Java's InetAddress. Host names, which the simulation uses, become 0.0.0.0. */
export function addressBytes(host: string): Uint8Array {
  const v4 = /^(?:::ffff:)?(\d+)\.(\d+)\.(\d+)\.(\d+)$/i.exec(host);
  if (v4 !== null) return Uint8Array.from(v4.slice(1), Number);
  const bytes = new Uint8Array(host.includes(':') ? 16 : 4);
  const [head = '', tail] = host.replace(/%.*$/, '').split('::');
  const groups = (text: string): number[] => (text === '' ? [] : text.split(':').map((group) => Number.parseInt(group, 16)));
  if (bytes.length === 4) return bytes;
  const put = (from: number, values: readonly number[]): void => {
    values.forEach((value, index) => bytes.set([value >> 8, value & 0xff], (from + index) * 2));
  };
  put(0, groups(head));
  if (tail !== undefined) put(8 - groups(tail).length, groups(tail));
  return bytes;
}
