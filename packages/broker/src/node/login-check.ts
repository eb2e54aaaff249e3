/**
 * Proves that the node could connect again. Open connections hide a wrong certificate or a deleted user until the next restart, so the
 * node logs in afresh to the controller and inter-broker listeners, as it would after a restart.
 */
import { type BrokerConfig, interNodeLogin, type SaslLogin } from '@millrace/config';
import { type ListenerIssuer, type LoginProblem, loginProblemText, type NodeUser } from '@millrace/config';
import type { MetadataUpdate } from '@millrace/metadata';
import { addressText, openConnection } from '@millrace/network-client';
import { NetworkError, type Platform, type Timer, type Tls, TLS_FAILED } from '@millrace/platform';
import { sleep, withTimeout } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError, type Tagged, type UnknownTag } from '@millrace/protocol/internal';
import { brokerUsersTags, ReportedUsers } from '../metadata/broker-users.js';
import { Deadline } from '../metadata/deadline.js';
import { aliveBrokers } from '../metadata/endpoints.js';
import { checkTicketOf, RefusedBrokers, refusingControllersTag } from '../metadata/refused-brokers.js';
import { ANONYMOUS } from '../network/client-connection.js';
import type { NodeSecurity } from './node-security.js';
import { controllerListener } from './part-options.js';
import type { SharedParts } from './shared-parts.js';

const INTERVAL_MS = 60_000;
/** Before the first check, and while there is a problem, so that a repair shows soon. */
const SHORT_INTERVAL_MS = 5000;
/** Between two checks. Anybody who reaches `/can-stop` can ask for one. */
const PAUSE_MS = 500;
/** A slower login goes on beside the next checks, so that a frozen peer does not delay them. */
const WAIT_MS = 2000;
/** After this time a peer counts as unreachable. A busy peer would log a handshake that ends sooner as a distrust of its certificate. */
const TIMEOUT_MS = 15_000;
/** A broker logs in to itself and to those with the next IDs, so that the work of a large cluster grows only with its size. */
const MAX_BROKERS = 6;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const MAX_REASON_LENGTH = 500;
const refusedLogins: readonly number[] = [
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.UNSUPPORTED_SASL_MECHANISM,
  ErrorCode.ILLEGAL_SASL_STATE,
];

interface Peer {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** The logins to one listener of one peer. */
interface Probe {
  isRunning: boolean;
  problem: LoginProblem | null;
  /** Whether the last login that has ended got no response. */
  hasTimedOut: boolean;
}

/** One of the listeners between nodes. */
interface Route {
  readonly listener: string;
  readonly sasl: SaslLogin | null;
  readonly peers: () => Peer[];
  /** By the ID of the peer. */
  probes: ReadonlyMap<number, Probe>;
  /** The address from which this node connects. ACLs can depend on it. */
  localHost: string | null;
  /**
   * A node need not trust its own certificate, or know its own PLAIN password or principal, as long as the others do. So such a failure
   * counts only after a success.
   */
  hasAcceptedItself: boolean;
  hasAuthorizedItself: boolean;
}

export class LoginCheck {
  readonly refusedBrokers: RefusedBrokers = new RefusedBrokers();
  readonly reportedUsers: ReportedUsers = new ReportedUsers();
  readonly #shared: SharedParts;
  readonly #security: NodeSecurity | null;
  readonly #routes: readonly Route[];
  #problems: readonly LoginProblem[] = [];
  #failure: string | null = null;
  #timer: Timer | null = null;
  /** The check that has not begun yet. */
  #next: Promise<void> | null = null;
  #last: Promise<void> = Promise.resolve();
  #lastEndMs = -Infinity;
  #isRunning = false;
  #storeChanges = 0;
  /** Counts the changes of stores, credentials and ACLs that concern this node. */
  #changes = 0;
  #askedTicket = 0;
  #doneTicket = 0;
  /** Tickets must be done in their order. */
  #lastAsked: Promise<void> = Promise.resolve();

  constructor(shared: SharedParts, security: NodeSecurity | null) {
    const { config, platform } = shared;
    this.#shared = shared;
    this.#security = security;
    this.#routes = [
      newRoute(config, controllerListener(config), () => this.#controllers()),
      ...(config.isBroker ? [newRoute(config, config.interBrokerListenerName, () => this.#brokers())] : []),
    ];
    if (this.isNeeded) platform.metrics.gauge('kafka.server:type=NodeSecurity,name=LoginProblems', () => this.#problems.length);
  }

  /** Those of the last check. */
  get problems(): readonly LoginProblem[] {
    return this.#problems;
  }

  get uncheckedPeers(): number[] {
    const { brokers } = this.#shared.quorum.image;
    return this.#routes
      .flatMap(({ probes }) => [...probes])
      .filter(([id, { isRunning, hasTimedOut }]) => isRunning && !hasTimedOut && brokers.get(id)?.fenced !== true)
      .map(([id]) => id);
  }

  get failure(): string | null {
    return this.#failure;
  }

  get isNeeded(): boolean {
    return this.#security !== null || this.#routes.some(({ sasl }) => sasl !== null);
  }

  get issuers(): ListenerIssuer[] {
    return this.#security?.issuers ?? [];
  }

  get storeChanges(): number {
    return this.#storeChanges;
  }

  get heartbeatTags(): UnknownTag[] {
    const users = brokerUsersTags(this.users);
    if (!this.isNeeded) return users;
    return [refusingControllersTag(this.#doneTicket, this.#problems, controllerListener(this.#shared.config)), ...users];
  }

  get users(): NodeUser[] {
    return this.#routes.flatMap((route) => {
      const user = this.#userOf(route);
      if (user === null) return [];
      const acls = this.#shared.authorizer?.dependenceOnAcls(user, this.#hostOf(route)) ?? null;
      const mechanism = route.sasl?.mechanism ?? null;
      const isRefused = this.#problems.some((problem) => problem.user === user && problem.mechanism === mechanism);
      return { listener: route.listener, user, mechanism, acls, isRefused };
    });
  }

  /** Call this when the node serves requests. */
  start(): void {
    if (!this.isNeeded || this.#shared.stops.hasBegun) return;
    this.#isRunning = true;
    this.#checkAfter(SHORT_INTERVAL_MS);
    if (this.#security === null) return;
    this.#security.onChanged = () => {
      this.#storeChanges++;
      this.#checkChange();
    };
    this.#security.peerTrial = (listener, next, inUse) => this.#tryStores(listener, next, inUse);
  }

  /** Kafka's protocol cannot force a change, so the cluster accepts one that locks out its nodes, and they report it at once. */
  publish({ changes }: MetadataUpdate): void {
    if (changes.scram.length + changes.acls.length === 0) return;
    const hasNewCredential = ({ user }: NodeUser): boolean => changes.scram.some((key) => key.endsWith(`:${user}`));
    const isChanged = (user: NodeUser): boolean => hasNewCredential(user) || (user.acls !== null && changes.acls.length > 0);
    if (this.#isRunning && this.users.some(isChanged)) this.#checkChange();
    // Until the brokers have tried the new password, a tool would take its correction for a lockout.
    const { quorum, platform } = this.#shared;
    const brokers = this.reportedUsers.ofRunningBrokers(quorum.image);
    if (brokers.some(({ users }) => users.some(hasNewCredential))) this.refusedBrokers.newTicket(platform.clock.now());
  }

  /** Returns the problems of a check that begins after this call. */
  async check(): Promise<readonly LoginProblem[]> {
    if (this.#isRunning) {
      this.#next ??= this.#last.then(() => this.#run());
      this.#last = this.#next;
      await this.#next;
    }
    return this.#problems;
  }

  checkIfAsked(response: Tagged, onChecked: () => void): void {
    const ticket = checkTicketOf(response);
    if (ticket === null || ticket === this.#askedTicket) return;
    this.#askedTicket = ticket;
    this.#lastAsked = Promise.all([this.check(), this.#lastAsked]).then(async () => {
      await new Deadline(this.#shared.platform, TIMEOUT_MS).until(() => this.uncheckedPeers.length === 0);
      this.#doneTicket = ticket;
      onChecked();
    });
  }

  close(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  #checkChange(): void {
    this.#changes++;
    void this.check();
  }

  #checkAfter(delayMs: number): void {
    if (!this.#isRunning) return;
    this.#timer?.cancel();
    this.#timer = this.#shared.platform.timers.schedule(delayMs, () => void this.check(), { keepAlive: false });
  }

  async #run(): Promise<void> {
    const { clock, timers, logger } = this.#shared.platform;
    await sleep(timers, Math.max(0, this.#lastEndMs + PAUSE_MS - clock.monotonic()), { keepAlive: false });
    this.#next = null;
    try {
      if (this.#isRunning) await this.#security?.refresh();
      const probing = Promise.all(this.#routes.flatMap((route) => this.#startProbes(route)));
      await withTimeout(timers, WAIT_MS, probing, () => [], { keepAlive: false });
      // A peer that has died since its last refusal must not seem to refuse still.
      for (const probe of this.#routes.flatMap(({ probes }) => [...probes.values()])) if (probe.isRunning) probe.problem = null;
      this.#report();
      this.#failure = null;
    } catch (error) {
      this.#failure = String(error);
      logger.error('cannot check whether this node can authenticate', { error: String(error) });
    }
    this.#lastEndMs = clock.monotonic();
    if (this.#next === null) this.#checkAfter(this.#problems.length > 0 ? SHORT_INTERVAL_MS : INTERVAL_MS);
  }

  #report(): void {
    if (!this.#isRunning) return;
    const found = [...(this.#security?.problems ?? []), ...this.#routes.flatMap((route) => this.#problemsOf(route))];
    const problems = found.map((problem) => ({ ...problem, reason: problem.reason.slice(0, MAX_REASON_LENGTH) }));
    const { logger } = this.#shared.platform;
    const known = new Set(this.#problems.map(loginProblemText));
    for (const text of problems.map(loginProblemText))
      if (!known.has(text)) logger.warn(`this node could not connect again after a restart: ${text}`);
    if (problems.length === 0 && known.size > 0) logger.info('this node can authenticate again');
    this.#problems = problems;
  }

  #startProbes(route: Route): Promise<void>[] {
    const tls = this.#security?.tlsAfterRestart(route.listener);
    const peers = tls === undefined && route.sasl === null ? [] : route.peers();
    const probeOf = ({ nodeId }: Peer): Probe => route.probes.get(nodeId) ?? { isRunning: false, problem: null, hasTimedOut: false };
    route.probes = new Map(peers.map((peer) => [peer.nodeId, probeOf(peer)]));
    return peers.filter((peer) => !probeOf(peer).isRunning).map((peer) => this.#runProbe(probeOf(peer), route, peer));
  }

  /** Checks skip a running probe, so it logs in again if something has changed since its start. */
  async #runProbe(probe: Probe, route: Route, peer: Peer): Promise<void> {
    const { clock } = this.#shared.platform;
    const checkStartMs = clock.monotonic();
    let changes: number;
    do {
      changes = this.#changes;
      const startMs = clock.monotonic();
      probe.isRunning = true;
      try {
        probe.problem = await this.#problemWith(route, peer, this.#security?.tlsAfterRestart(route.listener));
      } finally {
        probe.isRunning = false;
      }
      // A timer can fire a little early.
      probe.hasTimedOut = clock.monotonic() - startMs > TIMEOUT_MS - PAUSE_MS;
      // Its check has ended without it.
      if (this.#lastEndMs > checkStartMs) this.#report();
    } while (this.#changes !== changes);
  }

  #problemsOf(route: Route): LoginProblem[] {
    if (route.sasl === null && this.#security?.tlsAfterRestart(route.listener) === undefined) return [];
    const problems = Array.from(route.probes.values(), ({ problem }) => problem);
    return [...problems, this.#authorizationProblem(route)].filter((problem) => problem !== null);
  }

  /** The stores in use stay only while they are better. If a peer accepts nothing but the new ones, the cluster is moving to those. */
  async #tryStores(listener: string, next: Tls, inUse: Tls): Promise<string | null> {
    const route = this.#routes.find((one) => one.listener === listener);
    if (route === undefined) return null;
    const { timers } = this.#shared.platform;
    const peers = route.peers();
    const problemsWith = (tls: Tls): Promise<(LoginProblem | null)[]> =>
      Promise.all(peers.map((peer) => withTimeout(timers, WAIT_MS, this.#logIn(route, peer, tls), () => null, { keepAlive: false })));
    const [ofNext, ofInUse] = await Promise.all([problemsWith(next), problemsWith(inUse)]);
    if (ofInUse.some((problem, index) => problem !== null && ofNext[index] === null)) return null;
    const added = ofNext.find((problem, index) => problem !== null && ofInUse[index] === null) ?? null;
    return added === null ? null : `with the new ones, ${loginProblemText(added)}`;
  }

  async #problemWith(route: Route, peer: Peer, tls: Tls | undefined): Promise<LoginProblem | null> {
    if ((await this.#logIn(route, peer, tls)) === null) return null;
    // A peer that is just starting or stopping can look as if it refused.
    await sleep(this.#shared.platform.timers, PAUSE_MS, { keepAlive: false });
    const problem = await this.#logIn(route, peer, tls);
    // All nodes have the same SCRAM credentials.
    const isOfCluster = problem?.kind === 'credentials' && problem.mechanism?.startsWith('SCRAM') === true;
    return peer.nodeId !== this.#shared.config.nodeId || route.hasAcceptedItself || isOfCluster ? problem : null;
  }

  /** Also returns null for a peer that cannot be reached, which other checks report. */
  async #logIn(route: Route, peer: Peer, tls: Tls | undefined): Promise<LoginProblem | null> {
    if (!this.#isRunning) return null;
    const { platform, config } = this.#shared;
    const { listener, sasl } = route;
    let isConnected = false;
    const network: Platform['network'] = {
      listen: (options, accept) => platform.network.listen(options, accept),
      connect: async (options) => {
        const socket = await platform.network.connect({ ...options, ...(tls !== undefined && { tls }) });
        isConnected = true;
        route.localHost = socket.localHost;
        return socket;
      },
    };
    try {
      const connection = await openConnection(
        { host: peer.host, port: peer.port },
        {
          platform: { ...platform, network },
          clientId: `login-check-${config.nodeId}`,
          connectTimeoutMs: TIMEOUT_MS,
          requestTimeoutMs: TIMEOUT_MS + config.int('connection.failed.authentication.delay.ms'),
          maxInFlightRequests: 1,
          maxResponseBytes: MAX_RESPONSE_BYTES,
          sasl,
        },
      );
      connection.close();
      if (peer.nodeId === config.nodeId) route.hasAcceptedItself = true;
      return null;
    } catch (error) {
      const place = { listener, peer: { nodeId: peer.nodeId, address: addressText(peer) } };
      if (sasl !== null && error instanceof KafkaError && refusedLogins.includes(error.code)) {
        const user = this.#userOf(route);
        return { kind: 'credentials', ...place, reason: error.message, mechanism: sasl.mechanism, ...(user !== null && { user }) };
      }
      if (!(error instanceof NetworkError)) return null;
      if (error.code === TLS_FAILED) return { kind: 'tls', ...place, reason: error.message };
      // Node.js sends no alert if it does not trust the certificate of a client.
      const wasDropped = isConnected && tls?.cert !== undefined && ['ECONNRESET', 'EPIPE'].includes(error.code);
      const reason = 'the peer closes it after the handshake. It does not trust the certificate of this node, or has too many connections';
      return wasDropped ? { kind: 'tls', ...place, reason } : null;
    }
  }

  #authorizationProblem(route: Route): LoginProblem | null {
    const { authorizer } = this.#shared;
    const user = this.#userOf(route);
    if (authorizer === null || user === null) return null;
    if (authorizer.allowsClusterAction(user, this.#hostOf(route))) {
      route.hasAuthorizedItself = true;
      return null;
    }
    const reason = 'neither super.users nor an ACL gives it ClusterAction on the cluster';
    return route.hasAuthorizedItself ? { kind: 'authorization', listener: route.listener, user, reason } : null;
  }

  /** Null for a token, whose owner only the peer can tell. */
  #userOf({ listener, sasl }: Route): string | null {
    if (sasl === null) return this.#security === null ? ANONYMOUS : this.#security.userAfterRestart(listener);
    return sasl.mechanism === 'OAUTHBEARER' || sasl.tokenAuth ? null : sasl.username;
  }

  #hostOf({ localHost, peers }: Route): string {
    return localHost ?? peers().find(({ nodeId }) => nodeId === this.#shared.config.nodeId)?.host ?? '';
  }

  #controllers(): Peer[] {
    const { quorum, quorumPeers } = this.#shared;
    return quorum.voters.flatMap(({ id }) => quorumPeers.endpoint(id) ?? []);
  }

  #brokers(): Peer[] {
    const { quorum, config } = this.#shared;
    const brokers = aliveBrokers(quorum.image, config.interBrokerListenerName);
    const later = brokers.filter(({ nodeId }) => nodeId >= config.nodeId);
    const earlier = brokers.filter(({ nodeId }) => nodeId < config.nodeId);
    return [...later, ...earlier].slice(0, MAX_BROKERS);
  }
}

function newRoute(config: BrokerConfig, listener: string, peers: () => Peer[]): Route {
  return {
    listener,
    sasl: interNodeLogin(config, listener),
    peers,
    probes: new Map(),
    localHost: null,
    hasAcceptedItself: false,
    hasAuthorizedItself: false,
  };
}
