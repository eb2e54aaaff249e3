import { describe, expect, test } from 'vitest';
import { resetApplication, resetOptions } from '../src/streams-application-reset.js';
import { fakeAdmin, topic, type FakeCluster } from './fake-admin.js';
import { fakeIo } from './fake-io.js';

const cluster: FakeCluster = {
  topics: ['orders', 'app-counts-changelog', 'app-by-word-repartition', 'app-results', 'other-counts-changelog'].map((name) =>
    topic(name, 2),
  ),
  starts: { 'orders-0': 3, 'orders-1': 0 },
  ends: { 'orders-0': 10, 'orders-1': 20 },
  committed: [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 8 })) as never,
};

async function reset(args: string, content: FakeCluster = cluster) {
  const io = fakeIo({ files: { 'plan.csv': 'orders,0,4\norders,1,5\n' } });
  const admin = fakeAdmin(content);
  const code = await resetApplication(resetOptions(['--application-id', 'app', ...args.split(' ').filter(Boolean)], io), admin, io);
  return { code, printed: io.printed(), calls: admin.calls };
}

const internal = ['app-counts-changelog', 'app-by-word-repartition'];
const offsets = (...both: number[]): unknown[] => both.map((offset, partition) => ({ topic: 'orders', partition, offset }));

describe('kafka-streams-application-reset', () => {
  test("begins at the start of the input topics, deletes internal topics, and prints Kafka's lines", async () => {
    expect(await reset('--input-topics orders')).toEqual({
      code: 0,
      printed: `Reset-offsets for input topics [orders]
Following input topics offsets will be reset to (for consumer group app)
Topic: orders Partition: 0 Offset: 3
Topic: orders Partition: 1 Offset: 0
Done.
Deleting inferred internal topics [app-counts-changelog, app-by-word-repartition]
Done.
`,
      calls: [
        ['commitOffsets', 'app', offsets(3, 0)],
        ['deleteTopics', internal],
      ],
    });
  });

  test.each([
    ['--to-latest', offsets(10, 20)],
    ['--to-offset 5', offsets(5, 5)],
    ['--shift-by -6', offsets(3, 2)],
    ['--from-file plan.csv', offsets(4, 5)],
  ])('%s', async (flag, expected) => {
    expect((await reset(`--input-topics orders ${flag}`)).calls[0]).toEqual(['commitOffsets', 'app', expected]);
  });

  test('changes nothing with --dry-run, and returns 1 if an input topic is missing', async () => {
    const { code, printed, calls } = await reset('--input-topics nowhere --dry-run');
    expect({ code, calls }).toEqual({ code: 1, calls: [] });
    expect(printed).toContain('Following input topics are not found, skipping them\nTopic: nowhere\n');
  });

  test('only removes members with --force', async () => {
    const running = { ...cluster, groups: [{ groupId: 'app', state: 'Stable', members: [{ memberId: 'm' }] }] as never };
    await expect(reset('', running)).rejects.toThrow("Consumer group 'app' is still active and has 1 members");
    expect((await reset('--force', running)).calls).toEqual([
      ['removeMembersFromConsumerGroup', 'app', 'all'],
      ['deleteTopics', internal],
    ]);
  });

  test.each([
    ['--internal-topics app-results', "'app-results' is not an internal topic of 'app'"],
    ['--to-latest --to-earliest', '--to-earliest and --to-latest cannot be used together'],
  ])('refuses %s', async (args, message) => await expect(reset(args)).rejects.toThrow(message));
});
