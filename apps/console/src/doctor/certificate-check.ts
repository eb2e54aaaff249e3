/** The certificates that the TLS listeners of the cluster present. */
import { isIP } from 'node:net';
import { connect, type DetailedPeerCertificate } from 'node:tls';
import { parseListeners, parseProtocolMap } from '@millrace/config';
import { addressText } from '@millrace/text/internal/address';
import { DAY_MS } from '@millrace/text/internal/time-units';
import { type ClusterFacts, isUp, machineOf, valueOf } from './cluster-facts.js';
import { type Finding, incomplete, named } from './finding.js';

interface TlsListener {
  readonly nodeId: number;
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

const WARNING_MS = 30 * DAY_MS;
/** Automatic renewal usually begins when a third of the lifetime is left. A short-lived certificate is late only after that. */
const WARNING_SHARE = 1 / 4;
const HANDSHAKE_TIMEOUT_MS = 5_000;

export async function expiringCertificates(facts: ClusterFacts, nowMs: number): Promise<Finding[]> {
  const listeners = tlsListeners(facts);
  const chains = await Promise.all(listeners.map(chainOf));
  const unreached = listeners.filter((_, index) => chains[index] === null).map(({ host, port }) => addressText({ host, port }));
  const findings = unreached.length === 0 ? [] : [incomplete('certificates', new Error(`no TLS handshake with ${named(unreached)}`))];
  for (const [fingerprint, certificate] of new Map(chains.flatMap((chain) => [...(chain ?? [])]))) {
    const [startMs, endMs] = [Date.parse(certificate.valid_from), Date.parse(certificate.valid_to)];
    if (endMs - nowMs > Math.min(WARNING_MS, (endMs - startMs) * WARNING_SHARE)) continue;
    const users = listeners
      .filter((_, index) => chains[index]?.has(fingerprint))
      .map(({ name, nodeId }) => ({ name, id: machineOf(facts, nodeId) }));
    const places = new Map(users.map((user) => [`${user.name} of node ${user.id}`, user]));
    findings.push({
      check: 'certificates',
      severity: endMs < nowMs ? 'error' : 'warning',
      title: `Certificate ${String(certificate.subject?.CN ?? certificate.serialNumber)}`,
      detail: `${endMs < nowMs ? 'expired' : 'expires'} on ${new Date(endMs).toISOString().slice(0, 10)}; listener ${named([...places.keys()])}`,
      advice: 'Renew it, and replace the keystore file. Millrace reloads that within seconds. For Apache Kafka, or to use another file:',
      commands: [...places.values()].map(({ name, id }) => {
        const setting = `listener.name.${name.toLowerCase()}.ssl.keystore.location`;
        const configs = facts.brokers.find(({ nodeId }) => nodeId === id)?.configs;
        const path = valueOf(configs, setting) ?? valueOf(configs, 'ssl.keystore.location') ?? 'PATH';
        return ['configs', '--alter', '--broker', id, '--add-config', `${setting}=${path}`];
      }),
      nodeIds: [...new Set(users.map(({ id }) => id))],
    });
  }
  return findings;
}

function tlsListeners({ brokers, quorum }: ClusterFacts): TlsListener[] {
  const nodes = quorum instanceof Error ? [] : (quorum?.nodes ?? []);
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
function chainOf({ host, port }: TlsListener): Promise<Map<string, DetailedPeerCertificate> | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, ...(isIP(host) === 0 && { servername: host }) }, () => {
      const chain = new Map<string, DetailedPeerCertificate>();
      for (let one = socket.getPeerCertificate(true); one?.fingerprint256 && !chain.has(one.fingerprint256); one = one.issuerCertificate)
        chain.set(one.fingerprint256, one);
      resolve(chain);
      socket.end().resume();
    });
    socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
    socket.on('error', () => resolve(null)).on('close', () => resolve(null));
  });
}
