/** Requests that a broker of Apache Kafka forwards to one of our controllers. */
import { BrokerConnection, requestFrame } from '@millrace/network-client';
import { decodeResponseHeader, ErrorCode, type MessageCodec, Reader } from '@millrace/protocol';
import { envelopeApi } from '@millrace/protocol/messages/envelope';
import { expect, test } from 'vitest';
import { apiTable } from '../../src/apis/table.js';
import { encodePrincipal } from '../../src/metadata/forwarded-principal.js';
import { describeQuorum } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';

/** The keys that are marked as forwardable in Apache Kafka 4.4.0. */
const forwardable = [19, 20, 30, 31, 33, 37, 38, 39, 40, 43, 44, 45, 46, 49, 51, 55, 57, 64, 67, 80, 81, 94];
const quorumRequest = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
let brokers = 0;

/** Returns the error of the Envelope, or the response in it. */
async function forward(
  story: ClusterStory,
  id: number,
  codecs: object,
  request: unknown,
  version: number,
  requestPrincipal = encodePrincipal('User:ANONYMOUS'),
) {
  const { request: requestCodec, response: responseCodec } = codecs as Record<'request' | 'response', MessageCodec<unknown>>;
  const { platform } = story.simulation.node(`broker-${brokers++}`);
  const address = { host: `n${id}`, port: 9093 };
  const limits = { requestTimeoutMs: 60_000, connectTimeoutMs: 10_000, maxInFlightRequests: 1, maxResponseBytes: 2 ** 20 };
  const connection = new BrokerConnection(address, { platform, clientId: 'broker', ...limits }, await platform.network.connect(address));
  const message = {
    requestData: Buffer.concat(requestFrame(requestCodec, request, version, 7, 'client')).subarray(4),
    requestPrincipal,
    clientHostAddress: Uint8Array.of(10, 0, 0, 1),
  };
  const { errorCode, responseData } = await connection.sendVersion(envelopeApi, message, 0);
  connection.close();
  if (responseData === null) return errorCode;
  const reader = new Reader(responseData);
  decodeResponseHeader(reader, responseCodec, version);
  return responseCodec.decode(reader, version);
}

test('the leader responds to DescribeQuorum in every version, and the others send the broker on', () =>
  tellCluster(3, {}, async (story) => {
    const { leaderId } = story.node(1).node.quorum;
    for (const version of [0, 1, 2]) {
      expect(await forward(story, leaderId, describeQuorum, quorumRequest, version)).toMatchObject({
        errorCode: ErrorCode.NONE,
        topics: [{ partitions: [{ errorCode: ErrorCode.NONE, leaderId, currentVoters: [{}, {}, {}] }] }],
      });
    }
    expect(await forward(story, (leaderId % 3) + 1, describeQuorum, quorumRequest, 2)).toBe(ErrorCode.NOT_CONTROLLER);
  }));

test("the client's ACLs decide about DescribeQuorum, not the broker's", () =>
  tellCluster(
    1,
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS' },
    async (story) => {
      const response = await forward(story, 1, describeQuorum, quorumRequest, 2, encodePrincipal('User:eve'));
      expect(response).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, topics: [] });
    },
  ));

test('accepts exactly the APIs that Apache Kafka does', () =>
  tellCluster(1, {}, async (story) => {
    const accepted = new Set<number>();
    for (const { key, load } of apiTable) {
      // The version is checked after the API, so a request without a body shows whether the API is accepted.
      const { request, response } = (await load()) as unknown as Record<'request' | 'response', object>;
      const errorCode = await forward(story, 1, { request: { ...request, maxVersion: 99, encode: () => {} }, response }, {}, 99);
      expect([ErrorCode.INVALID_REQUEST, ErrorCode.UNSUPPORTED_VERSION]).toContain(errorCode);
      if (errorCode === ErrorCode.UNSUPPORTED_VERSION) accepted.add(key);
    }
    expect([...accepted]).toEqual(forwardable);
  }));

test('refuses a principal that cannot be decoded', () =>
  tellCluster(1, {}, async (story) => {
    expect(await forward(story, 1, describeQuorum, quorumRequest, 2, Uint8Array.of(0, 0, 9))).toBe(
      ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
    );
  }));
