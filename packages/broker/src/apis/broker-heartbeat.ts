/** BrokerHeartbeat (KIP-631): a broker keeps its session, and requests to be unfenced or to shut down. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { brokerHeartbeatApi, type BrokerHeartbeatResponse } from '@millrace/protocol/messages/broker-heartbeat';
import { onCluster } from '../access/guard.js';
import { announcementOf } from '../metadata/heartbeat-connections.js';
import { reportedLogEnds } from '../replication/log-ends-tag.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const brokerHeartbeat: ControllerHandler = controllerHandler(brokerHeartbeatApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  handle({ logins: { refusedBrokers, reportedUsers }, image, controller }, request, { connection }, toController) {
    const announcement = announcementOf(request);
    if (announcement !== null) {
      const isKnown = controller.brokerProcesses?.noteAnnouncement(announcement, connection) === true;
      return { throttleTimeMs: 0, errorCode: isKnown ? ErrorCode.NONE : ErrorCode.STALE_BROKER_EPOCH, shouldShutDown: false };
    }
    const { brokerId, brokerEpoch = -1 } = request;
    controller.brokerProcesses?.noteHeartbeat(brokerId, brokerEpoch, connection);
    if (image.brokers.has(brokerId)) {
      refusedBrokers.report(brokerId, request);
      reportedUsers.report(request);
    }
    const tags = refusedBrokers.tagsFor(brokerId);
    if (tags.length === 0) return toController(request);
    return toController(request).then((response) => ({ ...response, unknownTags: [...(response.unknownTags ?? []), ...tags] }));
  },
  decide(controller, request, details) {
    const decision = controller.brokerHeartbeat(request, details);
    if (decision.response.errorCode !== ErrorCode.NONE) return decision;
    const reports = decision.response.shouldShutDown ? null : reportedLogEnds(request);
    const reported = reports === null ? [] : [{ type: 'logEndsReported', brokerId: request.brokerId, reports } as const];
    return {
      ...decision,
      events: [...decision.events, ...reported],
      response: { ...decision.response, ...details.handovers.onHeartbeat(request) },
    };
  },
  refuse,
});

function refuse(errorCode: number): BrokerHeartbeatResponse {
  return { throttleTimeMs: 0, errorCode, shouldShutDown: false };
}
