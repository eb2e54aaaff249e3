/** Envelope (KIP-590): a client's request that a broker forwards to the controller, with the client's principal and address. */
import { decodeRequestHeader, encodeResponseFrame, ErrorCode, KafkaError, MAX_REQUEST_ELEMENTS, Reader } from '@millrace/protocol';
import type { Api } from '@millrace/network-client';
import { envelopeRequest, envelopeResponse, type EnvelopeResponse } from '@millrace/protocol/messages/envelope';
import { allocateProducerIds, controllerRequest, describeQuorum } from '../metadata/controller-requests.js';
import { Access } from '../access/node-authorizer.js';
import { runAllowed } from '../access/table.js';
import { decodePrincipal } from '../metadata/forwarded-principal.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler } from './handler.js';

export const envelope: AnyHandler = handler({
  request: envelopeRequest,
  response: envelopeResponse,
  next: 'after-response',
  async handle(node, request, { clientHost: forwardedBy }): Promise<EnvelopeResponse> {
    const user = decodePrincipal(request.requestPrincipal);
    if (user === null) return { responseData: null, errorCode: ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE };
    const reader = new Reader(request.requestData, 0, request.requestData.length, MAX_REQUEST_ELEMENTS);
    const { requestApiKey, requestApiVersion, correlationId, clientId } = decodeRequestHeader(reader);
    const api = forwardable(requestApiKey);
    if (api === undefined) return { responseData: null, errorCode: ErrorCode.INVALID_REQUEST };
    const { request: codec, response: responseCodec } = api;
    if (requestApiVersion < codec.minVersion || requestApiVersion > codec.maxVersion)
      return { responseData: null, errorCode: ErrorCode.UNSUPPORTED_VERSION };
    try {
      const client = { user, clientId: clientId ?? '', clientHost: addressText(request.clientHostAddress) };
      // The ACLs are those for the client, not for the broker that forwards the request.
      const access = new Access(node.authorizer, { user, host: client.clientHost, api: api.name });
      const run = (allowed: unknown): unknown =>
        requestApiKey === describeQuorum.key
          ? describeAsLeader(node, allowed, requestApiVersion)
          : node.controller.decide(api, allowed, requestApiVersion, client);
      const context = { node, apiVersion: requestApiVersion };
      const forwarded = codec.decode(reader, requestApiVersion);
      const response = await runAllowed(access, 'controller', requestApiKey, forwarded, context, run);
      // The broker may end before it can log the change.
      if (node.changes.wants(requestApiKey, forwarded, client))
        node.changes.record(requestApiKey, forwarded, response, client, { forwardedBy });
      const frame = encodeResponseFrame(correlationId, responseCodec, response, requestApiVersion) as Uint8Array[];
      // The size that begins a frame is not part of the forwarded response.
      return { responseData: Buffer.concat(frame).subarray(4), errorCode: ErrorCode.NONE };
    } catch (error) {
      if (error instanceof KafkaError) return { responseData: null, errorCode: error.code };
      throw error;
    }
  },
});

/** The APIs that Apache Kafka accepts in an Envelope. Its brokers forward two that ours send in their own name. */
function forwardable(apiKey: number): Api<unknown, unknown> | undefined {
  if (apiKey === describeQuorum.key) return describeQuorum as Api<unknown, unknown>;
  const known = controllerRequest(apiKey);
  return known?.isForwarded === true || apiKey === allocateProducerIds.key ? (known?.api as Api<unknown, unknown>) : undefined;
}

/** The forwarding broker looks for the leader only if the Envelope itself fails with NOT_CONTROLLER. */
function describeAsLeader({ nodeId, quorum }: BrokerServices, request: unknown, apiVersion: number): unknown {
  if (quorum.leaderId !== nodeId) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
  return quorum.describe(request as Parameters<typeof quorum.describe>[0], apiVersion);
}

/** The address of a client, which the broker sends as 4 or 16 bytes. */
function addressText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, index) => (((bytes[index * 2] ?? 0) << 8) | (bytes[index * 2 + 1] ?? 0)).toString(16));
  return groups.join(':');
}
