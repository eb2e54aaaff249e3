/** UnregisterBroker (KIP-631): removes the registration of a broker. */
import { AclOperation } from '@millrace/protocol/internal';
import { unregisterBrokerApi } from '@millrace/protocol/messages/unregister-broker';
import { onCluster } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler, onlyError } from './shared/controller.js';

export const unregisterBroker: ControllerHandler = controllerHandler(unregisterBrokerApi, {
  permission: onCluster(AclOperation.ALTER, onlyError),
  decide: (controller, request) => controller.unregisterBroker(request),
  refuse: onlyError,
  changes: ({ brokerId }, result) => [change('unregister broker', result, { brokerId })],
});
