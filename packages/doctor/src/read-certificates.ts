/** The certificates that the TLS listeners of the cluster present. */
import { parseListeners, parseProtocolMap } from '@millrace/config';
import type { QuorumDescription } from '@millrace/admin';
import { type Network, NetworkError, type PresentedCertificate, type Tls } from '@millrace/platform';
import { type BrokerFacts, type CertificateFacts, isUp, valueOf } from '@millrace/rules';
import { addressText } from '@millrace/text/address';

interface TlsListener {
  readonly nodeId: number;
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

const HANDSHAKE_TIMEOUT_MS = 3_000;

export interface CertificateReading {
  readonly certificates: readonly CertificateFacts[];
  /** The listeners of running brokers that gave no handshake. */
  readonly unreached: readonly string[];
}

/** @param missingVoterIds have findings of their own. They are tried all the same, because a certificate can be the cause. */
export async function readCertificates(
  network: Network,
  brokers: readonly BrokerFacts[],
  quorum: QuorumDescription | null,
  missingVoterIds: readonly number[],
  readStores?: () => Promise<Tls | undefined>,
  timeoutMs: number = HANDSHAKE_TIMEOUT_MS,
): Promise<CertificateReading> {
  // A broker whose handshake fails does not describe its listeners, and its certificate is the likely cause.
  const failing = brokers
    .filter(({ failure }) => failure?.kind === 'tls')
    .map(({ nodeId, host, port }) => ({ nodeId, name: addressText({ host, port }), host, port }));
  const isDown = ({ nodeId }: TlsListener): boolean => brokers.some((broker) => broker.nodeId === nodeId && !isUp(broker));
  const listeners = [...tlsListeners(brokers, quorum?.nodes ?? []).filter((listener) => !isDown(listener)), ...failing];
  const stores = listeners.length === 0 ? undefined : await readStores?.();
  const chains = await Promise.all(listeners.map((listener) => chainOf(network, listener, stores, timeoutMs)));
  const byFingerprint = new Map(chains.flatMap((chain) => [...(chain ?? [])]));
  const ownFingerprints = chains.map((chain) => chain?.keys().next().value);
  return {
    certificates: Array.from(byFingerprint, ([fingerprint, certificate]) => ({
      ...certificate,
      isIssuer: !ownFingerprints.includes(fingerprint),
      listeners: listeners.filter((_, index) => chains[index]?.has(fingerprint)),
    })),
    unreached: listeners
      .filter((listener, index) => chains[index] === null && !isDown(listener) && !missingVoterIds.includes(listener.nodeId))
      .map(({ host, port }) => addressText({ host, port })),
  };
}

function tlsListeners(brokers: readonly BrokerFacts[], nodes: QuorumDescription['nodes']): TlsListener[] {
  const ofControllers = nodes.flatMap(({ nodeId, listeners }) => listeners.map((listener) => ({ nodeId, ...listener })));
  const all = brokers.filter(isUp).flatMap(({ nodeId, host: ownHost, port: ownPort, configs }) => {
    const protocols = parseProtocolMap(valueOf(configs, 'listener.security.protocol.map') ?? '');
    const usesTls = (name: string): boolean => protocols.get(name.toUpperCase())?.endsWith('SSL') === true;
    const entries = (valueOf(configs, 'advertised.listeners') || valueOf(configs, 'listeners') || '').split(',').map((one) => one.trim());
    const own = parseListeners(
      entries.filter((entry) => usesTls(entry.split(':')[0]!)),
      protocols,
      { distinctPorts: false },
    );
    return [
      ...own.map(({ listenerName: name, host, port }) => ({ nodeId, name, host: host || ownHost, port: port || ownPort })),
      ...ofControllers.filter(({ name }) => usesTls(name)),
    ];
  });
  return [...new Map(all.map((listener) => [addressText(listener), listener])).values()];
}

/** By fingerprint, or null without a handshake. */
async function chainOf(
  network: Network,
  { host, port }: TlsListener,
  tls: Tls | undefined,
  timeoutMs: number,
): Promise<Map<string, PresentedCertificate> | null> {
  try {
    const chain = await network.certificateChain?.({ host, port, timeoutMs, ...(tls !== undefined && { tls }) });
    return chain === undefined ? null : new Map(chain.map((certificate) => [certificate.fingerprint, certificate]));
  } catch (error) {
    if (error instanceof NetworkError) return null;
    throw error;
  }
}
