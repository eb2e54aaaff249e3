/** UnregisterController: removes the registration of a controller. */
import { AclOperation } from '@millrace/protocol/internal';
import { unregisterControllerApi } from '@millrace/protocol/messages/unregister-controller';
import { onCluster } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler, onlyError } from './shared/controller.js';

export const unregisterController: ControllerHandler = controllerHandler(unregisterControllerApi, {
  permission: onCluster(AclOperation.ALTER, onlyError),
  decide: (controller, request) => controller.unregisterController(request),
  refuse: onlyError,
  changes: ({ controllerId }, result) => [change('unregister controller', result, { controllerId })],
});
