/**
 * TLS of a node: the keys and certificates of each listener, for its clients and for connections to the same listener of other nodes. Changed
 * files and settings apply without a restart.
 */
import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { tlsListeners, type BrokerConfig } from '@millrace/config';
import type { ListenerIssuer, LoginProblem } from '@millrace/config';
import { distinguishedName } from '@millrace/key-stores';
import type { Connection, ListenerTls, Platform, Timer, Tls } from '@millrace/platform';
import { ANONYMOUS } from '../network/client-connection.js';
import { ListenerStores, type PeerTrial, type Refusal } from './listener-stores.js';
import { StartError } from '../start-error.js';

const CHECK_INTERVAL_MS = 10_000;

export class NodeSecurity {
  /** Called when the stores in use, those after a restart, or their problems have changed. */
  onChanged: (() => void) | null = null;
  /** Null until the node knows the others. */
  peerTrial: PeerTrial | null = null;
  readonly #platform: Platform;
  readonly #config: () => BrokerConfig;
  readonly #listeners = new Map<string, ListenerStores>();
  #timer: Timer | null = null;
  #refreshing: Promise<void> = Promise.resolve();
  #isClosed = false;

  /**
   * @param config with the current dynamic settings
   * @param names of listeners with TLS
   * @throws StartError that names the setting and the file at fault
   */
  constructor(platform: Platform, config: () => BrokerConfig, names: readonly string[] = tlsListeners(config())) {
    this.#platform = platform;
    this.#config = config;
    try {
      for (const name of names) this.#listeners.set(name, new ListenerStores(platform, config(), name));
    } catch (error) {
      this.close();
      throw new StartError((error as Error).message, { cause: error });
    }
    this.#checkLater();
  }

  /** Undefined for a listener without TLS. */
  listener(name: string): ListenerTls | undefined {
    const stores = this.#listeners.get(name);
    if (stores === undefined) return undefined;
    return {
      current: () => stores.tls,
      onRefused: (client, reason) => {
        this.#platform.logger.warn(`refusing a connection from ${client}: ${reason}`, { listener: name });
      },
    };
  }

  /** A platform that connects with the TLS of a listener. */
  connectingTo(listenerName: string): Platform {
    const platform = this.#platform;
    const stores = this.#listeners.get(listenerName);
    if (stores === undefined) return platform;
    const { network } = platform;
    return {
      ...platform,
      network: {
        listen: (options, accept) => network.listen(options, accept),
        connect: (options) => network.connect({ ...options, tls: stores.tls }),
      },
    };
  }

  /** The name of a client by its certificate; null if no rule of ssl.principal.mapping.rules matches it. */
  userOf(listenerName: string, { peerCertificate }: Connection): string | null {
    const stores = this.#listeners.get(listenerName);
    return stores === undefined || peerCertificate === undefined ? ANONYMOUS : stores.mapper(distinguishedName(peerCertificate));
  }

  /** Undefined for a listener without TLS. */
  tlsAfterRestart(listenerName: string): Tls | undefined {
    return this.#listeners.get(listenerName)?.tlsAfterRestart;
  }

  /** The name that `userOf` would give this node. */
  userAfterRestart(listenerName: string): string | null {
    const stores = this.#listeners.get(listenerName);
    if (stores === undefined) return ANONYMOUS;
    const { cert, clientCertificates } = stores.tlsAfterRestart;
    // Without a listener of its own, the node cannot know whether the others ask for its certificate.
    if (cert === undefined || (stores.servesNodes && clientCertificates === 'none')) return ANONYMOUS;
    return stores.mapper(distinguishedName(new X509Certificate(cert).raw));
  }

  /** The stores that the last `refresh` could not use. */
  get problems(): LoginProblem[] {
    return [...this.#listeners].flatMap(([listener, { problem }]) =>
      problem === null ? [] : { kind: 'stores', listener, reason: problem },
    );
  }

  get issuers(): ListenerIssuer[] {
    return [...this.#listeners].flatMap(([listener, { issuers }]) => issuers.map((issuer) => ({ listener, ...issuer })));
  }

  /** Applies changed files and settings. */
  refresh(): Promise<void> {
    this.#refreshing = this.#refreshing.then(() => this.#refreshAll());
    return this.#refreshing;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const stores of this.#listeners.values()) stores.close();
  }

  async #refreshAll(): Promise<void> {
    const nodesFirst = [...this.#listeners.values()].toSorted((left, right) => Number(right.servesNodes) - Number(left.servesNodes));
    const state = (): unknown => nodesFirst.map(({ tls, tlsAfterRestart, problem }) => ({ tls, tlsAfterRestart, problem }));
    const before = state();
    const refusals: Refusal[] = [];
    for (const stores of nodesFirst) {
      const refusal = await stores.refresh(this.#config(), refusals, this.peerTrial);
      if (refusal !== null) refusals.push(refusal);
    }
    if (!isDeepStrictEqual(state(), before)) this.onChanged?.();
  }

  #checkLater(): void {
    const check = async (): Promise<void> => {
      await this.refresh();
      if (!this.#isClosed) this.#checkLater();
    };
    this.#timer = this.#platform.timers.schedule(CHECK_INTERVAL_MS, () => void check(), { keepAlive: false });
  }
}
