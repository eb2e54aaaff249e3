/**
 * Delegation tokens (KIP-48): a user creates one, and workers log in with it instead of the user's password. The log has no secrets: the HMAC of a
 * token follows from its ID and `delegation.token.secret.key`.
 */
import { type DelegationToken, metadataRecord, type MetadataRecord, supportsDelegationTokens } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { CreateDelegationTokenRequest, CreateDelegationTokenResponse } from '@millrace/protocol/messages/create-delegation-token';
import type { ExpireDelegationTokenRequest, ExpireDelegationTokenResponse } from '@millrace/protocol/messages/expire-delegation-token';
import type { RenewDelegationTokenRequest, RenewDelegationTokenResponse } from '@millrace/protocol/messages/renew-delegation-token';
import { delegationTokenHmac, isDelegationTokenHmac } from '@millrace/protocol/internal/sasl';
import type { ControllerState } from './controller-state.js';
import { type Decision, type DecisionContext, refusal } from './decision.js';

const USER = 'User';
/** Limits the size of a batch. The rest is removed in the next one. */
const MAX_REMOVALS = 1000;

/** The context of a request for tokens. */
export interface TokenContext extends Pick<DecisionContext, 'random' | 'wallClockMs'> {
  /** The user who sent the request. */
  readonly user: string;
}

export function createDelegationToken(
  state: ControllerState,
  request: CreateDelegationTokenRequest,
  { user, random, wallClockMs }: TokenContext,
): Decision<CreateDelegationTokenResponse> {
  const { maxLifetimeMs, expiryTimeMs } = state.options.delegationTokens;
  const isForOther = (request.ownerPrincipalName ?? '') !== '';
  const owner = isForOther
    ? { type: request.ownerPrincipalType ?? '', name: request.ownerPrincipalName ?? '' }
    : { type: USER, name: user };
  const about = {
    principalType: owner.type,
    principalName: owner.name,
    tokenRequesterPrincipalType: USER,
    tokenRequesterPrincipalName: user,
    throttleTimeMs: 0,
  };
  const refuse = (errorCode: ErrorCode): Decision<CreateDelegationTokenResponse> => {
    const noToken = { issueTimestampMs: 0, expiryTimestampMs: 0, maxTimestampMs: 0, tokenId: '', hmac: new Uint8Array(0) };
    return refusal({ errorCode, ...about, ...noToken });
  };
  const problem = problemWith(state);
  if (problem !== null) return refuse(problem);
  if (request.renewers.some(({ principalType }) => principalType !== USER)) return refuse(ErrorCode.INVALID_PRINCIPAL_TYPE);
  const lifetimeMs = request.maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, request.maxLifetimeMs) : maxLifetimeMs;
  const token: DelegationToken = {
    tokenId: random.uuid(),
    owner: `${owner.type}:${owner.name}`,
    requester: `${USER}:${user}`,
    renewers: request.renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`),
    issueTimestamp: wallClockMs,
    maxTimestamp: wallClockMs + lifetimeMs,
    expirationTimestamp: wallClockMs + Math.min(lifetimeMs, expiryTimeMs),
  };
  const response = {
    errorCode: ErrorCode.NONE,
    ...about,
    issueTimestampMs: token.issueTimestamp,
    expiryTimestampMs: token.expirationTimestamp,
    maxTimestampMs: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: delegationTokenHmac(state.options.delegationTokens.secretKey!, token.tokenId),
  };
  return { records: [recordOf(token)], events: [], response };
}

export function renewDelegationToken(
  state: ControllerState,
  { hmac, renewPeriodMs }: RenewDelegationTokenRequest,
  { user, wallClockMs }: TokenContext,
): Decision<RenewDelegationTokenResponse> {
  const token = ownToken(state, hmac, user);
  if (typeof token === 'number') return refusal(expiry(token));
  if (isExpired(token, wallClockMs)) return refusal(expiry(ErrorCode.DELEGATION_TOKEN_EXPIRED));
  const { expiryTimeMs } = state.options.delegationTokens;
  return expireAt(token, wallClockMs + (renewPeriodMs > 0 ? Math.min(expiryTimeMs, renewPeriodMs) : expiryTimeMs));
}

/** A negative period removes the token at once. */
export function expireDelegationToken(
  state: ControllerState,
  { hmac, expiryTimePeriodMs }: ExpireDelegationTokenRequest,
  { user, wallClockMs }: TokenContext,
): Decision<ExpireDelegationTokenResponse> {
  const token = ownToken(state, hmac, user);
  if (typeof token === 'number') return refusal(expiry(token));
  if (expiryTimePeriodMs < 0) return { records: [removalOf(token)], events: [], response: expiry(ErrorCode.NONE, wallClockMs) };
  if (isExpired(token, wallClockMs)) return refusal(expiry(ErrorCode.DELEGATION_TOKEN_EXPIRED));
  return expireAt(token, wallClockMs + expiryTimePeriodMs);
}

/** The response says whether there may be more. */
export function removeExpiredTokens({ image }: ControllerState, wallClockMs: number): Decision<boolean> {
  const records = [...image.delegationTokens.values()].filter((token) => isExpired(token, wallClockMs)).slice(0, MAX_REMOVALS);
  return { records: records.map(removalOf), events: [], response: records.length === MAX_REMOVALS };
}

function problemWith({ image, options }: ControllerState): ErrorCode | null {
  if (options.delegationTokens.secretKey === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  return supportsDelegationTokens(image.metadataVersion) ? null : ErrorCode.UNSUPPORTED_VERSION;
}

/** The token with this HMAC, if the user owns or may renew it, otherwise the error. */
function ownToken(state: ControllerState, hmac: Uint8Array, user: string): DelegationToken | ErrorCode {
  const problem = problemWith(state);
  if (problem !== null) return problem;
  const secretKey = state.options.delegationTokens.secretKey!;
  const token = [...state.image.delegationTokens.values()].find(({ tokenId }) => isDelegationTokenHmac(secretKey, tokenId, hmac));
  if (token === undefined) return ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
  return [token.owner, ...token.renewers].includes(`${USER}:${user}`) ? token : ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH;
}

function isExpired({ maxTimestamp, expirationTimestamp }: DelegationToken, wallClockMs: number): boolean {
  return Math.min(maxTimestamp, expirationTimestamp) < wallClockMs;
}

function expireAt(token: DelegationToken, atMs: number): Decision<RenewDelegationTokenResponse> {
  const expirationTimestamp = Math.min(token.maxTimestamp, atMs);
  return { records: [recordOf({ ...token, expirationTimestamp })], events: [], response: expiry(ErrorCode.NONE, expirationTimestamp) };
}

function expiry(errorCode: ErrorCode, expiryTimestampMs: number = 0): RenewDelegationTokenResponse {
  return { errorCode, expiryTimestampMs, throttleTimeMs: 0 };
}

function recordOf(token: DelegationToken): MetadataRecord {
  return metadataRecord('DelegationTokenRecord', 0, { ...token, renewers: [...token.renewers] });
}

function removalOf({ tokenId }: DelegationToken): MetadataRecord {
  return metadataRecord('RemoveDelegationTokenRecord', 0, { tokenId });
}
