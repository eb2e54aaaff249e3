/** Delegation tokens (KIP-48): workers log in with the token of a user instead of the user's password. */
import { fromBase64, toBase64 } from '@millrace/protocol/internal';
import { createDelegationTokenApi } from '@millrace/protocol/messages/create-delegation-token';
import { describeDelegationTokenApi, type DescribeDelegationTokenResponse } from '@millrace/protocol/messages/describe-delegation-token';
import { expireDelegationTokenApi } from '@millrace/protocol/messages/expire-delegation-token';
import { renewDelegationTokenApi } from '@millrace/protocol/messages/renew-delegation-token';
import { type AdminContext, sendToAny, sendToController, throwIfError } from './admin-context.js';

/** Log in with `{ mechanism: 'SCRAM-SHA-256', username: tokenId, password: hmac, tokenAuth: true }`. */
export interface DelegationToken {
  readonly tokenId: string;
  /** The secret of the token, in base64. */
  readonly hmac: string;
  /** Such as `User:alice`. Who logs in with the token is this user. */
  readonly owner: string;
  readonly requester: string;
  /** Who may renew and expire the token besides the owner. */
  readonly renewers: readonly string[];
  /** Milliseconds since 1970. */
  readonly issueTimestamp: number;
  readonly expiryTimestamp: number;
  /** Until when the token can be renewed. */
  readonly maxTimestamp: number;
}

export interface NewDelegationToken {
  /** Default: the user of this client. */
  readonly owner?: string | undefined;
  readonly renewers?: readonly string[] | undefined;
  /** Default: `delegation.token.max.lifetime.ms` of the cluster, which is also the limit. */
  readonly maxLifetimeMs?: number | undefined;
}

interface Principal {
  readonly principalType: string;
  readonly principalName: string;
}

export async function createDelegationToken(context: AdminContext, token: NewDelegationToken): Promise<DelegationToken> {
  const owner = token.owner === undefined ? null : principalOf(token.owner);
  const renewers = token.renewers ?? [];
  const message = {
    ownerPrincipalType: owner?.principalType ?? null,
    ownerPrincipalName: owner?.principalName ?? null,
    renewers: renewers.map(principalOf),
    maxLifetimeMs: token.maxLifetimeMs ?? -1,
  };
  const response = await sendToController(context, createDelegationTokenApi, message, codes);
  throwIfError(response.errorCode, 'CreateDelegationToken');
  const { issueTimestampMs: issueTimestamp, expiryTimestampMs: expiryTimestamp, maxTimestampMs: maxTimestamp } = response;
  return tokenOf({ ...response, issueTimestamp, expiryTimestamp, maxTimestamp, renewers: message.renewers });
}

export async function renewDelegationToken(context: AdminContext, hmac: string, renewPeriodMs: number = -1): Promise<number> {
  const response = await sendToController(context, renewDelegationTokenApi, { hmac: fromBase64(hmac), renewPeriodMs }, codes);
  throwIfError(response.errorCode, 'RenewDelegationToken');
  return response.expiryTimestampMs;
}

export async function expireDelegationToken(context: AdminContext, hmac: string, expiryTimePeriodMs: number = -1): Promise<number> {
  const response = await sendToController(context, expireDelegationTokenApi, { hmac: fromBase64(hmac), expiryTimePeriodMs }, codes);
  throwIfError(response.errorCode, 'ExpireDelegationToken');
  return response.expiryTimestampMs;
}

export async function describeDelegationTokens(context: AdminContext, owners: readonly string[] | null): Promise<DelegationToken[]> {
  const response = await sendToAny(context, describeDelegationTokenApi, { owners: owners?.map(principalOf) ?? null });
  throwIfError(response.errorCode, 'DescribeDelegationToken');
  return response.tokens.map(tokenOf);
}

const codes = ({ errorCode }: { readonly errorCode: number }): number[] => [errorCode];

function tokenOf(token: DescribeDelegationTokenResponse['tokens'][number]): DelegationToken {
  const { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName } = token;
  return {
    tokenId: token.tokenId,
    hmac: toBase64(token.hmac),
    owner: textOf(token),
    // Brokers before Kafka 3.3 create tokens only for the client itself.
    requester:
      principalType === undefined || principalName === undefined || principalName === ''
        ? textOf(token)
        : textOf({ principalType, principalName }),
    renewers: token.renewers.map(textOf),
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expiryTimestamp,
    maxTimestamp: token.maxTimestamp,
  };
}

function textOf({ principalType, principalName }: Principal): string {
  return `${principalType}:${principalName}`;
}

function principalOf(text: string): Principal {
  const split = text.indexOf(':');
  return { principalType: text.slice(0, split), principalName: text.slice(split + 1) };
}
