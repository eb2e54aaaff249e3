/** Every route that reads, while one broker accepts connections and never responds, and the controller has not fenced it. */
import { startCluster } from '@millrace/broker';
import { Admin, Producer } from '@millrace/client';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, onTestFinished, test } from 'vitest';
import { AGE_HEADER } from '../src/api.js';
import { startConsole } from '../src/index.js';
import { faultyNetwork } from './faulty-network.js';

function readingRoutes(): string[] {
  const urls: string[] = [];
  const onServer = ({ fastify }) => fastify.addHook('onRoute', ({ method, url }) => void (method === 'GET' && urls.push(url)));
  subscribe('fastify.initialization', onServer);
  onTestFinished(() => void unsubscribe('fastify.initialization', onServer));
  return urls;
}

test('each route responds with what the other brokers know, or says that it is unknown', async () => {
  await using cluster = await startCluster({
    controllers: 1,
    logLevel: 'silent',
    properties: {
      'broker.session.timeout.ms': 600_000,
      'offsets.topic.num.partitions': 3,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const { bootstrapServers } = cluster;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([{ topic: 'orders', partitions: 3, replicationFactor: 3 }]);
  await using producer = new Producer({ bootstrapServers, logLevel: 'silent' });
  for (const partition of [0, 1, 2]) await producer.send({ topic: 'orders', partition, value: `of-${partition}` });
  const [{ partitions }] = await admin.describeTopics(['orders']);
  const [lost, kept] = partitions.toSorted((left, right) => left.leader.nodeId - right.leader.nodeId);
  for (const groupId of 'abc') await admin.alterConsumerGroupOffsets(groupId, [{ topic: 'orders', partition: kept.partition, offset: 0 }]);
  const [{ groupId: lostGroup }] = await admin.listGroups({ brokerIds: [1] });
  const [{ groupId: keptGroup }] = await admin.listGroups({ brokerIds: [2] });

  const { frozen, thaw, platform } = faultyNetwork();
  const routes = readingRoutes();
  await using running = await startConsole({ bootstrapServers, port: 0, client: { platform } });
  const get = (path: string) => fetch(`${running.url}/api${path}`);
  const json = async (path: string) => (await get(path)).json();
  const lags = async () => Object.fromEntries((await json('/groups')).map(({ groupId, lag }) => [groupId, lag]));
  await expect.poll(lags, { interval: 500 }).toEqual({ a: 1, b: 1, c: 1 });

  frozen.add(cluster.nodes[0].port);
  await expect.poll(() => json('/status'), { interval: 200 }).toMatchObject({ down: [{ nodeId: 1 }], isUnreachable: false });
  const outcomes = async (names: Record<string, string | number>) => {
    const paths = routes.filter((url) => /^\/api\/(?!login|subjects|connector|.*(export|value)$)/.test(url));
    const outcomeOf = async (url: string) => {
      const response = await get(url.slice('/api'.length).replaceAll(/:(\w+)/g, (_, name) => String(names[name])));
      const text = await response.text();
      if (text.includes('event: failure')) return [[url, text]];
      return response.ok ? [] : [[url, JSON.parse(text).code]];
    };
    expect(paths.length).toBeGreaterThan(18);
    return Object.fromEntries((await Promise.all(paths.map(outcomeOf))).flat());
  };
  // A route that waited for the broker would end as UNREACHABLE. A plan needs the sizes on all brokers.
  const unknown = {
    '/api/topics/:topic/dead-letters': 'OUTAGE',
    '/api/groups/:group/dead-letters': 'GROUP_ID_NOT_FOUND',
    '/api/balance': 'OUTAGE',
    '/api/streams/:id': 'OUTAGE',
  };
  const ofOthers = { topic: 'orders', offset: 0, id: 'none', partition: kept.partition, broker: 2, group: keptGroup };
  await expect.poll(() => outcomes(ofOthers), { interval: 500 }).toEqual(unknown);
  await expect
    .poll(() => outcomes({ ...ofOthers, partition: lost.partition, broker: 1, group: lostGroup }), { interval: 500 })
    .toEqual({
      ...unknown,
      '/api/brokers/:broker': 'OUTAGE',
      '/api/groups/:group': 'OUTAGE',
      '/api/topics/:topic/records/:partition/:offset': 'OUTAGE',
      '/api/topics/:topic/records/:partition/:offset/draft': 'OUTAGE',
    });
  await expect.poll(lags, { interval: 500 }).toEqual({ a: 1, b: 1, c: 1, [lostGroup]: null });
  const ends = async () => (await json('/topics/orders')).partitionRows.map(({ endOffset }) => endOffset);
  await expect.poll(ends, { interval: 500 }).toEqual([0, 1, 2].map((partition) => (partition === lost.partition ? null : 1)));
  await expect.poll(() => json('/overview'), { interval: 500 }).toMatchObject({ groups: null, bytes: null, rate: null });
  await expect.poll(async () => Number((await get('/topics')).headers.get(AGE_HEADER))).toBeGreaterThan(0);
  await expect.poll(async () => (await get('/topics/orders/records')).text()).toContain(`of-${kept.partition}`);

  thaw();
  await expect.poll(() => json('/status'), { interval: 200 }).toEqual({ down: [], isUnreachable: false, lacksController: false });
  await expect.poll(lags, { interval: 500 }).toEqual({ a: 1, b: 1, c: 1 });
});
