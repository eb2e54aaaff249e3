/** A partition whose window of records is full looks like an empty one in a fetch response. The group's lag tells them apart. */
import { listOffsets, offsetTimestamps, type NetworkClient, type TopicPartition } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';

/** The default of `share.partition.max.record.locks`. A partition delivers nothing beyond that limit from its oldest open record. */
export const WINDOW = 2_000;
const TIMEOUT_MS = 2_000;

export interface OpenRecord extends TopicPartition {
  readonly offset: number;
  /** More open records than this in its window may mean an outage. */
  readonly maxOpen: number;
}

/** Whether records wait beyond this one's window, of which the group has finished nearly all. False if the brokers do not tell. */
export async function blocksPartition(client: NetworkClient, groupId: string, record: OpenRecord): Promise<boolean> {
  const { topic, partition, offset, maxOpen } = record;
  const options = { timeoutMs: TIMEOUT_MS };
  try {
    // The end is read first, so that records which arrive meanwhile cannot count as finished.
    const [end] = await listOffsets(client, [{ topic, partition, timestamp: offsetTimestamps.latest }], options);
    const following = end!.offset - offset;
    if (following <= WINDOW) return false;
    const request = { groups: [{ groupId, topics: [{ topicName: topic, partitions: [partition] }] }] };
    // On the coordinator's usual channel, a slow response would delay the heartbeats.
    const coordinator = await client.coordinators.find('group', groupId);
    const { groups } = await client.send(coordinator, describeShareGroupOffsetsApi, request, options);
    const found = groups[0]?.topics[0]?.partitions[0];
    if (found?.errorCode !== ErrorCode.NONE || found.lag < 0) return false;
    return following - found.lag >= WINDOW - maxOpen;
  } catch (error) {
    client.platform.logger.debug('the lag of the share group could not be read', { group: groupId, error: (error as Error).message });
    return false;
  }
}
