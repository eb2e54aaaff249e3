/** A group waits a whole session for a member that is gone without a word, so the word must also reach a coordinator that has just moved. */
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { forgetIfMoved } from './committed-offsets.js';
import type { NetworkClient } from './network-client.js';

/** Long enough for an election, and short enough for a shutdown during an outage. */
const LEAVE_RETRIES_MS = 2_500;

/** Sends the request, and again for a short time after a failure that can pass. Never rejects: the session ends by itself. */
export async function leaveGroup(
  client: NetworkClient,
  groupId: string,
  send: () => Promise<{ readonly errorCode: number }>,
  retryMs: number = LEAVE_RETRIES_MS,
): Promise<void> {
  const attempt = async (): Promise<void> => {
    const { errorCode } = await send();
    forgetIfMoved(client, groupId, errorCode);
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  };
  const beforeRetry = (error: Error): void => {
    // No other broker can take over from the only one.
    if (error instanceof NetworkError && client.metadata.view.brokers.size <= 1) throw error;
  };
  await client
    .retry('leaving the group', retryMs, attempt, beforeRetry)
    .catch((error: Error) => client.platform.logger.debug('could not leave the group', { group: groupId, error: error.message }));
}
