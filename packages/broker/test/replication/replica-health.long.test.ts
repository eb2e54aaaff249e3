/** Brokers become unfit in random ways. While enough others are fit, no write waits long, and every report says the same. */
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { readinessProblem } from '../../src/node/node-checks.js';
import { describeConfigs } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';

const topics = ['a', 'b', 'c', 'd'];
/** Far below replica.lag.time.max.ms, which a write must never wait for. */
const LONGEST_WRITE_MS = 4_000;
const settings = { 'millrace.log.scrubber.interval.ms': '300', 'metadata.log.dir': '/metadata' };
const segmentOf = (topic: string) => `/data/${topic}-0/00000000000000000000.log`;
const stateOf = (story: ClusterStory, topic: string) => story.node(1).node.image.topicByName(topic)!.partitions[0]!;

/** Each makes all replicas of a broker unfit, and returns the cure. */
const ailments = {
  'a disk that reports no room'(story: ClusterStory, id: number) {
    const { files } = story.member(id).host.platform;
    const { freeBytes } = files;
    files.freeBytes = (path) => (path === '/data' ? { total: 2 ** 30, usable: 2 ** 25 + 2 ** 24 } : freeBytes.call(files, path));
    return () => (files.freeBytes = freeBytes);
  },
  'writes that find no room'(story: ClusterStory, id: number) {
    const { disk } = story.member(id).host;
    for (const topic of topics) for (let count = 0; count < 300; count++) disk.failNext('write', 'ENOSPC', `/data/${topic}-0/0`);
    return () => disk.forgetFailures();
  },
  'damage whose repair gets no response'(story: ClusterStory, id: number) {
    const { files } = story.member(id).host.platform;
    const { peers } = story.node(id).node;
    const { send } = peers;
    peers.send = (...args) => (args[3] === 'repair' ? Promise.reject(new Error('no response')) : send.apply(peers, args));
    for (const topic of topics) {
      const file = files.open(segmentOf(topic), 'readWrite');
      file.writeSync(Uint8Array.of(files.readAll(segmentOf(topic))[65]! ^ 1), 0, 1, 65);
      file.close();
    }
    return () => (peers.send = send);
  },
};

/** Retries as a producer does, and returns how long that took. */
async function write(story: ClusterStory, topic: string): Promise<number> {
  const begunMs = story.simulation.timeMs;
  while (story.simulation.timeMs - begunMs < 60_000) {
    const { errorCode } = await story.produceTo(stateOf(story, topic).leader, topic, batch(['value']), -1, 60_000);
    if (errorCode === ErrorCode.NONE) break;
    await story.wait(100);
  }
  return story.simulation.timeMs - begunMs;
}

async function reportedEntries(story: ClusterStory, id: number): Promise<string[]> {
  const resources = [{ resourceType: 4, resourceName: String(id), configurationKeys: null }];
  const { results } = await story.ask(id, describeConfigs, { resources });
  return results[0]!.configs
    .filter(({ name }) => /\.(unwritable\.partitions|(log\.damaged|unrepairable)\.offsets)$/.test(name))
    .map(({ value }) => value!);
}

test.each(seeds({ short: 8, full: 300 }))('unfit replicas neither lead nor delay writes, with seed %i', (seed) => {
  allowLoggedErrors(...ofFullDisks, ...ofDamagedLogs);
  const random = seededRandom(seed);
  const minIsr = 1 + random.below(2);
  const run = async (story: ClusterStory) => {
    for (const topic of topics) await story.createTopic(topic);
    for (let round = 0; round < 3; round++) {
      for (const topic of topics) await write(story, topic);
      await story.wait(600 + random.below(1_000));
      const first = random.below(3);
      const sick = Array.from({ length: 1 + random.below(3 - minIsr) }, (_, index) => ((first + index) % 3) + 1);
      const kinds = sick.map(() => Object.keys(ailments)[random.below(3)]!);
      const cures = sick.map((id, index) => ailments[kinds[index]](story, id));
      const context = `round ${round}: broker ${sick.join()} with ${kinds.join()}`;
      for (let count = 0; count < 8; count++) {
        expect(await write(story, topics[count % 4]!), context).toBeLessThan(LONGEST_WRITE_MS);
        await story.wait(random.below(3) * 400);
      }
      await story.wait(3_000);
      for (const id of sick) {
        for (const topic of topics) expect(stateOf(story, topic).isr, context).not.toContain(id);
        expect(readinessProblem(story.node(id).node), context).toMatch(/^the replica of .-0 (cannot append|is damaged)/);
        for (const topic of topics) expect((await reportedEntries(story, id)).join(), context).toContain(`${topic}-0`);
      }
      for (const cure of cures) cure();
      await story.until(() => topics.every((topic) => stateOf(story, topic).isr.length === 3));
      await story.until(() => sick.every((id) => topics.every((topic) => story.replica(id, topic).health === 'fit')));
      for (const id of sick) expect([readinessProblem(story.node(id).node), await reportedEntries(story, id)]).toEqual([null, []]);
    }
  };
  return tellCluster(3, { ...settings, 'min.insync.replicas': String(minIsr), 'log.initial.task.delay.ms': '0' }, run, { seed });
});
