/** Our command-line tools and Apache Kafka's on the same broker: the same output and exit codes. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Admin } from '@millrace/admin';
import { Consumer, ShareConsumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { partitionForGroup } from '@millrace/protocol/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { fresh, startBrokerUnderTest, type BrokerUnderTest } from './broker-under-test.js';
import { type Message, Peer } from './differential/peer.js';
import { jsonLines, type Run } from './foreign-process.js';
import { javaTools, quickJvm, titled } from './foreign-programs.js';
import { seen, withOurs, withTheirs, type CommandLine } from './side-by-side.js';

const { classPath, missing } = javaTools();
const java = ['-Xmx256m', ...quickJvm, '-cp', classPath];

describe.skipIf(missing !== null)(titled("our tools beside Kafka's", missing), () => {
  let broker: BrokerUnderTest;
  let directory: string;
  let admin: Admin;

  beforeAll(async () => {
    broker = await startBrokerUnderTest();
    admin = new Admin({ bootstrapServers: broker.bootstrap });
    directory = mkdtempSync(join(tmpdir(), 'millrace-tools-'));
  });

  afterAll(async () => {
    await admin?.close();
    await broker?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Returns the name of a new topic with this many records. */
  async function newTopic(partitions = 1, count = 0, configs: Record<string, string> = {}): Promise<string> {
    const topic = fresh('tools');
    await admin.createTopics([{ topic, partitions, configs }]);
    const producer = new Producer({ bootstrapServers: broker.bootstrap });
    const records = Array.from({ length: count }, (_, number) => ({ topic, key: `key-${number}`, value: String(number) }));
    await Promise.all(records.map((record) => producer.send(record)));
    await producer.close();
    return topic;
  }

  async function readAndCommit(topic: string, groupId: string, count: number): Promise<void> {
    const consumer = new Consumer({ bootstrapServers: broker.bootstrap, groupId, autoOffsetReset: 'earliest' });
    consumer.subscribe(topic);
    for (let polled = 0; polled < count;) polled += (await pollProcessed(consumer)).count;
    await consumer.close();
  }

  test('the console consumer prints the same records of internal topics', async () => {
    const topic = await newTopic(1, 3);
    const group = fresh('tools-formatters');
    await readAndCommit(topic, group, 3);
    const [offsets] = await admin.describeTopics(['__consumer_offsets']);
    const partition = partitionForGroup(group, offsets!.partitions.length);
    const [end] = await admin.listOffsets([{ topic: '__consumer_offsets', partition, at: 'latest' }]);
    const formatters = ['OffsetsMessageFormatter', 'GroupMetadataMessageFormatter', 'TransactionLogMessageFormatter'];
    const all = formatters.map((formatter): CommandLine => {
      // Assign partitions, so that the reader does not add records of its own group.
      const where = `--topic __consumer_offsets --partition ${partition} --offset earliest --max-messages ${end!.offset}`;
      const args = `--bootstrap-server ${broker.bootstrap} ${where} --formatter org.apache.kafka.tools.consumer.${formatter}`;
      return { tool: 'console-consumer', args: args.split(' ') };
    });
    const [theirs, ours] = [await withTheirs(java, all), await withOurs(all)];
    expect(ours.map(({ stdout }) => stdout)).toEqual(theirs.map(({ stdout }) => stdout));
    for (const { stdout } of ours.slice(0, 2)) expect(stdout).toContain(`"group":"${group}"`);
  });

  test('topics, configs, offsets and consumer groups', async () => {
    const topic = await newTopic(3, 9, { 'retention.ms': '123456789' });
    const group = fresh('tools-side-by-side');
    await readAndCommit(topic, group, 9);
    const plan = join(directory, 'plan.csv');
    writeFileSync(plan, `${topic},0,1\n`);
    const bad = join(directory, 'bad.properties');
    writeFileSync(bad, 'request.timeout.ms=abc\n');
    const lines = (tool: CommandLine['tool'], ...texts: string[]): CommandLine[] =>
      texts.map((text) => ({
        tool,
        args: [
          '--bootstrap-server',
          broker.bootstrap,
          ...text
            .split(' ')
            .filter(Boolean)
            .map((word) => word.replace('TOPIC', topic).replace('GROUP', group)),
        ],
      }));
    const reset = (mode: string): string => `--reset-offsets --group GROUP --topic TOPIC --dry-run ${mode}`;
    // A limit of time could be over before the first record comes.
    const [first] = await admin.listOffsets([{ topic, partition: 0, at: 'latest' }]);
    const formatted = (...properties: string[]): string =>
      [
        `--topic TOPIC --partition 0 --offset earliest --max-messages ${first!.offset}`,
        ...properties.map((property) => `--formatter-property ${property}`),
      ].join(' ');
    const all = [
      ...lines(
        'topics',
        '--describe --topic TOPIC',
        '--describe --topic TOPIC --at-min-isr-partitions --under-min-isr-partitions',
        '--describe --topic TOPIC --topics-with-overrides',
        '--describe --topic nope',
        '--describe --topic nope --if-exists',
        '--list --topic TOPIC,nope',
        '--list --topic [',
        '--list --topic TOPIC stray',
        '--create',
        '--create --topic TOPIC',
        '--create --topic TOPIC --if-not-exists',
        '--create --topic a/b',
        '--create --topic a --topic b',
        '--create --topic a --partitions 0',
        '--alter --topic TOPIC --partitions 1',
        '--alter --topic nope --partitions 3',
        '--delete --topic nope',
        '--delete --topic nope --if-exists',
        '--list --describe',
        '--list --partitions 1',
        `--list --command-config ${bad}`,
        '--nonsense',
      ),
      ...lines(
        'configs',
        ...[
          '--topic TOPIC',
          '--topic TOPIC --all',
          '--topic nope',
          '--topic nope --all',
          '--group nope --all',
          '--client-metrics nope --all',
          '--broker 9',
          '--entity-type topics --entity-default',
        ].map((what) => `--describe ${what}`),
        '--alter --topic TOPIC --delete-config nonsense',
        '--alter --topic TOPIC --add-config retention.ms',
        '--alter --topic TOPIC --delete-config segment.ms --delete-config flush.ms',
        '--alter --user nobody --add-config SCRAM-SHA-256=[iterations=-1,password=x]',
      ),
      ...lines(
        'get-offsets',
        ...[
          '',
          ' --time earliest',
          ' --time -3',
          ' --time 0',
          ' --time 99999999999999',
          ' --time soon',
          ' --partitions 0,2',
          ' --partitions x',
          ' --partitions 9',
        ].map((more) => `--topic TOPIC${more}`),
        ...['TOPIC', 'TOPIC:', 'TOPIC:1', 'TOPIC:1-', 'TOPIC:-2', 'TOPIC:0-2,TOPIC:2', 'TOPIC:x', 'nope'].map(
          (rule) => `--topic-partitions ${rule}`,
        ),
      ),
      ...lines(
        'console-consumer',
        formatted(),
        formatted('print.key=true', 'print.offset=true', 'print.partition=true', 'print.timestamp=true', 'print.headers=true'),
        formatted('print.key', 'null.literal=NIL'),
        formatted('key.separator=|', 'print.key=true', 'line.separator=;'),
        formatted('value.deserializer=org.apache.kafka.common.serialization.BytesDeserializer'),
        '--topic TOPIC --partition 0 --offset earliest --max-messages 1',
        '--topic TOPIC --partition 0 --offset latest --timeout-ms 500',
        '--topic TOPIC --offset 1',
        '--topic TOPIC --partition 0 --offset -5',
        '--topic TOPIC --partition 0 --group g',
        '--include x --topic TOPIC',
      ),
      ...lines(
        'consumer-groups',
        ...['', ' --offsets --verbose', ' --members', ' --members --verbose', ' --state', ' --state --verbose', ' --members --state'].map(
          (more) => `--describe --group GROUP${more}`,
        ),
        '--describe',
        '--list --describe',
        ...[
          '--to-earliest',
          '--to-latest',
          '--to-current',
          '--to-offset 1',
          '--to-offset -1',
          '--to-offset 99',
          '--shift-by -1',
          '--by-duration PT1H',
          '--by-duration -PT1H',
          '--to-datetime 2020-01-01T00:00:00.000',
          '--to-earliest --to-latest',
          '',
        ].map(reset),
        reset('--to-latest').replace('TOPIC', 'TOPIC:0,2'),
        reset('--to-latest').replace('TOPIC', 'nope'),
        reset('--to-latest --all-topics'),
        reset('--to-latest --export'),
        `--reset-offsets --group GROUP --from-file ${plan} --dry-run`,
        '--reset-offsets --group GROUP --to-latest',
        '--validate-regex [',
        '--delete --group GROUP --topic TOPIC',
      ),
    ];
    const [theirs, ours] = await Promise.all([withTheirs(java, all), withOurs(all)]);
    const report = (runs: Run[]): object[] =>
      all.map(({ tool, args }, index) => ({ line: [tool, ...args].join(' '), ...seen(runs[index]!) }));
    expect(report(ours)).toEqual(report(theirs));
    // One line explains the error.
    for (const [index, { code, stderr }] of ours.entries())
      if (code !== 0) expect(stderr.trim().split('\n'), all[index]!.args.join(' ')).toHaveLength(1);
  });

  test('the transactions tool prints and ends the same', async () => {
    const topic = await newTopic(2);
    const producers = ['a', 'b', 'c'].map(
      (name) => new Producer({ bootstrapServers: broker.bootstrap, transactionalId: `${topic}-${name}`, transactionTimeoutMs: 600_000 }),
    );
    const open = await Promise.all(producers.map((producer) => producer.beginTransaction()));
    for (const txn of open) await txn.send({ topic, partition: 0, value: 'x' });
    await open[2]!.commit();
    const lines = (...texts: string[]): CommandLine[] =>
      texts.map((text) => ({
        tool: 'transactions',
        args: ['--bootstrap-server', broker.bootstrap, ...text.replaceAll('TOPIC', topic).split(' ')],
      }));
    const compare = async (all: CommandLine[]): Promise<Run[]> => {
      const [theirs, ours] = await Promise.all([withTheirs(java, all), withOurs(all)]);
      // The duration is another one in each run.
      const report = (runs: Run[]): object[] =>
        runs.map(({ stdout, ...rest }, index) => ({
          line: all[index]!.args.slice(2).join(' '),
          ...seen({ ...rest, stdout: stdout.replace(/(\t600000 +\t\d+ +\t)\d+ *(?=\t)/, '$1') }),
        }));
      expect(report(ours)).toEqual(report(theirs));
      return ours;
    };
    await compare(
      lines(
        'list',
        'list --duration-filter 100000',
        'list --duration-filter -1',
        'list --duration-filter soon',
        'list --transactional-id-pattern TOPIC-[ab]',
        'list --transactional-id-pattern [',
        'describe --transactional-id TOPIC-a',
        'describe --transactional-id TOPIC-c',
        'describe --transactional-id nobody',
        'describe',
        'describe-producers --topic TOPIC --partition 0',
        'describe-producers --topic TOPIC --partition 0 --broker-id 1',
        'describe-producers --topic TOPIC --partition 1',
        'describe-producers --topic TOPIC --partition 9 --broker-id 1',
        'describe-producers --topic TOPIC',
        'find-hanging --topic TOPIC --max-transaction-timeout 0',
        'find-hanging --broker-id 1',
        'find-hanging --topic TOPIC --partition 0',
        'find-hanging --partition 0',
        'find-hanging',
        'abort --topic TOPIC --partition 0',
        'abort --topic TOPIC --partition 0 --start-offset 99',
        'abort --topic TOPIC --partition 0 --producer-id 5',
        'abort --topic TOPIC --partition 0 --producer-id 5 --producer-epoch 0',
        'forceTerminateTransaction',
        'nonsense',
      ),
    );
    // Each tool ends one of the two transactions.
    const end = async (offset: number, id: string): Promise<CommandLine[]> =>
      lines(`abort --topic TOPIC --partition 0 --start-offset ${offset}`, `forceTerminateTransaction --transactionalId TOPIC-${id}`);
    expect((await withTheirs(java, await end(0, 'a'))).map(({ code }) => code)).toEqual([0, 0]);
    expect((await withOurs(await end(1, 'b'))).map(({ code }) => code)).toEqual([0, 0]);
    const [described] = await compare(lines('describe-producers --topic TOPIC --partition 0', 'list'));
    expect(described?.stdout.match(/None/g)).toHaveLength(3);
    for (const txn of open.slice(0, 2)) await expect(txn.commit()).rejects.toMatchObject({ isFatal: true });
    await Promise.all(producers.map((producer) => producer.close()));
  });

  test('a group of the consumer protocol', async () => {
    const topic = await newTopic();
    const group = fresh('new-group');
    // The members of this test send no more heartbeats while the tools run.
    await admin.alterConfigs([{ type: 'group', name: group, changes: [{ name: 'consumer.session.timeout.ms', value: '600000' }] }]);
    const peer = new Peer(broker.bootstrap, directory);
    const id = await peer.topicId(topic);
    const isFound = ({ coordinators }: Message): boolean => (coordinators as { errorCode: number }[])[0]!.errorCode === 0;
    await peer.until('FindCoordinator', 6, { keyType: 0, coordinatorKeys: [group] }, isFound);
    const beat = { groupId: group, memberEpoch: 0, rebalanceTimeoutMs: 60_000, subscribedTopicNames: [topic], topicPartitions: [] };
    const { memberEpoch } = await peer.call('ConsumerGroupHeartbeat', 1, '', { ...beat, memberId: 'first', instanceId: 'one' });
    await peer.call('ConsumerGroupHeartbeat', 1, '', { ...beat, memberId: 'second' });
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
    const member = { memberId: 'first', groupInstanceId: 'one', generationIdOrMemberEpoch: memberEpoch };
    await peer.call('OffsetCommit', 10, '', { groupId: group, ...member, topics: [{ topicId: id, partitions }] });
    peer.close();
    const all = ['', ' --offsets --verbose', ' --members', ' --members --verbose', ' --state', ' --state --verbose']
      .map((more) => `--describe --group ${group}${more}`)
      .concat('--list --type consumer', '--list --type consumer --state', `--delete --group ${group}`)
      .map((line): CommandLine => ({ tool: 'consumer-groups', args: ['--bootstrap-server', broker.bootstrap, ...line.split(' ')] }));
    const [theirs, ours] = [await withTheirs(java, all), await withOurs(all)];
    expect(ours.map(seen)).toEqual(theirs.map(seen));
    expect(ours[3]!.stdout).toContain(`${topic}:`);
  });

  test('groups, delete-records, client-metrics, and the tools that measure and verify', async () => {
    const [topic, trimmed] = [await newTopic(1, 9), await newTopic(2, 20)];
    await readAndCommit(topic, fresh('tools-with-a-name-of-more-than-20-letters'), 9);
    const file = (name: string, content: unknown): string => {
      writeFileSync(join(directory, name), typeof content === 'string' ? content : JSON.stringify(content));
      return join(directory, name);
    };
    const cut = (partition: number, offset: unknown): object => ({ topic: trimmed, partition, offset });
    const offsets = (name: string, ...partitions: object[]): string => `--offset-json-file ${file(name, { version: 1, partitions })}`;
    const sending = '--topic OWN-sent --num-records 20 --throughput -1 --reporting-interval 600000';
    const timing = '--topic OWN-timed --num-records 3 --record-size 10';
    const texts: Partial<Record<CommandLine['tool'], string[]>> = {
      // First, because the consumers below add groups.
      groups: [
        '--list',
        '--list --consumer',
        '--list --share',
        '--list --group-type CLASSIC --protocol consumer',
        '--list --group-type x',
        '--list --share --protocol x',
      ],
      'delete-records': [
        offsets('good.json', cut(0, 2), cut(1, -1)),
        offsets('late.json', cut(0, 99)),
        offsets('twice.json', cut(0, 1), cut(0, 2)),
        offsets('text.json', cut(0, 'one')),
      ],
      'client-metrics': [
        '--alter --name OWN --metrics a.,b. --metrics c. --interval 1000 --match client_id=x',
        '--describe --name OWN',
        '--alter --name OWN --interval=',
        '--describe --name OWN',
        '--alter --name OWN --interval soon',
        '--delete --name OWN',
        '--describe --name OWN',
      ],
      'producer-perf-test': [
        `${sending} --record-size 10 --warmup-records 5 --command-property linger.ms=1 acks=1`,
        `${sending} --payload-file ${file('payloads.txt', 'a\nb\nc\n')} --transaction-duration-ms 600000`,
        `${sending} --record-size 10 --payload-monotonic`,
        `${sending} --record-size 10 --warmup-records 20`,
      ],
      'consumer-perf-test': [`--topic ${topic} --num-records 9 --timeout 600000`, `--topic ${topic} --include x --num-records 9`],
      'e2e-latency': [
        `${timing} --producer-acks all --record-key-size 2 --num-headers 2 --record-header-size -1`,
        `${timing} --producer-acks 0`,
      ],
      'verifiable-consumer': [`--topic ${topic} --group-id OWN --max-messages 9 --verbose`],
    };
    const linesOf = (own: string): CommandLine[] =>
      Object.entries(texts).flatMap(([tool, lines]) =>
        lines.map((line) => ({
          tool: tool as CommandLine['tool'],
          args: ['--bootstrap-server', broker.bootstrap, ...line.replaceAll('OWN', own).split(' ')],
        })),
      );
    const [theirName, ourName] = [fresh('theirs'), fresh('ours')];
    await admin.createTopics([theirName, ourName].map((name) => ({ topic: `${name}-sent` })));
    const listings = texts.groups!.length;
    const ours = await withOurs(linesOf(ourName).slice(0, listings));
    const theirs = await withTheirs(java, linesOf(theirName));
    ours.push(...(await withOurs(linesOf(ourName).slice(listings))));
    const report = (runs: Run[], own: string): object[] =>
      linesOf('OWN').map(({ tool, args }, index) => {
        const { stdout, ...rest } = runs[index]!;
        const result = seen({ ...rest, stdout: withoutMeasurements(stdout.replaceAll(own, 'OWN')) });
        const events = tool === 'verifiable-consumer' ? jsonLines<object>(stdout).map((event) => ({ ...event, timestamp: 0 })) : null;
        return { line: [tool, ...args.slice(2)].join(' '), ...result, ...(events && { rows: events }) };
      });
    expect(report(ours, ourName)).toEqual(report(theirs, theirName));
    expect(ours.map(({ code }) => code).join('')).toBe('000011' + '0011' + '0000100' + '0011' + '01' + '01' + '0');
  });

  test('dump-log prints the same for directories of Apache Kafka, also for damaged files', async () => {
    unpack('data-dir-clean', join(directory, 'clean'));
    unpack('data-dir-crashed', join(directory, 'crashed'));
    const all = readdirSync(directory, { recursive: true, encoding: 'utf8' }).toSorted();
    const files = (pattern: RegExp): string =>
      `--files ${all.flatMap((name) => (pattern.test(name) ? [join(directory, name)] : [])).join(',')}`;
    for (const [suffix, at] of [
      ['index', 3],
      ['timeindex', 7],
      ['log', 200],
    ] as const) {
      const path = join(directory, `clean/plain-1/00000000000000000000.${suffix}`);
      writeFileSync(
        path,
        readFileSync(path).map((byte, index) => (index === at ? byte ^ 1 : byte)),
      );
    }
    const lines = [
      files(/^clean\/[a-z].*\/\d+\.(log|index|timeindex|txnindex|snapshot)$|meta\.properties/),
      `${files(/^clean\/(?!plain)[a-z].*\.log$/)} --print-data-log`,
      `${files(/^clean\/txn.*\.log$/)} --deep-iteration --max-bytes 500`,
      `${files(/^clean\/(txn|compacted).*\.log$/)} --value-decoder-class org.apache.kafka.tools.api.StringDecoder --skip-record-metadata`,
      `${files(/^clean\/plain.*index$/)} --verify-index-only`,
      `${files(/^clean\/plain.*index$/)} --index-sanity-check`,
      files(/^crashed\/torn.*\.(log|index)$/),
      `${files(/__consumer_offsets.*\.log$/)} --offsets-decoder`,
      `${files(/__transaction_state.*\.log$/)} --transaction-log-decoder`,
      `${files(/__share_group_state.*\.log$/)} --share-group-state-decoder`,
      `${files(/__cluster_metadata.*\.(log|checkpoint)$/)} --cluster-metadata-decoder`,
      `--files ${join(directory, '00000000000000000000.log')}`,
    ].map((line): CommandLine => ({ tool: 'dump-log', args: line.split(' ') }));
    const [theirs, ours] = await Promise.all([withTheirs(java, lines), withOurs(lines)]);
    // Apache's tool also reports a gap before the first record of a segment.
    const problems = (stderr: string): string[] => stderr.split('\n').filter((line) => /^ +(Index|\d+ is followed)|^Ignoring/.test(line));
    for (const [index, { args }] of lines.entries()) {
      const report = ({ code, stdout, stderr }: Run): object => ({
        code,
        lines: stdout.split('\n'),
        problems: problems(stderr).toSorted(),
      });
      expect(report(ours[index]!), `${index}: ${args.slice(2).join(' ')}`).toEqual(report(theirs[index]!));
    }
    expect(ours.map(({ code }) => code).join('')).toBe('000000000001');
    expect(ours[0]!.stdout).toContain('isvalid: false');
    expect(ours[4]!.stderr).toMatch(/Index offset.*Index timestamp/s);
  });

  test('share groups', async () => {
    const topic = await newTopic(1, 9);
    const group = fresh('share-group');
    const lines = (tool: CommandLine['tool'], ...texts: string[]): CommandLine[] =>
      texts.map((text) => ({
        tool,
        args: ['--bootstrap-server', broker.bootstrap, ...text.replaceAll('TOPIC', topic).replaceAll('GROUP', group).split(' ')],
      }));
    const compare = async (all: CommandLine[]): Promise<void> => {
      const [theirs, ours] = [await withTheirs(java, all), await withOurs(all)];
      const report = (runs: Run[]): object[] => all.map(({ args }, index) => ({ line: args.slice(2).join(' '), ...seen(runs[index]!) }));
      expect(report(ours)).toEqual(report(theirs));
    };
    const fromEarliest = (groupId: string) =>
      admin.alterConfigs([{ type: 'group', name: groupId, changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
    await fromEarliest(group);
    const assumedConfigs = { 'share.isolation.level': 'read_uncommitted', 'errors.deadletterqueue.topic.name': '' };
    const member = new ShareConsumer({ bootstrapServers: broker.bootstrap, groupId: group, clientId: 'someone', assumedConfigs });
    try {
      member.subscribe(topic);
      let polled = 0;
      while (polled < 9) polled += (await pollProcessed(member)).count;
      await member.commit();
      const describing = ['', ' --verbose', ' --offsets', ' --members', ' --members --verbose', ' --state', ' --state --verbose'];
      const changing = [
        '--reset-offsets --group GROUP --topic TOPIC --to-earliest --dry-run',
        '--reset-offsets --group GROUP --all-topics --to-latest --dry-run',
        '--reset-offsets --group GROUP --topic TOPIC:0 --to-datetime 2020-01-01T00:00:00.000 --dry-run',
        '--reset-offsets --group GROUP --topic nope --to-latest --dry-run',
        '--delete-offsets --group GROUP --topic nope',
      ];
      await compare(
        lines(
          'share-groups',
          '--list',
          '--list --state',
          '--list --state stable',
          '--list --state nonsense',
          ...describing.map((more) => `--describe --group GROUP${more}`),
          '--describe --group nope',
          '--describe --group GROUP --members --state',
          '--describe',
          '--list --describe',
          '--delete --group GROUP',
          '--delete --group nope',
          '--delete-offsets --group GROUP --topic TOPIC',
          '--reset-offsets --group GROUP --topic TOPIC --to-latest',
          '--reset-offsets --group GROUP --topic TOPIC --to-latest --to-earliest --dry-run',
          ...changing,
        ),
      );
      await member.close();
      await compare(lines('share-groups', '--list --state', '--describe --group GROUP', '--describe --group GROUP --state', ...changing));
    } finally {
      await member.close();
    }
    const properties = ['print.offset', 'print.partition', 'print.delivery', 'print.key'].map(
      (name) => `--formatter-property ${name}=true`,
    );
    const reading = (name: string): CommandLine[] =>
      lines(
        'console-share-consumer',
        ...['--release', '--release', '--reject'].map(
          (fate) => `--topic TOPIC --group ${name} --max-messages 9 ${properties.join(' ')} ${fate}`,
        ),
        `--topic TOPIC --group ${name} --release --reject`,
        `--group ${name}`,
      );
    await Promise.all([fromEarliest(`${group}-theirs`), fromEarliest(`${group}-ours`)]);
    const theirs = await withTheirs(java, reading(`${group}-theirs`));
    expect(seen(theirs[1]!).rows).toContain('Partition:0\tOffset:8\tDelivery:2\tkey-8\t8');
    expect((await withOurs(reading(`${group}-ours`))).map(seen)).toEqual(theirs.map(seen));
  });
});

/** Keeps the form of measured numbers: how many digits follow the point. Errors of partitions are in our own words. */
function withoutMeasurements(stdout: string): string {
  return stdout
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3}/g, 'TIME')
    .replaceAll(/, -?\d+, -?\d+, [^,\n]+, [^,\n]+$/gm, ', FETCH')
    .replaceAll(/^0\t[\d.]+$/gm, 'FIRST')
    .replaceAll(/\d+\.(\d+)(?!th)/g, (_, digits: string) => `N.${digits.length}`)
    .replaceAll(/\d+ ms (?=\d)|(?<=th = )\d+/g, 'N')
    .replaceAll(/\terror: .*/g, '\terror');
}

/** Writes a data directory of Apache Kafka 4.4.0. */
function unpack(vector: string, root: string): void {
  const packed = readFileSync(new URL(`../../packages/storage/test/vectors/${vector}.json.gz`, import.meta.url));
  for (const [path, base64] of Object.entries(JSON.parse(gunzipSync(packed).toString()) as Record<string, string>)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), base64, 'base64');
  }
}
