/** PushTelemetry (KIP-714): a client pushes its metrics. */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { pushTelemetryApi, type PushTelemetryResponse } from '@millrace/protocol/messages/push-telemetry';
import { everybody } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';
import { clientProperties, forgetOnClose, telemetryReceiver } from './shared/telemetry.js';

export const pushTelemetry: AnyHandler = handler(pushTelemetryApi, {
  permission: everybody,
  handle(node, request, context): PushTelemetryResponse {
    const { clientInstanceId } = request;
    if (clientInstanceId === ZERO_UUID) return { throttleTimeMs: 0, errorCode: ErrorCode.INVALID_REQUEST };
    const telemetry = telemetryReceiver(node);
    forgetOnClose(telemetry, clientInstanceId, context);
    const push = { ...request, metrics: request.metrics ?? new Uint8Array(0) };
    const errorCode = telemetry.push(clientProperties(clientInstanceId, context), push);
    // The first request of an API waits for its handler, and the connection may have ended meanwhile.
    if (context.connection.isClosed) telemetry.forget(clientInstanceId);
    return { throttleTimeMs: 0, errorCode };
  },
});
