/** Every call that waits takes a signal. The broker of these tests never responds. */
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { Admin, Consumer, Kafka, ShareConsumer, type SignalOptions } from '../src/index.js';

const at = { topic: 't', partition: 0 };
const record = { topic: 't', value: 'x' };
const ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const acl = {
  resourceType: 'topic',
  resourceName: 't',
  patternType: 'literal',
  principal: 'User:a',
  host: '*',
  operation: 'read',
  permission: 'allow',
};
const resource = { type: 'topic', name: 't' };

/** The arguments before the options. */
const adminCalls: Record<string, unknown[]> = {
  createTopics: [[{ topic: 't' }]],
  ensureTopics: [[{ topic: 't' }]],
  deleteTopics: [['t']],
  listTopics: [],
  describeTopics: [null],
  createPartitions: [[{ topic: 't', totalCount: 2 }]],
  deleteRecords: [[{ ...at, beforeOffset: 1 }]],
  describeConfigs: [[resource]],
  alterConfigs: [[{ ...resource, changes: [] }]],
  listConfigResources: [undefined],
  describeClientQuotas: [[]],
  alterClientQuotas: [[{ entity: { user: 'a' }, quotas: {} }]],
  describeUserScramCredentials: [null],
  alterUserScramCredentials: [[{ user: 'a', mechanism: 'SCRAM-SHA-256' }]],
  describeAcls: [undefined],
  createAcls: [[acl]],
  deleteAcls: [[{}]],
  createDelegationToken: [{}],
  renewDelegationToken: ['AA==', 1],
  expireDelegationToken: ['AA==', 1],
  describeDelegationTokens: [null],
  describeCluster: [],
  listGroups: [],
  listConsumerGroups: [],
  describeConsumerGroups: [['g']],
  deleteConsumerGroups: [['g']],
  listConsumerGroupOffsets: ['g', null],
  alterConsumerGroupOffsets: ['g', [{ ...at, offset: 1 }]],
  deleteConsumerGroupOffsets: ['g', [at]],
  describeStreamsGroups: [['g']],
  describeShareGroups: [['g']],
  listShareGroupOffsets: ['g', null],
  alterShareGroupOffsets: ['g', [{ ...at, offset: 1 }]],
  deleteShareGroupOffsets: ['g', ['t']],
  removeMembersFromConsumerGroup: ['g', 'all'],
  deleteShareGroups: [['g']],
  listOffsets: [[{ ...at, at: 'latest' }]],
  electLeaders: ['preferred', null],
  alterPartitionReassignments: [[{ ...at, replicas: [1] }]],
  listPartitionReassignments: [undefined],
  alterReplicaLogDirs: [[{ ...at, nodeId: 1, path: '/d' }]],
  describeLogDirs: [undefined, undefined],
  describeProducers: [[at], undefined],
  listTransactions: [undefined],
  describeTransactions: [['a']],
  abortTransaction: [{ ...at, producerId: 1, producerEpoch: 0, coordinatorEpoch: 0 }],
  fenceProducer: ['a'],
  describeFeatures: [undefined],
  updateFeatures: [[{ feature: 'a', level: 1 }]],
  describeMetadataQuorum: [],
  addRaftVoter: [1, ID, [{ name: 'C', host: 'c', port: 1 }]],
  removeRaftVoter: [1, ID],
  unregisterBroker: [1],
  unregisterController: [1],
  apiVersions: [1],
  health: [],
};

type Call = (kafka: Kafka, options: SignalOptions) => Promise<unknown>;

function subscribed<Client extends Consumer | ShareConsumer>(consumer: Client): Client {
  consumer.subscribe('t');
  return consumer;
}

function assigned(kafka: Kafka): Consumer {
  const consumer = kafka.consumer({ groupId: 'g' });
  consumer.assign([at]);
  return consumer;
}

const share = (kafka: Kafka): ShareConsumer => subscribed(kafka.shareConsumer({ groupId: 'g' }));

const calls: Record<string, Call> = {
  ...Object.fromEntries(
    Object.entries(adminCalls).map(([name, given]): [string, Call] => [
      `admin.${name}`,
      (kafka, options) => (kafka.admin() as never as Record<string, (...all: unknown[]) => Promise<unknown>>)[name]!(...given, options),
    ]),
  ),
  'producer.send': (kafka, options) => kafka.producer().send(record, options),
  'producer.sendBatch': (kafka, options) => kafka.producer().sendBatch('t', [record], options),
  'producer.flush': (kafka, options) => {
    const producer = kafka.producer();
    void producer.send(record);
    return producer.flush(options);
  },
  'producer.beginTransaction': (kafka, options) => kafka.producer({ transactionalId: 'a' }).beginTransaction(options),
  'producer.transaction': (kafka, options) => kafka.producer({ transactionalId: 'a' }).transaction(() => {}, options),
  'producer.health': (kafka, options) => kafka.producer().health(options),
  'consumer.poll': (kafka, options) => subscribed(kafka.consumer({ groupId: 'g' })).poll(options),
  'consumer.records': async (kafka, options) => assigned(kafka).records(options).next(),
  'consumer.commit': (kafka, options) => assigned(kafka).commit([{ ...at, offset: 1 }], options),
  'consumer.commit of the positions': (kafka, options) => {
    const consumer = assigned(kafka);
    consumer.seek(at, 1);
    return consumer.commit(options);
  },
  'consumer.committed': (kafka, options) => assigned(kafka).committed([at], options),
  'consumer.position': (kafka, options) => assigned(kafka).position(at, options),
  'consumer.offsetsForTimes': (kafka, options) => assigned(kafka).offsetsForTimes([{ ...at, timestamp: 1 }], options),
  'consumer.beginningOffsets': (kafka, options) => assigned(kafka).beginningOffsets([at], options),
  'consumer.endOffsets': (kafka, options) => assigned(kafka).endOffsets([at], options),
  'consumer.partitionsFor': (kafka, options) => assigned(kafka).partitionsFor('t', options),
  'consumer.health': (kafka, options) => assigned(kafka).health(options),
  'shareConsumer.poll': (kafka, options) => share(kafka).poll(options),
  'shareConsumer.records': (kafka, options) => share(kafka).records(options).next(),
  'shareConsumer.unsubscribe': async (kafka, options) => {
    const consumer = share(kafka);
    await consumer.poll({ timeoutMs: 10 });
    return consumer.unsubscribe(options);
  },
  'kafka.health': (kafka, options) => kafka.health(options),
};

/** These end in order, and resolve. */
const endings: Record<string, Call> = {
  'consumer.run': (kafka, options) => assigned(kafka).run({ eachMessage() {}, ...options }),
  'shareConsumer.run': (kafka, options) => share(kafka).run({ eachMessage() {}, ...options }),
  'producer.close': (kafka, options) => {
    const producer = kafka.producer();
    void producer.send(record);
    return expect(producer.close(options)).rejects.toMatchObject({ name: 'UnwrittenRecordsError', count: 1 });
  },
  'consumer.close': (kafka, options) => {
    const consumer = assigned(kafka);
    consumer.seek(at, 1);
    return consumer.close(options);
  },
  'shareConsumer.close': async (kafka, options) => {
    const consumer = share(kafka);
    await consumer.poll({ timeoutMs: 10 });
    return consumer.close(options);
  },
};

function silentCluster() {
  const simulation = new Simulation(1);
  const silent = { start() {}, onBytes() {}, onDrain() {}, onClose() {} };
  void simulation.node('broker').platform.network.listen({ host: 'broker', port: 9092 }, (connection) => connection.start(silent));
  return { simulation, kafka: new Kafka({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform }) };
}

async function outcomeOf(call: Call): Promise<[unknown, number]> {
  const { simulation, kafka } = silentCluster();
  const controller = new AbortController();
  simulation.after(100, () => controller.abort('enough'));
  const outcome = call(kafka, { signal: controller.signal }).then(
    () => 'resolved',
    (error: unknown) => error,
  );
  return [await simulation.complete(outcome), simulation.timeMs];
}

test('the list has every call of the admin client', () => {
  const others = ['constructor', 'on', 'close'];
  expect(Object.keys(adminCalls).toSorted()).toEqual(
    Object.getOwnPropertyNames(Admin.prototype)
      .filter((name) => !others.includes(name))
      .toSorted(),
  );
});

test.each(Object.entries(calls))('%s rejects with the reason of its signal, and refuses what is no signal', async (_, call) => {
  expect(await outcomeOf(call)).toEqual(['enough', 100]);
  const [early, timeMs] = await outcomeOf((kafka) => call(kafka, { signal: AbortSignal.abort('early') }));
  expect([early, timeMs < 100]).toEqual(['early', true]);
  for (const wrong of [{ signal: new AbortController() }, new AbortController().signal])
    expect((await outcomeOf((kafka) => call(kafka, wrong as never)))[0]).toBeInstanceOf(TypeError);
});

test.each(Object.entries(endings))('%s resolves at its signal', async (name, call) => {
  if (name === 'producer.close') expectLoggedErrors('the producer was closed before the record was acknowledged');
  expect(await outcomeOf(call)).toEqual(['resolved', 100]);
});

test('an aborted call sends nothing when the broker comes back', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform });
  const controller = new AbortController();
  simulation.after(100, () => controller.abort('enough'));
  await simulation.complete(expect(admin.listTopics({ signal: controller.signal })).rejects.toBe('enough'));
  simulation.after(2_000, () => void broker.listen());
  await simulation.run({ maxTimeMs: 60_000 });
  expect(broker.seen.size).toBe(0);
});

test('health says whether a broker responds in time, and whether a consumer is in its group', async () => {
  const silent = silentCluster();
  const unreachable = { isHealthy: false, problemCodes: ['NO_BROKER'], clusterId: null, brokers: 0 };
  expect(await silent.simulation.complete(silent.kafka.health({ timeoutMs: 200 }))).toEqual({
    ...unreachable,
    problems: ['no broker responded within 200 ms'],
  });

  const simulation = new Simulation(1);
  const kafka = new Kafka({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform });
  const story = async (): Promise<void> => {
    await new FakeBroker(simulation.node('broker').platform, 'broker').listen();
    const producer = kafka.producer();
    expect(await producer.health()).toEqual({ isHealthy: true, problems: [], problemCodes: [], clusterId: 'fake', brokers: 1 });
    await producer.close();
    expect(await producer.health()).toEqual({ ...unreachable, problems: ['the client is closed'], problemCodes: ['CLIENT_CLOSED'] });
    for (const consumer of [subscribed(kafka.consumer({ groupId: 'g' })), share(kafka)])
      expect(await consumer.health()).toMatchObject({
        isHealthy: false,
        problems: ["the consumer is not a member of group 'g'"],
        problemCodes: ['NOT_IN_GROUP'],
      });
  };
  await simulation.complete(story());
});
