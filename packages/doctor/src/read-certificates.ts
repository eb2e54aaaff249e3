/** The certificates that the TLS listeners of the cluster present. */
import { isIP } from 'node:net';
import { connect, type DetailedPeerCertificate } from 'node:tls';
import { parseListeners, parseProtocolMap } from '@millrace/config';
import type { QuorumDescription } from '@millrace/admin';
import type { Tls } from '@millrace/platform';
import { type BrokerFacts, type CertificateFacts, isUp, valueOf } from '@millrace/rules/internal';
import { addressText } from '@millrace/text/internal/address';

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
  brokers: readonly BrokerFacts[],
  quorum: QuorumDescription | null,
  missingVoterIds: readonly number[],
  readStores?: () => Promise<Tls | undefined>,
): Promise<CertificateReading> {
  // A broker whose handshake fails does not describe its listeners, and its certificate is the likely cause.
  const failing = brokers
    .filter(({ failure }) => failure?.kind === 'tls')
    .map(({ nodeId, host, port }) => ({ nodeId, name: addressText({ host, port }), host, port }));
  const isDown = ({ nodeId }: TlsListener): boolean => brokers.some((broker) => broker.nodeId === nodeId && !isUp(broker));
  const listeners = [...tlsListeners(brokers, quorum?.nodes ?? []).filter((listener) => !isDown(listener)), ...failing];
  const stores = listeners.length === 0 ? undefined : await readStores?.();
  const chains = await Promise.all(listeners.map((listener) => chainOf(listener, stores)));
  const byFingerprint = new Map(chains.flatMap((chain) => [...(chain ?? [])]));
  const ownFingerprints = chains.map((chain) => chain?.keys().next().value);
  return {
    certificates: Array.from(byFingerprint, ([fingerprint, certificate]) => ({
      name: String(certificate.subject?.CN ?? certificate.serialNumber),
      fingerprint,
      validFromMs: Date.parse(certificate.valid_from),
      validToMs: Date.parse(certificate.valid_to),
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

/**
 * By fingerprint, or null without a handshake. The network of the platform accepts only trusted and valid certificates, and this must
 * also see the expired ones and those of internal listeners. Nothing is sent over the connection.
 */
function chainOf({ host, port }: TlsListener, stores: Tls | undefined): Promise<Map<string, DetailedPeerCertificate> | null> {
  return new Promise((resolve) => {
    const socket = connect(
      { host, port, key: stores?.key, cert: stores?.cert, rejectUnauthorized: false, ...(isIP(host) === 0 && { servername: host }) },
      () => {
        const chain = new Map<string, DetailedPeerCertificate>();
        for (let one = socket.getPeerCertificate(true); one?.fingerprint256 && !chain.has(one.fingerprint256); one = one.issuerCertificate)
          chain.set(one.fingerprint256, one);
        resolve(chain);
        socket.end().resume();
      },
    );
    socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
    socket.on('error', () => resolve(null)).on('close', () => resolve(null));
  });
}
