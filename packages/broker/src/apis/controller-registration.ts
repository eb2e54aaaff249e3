/** ControllerRegistration (KIP-919): a controller reports its listeners and features. */
import { AclOperation } from '@millrace/protocol/internal';
import { controllerRegistrationApi } from '@millrace/protocol/messages/controller-registration';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler, onlyError } from './shared/controller.js';

export const controllerRegistration: ControllerHandler = controllerHandler(controllerRegistrationApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, onlyError),
  decide: (controller, request) => controller.registerController(request),
  refuse: onlyError,
});
