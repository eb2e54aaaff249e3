/** RenewDelegationToken (KIP-48): extends the life of a token. The controller checks that the client owns it or may renew it. */
import { ErrorCode } from '@millrace/protocol/internal';
import { renewDelegationTokenApi } from '@millrace/protocol/messages/renew-delegation-token';
import { everybody } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';
import { mayUseTokens, refusedExpiry } from './shared/delegation-tokens.js';

export const renewDelegationToken: ControllerHandler = controllerHandler(renewDelegationTokenApi, {
  permission: everybody,
  handle: (node, request, context, toController) =>
    mayUseTokens(node, context) ? toController(request) : refusedExpiry(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED),
  decide: (controller, request, details) => controller.renewDelegationToken(request, details),
  refuse: refusedExpiry,
  // The HMAC that names the token is its password.
  changes: (_, result) => [change('renew delegation token', result, { expiryMs: result.expiryTimestampMs })],
});
