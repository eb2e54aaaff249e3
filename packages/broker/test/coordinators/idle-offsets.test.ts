/** Groups commit on random days, and a model says which of them a broker must still have. */
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { findCoordinator, offsetCommit } from '../apis.js';
import { committedOffset, withBroker } from '../story.js';

const DAY = 86_400_000;
/** A group with a name of three characters, and one offset of the topic `t`. */
const GROUP_BYTES = 704;

test.each(seeds({ short: 6, full: 100 }))('keeps offsets for a year, and evicts the oldest idle ones at the limit (seed %i)', (seed) => {
  const random = seededRandom(seed);
  const retentionDays = seed % 3 === 0 ? 1 + random.below(100) : null;
  const room = seed % 3 === 1 ? Infinity : random.below(4);
  const properties = {
    'offsets.retention.check.interval.ms': '1000',
    ...(retentionDays !== null && { 'offsets.retention.minutes': String(retentionDays * 1440) }),
    ...(room < Infinity && { 'millrace.idle.offsets.max.bytes': String(room * GROUP_BYTES) }),
  };
  return withBroker(properties, async (story) => {
    await story.createTopic('t');
    await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const names = Array.from({ length: 12 }, (_, index) => `g${10 + index}`);
    let kept: { groupId: string; days: number }[] = [];
    for (const groupId of names) {
      await story.wait(2000);
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }];
      await story.request(offsetCommit, { groupId, generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, topics }, 9);
      const days = random.below([3, 10, 200][random.below(3)]);
      story.host.clockOffsetMs += days * DAY;
      if (random.below(4) === 0) await story.restart();
      await story.wait(3000);

      kept = [...kept, { groupId, days: 0 }].map((group) => ({ ...group, days: group.days + days }));
      kept = kept.filter((group) => group.days < (retentionDays ?? 365));
      if (retentionDays === null) kept = kept.slice(Math.max(0, kept.filter((group) => group.days >= 7).length - room));
      const found: string[] = [];
      for (const name of names) if ((await committedOffset(story, name, 't', 0)).committedOffset === 5) found.push(name);
      expect(found).toEqual(kept.map((group) => group.groupId));
    }
  });
});
