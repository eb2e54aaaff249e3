/** The outputs are those of Apache Kafka's kafka-share-groups for the same groups. */
import { describe, expect, test } from 'vitest';
import { runShareGroups } from '../src/tools/share-groups/share-groups.js';
import { shareGroupsOptions } from '../src/tools/share-groups/share-groups-options.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';
import { brokerWith, type Content } from './test-cluster.js';

const group = {
  groupId: 's1',
  error: null,
  state: 'Stable',
  coordinator: { nodeId: 1, host: '127.0.0.1', port: 9092, rack: null },
  epoch: 2,
  assignmentEpoch: 2,
  members: [
    {
      memberId: 'abxQ-HiYQtSaz8tkl2nUQg',
      rackId: null,
      clientId: 'console-share-consumer',
      clientHost: '/127.0.0.1',
      epoch: 2,
      assignment: [
        { topic: 'x', partition: 1 },
        { topic: 'x', partition: 0 },
      ],
    },
  ],
};
const offsets = [
  { topic: 'x', partition: 1, startOffset: null, leaderEpoch: null, lag: null },
  { topic: 'x', partition: 0, startOffset: 5, leaderEpoch: 0, lag: 3 },
];
const listGroups = [{ groupId: 's1', state: 'Stable', type: 'share', protocolType: 'share' }];
const cluster: Content = {
  topics: { x: [[0, 8], [0, 4]] }, // prettier-ignore
  responses: { listGroups, describeShareGroups: [group], listShareGroupOffsets: offsets },
};
const emptyGroup = (groupId: string, responses = {}): Content => ({
  prepare: (admin) => admin.alterShareGroupOffsets(groupId, [{ topic: 'x', partition: 0, offset: 5 }]),
  responses,
});

async function run(args: string, more: Content = {}, files: FakeIoOptions = {}) {
  const io = fakeIo(files);
  const options = shareGroupsOptions(['--bootstrap-server', 'b:1', ...args.split(' ')], io);
  const admin = await brokerWith({ ...cluster, ...more });
  const code = await runShareGroups(options, admin, io);
  return { code, printed: io.printed(), complaints: io.complaints, calls: admin.calls };
}

test.each([
  ['--list', 's1\n'],
  ['--list --state', 'GROUP           STATE\ns1              Stable\n'],
  [
    '--describe --group s1',
    `
GROUP           TOPIC           PARTITION  START-OFFSET  LAG
s1              x               0          5             3
s1              x               1          -             -
`,
  ],
  [
    '--describe --group s1 --verbose',
    `
GROUP           TOPIC           PARTITION  LEADER-EPOCH  START-OFFSET  LAG
s1              x               0          0             5             3
s1              x               1          -             -             -
`,
  ],
  [
    '--describe --all-groups --members --verbose',
    `
GROUP           CONSUMER-ID            HOST            CLIENT-ID              #PARTITIONS  MEMBER-EPOCH  ASSIGNMENT
s1              abxQ-HiYQtSaz8tkl2nUQg /127.0.0.1      console-share-consumer 2            2             x:0,1
`,
  ],
  [
    '--describe --group s1 --state --verbose',
    `
GROUP           COORDINATOR (ID)          STATE           GROUP-EPOCH  ASSIGNMENT-EPOCH  #MEMBERS
s1              127.0.0.1:9092  (1)       Stable          2            2                 1
`,
  ],
])('prints %s as Kafka does', async (args, expected) => {
  expect((await run(args)).printed).toBe(expected);
});

test('resets an empty group, and shows the new offsets without --execute too', async () => {
  const more = emptyGroup('s1');
  const table = `
GROUP           TOPIC           PARTITION  NEW-OFFSET
s1              x               0          8
s1              x               1          4
`;
  const planned = await run('--reset-offsets --group s1 --topic x --to-latest --dry-run', more);
  expect([planned.printed, planned.calls.map(([name]) => name)]).toEqual([table, ['describeShareGroups']]);
  const executed = await run('--reset-offsets --group s1 --topic x --to-latest --execute', more);
  expect(executed.printed).toBe(table);
  expect(executed.calls.at(-1)).toEqual([
    'alterShareGroupOffsets',
    's1',
    [
      { topic: 'x', partition: 0, offset: 8 },
      { topic: 'x', partition: 1, offset: 4 },
    ],
  ]);
  const fromFile = await run('--reset-offsets --group s1 --from-file plan.csv --execute', more, { files: { 'plan.csv': 'x,1,3\n' } });
  expect(fromFile.calls.at(-1)).toEqual(['alterShareGroupOffsets', 's1', [{ topic: 'x', partition: 1, offset: 3 }]]);
  await expect(run('--reset-offsets --group s1 --topic x --to-latest --execute')).rejects.toThrow("Share group 's1' is not empty.");
});

test('deletes groups without members, and names the others', async () => {
  const listings = [
    { groupId: 's1', state: 'Stable', type: 'Share', protocolType: 'share' },
    { groupId: 's2', state: 'Empty', type: 'Share', protocolType: 'share' },
  ];
  const { printed, complaints, calls } = await run('--delete --group s1 --group s2 --group c', emptyGroup('s2', { listGroups: listings }));
  expect(calls).toEqual([['deleteConsumerGroups', ['s2']]]);
  expect(printed).toBe("\nThese share groups were deleted successfully: 's2'\n");
  expect(complaints.join('\n')).toContain("* Group 's1' could not be deleted due to: Share group 's1' is not EMPTY.");
  expect(complaints.join('\n')).toContain("* Group 'c' could not be deleted due to: Group 'c' is not a share group.");
  expect((await run('--delete --group s2', emptyGroup('s2'))).printed).toBe("Deletion of requested share groups ('s2') was successful.\n");
});

test('deletes offsets by topic', async () => {
  const { printed } = await run('--delete-offsets --group s1 --topic x --topic nix', emptyGroup('s1'));
  expect(printed).toBe(
    '\nTOPIC           STATUS\nnix             Error: This server has no such topic or partition.\nx               Successful\n',
  );
});

describe('wrong flags', () => {
  test.each([
    ['--list --describe --group g', '--list'],
    ['--list --state Bogus', "Invalid state list 'Bogus'. Valid states are: Empty, Stable, Dead"],
    ['--describe', 'Option --describe takes one of these options: --all-groups, --group'],
    ['--describe --group g --members --state', 'at most one of these options'],
    ['--delete-offsets --group g', 'takes the following options: --group, --topic'],
    ['--reset-offsets --group g --topic t --to-latest', 'takes the option: --execute or --dry-run'],
    ['--reset-offsets --group g --topic t --execute', '--to-earliest'],
    ['--reset-offsets --group g --to-latest --execute', '--all-topics, --topic'],
    ['--reset-offsets --group g --topic t --to-datetime today --execute', 'today is not a time'],
  ])('%s', async (args, message) => {
    await expect(run(args)).rejects.toThrow(message);
  });
});
