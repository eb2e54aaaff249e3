/** The parts that need no broker, compared with kafkajs. */
import fc from 'fast-check';
import theirs from 'kafkajs';
import { expect, test, vi } from 'vitest';
import ours, * as named from '../src/index.js';
import { outcomes, range, shapeOf } from './compare.js';

const both = async (look) => {
  const actual = await look(ours);
  expect(actual).toEqual(await look(theirs));
  return actual;
};
const kafkaOf = (library, options = {}) => new library.Kafka({ brokers: ['127.0.0.1:0'], logLevel: 0, ...options });

test('has the same exports, by name and as the default', async () => {
  const names = await both((library) => Object.keys(library).toSorted());
  expect(new Set(Object.keys(named))).toEqual(new Set([...names, 'default']));
});

test('has the same constants, methods and event names', async () => {
  await both((library) =>
    Object.entries(library)
      .filter(([name]) => /Types$|Source$|^logLevel$/.test(name))
      .toSorted(([one], [other]) => one.localeCompare(other)),
  );
  await both((library) => {
    const kafka = kafkaOf(library);
    return [kafka.producer(), kafka.consumer({ groupId: 'g' }), kafka.admin(), kafka.logger()].map((one) => [
      Object.keys(one).toSorted(),
      one.events,
    ]);
  });
});

test('has error classes with the same parents, names and fields', async () => {
  await both((library) =>
    Object.keys(theirs)
      .filter((name) => name.startsWith('KafkaJS'))
      .map((name) => {
        const reason = Object.assign(new Error('why'), { type: 'T', code: 7, retriable: false, partitions: [] });
        const second = /Aggregate|DeleteGroups/.test(name)
          ? []
          : /CreateTopic|Reassign/.test(name)
            ? 'orders'
            : { topic: 'orders', partition: 1, retryCount: 2 };
        const error = new library[name](reason, second);
        return [name, Object.getPrototypeOf(library[name]).name, shapeOf(error)];
      }),
  );
});

test.each(['DefaultPartitioner', 'LegacyPartitioner', 'JavaCompatiblePartitioner'])('%s gives each key the same partition', (name) => {
  const [one, other] = [ours, theirs].map((library) => library.Partitioners[name]());
  const keys = fc.oneof(
    fc.string({ unit: 'grapheme', maxLength: 40 }),
    fc.uint8Array({ maxLength: 70 }).map((bytes) => Buffer.from(bytes)),
    fc.integer(),
  );
  const agrees = (key, count) => {
    const args = {
      topic: 't',
      partitionMetadata: range(count).map((partitionId) => ({ partitionId, leader: 1 })),
      message: { key, value: '' },
    };
    return one(args) === other(args);
  };
  fc.assert(fc.property(keys, fc.integer({ min: 1, max: 97 }), agrees), { numRuns: 3000 });
});

test('spreads messages without a key evenly over the partitions that have a leader', async () => {
  const counts = await both((library) => {
    const partitioner = library.Partitioners.DefaultPartitioner();
    const partitionMetadata = [1, -1, 2].map((leader, partitionId) => ({ partitionId, leader }));
    const chosen = range(20).map(() => partitioner({ topic: 't', partitionMetadata, message: { value: '' } }));
    return range(3).map((partition) => chosen.filter((one) => one === partition).length);
  });
  expect(counts).toEqual([10, 0, 10]);
});

test('assigns the same partitions in the same bytes', async () => {
  await both(async ({ PartitionAssigners, AssignerProtocol: { MemberAssignment, MemberMetadata } }) => {
    const cluster = { findTopicPartitionMetadata: (topic) => range(topic.length).map((partitionId) => ({ partitionId })) };
    const assigner = PartitionAssigners.roundRobin({ cluster });
    const shares = await assigner.assign({ members: ['c', 'a', 'b'].map((memberId) => ({ memberId })), topics: ['orders', 'x'] });
    const metadata = MemberMetadata.encode({ version: 7, topics: ['ü'], userData: Buffer.from('mine') });
    const decoded = [
      ...shares.map(({ memberAssignment }) => MemberAssignment.decode(memberAssignment)),
      MemberAssignment.decode(Buffer.alloc(0)),
    ];
    return [shares, decoded, assigner.protocol({ topics: ['orders'] }), metadata, MemberMetadata.decode(metadata)];
  });
});

test('logs the same entries at the same levels', async () => {
  const look = (library) => {
    const entries = [];
    const logCreator = (level) => (
      entries.push(level),
      (entry) => entries.push({ ...entry, log: { ...entry.log, timestamp: typeof entry.log.timestamp } })
    );
    const logger = kafkaOf(library, { logLevel: library.logLevel.WARN, logCreator }).logger();
    const all = [logger, logger.namespace('Shop'), logger.namespace('Quiet', library.logLevel.ERROR)];
    for (const round of [1, 2]) {
      for (const one of all) for (const method of ['debug', 'info', 'warn', 'error']) one[method]('hello', { round });
      logger.setLogLevel(library.logLevel.DEBUG);
    }
    return entries;
  };
  expect(await both(look)).toHaveLength(15);
  vi.stubEnv('KAFKAJS_LOG_LEVEL', 'info');
  expect((await both(look))[0]).toBe(4);
  vi.unstubAllEnvs();
});

test('refuses the same mistakes in the same way', async () => {
  const results = await both((library) => {
    const kafka = kafkaOf(library);
    const [producer, consumer, admin] = [kafka.producer(), kafka.consumer({ groupId: 'g' }), kafka.admin()];
    const place = { topic: 't', partition: 0, offset: '1' };
    return outcomes({
      noGroup: () => kafka.consumer({}),
      slowHeartbeat: () => kafka.consumer({ groupId: 'g', heartbeatInterval: 30_000 }),
      noRetries: () => kafka.producer({ idempotent: true, retry: { retries: 0 } }),
      noBrokers: () => kafkaOf(library, { brokers: [] }).admin().connect(),
      wrongBroker: () =>
        kafkaOf(library, { brokers: [undefined] })
          .admin()
          .connect(),
      event: () => producer.on('nothing', () => {}),
      notConnected: () => producer.send({ topic: 't', messages: [{ value: '' }] }),
      noTopic: () => producer.send({ messages: [] }),
      noMessages: () => producer.send({ topic: 't' }),
      noValue: () => producer.send({ topic: 't', messages: [{ key: 'k' }] }),
      acks: () => kafka.producer({ idempotent: true }).send({ topic: 't', acks: 1, messages: [] }),
      noTransactionalId: () => producer.transaction(),
      noTopics: () => consumer.subscribe({}),
      wrongTopic: () => consumer.subscribe({ topics: [1] }),
      seek: () => consumer.seek(place),
      negativeSeek: () => consumer.seek({ ...place, offset: '-3' }),
      pause: () => consumer.pause([{ topic: 't' }]),
      resume: () => consumer.resume([{}]),
      commit: () => consumer.commitOffsets([place]),
      twice: () => admin.createTopics({ topics: [{ topic: 't' }, { topic: 't' }] }),
      config: () => admin.createTopics({ topics: [{ topic: 't', configEntries: [{ name: 'retention.ms', value: 1 }] }] }),
      resource: () => admin.describeConfigs({ resources: [{ type: 99, name: 't' }] }),
      acl: () => admin.createAcls({ acl: [{}] }),
      offsets: () => admin.setOffsets({ groupId: 'g', topic: 't', partitions: [] }),
      groups: () => admin.deleteGroups([1]),
    });
  });
  for (const result of Object.values(results)) expect(Object.keys(result)).toEqual([expect.stringMatching(/throws|rejects/)]);
});
