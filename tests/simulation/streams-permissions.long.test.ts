/** The permissions that the guide lists are enough for Kafka Streams, and a missing one for the purge does not go unnoticed. */
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { expect, test } from 'vitest';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { pause } from './world.js';

const onInternalTopics = ['create', 'read', 'write', 'describe-configs', 'alter-configs'];

test.each([
  ['classic', true],
  ['streams', true],
  ['classic', false],
])('a %s group with the permission to delete records: %s', async (groupProtocol, mayDelete) => {
  const simulation = await simulatedBroker(1, {
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      // The broker is anonymous too, so the cluster stays open. The ACLs of another user close everything else.
      'allow.everyone.if.no.acl.found': 'true',
    },
  });
  const operator = { bootstrapServers, platform: simulation.node('operator').platform };
  const admin = new Admin(operator);
  await simulation.complete(admin.createTopics(['in', 'out'].map((topic) => ({ topic, partitions: 2 }))));
  const acl = (resourceType, resourceName, operation, principal = 'User:ANONYMOUS') => {
    const patternType = resourceName.endsWith('-') ? 'prefixed' : 'literal';
    return { resourceType, resourceName, patternType, principal, host: '*', operation, permission: 'allow' };
  };
  const producer = new Producer(operator);
  await simulation.complete(
    producer.sendBatch(
      'in',
      Array.from({ length: 70 }, (_, index) => ({ key: String(index), partition: 0, value: '1' })),
    ),
  );
  const created = await simulation.complete(
    admin.createAcls([
      ...['topic', 'group', 'transactional-id'].map((type) => acl(type, '*', 'all', 'User:other')),
      acl('topic', 'in', 'read'),
      acl('topic', 'out', 'write'),
      ...[...onInternalTopics, ...(mayDelete ? ['delete'] : [])].map((operation) => acl('topic', 'app-', operation)),
      acl('group', 'app', 'read'),
      acl('transactional-id', 'app-', 'write'),
    ]),
  );
  expect(created.filter(({ error }) => error !== null)).toEqual([]);
  const node = simulation.node('app');
  const builder = new StreamsBuilder();
  builder
    .stream('in')
    // A purge follows only a commit, so the application must stay busy.
    .mapValues((value) => pause(node.platform, 2_000).then(() => value))
    .repartition({ name: 'moved' })
    .groupBy(() => 'all', { name: 'all' })
    .count({ store: 'counts' })
    .toStream()
    .to('out');
  const options = {
    applicationId: 'app',
    bootstrapServers,
    platform: node.platform,
    processingGuarantee: 'exactly_once_v2',
    groupProtocol,
  };
  const app = new KafkaStreams(builder.build(), options);
  await simulation.complete(app.start());
  await simulation.run({ maxTimeMs: 200_000 });
  expect(app.keyValueStore('counts').get('all')).toBe(70);
  const warnings = node.logger.lines.filter((line) => line.includes(' WARN '));
  const refused = mayDelete ? [] : ['app-all-repartition', 'app-moved-repartition'];
  expect(warnings.map((line) => /topic=(\S+) .*MLR_PURGE_REFUSED/.exec(line)?.[1] ?? line).toSorted()).toEqual(refused);
  const places = [0, 1].map((partition) => ({ topic: 'app-moved-repartition', partition, at: 'earliest' }));
  const purged = (await simulation.complete(admin.listOffsets(places))).some(({ offset }) => offset > 0);
  expect(purged).toBe(mayDelete);
});
