/** Settings of the file reach the parts of a node. */
import { expect, test } from 'vitest';
import { incrementalAlterConfigs } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, withBroker } from '../story.js';

test.each([
  [{}, 0],
  [{ 'metadata.max.idle.interval.ms': '0' }, 0],
  [{ 'metadata.max.idle.interval.ms': '1000' }, 10],
])('with %j all nodes of an idle cluster get %i records in ten seconds', (properties, records) =>
  tellCluster(3, properties, async (story) => {
    const offsets = (): number[] => story.members.map(({ id }) => story.node(id).node.image.offset);
    await story.wait(3000);
    const before = offsets();
    await story.wait(10_000);
    expect(offsets()).toEqual(before.map((offset) => offset + records));
  }),
);

test('the controller logs decisions that take controller.performance.always.log.threshold.ms', () =>
  withBroker({}, async (story) => {
    expect(story.host.logger.lines.join()).not.toContain('a decision of the controller took');
    await story.restart({ 'controller.performance.always.log.threshold.ms': '0' });
    expect(story.host.logger.lines.join()).toContain('a decision of the controller took');
  }));

test('num.replica.fetchers spreads the partitions of a leader over connections, and can change at run time', () =>
  tellCluster(3, { 'num.replica.fetchers': '2' }, async (story) => {
    await story.createTopic('t', 36);
    const leader = await story.leaderOf('t');
    const { metrics } = story.member((leader % 3) + 1).host.platform;
    const fetchesOf = (fetcher: number): number => {
      const name = `type=FetcherStats,name=RequestsPerSec,clientId=ReplicaFetcherThread-${fetcher}-${leader},`;
      return Number(metrics.snapshot().find((sample) => sample.name.includes(name) && sample.attribute === 'Count')?.value ?? 0);
    };
    const busyFetchers = async (): Promise<number[]> => {
      await story.wait(2000);
      const before = [0, 1, 2].map(fetchesOf);
      expect(await story.produceTo(leader, 't', batch(['a']))).toMatchObject({ errorCode: 0 });
      await story.wait(1000);
      return [0, 1, 2].filter((fetcher) => fetchesOf(fetcher) > before[fetcher]!);
    };
    expect(await busyFetchers()).toEqual([0, 1]);
    for (const expected of [[0, 1, 2], [0]]) {
      const configs = [{ name: 'num.replica.fetchers', configOperation: 0, value: String(expected.length) }];
      await story.ask(leader, incrementalAlterConfigs, {
        resources: [{ resourceType: 4, resourceName: '', configs }],
        validateOnly: false,
      });
      expect(await busyFetchers()).toEqual(expected);
    }
    expect(story.replica(leader, 't').log.highWatermark).toBe(3);
  }));
