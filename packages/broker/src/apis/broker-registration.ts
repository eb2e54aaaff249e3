/** BrokerRegistration (KIP-631): a broker joins the cluster, and gets its epoch. */
import { AclOperation } from '@millrace/protocol/internal';
import { brokerRegistrationApi, type BrokerRegistrationResponse } from '@millrace/protocol/messages/broker-registration';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const brokerRegistration: ControllerHandler = controllerHandler(brokerRegistrationApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  handle({ controller }, request, _context, toController) {
    controller.brokerProcesses?.noteRegistration(request.brokerId, request.incarnationId);
    return toController(request);
  },
  decide: (controller, request, details) => controller.registerBroker(request, details),
  refuse,
});

function refuse(errorCode: number): BrokerRegistrationResponse {
  return { throttleTimeMs: 0, errorCode };
}
