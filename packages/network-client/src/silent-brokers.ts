/**
 * Ends the connections to a broker that is silent and that the cluster has dropped. A host that vanishes closes nothing, so a client would
 * wait for `requestTimeoutMs` although other brokers have long taken over. Silence alone ends nothing: the broker may only be slow.
 */
import { NetworkError, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode } from '@millrace/protocol/internal';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { addressText, type BrokerNode } from './address.js';
import type { ClientSettings } from './client-options.js';
import type { ClusterMetadata } from './cluster-metadata.js';
import type { ConnectionPool } from './connection-pool.js';

const SILENCE_MS = 1_500;
/** A coordinator is silent during a whole rebalance, so this is what each member of a large group costs the cluster. */
const REQUEST_INTERVAL_MS = 2_000;

export class SilentBrokers {
  readonly #settings: ClientSettings;
  readonly #pool: ConnectionPool;
  readonly #metadata: ClusterMetadata;
  /** Addresses that the cluster has ever listed. That of a load balancer is in no list, and a broker that has moved keeps its ID. */
  readonly #listed = new Set<string>();
  /** Addresses that owe a list of brokers. */
  readonly #asked = new Set<string>();
  #timer: Timer | null = null;
  #nextRequestMs = -Infinity;

  constructor(settings: ClientSettings, pool: ConnectionPool, metadata: ClusterMetadata) {
    this.#settings = settings;
    this.#pool = pool;
    this.#metadata = metadata;
    metadata.onUpdate(({ brokers }) => {
      for (const node of brokers.values()) this.#listed.add(addressText(node));
    });
  }

  /** Call it when a broker begins to owe something. An idle client has no timer. */
  watch(delayMs: number = SILENCE_MS): void {
    // The list of controllers has all voters, whether they run or not.
    if (this.#timer !== null || this.#settings.usesControllers) return;
    this.#timer = this.#settings.platform.timers.schedule(delayMs, () => this.#check(), { keepAlive: false });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #check(): void {
    this.#timer = null;
    const sinceMs = this.#pool.silentSinceMs();
    if (sinceMs.size === 0) return;
    const nowMs = this.#settings.platform.clock.monotonic();
    const leftMs = Math.max(Math.min(...sinceMs.values()) + SILENCE_MS, this.#nextRequestMs) - nowMs;
    // A request that is sent later becomes due after the next check, so it need not move the timer.
    this.watch(leftMs < 1 ? SILENCE_MS : Math.min(leftMs, SILENCE_MS));
    const witness = leftMs < 1 ? this.#witness(this.#silent()) : undefined;
    if (witness === undefined) return;
    this.#nextRequestMs = nowMs + REQUEST_INTERVAL_MS;
    void this.#ask(witness);
  }

  #silent(): string[] {
    const lastMs = this.#settings.platform.clock.monotonic() - SILENCE_MS + 1;
    return [...this.#pool.silentSinceMs()].flatMap(([address, sinceMs]) => (sinceMs < lastMs && this.#listed.has(address) ? address : []));
  }

  /** A broker that can report on a silent one. It may be silent itself, if it holds a join. An open connection saves a login. */
  #witness(silent: readonly string[]): BrokerNode | undefined {
    const costOf = (node: BrokerNode): number => {
      if (silent.includes(addressText(node))) return Number.MAX_SAFE_INTEGER;
      const connection = this.#pool.openedConnection(node);
      return connection?.inFlightCount === 0 && connection.throttledMs === 0 ? 0 : 1 + this.#pool.failures(node);
    };
    const others = [...this.#metadata.view.brokers.values()].filter(
      (node) => !this.#asked.has(addressText(node)) && silent.some((address) => address !== addressText(node)),
    );
    const costs = others.map(costOf);
    const leastCost = Math.min(...costs);
    const best = others.filter((_, index) => costs[index] === leastCost);
    return best.length < 2 ? best[0] : best[this.#settings.platform.random.below(best.length)];
  }

  /** It does not share a refresh of the metadata, because that may wait for the silent broker. */
  async #ask(witness: BrokerNode): Promise<void> {
    this.#asked.add(addressText(witness));
    try {
      const connection = await this.#pool.connection(witness);
      const { errorCode, brokers } = await connection.send(metadataApi, { topics: [] });
      // A cluster whose controller is starting lists no broker.
      if (errorCode !== ErrorCode.NONE || brokers.length === 0) return;
      const listed = new Set(brokers.map(addressText));
      for (const address of listed) this.#listed.add(address);
      const reason = `the broker does not respond, and ${connection.where} does not list it in the cluster`;
      for (const address of this.#silent())
        if (!listed.has(address)) this.#pool.disconnect(address, new NetworkError('EHOSTUNREACH', reason));
    } catch (error) {
      logFailure(this.#settings.platform.logger, 'debug', 'the list of brokers could not be requested', error);
    } finally {
      this.#asked.delete(addressText(witness));
    }
  }
}
