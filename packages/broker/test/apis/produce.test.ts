import { randomBytes } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { requestFrame } from '@millrace/network-client';
import { batchCodec, batchMaxTimestamp, ErrorCode, updateCrc } from '@millrace/protocol/internal';
import { describeProducers, findCoordinator, incrementalAlterConfigs, metadata, produce } from '../apis.js';
import { batch, joined, withBroker, valuesIn, type Story } from '../story.js';

const { INVALID_RECORD, CORRUPT_MESSAGE, INVALID_TIMESTAMP, OUT_OF_ORDER_SEQUENCE_NUMBER } = ErrorCode;

const ok = (baseOffset: number) => ({
  errorCode: 0,
  baseOffset,
  logAppendTimeMs: -1,
  logStartOffset: 0,
  recordErrors: [],
  errorMessage: null,
});
const refused = (errorCode: number, logStartOffset = -1) => ({ errorCode, baseOffset: -1, logAppendTimeMs: -1, logStartOffset });

async function endOf(story: Story, topic: string): Promise<number> {
  await story.wait(5);
  return story.partition(topic, 0)!.log.logEndOffset;
}

describe('Produce', () => {
  test('appends and returns the base offset, for acks 1 and all', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await story.produceTo('t', 0, batch(['a', 'b']))).toMatchObject(ok(0));
      expect(await story.produceTo('t', 0, batch(['c']), { acks: 1 })).toMatchObject(ok(2));
      // The response to acks=1 comes before the sync, and readers wait for that.
      await story.wait(100);
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a', '1:b', '2:c']);
    }));

  test('appends to many partitions in several turns, and the next request of the connection after all of them', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', {}, 2);
      const connection = await story.connect();
      const send = (indexes: number[]) => {
        const partitionData = indexes.map((index) => ({ index, records: batch(['a']) }));
        return connection.sendVersion(produce, { acks: -1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] }, 12);
      };
      const unknown = Array.from({ length: 1000 }, (_, index) => 2 + index);
      const responses = Promise.all([send([0, ...unknown, 1]), send([1])]);
      const [first, last] = [story.partition('t', 0)!.log, story.partition('t', 1)!.log];
      const { onWritten } = first;
      const endsAtFirstWrite: number[] = [];
      first.onWritten = (log) => {
        endsAtFirstWrite.push(last.logEndOffset);
        onWritten?.(log);
      };
      const [wide, next] = (await responses).map(({ responses: [topic] }) => topic!.partitionResponses);
      expect(wide).toMatchObject([ok(0), ...unknown.map((index) => ({ index, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION })), ok(0)]);
      expect([next, endsAtFirstWrite[0]]).toMatchObject([[ok(1)], 0]);
    }));

  test('sends no response for acks=0, and closes the connection if the append fails', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const connection = await story.connect();
      const message = (records: Uint8Array) => ({
        transactionalId: null,
        acks: 0,
        timeoutMs: 1000,
        topicData: [{ name: 't', partitionData: [{ index: 0, records }] }],
      });
      const responded: string[] = [];
      const first = connection.sendVersion(produce, message(batch(['a'])), 12).then(
        () => responded.push('produce'),
        () => {},
      );
      // The client takes the response of the next request for the missing one of the first, and closes the connection.
      void connection.sendVersion(metadata, { topics: [] }, 12).catch(() => {});
      await first;
      expect(await endOf(story, 't')).toBe(1);
      const transactional = batch(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true });
      for (const failing of [message(batch(['a']).subarray(0, 20)), message(transactional)]) {
        const other = await story.connect();
        let closed = false;
        other.onClose(() => (closed = true));
        other.sendVersion(produce, failing, 12).then(
          () => responded.push('failed produce'),
          () => {},
        );
        await story.wait(50);
        expect(closed).toBe(true);
      }
      expect(responded).toEqual([]);
    }));

  test('refuses other values of acks, and appends nothing', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await story.produceTo('t', 0, batch(['a']), { acks: 2 })).toMatchObject(refused(ErrorCode.INVALID_REQUIRED_ACKS));
      expect(await endOf(story, 't')).toBe(0);
    }));

  test.each([0, 1, 2])('closes the connection for version %d, although ApiVersions lists it', (version) =>
    withBroker({}, async (story) => {
      // A request of version 3 with another version in its header. Its content does not matter.
      const message = { transactionalId: null, acks: 1, timeoutMs: 1, topicData: [] };
      const frame = joined(...requestFrame(produce.request, message, 3, 1, 'old'));
      frame[7] = version;
      const socket = await story.simulation.node('client').platform.network.connect({ host: 'broker', port: 9092 });
      let closed = false;
      socket.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => (closed = true) });
      socket.write(frame);
      await story.wait(50);
      expect(closed).toBe(true);
    }),
  );

  test('applies the timeout to acks=all only', () =>
    withBroker({ 'log.flush.interval.messages': '1' }, async (story) => {
      await story.createTopic('t');
      story.host.disk.faults.syncMs = [1500, 1500];
      expect(await story.produceTo('t', 0, batch(['a']), { acks: 1 })).toMatchObject(ok(0));
      expect(await story.produceTo('t', 0, batch(['b']))).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
    }));

  test('times out only the partitions that are not committed', () =>
    withBroker({ 'millrace.sync.unreplicated.enable': 'false' }, async (story) => {
      await story.createTopic('quick');
      await story.createTopic('slow', { 'flush.messages': '1' });
      story.host.disk.faults.syncMs = [1500, 1500];
      const topicData = ['slow', 'quick'].map((name) => ({ name, partitionData: [{ index: 0, records: batch(['a']) }] }));
      const { responses } = await story.request(produce, { transactionalId: null, acks: -1, timeoutMs: 1000, topicData }, 12);
      expect(responses.flatMap(({ partitionResponses }) => partitionResponses)).toMatchObject([
        refused(ErrorCode.REQUEST_TIMED_OUT, 0),
        ok(0),
      ]);
    }));

  test('requires exactly one complete batch of format v2', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const put = (records: Uint8Array | null) => story.produceTo('t', 0, records);
      expect(await put(null)).toMatchObject(refused(INVALID_RECORD));
      expect(await put(new Uint8Array(0))).toMatchObject(refused(INVALID_RECORD));
      for (const bytes of [12, 20, 65]) expect(await put(batch(['abc']).subarray(0, bytes))).toMatchObject(refused(INVALID_RECORD));
      expect(await put(joined(batch(['a']), batch(['b'])))).toMatchObject(refused(INVALID_RECORD));
      for (const [magic, code] of [
        [0, INVALID_RECORD],
        [1, INVALID_RECORD],
        [3, CORRUPT_MESSAGE],
      ] as const) {
        const bytes = batch(['abc']);
        bytes[16] = magic;
        expect(await put(bytes)).toMatchObject(refused(code));
      }
      const damaged = batch(['abc']);
      damaged[damaged.length - 2]! ^= 1;
      expect(await put(damaged)).toMatchObject(refused(CORRUPT_MESSAGE));
      expect(await put(batch(['a'], { baseOffset: 5 }))).toMatchObject(refused(INVALID_RECORD, 0));
      expect(await endOf(story, 't')).toBe(0);
      // An incomplete second batch is ignored.
      expect(await put(joined(batch(['a']), batch(['b']).subarray(0, 30)))).toMatchObject(ok(0));
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a']);
    }));

  test('accepts zstd from version 7 on', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await story.produceTo('t', 0, batch(['a'], { codec: 4 }), { version: 6 })).toMatchObject(
        refused(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE),
      );
      expect(await story.produceTo('t', 0, batch(['a'], { codec: 4 }), { version: 7 })).toMatchObject({ errorCode: 0, baseOffset: 0 });
    }));

  test('refuses batches above max.message.bytes, also right after that was changed', () =>
    withBroker({ 'message.max.bytes': '500' }, async (story) => {
      await story.createTopic('t');
      await story.createTopic('large', { 'max.message.bytes': '3000000', 'segment.bytes': '1048576' });
      const letter = 'a'.repeat(600);
      expect(await story.produceTo('t', 0, batch([letter]))).toMatchObject(refused(ErrorCode.MESSAGE_TOO_LARGE));
      expect(await story.produceTo('large', 0, batch([letter]))).toMatchObject(ok(0));
      expect(await story.produceTo('large', 0, batch(['a'.repeat(2_000_000)]))).toMatchObject(refused(ErrorCode.RECORD_LIST_TOO_LARGE));
      const configs = [{ name: 'max.message.bytes', configOperation: 0, value: '1000' }];
      await story.request(incrementalAlterConfigs, { resources: [{ resourceType: 2, resourceName: 't', configs }], validateOnly: false });
      expect(await story.produceTo('t', 0, batch([letter]))).toMatchObject(ok(0));
    }));

  test('refuses batches that decompress to more than max.decompressed.message.bytes', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'max.decompressed.message.bytes': '1000' });
      const packed = (length: number) => batch(['a'.repeat(length)], { codec: 1 });
      expect(await story.produceTo('t', 0, packed(2000))).toMatchObject(refused(INVALID_RECORD, 0));
      expect(await story.produceTo('t', 0, packed(900))).toMatchObject(ok(0));
    }));

  test('requires keys in a compacted topic, and lists every record without one', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'cleanup.policy': 'compact' });
      const records = Array.from({ length: 30 }, (_, index) => (index % 10 === 0 ? 'no key' : { key: 'k', value: 'v' }));
      for (const codec of [0, 1]) {
        const response = await story.produceTo('t', 0, batch(records, { codec }));
        expect(response).toMatchObject(refused(INVALID_RECORD, 0));
        expect(response.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([0, 10, 20]);
      }
      // Before version 8 the response has no field for them.
      expect((await story.produceTo('t', 0, batch(['no key']), { version: 7 })).recordErrors).toEqual([]);
      expect(await story.produceTo('t', 0, batch([{ key: 'k', value: null }]))).toMatchObject(ok(0));
    }));

  test('sets the append time if the topic requires it', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'message.timestamp.type': 'LogAppendTime' });
      const before = story.nowMs;
      const response = await story.produceTo('t', 0, batch(['a']));
      expect(response.logAppendTimeMs).toBeGreaterThanOrEqual(before);
      expect(response.logAppendTimeMs).toBeLessThanOrEqual(story.nowMs);
      const byClient = await story.produceTo('t', 0, batch(['a'], { timestampType: 'LogAppendTime' }));
      expect(byClient).toMatchObject({ ...refused(INVALID_TIMESTAMP, 0), recordErrors: [{ batchIndex: 0 }] });
    }));

  test('refuses timestamps outside the allowed range', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'message.timestamp.before.max.ms': '1000', 'message.timestamp.after.max.ms': '2000' });
      const put = (...offsets: number[]) =>
        story.produceTo('t', 0, batch(offsets.map((offset) => ({ value: 'a', timestamp: story.nowMs + offset }))));
      expect(await put(0, -5000, 0, 5000)).toMatchObject({
        ...refused(INVALID_TIMESTAMP, 0),
        recordErrors: [{ batchIndex: 1 }, { batchIndex: 3 }],
      });
      expect(await put(5000)).toMatchObject({ ...refused(INVALID_TIMESTAMP, 0), recordErrors: [{ batchIndex: 0 }] });
      expect(await put(-500, 1500)).toMatchObject(ok(0));
      expect(await story.produceTo('t', 0, batch([{ value: 'a', timestamp: -1 }]))).toMatchObject(ok(2));
    }));

  test.each([
    ['zstd', 4],
    ['gzip', 1],
    ['snappy', 2],
    ['lz4', 3],
    ['uncompressed', 0],
  ] as const)('keeps batches in the codec of the topic: %s', (name, codec) =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'compression.type': name });
      for (const from of [0, 1, 4])
        expect(await story.produceTo('t', 0, batch(['a'.repeat(100)], { codec: from }))).toMatchObject({ errorCode: 0 });
      const { records } = await story.fetchFrom('t', 0, 0);
      expect(valuesIn(records)).toEqual([0, 1, 2].map((offset) => `${offset}:${'a'.repeat(100)}`));
      expect(records![22]! & 7).toBe(codec);
    }),
  );

  test('responds per partition, by topic name, and from version 13 on by topic ID', () =>
    withBroker({}, async (story) => {
      const topicId = await story.createTopic('t', {}, 2);
      const partitionData = [0, 1, 7].map((index) => ({ index, records: index === 1 ? batch(['a']).subarray(0, 20) : batch(['a']) }));
      const topicData = [
        { name: 't', partitionData },
        { name: 'none', partitionData: [{ index: 0, records: batch(['a']) }] },
      ];
      const byName = await story.request(produce, { transactionalId: null, acks: -1, timeoutMs: 1000, topicData }, 12);
      const codes = byName.responses.map(({ name, partitionResponses }) => [
        name,
        partitionResponses.map(({ index, errorCode }) => [index, errorCode]),
      ]);
      const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      expect(codes).toEqual([
        [
          't',
          [
            [0, 0],
            [1, INVALID_RECORD],
            [7, unknown],
          ],
        ],
        ['none', [[0, unknown]]],
      ]);
      const ids = [topicId, 'AAAAAAAAAAAAAAAAAAAABQ'].map((id) => ({ topicId: id, partitionData: [{ index: 0, records: batch(['a']) }] }));
      const byId = await story.request(produce, { transactionalId: null, acks: -1, timeoutMs: 1000, topicData: ids }, 13);
      expect(byId.responses.map(({ topicId: id, partitionResponses }) => [id, partitionResponses[0]!.errorCode])).toEqual([
        [topicId, 0],
        ['AAAAAAAAAAAAAAAAAAAABQ', ErrorCode.UNKNOWN_TOPIC_ID],
      ]);
    }));

  test('does not create topics', () =>
    withBroker({}, async (story) => {
      expect(await story.produceTo('new', 0, batch(['a']))).toMatchObject(refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
      expect((await story.request(metadata, { topics: [{ name: 'new' }], allowAutoTopicCreation: true })).topics[0]).toMatchObject({
        errorCode: 0,
        name: 'new',
      });
      expect(await story.produceTo('new', 0, batch(['a']))).toMatchObject(ok(0));
    }));

  test('allows only admin clients to write to internal topics', () =>
    withBroker({}, async (story) => {
      await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
      const keyed = () => batch([{ key: 'k', value: null }]);
      expect(await story.produceTo('__consumer_offsets', 0, keyed())).toMatchObject(refused(ErrorCode.INVALID_TOPIC_EXCEPTION));
    }));

  test('refuses the data of a transaction without a transactional ID, or with an unknown one', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const records = () => batch(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true });
      const fatal = refused(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      expect(await story.produceTo('t', 0, records())).toMatchObject(fatal);
      const topicData = [{ name: 't', partitionData: [{ index: 0, records: records() }] }];
      const { responses } = await story.request(produce, { transactionalId: 'x', acks: -1, timeoutMs: 1000, topicData }, 12);
      expect(responses[0]!.partitionResponses[0]).toMatchObject(refused(ErrorCode.NOT_ENOUGH_REPLICAS));
      expect(await endOf(story, 't')).toBe(0);
    }));

  test('responds after the flush with flush.messages=1', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'flush.messages': '1' });
      expect(await story.produceTo('t', 0, batch(['a']))).toMatchObject(ok(0));
      const { log } = story.partition('t', 0)!;
      expect([log.flushedOffset, log.highWatermark]).toEqual([1, 1]);
    }));
});

/** Counts the tasks for other threads, which wait until `release` is called. */
function holdTasks(story: Story) {
  const { compute } = story.host.platform;
  const run = compute.run.bind(compute);
  const tasks = { count: 0, release: (): void => {} };
  const released = new Promise<void>((resolve) => (tasks.release = resolve));
  compute.run = async (task, input) => {
    tasks.count++;
    await released;
    return run(task, input);
  };
  return tasks;
}

test('many compressed batches in one request are checked in several turns', () =>
  withBroker({}, async (story) => {
    // A simulated turn takes up to 32 steps.
    await story.createTopic('t', {}, 40);
    const records = batch([randomBytes(10_000).toString('hex')], { codec: 1 });
    const turns = new Set<number>();
    const partitionData = Array.from({ length: 40 }, (_, index) => {
      const partition = story.partition('t', index)!;
      const { checkAhead } = partition;
      partition.checkAhead = (...args) => {
        turns.add(story.host.platform.clock.monotonic());
        return checkAhead.apply(partition, args);
      };
      return { index, records };
    });
    const message = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
    const { responses } = await (await story.connect()).sendVersion(produce, message, 12);
    expect(responses[0]!.partitionResponses.map(({ errorCode }) => errorCode)).toEqual(partitionData.map(() => 0));
    expect(turns.size).toBeGreaterThan(1);
  }));

describe('batches that are large after decompression', () => {
  const large = 'x'.repeat(1_500_000);

  test.each([1, 2, 3, 4])('are checked in another thread (codec %i)', (codec) =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'cleanup.policy': 'compact' });
      const tasks = holdTasks(story);
      tasks.release();
      const good = { key: 'k', value: large };
      const put = (records: Uint8Array) => story.produceTo('t', 0, records);
      expect(await put(batch([good, good], { codec }))).toMatchObject(ok(0));
      expect(await put(batch([good, 'no key', good], { codec }))).toMatchObject({
        ...refused(INVALID_RECORD, 0),
        recordErrors: [{ batchIndex: 1 }],
      });
      const damaged = batch([good], { codec });
      damaged[damaged.length - 2]! ^= 1;
      expect(await put(damaged)).toMatchObject(refused(CORRUPT_MESSAGE));
      damaged.fill(0xff, 70, 90);
      updateCrc(damaged, 0);
      expect(await put(damaged)).toMatchObject(refused(INVALID_RECORD, 0));
      expect(tasks.count).toBe(4);
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual([`0:${large}`, `1:${large}`]);
    }),
  );

  test('are limited by max.decompressed.message.bytes', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'max.decompressed.message.bytes': '1500000' });
      const response = await story.produceTo('t', 0, batch([large], { codec: 1 }));
      expect(response).toMatchObject({ ...refused(INVALID_RECORD, 0), recordErrors: [] });
    }));

  test.each([0, 1])('get the codec of the topic (from codec %i)', (codec) =>
    withBroker({}, async (story) => {
      await story.createTopic('t', {
        'compression.type': 'zstd',
        'message.timestamp.type': 'LogAppendTime',
        'max.message.bytes': '2000000',
      });
      const response = await story.produceTo('t', 0, batch([large], { codec }));
      const { records } = await story.fetchFrom('t', 0, 0);
      expect(valuesIn(records)).toEqual([`0:${large}`]);
      expect([batchCodec(records!, 0), batchMaxTimestamp(records!, 0)]).toEqual([4, response.logAppendTimeMs]);
    }),
  );

  test('delay only the requests of their own connection, which keep their order', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const tasks = holdTasks(story);
      const connection = await story.connect();
      const sent = [batch([large], { codec: 1 }), batch(['second'])].map((records) =>
        connection.sendVersion(
          produce,
          { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: 't', partitionData: [{ index: 0, records }] }] },
          12,
        ),
      );
      await story.wait(1000);
      expect(tasks.count).toBe(1);
      expect(await story.produceTo('t', 0, batch(['other']))).toMatchObject(ok(0));
      tasks.release();
      const responses = await Promise.all(sent);
      expect(responses.map(({ responses: [topic] }) => topic!.partitionResponses[0]!.baseOffset)).toEqual([1, 2]);
    }));

  test('close the connection if they fail with acks=0, before the next request has an effect', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'max.decompressed.message.bytes': '1000000' });
      const connection = await story.connect();
      let closed = false;
      connection.onClose(() => (closed = true));
      for (const records of [batch([large], { codec: 1 }), batch(['second'])]) {
        const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
        connection.sendVersion(produce, { transactionalId: null, acks: 0, timeoutMs: 1000, topicData }, 12).catch(() => {});
      }
      await story.wait(1000);
      expect([closed, await endOf(story, 't')]).toEqual([true, 0]);
    }));
});

describe('an idempotent producer', () => {
  const id = { producerId: 77, producerEpoch: 3 };
  const put = (story: Story, baseSequence: number, more: object = {}) =>
    story.produceTo('t', 0, batch(['a'], { ...id, baseSequence, ...more }));

  test('gets the original offsets for its last five batches when it repeats them', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      // The producer is unknown after that, so any sequence number is accepted.
      for (let sequence = 5; sequence < 12; sequence++) expect(await put(story, sequence)).toMatchObject(ok(sequence - 5));
      for (let sequence = 7; sequence < 12; sequence++)
        expect(await put(story, sequence)).toMatchObject({ errorCode: 0, baseOffset: sequence - 5 });
      expect(await put(story, 6)).toMatchObject(refused(OUT_OF_ORDER_SEQUENCE_NUMBER, 0));
      expect(await endOf(story, 't')).toBe(7);
    }));

  test('must not skip sequence numbers, and starts at 0 in a new epoch', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await put(story, 0);
      expect(await put(story, 2)).toMatchObject(refused(OUT_OF_ORDER_SEQUENCE_NUMBER, 0));
      expect(await put(story, 1, { producerEpoch: 2 })).toMatchObject(refused(ErrorCode.INVALID_PRODUCER_EPOCH, 0));
      expect(await put(story, 1, { producerEpoch: 4 })).toMatchObject(refused(OUT_OF_ORDER_SEQUENCE_NUMBER, 0));
      expect(await put(story, 0, { producerEpoch: 4 })).toMatchObject(ok(1));
      expect(await put(story, -1, { producerEpoch: 4 })).toMatchObject(refused(INVALID_RECORD, 0));
      expect(await put(story, 1)).toMatchObject(refused(ErrorCode.INVALID_PRODUCER_EPOCH, 0));
    }));

  test('is remembered after a restart and after a crash', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      for (const sequence of [0, 1, 2]) await put(story, sequence);
      await story.restart();
      expect(await put(story, 2)).toMatchObject({ errorCode: 0, baseOffset: 2 });
      expect(await put(story, 4)).toMatchObject({ errorCode: OUT_OF_ORDER_SEQUENCE_NUMBER });
      await put(story, 3);
      await story.killAndStart();
      expect(await put(story, 3)).toMatchObject({ errorCode: 0, baseOffset: 3 });
      expect(await put(story, 4)).toMatchObject({ errorCode: 0, baseOffset: 4 });
    }));

  test('is listed by DescribeProducers until it expires, whatever the timestamps of its records', () =>
    withBroker({ 'producer.id.expiration.ms': '3600000', 'producer.id.expiration.check.interval.ms': '600000' }, async (story) => {
      await story.createTopic('t');
      const old = story.nowMs - 86_400_000;
      await story.produceTo('t', 0, batch([{ value: 'a', timestamp: old }], { ...id, baseSequence: 9 }));
      const ask = async () => {
        const { topics } = await story.request(describeProducers, {
          topics: [
            { name: 't', partitionIndexes: [0, 3] },
            { name: 'none', partitionIndexes: [0] },
          ],
        });
        return topics;
      };
      const [t, none] = await ask();
      expect(t!.partitions[0]).toMatchObject({
        errorCode: 0,
        activeProducers: [
          { producerId: 77, producerEpoch: 3, lastSequence: 9, lastTimestamp: old, coordinatorEpoch: -1, currentTxnStartOffset: -1 },
        ],
      });
      expect([t!.partitions[1]!.errorCode, none!.partitions[0]!.errorCode]).toEqual([
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      ]);
      expect(await put(story, 11)).toMatchObject({ errorCode: OUT_OF_ORDER_SEQUENCE_NUMBER });
      await story.wait(640_000);
      expect((await ask())[0]!.partitions[0]!.activeProducers).toHaveLength(1);
      await story.wait(3_600_000);
      expect((await ask())[0]!.partitions[0]!.activeProducers).toEqual([]);
    }));
});
