/** Compares the logs with the metadata, so that a replica which has lost records cannot lead and make the others truncate. */
import { leaderCandidates, type MetadataImage } from '@millrace/metadata';
import type { LogManager } from '@millrace/storage';

/**
 * Finds directories that were restored from a former topic of the same name. Call it before the broker registers. If the topic was
 * created again while the broker was down, the controller does not count on this replica, and nothing is lost.
 */
export function noteDisplacedLogs(nodeId: number, logs: LogManager, image: MetadataImage): void {
  logs.noteDisplaced((log) => {
    const topic = image.topicByName(log.topic);
    const registration = topic?.partitions[log.partition];
    if (topic === undefined || registration === undefined || topic.id === log.topicId) return false;
    return leaderCandidates(registration).includes(nodeId) && logs.find(log.topic, log.partition, topic.id).state === 'absent';
  });
}

/** Once the broker is registered, a loss matters only while the controller counts the replica among the most complete ones. */
export function forgetSettledLosses(nodeId: number, logs: LogManager, image: MetadataImage): void {
  logs.keepShortened((topic, index) => image.topicByName(topic)?.partitions[index]?.lastKnownElr.includes(nodeId) === true);
}
