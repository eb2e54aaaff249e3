/** The operator removes or restores one partition directory. Its broker must not make the intact replicas truncate. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { deleteTopics, electLeaders } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

const DIRECTORY = '/data/orders-0';
const stateOf = (story: ClusterStory) => story.node(1).node.image.topicByName('orders')!.partitions[0]!;
const copyOf = (files) => files.list(DIRECTORY).map((name) => ({ name, bytes: files.readAll(`${DIRECTORY}/${name}`).slice() }));

const losses = {
  removed: (files) => files.removeDirectory(DIRECTORY),
  restored: async (files, copy) => {
    await files.removeDirectory(DIRECTORY);
    files.makeDirectory(DIRECTORY);
    for (const { name, bytes } of copy) files.replace(`${DIRECTORY}/${name}`, bytes);
  },
  emptied: (files) => {
    for (const name of files.list(DIRECTORY)) files.removeSync(`${DIRECTORY}/${name}`);
  },
  'that of a former topic': (files, _copy, former) => losses.restored(files, former),
  'without its topic ID': (files) => {
    allowLoggedErrors('has no topic ID');
    for (const name of files.list(DIRECTORY)) if (/^partition\.metadata$|summary/.test(name)) files.removeSync(`${DIRECTORY}/${name}`);
  },
};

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
      const copy = copyOf(host.platform.files);
      await produce();
      const others = story.members.filter((member) => member.id !== id);
      for (const member of [...others, { id }]) await story.stop(member.id);
      if (host.crashed) host.restart();
      await losses[random.below(2) === 0 ? 'restored' : 'removed'](host.platform.files, copy);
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

/** It has more records than its successor will get. */
async function copyOfDeletedTopic(story) {
  await story.createTopic('orders');
  const { leader } = stateOf(story);
  await story.produceTo(leader, 'orders', batch(['x', 'y', 'z']));
  const copy = copyOf(story.member(leader).host.platform.files);
  await story.ask(leader, deleteTopics, { topics: [{ name: 'orders' }], timeoutMs: 10_000 });
  await story.wait(1_000);
  return copy;
}

/** The follower stops with both records. Then the leader, which is alone in sync, ends and loses some. */
async function loseLastInSync(story, { loss, end }) {
  const former = loss === 'that of a former topic' ? await copyOfDeletedTopic(story) : null;
  await story.createTopic('orders', 1, 2);
  const { leader, replicas } = stateOf(story);
  const follower = replicas.find((id) => id !== leader);
  const third = story.members.find(({ id }) => !replicas.includes(id)).id;
  const { host } = story.member(leader);
  await story.produceTo(leader, 'orders', batch(['a']));
  await story.wait(1_000);
  const copy = copyOf(host.platform.files);
  await story.produceTo(leader, 'orders', batch(['b']));
  await story.stop(follower);
  await story.wait(10_000);
  await story[end](leader);
  if (host.crashed) host.restart();
  await losses[loss]?.(host.platform.files, copy, former);
  // Otherwise a later power failure could undo what the operator did.
  for (const path of ['/data', DIRECTORY]) if (host.platform.files.exists(path)) host.platform.files.syncDirectory(path);
  const state = () => story.node(third).node.image.topicByName('orders').partitions[0];
  const values = async () => {
    await story.until(() => state().leader >= 0);
    await story.wait(2_000);
    return valuesIn((await story.fetchFrom(state().leader, 'orders')).records);
  };
  return { leader, follower, third, state, values };
}

/** What happens to the broker between the loss and the election. */
const interludes = {
  nothing: () => {},
  'a restart': async (story, { leader }, random) => {
    await story.restart(leader);
    await story.wait(random.below(90_000));
    await story[random.below(2) === 0 ? 'stop' : 'crash'](leader);
  },
  'a start without a quorum': async (story, { leader, third }, random) => {
    story.crash(third);
    story.restart(leader).catch(() => {});
    await story.wait(1_000 + random.below(90_000));
    story.crash(leader, { powerLost: random.below(2) === 0 });
    void story.restart(third);
  },
};

const courses = Object.keys(losses)
  .flatMap((loss) => ['stop', 'crash'].map((end) => ({ loss, end })))
  .flatMap((course) => Object.keys(interludes).map((interlude) => ({ ...course, interlude })));

test.each(seeds({ ci: 10, short: courses.length, full: 150 }).map((seed) => ({ seed, ...courses[(seed * 7) % courses.length] })))(
  'the election waits for the other replica if the last in-sync one is $loss after a $end, and then $interlude, with seed $seed',
  ({ seed, interlude, ...course }) => {
    const run = async (story: ClusterStory) => {
      const lost = await loseLastInSync(story, course);
      await interludes[interlude](story, lost, seededRandom(seed));
      await story.restart(lost.leader);
      await story.wait(30_000);
      // The tools name these brokers to the operator.
      const lastKnownElr = course.loss === 'restored' ? [lost.follower, lost.leader] : [lost.follower];
      expect(lost.state()).toMatchObject({ leader: -1, lastKnownElr });
      await story.restart(lost.follower);
      expect(await lost.values()).toEqual(['0:a', '1:b']);
    };
    return tellCluster(3, { 'min.insync.replicas': '1' }, run, { seed });
  },
);

test.each(['stop', 'crash'])('the last in-sync replica leads alone after a %s without a loss', (end) =>
  tellCluster(3, { 'min.insync.replicas': '1' }, async (story) => {
    const { leader, values } = await loseLastInSync(story, { end });
    await story.restart(leader);
    expect(await values()).toEqual(['0:a', '1:b']);
  }),
);

test.each([
  ['removed', []],
  ['restored', ['0:a']],
])('an unclean election ends the wait for good if the last in-sync replica is %s', (loss, left) =>
  tellCluster(3, { 'min.insync.replicas': '1' }, async (story) => {
    const { leader, state, values } = await loseLastInSync(story, { loss, end: 'stop' });
    await story.restart(leader);
    await story.wait(30_000);
    expect(state().leader).toBe(-1);
    await story.ask(leader, electLeaders, { electionType: 1, topicPartitions: null, timeoutMs: 10_000 });
    expect(await values()).toEqual(left);
    story.crash(leader);
    await story.restart(leader);
    await story.wait(5_000);
    expect(await values()).toEqual(left);
  }),
);

test.each([1, 2, 3])(
  'a power failure of all in-sync replicas does not make the election wait for one that left earlier, with seed %i',
  (seed) =>
    tellCluster(
      3,
      {},
      async (story) => {
        await story.createTopic('orders');
        const { leader, replicas } = stateOf(story);
        const gone = replicas.find((id) => id !== leader);
        const left = replicas.filter((id) => id !== gone);
        await story.produceTo(leader, 'orders', batch(['a']));
        await story.stop(gone);
        await Promise.all(left.map((id) => story.replica(id, 'orders').log.flush()));
        const copies = left.map((id) => copyOf(story.member(id).host.platform.files));
        await story.produceTo(leader, 'orders', batch(['b']));
        await story.wait(10_000);
        for (const id of left) story.crash(id, { powerLost: true });
        // The copies are what the worst power failure would leave.
        for (const [index, id] of left.entries()) {
          story.member(id).host.restart();
          await losses.restored(story.member(id).host.platform.files, copies[index]);
        }
        await Promise.all(left.map((id) => story.restart(id)));
        await story.wait(20_000);
        const elected = await story.leaderOf('orders');
        expect(valuesIn((await story.fetchFrom(elected, 'orders')).records)).toEqual(['0:a']);
      },
      { seed },
    ),
);

/** How a replica ends. A stop syncs too. */
const endings = ['stop', 'synced crash', 'crash'];

/** The third replica stops with both records. Then the two that are in sync end, and get copies with one record. */
const restoreBothInSync = (ends, seed, isThirdFirst = false) => {
  const run = async (story: ClusterStory) => {
    await story.createTopic('orders');
    const { leader, replicas } = stateOf(story);
    const gone = replicas.find((id) => id !== leader);
    const left = replicas.filter((id) => id !== gone);
    await story.produceTo(leader, 'orders', batch(['a']));
    await story.wait(1_000);
    await Promise.all(left.map((id) => story.replica(id, 'orders').log.flush()));
    const copies = left.map((id) => copyOf(story.member(id).host.platform.files));
    await story.produceTo(leader, 'orders', batch(['b']));
    await story.stop(gone);
    for (const [index, id] of left.entries()) if (ends[index] === 'synced crash') await story.replica(id, 'orders').log.flush();
    // The recovery points are stored once a minute.
    await story.wait(70_000);
    await Promise.all(left.map(async (id, index) => (ends[index] === 'stop' ? story.stop(id) : story.crash(id))));
    for (const [index, id] of left.entries()) {
      const { host } = story.member(id);
      if (host.crashed) host.restart();
      await losses.restored(host.platform.files, copies[index]);
    }
    const third = isThirdFirst ? story.restart(gone) : null;
    await story.wait(5_000);
    await Promise.all(left.map((id) => story.restart(id)));
    await story.wait(seededRandom(seed).below(90_000));
    // The kind of loss must outlast the checkpoints that revealed it.
    await Promise.all(left.map((id) => story.stop(id)));
    await Promise.all(left.map((id) => story.restart(id)));
    await story.wait(30_000);
    await (third ?? story.restart(gone));
    await story.wait(20_000);
    const values = valuesIn((await story.fetchFrom(await story.leaderOf('orders'), 'orders')).records);
    expect(values, 'the records after the election').toEqual(['0:a', '1:b']);
  };
  return tellCluster(3, {}, run, { seed });
};

const pairs = endings.flatMap((one) => endings.map((other) => [one, other])).filter((ends) => ends.some((end) => end !== 'crash'));

test.each(seeds({ ci: 3, short: pairs.length, full: 40 }).map((seed) => ({ seed, ends: pairs[seed % pairs.length] })))(
  'the election waits for the third replica if both in-sync ones are older copies after $ends, with seed $seed',
  ({ seed, ends }) => restoreBothInSync(ends, seed),
);

knownBug('the election waits for the third replica if the copies lack only unsynced records', 'the records after the election', () =>
  restoreBothInSync(['crash', 'crash'], 1),
);

test.each(seeds({ ci: 1, short: 4, full: 20 }))('a third replica that starts first keeps its records in that case, with seed %i', (seed) =>
  restoreBothInSync(['crash', 'crash'], seed, true),
);
