/** What `health` of a Streams application reports during its life. */
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { expect, test } from 'vitest';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { pause } from './world.js';

async function scene() {
  const simulation = await simulatedBroker(1);
  const operator = { bootstrapServers, platform: simulation.node('operator').platform };
  const admin = new Admin(operator);
  await simulation.complete(admin.createTopics(['in', 'out'].map((topic) => ({ topic, partitions: 1 }))));
  await simulation.complete(new Producer(operator).send({ topic: 'in', key: 'k', value: '1' }));
  const { platform } = simulation.node('app');
  const application = (describe, options = {}) => {
    const builder = new StreamsBuilder();
    describe(builder.stream('in'));
    return new KafkaStreams(builder.build(), { applicationId: 'app', bootstrapServers, platform, onError() {}, ...options });
  };
  const codesAfter = async (app: KafkaStreams, maxTimeMs = 0) => {
    await simulation.run({ maxTimeMs });
    return (await simulation.complete(app.health())).problemCodes;
  };
  return { simulation, admin, platform, application, codesAfter };
}

const counted = (stream) => stream.groupByKey().count({ store: 'counts' });

test.each(['classic', 'streams'])('an application in a %s group is healthy between its start and its end', async (groupProtocol) => {
  const { simulation, application, codesAfter } = await scene();
  const app = application(counted, { groupProtocol });
  expect(await codesAfter(app)).toEqual(['NOT_IN_GROUP']);
  await simulation.complete(app.start());
  expect(await simulation.complete(app.health())).toMatchObject({ isHealthy: true, problems: [], brokers: 1 });
  expect(await codesAfter(app, 120_000)).toEqual([]);
  await simulation.complete(app.close());
  expect(await codesAfter(app)).toEqual(['CLIENT_CLOSED']);
  await expect(app.health({ timeoutMs: 0 })).rejects.toThrow('health: timeoutMs');
});

test('reports tasks that restore their state', async () => {
  const { simulation, application } = await scene();
  const first = application(counted);
  await simulation.complete(first.start());
  await simulation.run({ maxTimeMs: 2_000 });
  await simulation.complete(first.close());
  const probes = [];
  const app = application(counted, { onRestore: ({ state }) => state === 'started' && probes.push(app.health()) });
  await simulation.complete(app.start());
  expect(await simulation.complete(probes[0])).toMatchObject({ isHealthy: false, problemCodes: ['RESTORING'] });
});

test('reports a call that holds up the commit for a minute, until it ends', async () => {
  const { simulation, platform, application, codesAfter } = await scene();
  const app = application((stream) => stream.mapValues(() => pause(platform, 90_000).then(() => 1)).to('out'));
  await simulation.complete(app.start());
  expect([await codesAfter(app, 50_000), await codesAfter(app, 20_000), await codesAfter(app, 30_000)]).toEqual([[], ['RECORD_STUCK'], []]);
});

test('reports tasks that begin again and again without a commit', async () => {
  const { simulation, admin, application, codesAfter } = await scene();
  const app = application((stream) => stream.to('out', { partitioner: () => 1 }), { producer: { maxBlockMs: 2_000 } });
  await simulation.complete(app.start());
  expect(await codesAfter(app, 70_000)).toContain('RECORD_STUCK');
  await simulation.complete(admin.createPartitions([{ topic: 'out', totalCount: 2 }]));
  expect(await codesAfter(app, 20_000)).toEqual([]);
});

test('reports the error that has stopped the application', async () => {
  const { simulation, application } = await scene();
  const app = application((stream) => stream.foreach(() => Promise.reject(new Error('no such customer'))));
  await simulation.complete(app.start());
  await simulation.run({ maxTimeMs: 2_000 });
  const problems = [expect.stringContaining('no such customer')];
  expect(await simulation.complete(app.health())).toMatchObject({ isHealthy: false, problemCodes: ['RUN_ENDED'], problems });
});

test('reports a cluster that does not respond', async () => {
  const { application, codesAfter } = await scene();
  expect(await codesAfter(application(counted, { bootstrapServers: `${BROKER_HOST}:1` }))).toEqual(['NO_BROKER', 'NOT_IN_GROUP']);
});
