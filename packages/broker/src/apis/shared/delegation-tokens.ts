/** What the APIs of delegation tokens share. */
import type { ExpireDelegationTokenResponse } from '@millrace/protocol/messages/expire-delegation-token';
import { ANONYMOUS } from '../../network/client-connection.js';
import type { RequestContext } from '../handler.js';
import type { NodeServices } from '../services.js';

/** The first version of CreateDelegationToken and DescribeDelegationToken that names who asked for a token (KIP-373). */
export const FIRST_VERSION_WITH_REQUESTER = 3;

/** A token must not lead to further ones, and clients without a name cannot own any. */
export function mayUseTokens({ settings }: NodeServices, { connection, listenerName, user }: RequestContext): boolean {
  const protocol = settings.securityProtocols.get(listenerName);
  return !connection.isTokenLogin && protocol !== 'PLAINTEXT' && !(protocol === 'SSL' && user === ANONYMOUS);
}

export function asRequester({
  principalType,
  principalName,
}: {
  principalType: string;
  principalName: string;
}): Record<'tokenRequesterPrincipalType' | 'tokenRequesterPrincipalName', string> {
  return { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName };
}

export function refusedExpiry(errorCode: number): ExpireDelegationTokenResponse {
  return { errorCode, expiryTimestampMs: -1, throttleTimeMs: 0 };
}
