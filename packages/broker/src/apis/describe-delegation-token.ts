/** DescribeDelegationToken (KIP-48, KIP-373): the tokens that the client may see, with their passwords. */
import type { DelegationToken } from '@millrace/metadata';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { describeDelegationTokenApi, type DescribeDelegationTokenResponse } from '@millrace/protocol/messages/describe-delegation-token';
import { delegationTokenHmac } from '@millrace/protocol/internal/sasl';
import { checkedByHandler } from '../access/guard.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { asRequester, FIRST_VERSION_WITH_REQUESTER, mayUseTokens } from './shared/delegation-tokens.js';
import { atMost } from './shared/request-limits.js';

/** Each owner is compared with all tokens. */
const MAX_TOKEN_OWNERS = 1000;

export const describeDelegationToken: AnyHandler = handler(describeDelegationTokenApi, {
  permission: checkedByHandler,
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
        ...(context.apiVersion >= FIRST_VERSION_WITH_REQUESTER && asRequester(principal(token.requester))),
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: delegationTokenHmac(tokenSecretKey, token.tokenId),
        renewers: token.renewers.map(principal),
      }));
    return { errorCode: ErrorCode.NONE, tokens, throttleTimeMs: 0 };
  },
  problem: atMost('owners', MAX_TOKEN_OWNERS),
});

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
