/** The key store and trust store of one listener: those in use, those that the settings name now, and those that a start would read. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { BrokerConfig } from '@millrace/config';
import { chainValidity, checkSuccessor, principalMapper, tlsSettings, type PrincipalMapper, type Validity } from '@millrace/key-stores';
import type { Platform, Tls } from '@millrace/platform';
import { CertificateExpiry } from './certificate-expiry.js';
import { readTlsFrom, readTlsTask, type TlsSources } from './read-tls-task.js';
import { handshakeProblem } from './tls-trial.js';

interface Stores {
  readonly sources: TlsSources;
  readonly tls: Tls;
  readonly chain: readonly Validity[];
}

/** A key store or trust store that a listener between nodes has refused. */
export interface Refusal {
  readonly reason: string;
  /** Whether it is this key store or trust store. */
  readonly includes: (tls: Tls) => boolean;
}

/** Returns why other nodes would refuse `next`, although they accept the stores in use. Null if they would not. */
export type PeerTrial = (listener: string, next: Tls, inUse: Tls) => Promise<string | null>;

export class ListenerStores {
  readonly mapper: PrincipalMapper;
  /** Whether other nodes connect to this node here. */
  readonly servesNodes: boolean;
  readonly #platform: Platform;
  readonly #name: string;
  /** It stays as long as the listener is open, whatever a dynamic listener.security.protocol.map says. */
  readonly #isSasl: boolean;
  /** The settings with which the listener is opened. */
  readonly #fixed: BrokerConfig;
  readonly #expiry: CertificateExpiry | null;
  #inUse: Stores;
  #latest: Stores;
  #atStart: Stores;
  #problem: string | null = null;
  #warning: string | null = null;

  constructor(platform: Platform, config: BrokerConfig, name: string) {
    this.#platform = platform;
    this.#name = name;
    this.#fixed = config;
    this.#isSasl = config.listenerProtocols.get(name) === 'SASL_SSL';
    this.mapper = principalMapper(this.#settingOf(config, 'ssl.principal.mapping.rules') ?? 'DEFAULT');
    const sources = this.#sourcesOf(config);
    const tls = readTlsFrom(sources, platform.clock.now());
    this.#inUse = { sources, tls, chain: chainValidity(tls) };
    this.#latest = this.#inUse;
    this.#atStart = this.#inUse;
    const isBound = config.listeners.some(({ listenerName }) => listenerName === name);
    this.servesNodes = isBound && (name === config.controllerListenerNames[0] || name === config.interBrokerListenerName);
    if (isBound && tls.key === undefined)
      throw new TypeError(`Listener ${name} needs a private key and its certificate: set ssl.keystore.location`);
    if (isBound) this.#checkTrust(tls);
    if (isBound && tls.clientCertificates === 'requested' && tls.ca === undefined)
      platform.logger.warn(`listener ${name} accepts client certificates of all public CAs. Set ssl.truststore.location`);
    this.#expiry = tls.cert === undefined ? null : new CertificateExpiry(platform, name, () => this.#inUse.chain);
  }

  get tls(): Tls {
    return this.#inUse.tls;
  }

  get issuers(): Validity[] {
    return this.#inUse.chain.slice(1);
  }

  /** A node that starts must reach the controllers before it can know its dynamic settings. */
  get tlsAfterRestart(): Tls {
    return (this.#name === this.#fixed.controllerListenerNames[0] ? this.#atStart : this.#latest).tls;
  }

  /** Why the node would not start or connect with the files and settings of the last `refresh`; null if no reason is known. */
  get problem(): string | null {
    return this.#problem;
  }

  /**
   * Reads the stores again if a file or setting has changed, and keeps the old ones if the new ones cannot be used. The next call tries
   * again, because a certificate can become valid with time.
   * @param refusals those of other listeners. A mistake in a shared file would lock out the clients of this one too.
   */
  async refresh(config: BrokerConfig, refusals: readonly Refusal[], peerTrial: PeerTrial | null): Promise<Refusal | null> {
    let problem: string | null = null;
    let refusal: Refusal | null = null;
    try {
      this.#latest = await this.#read(config);
      refusal = await this.#refusalOf(this.#latest.tls, refusals);
      problem = refusal?.reason ?? null;
    } catch (error) {
      problem = (error as Error).message;
    }
    // A restart is one way to change the names, so other names are a problem only if the advertised host is lost.
    const warning = problem ?? this.#whyNoSuccessor(config) ?? (await this.#whyPeersRefuse(peerTrial));
    if (warning === null) this.#use(this.#latest);
    else if (warning !== this.#warning)
      this.#platform.logger.warn(`keeping the old key store and trust store: ${warning}`, { listener: this.#name });
    this.#warning = warning;
    const startProblem = await this.#readForStart();
    this.#problem = problem ?? this.#whyHostIsLost(config) ?? startProblem;
    this.#expiry?.check();
    return refusal;
  }

  close(): void {
    this.#expiry?.close();
  }

  #use(stores: Stores): void {
    if (stores === this.#inUse) return;
    this.#inUse = stores;
    this.#platform.logger.info('new connections use the changed key store and trust store', { listener: this.#name });
  }

  /**
   * The other nodes are not asked. If all of them got a new CA at once, each would wait for the others for ever. Stores that are no
   * worse than those in use pass, because a node does not have to trust its own certificate.
   */
  async #refusalOf(next: Tls, refusals: readonly Refusal[]): Promise<Refusal | null> {
    const { tls: old } = this.#inUse;
    if (next === old) return null;
    if (!this.servesNodes) return refusals.find(({ includes }) => includes(next) && !includes(old)) ?? null;
    const problem = await handshakeProblem(this.#platform, next);
    if (problem === null || (await handshakeProblem(this.#platform, old)) !== null) return null;
    return {
      reason: `nodes with the new key store and trust store could not connect to each other on listener ${this.#name}: ${problem}`,
      includes: (tls) => (next.cert === old.cert ? isDeepStrictEqual(tls.ca, next.ca) : tls.cert === next.cert),
    };
  }

  /** Only a node that nobody connects to on this listener may wait for the others, because they do not wait for it. */
  async #whyPeersRefuse(peerTrial: PeerTrial | null): Promise<string | null> {
    if (peerTrial === null || this.servesNodes || this.#latest === this.#inUse) return null;
    return peerTrial(this.#name, this.#latest.tls, this.tls);
  }

  #whyNoSuccessor(config: BrokerConfig): string | null {
    if (this.#latest === this.#inUse) return null;
    const allows = (name: string): boolean => this.#settingOf(config, name)?.toLowerCase() === 'true';
    try {
      checkSuccessor(this.tls, this.#latest.tls, {
        dnChanges: allows('ssl.allow.dn.changes'),
        sanChanges: allows('ssl.allow.san.changes'),
      });
      return null;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** The listener does not serve a certificate that lacks a name, so no handshake can show this before the restart. */
  #whyHostIsLost(config: BrokerConfig): string | null {
    const { tls: next } = this.#latest;
    if (next === this.tls) return null;
    // A client decides for itself whether it verifies the name, but only nodes use a controller listener.
    const endpoints = [...config.advertisedListeners, ...(next.verifiesHostName ? config.advertisedControllerListeners : [])];
    const endpoint = endpoints.find(({ listenerName }) => listenerName === this.#name);
    if (endpoint === undefined) return null;
    const host = endpoint.host || 'localhost';
    if (isForHost(next, host) || !isForHost(this.tls, host)) return null;
    return `the new certificate is not for the advertised host ${host}, so connections to it would fail after a restart`;
  }

  /** Returns why that fails. Dynamic settings can hide files that a start still needs. */
  async #readForStart(): Promise<string | null> {
    try {
      this.#atStart = await this.#read(this.#fixed);
      return null;
    } catch (error) {
      return `a start reads the stores of server.properties: ${(error as Error).message}`;
    }
  }

  /** @throws KeyStoreError */
  async #read(config: BrokerConfig): Promise<Stores> {
    const { clock, compute } = this.#platform;
    const sources = this.#sourcesOf(config);
    const known = [this.#inUse, this.#latest, this.#atStart].find((stores) => isDeepStrictEqual(stores.sources, sources));
    if (known !== undefined && clock.now() <= (known.chain[0]?.untilMs ?? Infinity)) return known;
    const tls = await compute.run(readTlsTask, { ...sources, nowMs: clock.now() });
    // If the stores in use require no certificate, keeping them would let in even more clients.
    if (this.tls.clientCertificates === 'required' && this.tls.ca !== undefined) this.#checkTrust(tls);
    return { sources, tls, chain: chainValidity(tls) };
  }

  #checkTrust({ clientCertificates, ca }: Tls): void {
    if (clientCertificates !== 'required' || ca !== undefined) return;
    throw new TypeError(
      `Listener ${this.#name} has ssl.client.auth=required and no trust store, so it would accept client certificates of all public CAs: set ssl.truststore.location`,
    );
  }

  #sourcesOf(config: BrokerConfig): TlsSources {
    const settings = Object.fromEntries(tlsSettings.map((name) => [name, this.#settingOf(config, name)])) as TlsSources['settings'];
    const paths = [settings['ssl.keystore.location'], settings['ssl.truststore.location']].flatMap((path) => path || []);
    return { settings, files: Object.fromEntries(paths.map((path) => [path, this.#contentOf(path)])) };
  }

  #contentOf(path: string): Uint8Array | string {
    try {
      return this.#platform.files.readAll(path);
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** A listener can have settings of its own: `listener.name.internal.ssl.keystore.location`. */
  #settingOf(config: BrokerConfig, name: string): string | null {
    const own = `listener.name.${this.#name.toLowerCase()}.${name}`;
    const { dynamicBroker, dynamicDefault, static: fixed } = config.layers;
    const text = dynamicBroker.get(own) ?? dynamicDefault.get(own) ?? fixed.get(own)?.text;
    if (text !== undefined) return text.trim();
    // As in Kafka, clients that log in need a certificate only if the listener itself says so (KIP-684).
    const isForOthers = name === 'ssl.client.auth' && this.#isSasl;
    return config.isGiven(name) && !isForOthers ? config.text(name) : null;
  }
}

/** Whether a client that connects to this host name or address accepts the names in the certificate. */
function isForHost({ cert }: Tls, host: string): boolean {
  if (cert === undefined) return false;
  const certificate = new X509Certificate(cert);
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
}
