/** IncrementalAlterConfigs (KIP-339, KIP-412): changes single settings, and log levels. */
import { incrementalAlterConfigsApi } from '@millrace/protocol/messages/incremental-alter-configs';
import { configChanges } from '../events/requested-changes.js';
import { mayAlterConfigs, refusedConfigs } from './shared/config-refusals.js';
import { alterOnThisNode } from './shared/configs.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const incrementalAlterConfigs: ControllerHandler = controllerHandler(incrementalAlterConfigsApi, {
  permission: mayAlterConfigs,
  handle: (node, request, context, toController) => alterOnThisNode(node, request, context, true, toController),
  decide: (controller, request) => controller.incrementalAlterConfigs(request),
  refuse: refusedConfigs,
  changes: (request, response) => configChanges('change settings', request, response),
});
