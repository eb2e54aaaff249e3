/** Which brokers of a cluster describe the producers of a partition. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test, vi } from 'vitest';
import { describeProducers } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';

test('the leader and its followers describe the producers, unless their log is offline', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t', 1, 2);
    const [leader, follower] = story.node(1).node.image.topicByName('t').partitions[0].replicas;
    const other = [1, 2, 3].find((id) => id !== leader && id !== follower);
    await story.produceTo(leader, 't', batch(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 }), -1);
    const describedBy = async (id) => {
      const { topics } = await story.ask(id, describeProducers, { topics: [{ name: 't', partitionIndexes: [0] }] });
      const [{ errorCode, activeProducers }] = topics[0].partitions;
      return [errorCode, activeProducers.map(({ producerId }) => producerId)];
    };
    expect(await describedBy(leader)).toEqual([ErrorCode.NONE, [7]]);
    expect(await describedBy(follower)).toEqual([ErrorCode.NONE, [7]]);
    expect(await describedBy(other)).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, []]);
    vi.spyOn(story.replica(follower, 't'), 'isOffline', 'get').mockReturnValue(true);
    expect(await describedBy(follower)).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, []]);
  }));
