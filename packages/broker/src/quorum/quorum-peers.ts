/** Sends requests to the other nodes of the metadata quorum, and knows their addresses. */
import { type BrokerConnection, ConnectionPool, type ConnectTimeouts, type SaslOptions, Traffic } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { KRAFT_VERSION_FEATURE } from '@millrace/metadata';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { bootstrapServerId, type KraftVersionRange, type RaftRequest, type VoterEndpoint, type VoterSet } from '@millrace/raft';
import { type QuorumEndpoint, raftCall, type ReadResponse, type WireLimits } from './raft-wire.js';

export interface QuorumPeersOptions extends WireLimits {
  readonly nodeId: number;
  /** The first of controller.listener.names. The nodes of the quorum use this listener. */
  readonly listenerName: string;
  /** controller.quorum.request.timeout.ms */
  readonly requestTimeoutMs: number;
  /** controller.quorum.retry.backoff.ms */
  readonly retryBackoffMs: number;
  readonly fetchMaxWaitMs: number;
  /** controller.quorum.bootstrap.servers */
  readonly bootstrapServers: readonly { readonly host: string; readonly port: number }[];
  readonly connectTimeouts: ConnectTimeouts;
  /** How this node logs in to others; null if the listener has no logins. */
  readonly sasl: SaslOptions | null;
}

/** A response always has at least one complete batch, so it can be larger than controller.quorum.fetch.max.bytes. */
const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;

export class QuorumPeers {
  readonly #options: QuorumPeersOptions;
  readonly #pool: ConnectionPool;
  readonly #endpoints = new Map<number, QuorumEndpoint>();
  /** The listeners of this node, which it announces while it leads. */
  #own: readonly VoterEndpoint[] = [];

  constructor(platform: Platform, options: QuorumPeersOptions) {
    this.#options = options;
    this.learn(options.bootstrapServers.map(({ host, port }, index) => ({ nodeId: bootstrapServerId(index), host, port })));
    const traffic = new Traffic(platform.clock);
    platform.metrics.attributes('kafka.server:type=raft-channel-metrics', traffic.readings);
    this.#pool = new ConnectionPool({
      platform,
      trafficOf: () => traffic,
      clientId: `raft-client-${options.nodeId}`,
      requestTimeoutMs: options.requestTimeoutMs,
      ...options.connectTimeouts,
      maxInFlightRequests: 1,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      reconnectBackoffMs: options.retryBackoffMs,
      reconnectBackoffMaxMs: options.requestTimeoutMs / 2,
      sasl: options.sasl,
    });
  }

  get ownEndpoints(): readonly VoterEndpoint[] {
    return this.#own;
  }

  setOwnEndpoints(endpoints: readonly VoterEndpoint[]): void {
    this.#own = endpoints;
    this.learnListeners(this.#options.nodeId, endpoints);
  }

  /** Remembers the addresses of the voters. */
  learnVoters(voters: VoterSet): void {
    for (const voter of voters) this.learnListeners(voter.id, voter.endpoints);
  }

  learnListeners(nodeId: number, endpoints: readonly VoterEndpoint[]): void {
    const listener = endpoints.find(({ name }) => name === this.#options.listenerName) ?? endpoints[0];
    if (listener !== undefined && listener.port > 0) this.learn([{ nodeId, host: listener.host, port: listener.port }]);
  }

  learn(endpoints: readonly QuorumEndpoint[]): void {
    for (const endpoint of endpoints) this.#endpoints.set(endpoint.nodeId, endpoint);
  }

  endpoint(nodeId: number): QuorumEndpoint | null {
    return this.#endpoints.get(nodeId) ?? null;
  }

  /** @throws NetworkError or KafkaError without a response, Error if the address of the node is unknown */
  async send(to: number, request: RaftRequest): Promise<ReadResponse['response']> {
    const endpoint = this.#endpoints.get(to);
    if (endpoint === undefined) throw new Error(`the address of node ${to} of the metadata quorum is not known`);
    const call = raftCall(request, this.#own, this.#options);
    // A vote must not wait behind a fetch, to which the leader responds only when it has new records.
    const isFetch = request.type === 'fetch' || request.type === 'fetchSnapshot';
    const connection = await this.#pool.connection({ ...endpoint, rack: null }, isFetch ? 'fetch' : 'election');
    const timeoutMs = this.#options.requestTimeoutMs + (request.type === 'fetch' ? request.maxWaitMs : 0);
    try {
      const read = call.read((await connection.send(call.api, call.message, { timeoutMs })) as never);
      this.learn(read.endpoints);
      return read.response;
    } catch (error) {
      // The voter is older than Kafka 4.0. Raft then holds the election without pre-votes.
      const hasNoPreVote = request.type === 'vote' && error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION;
      if (!hasNoPreVote) throw error;
      return { type: 'vote', errorCode: error.code, leaderId: -1, leaderEpoch: -1, voteGranted: false };
    }
  }

  /**
   * For requests outside of Raft.
   * @param registered the listeners of a controller that is no voter
   * @throws NetworkError, or Error if the address of the node is unknown
   */
  async connection(nodeId: number, registered: readonly VoterEndpoint[], channel: string): Promise<BrokerConnection> {
    const endpoint = this.#endpoints.get(nodeId) ?? registered.find(({ name }) => name === this.#options.listenerName);
    if (endpoint === undefined) throw new Error(`the address of node ${nodeId} is not known`);
    return this.#pool.connection({ nodeId, host: endpoint.host, port: endpoint.port, rack: null }, channel);
  }

  /** Which levels of kraft.version a new voter supports; null if it cannot be reached. */
  async kraftVersions(nodeId: number, endpoints: readonly VoterEndpoint[]): Promise<KraftVersionRange | null> {
    const endpoint = endpoints.find(({ name }) => name === this.#options.listenerName);
    if (endpoint === undefined) return null;
    try {
      const connection = await this.#pool.connection({ nodeId, host: endpoint.host, port: endpoint.port, rack: null }, 'election');
      const software = { clientSoftwareName: 'millrace', clientSoftwareVersion: '1' };
      const { errorCode, supportedFeatures } = await connection.send(apiVersionsApi, (version) => (version >= 3 ? software : {}) as never, {
        maxVersion: 4,
      });
      if (errorCode !== ErrorCode.NONE) return null;
      const range = supportedFeatures.find(({ name }) => name === KRAFT_VERSION_FEATURE);
      return { minKraftVersion: range?.minVersion ?? 0, maxKraftVersion: range?.maxVersion ?? 0 };
    } catch {
      return null;
    }
  }

  closeIdle(nodeId: number): void {
    this.#pool.closeIdle(nodeId);
  }

  close(): void {
    this.#pool.close();
  }
}
