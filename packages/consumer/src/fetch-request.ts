/** Builds the Fetch requests of a session. */
import { byTopic } from '@millrace/network-client';
import type { FetchRequest } from '@millrace/protocol/messages/fetch';
import type { ConsumerSettings } from './consumer-options.js';
import type { SessionRequest } from '@millrace/network-client';

/** Later versions name topics by ID only (KIP-516). */
export const LAST_VERSION_BY_NAME = 12;

export function fetchRequestOf(
  session: SessionRequest,
  settings: ConsumerSettings,
  maxWaitMs: number,
  maxBytes: number,
): (version: number) => FetchRequest {
  const request: FetchRequest = {
    maxWaitMs,
    minBytes: Math.min(settings.fetchMinBytes, maxBytes),
    maxBytes,
    isolationLevel: settings.readCommitted ? 1 : 0,
    sessionId: session.sessionId,
    sessionEpoch: session.sessionEpoch,
    rackId: settings.clientRack,
    topics: [...byTopic(session.targets)].map(([topic, targets]) => ({
      topic,
      topicId: targets[0]!.topicId,
      partitions: targets.map((target) => ({
        partition: target.partition,
        currentLeaderEpoch: target.leaderEpoch,
        fetchOffset: target.fetchOffset,
        partitionMaxBytes: target.maxBytes,
      })),
    })),
    forgottenTopicsData: [...byTopic(session.forgotten)].map(([topic, targets]) => ({
      topic,
      topicId: targets[0]!.topicId,
      partitions: targets.map((target) => target.partition),
    })),
  };
  // The replica ID of a consumer, -1, is the default of its field in all versions.
  return (version) => (version < 7 ? { ...request, sessionId: 0, sessionEpoch: -1, forgottenTopicsData: [] } : request);
}
