/** GetTelemetrySubscriptions and PushTelemetry (KIP-714): clients learn which metrics they should push, and push them. */
import { type Decoded, ErrorCode, ZERO_UUID } from '@millrace/protocol';
import {
  getTelemetrySubscriptionsRequest,
  type GetTelemetrySubscriptionsRequest,
  getTelemetrySubscriptionsResponse,
  type GetTelemetrySubscriptionsResponse,
} from '@millrace/protocol/messages/get-telemetry-subscriptions';
import {
  pushTelemetryRequest,
  type PushTelemetryRequest,
  pushTelemetryResponse,
  type PushTelemetryResponse,
} from '@millrace/protocol/messages/push-telemetry';
import type { BrokerServices } from '../node/broker-services.js';
import type { ClientTelemetry } from '../telemetry/client-telemetry.js';
import type { ClientProperties } from '../telemetry/subscriptions.js';
import { type AnyHandler, CloseConnection, handler, type RequestContext } from './handler.js';

/** The codecs by their number, the best one first. */
const acceptedCompression = [4, 3, 1, 2];
/** The close listener that forgets a client has this name, followed by its instance ID. */
const TELEMETRY = 'telemetry ';
/** A client has one instance ID. Without a limit, one connection could push out all other clients. */
const MAX_INSTANCES_OF_CONNECTION = 8;

export const getTelemetrySubscriptions: AnyHandler = handler({
  request: getTelemetrySubscriptionsRequest,
  response: getTelemetrySubscriptionsResponse,
  next: 'after-response',
  handle(
    node: BrokerServices,
    request: Decoded<GetTelemetrySubscriptionsRequest>,
    context: RequestContext,
  ): GetTelemetrySubscriptionsResponse {
    const telemetry = receiver(node);
    const clientInstanceId = request.clientInstanceId === ZERO_UUID ? node.platform.random.uuid() : request.clientInstanceId;
    const subscription = telemetry.subscribe(propertiesOf(clientInstanceId, context));
    forgetOnClose(telemetry, clientInstanceId, context);
    const isRefused = typeof subscription === 'number';
    return {
      throttleTimeMs: 0,
      errorCode: isRefused ? subscription : ErrorCode.NONE,
      clientInstanceId,
      subscriptionId: isRefused ? 0 : subscription.id,
      acceptedCompressionTypes: isRefused ? [] : acceptedCompression,
      pushIntervalMs: isRefused ? 0 : subscription.intervalMs,
      telemetryMaxBytes: telemetry.maxBytes,
      deltaTemporality: false,
      requestedMetrics: isRefused ? [] : [...subscription.metrics],
    };
  },
});

export const pushTelemetry: AnyHandler = handler({
  request: pushTelemetryRequest,
  response: pushTelemetryResponse,
  next: 'after-response',
  handle(node: BrokerServices, request: Decoded<PushTelemetryRequest>, context: RequestContext): PushTelemetryResponse {
    const { clientInstanceId } = request;
    if (clientInstanceId === ZERO_UUID) return { throttleTimeMs: 0, errorCode: ErrorCode.INVALID_REQUEST };
    const telemetry = receiver(node);
    forgetOnClose(telemetry, clientInstanceId, context);
    const push = { ...request, metrics: request.metrics ?? new Uint8Array(0) };
    const errorCode = telemetry.push(propertiesOf(clientInstanceId, context), push);
    // The first request of an API waits for its handler, and the connection may have ended meanwhile.
    if (context.connection.isClosed) telemetry.forget(clientInstanceId);
    return { throttleTimeMs: 0, errorCode };
  },
});

function forgetOnClose(telemetry: ClientTelemetry, clientInstanceId: string, { connection: { closeListeners } }: RequestContext): void {
  closeListeners.set(TELEMETRY + clientInstanceId, () => telemetry.forget(clientInstanceId));
  const names = [...closeListeners.keys()].filter((name) => name.startsWith(TELEMETRY));
  if (names.length <= MAX_INSTANCES_OF_CONNECTION) return;
  closeListeners.get(names[0]!)!();
  closeListeners.delete(names[0]!);
}

function receiver({ telemetry }: BrokerServices) {
  if (telemetry === null) throw new CloseConnection('client telemetry needs metrics.port or a metrics agent');
  return telemetry;
}

function propertiesOf(clientInstanceId: string, { clientId, connection }: RequestContext): ClientProperties {
  return {
    client_id: clientId,
    client_instance_id: clientInstanceId,
    client_software_name: connection.software.name,
    client_software_version: connection.software.version,
    client_source_address: connection.socket.remoteHost,
    client_source_port: String(connection.socket.remotePort),
  };
}
