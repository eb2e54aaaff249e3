import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  KafkaStreams,
  serveQueries,
  SessionWindows,
  StreamsBuilder,
  TimeWindows,
  TopologyTestDriver,
  type QueryServer,
} from '../src/index.js';

/** Without brokers, so it has no state yet. */
let app: KafkaStreams;
let server: QueryServer;

beforeAll(async () => {
  const builder = new StreamsBuilder();
  builder.stream('words').groupByKey().count({ store: 'counts' });
  builder.globalTable('languages', { store: 'languages' });
  app = new KafkaStreams(builder.build(), { applicationId: 'words', bootstrapServers: '127.0.0.1:1' });
  server = await serveQueries(app, { port: 0, token: 'secret' });
});

afterAll(() => server.close());

const query = (path: string, authorization?: string): Promise<Response> =>
  fetch(`http://127.0.0.1:${server.port}${path}`, { headers: authorization === undefined ? {} : { authorization } });

test('refuses a query without the token', async () => {
  for (const wrong of [undefined, 'secret', 'Bearer Secret', 'Bearer secrets']) {
    const response = await query('/stores/counts/river', wrong);
    expect(response.status).toBe(401);
    expect(response.headers.get('www-authenticate')).toBe('Bearer');
  }
  const accepted = await query('/stores/counts/river', 'Bearer secret');
  expect([accepted.status, await accepted.json()]).toEqual([503, { error: 'store counts: the application is CREATED' }]);
});

test.each([
  ['//', 404, 'expected GET /stores/<store>/<key> or GET /topology'],
  ['/stores/sums/river', 404, "the topology has no store 'sums'"],
  ['/stores/counts/%', 400, 'URI malformed'],
])('responds to %s with %i', async (path, status, error) => {
  const response = await query(path, 'Bearer secret');
  expect([response.status, await response.json()]).toEqual([status, { error }]);
});

test('refuses a token that is missing or cannot be in a header', () => {
  for (const token of ['', 'two words', undefined])
    expect(() => serveQueries(app, { port: 0, token: token as string })).toThrow('token: expected');
});

test('every instance has a global table', () => {
  expect(app.queryMetadataForKey('languages', 'de')).toEqual({ partition: 0, active: null, standby: [], isLocal: true });
});

test('names the method for a store of another kind', () => {
  expect(() => app.windowStore('counts')).toThrow("windowStore('counts'): this store needs keyValueStore('counts')");
});

test('returns the latest value, the one at a time, or the windows in a time', async () => {
  const builder = new StreamsBuilder();
  builder.table('in', { store: 'versions', historyRetention: '1m' });
  const groups = builder.stream('clicks').groupByKey();
  groups.count({ store: 'counts' });
  groups.windowedBy(TimeWindows.ofSize(10).withGrace(0)).count({ store: 'windows', retention: '1m' });
  groups.windowedBy(SessionWindows.ofInactivityGap(15).withGrace(0)).count({ store: 'sessions', retention: '1m' });
  const topology = builder.build();
  const driver = new TopologyTestDriver(topology);
  for (const time of [5, 12, 30]) for (const topic of ['in', 'clicks']) driver.createInputTopic(topic).pipeInput('ann', time, time);
  /** The part of an application that the server needs, with the stores of the test driver. */
  const local = {
    topology,
    queryMetadataForKey: () => ({ isLocal: true, active: null }),
    metadataForAllStreamsClients: () => [],
    keyValueStore: (name: string) => ({ get: (key: string) => driver.getTimestampedKeyValueStore(name).get(key)?.value ?? null }),
    versionedKeyValueStore: (name: string) => driver.getVersionedKeyValueStore(name),
    windowStore: (name: string) => driver.getWindowStore(name),
    sessionStore: (name: string) => driver.getSessionStore(name),
  };
  const open = await serveQueries(local as unknown as KafkaStreams, { port: 0 });
  const get = async (path: string): Promise<unknown> => (await fetch(`http://127.0.0.1:${open.port}/stores/${path}`)).json();
  expect(await get('counts/ann')).toBe(3);
  expect(await get('versions/ann')).toBe(30);
  expect(await get('versions/ann?asOf=29')).toBe(12);
  expect(await get('versions/ann?asOf=4')).toEqual({ error: "store 'versions' does not have this key" });
  expect(await get('versions/ann?asOf=noon')).toEqual({ error: 'asOf=noon: expected a time in milliseconds' });
  expect(await get('windows/ann?from=10&to=29')).toEqual([{ start: 10, value: 1 }]);
  expect(await get('sessions/ann?to=20')).toEqual([{ start: 5, end: 12, value: 2 }]);
  await open.close();
});

test('returns a bigint in a value with all of its digits', async () => {
  const local = { topology: app.topology, keyValueStore: () => ({ get: () => ({ micros: [2n ** 60n + 1n] }) }) };
  const open = await serveQueries(local as unknown as KafkaStreams, { port: 0 });
  const text = await (await fetch(`http://127.0.0.1:${open.port}/stores/counts/ann`)).text();
  await open.close();
  expect(text).toBe('{"micros":[1152921504606846977]}');
});
