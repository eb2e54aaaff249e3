/** The simulated network ignores TLS. This decides each handshake from the real certificates of both sides, as OpenSSL would. */
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import forge from 'node-forge';
import { hostOf } from '@millrace/tests/simulation/cluster-shape.js';

const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const START = Date.UTC(2025, 0);
const END = Date.UTC(2030, 0);

/** All certificates share a key, which saves time. The name of the issuer tells the authorities apart. */
const { publicKey, privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  publicKeyEncoding: { type: 'spki', format: 'pem' },
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
});
const parsed = new Map<string, X509Certificate>();

function certificate(name: string, issuer: string, extensions: object[], fromMs = START, untilMs = END): string {
  const made = forge.pki.createCertificate();
  made.publicKey = forge.pki.publicKeyFromPem(publicKey);
  made.serialNumber = '01';
  made.validity.notBefore = new Date(fromMs);
  made.validity.notAfter = new Date(untilMs);
  made.setSubject([{ shortName: 'CN', value: name }]);
  made.setIssuer([{ shortName: 'CN', value: issuer }]);
  made.setExtensions(extensions);
  // The RSA of node-forge is slow, so it gets a digest that only collects the bytes.
  const digest = { algorithm: 'sha256', update: (bytes: string) => Buffer.from(bytes, 'binary') };
  const signed = () => sign('sha256', digest.update(forge.asn1.toDer(made.tbsCertificate).getBytes()), privateKey).toString('binary');
  made.sign({ sign: signed }, digest);
  return forge.pki.certificateToPem(made);
}

export const truststore = (...names: string[]): string =>
  names.map((name) => certificate(name, name, [{ name: 'basicConstraints', cA: true }])).join('');

export function keystore(id: number, changes = {}): string {
  const defaults = { name: 'node', issuer: 'ca', host: hostOf(id), serverAuth: true, clientAuth: true, fromMs: START, untilMs: END };
  const { name, issuer, host, serverAuth, clientAuth, fromMs, untilMs } = { ...defaults, ...changes };
  const extensions = [
    { name: 'extKeyUsage', serverAuth, clientAuth },
    { name: 'subjectAltName', altNames: [{ type: 2, value: host }] },
  ];
  return privateKey + certificate(name, issuer, extensions, fromMs, untilMs);
}

function parse(pem: string): X509Certificate {
  if (!parsed.has(pem)) parsed.set(pem, new X509Certificate(pem));
  return parsed.get(pem);
}

function whyRefused(pem: string, trusted: readonly string[], usage: string, nowMs: number): string | null {
  const { issuer, keyUsage, validFrom, validTo } = parse(pem);
  if (!trusted.some((ca) => parse(ca).subject === issuer)) return 'the certificate is not trusted';
  if (nowMs < Date.parse(validFrom) || nowMs > Date.parse(validTo)) return 'the certificate is not valid now';
  return keyUsage.includes(usage) ? null : 'the certificate has another purpose';
}

export class SimulatedTls {
  readonly #listeners = new Map();
  /** By the address of a listener and the host of a client: the stores of its connections that are on their way. */
  readonly #clients = new Map();

  async certificateChain(network, options) {
    const connection = await network.connect(options);
    connection.destroy();
    const { cert } = this.#listeners.get(`${connection.remoteHost}:${options.port}`).current();
    const { subject, fingerprint256: fingerprint, validFrom, validTo } = parse(cert);
    return [{ name: subject.replace('CN=', ''), fingerprint, validFromMs: Date.parse(validFrom), validToMs: Date.parse(validTo) }];
  }

  networkOf(ownHost: string, { network, clock }) {
    const listen = async (options, accept) => {
      const listener = await network.listen(options, (connection) => {
        const client = this.#clients.get(`${connection.remoteHost}:${connection.remotePort}`);
        const server = options.tls?.current();
        if (client?.isRefusing) return connection.destroy();
        if (server === undefined || client === undefined || server.clientCertificates === 'none') return accept(connection);
        const reason = whyRefused(client.cert, server.ca, CLIENT_AUTH, clock.now());
        if (reason === null) return accept(Object.assign(connection, { peerCertificate: parse(client.cert).raw }));
        options.tls.onRefused(connection.remoteHost, reason);
        return connection.destroy();
      });
      this.#listeners.set(`${ownHost}:${listener.port}`, options.tls);
      return listener;
    };
    const connect = async (options) => {
      const connection = await network.connect(options);
      const { tls, host, port } = options;
      if (tls === undefined) return connection;
      const listener = this.#listeners.get(`${connection.remoteHost}:${port}`);
      if (listener.isRefusing?.()) {
        connection.destroy();
        throw new NetworkError('ECONNRESET', 'the connection was closed before the handshake');
      }
      const { cert } = listener.current();
      const lacksHost = tls.verifiesHostName && parse(cert).checkHost(host) === undefined;
      const reason = whyRefused(cert, tls.ca, SERVER_AUTH, clock.now()) ?? (lacksHost ? 'the certificate is for another host' : null);
      this.#clients.set(`${connection.localHost}:${connection.localPort}`, { cert: tls.cert, isRefusing: reason !== null });
      if (reason === null) return connection;
      connection.destroy();
      throw new NetworkError(TLS_FAILED, reason);
    };
    return { listen, connect };
  }
}
