/** Stands in for a provider: a TLS server on loopback that checks logins itself, and passes all other requests to a broker. */
import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { startBroker } from '@millrace/broker';
import { decodeRequestHeader, encodeResponseFrame, ErrorCode, Reader } from '@millrace/protocol';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeResponse } from '@millrace/protocol/messages/sasl-handshake';
import { freePort } from '../processes/free-port.js';
import type { Certificate } from './certificates.js';

const SASL_HANDSHAKE = 17;
const API_VERSIONS = 18;
const SASL_AUTHENTICATE = 36;

export interface CloudFront {
  readonly address: string;
  /** Gets the client's SASL message. */
  accepts: (message: string) => boolean;
  /** The open connections get no more responses, and are not closed. */
  forgetConnections(): void;
  stop(): Promise<void>;
}

export async function startCloudFront({ key, certificate }: Certificate): Promise<CloudFront> {
  const port = await freePort();
  const sockets = new Set<TLSSocket>();
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (socket) => {
    sockets.add(socket);
    serve(socket, port, (message) => socket.servername === 'localhost' && front.accepts(message));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `localhost:${(server.address() as AddressInfo).port}`;
  const broker = await startBroker({ port, logLevel: 'silent', properties: { 'advertised.listeners': `PLAINTEXT://${address}` } });
  const front: CloudFront = {
    address,
    accepts: () => false,
    forgetConnections: () => sockets.forEach((socket) => socket.pause()),
    stop() {
      for (const socket of sockets) socket.destroy();
      server.close();
      return broker.stop();
    },
  };
  return front;
}

function serve(socket: TLSSocket, brokerPort: number, accepts: (message: string) => boolean): void {
  const broker = connect(brokerPort, '127.0.0.1').on('error', () => socket.destroy());
  socket.on('error', () => {}).on('close', () => broker.destroy());
  broker.pipe(socket);
  let isLoggedIn = false;
  const onFrame = (frame: Buffer): void => {
    const reader = new Reader(frame.subarray(4));
    const { requestApiKey: api, requestApiVersion: version, correlationId } = decodeRequestHeader(reader);
    if (api === SASL_HANDSHAKE) {
      const response = { errorCode: 0, mechanisms: ['PLAIN', 'OAUTHBEARER'] };
      socket.write(Buffer.concat(encodeResponseFrame(correlationId, saslHandshakeResponse, response, version) as Uint8Array[]));
    } else if (api === SASL_AUTHENTICATE) {
      isLoggedIn = accepts(Buffer.from(saslAuthenticateRequest.decode(reader, version).authBytes).toString());
      const errorCode = isLoggedIn ? 0 : ErrorCode.SASL_AUTHENTICATION_FAILED;
      const response = { errorCode, errorMessage: isLoggedIn ? null : 'Access denied', authBytes: new Uint8Array(), sessionLifetimeMs: 0 };
      socket.write(Buffer.concat(encodeResponseFrame(correlationId, saslAuthenticateResponse, response, version) as Uint8Array[]));
    } else if (isLoggedIn || api === API_VERSIONS) broker.write(frame);
    else socket.destroy();
  };
  let bytes = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE()) {
      const end = 4 + bytes.readInt32BE();
      onFrame(bytes.subarray(0, end));
      bytes = bytes.subarray(end);
    }
  });
}

/** Whether the token of an OAUTHBEARER message is a URL for connecting to MSK, with a right signature of version 4. */
export function isSignedForMsk(message: string, region: string, secret: string): boolean {
  const query = new URL(Buffer.from(/auth=Bearer ([\w-]+)/.exec(message)![1]!, 'base64url').toString()).searchParams;
  const signed = [...query].filter(([name]) => name !== 'X-Amz-Signature' && name !== 'User-Agent');
  const pairs = signed.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).toSorted();
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const request = ['GET', '/', pairs.join('&'), `host:kafka.${region}.amazonaws.com`, '', 'host', hash('')].join('\n');
  const date = query.get('X-Amz-Date')!;
  const scope = [date.slice(0, 8), region, 'kafka-cluster', 'aws4_request'];
  const text = ['AWS4-HMAC-SHA256', date, scope.join('/'), hash(request)].join('\n');
  const signature = [...scope, text].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${secret}`),
  );
  return query.get('Action') === 'kafka-cluster:Connect' && query.get('X-Amz-Signature') === signature.toString('hex');
}
