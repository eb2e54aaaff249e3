/** AlterConfigs (KIP-133): replaces all settings of resources. */
import { alterConfigsApi } from '@millrace/protocol/messages/alter-configs';
import { configChanges } from '../events/requested-changes.js';
import { mayAlterConfigs, refusedConfigs } from './shared/config-refusals.js';
import { alterOnThisNode } from './shared/configs.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const alterConfigs: ControllerHandler = controllerHandler(alterConfigsApi, {
  permission: mayAlterConfigs,
  handle: (node, request, context, toController) => alterOnThisNode(node, request, context, false, toController),
  decide: (controller, request) => controller.alterConfigs(request),
  refuse: refusedConfigs,
  changes: (request, response) => configChanges('replace settings', request, response),
});
