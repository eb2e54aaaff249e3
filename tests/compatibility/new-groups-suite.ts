/** What our clients must be able to do in consumer groups of KIP-848 and in share groups, on any Kafka broker. */
import { Admin } from '@millrace/admin';
import {
  Consumer,
  ShareConsumer,
  type AcknowledgementResult,
  type ConsumerOptions,
  type ShareConsumerOptions,
  type ShareProcessing,
} from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { Peer } from './differential/peer.js';
import type { BrokerOfSuite } from './our-clients-suite.js';

/** Registers the tests inside a `describe`. Calls `start` once before them. */
export function testNewGroups(start: () => Promise<BrokerOfSuite>, isApache: boolean = false): void {
  let bootstrapServers = '';
  let broker: BrokerOfSuite | null = null;
  let admin: Admin;
  let producer: Producer;
  let peer: Peer;

  beforeAll(async () => {
    broker = await start();
    ({ bootstrapServers } = broker);
    peer = new Peer(bootstrapServers, '');
    admin = new Admin({ bootstrapServers });
    producer = new Producer({ bootstrapServers });
  });

  afterAll(async () => {
    await Promise.all([admin.close(), producer.close()]);
    await broker?.stop();
  });

  const opened: (Consumer | ShareConsumer)[] = [];

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((client) => client.close()));
  });

  function member(groupId: string, options: Partial<ConsumerOptions> = {}): Consumer {
    const made = new Consumer({ bootstrapServers, groupId, groupProtocol: 'consumer', autoOffsetReset: 'earliest', ...options });
    opened.push(made);
    return made;
  }

  /** A member of a share group that begins with the first record. */
  async function shareMember(groupId: string, options: Partial<ShareConsumerOptions> = {}): Promise<ShareConsumer> {
    const changes = [
      { name: 'share.auto.offset.reset', value: 'earliest' },
      { name: 'share.isolation.level', value: 'read_committed' },
      { name: 'share.record.lock.duration.ms', value: '15000' },
    ];
    expect((await admin.alterConfigs([{ type: 'group', name: groupId, changes }]))[0]?.error).toBeNull();
    // Otherwise the group could begin at the end, because its coordinator does not have the settings yet.
    await peer.untilPublished();
    const assumedConfigs = { 'errors.deadletterqueue.topic.name': '' };
    const made = new ShareConsumer({ bootstrapServers, groupId, assumedConfigs, ...options });
    opened.push(made);
    return made;
  }

  async function createTopic(topic: string, partitions: number): Promise<void> {
    expect((await admin.createTopics([{ topic, partitions, replicationFactor: 1 }]))[0]?.error).toBeNull();
  }

  async function fill(topic: string, partitions: number, prefix: string): Promise<void> {
    await producer.sendBatch(
      topic,
      Array.from({ length: 40 }, (_, index) => ({ partition: index % partitions, value: `${prefix}${index}` })),
    );
  }

  test.each(['uniform', 'range'])('a group of two with the assignor %s: one joins, one leaves, nothing is read twice', async (assignor) => {
    const topic = `new-${assignor}`;
    await createTopic(topic, 4);
    const calls: string[] = [];
    const one = member(topic, {
      groupRemoteAssignor: assignor,
      rebalanceListener: {
        onAssigned: (partitions) => void calls.push(`+${partitions.length}`),
        onRevoked: (partitions) => void calls.push(`-${partitions.length}`),
      },
    });
    const two = member(topic, { groupRemoteAssignor: assignor });
    for (const consumer of [one, two]) consumer.subscribe(topic);
    const seen: string[] = [];
    const takeTurn = async (consumer: Consumer): Promise<void> => {
      for (const record of await pollProcessed(consumer, { timeoutMs: 100 })) seen.push(record.valueText!);
    };
    while (one.assignment().length !== 4) await takeTurn(one);
    await fill(topic, 4, 'a');
    while (one.assignment().length !== 2 || two.assignment().length !== 2) await Promise.all([takeTurn(one), takeTurn(two)]);
    while (seen.length < 40) await Promise.all([takeTurn(one), takeTurn(two)]);
    // A coordinator that has not heard of the new topic yet assigns nothing at first.
    expect(calls.filter((call) => call !== '+0').slice(0, 2)).toEqual(['+4', '-2']);
    const [group] = await admin.describeConsumerGroups([topic]);
    expect(group).toMatchObject({ state: 'Stable', assignor });
    expect(group?.members.map(({ memberId }) => memberId).toSorted()).toEqual(
      [one, two].map((consumer) => consumer.groupMetadata().memberId).toSorted(),
    );
    await one.close();
    while (two.assignment().length !== 4) await takeTurn(two);
    await fill(topic, 4, 'b');
    while (seen.length < 80) await takeTurn(two);
    expect(new Set(seen).size).toBe(80);
    expect(seen).toHaveLength(80);
  });

  test('finds the topics of a pattern on the broker, and continues at the committed offsets', async () => {
    await createTopic('regex-one', 1);
    await createTopic('other-two', 1);
    const read = async (): Promise<string[]> => {
      const consumer = member('regex');
      consumer.subscribe({ pattern: 'regex-.*' });
      const values: string[] = [];
      while (values.length < 40) for (const record of await pollProcessed(consumer)) values.push(`${record.topic} ${record.valueText}`);
      await consumer.close();
      return values;
    };
    const expected = (prefix: string): string[] => Array.from({ length: 40 }, (_, index) => `regex-one ${prefix}${index}`);
    await fill('other-two', 1, 'x');
    await fill('regex-one', 1, 'a');
    expect(await read()).toEqual(expected('a'));
    await fill('regex-one', 1, 'b');
    expect(await read()).toEqual(expected('b'));
  });

  test('a static member that returns gets its partitions, and its place cannot be taken while it is there', async () => {
    await createTopic('new-static', 2);
    const join = async (): Promise<Consumer> => {
      const consumer = member('new-static', { groupInstanceId: 'i1' });
      consumer.subscribe('new-static');
      while (consumer.assignment().length !== 2) await pollProcessed(consumer, { timeoutMs: 100 });
      return consumer;
    };
    const first = await join();
    const { generation } = first.groupMetadata();
    await first.close();
    const second = await join();
    expect(second.groupMetadata().generation).toBe(generation);
    const third = member('new-static', { groupInstanceId: 'i1' });
    third.subscribe('new-static');
    await expect(third.poll({ timeoutMs: 300_000 })).rejects.toMatchObject({ name: 'UNRELEASED_INSTANCE_ID' });
  });

  test.each<[string, Partial<ConsumerOptions>, string | { pattern: string }, string]>([
    ['assignor', { groupRemoteAssignor: 'fair' }, 't', 'UNSUPPORTED_ASSIGNOR'],
    ['pattern', {}, { pattern: '(' }, 'INVALID_REGULAR_EXPRESSION'],
  ])('poll throws the reason why the broker refuses an %s', async (_what, options, topics, name) => {
    const consumer = member('refused', options);
    consumer.subscribe(topics);
    await expect(consumer.poll({ timeoutMs: 300_000 })).rejects.toMatchObject({ name });
  });

  test('a classic group and its offsets become a new group when a new member joins', async () => {
    await createTopic('upgrade', 2);
    await fill('upgrade', 2, 'a');
    const seen: string[] = [];
    const classic = member('upgrade', { groupProtocol: 'classic', heartbeatIntervalMs: 100 });
    const successor = member('upgrade');
    for (const consumer of [classic, successor]) consumer.subscribe('upgrade');
    const takeTurn = async (consumer: Consumer): Promise<void> => {
      for (const record of await pollProcessed(consumer, { timeoutMs: 100 })) seen.push(record.valueText!);
    };
    while (seen.length < 40) await takeTurn(classic);
    while (successor.assignment().length !== 1 || classic.assignment().length !== 1)
      await Promise.all([takeTurn(classic), takeTurn(successor)]);
    await classic.close();
    while (successor.assignment().length !== 2) await takeTurn(successor);
    await fill('upgrade', 2, 'b');
    while (seen.length < 80) await takeTurn(successor);
    expect(new Set(seen).size).toBe(80);
    expect(seen).toHaveLength(80);
  });

  test('more share consumers than partitions share the records, and each record is accepted once', async () => {
    await createTopic('queue', 1);
    const members = [await shareMember('queue', { maxPollRecords: 5 }), await shareMember('queue', { maxPollRecords: 5 })];
    for (const member of members) member.subscribe('queue');
    while (members.some((member) => member.assignment().length === 0))
      await Promise.all(members.map((member) => pollProcessed(member, { timeoutMs: 100 })));
    const seen: string[][] = [[], []];
    for (let round = 0; round < 5; round++) await fill('queue', 1, `${round}-`);
    while (seen.flat().length < 200) {
      const polled = await Promise.all(members.map((member) => pollProcessed(member, { timeoutMs: 200 })));
      for (const [index, records] of polled.entries()) for (const record of records) seen[index]!.push(record.valueText!);
    }
    expect(new Set(seen.flat()).size).toBe(200);
    expect(seen.flat()).toHaveLength(200);
    expect(seen.every((values) => values.length > 0)).toBe(true);
    for (const member of members) for (const { error } of await member.commit()) expect(error).toBeNull();
    await Promise.all(members.map((member) => member.close()));
    const successor = await shareMember('queue');
    successor.subscribe('queue');
    await fill('queue', 1, 'new');
    expect((await successor.poll({ timeoutMs: 300_000 })).records[0]?.valueText).toBe('new0');
  });

  test('releases, rejects and renews records', async () => {
    await createTopic('acks', 1);
    const results: AcknowledgementResult[] = [];
    const member = await shareMember('acks', {
      shareAcknowledgementMode: 'explicit',
      shareAcquireMode: 'record_limit',
      maxPollRecords: 4,
      acknowledgementCommitCallback: (outcome) => void results.push(...outcome),
    });
    member.subscribe('acks');
    await producer.sendBatch(
      'acks',
      ['accepted', 'released', 'rejected', 'renewed', 'last'].map((value) => ({ value })),
    );
    const poll = async (): Promise<{ text: string; count: number | null }[]> => {
      for (;;) {
        const { records } = await member.poll({ timeoutMs: 5_000 });
        for (const record of records) held.set(record.valueText!, record);
        if (records.length > 0) return records.map((record) => ({ text: record.valueText!, count: record.deliveryCount }));
      }
    };
    const held = new Map<string, { topic: string; partition: number; offset: number }>();
    expect(await poll()).toEqual(['accepted', 'released', 'rejected', 'renewed'].map((text) => ({ text, count: 1 })));
    await expect(member.poll()).rejects.toThrow('4 records of the last poll are not acknowledged');
    expect(member.acquisitionLockTimeoutMs).toBe(15_000);
    member.acknowledge(held.get('accepted')!);
    member.acknowledge(held.get('released')!, 'release');
    member.acknowledge(held.get('rejected')!, 'reject');
    member.acknowledge(held.get('renewed')!, 'renew');
    expect(await poll()).toEqual([{ text: 'renewed', count: 1 }]);
    member.acknowledge(held.get('renewed')!);
    expect(await member.commit()).toEqual([{ topic: 'acks', partition: 0, offsets: [{ firstOffset: 3, lastOffset: 3 }], error: null }]);
    const rest: { text: string; count: number | null }[] = [];
    while (rest.length < 2) {
      for (const each of await poll()) {
        member.acknowledge(held.get(each.text)!);
        rest.push(each);
      }
    }
    expect(rest).toEqual([
      { text: 'released', count: 2 },
      { text: 'last', count: 1 },
    ]);
    expect((await member.commit()).map(({ error }) => error)).toEqual([null]);
    expect(results.map(({ error }) => error)).toEqual(results.map(() => null));
  });

  test('run accepts what is processed, and rejects a record after its retries', async () => {
    await createTopic('share-run', 2);
    const configs = { 'errors.deadletterqueue.group.enable': 'true' };
    await admin.createTopics([{ topic: 'dlq.share-run', partitions: 1, replicationFactor: 1, configs }]);
    const changes = [
      { name: 'errors.deadletterqueue.topic.name', value: 'dlq.share-run' },
      { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
    ];
    await admin.alterConfigs([{ type: 'group', name: 'share-run', changes }]);
    const member = await shareMember('share-run', { logLevel: 'silent' });
    member.subscribe('share-run');
    await fill('share-run', 2, 'v');
    const calls = new Map<string, number>();
    const ended = member.run({
      recordsConcurrentlyProcessed: 4,
      retries: 4,
      retryBackoffMs: 10,
      eachMessage: async ({ message }) => {
        const text = message.valueText!;
        calls.set(text, (calls.get(text) ?? 0) + 1);
        await Promise.resolve();
        if (text === 'v7') throw new Error('always');
        if (text === 'v8' && calls.get(text) === 1) throw new Error('once');
        if (text === 'v9') throw Object.assign(new Error('for good'), { retriable: false });
      },
    });
    await expect.poll(() => [calls.size, calls.get('v7'), calls.get('v8'), calls.get('v9')]).toEqual([40, 5, 2, 1]);
    await member.stop();
    await ended;
    expect([...calls.values()].reduce((sum, count) => sum + count, 0)).toBe(45);
    const letters = async (): Promise<number> =>
      (await admin.listOffsets([{ topic: 'dlq.share-run', partition: 0, at: 'latest' }]))[0]!.offset;
    await expect.poll(letters).toBe(2);
  });

  test('a worker without settings gets the waiting jobs, or fails with the commands that it needs', async () => {
    await createTopic('share-plain', 1);
    await fill('share-plain', 1, 'v');
    const worker = new ShareConsumer({ bootstrapServers, groupId: 'share-plain' });
    opened.push(worker);
    worker.subscribe('share-plain');
    const firstJob = (options: object): Promise<string | undefined> => {
      let first: string | undefined;
      const eachMessage = ({ message }: ShareProcessing): void => {
        first ??= message.valueText!;
        void worker.stop();
      };
      return worker.run({ ...options, eachMessage }).then(() => first);
    };
    if (!isApache) return expect(await firstJob({})).toBe('v0');
    await expect(firstJob({})).rejects.toThrow('--group share-plain --add-config share.auto.offset.reset=earliest,share.isolation.level=');
    const changes = [
      { name: 'share.auto.offset.reset', value: 'earliest' },
      { name: 'share.isolation.level', value: 'read_committed' },
    ];
    await admin.alterConfigs([{ type: 'group', name: 'share-plain', changes }]);
    await peer.untilPublished();
    await expect(firstJob({})).rejects.toThrow('has not set errors.deadletterqueue.topic.name');
    expect(await firstJob({ deadLetter: { topic: 'share-plain.dead', producer } })).toBe('v0');
  });

  test('leaving a for await loop accepts the finished records, and the last one only after commit', async () => {
    await createTopic('share-loop', 1);
    const read = async (count: number, commits: boolean): Promise<string[]> => {
      const member = await shareMember('share-loop');
      member.subscribe('share-loop');
      const values: string[] = [];
      for await (const record of member) {
        values.push(record.valueText!);
        if (values.length === count) break;
      }
      if (commits) await member.commit();
      await member.close();
      return values;
    };
    await fill('share-loop', 1, 'v');
    expect(await read(3, false)).toEqual(['v0', 'v1', 'v2']);
    // An iterator cannot tell `break` from an error, so accepting v2 would also lose a record that failed.
    expect(await read(2, true)).toEqual(['v2', 'v3']);
    expect(await read(1, true)).toEqual(['v4']);
  });

  test('a share group with read_committed gets only the records of committed transactions', async () => {
    await createTopic('share-committed', 1);
    const member = await shareMember('share-committed');
    member.subscribe('share-committed');
    const writer = new Producer({ bootstrapServers, transactionalId: 'share-committed' });
    const seen: string[] = [];
    const readUntil = async (count: number): Promise<string[]> => {
      while (seen.length < count) for (const { valueText } of await pollProcessed(member)) seen.push(valueText!);
      return seen;
    };
    try {
      for (const value of ['committed', 'aborted', 'late']) {
        const transaction = await writer.beginTransaction();
        await transaction.send({ topic: 'share-committed', value });
        if (value === 'aborted') await transaction.abort();
        else {
          if (value === 'late') expect(await readUntil(1)).toEqual(['committed']);
          await transaction.commit();
        }
      }
      expect(await readUntil(2)).toEqual(['committed', 'late']);
    } finally {
      await writer.close();
    }
  });

  test.each([true, false])('writes rejected records to the dead-letter topic, copied: %s', async (isCopied) => {
    const [topic, deadLetterTopic] = [`rejects-${isCopied}`, `dlq.rejects-${isCopied}`];
    await createTopic(topic, 1);
    const configs = { 'errors.deadletterqueue.group.enable': 'true' };
    expect((await admin.createTopics([{ topic: deadLetterTopic, partitions: 1, replicationFactor: 1, configs }]))[0]?.error).toBeNull();
    const changes = [
      { name: 'errors.deadletterqueue.topic.name', value: deadLetterTopic },
      { name: 'errors.deadletterqueue.copy.record.enable', value: String(isCopied) },
    ];
    expect((await admin.alterConfigs([{ type: 'group', name: topic, changes }]))[0]?.error).toBeNull();
    const rejecting = await shareMember(topic, { shareAcknowledgementMode: 'explicit' });
    rejecting.subscribe(topic);
    await producer.sendBatch(topic, [{ key: 'k', value: 'v', headers: { own: 'h' } }]);
    let records = await rejecting.poll();
    while (records.isEmpty) records = await rejecting.poll();
    rejecting.acknowledge(records.records[0]!, 'reject');
    expect(await rejecting.commit()).toMatchObject([{ error: null }]);
    const reader = new Consumer({ bootstrapServers });
    opened.push(reader);
    reader.assign([{ topic: deadLetterTopic, partition: 0 }]);
    reader.seek({ topic: deadLetterTopic, partition: 0 }, 0);
    records = await reader.poll();
    while (records.isEmpty) records = await reader.poll();
    const [record] = records.records;
    expect([record!.keyText, record!.valueText]).toEqual(isCopied ? ['k', 'v'] : [null, null]);
    expect(record!.headers.map(({ key, value }) => `${key}=${new TextDecoder().decode(value!)}`)).toEqual([
      ...(isCopied && !isApache ? ['own=h'] : []),
      `__dlq.errors.topic=${topic}`,
      '__dlq.errors.partition=0',
      '__dlq.errors.offset=0',
      `__dlq.errors.group=${topic}`,
      '__dlq.errors.delivery.count=1',
      '__dlq.errors.message=Offset rejected by client.',
      ...(isCopied && !isApache ? ['__dlq.errors.copy=whole'] : []),
    ]);
  });

  test('administers share groups', async () => {
    await createTopic('share-admin', 2);
    await fill('share-admin', 2, 'v');
    const member = await shareMember('share-admin', { clientId: 'someone' });
    member.subscribe('share-admin');
    let polled = 0;
    while (polled < 40) polled += (await pollProcessed(member)).count;
    expect((await admin.listGroups({ types: ['share'], states: ['Stable'] })).map(({ groupId }) => groupId)).toContain('share-admin');
    expect((await admin.listConsumerGroups()).map(({ groupId }) => groupId)).not.toContain('share-admin');
    expect(await admin.describeShareGroups(['share-admin', 'nobody'])).toMatchObject([
      { state: 'Stable', members: [{ clientId: 'someone', assignment: [{ partition: 0 }, { partition: 1 }] }] },
      { error: { name: 'GROUP_ID_NOT_FOUND' } },
    ]);
    await member.commit();
    const partitions = [0, 1].map((partition) => ({ topic: 'share-admin', partition }));
    const lags = async () =>
      (await admin.listShareGroupOffsets('share-admin', partitions))
        .toSorted((left, right) => left.partition - right.partition)
        .map(({ lag }) => lag);
    await expect.poll(lags).toEqual([0, 0]);
    await expect(admin.alterShareGroupOffsets('share-admin', [{ ...partitions[0]!, offset: 5 }])).rejects.toMatchObject({
      name: 'NON_EMPTY_GROUP',
    });
    await member.close();
    expect(await admin.alterShareGroupOffsets('share-admin', [{ ...partitions[0]!, offset: 5 }])).toMatchObject([{ error: null }]);
    await expect.poll(lags).toEqual([15, 0]);
    expect(await admin.listShareGroupOffsets('share-admin', [partitions[0]!])).toMatchObject([{ startOffset: 5 }]);
    expect(await admin.deleteShareGroupOffsets('share-admin', ['share-admin'])).toMatchObject([{ topic: 'share-admin', error: null }]);
    expect(await admin.deleteShareGroups(['share-admin'])).toMatchObject([{ error: null }]);
    expect(await admin.describeShareGroups(['share-admin'])).toMatchObject([{ error: { name: 'GROUP_ID_NOT_FOUND' } }]);
  });
}
