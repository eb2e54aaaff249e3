/**
 * Which brokers respond right now. A frozen broker keeps its connections open, and the controller needs a whole session to fence it, or
 * never does without a quorum. So the console asks each broker itself, twice a second, for as long as somebody looks at a page.
 */
import { Admin, type ClientOptions, type ClusterDescription } from '@millrace/client';
import { type Network, NetworkError, nodePlatform, type Platform, type Timer, TLS_FAILED } from '@millrace/platform';
import { type Address, addressText, remoteAddressOf } from '@millrace/text/address';
import type { ClusterStatus } from './api.js';
import { ConsoleError } from './errors.js';
import { SilentAddresses } from './silent-addresses.js';

const TICK_MS = 500;
/** Ticks are counted instead of time, so that a pause of the console itself is not blamed on the brokers. */
const TICKS_UNTIL_SILENT = 4;
const TICKS_UNTIL_IDLE = 30;
/** An election is over by then. */
const TICKS_WITHOUT_CONTROLLER = 4;
const PROBE_TIMEOUT_MS = 10_000;

interface Probe {
  /** It connects to one address only. */
  readonly admin: Admin;
  /** Since the last response or refusal. Null while no request is on its way. */
  waitedTicks: number | null;
  /** Null if the broker responds. */
  failure: NetworkError | null;
  /** Its last response. */
  seen: ClusterDescription | null;
}

export class BrokerWatch {
  /** Called when a broker fails or comes back, while others respond. */
  onChange: () => void = () => {};
  /** For the clients that read. Their requests to a silent broker fail at once, so that they go on to another. */
  readonly platform: Platform;
  readonly #direct: Platform;
  readonly #client: ClientOptions;
  readonly #bootstrap: readonly Address[];
  readonly #silent: SilentAddresses;
  readonly #probes = new Map<string, Probe>();
  readonly #listeners = new Set<() => void>();
  #brokers: ClusterDescription['brokers'] = [];
  #timer: Timer | null = null;
  #idleTicks = 0;
  #ticksWithoutController = 0;
  /** Some hosted services never name a controller. */
  #hasHadController = false;
  #downIds = '';
  #isClosed = false;

  constructor(client: ClientOptions, bootstrapServers: string) {
    this.#client = client;
    this.#direct = client.platform ?? nodePlatform({ log: { level: 'silent' } });
    this.#bootstrap = bootstrapServers.split(',').flatMap((one) => remoteAddressOf(one.trim().replace(/^\w+:\/\//, '')) ?? []);
    this.#silent = new SilentAddresses(this.#direct.network);
    this.platform = { ...this.#direct, network: this.#silent };
  }

  /** Somebody looks at a page. */
  keepWatching(): void {
    this.#idleTicks = 0;
    if (this.#timer === null && !this.#isClosed) this.#tick();
  }

  get status(): ClusterStatus {
    const down = this.#brokers.flatMap((broker) => {
      const failure = this.#failureAt(broker);
      return failure === null ? [] : [{ nodeId: broker.nodeId, isFenced: broker.isFenced, error: failure.message }];
    });
    return { down, isUnreachable: this.totalFailure !== null, lacksController: this.#ticksWithoutController >= TICKS_WITHOUT_CONTROLLER };
  }

  /** Null unless every address fails. */
  get totalFailure(): NetworkError | null {
    const failures = [...this.#probes.values()].map(({ failure }) => failure);
    return failures.includes(null) ? null : (failures[0] ?? null);
  }

  /** Whether requests can hang. Clients send nothing to a fenced broker. */
  get isOutage(): boolean {
    const { down, isUnreachable, lacksController } = this.status;
    return isUnreachable || lacksController || down.some(({ isFenced }) => !isFenced);
  }

  isDown(nodeId: number): boolean {
    return this.#brokers.some((broker) => broker.nodeId === nodeId && this.#failureAt(broker) !== null);
  }

  /** For a call that only this broker can answer. @throws ConsoleError as soon as the broker is known to be down */
  async unlessDown<T>(nodeId: number, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const stop = new AbortController();
    const check = (): void => {
      if (this.isDown(nodeId)) stop.abort(new ConsoleError(503, 'OUTAGE', `Only broker ${nodeId} knows this, and it does not respond.`));
    };
    check();
    stop.signal.throwIfAborted();
    this.#listeners.add(check);
    try {
      return await call(stop.signal);
    } finally {
      this.#listeners.delete(check);
    }
  }

  /** Asks each broker that is not fenced on its own. The result of one that is down is null. @throws the other failures */
  fromEach<T>({ brokers }: ClusterDescription, ask: (nodeId: number, signal: AbortSignal) => Promise<T>): Promise<(T | null)[]> {
    const askOne = (nodeId: number): Promise<T | null> =>
      this.unlessDown(nodeId, (signal) => ask(nodeId, signal)).catch((error: unknown) => {
        if (error instanceof ConsoleError && this.totalFailure === null) return null;
        throw this.totalFailure ?? error;
      });
    return Promise.all(brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => askOne(nodeId)));
  }

  /** Returns null if `reading` is still running after `waitMs` of an outage. */
  async unlessStuck<T>(reading: Promise<T>, waitMs: number): Promise<{ readonly value: T } | null> {
    const { clock } = this.#direct;
    const startMs = clock.monotonic();
    let check = (): void => {};
    const stuck = new Promise<null>((resolve) => {
      check = () => {
        if (this.isOutage && clock.monotonic() - startMs >= waitMs) resolve(null);
      };
    });
    this.#listeners.add(check);
    try {
      return await Promise.race([reading.then((value) => ({ value })), stuck]);
    } finally {
      this.#listeners.delete(check);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await Promise.all([...this.#probes.keys()].map((address) => this.#drop(address)));
  }

  #failureAt(address: Address): NetworkError | null {
    return this.#probes.get(addressText(address))?.failure ?? null;
  }

  #tick(): void {
    // A request that still waits needs the watch too.
    this.#idleTicks = this.#listeners.size > 0 ? 0 : this.#idleTicks + 1;
    const isIdle = this.#idleTicks > TICKS_UNTIL_IDLE;
    const wanted = new Map(isIdle ? [] : [...this.#bootstrap, ...this.#brokers].map((address) => [addressText(address), address]));
    for (const address of this.#probes.keys()) if (!wanted.has(address)) void this.#drop(address);
    for (const [text, address] of wanted) this.#advance(text, this.#probes.get(text) ?? this.#add(address));
    const views = [...this.#probes.values()].flatMap(({ failure, seen }) => (failure === null && seen !== null ? [seen] : []));
    const isSuspect = this.#hasHadController || this.status.down.length > 0;
    const lacksController = isSuspect && views.length > 0 && views.every(({ controllerId }) => controllerId === -1);
    this.#ticksWithoutController = lacksController ? this.#ticksWithoutController + 1 : 0;
    this.#timer = isIdle ? null : this.#direct.timers.schedule(TICK_MS, () => this.#tick(), { keepAlive: false });
    if (!isIdle) this.#reportChange();
    for (const listener of this.#listeners) listener();
  }

  #reportChange(): void {
    const { down, isUnreachable } = this.status;
    const downIds = down.map(({ nodeId }) => nodeId).join();
    if (downIds !== this.#downIds && !isUnreachable) this.onChange();
    this.#downIds = downIds;
  }

  #add({ host, port }: Address): Probe {
    const address = addressText({ host, port });
    const { network } = this.#direct;
    const pinned: Network = {
      listen: (options, accept) => network.listen(options, accept),
      connect: (options) => network.connect({ ...options, host, port }),
    };
    const admin = new Admin({
      ...this.#client,
      bootstrapServers: address,
      platform: { ...this.#direct, network: pinned },
      requestTimeoutMs: PROBE_TIMEOUT_MS,
      defaultApiTimeoutMs: PROBE_TIMEOUT_MS,
      reconnectBackoffMaxMs: TICK_MS,
      enableMetricsPush: false,
    });
    const probe: Probe = { admin, waitedTicks: null, failure: null, seen: null };
    const waitAnew = (): void => {
      if (probe.waitedTicks !== null) probe.waitedTicks = 0;
    };
    // Over a long distance, the many steps of a login take their time.
    admin.on('request', ({ error }) => {
      if (error === null) waitAnew();
    });
    admin.on('connectFailed', ({ error }) => {
      if (!(error instanceof NetworkError) || error.code === 'ETIMEDOUT' || this.#probes.get(address) !== probe) return;
      // The other clients get this failure quickly by themselves, and it says more than silence.
      this.#silent.delete(address);
      probe.failure = error;
      waitAnew();
    });
    this.#probes.set(address, probe);
    return probe;
  }

  #advance(address: string, probe: Probe): void {
    if (probe.waitedTicks === null) {
      void this.#ask(address, probe);
      return;
    }
    probe.waitedTicks++;
    if (probe.waitedTicks < TICKS_UNTIL_SILENT || probe.failure?.code === 'ETIMEDOUT') return;
    probe.failure = new NetworkError('ETIMEDOUT', `no response from ${address}`);
    this.#silent.add(address, probe.failure);
  }

  async #ask(address: string, probe: Probe): Promise<void> {
    probe.waitedTicks = 0;
    const result = await probe.admin.describeCluster({ includeFencedBrokers: true }).catch((error: Error) => error);
    probe.waitedTicks = null;
    if (this.#probes.get(address) !== probe) return;
    if (result instanceof NetworkError && result.code !== TLS_FAILED) return;
    this.#silent.delete(address);
    probe.failure = result instanceof NetworkError ? result : null;
    if (result instanceof Error) return;
    probe.seen = result;
    this.#hasHadController ||= result.controllerId !== -1;
    // A broker that knows no controller may be cut off, and then its list is old.
    if (result.controllerId !== -1 || this.#brokers.length === 0)
      this.#brokers = result.brokers.toSorted((left, right) => left.nodeId - right.nodeId);
  }

  async #drop(address: string): Promise<void> {
    const probe = this.#probes.get(address);
    this.#probes.delete(address);
    this.#silent.delete(address);
    await probe?.admin.close();
  }
}
