/** Brokers with two log directories each. */
import { expect, test } from 'vitest';
import { alterPartitionReassignments } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

test('the leadership moves to another broker when the log directory of the leader fails', () =>
  tellCluster(3, { 'log.dirs': '/data,/more', 'min.insync.replicas': '2' }, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    await story.createTopic('a');
    await story.createTopic('t');
    const first = await story.leaderOf('t');
    await story.produceTo(first, 't', batch(['a']));
    const { log } = story.replica(first, 't');
    expect(log.directory).toMatch(/^\/more\//);
    const { logs } = story.node(first).node;
    const partition = () => story.node(first).node.image.topicByName('t')!.partitions[0]!;
    const known = () => partition().directories[partition().replicas.indexOf(first)];
    await story.until(() => known() === logs.directoryOf(log)?.directoryId);
    story.member(first).host.disk.failNext('write', 'EIO', '/more/');
    await story.produceTo(first, 't', batch(['b']));
    await story.until(() => ![first, -1].includes(partition().leader));
    const second = partition().leader;
    expect(await story.produceTo(second, 't', batch(['c']))).toMatchObject({ errorCode: 0, baseOffset: 1 });
    expect(valuesIn((await story.fetchFrom(second, 't')).records)).toEqual(['0:a', '1:c']);
    expect(await story.leaderOf('a')).toBeGreaterThan(0);
  }));

test('a broker with a directory that cannot be read takes new replicas, and leaves those offline that may be in it', () =>
  tellCluster(3, { 'log.dirs': '/data,/more', 'min.insync.replicas': '1' }, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    await story.createTopic('old', 2);
    await story.wait(1_000);
    const stateOf = (topic: string, index = 0) => story.node(1).node.image.topicByName(topic)!.partitions[index]!;
    const inMore = [0, 1].find((index) => story.node(3).node.logs.get('old', index)!.directory.startsWith('/more/'))!;
    await story.stop(3);
    await story.createTopic('while-away');
    await story.createTopic('moved', 1, 1);
    story.member(3).host.disk.failNext('list', 'EIO', '/more');
    await story.restart(3);
    await story.ask(1, alterPartitionReassignments, {
      timeoutMs: 5_000,
      topics: [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [3] }] }],
    });
    await story.until(() => stateOf('moved').replicas.join() === '3' && stateOf('while-away').isr.includes(3));
    expect([stateOf('old', inMore), stateOf('old', 1 - inMore)].map(({ isr }) => isr.includes(3))).toEqual([false, true]);
    expect(story.node(3).node.logs.get('old', inMore)).toBeUndefined();
  }));
