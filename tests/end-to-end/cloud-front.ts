/**
 * Stands in for a managed service: a TLS server on loopback that checks logins itself, passes all other requests to a broker, and departs
 * from Kafka as its profile says.
 */
import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { startBroker } from '@millrace/broker';
import { FrameReader, requestFrame } from '@millrace/network-client';
import { encodeResponseFrame, ErrorCode, Reader } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import { apiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import { produceRequest } from '@millrace/protocol/messages/produce';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeResponse } from '@millrace/protocol/messages/sasl-handshake';
import { freePort } from '../processes/free-port.js';
import type { Certificate } from './certificates.js';
import { apiKeys, maxVersionOf, type ServiceProfile } from './service-profiles.js';

const MAX_FRAME_BYTES = 1 << 27;

export interface CloudFront {
  readonly address: string;
  /** Gets the client's SASL message. */
  accepts: (message: string) => boolean;
  /** The counts since `imitate`. */
  readonly seen: { resets: number; logins: number; produceRequests: number };
  readonly profile: ServiceProfile;
  imitate(profile: ServiceProfile): void;
  /** The open connections get no more responses, and are not closed. */
  forgetConnections(): void;
  stop(): Promise<void>;
}

export async function startCloudFront({ key, certificate }: Certificate): Promise<CloudFront> {
  const port = await freePort();
  const sockets = new Set<TLSSocket>();
  /** Only the socket under TLS can send a reset. */
  const tcpSockets = new Map<number | undefined, Socket>();
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (socket) => {
    sockets.add(socket);
    serve(front, socket, tcpSockets.get(socket.remotePort)!, port);
  });
  server.on('connection', (socket: Socket) => tcpSockets.set(socket.remotePort, socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `localhost:${(server.address() as AddressInfo).port}`;
  const properties = { 'advertised.listeners': `PLAINTEXT://${address}`, 'offsets.topic.num.partitions': 1 };
  const broker = await startBroker({ port, logLevel: 'silent', properties });
  const front = {
    address,
    accepts: () => false,
    seen: { resets: 0, logins: 0, produceRequests: 0 },
    profile: {},
    imitate(profile: ServiceProfile) {
      front.profile = profile;
      front.seen = { resets: 0, logins: 0, produceRequests: 0 };
    },
    forgetConnections: () => sockets.forEach((socket) => socket.pause()),
    stop() {
      for (const socket of sockets) socket.destroy();
      server.close();
      return broker.stop();
    },
  };
  return front;
}

function serve(front: CloudFront, socket: TLSSocket, tcpSocket: Socket, brokerPort: number): void {
  const { profile, seen } = front;
  const broker = connect(brokerPort, '127.0.0.1').on('error', () => socket.destroy());
  socket.on('error', () => {}).on('close', () => broker.end());
  /** The requests that the broker has not responded to, in their order. */
  const pending: { api: number; version: number }[] = [];
  let isLoggedIn = false;
  let written = Promise.resolve();

  function logIn(message: string) {
    const isKnown = socket.servername === 'localhost' && front.accepts(message);
    const errorMessage = isKnown ? (profile.loginRefusals?.[seen.logins] ?? null) : 'Access denied';
    seen.logins++;
    isLoggedIn = errorMessage === null;
    const errorCode = isLoggedIn ? 0 : ErrorCode.SASL_AUTHENTICATION_FAILED;
    return { errorCode, errorMessage, authBytes: new Uint8Array(), sessionLifetimeMs: 0 };
  }

  function onRequest(frame: Uint8Array): void {
    const reader = new Reader(frame);
    const { requestApiKey: api, requestApiVersion: version, correlationId, clientId } = decodeRequestHeader(reader);
    const respond = (type, response) => socket.write(joined(encodeResponseFrame(correlationId, type, response, version)));
    if (version > maxVersionOf(profile, api)) {
      seen.resets++;
      tcpSocket.resetAndDestroy();
    } else if (api === apiKeys.SaslHandshake) respond(saslHandshakeResponse, { errorCode: 0, mechanisms: ['PLAIN', 'OAUTHBEARER'] });
    else if (api === apiKeys.SaslAuthenticate)
      respond(saslAuthenticateResponse, logIn(Buffer.from(saslAuthenticateRequest.decode(reader, version).authBytes).toString()));
    else if (!isLoggedIn && api !== apiKeys.ApiVersions) socket.destroy();
    else if (api === apiKeys.Produce) {
      const request = produceRequest.decode(reader, version);
      const acks = request.acks === 0 && profile.respondsWithoutAcks === true ? 1 : request.acks;
      seen.produceRequests++;
      if (acks !== 0) pending.push({ api, version });
      broker.write(joined(requestFrame(produceRequest, { ...request, acks }, version, correlationId, clientId)));
    } else {
      pending.push({ api, version });
      broker.write(sized(frame));
    }
  }

  function onResponse(frame: Uint8Array): void {
    const { api, version } = pending.shift()!;
    const bytes = api === apiKeys.ApiVersions ? limitedVersions(frame, version, profile) : sized(frame);
    const delayMs = api === apiKeys.Produce ? profile.produceDelayMs : undefined;
    const due = delayMs === undefined ? null : new Promise((resolve) => setTimeout(resolve, delayMs));
    written = written.then(async () => {
      await due;
      socket.write(bytes);
    });
  }

  const requests = new FrameReader(MAX_FRAME_BYTES, onRequest);
  const responses = new FrameReader(MAX_FRAME_BYTES, onResponse);
  socket.on('data', (chunk: Buffer) => requests.push(chunk));
  broker.on('data', (chunk: Buffer) => responses.push(chunk)).on('end', () => socket.end());
}

/** The broker's ApiVersions response, with only what the profile supports. */
function limitedVersions(frame: Uint8Array, version: number, profile: ServiceProfile): Buffer {
  const reader = new Reader(frame);
  const correlationId = reader.readInt32();
  const response = apiVersionsResponse.decode(reader, version);
  const ranges = response.apiKeys.map((range) => ({
    ...range,
    maxVersion: Math.min(range.maxVersion, maxVersionOf(profile, range.apiKey)),
  }));
  const limited = { ...response, apiKeys: ranges.filter(({ maxVersion }) => maxVersion >= 0) };
  return joined(encodeResponseFrame(correlationId, apiVersionsResponse, limited, version));
}

function joined(pieces: readonly unknown[]): Buffer {
  return Buffer.concat(pieces as Uint8Array[]);
}

function sized(frame: Uint8Array): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(frame.length);
  return Buffer.concat([size, frame]);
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
