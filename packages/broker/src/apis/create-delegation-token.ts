/** CreateDelegationToken (KIP-48, KIP-373): creates a token for the client, or for another owner. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import {
  createDelegationTokenApi,
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
} from '@millrace/protocol/messages/create-delegation-token';
import { checkedByHandler } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import type { RequestContext } from './handler.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';
import { asRequester, FIRST_VERSION_WITH_REQUESTER, mayUseTokens } from './shared/delegation-tokens.js';

export const createDelegationToken: ControllerHandler = controllerHandler(createDelegationTokenApi, {
  permission: checkedByHandler,
  handle(node, request, context, toController) {
    const refused = (errorCode: number): CreateDelegationTokenResponse => withPrincipals(refuse(errorCode, request), context);
    if (!mayUseTokens(node, context)) return refused(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    return mayCreate(request, context) ? toController(request) : refused(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
  },
  decide(controller, request, details) {
    const decision = controller.createDelegationToken(request, details);
    if (details.apiVersion >= FIRST_VERSION_WITH_REQUESTER) return decision;
    return { ...decision, response: { ...decision.response, tokenRequesterPrincipalType: '', tokenRequesterPrincipalName: '' } };
  },
  refuse,
  changes: (_, result) => [
    change('create delegation token', result, { tokenId: result.tokenId, owner: `${result.principalType}:${result.principalName}` }),
  ],
});

function refuse(
  errorCode: number,
  { ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest,
): CreateDelegationTokenResponse {
  return {
    errorCode,
    principalType: ownerPrincipalType ?? '',
    principalName: ownerPrincipalName ?? '',
    tokenRequesterPrincipalType: '',
    tokenRequesterPrincipalName: '',
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
    tokenId: '',
    hmac: new Uint8Array(0),
    throttleTimeMs: 0,
  };
}

function mayCreate({ ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest, { access, user }: RequestContext): boolean {
  const owner = `${ownerPrincipalType}:${ownerPrincipalName}`;
  const isOwn = (ownerPrincipalName ?? '') === '' || owner === `User:${user}`;
  return isOwn || access.allows(AclOperation.CREATE_TOKENS, AclResourceType.USER, owner);
}

function withPrincipals(response: CreateDelegationTokenResponse, { apiVersion, user }: RequestContext): CreateDelegationTokenResponse {
  const client = { principalType: 'User', principalName: user };
  return {
    ...response,
    ...(apiVersion >= FIRST_VERSION_WITH_REQUESTER && asRequester(client)),
    ...(response.principalName === '' && client),
  };
}
