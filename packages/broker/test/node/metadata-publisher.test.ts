import { ConfigResourceType, metadataRecord, type MetadataRecord } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { batch, withBroker } from '../story.js';

test('a higher min.insync.replicas counts for an in-sync set that shrinks in the same update', () =>
  withBroker({}, async (story) => {
    const topicId = await story.createTopic('orders');
    const decide = (...records: MetadataRecord[]) => story.node.activeController!.decide(() => ({ records, events: [], response: null }));
    const change = (fields: { replicas?: number[]; isr: number[]; eligibleLeaderReplicas?: number[] }) =>
      metadataRecord('PartitionChangeRecord', 2, { partitionId: 0, topicId, ...fields });
    // There is no broker 2, so it does not get the record.
    await decide(change({ replicas: [1, 2], isr: [1, 2] }));
    const produced = story.produceTo('orders', 0, batch(['a']));
    await story.wait(100);
    const setting = { resourceType: ConfigResourceType.TOPIC, resourceName: 'orders', name: 'min.insync.replicas', value: '2' };
    await decide(metadataRecord('ConfigRecord', 0, setting), change({ isr: [1], eligibleLeaderReplicas: [2] }));
    expect(await produced).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
    expect(story.partition('orders', 0)!.log.highWatermark).toBe(0);
  }));
