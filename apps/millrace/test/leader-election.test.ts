import { KafkaError } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { electLeaders, leaderElectionOptions } from '../src/tools/leader-election.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const files = {
  'p.json': '{"partitions":[{"topic":"t","partition":1},{"topic":"t","partition":0}]}',
  'twice.json': '{"partitions":[{"topic":"t","partition":1},{"topic":"t","partition":1}]}',
};
const results = [
  { topic: 't', partition: 2, error: null },
  { topic: 't', partition: 1, error: new KafkaError(84, 'not needed') },
  { topic: 't', partition: 0, error: null },
];

async function elect(args: string, responses = {}) {
  const io = fakeIo({ files });
  const options = leaderElectionOptions(args.split(' '), io);
  const admin = await brokerWith({ topics: { t: 3 }, responses });
  const run = electLeaders(options, admin, io);
  return { code: await run.catch((error: unknown) => (error as Error).message), printed: io.printed(), calls: admin.calls };
}

describe('kafka-leader-election', () => {
  test('prints which partitions got a leader and which had the right one', async () => {
    const { code, printed, calls } = await elect('--election-type PREFERRED --all-topic-partitions', { electLeaders: results });
    expect(code).toBe(0);
    expect(printed).toBe(
      'Successfully completed leader election (PREFERRED) for partitions t-0, t-2\nValid replica already elected for partitions t-1\n',
    );
    expect(calls).toEqual([['electLeaders', 'preferred', null]]);
  });

  test('fails if a partition got no leader', async () => {
    const failed = [{ topic: 't', partition: 0, error: new KafkaError(80, 'The preferred leader was not available.') }];
    expect(await elect('--election-type unclean --topic t --partition 0', { electLeaders: failed })).toEqual({
      code: '1 replica(s) could not be elected',
      printed: 'Error completing leader election (UNCLEAN) for partition: t-0: The preferred leader was not available.\n',
      calls: [['electLeaders', 'unclean', [{ topic: 't', partition: 0 }]]],
    });
  });

  test('reads partitions from a file', async () => {
    const { calls, printed } = await elect('--election-type preferred --path-to-json-file p.json');
    expect(printed).toBe('Valid replica already elected for partitions t-0, t-1\n');
    expect(calls[0]![2]).toEqual([1, 0].map((partition) => ({ topic: 't', partition })));
    expect((await elect('--election-type preferred --path-to-json-file twice.json')).code).toBe('twice.json contains t-1 more than once');
  });

  test.each([
    ['--all-topic-partitions', '--election-type'],
    ['--election-type bogus --all-topic-partitions', 'Expected preferred or unclean'],
    ['--election-type preferred', 'One and only one of the following options is required'],
    ['--election-type preferred --topic t', 'Missing required option: --partition'],
    ['--election-type preferred --all-topic-partitions --partition 0', 'Option --partition is only allowed if --topic is used'],
  ])('refuses %j', async (args, message) => await expect(elect(args)).rejects.toThrow(message));
});
