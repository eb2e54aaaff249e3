/** All nodes stop in order, and the operator removes or restores one partition directory. Its broker must not make the intact replicas truncate. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { electLeaders } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

const DIRECTORY = '/data/orders-0';
const stateOf = (story: ClusterStory) => story.node(1).node.image.topicByName('orders')!.partitions[0]!;

test.each(seeds({ ci: 2, short: 8, full: 300, failedOnce: [91, 223] }))(
  'a partition that loses records after a clean stop does not lead, with seed %i',
  (seed) => {
    const random = seededRandom(seed);
    const run = async (story: ClusterStory) => {
      const produce = async () =>
        expect(await story.produceTo(stateOf(story).leader, 'orders', batch(['value']))).toMatchObject({ errorCode: ErrorCode.NONE });
      await story.createTopic('orders');
      await produce();
      await story.wait(1_000);
      const { id, host } = story.members[random.below(3)]!;
      const copy = host.platform.files
        .list(DIRECTORY)
        .map((name) => ({ name, bytes: host.platform.files.readAll(`${DIRECTORY}/${name}`).slice() }));
      await produce();
      const others = story.members.filter((member) => member.id !== id);
      for (const member of [...others, { id }]) await story.stop(member.id);
      if (host.crashed) host.restart();
      const { files } = host.platform;
      await files.removeDirectory(DIRECTORY);
      if (random.below(2) === 0) {
        files.makeDirectory(DIRECTORY);
        for (const { name, bytes } of copy) files.replace(`${DIRECTORY}/${name}`, bytes);
      }
      await Promise.all(
        story.members.map((member) => story.wait(member.id === id ? 0 : random.below(3_000)).then(() => story.restart(member.id))),
      );
      await story.until(() => stateOf(story).isr.length === 3);
      await story.wait(1_000);
      expect(valuesIn((await story.fetchFrom(stateOf(story).leader, 'orders')).records)).toHaveLength(2);
    };
    return tellCluster(3, { 'min.insync.replicas': String(1 + random.below(2)) }, run, { seed });
  },
);

test.each(['starts', 'is given up'])('the last in-sync replica waits after a loss until the other replica %s', (end) =>
  tellCluster(3, { 'min.insync.replicas': '1' }, async (story) => {
    await story.createTopic('orders', 1, 2);
    const { leader, replicas } = stateOf(story);
    const follower = replicas.find((id) => id !== leader);
    const third = story.members.find(({ id }) => !replicas.includes(id)).id;
    const state = () => story.node(third).node.image.topicByName('orders').partitions[0];
    await story.produceTo(leader, 'orders', batch(['a', 'b']));
    await story.stop(follower);
    await story.wait(10_000);
    await story.stop(leader);
    const { host } = story.member(leader);
    if (host.crashed) host.restart();
    await host.platform.files.removeDirectory(DIRECTORY);
    await story.restart(leader);
    await story.wait(30_000);
    expect(state().leader).toBe(-1);
    if (end === 'starts') await story.restart(follower);
    else await story.ask(leader, electLeaders, { electionType: 1, topicPartitions: null, timeoutMs: 10_000 });
    await story.until(() => state().leader >= 0);
    await story.wait(2_000);
    expect(valuesIn((await story.fetchFrom(state().leader, 'orders')).records)).toEqual(end === 'starts' ? ['0:a', '1:b'] : []);
  }),
);
