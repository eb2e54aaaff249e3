/** The outputs are those of Apache Kafka's kafka-streams-groups for the same groups. */
import { KafkaError } from '@millrace/admin';
import { describe, expect, test } from 'vitest';
import { runStreamsGroups } from '../src/tools/streams-groups/streams-groups.js';
import { streamsGroupsOptions } from '../src/tools/streams-groups/streams-groups-options.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';
import { brokerWith, type Content } from './test-cluster.js';

const none = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const active = { ...none, activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] };
const group = {
  groupId: 'app',
  error: null,
  state: 'Stable',
  coordinator: { nodeId: 1, host: '127.0.0.1', port: 9092, rack: null },
  epoch: 3,
  assignmentEpoch: 3,
  topologyEpoch: 0,
  subtopologies: [
    {
      subtopologyId: '0',
      sourceTopics: ['lines'],
      repartitionSinkTopics: ['app-words-repartition'],
      repartitionSourceTopics: [],
      stateChangelogTopics: [],
    },
    {
      subtopologyId: '1',
      sourceTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: ['app-words-repartition'],
      stateChangelogTopics: ['app-counts-changelog'],
    },
  ],
  members: [
    {
      memberId: 'member-2',
      instanceId: null,
      rackId: null,
      processId: 'process-2',
      clientId: 'app-client-2',
      clientHost: '/127.0.0.1',
      epoch: 3,
      topologyEpoch: 0,
      userEndpoint: null,
      assignment: { ...none, standbyTasks: [{ subtopologyId: '1', partitions: [0] }] },
      targetAssignment: none,
    },
    {
      memberId: 'member-1',
      instanceId: null,
      rackId: null,
      processId: 'process-1',
      clientId: 'app-client-1',
      clientHost: '/127.0.0.1',
      epoch: 3,
      topologyEpoch: 0,
      userEndpoint: null,
      assignment: { ...active, activeTasks: [...active.activeTasks, { subtopologyId: '1', partitions: [0] }] },
      targetAssignment: active,
    },
  ],
};
const empty = { describeStreamsGroups: [{ ...group, state: 'Empty', members: [] }] };
const cluster: Content = {
  topics: { lines: [[0, 8], [2, 6]], 'app-words-repartition': [[9, 9]], 'app-counts-changelog': 1, other: 1 }, // prettier-ignore
  committed: {
    app: [
      { topic: 'lines', partition: 0, offset: 5, leaderEpoch: 0 },
      { topic: 'app-words-repartition', partition: 0, offset: 9 },
    ],
  },
  responses: {
    listGroups: [{ groupId: 'app', state: 'Stable', type: 'Streams', protocolType: 'streams' }],
    describeStreamsGroups: [group],
  },
};

async function run(args: string, more: Content = {}, files: FakeIoOptions = {}) {
  const io = fakeIo(files);
  const options = streamsGroupsOptions(['--bootstrap-server', 'b:1', ...args.split(' ')], io);
  const admin = await brokerWith({ ...cluster, ...more });
  const code = await runStreamsGroups(options, admin, io);
  const changes = admin.calls.filter(([name]) => name !== 'describeStreamsGroups');
  return { code, printed: io.printed(), complaints: io.complaints.join('\n'), changes };
}

test.each([
  ['--list', 'app\n'],
  ['--list --state notready,stable', 'GROUP           STATE\napp             Stable\n'],
  [
    '--describe --group app',
    `
GROUP           TOPIC                 PARTITION  OFFSET-LAG
app             app-words-repartition 0          0
app             lines                 0          3
app             lines                 1          4
`,
  ],
  [
    '--describe --group app --offsets --verbose',
    `
GROUP           TOPIC                 PARTITION  CURRENT-OFFSET  LEADER-EPOCH    LOG-END-OFFSET  OFFSET-LAG
app             app-words-repartition 0          9               -               9               0
app             lines                 0          5               0               8               3
app             lines                 1          -               -               6               4
`,
  ],
  [
    '--describe --all-groups --members',
    `
GROUP           MEMBER          PROCESS         CLIENT-ID       ASSIGNMENTS
app             member-1        process-1       app-client-1    ACTIVE: 0:[0,1]; 1:[0];
app             member-2        process-2       app-client-2    STANDBY: 1:[0];
`,
  ],
  [
    '--describe --all-groups --members --verbose',
    `
GROUP           TARGET-ASSIGNMENT-EPOCH   TOPOLOGY-EPOCH MEMBER          MEMBER-PROTOCOL MEMBER-EPOCH    PROCESS         CLIENT-ID       ASSIGNMENTS
app             3                         0              member-1        streams         3               process-1       app-client-1    ACTIVE: 0:[0,1]; 1:[0]; TARGET-ACTIVE: 0:[0,1];
app             3                         0              member-2        streams         3               process-2       app-client-2    STANDBY: 1:[0];
`,
  ],
  [
    '--describe --group app --state --verbose',
    `
GROUP           COORDINATOR (ID)          STATE                     GROUP-EPOCH     TARGET-ASSIGNMENT-EPOCH   #MEMBERS
app             127.0.0.1:9092 (1)        Stable                    3               3                         2
`,
  ],
])('prints %s as Kafka does', async (args, expected) => {
  expect((await run(args)).printed).toBe(expected);
});

test('describes a group without members, and fails for one that does not exist', async () => {
  const stopped = await run('--describe --group app --json', { responses: empty });
  expect(stopped.complaints).toContain("Streams group 'app' has no active members.");
  expect(JSON.parse(stopped.printed)).toMatchObject([{ groupId: 'app', state: 'Empty', offsets: [{ lag: 0 }, { lag: 3 }, { lag: 4 }] }]);
  const error = new KafkaError(69, 'Group none not found.');
  const missing = run('--describe --group none', { responses: { describeStreamsGroups: [{ ...group, error }] } });
  await expect(missing).rejects.toThrow('Group none not found.');
});

test('resets an empty group, and deletes internal topics', async () => {
  const more = { responses: empty };
  const table = `
GROUP           TOPIC           PARTITION  NEW-OFFSET
app             lines           0          0
`;
  const planned = await run('--reset-offsets --group app --all-input-topics --to-earliest --dry-run', more);
  expect([planned.printed, planned.changes]).toEqual([table, []]);
  const executed = await run(
    '--reset-offsets --group app --input-topic lines:0 --to-earliest --execute --delete-all-internal-topics',
    more,
  );
  expect(executed.printed).toBe(table);
  expect(executed.changes).toEqual([
    ['alterConsumerGroupOffsets', 'app', [{ topic: 'lines', partition: 0, offset: 0 }]],
    ['deleteTopics', ['app-counts-changelog', 'app-words-repartition'], { retryOnQuotaViolation: false }],
  ]);
  const fromFile = '--reset-offsets --group app --from-file plan.csv --execute --delete-internal-topic app-counts-changelog';
  expect((await run(fromFile, more, { files: { 'plan.csv': 'lines,1,3\n' } })).changes).toEqual([
    ['alterConsumerGroupOffsets', 'app', [{ topic: 'lines', partition: 1, offset: 3 }]],
    ['deleteTopics', ['app-counts-changelog'], { retryOnQuotaViolation: false }],
  ]);
});

test('refuses to reset what it should not', async () => {
  const active = await run('--reset-offsets --group app --all-input-topics --to-latest --execute --delete-all-internal-topics');
  expect(active.complaints).toContain("if the group 'app' is inactive, but the current state is Stable.");
  const more = { responses: empty };
  const unread = await run('--reset-offsets --group app --input-topic lines --to-latest --execute', more);
  expect(unread.complaints).toContain("One or more topics are not part of the group 'app'.");
  expect([active.changes, unread.changes]).toEqual([[], []]);
  const foreign = run('--reset-offsets --group app --all-input-topics --to-latest --execute --delete-internal-topic other', more);
  await expect(foreign).rejects.toThrow("'other' is not an internal topic");
});

test('deletes groups without members, with their internal topics', async () => {
  const more = { responses: { ...empty, listGroups: [{ groupId: 'app', state: 'Empty', type: 'Streams', protocolType: 'streams' }] } };
  const both = await run('--delete --group app --group c --delete-all-internal-topics', more);
  expect(both.changes).toEqual([
    ['deleteConsumerGroups', ['app']],
    ['deleteTopics', ['app-counts-changelog', 'app-words-repartition'], { retryOnQuotaViolation: false }],
  ]);
  expect(both.complaints).toContain("* Group 'c' could not be deleted due to: Group 'c' does not exist or is not a streams group.");
  expect(both.printed).toBe(`
These streams groups were deleted successfully: 'app'
Deletion of associated internal topics of the streams groups ('app') was successful.
`);
  const active = await run('--delete --all-groups');
  expect(active.complaints).toContain("Streams group 'app' is not EMPTY.");
  expect(active.changes).toEqual([]);
});

test('deletes the offsets of input topics', async () => {
  const { printed, changes } = await run('--delete-offsets --group app --all-input-topics', { responses: empty });
  expect(changes).toEqual([['deleteConsumerGroupOffsets', 'app', [{ topic: 'lines', partition: 0 }]]]);
  expect(printed).toContain('Request succeeded for deleting offsets from group app.');
  const one = await run('--delete-offsets --group app --input-topic lines:1');
  expect(one.changes).toEqual([['deleteConsumerGroupOffsets', 'app', [{ topic: 'lines', partition: 1 }]]]);
});

describe('wrong flags', () => {
  test.each([
    ['--list --describe --group g', '--list'],
    ['--list --group g', "Option --group can't be used with option --list"],
    ['--list --state Bogus', "Invalid state list 'Bogus'. Valid states are: Empty, NotReady, Stable, Assigning, Reconciling, Dead"],
    ['--describe', 'Option --describe takes one of these options: --all-groups, --group'],
    ['--describe --group g --members --state', 'at most one of these options'],
    ['--delete --group g --input-topic t', "Option --input-topic can't be used with option --delete"],
    ['--delete-offsets --group g', 'one of these options: --all-input-topics, --input-topic'],
    ['--reset-offsets --group g --input-topic t --to-latest', 'takes the option: --execute or --dry-run'],
    ['--reset-offsets --group g --input-topic t --execute', '--to-earliest'],
    ['--reset-offsets --group g --to-latest --execute', '--all-input-topics, --input-topic'],
    ['--reset-offsets --group g --input-topic t --to-latest --dry-run --delete-all-internal-topics', '--dry-run'],
  ])('%s', async (args, message) => {
    await expect(run(args)).rejects.toThrow(message);
  });
});
