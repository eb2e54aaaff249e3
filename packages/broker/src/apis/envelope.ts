/** Envelope (KIP-590): a client's request that a broker forwards to the controller, with the client's principal and address. */
import { AclOperation, encodeResponseFrame, ErrorCode, KafkaError, MAX_REQUEST_ELEMENTS, Reader } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import { envelopeApi, type EnvelopeResponse } from '@millrace/protocol/messages/envelope';
import { onCluster, runAllowed } from '../access/guard.js';
import { Access } from '../access/node-authorizer.js';
import { decodePrincipal } from '../metadata/forwarded-principal.js';
import { type NodeHandler, nodeHandler } from './handler.js';

export const envelope: NodeHandler = nodeHandler(envelopeApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  async handle(node, request, { clientHost: forwardedBy, servedApis }): Promise<EnvelopeResponse> {
    const user = decodePrincipal(request.requestPrincipal);
    if (user === null) return refuse(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
    const reader = new Reader(request.requestData, 0, request.requestData.length, MAX_REQUEST_ELEMENTS);
    const { requestApiKey, requestApiVersion, correlationId, clientId } = decodeRequestHeader(reader);
    const api = await servedApis.get(requestApiKey)?.load();
    if (api?.handleForwarded === undefined) return refuse(ErrorCode.INVALID_REQUEST);
    const { request: codec, response: responseCodec, handleForwarded } = api;
    if (requestApiVersion < codec.minVersion || requestApiVersion > codec.maxVersion) return refuse(ErrorCode.UNSUPPORTED_VERSION);
    try {
      const client = { user, clientId: clientId ?? '', clientHost: addressText(request.clientHostAddress) };
      // The ACLs are those for the client, not for the broker that forwards the request.
      const access = new Access(node.authorizer, { user, host: client.clientHost, api: api.name });
      const run = (allowed: never): unknown => handleForwarded(node, allowed, requestApiVersion, client);
      const context = { node, listenerKind: 'controller', apiVersion: requestApiVersion } as const;
      const forwarded = codec.decode(reader, requestApiVersion);
      const response = await runAllowed(api.permission, access, forwarded, context, run);
      // The broker may end before it can log the change.
      if (node.changes.wants(api, forwarded, client)) node.changes.record(api, forwarded, response, client, { forwardedBy });
      const frame = encodeResponseFrame(correlationId, responseCodec, response, requestApiVersion) as Uint8Array[];
      // The size that begins a frame is not part of the forwarded response.
      return { responseData: Buffer.concat(frame).subarray(4), errorCode: ErrorCode.NONE };
    } catch (error) {
      if (error instanceof KafkaError) return refuse(error.code);
      throw error;
    }
  },
});

function refuse(errorCode: number): EnvelopeResponse {
  return { responseData: null, errorCode };
}

/** The address of a client, which the broker sends as 4 or 16 bytes. */
function addressText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, index) => (((bytes[index * 2] ?? 0) << 8) | (bytes[index * 2 + 1] ?? 0)).toString(16));
  return groups.join(':');
}
