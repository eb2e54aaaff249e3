/** Starts moves of the partition `t-0` between the two log directories of a broker, and watches them. */
import { alterReplicaLogDirs, describeLogDirs, incrementalAlterConfigs } from '../apis.js';
import type { Story } from '../story.js';

export const directories = { 'log.dirs': '/data,/more', 'log.flush.interval.messages': '1', 'replica.fetch.backoff.ms': '10' };

export async function move(story: Story, path: string, topic = 't', partition = 0): Promise<number> {
  const dirs = [{ path, topics: [{ name: topic, partitions: [partition] }] }];
  const { results } = await story.request(alterReplicaLogDirs, { dirs });
  return results[0]!.partitions[0]!.errorCode;
}

export const pathOf = (story: Story): string => story.partition('t', 0)!.log.directory.replace(/\/[^/]*$/, '');
export const otherPath = (story: Story): string => (pathOf(story) === '/data' ? '/more' : '/data');

export async function until(story: Story, isTrue: () => boolean): Promise<void> {
  for (let waited = 0; !isTrue(); waited += 5) {
    if (waited >= 60_000) throw new Error(`still not true after ${waited} ms: ${isTrue.toString()}`);
    await story.wait(5);
  }
}

/** The names of partition directories that begin with `t-`. */
export const namesIn = (story: Story, path: string): string[] =>
  story.host.platform.files.list(path).filter((name) => name.startsWith('t-'));

/** Where DescribeLogDirs shows the partition. */
export async function described(story: Story) {
  const { results } = await story.request(describeLogDirs, { topics: [{ topic: 't', partitions: [0] }] });
  return results.flatMap(({ logDir, topics }) =>
    topics.flatMap(({ partitions }) => partitions.map(({ isFutureKey, offsetLag }) => ({ logDir, isFutureKey, offsetLag }))),
  );
}

export const limitMoves = (story: Story, bytesPerSecond: string) => {
  const configs = [{ name: 'replica.alter.log.dirs.io.max.bytes.per.second', configOperation: 0, value: bytesPerSecond }];
  return story.request(incrementalAlterConfigs, { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false });
};
