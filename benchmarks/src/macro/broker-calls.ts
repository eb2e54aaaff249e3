/** Prepares a broker for load, with one connection per call and without a client library. */
import net from 'node:net';
import { decodeResponseHeader, encodeRequestFrame, type MessageCodec, Reader, type Decoded } from '@millrace/protocol';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { deleteTopicsApi } from '@millrace/protocol/messages/delete-topics';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { addressText } from '@millrace/text/address';
import { RETENTION_MS } from '../applications/application.js';
import type { Address } from '../arguments.js';

const RESPONSE_LIMIT_MS = 30_000;
const LEADER_LIMIT_MS = 30_000;
const LEADER_POLL_MS = 20;

export interface Call<Q, A> {
  request: MessageCodec<Q>;
  response: MessageCodec<A>;
  version: number;
  message: Q;
}

/** Connects, sends one request and closes the connection. */
export function call<Q, A>({ host, port }: Address, { request, response, version, message }: Call<Q, A>): Promise<Decoded<A>> {
  const frame = { apiKey: request.apiKey ?? -1, apiVersion: version, correlationId: 1, clientId: 'millrace-bench' };
  const bytes = Buffer.concat(encodeRequestFrame(frame, request, message).filter((piece) => piece instanceof Uint8Array));
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host, port, noDelay: true });
    let received = Buffer.alloc(0);
    const fail = (error: Error): void => {
      socket.destroy();
      reject(error);
    };
    socket.setTimeout(RESPONSE_LIMIT_MS, () =>
      fail(new Error(`${addressText({ host, port })} did not respond to ${request.name} within ${RESPONSE_LIMIT_MS} ms`)),
    );
    socket.on('error', fail);
    socket.on('close', () => reject(new Error(`${addressText({ host, port })} closed the connection at ${request.name}`)));
    socket.on('data', (chunk) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 4 || received.length < 4 + received.readInt32BE(0)) return;
      try {
        const reader = new Reader(received, 4);
        decodeResponseHeader(reader, response, version);
        resolve(response.decode(reader, version));
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
      socket.destroy();
    });
    socket.write(bytes);
  });
}

/** Whether a broker at this address responds to ApiVersions. */
export async function respondsToApiVersions(address: Address): Promise<boolean> {
  const message = { clientSoftwareName: 'millrace-bench', clientSoftwareVersion: '0' };
  try {
    return (await call(address, { ...apiVersionsApi, version: 3, message })).errorCode === 0;
  } catch {
    return false;
  }
}

/** Creates a topic with replication factor 1 and waits until each partition has a leader. */
export async function createTopic(address: Address, name: string, numPartitions: number): Promise<void> {
  // An interrupted run leaves its topic on the broker of --broker or --compare.
  const configs = [
    { name: 'file.delete.delay.ms', value: '1000' },
    { name: 'retention.ms', value: String(RETENTION_MS) },
  ];
  const topic = { name, numPartitions, replicationFactor: 1, assignments: [], configs };
  const message = { topics: [topic], timeoutMs: RESPONSE_LIMIT_MS, validateOnly: false };
  const created = await call(address, { ...createTopicsApi, version: 7, message });
  for (const { errorCode, errorMessage } of created.topics) {
    if (errorCode !== 0) throw new Error(`CreateTopics of ${name} returned error code ${errorCode} (${errorMessage ?? ''})`);
  }
  await untilLed(address, name, numPartitions);
}

async function untilLed(address: Address, name: string, numPartitions: number): Promise<void> {
  const deadline = performance.now() + LEADER_LIMIT_MS;
  const message = { topics: [{ name }], allowAutoTopicCreation: false };
  while (performance.now() < deadline) {
    const response = await call(address, { ...metadataApi, version: 9, message });
    const partitions = response.topics[0]?.partitions ?? [];
    const isLed = partitions.length === numPartitions && partitions.every(({ errorCode, leaderId }) => errorCode === 0 && leaderId >= 0);
    if (isLed && (await isServed(address, name, numPartitions))) return;
    await new Promise((resolve) => setTimeout(resolve, LEADER_POLL_MS));
  }
  throw new Error(`topic ${name} has no leaders after ${LEADER_LIMIT_MS} ms`);
}

/** A leader in the metadata may not know about the topic yet. */
export async function isServed(address: Address, name: string, numPartitions: number): Promise<boolean> {
  const partitions = Array.from({ length: numPartitions }, (_, partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  const message = { replicaId: -1, isolationLevel: 0, topics: [{ name, partitions }] };
  const response = await call(address, { ...listOffsetsApi, version: 4, message });
  return response.topics[0]?.partitions.every(({ errorCode }) => errorCode === 0) ?? false;
}

export async function deleteTopic(address: Address, name: string): Promise<void> {
  const message = { topicNames: [name], timeoutMs: RESPONSE_LIMIT_MS };
  const response = await call(address, { ...deleteTopicsApi, version: 5, message });
  const errorCode = response.responses[0]?.errorCode ?? 0;
  if (errorCode !== 0) throw new Error(`DeleteTopics of ${name} returned error code ${errorCode}`);
}
