/** What a cluster does if its files say nothing about replication, or say it later. */
import { ConfigResourceType } from '@millrace/metadata';
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { createTopics, describeConfigs, incrementalAlterConfigs, metadata } from '../apis.js';
import { ClusterStory, tellCluster } from '../cluster-story.js';
import { batch } from '../story.js';

const MIN_ISR = 'min.insync.replicas';
const silent = { 'default.replication.factor': undefined, [MIN_ISR]: undefined, 'offsets.topic.replication.factor': undefined };
const defaultTopic = { name: 't', numPartitions: 1, replicationFactor: -1, assignments: [], configs: [] };

/** `roles` has a word for each node: `c` for a controller, `b` for a broker, `bc` for both, and `p` for a further process of node 1. */
function storyOf(roles: string, properties = {}, seed = 1): ClusterStory {
  const words = roles.split(' ');
  const voters = words.flatMap((word, index) => (word.includes('c') ? `${index + 1}@n${index + 1}:9093` : [])).join();
  const story = new ClusterStory(new Simulation(seed), words.length, { ...silent, 'controller.quorum.voters': voters, ...properties });
  for (const [index, word] of words.entries()) {
    const [isBroker, isController] = [word !== 'c', word.includes('c')];
    story.member(index + 1).properties = {
      'process.roles': [isBroker && 'broker', isController && 'controller'].filter(Boolean).join(),
      listeners: [isBroker && `PLAINTEXT://n${index + 1}:9092`, isController && `CONTROLLER://n${index + 1}:9093`].filter(Boolean).join(),
      ...(word === 'p' && { 'millrace.machine.node.id': '1' }),
    };
  }
  return story;
}

function stored(story: ClusterStory, id = 1): string | undefined {
  return story.node(id).node.image.configValues(ConfigResourceType.BROKER, '').get(MIN_ISR);
}

const layouts = [
  'bc',
  'bc b',
  'bc bc bc',
  'bc bc bc b',
  'bc c c',
  'bc bc c',
  'b c',
  'b b c c c',
  'b b b b c',
  'bc p p',
  'bc p b',
  'bc bc bc p',
];

test.each(seeds({ short: layouts.length, full: 600 }))(
  'a new topic gets a replica on each machine, up to three (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const words = layouts[seed % layouts.length].split(' ');
    const brokers = words.flatMap((word, index) => (word === 'c' ? [] : index + 1));
    const machineOf = (id: number): number => (words[id - 1] === 'p' ? 1 : id);
    const given = random.below(4) === 0 ? 1 + random.below(brokers.length) : null;
    const story = storyOf(words.join(' '), given === null ? {} : { 'default.replication.factor': String(given) }, seed);
    const run = async (): Promise<void> => {
      const isSpare = (id: number): boolean => words[id - 1] !== 'bc' || words.filter((word) => word.includes('c')).length === 3;
      const victim = brokers.findLast((id) => id > 1 && isSpare(id));
      const isLate = words[victim - 1] === 'bc' && random.below(3) > 0;
      await Promise.all(story.members.filter(({ id }) => !isLate || id !== victim).map(({ id }) => story.start(id)));
      const late = isLate ? story.wait(random.below(15_000)).then(() => story.start(victim)) : null;
      if (victim !== undefined && !isLate && random.below(2) === 0) await story.stop(victim);

      const created = await story.ask(1, createTopics, { topics: [defaultTopic], timeoutMs: 30_000 });
      expect(created.topics[0].errorCode).toBe(ErrorCode.NONE);
      await late;
      await story.ask(1, metadata, { topics: [{ name: 'automatic' }], allowAutoTopicCreation: true });

      const machines = Math.min(3, new Set(brokers.map(machineOf)).size);
      const replicasOf = (topic: string): number[] => story.node(1).node.image.topicByName(topic).partitions[0].replicas;
      expect([replicasOf('t').length, replicasOf('automatic').length]).toEqual([given ?? machines, given ?? machines]);
      expect(new Set(replicasOf('t').map(machineOf)).size).toBeGreaterThanOrEqual(Math.min(given ?? 3, machines));
      const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '1', configurationKeys: ['default.replication.factor'] }];
      const { results } = await story.ask(1, describeConfigs, { resources, includeSynonyms: false, includeDocumentation: false });
      expect([results[0].configs[0].value, stored(story)]).toEqual([String(given ?? machines), '2']);
    };
    await story.simulation.complete(run());
  },
);

test('a creation that waits for a voter ends with its ID, while a lower factor works at once', async () => {
  const story = storyOf('bc bc bc');
  const run = async (): Promise<void> => {
    await Promise.all([story.start(1), story.start(2)]);
    const topics = [defaultTopic, { ...defaultTopic, name: 'one', replicationFactor: 1 }];
    expect((await story.ask(1, createTopics, { topics, timeoutMs: 5000 })).topics).toMatchObject([
      { name: 't', errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: expect.stringContaining('node 3 of the quorum has not') },
      { name: 'one', errorCode: ErrorCode.NONE, replicationFactor: 1 },
    ]);
    const automatic = await story.ask(1, metadata, { topics: [{ name: 'automatic' }], allowAutoTopicCreation: true });
    expect(automatic.topics[0].errorCode).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
    await story.wait(1000);
    expect((await story.produceTo(await story.leaderOf('one'), 'one', batch(['a']))).errorCode).toBe(ErrorCode.NONE);
  };
  await story.simulation.complete(run());
});

test.each([
  ['bc bc bc', {}, '2'],
  ['bc bc bc', { [MIN_ISR]: '1' }, '1'],
  ['bc bc bc', { 'offsets.topic.replication.factor': '2' }, '1'],
  ['bc', { 'offsets.topic.replication.factor': '1' }, undefined],
  ['b b c', { 'offsets.topic.replication.factor': '2' }, '1'],
  ['b b b c', { [MIN_ISR]: '1' }, '1'],
  ['b b b c', { [MIN_ISR]: '3' }, '3'],
])('a new cluster of the nodes "%s", whose brokers have %j, stores the minimum %s', async (roles, properties, expected) => {
  const story = storyOf(roles);
  for (const member of story.members) if (member.properties['process.roles'] !== 'controller') Object.assign(member.properties, properties);
  await story.simulation.complete(story.startAll().then(() => story.wait(5000)));
  expect(stored(story)).toBe(expected);
});

describe('min.insync.replicas in the file of an existing cluster', () => {
  const old = { ...silent, 'offsets.topic.replication.factor': '1' };
  const restart = async (story: ClusterStory, id: number, value: string | undefined): Promise<void> => {
    await story.stop(id);
    story.member(id).properties = { [MIN_ISR]: value, 'offsets.topic.replication.factor': undefined };
    await story.restart(id);
    await story.wait(5000);
  };
  const store = async (story: ClusterStory, value: number): Promise<void> => {
    const configs = [{ name: MIN_ISR, value: String(value), configOperation: 0 }];
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }];
    await story.ask(1, incrementalAlterConfigs, { resources, validateOnly: false });
  };

  test.each(seeds({ short: 2, full: 100 }))('is stored if it is new and higher (seed %i)', (seed) =>
    tellCluster(
      3,
      old,
      async (story) => {
        const random = seededRandom(seed);
        await story.createTopic('t');
        const files: (string | undefined)[] = [];
        let expected = 1;
        for (let step = 0; step < 10; step++) {
          const id = 1 + random.below(3);
          const value = [undefined, '1', '2', '3', files[id], files[id]][random.below(6)];
          if (random.below(3) === 0) await store(story, (expected = 1 + random.below(2)));
          await restart(story, id, value);
          if (value !== files[id]) expected = Math.max(expected, Number(value ?? 1));
          files[id] = value;
          expect(stored(story)).toBe(String(expected));
        }
      },
      { seed },
    ),
  );

  test('waits until every partition stays writable, also across a restart', () =>
    tellCluster(3, old, async (story) => {
      await story.createTopic('t');
      await story.createTopic('single', 1, 1);
      await story.stop(3);
      await restart(story, 2, '3');
      await restart(story, 2, '3');
      expect(stored(story)).toBe('1');
      expect(story.member(2).host.logger.lines.join()).toContain(`${MIN_ISR}=3 takes effect when every partition`);
      await story.restart(3);
      await story.until(() => stored(story) === '3');
    }));

  test('is only reported if it is lower, or if the node has a new disk', () =>
    tellCluster(3, silent, async (story) => {
      await story.createTopic('t');
      await restart(story, 2, '1');
      story.member(3).directory = '/new';
      await restart(story, 3, '3');
      expect(stored(story)).toBe('2');
      for (const id of [2, 3])
        expect(story.member(id).host.logger.lines.join()).toContain('has no effect, because the cluster has stored 2');
    }));
});
