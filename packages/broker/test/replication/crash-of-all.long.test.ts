/** All nodes crash, lose different parts of their logs, and return in any order. One log is whole, so no acknowledged record may be lost. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

const topics = ['a', 'b', 'c'];
const BATCH_BYTES = batch(['value']).length;
const segmentOf = (topic: string) => `/data/${topic}-0/00000000000000000000.log`;
const stateOf = (story: ClusterStory, topic: string) => story.node(1).node.image.topicByName(topic)!.partitions[0]!;

test.each(seeds({ short: 10, full: 500 }))('the most complete log leads after a crash of all nodes, with seed %i', (seed) => {
  const random = seededRandom(seed);
  const run = async (story: ClusterStory) => {
    const counts = new Map(topics.map((topic) => [topic, 0]));
    for (const topic of topics) await story.createTopic(topic);
    for (let round = 0; round < 2; round++) {
      const written = 1 + random.below(4);
      for (const topic of topics) {
        for (let count = 0; count < written; count++)
          expect(await story.produceTo(stateOf(story, topic).leader, topic, batch(['value']))).toMatchObject({ errorCode: ErrorCode.NONE });
        counts.set(topic, counts.get(topic)! + written);
      }
      for (const { id } of story.members) story.crash(id, { powerLost: false });
      for (const topic of topics) {
        const whole = story.members[random.below(3)];
        for (const member of story.members.filter((one) => one !== whole)) {
          if (member.host.crashed) member.host.restart();
          const file = member.host.platform.files.open(segmentOf(topic), 'readWrite');
          file.truncate(file.size() - random.below(written * BATCH_BYTES + 1));
          file.close();
        }
      }
      const delaysMs = story.members.map(() => [0, 300, 3_000, 15_000][random.below(4)]!);
      await Promise.all(story.members.map(({ id }, index) => story.wait(delaysMs[index]!).then(() => story.restart(id))));
      await story.until(() => topics.every((topic) => stateOf(story, topic).isr.length === 3));
      await story.wait(1_000);
      for (const topic of topics) {
        const { records } = await story.fetchFrom(stateOf(story, topic).leader, topic);
        expect(valuesIn(records), `${topic} in round ${round}, after ${delaysMs.join()} ms`).toHaveLength(counts.get(topic)!);
      }
    }
    for (const { host } of story.members) expect(host.logger.lines.filter((line) => line.includes('unclean leader'))).toEqual([]);
  };
  return tellCluster(3, { 'min.insync.replicas': String(1 + random.below(2)) }, run, { seed });
});
