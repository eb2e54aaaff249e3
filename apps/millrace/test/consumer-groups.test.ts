import { KafkaError, type GroupDescription } from '@millrace/admin';
import { describe, expect, test } from 'vitest';
import { consumerGroupsTool, runConsumerGroups } from '../src/tools/consumer-groups/consumer-groups.js';
import { durationMs, epochMs } from '../src/tools/consumer-groups/datetime.js';
import { groupsOptions } from '../src/tools/consumer-groups/groups-options.js';
import { parseResetPlan } from '../src/tools/consumer-groups/reset-plan.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';
import { brokerWith, type Content, consuming } from './test-cluster.js';

const coordinator = { nodeId: 1, host: 'localhost', port: 9092 };
const classic = { groupInstanceId: null, epoch: null, targetAssignment: null, upgraded: null };
const stable: GroupDescription = {
  groupId: 'g',
  error: null,
  state: 'Stable',
  assignor: 'range',
  coordinator,
  epoch: null,
  targetAssignmentEpoch: null,
  members: [
    { ...classic, memberId: 'm1', clientId: 'c1', clientHost: '/10.0.0.1', assignment: [{ topic: 't', partition: 1 }] },
    {
      ...classic,
      memberId: 'm2',
      clientId: 'c2',
      clientHost: '/10.0.0.2',
      assignment: [
        { topic: 't', partition: 2 },
        { topic: 't', partition: 0 },
      ],
    },
    { ...classic, memberId: 'm3', clientId: 'c3', clientHost: '/10.0.0.3', assignment: [] },
  ],
};
const cluster: Content = {
  topics: { t: [[2, 10], [0, 6], [0, 3], [0, 20]] }, // prettier-ignore
  committed: {
    g: [
      { topic: 't', partition: 0, offset: 5, leaderEpoch: 0 },
      { topic: 't', partition: 1, offset: 6, leaderEpoch: 0 },
      { topic: 't', partition: 3, offset: 7 },
    ],
  },
};
const describing = (group): Content => ({ responses: { describeConsumerGroups: [group] } });

async function groups(args: string, more: Content = {}, files: FakeIoOptions = {}) {
  const io = fakeIo(files);
  const options = groupsOptions(['--bootstrap-server', 'b:1', ...args.split(' ')], io);
  const admin = await brokerWith({ ...cluster, ...more });
  const code = await runConsumerGroups(options, admin, io);
  return { code, printed: io.printed(), complaints: io.complaints, calls: admin.calls };
}

describe('kafka-consumer-groups --describe', () => {
  test('shows offsets and lag, first for the members with the most partitions, last for unread partitions', async () => {
    expect((await groups('--describe --group g', describing(stable))).printed).toBe(
      [
        '',
        'GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID',
        'g               t               0          5               10              5               m2              /10.0.0.2       c2',
        'g               t               2          -               3               -               m2              /10.0.0.2       c2',
        'g               t               1          6               6               0               m1              /10.0.0.1       c1',
        'g               t               3          7               20              13              -               -               -',
        '',
      ].join('\n'),
    );
  });

  test('adds the leader epoch with --verbose', async () => {
    const { printed } = await groups('--describe --group g --verbose', describing(stable));
    expect(printed).toContain('PARTITION  LEADER-EPOCH    CURRENT-OFFSET');
    expect(printed).toContain('g               t               0          0               5 ');
    expect(printed).toContain('g               t               3          -               7 ');
  });

  test('shows only the header for a group without members', async () => {
    const long = 'a-name-that-needs-more-room';
    for (const groupId of ['g', long]) {
      expect((await groups(`--describe --group ${groupId} --members`, { committed: { [groupId]: cluster.committed.g } })).printed).toBe(
        '\nGROUP           CONSUMER-ID     HOST            CLIENT-ID       #PARTITIONS     \n',
      );
    }
  });

  test('shows a dash instead of the assignor for a group without members', async () => {
    const { printed } = await groups('--describe --group g --state');
    expect(printed.split('\n')[2]).toMatch(/^g +\S+  \(1\) +- +Empty +0$/);
  });

  test('shows members', async () => {
    expect((await groups('--describe --group g --members', describing(stable))).printed).toBe(
      [
        '',
        'GROUP           CONSUMER-ID     HOST            CLIENT-ID       #PARTITIONS     ',
        'g               m1              /10.0.0.1       c1              1               ',
        'g               m2              /10.0.0.2       c2              2               ',
        'g               m3              /10.0.0.3       c3              0               ',
        '',
      ].join('\n'),
    );
    const verbose = (await groups('--describe --group g --members --verbose', describing(stable))).printed;
    expect(verbose).toContain('#PARTITIONS     CURRENT-EPOCH   CURRENT-ASSIGNMENT   TARGET-EPOCH    TARGET-ASSIGNMENT   ');
    expect(verbose).toContain('t:0,2');
    const named = { ...stable, members: stable.members.map((member) => ({ ...member, groupInstanceId: 'one' })) };
    expect((await groups('--describe --group g --members', describing(named))).printed).toContain('CONSUMER-ID     GROUP-INSTANCE-ID HOST');
  });

  test('shows epochs and target assignments of a group with the consumer protocol', async () => {
    const members = stable.members.slice(0, 1).map((member) => ({
      ...member,
      epoch: 3,
      targetAssignment: [
        { topic: 't', partition: 1 },
        { topic: 'a-topic-of-some-length', partition: 0 },
      ],
    }));
    const newer = { ...stable, epoch: 5, targetAssignmentEpoch: 4, members };
    expect((await groups('--describe --group g --members --verbose', describing(newer))).printed).toBe(
      [
        '',
        'GROUP           CONSUMER-ID     HOST            CLIENT-ID       #PARTITIONS     CURRENT-EPOCH   CURRENT-ASSIGNMENT   TARGET-EPOCH    TARGET-ASSIGNMENT           ',
        'g               m1              /10.0.0.1       c1              1               3               t:1                  4               a-topic-of-some-length:0;t:1',
        '',
      ].join('\n'),
    );
    expect((await groups('--describe --group g --state --verbose', describing(newer))).printed).toMatch(/Stable {15}5 {15}4 {25}1\n$/);
  });

  test('shows during a change of the protocol which members are upgraded', async () => {
    const verbose = async (...upgraded: boolean[]) => {
      const members = stable.members.slice(0, 2).map((member, index) => ({ ...member, upgraded: upgraded[index]! }));
      return (await groups('--describe --group g --members --verbose', describing({ ...stable, members }))).printed.split('\n').slice(1, 4);
    };
    const [header, ...rows] = await verbose(false, true);
    expect(header).toMatch(/ TARGET-ASSIGNMENT {4}UPGRADED$/);
    expect(rows.map((row) => row.trimEnd().split(/ +/).at(-1))).toEqual(['false', 'true']);
    expect((await verbose(true, true))[0]).toMatch(/ TARGET-ASSIGNMENT {3}$/);
  });

  test('shows the state', async () => {
    expect((await groups('--describe --group g --state', describing(stable))).printed).toBe(
      [
        '',
        'GROUP           COORDINATOR (ID)          ASSIGNMENT-STRATEGY  STATE                #MEMBERS',
        'g               localhost:9092  (1)       range                Stable               3',
        '',
      ].join('\n'),
    );
  });

  test.each([
    [{}, "\nConsumer group 'g' has no active members."],
    [describing({ ...stable, state: 'PreparingRebalance' }), "\nWarning: Consumer group 'g' is rebalancing."],
    [{ committed: {} }, "\nError: Consumer group 'g' does not exist."],
  ])('prints a message about the state of the group', async (content, complaint) => {
    expect((await groups('--describe --group g', content)).complaints).toEqual([complaint]);
  });
});

describe('kafka-consumer-groups --list', () => {
  const listings = [
    { groupId: 'a', state: 'Stable', type: 'Classic', protocolType: 'consumer' },
    { groupId: 'connect-x', state: 'Stable', type: 'Classic', protocolType: 'connect' },
    { groupId: 'b', state: 'Empty', type: 'Consumer', protocolType: '' },
  ];
  test('lists consumer groups, with types and states on request', async () => {
    expect((await groups('--list', { responses: { listGroups: listings } })).printed).toBe('a\nb\n');
    expect((await groups('--list --all-groups', { responses: { listGroups: listings } })).printed).toBe('a\nb\n');
    expect((await groups('--list --state', { responses: { listGroups: listings } })).printed).toBe(
      `${'GROUP'.padEnd(25)} ${'STATE'.padEnd(20)}\n${'a'.padEnd(25)} ${'Stable'.padEnd(20)}\n${'b'.padEnd(25)} ${'Empty'.padEnd(20)}\n`,
    );
    expect((await groups('--list --type --state', { responses: { listGroups: listings } })).printed).toContain(
      `${'b'.padEnd(25)} ${'Consumer'.padEnd(20)} ${'Empty'.padEnd(20)}`,
    );
    await expect(groups('--list --state sleepy', { responses: { listGroups: listings } })).rejects.toThrow(
      "Invalid state list 'sleepy'. Valid states are: PreparingRebalance",
    );
  });
});

describe('kafka-consumer-groups --json', () => {
  const json = async (args: string, more: Content = {}): Promise<unknown> => JSON.parse((await groups(`${args} --json`, more)).printed);

  test('lists and describes groups', async () => {
    const listing = { groupId: 'g', state: 'Empty', type: 'Classic', protocolType: '' };
    expect(await json('--list')).toEqual([listing]);
    const some = describing(stable);
    expect(await json('--describe --group g', some)).toMatchObject([
      {
        groupId: 'g',
        state: 'Stable',
        offsets: [{ topic: 't', partition: 0, offset: 5, logEndOffset: 10, lag: 5, consumerId: 'm2' }, {}, {}, {}],
      },
    ]);
    expect(await json('--describe --members --group g', some)).toMatchObject([{ members: [{ memberId: 'm1' }, {}, {}] }]);
    expect(await json('--describe --state --group g', some)).toMatchObject([{ groupId: 'g', state: 'Stable', memberCount: 3 }]);
  });

  test('describes a running consumer', async () => {
    const admin = await brokerWith({ ...cluster, prepare: consuming('g', 't') });
    const io = fakeIo();
    await runConsumerGroups(groupsOptions(['--describe', '--members', '--group', 'g', '--json'], io), admin, io);
    const [{ host, port }] = (await admin.describeCluster()).brokers;
    const assignment = [0, 1, 2, 3].map((partition) => ({ topic: 't', partition }));
    const members = [{ ...classic, memberId: expect.stringMatching(/^c-/), rackId: null, clientId: 'c', host: '/127.0.0.1', assignment }];
    expect(JSON.parse(io.printed())).toEqual([
      {
        groupId: 'g',
        state: 'Stable',
        protocol: 'range',
        coordinator: { id: 1, host, port },
        epoch: null,
        targetAssignmentEpoch: null,
        members,
      },
    ]);
  });

  test('shows new offsets', async () => {
    expect(await json('--reset-offsets --group g --topic t:0 --to-latest')).toEqual([
      { groupId: 'g', offsets: [{ topic: 't', partition: 0, offset: 10 }] },
    ]);
  });
});

describe('kafka-consumer-groups --reset-offsets', () => {
  const reset = async (args: string, more: Content = {}, io: FakeIoOptions = {}) => {
    const result = await groups(`--reset-offsets --group g ${args}`, more, io);
    return {
      ...result,
      rows: result.printed
        .split('\n')
        .slice(2, -1)
        .map((row) => row.trim().split(/\s+/).slice(1).join(' ')),
    };
  };

  test.each([
    ['--to-earliest --topic t', ['t 0 2', 't 1 0', 't 2 0', 't 3 0']],
    ['--to-latest --topic t:0,2', ['t 0 10', 't 2 3']],
    ['--to-latest --all-topics', ['t 0 10', 't 1 6', 't 3 20']],
    ['--to-offset 4 --topic t', ['t 0 4', 't 1 4', 't 2 3', 't 3 4']],
    ['--to-offset 1 --topic t:0', ['t 0 2']],
    ['--to-offset -1 --topic t:0,0', ['t 0 2']],
    ['--to-latest --topic t:2 --all-topics', ['t 0 10', 't 1 6', 't 3 20']],
    ['--shift-by -4 --all-topics', ['t 0 2', 't 1 2', 't 3 3']],
    ['--shift-by 100 --topic t:3', ['t 3 20']],
    ['--to-current --topic t', ['t 0 5', 't 1 6', 't 2 3', 't 3 7']],
  ])('%s', async (args, rows) => {
    const result = await reset(args);
    expect(result.rows).toEqual(rows);
    expect(result.calls).toEqual([]);
  });

  test('finds offsets by time, or uses the end of the log', async () => {
    expect((await reset('--to-datetime 1970-01-01T00:00:09.000Z --topic t:0,1')).rows).toEqual(['t 0 9', 't 1 6']);
    expect((await reset('--by-duration PT1H --topic t:0', {}, { nowMs: () => 3_609_000 })).rows).toEqual(['t 0 9']);
  });

  test('warns that nothing changes without --execute or --dry-run', async () => {
    expect((await reset('--to-latest --topic t')).complaints).toEqual([
      'WARN: No action will be performed as the --execute option is missing.',
    ]);
    expect((await reset('--to-latest --topic t --dry-run')).complaints).toEqual([]);
  });

  test('commits only with --execute', async () => {
    const { calls } = await reset('--to-earliest --topic t:0 --execute');
    expect(calls).toEqual([['alterConsumerGroupOffsets', 'g', [{ topic: 't', partition: 0, offset: 2 }]]]);
  });

  test('exports and imports a reset plan', async () => {
    expect((await reset('--to-latest --topic t:0,1 --export')).printed).toBe('t,0,10\nt,1,6\n');
    expect((await reset('--from-file plan.csv', {}, { files: { 'plan.csv': 't,0,3\n"t",1,900\n' } })).rows).toEqual(['t 0 3', 't 1 6']);
    expect(() => parseResetPlan('plan.csv', 't,x,1', ['g'])).toThrow('plan.csv:1: t,x,1: expected topic,partition,offset');
    expect(parseResetPlan('plan.csv', 'a,t,0,1\nb,"with, comma",2,3', ['a', 'b'])).toEqual(
      new Map([
        ['a', [{ topic: 't', partition: 0, offset: 1 }]],
        ['b', [{ topic: 'with, comma', partition: 2, offset: 3 }]],
      ]),
    );
  });

  test('refuses a plan with partitions that do not exist', async () => {
    await expect(reset('--from-file plan.csv', {}, { files: { 'plan.csv': 't,9,3\n' } })).rejects.toThrow(
      'The partitions "t-9" do not exist',
    );
  });

  test('refuses a group with members', async () => {
    const result = await reset('--to-earliest --topic t --dry-run', describing(stable));
    expect(result.complaints).toEqual([
      "\nError: Assignments can only be reset if the group 'g' is inactive, but the current state is Stable.",
    ]);
    // The exit code of Kafka's tool.
    expect(result.code).toBe(0);
  });

  test('refuses to shift a partition without a committed offset', async () => {
    await expect(reset('--shift-by 1 --topic t:2')).rejects.toThrow(
      'Cannot shift offset for partition t-2 since there is no current committed offset',
    );
  });
});

describe('kafka-consumer-groups --delete', () => {
  test('deletes groups, and names those that it could not delete', async () => {
    expect(await groups('--delete --group g --group h', { committed: { g: cluster.committed.g, h: cluster.committed.g } })).toMatchObject({
      code: 0,
      printed: "Deletion of requested consumer groups ('g, h') was successful.\n",
    });
    const busy = new KafkaError(68, 'in use');
    expect(await groups('--delete --group g', { responses: { deleteConsumerGroups: busy } })).toMatchObject({
      code: 0,
      complaints: ['\nError: Deletion of some consumer groups failed:', "* Group 'g' could not be deleted due to: in use"],
    });
  });

  test('deletes offsets', async () => {
    const { printed, calls } = await groups('--delete-offsets --group g --topic t:0,1');
    expect(calls).toEqual([
      [
        'deleteConsumerGroupOffsets',
        'g',
        [
          { topic: 't', partition: 0 },
          { topic: 't', partition: 1 },
        ],
      ],
    ]);
    expect(printed).toBe(
      [
        'Request succeeded for deleting offsets from group g.',
        '',
        'TOPIC           PARTITION  STATUS         ',
        't               0          Successful     ',
        't               1          Successful     ',
        '',
      ].join('\n'),
    );
  });

  test('deletes the offsets of known topics, and reports unknown ones', async () => {
    const { printed, calls, complaints, code } = await groups('--delete-offsets --group g --topic nope --topic t:9', { topics: { t: 10 } });
    expect(calls).toEqual([['deleteConsumerGroupOffsets', 'g', [{ topic: 't', partition: 9 }]]]);
    expect(printed).toMatch(/\nnope {12}- {10}Error: .+\nt {15}9 {10}Successful {5}\n$/);
    expect(complaints).toEqual(['\nError: Encounter some partition level error, see the follow-up details:']);
    expect(code).toBe(0);
  });
});

describe('the flags of kafka-consumer-groups', () => {
  test.each([
    ['--group g', 'Command must include exactly one action'],
    ['--describe', 'Option --describe takes one of these options: --group, --all-groups'],
    ['--describe --group g --all-groups', "can't be used with"],
    ['--describe --group g --members --offsets', 'takes at most one of these options'],
    ['--describe --group g --state Stable', 'does not take a value for --state'],
    ['--reset-offsets --group g --topic t', 'requires one of the following scenarios'],
    ['--reset-offsets --group g --topic t --to-latest --to-earliest', "can't be used with option"],
    ['--reset-offsets --group g --to-latest', 'One of the reset scopes should be defined'],
    ['--reset-offsets --group g --topic t --to-latest --execute --dry-run', 'only accepts one of --execute and --dry-run'],
    ['--reset-offsets --group g --topic t --by-duration 1M', '1M is not a duration'],
    ['--reset-offsets --group g --topic t --to-offset x', 'x is not a whole number'],
    ['--reset-offsets --group g --topic t:x --to-latest', "'x' is not a partition"],
    ['--reset-offsets --group g --topic t --to-datetime yesterday', 'yesterday is not a time of the form'],
    ['--reset-offsets --group g --topic t --to-datetime 2026-02-30T00:00:00.000', '2026-02-30T00:00:00.000 is not a time of the form'],
    ['--delete --group g --topic t', 'does not support topic-specific offset deletion'],
    ['--delete-offsets --group g', 'takes the following options: --group, --topic'],
    ['--describe --group g --to-latest', "Option --to-latest can't be used with option --describe"],
  ])('%j', async (args, message) => await expect(groups(args)).rejects.toThrow(message));

  test('reads times and durations', () => {
    expect(epochMs('1970-01-01T00:00:01.5')).toBe(1500);
    expect(epochMs('1970-01-01T01:00:00.000+0100')).toBe(0);
    expect(epochMs('1970-01-01T01:00:00+01')).toBe(0);
    expect(durationMs('P1DT2H3M4.5S')).toBe(93_784_500);
    expect(durationMs('-PT1H')).toBe(-3_600_000);
    expect(durationMs('PT1H-30M')).toBe(1_800_000);
    expect(() => epochMs('1970-13-01T00:00:00')).toThrow('is not a time');
  });
});

describe('kafka-consumer-groups --validate-regex', () => {
  test.each([
    [['--validate-regex', 'a.*'], 'The regular expression `a.*` is valid.\n'],
    [
      ['--validate-regex', 'a(?!b)', '--bootstrap-server', '127.0.0.1:1'],
      'The regular expression `a(?!b)` is invalid: invalid or unsupported Perl syntax.\n',
    ],
  ])('checks %j without a broker', async (args, printed) => {
    const io = fakeIo();
    expect(await consumerGroupsTool.run(args, io)).toBe(0);
    expect(io.printed()).toBe(printed);
  });

  test('cannot be combined with another action', async () => {
    await expect(Promise.resolve().then(() => consumerGroupsTool.run(['--list', '--validate-regex', 'a'], fakeIo()))).rejects.toThrow(
      'Command must include exactly one action',
    );
  });
});
