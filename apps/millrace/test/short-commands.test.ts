import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { adminTable, brokerTable, consumerTable, producerTable } from '@millrace/config';
import { Consumer } from '@millrace/consumer';
import { clientSettings, NetworkClient } from '@millrace/network-client';
import { Producer } from '@millrace/producer';
import { streamsGroupHeartbeatApi } from '@millrace/protocol/messages/streams-group-heartbeat';
import { afterAll, expect, test } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';
import { misspeltSettingWarnings } from '../src/cli/mistakes.js';
import { runTool } from '../src/run-tool.js';
import { fakeIo, type FakeIoOptions } from './fake-io.js';

const properties = {
  'offsets.topic.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  // Retention would delete the records that have fixed timestamps.
  'log.initial.task.delay.ms': 3_600_000,
};
const broker = await startBroker({ logLevel: 'silent', properties });
const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 } as const;
const admin = new Admin(client);
afterAll(() => admin.close().then(() => broker.stop()));

async function millrace(
  line: string | string[],
  { isOutputTerminal = false, ...options }: FakeIoOptions & { isOutputTerminal?: boolean } = {},
) {
  const io = fakeIo({ environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers }, ...options });
  const code = await runTool(typeof line === 'string' ? line.split(' ') : line, { ...io, isOutputTerminal });
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

const create = async (...topics: string[]) => succeeded(await admin.createTopics(topics.map((topic) => ({ topic, partitions: 1 }))));
const topics = async (prefix: string) => (await admin.listTopics()).map(({ topic }) => topic).filter((name) => name.startsWith(prefix));

test("topics prints what Kafka's forms print", async () => {
  const created = await millrace('topics create --partitions 3 orders --config retention.ms=5 --config segment.ms=60000');
  expect(created).toEqual({ code: 0, out: 'Created topic orders.\n', err: '' });
  const described = await millrace('topics describe orders');
  expect(described.out).toMatch(/PartitionCount: 3.*retention\.ms=5/);
  expect(described).toEqual(await millrace('topics --describe --topic orders'));
  expect(await millrace('topics list --json')).toEqual(await millrace('topics --list --json'));
  expect((await millrace('topics create orders')).code).toBe(1);
  expect((await millrace('topics create orders --if-not-exists')).code).toBe(0);
});

test('the name of a topic is never a pattern', async () => {
  await create('a.b', 'a-b', 'axb');
  expect((await millrace('topics describe a.b')).out).not.toContain('axb');
  for (const pattern of ['a.*', 'a-b,axb', 'a-b|axb', '"axb"', '['])
    expect(await millrace(['topics', 'delete', pattern])).toMatchObject({ code: 1, err: expect.stringContaining('does not exist') });
  expect((await millrace('topics delete a.b')).code).toBe(0);
  expect(await topics('a')).toEqual(['a-b', 'axb']);
});

test.each([
  ['topics delete one two', 'too many arguments'],
  ['topics list one', 'too many arguments'],
  ['topics delete one --topic two', "unknown option '--topic'"],
  ['topics delete', "missing required argument 'topic'"],
  ['topics describe ', 'Expected a name.'],
  ['topics create one --replica-assignment 1 --partitions 2', "can't be used with option --replica-assignment"],
  ['produce one two', 'too many arguments'],
  ['produce one --reader-property topic=two', 'names another topic'],
  ['produce one --key k --reader-property parse.key=true', '--key cannot be used with parse.key'],
  ['produce one --key k --json', '--key cannot be used with --json'],
  ['produce one --header trace', '--header trace: expected name=value'],
  ['consume one two', 'too many arguments'],
  ['consume one --include two', "unknown option '--include'"],
  ['groups delete one two', 'too many arguments'],
  ['groups delete one --all-groups', "unknown option '--all-groups'"],
  ['groups describe one --members --state', 'at most one of'],
  ['groups describe missing', "Group 'missing' does not exist"],
  ['groups delete .*', "Group '.*' does not exist"],
  ['kafka-topics.sh list', 'Command must include exactly one action'],
  ['kafka-groups.sh list', 'Command must include exactly one action'],
  ['topics descibe orders', 'got descibe. Did you mean `millrace topics describe`?'],
  ['topics ls', 'Did you mean `millrace topics list`?'],
  ['topics consume orders', 'Did you mean `millrace consume TOPIC`?'],
  ['topics', 'expected create, list, describe, alter or delete'],
  ['topics --topic orders', 'Command must include exactly one action'],
  ['groups seek billing --to start', 'Did you mean `millrace groups reset`?'],
  ['groups reset billing --to start', 'use --to-earliest'],
  ['topics create one -r 3', "unknown option '-r': use --replication-factor"],
  ['topics create one -c a=1', 'use --config'],
  ['topics list --brokers a:1', 'use --bootstrap-server'],
  ['topics --list --tls', 'use --command-config'],
  ['topics create one ', 'Expected a name.'],
  ['topics alter one', 'expected --partitions, --replication-factor, --config or --delete-config'],
  ['topics alter one --config a=1 --delete-config a', 'a is in both'],
  ['topics alter one --dry-run', 'expected --partitions, --replication-factor, --config or --delete-config'],
  ['topics alter one -p 2 --throttle 5', '--throttle needs --replication-factor'],
  ['topics alter one --replication-factor 1 --config a=1 --cancel', "--config can't be used with option --cancel"],
  ['topics alter o.* -p 2', "topic 'o.*'"],
  ['produce one -p1', 'use --partition'],
  ['produce one -k ann', 'use --key'],
  ['produce one -H a=1', 'use --header'],
  ['produce one -f %k', 'use --key-separator'],
  ['produce one -Z', 'use --tombstone'],
  ['produce one --tombstone', '--tombstone needs --key'],
  ['produce one --tombstone=true', "option '--tombstone' takes no value"],
  ['produce one --tombstone --key k --json', 'cannot be used with'],
  ['produce one --key k --key-separator :', 'cannot be used with'],
  ['produce one --key-separator ', '--key-separator is empty'],
  ['consume -t one', 'as in `millrace consume NAME`'],
  ['consume one -o start', 'use --from-beginning'],
  ['consume one -c 1', 'use --max-messages'],
  ['consume one --num 1', 'use --max-messages'],
  ['consume one --tail 1', 'use --last'],
  ['consume one --offset -10', 'use --last 10'],
  ['consume one --offset start', 'use --from-beginning'],
  ['consume one -f json', 'For JSON, use --json'],
  ['consume one -f %d', 'unknown code %d'],
  ['consume one -f %v{hex}', 'unknown code %v{hex}'],
  ['consume one -f %s%', 'unknown code %:'],
  ['consume one -f %s --json', 'cannot be used with'],
  ['consume one -f %s --formatter-property print.key=true', 'leave out the formatter property print.key'],
  ['consume one -f %s --formatter NoOpMessageFormatter', '--format cannot be used with --formatter'],
  ['groups reset one', 'Expected one of these targets'],
  ['groups reset one --to-earliest --to-latest', "can't be used with"],
  ['groups reset one --from-file plan.csv --topic a', "can't be used with"],
  ['topics list --map-address a:1', '--map-address a:1: expected FROM=TO'],
  ['topics list --map-address a:1=b:1 --map-address a:1=c:1', 'a:1 is already mapped to b:1'],
])('refuses %s', async (line, message) => {
  expect(await millrace(line)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
});

test("a call with one of Kafka's actions ignores stray words", async () => {
  await create('kept');
  expect(await millrace('topics delete kept --list --topic kept')).toEqual({ code: 0, out: 'kept\n', err: 'Ignored: delete kept' });
});

test('produce names a key that does not fit its format', async () => {
  await create('numbered');
  expect(await millrace('produce numbered --key k --key-format long')).toMatchObject({
    code: 1,
    err: expect.stringContaining('--key k: '),
  });
});

test('produce sends the key and the headers, and confirms only on a terminal', async () => {
  await create('lines');
  const piped = await millrace('produce lines --key ann --header a=1=2 --header a=', { input: ['one\n'] });
  expect(piped).toEqual({ code: 0, out: '', err: '' });
  expect((await millrace('produce lines', { input: ['two\n'], isOutputTerminal: true })).out).toBe('Sent to partition 0 at offset 1.\n');
  const typed = await millrace('produce lines', { input: ['three\n', 'four\n'], isTerminal: true });
  expect(typed.out).toBe('>Sent to partition 0 at offset 2.\n>Sent to partition 0 at offset 3.\n>');
  const { out } = await millrace('consume lines --exit-at-end --max-messages 2 --json');
  const headers = [
    { key: 'a', value: '1=2' },
    { key: 'a', value: '' },
  ];
  expect(
    out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { key: 'ann', value: 'one', headers },
    { key: null, value: 'two', headers: [] },
  ]);
});

test('topics creates several topics, also after one that exists', async () => {
  expect(await millrace('topics create many1 many2 -p 2')).toEqual({
    code: 0,
    out: 'Created topic many1.\nCreated topic many2.\n',
    err: '',
  });
  expect(await millrace('topics create many2 many! many3')).toEqual({
    code: 1,
    out: 'Created topic many3.\n',
    err: expect.stringMatching(/many2: .*already exists.*; many!: /),
  });
  expect((await admin.describeTopics(['many1', 'many2'])).map(({ partitions }) => partitions.length)).toEqual([2, 2]);
});

test('topics alter applies all its changes, or none after a mistake', async () => {
  await millrace('topics create changed --config retention.ms=5');
  const state = async () => /PartitionCount: (\d+).*Configs: (.*)/.exec((await millrace('topics describe changed')).out).slice(1);
  const before = await state();
  for (const mistake of [
    '-p 2 --config retention.ms=x',
    '-p 1 --config retention.ms=6',
    '-p 2 --delete-config retention',
    '-p 2 --config retention.ms=6 --replication-factor 2',
  ])
    for (const dryRun of ['', ' --dry-run'])
      expect([(await millrace(`topics alter changed ${mistake}${dryRun}`)).code, await state()]).toEqual([1, before]);
  const flags = '-p 3 --replication-factor 1 --config cleanup.policy=compact,delete --delete-config retention.ms';
  expect((await millrace(`topics alter changed ${flags}`)).code).toBe(0);
  expect(await state()).toEqual(['3', expect.stringMatching(/^(?!.*retention).*cleanup.policy=compact,delete/)]);
});

test('topics alter marks a change that can lose data, and makes none with --dry-run', async () => {
  await create('risky');
  const described = async () => (await millrace('topics describe risky')).out;
  const before = await described();
  const line = '~ topic risky: retention.ms 604800000 (default) -> 3600  [CAN LOSE DATA: older records are deleted]';
  const dryRun = await millrace('topics alter risky --config retention.ms=3600 --config segment.ms=60000 -p 2 --dry-run');
  expect([dryRun.code, dryRun.err, await described()]).toEqual([0, 'This was a dry run, so nothing was changed.', before]);
  expect(dryRun.out.split('\n')).toEqual([
    line,
    '~ topic risky: segment.ms 604800000 (default) -> 60000',
    expect.stringMatching(/^~ topic risky: partitions 1 -> 2 {2}\[warning: keys map/),
    '',
  ]);
  const completed = { code: 0, out: 'Completed updating config for topic risky.\n' };
  expect(await millrace('topics alter risky --config retention.ms=3600')).toEqual({ ...completed, err: `Warning: ${line}` });
  expect(await millrace('topics alter risky --config retention.ms=7200 --delete-config retention.bytes')).toEqual({
    ...completed,
    err: '',
  });
  expect((await millrace('topics alter risky --delete-config retention.ms')).err).toContain('CAN LOSE DATA: depending on the default');
});

test('topics alter counts the records that a setting deletes', async () => {
  await create('doomed');
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  await producer.sendBatch('doomed', [{ value: 'one' }, { value: 'two' }]);
  expect((await millrace('topics alter doomed --config retention.ms=0 --dry-run')).out).toContain('are deleted, up to 2 at once]');
});

test('topics alter changes settings that it cannot read, and says that it has not checked them', async () => {
  await create('hidden');
  broker.faults.inject({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED', times: 1 });
  expect(await millrace('topics alter hidden --config retention.ms=3600')).toEqual({
    code: 0,
    out: 'Completed updating config for topic hidden.\n',
    err: expect.stringContaining('is not checked for data loss'),
  });
});

test.each([
  'produce shipmnets',
  'produce shipmnets --key k --tombstone',
  'consume shipmnets',
  'consume shipmnets --partition 0',
  'consume shipmnets --exit-at-end',
])('%s fails, names the nearest topic, and creates none', async (line) => {
  await admin.ensureTopics([{ topic: 'shipments' }]);
  expect(await millrace(line, { input: ['a\n'] })).toEqual({
    code: 1,
    out: '',
    err: expect.stringContaining(
      'Topic shipmnets does not exist. Did you mean shipments? To create it, run `millrace topics create shipmnets`',
    ),
  });
  expect(await topics('shipm')).toEqual(['shipments']);
});

test("produce works after the command that it names, and Kafka's tool needs none", async () => {
  const [, command] = /`millrace (.*)`/.exec((await millrace('produce parcels', { input: ['a\n'] })).err)!;
  await millrace(command);
  expect(await millrace('produce parcels', { input: ['b\n'] })).toEqual({ code: 0, out: '', err: '' });
  expect((await millrace('consume parcels --exit-at-end')).out).toBe('b\n');
  expect((await millrace('console-producer --topic quiet', { input: ['a\n'] })).err).toBe('');
});

const wide = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['tab', '\\t', ['a\t{"x":"1\\t2"}\nC:\\temp\tb\n'], 'a={"x":"1\\t2"};C:\\temp=b;', /^$/],
  ['literal', '\\t', ['\na\\tb\nc\\td\te\nf\tg\\th\n'], 'a=b;c=d\te;f\tg=h;', /^$/],
  ['both', '\\t', ['a\\tb\tc\n'], 'a=b\tc;', /^Warning: line 1 has the two characters \\t before its first tab.*\$'\\t'/],
  ['escape', '\\x01', ['a\u0001b\n'], '', /^No key separator found.*write \$'\\x01'/],
  ['marks', ':', ['\uFEFFa:1\r\n\uFEFFb:\uFEFF2\r\n'], 'a=1;\uFEFFb=\uFEFF2;', /^$/],
  ['little-endian', ':', [wide('\uFEFFa:1\r\n\uFEFFb:2\r\n')], 'a=1;\uFEFFb=2;', /^$/],
  ['big-endian', ':', [wide('\uFEFFa:1\nb:2\n').swap16()], 'a=1;b=2;', /^$/],
  ['binary', ':', ['\0a\0b\0:1\n'], '\0a\0b\0=1;', /^$/],
])('produce reads the input of the case %s with the separator %s, or names the cause', async (name, separator, input, out, err) => {
  const topic = `input-${name}`;
  await create(topic);
  expect(await millrace(['produce', topic, '--key-separator', separator], { input })).toEqual({
    code: out === '' ? 1 : 0,
    out: '',
    err: expect.stringMatching(err),
  });
  expect((await millrace(`consume ${topic} --exit-at-end -f %k=%s;`)).out).toBe(out);
});

test('produce does not split a line at an escape in its value if the other lines have tabs', async () => {
  await create('tabless');
  const { code, err } = await millrace(['produce', 'tabless', '--key-separator', '\\t'], { input: ['a\tb\n{"x":"1\\t2"}\n'] });
  expect([code, err]).toEqual([1, expect.stringMatching(/^No key separator found on line number 2/)]);
});

test('groups reset takes the times and ages of consume', async () => {
  await create('timed');
  const midnight = Date.UTC(2026, 0, 31);
  await using producer = new Producer(client);
  for (const hours of [-1, 0, 11, 12]) await producer.send({ topic: 'timed', value: 'v', timestamp: midnight + hours * 3_600_000 });
  await admin.alterConsumerGroupOffsets('rewound', [{ topic: 'timed', partition: 0, offset: 4 }]);
  for (const [flag, value, offset] of [
    ['--to-datetime', '2026-01-31', 1],
    ['--to-datetime', '2026-01-31 12:00+01:00', 2],
    ['--to-datetime', String(midnight), 1],
    ['--to-datetime', '1h', 3],
    ['--by-duration', '1h30m', 2],
    ['--by-duration', 'PT30M', 3],
    ['--by-duration', '1d12h', 0],
    ['--by-duration', '99999d', 0],
  ]) {
    const reset = await millrace(['groups', 'reset', 'rewound', flag, value, '--export'], { nowMs: () => midnight + 12.5 * 3_600_000 });
    expect(reset.out.trim(), `${flag} ${value}`).toBe(`timed,0,${offset}`);
  }
});

test.each([
  ['Security.Protocol=SSL', 'Security.Protocol is not a setting, and has no effect. Did you mean security.protocol?'],
  ['SASL_MECHANISM=PLAIN', 'SASL_MECHANISM is not a setting, and has no effect. Did you mean sasl.mechanism?'],
  ['ssl.trustore.location=a', 'ssl.trustore.location is not a setting, and has no effect. Did you mean ssl.truststore.location?'],
  ['Client.Id=a', 'Client.Id is not a setting, and has no effect. Did you mean client.id?'],
  ['sasl.mechanisms=PLAIN', 'sasl.mechanisms is a setting of librdkafka, and has no effect here. Use sasl.mechanism.'],
])('a client file with %s gets one warning', async (line, warning) => {
  const result = await millrace('topics list --command-config c', { files: { c: line } });
  expect([result.code, result.err]).toEqual([0, `Warning: c: ${warning}`]);
});

test('no setting of a client or a broker counts as misspelt', () => {
  const names = [adminTable, producerTable, consumerTable, brokerTable].flatMap((table) => [...table.keys()]);
  expect([...names, 'my.plugin.awsRoleArn'].flatMap((name) => misspeltSettingWarnings({ [name]: '' }, 'c'))).toEqual([]);
});

test('produce writes a tombstone to each partition in which another partitioner has put the key', async () => {
  await millrace('topics create placed -p 4');
  await millrace('produce placed --key ann', { input: ['own\n'] });
  const own = Number((await millrace('consume placed --exit-at-end -f %p')).out);
  const [first, second, third] = [0, 1, 2, 3].filter((partition) => partition !== own);
  await millrace(`produce placed --key ann --tombstone --partition ${own}`);
  for (const partition of [first, second]) await millrace(`produce placed --key ann --partition ${partition}`, { input: ['foreign\n'] });
  await millrace(`produce placed --key anna --partition ${third}`, { input: ['other\n'] });
  const marked = async (): Promise<string[]> =>
    (await millrace('consume placed --exit-at-end -f %h%p,')).out
      .split(',')
      .filter((one) => one.startsWith('n='))
      .toSorted();
  expect(await millrace('produce placed --key ann --tombstone --header n=1:')).toMatchObject({ code: 0, err: '' });
  expect(await marked()).toEqual([`n=1:${first}`, `n=1:${second}`]);
  // A sink can still have a key that the topic has lost.
  const again = await millrace('produce placed --key ann --tombstone --header n=2:');
  expect(again).toMatchObject({ code: 0, err: expect.stringContaining('placed has no value for this key') });
  expect((await marked()).slice(2)).toEqual([own, first, second].map((partition) => `n=2:${partition}`).toSorted());
  const unknown = await millrace('produce placed --key nobody --tombstone --header n=3:');
  expect(unknown).toMatchObject({ code: 1, err: expect.stringContaining('a tombstone needs --partition') });
  expect(await marked()).toHaveLength(5);
});

test("produce writes a tombstone for an unknown key if the topic has Kafka's partitioner", async () => {
  await millrace('topics create usual -p 4');
  await millrace('produce usual --key-separator :', { input: ['a:1\nb:2\nc:3\n'] });
  expect(await millrace('produce usual --key ann --tombstone')).toMatchObject({ code: 0, err: expect.stringContaining('has no value') });
  await millrace('produce usual --key ann', { input: ['one\n'] });
  const places = (await millrace('consume usual --exit-at-end -f %k%p,')).out.split(',').filter((one) => one.startsWith('ann'));
  expect(places).toEqual([places[0], places[0]]);
});

test('produce writes a tombstone without permission to read, and warns', async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  await using guarded = await startBroker({ logLevel: 'silent', properties });
  const run = (line: string) => millrace(`${line} --bootstrap-server ${guarded.bootstrapServers}`, { input: ['one\n'] });
  await run('topics create unread');
  await run('produce unread --key ann');
  await run('acls --add --allow-principal User:ANONYMOUS --topic unread --operation write');
  await expect.poll(async () => (await run('consume unread --exit-at-end')).code).toBe(1);
  expect(await run('produce unread --key ann --tombstone')).toMatchObject({ code: 0, err: expect.stringContaining('--partition') });
});

test('produce writes keys and tombstones to a partition, and consume prints them in a format', async () => {
  await millrace('topics create keyed -p 2');
  expect((await millrace('produce keyed --partition 1 --key-separator ::', { input: ['ann::a::1\n::b\n'] })).code).toBe(0);
  await millrace('produce keyed --partition 1 --key ann --tombstone --header a=1 --header b=', { input: ['not read\n'] });
  expect((await millrace(String.raw`consume keyed --exit-at-end -f %t\t%p,%o,%k,%s,%v,[%h]%%\\n\n`)).out).toBe(
    'keyed\t1,0,ann,a::1,a::1,[]%\\n\nkeyed\t1,1,,b,b,[]%\\n\nkeyed\t1,2,ann,,,[a=1,b=]%\\n\n',
  );
  expect((await millrace('consume keyed --exit-at-end -f %s; --formatter-property null.literal=NULL')).out).toBe('a::1;b;NULL;');
  const { timestamp } = JSON.parse((await millrace('consume keyed --exit-at-end -n 1 --json')).out);
  expect((await millrace('consume keyed --exit-at-end -n 1 -f %T')).out).toBe(String(timestamp));
  expect(await millrace('produce keyed --partition 2', { input: ['x\n'] })).toEqual({
    code: 1,
    out: '',
    err: '--partition 2: keyed has the partitions 0 to 1',
  });
});

test('consume creates a missing topic and waits if allow.auto.create.topics is set', async () => {
  const reading = millrace('consume invioces --partition 0 --from-beginning -n 1 --command-property allow.auto.create.topics=true');
  await expect.poll(() => topics('invioces')).toEqual(['invioces']);
  await millrace('produce invioces', { input: ['late\n'] });
  expect(await reading).toMatchObject({ code: 0, out: 'late\n' });
  expect((await millrace('consume invioces --exit-at-end')).err).toBe('Processed a total of 1 messages');
});

test('groups reset changes offsets only with --execute, and creates no group', async () => {
  await create('first', 'second');
  const both = ['first', 'second'].map((topic) => ({ topic, partition: 0, offset: 1 }));
  await admin.alterConsumerGroupOffsets('billing', both);
  const offsets = async () => (await admin.listConsumerGroupOffsets('billing')).map(({ offset }) => offset);
  for (const flags of ['--to-earliest', '--shift-by -1 --json', '--to-latest --export'])
    expect(await millrace(`groups reset billing ${flags}`)).toEqual(
      await millrace(`consumer-groups --reset-offsets --group billing --all-topics ${flags}`),
    );
  expect(await offsets()).toEqual([1, 1]);
  expect((await millrace('groups reset billing --topic second --to-earliest --execute')).code).toBe(0);
  expect(await offsets()).toEqual([1, 0]);
  expect((await millrace('groups reset billing --to-earliest --execute')).code).toBe(0);
  expect(await offsets()).toEqual([0, 0]);
  expect((await millrace('groups reset billing --topic third --to-earliest --execute')).code).toBe(1);
  expect((await millrace('groups reset billing --from-file plan --execute', { files: { plan: 'other,first,0,0' } })).code).toBe(1);
  expect((await millrace('groups reset biling --topic first --to-earliest --execute')).code).toBe(1);
  expect((await admin.listGroups()).map(({ groupId }) => groupId)).not.toContain('biling');
});

test('groups fails to delete a consumer group until its members have left', async () => {
  await create('read');
  await admin.alterConsumerGroupOffsets('readers', [{ topic: 'read', partition: 0, offset: 0 }]);
  expect(await millrace('groups describe readers')).toEqual(await millrace('consumer-groups --describe --group readers'));
  expect(await millrace('groups list --consumer')).toEqual(await millrace('groups --list --consumer'));
  const consumer = new Consumer({ ...client, groupId: 'readers', groupProtocol: 'consumer', fetchMaxWaitMs: 10 });
  consumer.subscribe('read');
  while (consumer.assignment().length === 0) consumer.processed(await consumer.poll({ timeoutMs: 20 }));
  expect(await millrace('groups delete readers')).toMatchObject({ code: 1, err: expect.stringContaining('could not be deleted') });
  expect(await millrace('groups reset readers --to-latest --execute')).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringContaining('inactive'),
  });
  expect((await millrace('consumer-groups --delete --group readers')).code).toBe(0);
  await consumer.close();
  expect((await millrace('groups delete readers --delete-all-internal-topics')).err).toContain('needs a streams group');
  expect(await millrace('groups delete readers')).toMatchObject({ code: 0, out: expect.stringContaining('consumer groups') });
});

test('a share group goes to share-groups', async () => {
  await create('jobs');
  await admin.alterShareGroupOffsets('workers', [{ topic: 'jobs', partition: 0, offset: 0 }]);
  expect(await millrace('groups describe workers --state')).toEqual(await millrace('share-groups --describe --group workers --state'));
  await millrace('produce jobs', { input: ['job\n'] });
  const starts = async () => (await admin.listShareGroupOffsets('workers')).map(({ startOffset }) => startOffset);
  expect(await millrace('groups reset workers --to-latest')).toMatchObject({ code: 0, err: expect.stringContaining('--execute') });
  expect(await millrace('groups reset workers --to-offset 1 --execute')).toMatchObject({
    code: 1,
    err: expect.stringContaining('share group'),
  });
  expect((await millrace('groups reset workers --from-file plan --execute', { files: { plan: 'other,jobs,0,1' } })).code).toBe(1);
  expect((await millrace('groups reset workers --from-file plan', { files: { plan: 'jobs,0,1' } })).out).toMatch(/jobs +0 +1\n/);
  expect(await starts()).toEqual([0]);
  expect(await millrace('groups reset workers --to-latest --execute')).toMatchObject({
    code: 0,
    err: 'Unfinished jobs that are skipped: 1.\nFinished jobs that run again: 0.',
  });
  expect(await starts()).toEqual([1]);
  expect(await millrace('groups delete workers')).toMatchObject({ code: 0, out: expect.stringContaining('share groups') });
});

test('a streams group goes to streams-groups', async () => {
  await create('input');
  using network = new NetworkClient(clientSettings({ bootstrapServers: broker.bootstrapServers }, 'test'));
  const member = { groupId: 'totals', memberId: 'm', endpointInformationEpoch: 0 };
  const topology = {
    epoch: 0,
    subtopologies: [
      {
        subtopologyId: '0',
        sourceTopics: ['input'],
        sourceTopicRegex: [],
        stateChangelogTopics: [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      },
    ],
  };
  const joining = {
    memberEpoch: 0,
    rebalanceTimeoutMs: 1_000,
    processId: 'p',
    topology,
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  };
  const beat = async (fields: object) => (await network.send(1, streamsGroupHeartbeatApi, { ...member, ...fields })).errorCode;
  await network.coordinators.find('group', 'totals');
  await network.metadata.refresh();
  expect(await beat(joining)).toBe(0);
  expect(await millrace('groups delete totals')).toMatchObject({
    code: 1,
    err: expect.stringContaining("Streams group 'totals' is not EMPTY"),
  });
  expect(await millrace('groups reset totals --to-earliest --execute')).toMatchObject({
    code: 1,
    err: expect.stringContaining('inactive'),
  });
  expect(await beat({ memberEpoch: -1 })).toBe(0);
  expect(await millrace('groups reset totals --to-earliest')).toMatchObject({ code: 1, err: expect.stringContaining('has no offsets') });
  await admin.alterConsumerGroupOffsets('totals', [{ topic: 'input', partition: 0, offset: 1 }]);
  await create('unread');
  expect((await millrace('groups reset totals --topic unread --to-earliest --execute')).code).toBe(1);
  expect((await millrace('groups reset totals --to-earliest --execute')).code).toBe(0);
  expect(await admin.listConsumerGroupOffsets('totals')).toMatchObject([{ topic: 'input', offset: 0 }]);
  expect(await millrace('groups describe totals --state')).toEqual(await millrace('streams-groups --describe --group totals --state'));
  expect(await millrace('groups delete totals --delete-all-internal-topics')).toMatchObject({
    code: 0,
    out: expect.stringContaining('streams groups'),
  });
});

test('the help begins with the short commands', async () => {
  expect((await millrace('--help')).out).toMatch(
    /^Usage: .*\n\n {2}topics create.*\n {2}produce TOPIC.*\n {2}consume TOPIC.*\n {2}groups /,
  );
  expect((await millrace('topics --help')).out).toMatch(/^Usage: .*\n\n {2}create \[options\] <topic\.\.\.>/);
  expect((await millrace('kafka-topics.sh --help')).out).not.toContain('<topic>');
});

test.each([
  ['tally', 'words-repartition'],
  ['joiner', 'owner-subscription-registration-topic'],
])('groups reset does not rewind the Streams application %s in its topic %s unasked', async (group, internal) => {
  const names = [`${group}-input`, `${group}-${internal}`];
  await create(...names);
  await admin.alterConsumerGroupOffsets(
    group,
    names.map((topic) => ({ topic, partition: 0, offset: 7 })),
  );
  const offsets = async () =>
    (await admin.listConsumerGroupOffsets(group))
      .toSorted((one, other) => one.topic.localeCompare(other.topic))
      .map(({ offset }) => offset);
  const refused = await millrace(`groups reset ${group} --to-earliest --execute`);
  expect([refused, await offsets()]).toEqual([{ code: 1, out: '', err: expect.stringContaining('streams-application-reset') }, [7, 7]]);
  expect([(await millrace(`groups reset ${group} --topic ${names[0]} --to-earliest --execute`)).code, await offsets()]).toEqual([
    0,
    [0, 7],
  ]);
});

test("consume skips aborted records and starts a new group at the beginning, unlike Kafka's tool", async () => {
  await create('payouts');
  const producer = new Producer({ ...client, transactionalId: 'payer' });
  const mistake = await producer.beginTransaction();
  await mistake.send({ topic: 'payouts', value: '9000' });
  await mistake.abort();
  await producer.transaction((transaction) => transaction.send({ topic: 'payouts', value: '90' }));
  await producer.close();
  await broker.readRecords({ topic: 'payouts', count: 1 });
  const printed = async (line: string) => (await millrace(line)).out;
  expect(await printed('consume payouts --exit-at-end')).toBe('90\n');
  expect(await printed('consume payouts --last 2 --exit-at-end')).toBe('90\n');
  expect(await printed('consume payouts --group payouts -n 1')).toBe('90\n');
  for (const flag of ['--isolation-level read_uncommitted', '--command-property isolation.level=read_uncommitted'])
    expect(await printed(`consume payouts --exit-at-end ${flag}`)).toBe('9000\n90\n');
  expect(await printed('console-consumer --topic payouts --exit-at-end')).toBe('9000\n90\n');
  expect(await printed('consume payouts --group late --exit-at-end --command-property auto.offset.reset=latest')).toBe('');
});
