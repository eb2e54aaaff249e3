import { NetworkError } from '../network.js';
import { networkFailure } from '../node/failures.js';
import { reasonOfFetch } from './http-client.js';

/** Gives an error of `fetch`, of undici or of a socket one of the system's codes. */
export function httpFailure(error: Error): NetworkError {
  const reason = networkFailure(reasonOfFetch(error));
  if (!(reason instanceof NetworkError)) return new NetworkError('ECONNREFUSED', reason.message, error);
  // If a tunnel failed with this code, undici would open the next one at once, without a limit.
  return reason.code === 'UND_ERR_SOCKET' ? new NetworkError('ECONNRESET', reason.message, error) : reason;
}
