/** UnregisterController (KIP-1312): removes the registration of a controller that will not return, so that it holds up no upgrade. */
import { metadataRecord, supportsUnregisterController } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { UnregisterControllerRequest, UnregisterControllerResponse } from '@millrace/protocol/messages/unregister-controller';
import type { ControllerState } from './controller-state.js';
import { type Decision, refusal } from './decision.js';

export function unregisterController(
  { image, options }: ControllerState,
  { controllerId }: UnregisterControllerRequest,
): Decision<UnregisterControllerResponse> {
  const fail = (errorCode: number, errorMessage: string): Decision<UnregisterControllerResponse> =>
    refusal({ throttleTimeMs: 0, errorCode, errorMessage });
  if (!supportsUnregisterController(image.metadataVersion)) {
    return fail(ErrorCode.UNSUPPORTED_VERSION, 'The current MetadataVersion is too old to support controller unregistration.');
  }
  if (!image.controllers.has(controllerId)) {
    return fail(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, `Controller ID ${controllerId} is not currently registered.`);
  }
  if (controllerId === options.nodeId) return fail(ErrorCode.INVALID_REQUEST, 'Controller cannot unregister itself while it is active.');
  return {
    records: [metadataRecord('UnregisterControllerRecord', 0, { controllerId })],
    events: [],
    response: { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null },
  };
}
