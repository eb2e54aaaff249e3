/** GetTelemetrySubscriptions (KIP-714): a client learns which metrics it should push. */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import {
  getTelemetrySubscriptionsApi,
  type GetTelemetrySubscriptionsResponse,
} from '@millrace/protocol/messages/get-telemetry-subscriptions';
import { everybody } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';
import { clientProperties, forgetOnClose, telemetryReceiver } from './shared/telemetry.js';

/** The codecs by their number, the best one first. */
const acceptedCompression = [4, 3, 1, 2];

export const getTelemetrySubscriptions: AnyHandler = handler(getTelemetrySubscriptionsApi, {
  permission: everybody,
  handle(node, request, context): GetTelemetrySubscriptionsResponse {
    const telemetry = telemetryReceiver(node);
    const clientInstanceId = request.clientInstanceId === ZERO_UUID ? node.platform.random.uuid() : request.clientInstanceId;
    const subscription = telemetry.subscribe(clientProperties(clientInstanceId, context));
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
