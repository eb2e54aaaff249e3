import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { describe, expect, test } from 'vitest';
import { resetApplication, resetOptions } from '../src/tools/streams-application-reset.js';
import { fakeIo } from './fake-io.js';
import { brokerWith, type Content, consuming } from './test-cluster.js';

const others = ['app-counts-changelog', 'app-by-word-repartition', 'app-results', 'other-counts-changelog'];
const cluster: Content = {
  topics: { orders: [[3, 10], [0, 20]], ...Object.fromEntries(others.map((name) => [name, 2])) }, // prettier-ignore
  committed: { app: [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 8 })) },
};

async function reset(args: string, content: Content = cluster) {
  const io = fakeIo({ files: { 'plan.csv': 'orders,0,4\norders,1,5\n' } });
  const options = resetOptions(['--application-id', 'app', ...args.split(' ').filter(Boolean)], io);
  const admin = await brokerWith(content);
  const code = await resetApplication(options, admin, io);
  return { code, printed: io.printed(), calls: admin.calls };
}

const internal = ['app-by-word-repartition', 'app-counts-changelog'];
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
Deleting inferred internal topics [app-by-word-repartition, app-counts-changelog]
Done.
`,
      calls: [
        ['alterConsumerGroupOffsets', 'app', offsets(3, 0)],
        ['deleteTopics', internal, { retryOnQuotaViolation: false }],
      ],
    });
  });

  test.each([
    ['--to-latest', offsets(10, 20)],
    ['--to-offset 5', offsets(5, 5)],
    ['--shift-by -6', offsets(3, 2)],
    ['--from-file plan.csv', offsets(4, 5)],
  ])('%s', async (flag, expected) => {
    expect((await reset(`--input-topics orders ${flag}`)).calls[0]).toEqual(['alterConsumerGroupOffsets', 'app', expected]);
  });

  test('changes nothing with --dry-run, and returns 1 if an input topic is missing', async () => {
    const { code, printed, calls } = await reset('--input-topics nowhere --dry-run');
    expect({ code, calls }).toEqual({ code: 1, calls: [] });
    expect(printed).toContain('Following input topics are not found, skipping them\nTopic: nowhere\n');
  });

  test('deletes the topics of an application with a longer ID only if they are named', async () => {
    const canary = 'app-v2-counts-changelog';
    const content = { topics: { ...cluster.topics, [canary]: 1 }, committed: { 'app-v2': offsets(8), 'app-counts': offsets(8) } };
    expect((await reset('', content)).calls).toEqual([['deleteTopics', internal, { retryOnQuotaViolation: false }]]);
    expect((await reset(`--internal-topics ${canary}`, content)).calls).toEqual([
      ['deleteTopics', [canary], { retryOnQuotaViolation: false }],
    ]);
  });

  const ambiguous = 'app-email-counts-changelog';
  const withConsumer = { topics: { ...cluster.topics, [ambiguous]: 1 }, committed: { 'app-email': offsets(8) } };

  test('prints the command that deletes a topic which it keeps', async () => {
    const errors: string[] = [];
    const io = { ...fakeIo(), err: (line: string) => void errors.push(line) };
    const options = resetOptions(['--application-id', 'app', '--bootstrap-server', 'localhost:1'], io);
    await resetApplication(options, await brokerWith(withConsumer), io);
    expect(errors.join().split(': ').at(-1)).toBe(
      `npx millrace streams-application-reset --application-id app --internal-topics ${ambiguous} --bootstrap-server localhost:1`,
    );
  });

  knownBug('a reset deletes a changelog whose name begins like the group of a plain consumer', 'to include', async () => {
    expect((await reset('', withConsumer)).calls.flat(2)).toContain(ambiguous);
  });

  test('only removes members with --force', async () => {
    const running = { ...cluster, prepare: consuming('app', 'orders') };
    await expect(reset('', running)).rejects.toThrow("Consumer group 'app' is still active and has 1 members");
    expect((await reset('--force', running)).calls).toEqual([
      ['removeMembersFromConsumerGroup', 'app', 'all'],
      ['deleteTopics', internal, { retryOnQuotaViolation: false }],
    ]);
  });

  test.each([
    ['--internal-topics app-results', "'app-results' is not an internal topic of 'app'"],
    ['--to-latest --to-earliest', '--to-earliest and --to-latest cannot be used together'],
  ])('refuses %s', async (args, message) => await expect(reset(args)).rejects.toThrow(message));
});
