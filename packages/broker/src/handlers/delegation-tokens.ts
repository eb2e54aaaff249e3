/** CreateDelegationToken, RenewDelegationToken, ExpireDelegationToken and DescribeDelegationToken (KIP-48, KIP-373). */
import type { DelegationToken } from '@millrace/metadata';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol';
import type { CreateDelegationTokenRequest, CreateDelegationTokenResponse } from '@millrace/protocol/messages/create-delegation-token';
import {
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
  type DescribeDelegationTokenResponse,
} from '@millrace/protocol/messages/describe-delegation-token';
import { delegationTokenHmac } from '@millrace/protocol/sasl';
import { type ControllerRequest, controllerRequest, FIRST_VERSION_WITH_REQUESTER } from '../metadata/controller-requests.js';
import { ANONYMOUS } from '../network/client-connection.js';
import type { BrokerServices } from '../node/broker-services.js';
import { controllerHandler } from './controller-request.js';
import { type AnyHandler, type Handler, handler, type RequestContext } from './handler.js';

const CREATE = 38;

/** Checks who the client is before the controller decides. */
export function tokenRequest(apiKey: number): AnyHandler {
  const known = controllerRequest(apiKey) as unknown as ControllerRequest<unknown, unknown>;
  const decided = controllerHandler(apiKey) as unknown as Handler<unknown, unknown>;
  return handler<unknown, unknown>({
    ...decided,
    handle(node, request, context) {
      const errorCode = !mayUseTokens(node, context)
        ? ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
        : apiKey === CREATE && !mayCreate(request as CreateDelegationTokenRequest, context)
          ? ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED
          : null;
      if (errorCode === null) return decided.handle(node, request, context);
      const response = known.refuse(request, errorCode, context.apiVersion);
      return apiKey === CREATE ? withPrincipals(response as CreateDelegationTokenResponse, context) : response;
    },
  });
}

export const describeDelegationToken: AnyHandler = handler({
  request: describeDelegationTokenRequest,
  response: describeDelegationTokenResponse,
  next: 'after-response',
  handle(node, { owners }, context): DescribeDelegationTokenResponse {
    const { tokenSecretKey } = node.settings;
    const failed = (errorCode: ErrorCode) => ({ errorCode, tokens: [], throttleTimeMs: 0 });
    if (!mayUseTokens(node, context)) return failed(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    if (tokenSecretKey === null) return failed(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
    const wanted = owners?.map(({ principalType, principalName }) => `${principalType}:${principalName}`) ?? null;
    const tokens = [...node.image.delegationTokens.values()]
      .filter((token) => (wanted === null || wanted.some((owner) => isOf(token, owner))) && mayDescribe(token, context))
      .map((token) => ({
        ...principal(token.owner),
        ...(context.apiVersion >= FIRST_VERSION_WITH_REQUESTER && requester(principal(token.requester))),
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: delegationTokenHmac(tokenSecretKey, token.tokenId),
        renewers: token.renewers.map(principal),
      }));
    return { errorCode: ErrorCode.NONE, tokens, throttleTimeMs: 0 };
  },
});

/** A token must not lead to further ones, and clients without a name cannot own any. */
function mayUseTokens({ settings }: BrokerServices, { connection, listenerName, user }: RequestContext): boolean {
  const protocol = settings.securityProtocols.get(listenerName);
  return !connection.isTokenLogin && protocol !== 'PLAINTEXT' && !(protocol === 'SSL' && user === ANONYMOUS);
}

function mayCreate({ ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest, { access, user }: RequestContext): boolean {
  const owner = `${ownerPrincipalType}:${ownerPrincipalName}`;
  const isOwn = (ownerPrincipalName ?? '') === '' || owner === `User:${user}`;
  return isOwn || access.allows(AclOperation.CREATE_TOKENS, AclResourceType.USER, owner);
}

function mayDescribe(token: DelegationToken, { access, user }: RequestContext): boolean {
  return (
    isOf(token, `User:${user}`) ||
    access.allows(AclOperation.DESCRIBE, AclResourceType.DELEGATION_TOKEN, token.tokenId) ||
    access.allows(AclOperation.DESCRIBE_TOKENS, AclResourceType.USER, token.owner)
  );
}

function isOf({ owner, requester: creator, renewers }: DelegationToken, name: string): boolean {
  return owner === name || creator === name || renewers.includes(name);
}

function principal(text: string): { principalType: string; principalName: string } {
  const split = text.indexOf(':');
  return { principalType: text.slice(0, split), principalName: text.slice(split + 1) };
}

function requester({ principalType, principalName }: { principalType: string; principalName: string }) {
  return { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName };
}

function withPrincipals(response: CreateDelegationTokenResponse, { apiVersion, user }: RequestContext): CreateDelegationTokenResponse {
  const client = { principalType: 'User', principalName: user };
  return {
    ...response,
    ...(apiVersion >= FIRST_VERSION_WITH_REQUESTER && requester(client)),
    ...(response.principalName === '' && client),
  };
}
