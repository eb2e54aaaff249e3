/** Damaged metadata, missing volumes and unrelated quorums never cost records. */
import type { Files } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { createTopics } from '../apis.js';
import { ClusterStory } from '../cluster-story.js';
import { batch, type Story, valuesIn, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs, ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const METADATA = '/data/__cluster_metadata-0';
const SEGMENT = `${METADATA}/00000000000000000000.log`;
const snapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1' };

/** Returns the intact content. */
function flipBit(files: Files, path: string, text: string): Uint8Array {
  const intact = files.readAll(path);
  const bytes = Buffer.from(intact);
  expect(bytes.includes(text)).toBe(true);
  bytes[bytes.indexOf(text)]! ^= 1;
  const file = files.open(path, 'readWrite');
  file.writeSync(bytes, 0, bytes.length, 0);
  file.close();
  return intact;
}

async function fill(story: Story): Promise<void> {
  for (const topic of ['orders', 'bills']) {
    await story.createTopic(topic);
    await story.produceTo(topic, 0, batch([topic]));
  }
  await story.wait(100);
}

async function expectRecords(story: Story): Promise<void> {
  for (const topic of ['orders', 'bills']) expect(valuesIn((await story.fetchFrom(topic, 0, 0)).records)).toEqual([`0:${topic}`]);
}

test.each(['killAndStart', 'restart'] as const)('a controller refuses a damaged log after %s, and keeps the file', (restart) =>
  withBroker({}, async (story) => {
    await fill(story);
    const intact = flipBit(story.host.platform.files, SEGMENT, 'orders');
    await expect(story[restart]()).rejects.toThrow(`${SEGMENT} is damaged at offset`);
    await expect(story.start()).rejects.toThrow('Restore the file');
    const file = story.host.platform.files.open(SEGMENT, 'readWrite');
    expect(file.size()).toBeGreaterThanOrEqual(intact.length);
    file.writeSync(intact, 0, intact.length, 0);
    file.close();
    await story.start();
    await expectRecords(story);
  }),
);

test.each(seeds({ short: 3, full: 200 }))(
  'a controller notices damage in what it committed just before a power failure, with seed %i',
  (seed) => {
    const story = new ClusterStory(new Simulation(seed), 1, {});
    const tell = async (): Promise<void> => {
      await story.startAll();
      await story.wait(story.simulation.random.below(300));
      await story.createTopic('orders', 1, 1);
      story.crash(1, { powerLost: true });
      const { host } = story.member(1);
      host.restart();
      flipBit(host.platform.files, SEGMENT, 'orders');
      await expect(story.start(1)).rejects.toThrow(`${SEGMENT} is damaged at offset`);
    };
    return story.simulation.complete(tell());
  },
);

test.each(['.log', '.checkpoint'])('a controller starts if its other files make up for a damaged %s', (suffix) =>
  withBroker(snapshots, async (story) => {
    await fill(story);
    const { files } = story.host.platform;
    flipBit(files, `${METADATA}/${files.list(METADATA).findLast((name) => name.endsWith(suffix))}`, 'orders');
    await story.killAndStart();
    await story.restart();
    await expectRecords(story);
  }),
);

test('a raised epoch that a snapshot covers does not become the epoch of the log', () =>
  withBroker(snapshots, async (story) => {
    await fill(story);
    await story.stop();
    const { files } = story.host.platform;
    files.replace(SEGMENT, files.readAll(SEGMENT).with(13, 64));
    files.removeSync(`${METADATA}/leader-epoch-checkpoint`);
    await story.start();
    await expectRecords(story);
    expect(Buffer.from(files.readAll(`${METADATA}/leader-epoch-checkpoint`)).toString()).toMatch(/^0\n\d\n(\d \d+\n)+$/);
  }));

test.each([
  ['/metadata', '/metadata/meta.properties is missing'],
  ['/metadata/__cluster_metadata-0/00000000000000000000.log', 'records were committed'],
  ['/more', 'delete /more/formatted-automatically'],
])('a node does not start without %s', (path, message) =>
  withBroker({ 'log.dirs': '/data,/more', 'metadata.log.dir': '/metadata' }, async (story) => {
    await fill(story);
    await story.stop();
    const { files } = story.host.platform;
    files.rename(path, '/away');
    for (let count = 0; count < 2; count++) await expect(story.start()).rejects.toThrow(message);
    if (files.stat(path)?.isDirectory) await files.removeDirectory(path);
    files.rename('/away', path);
    await story.start({ 'log.dirs': '/data,/more,/added' });
    await expectRecords(story);
  }),
);

test('the only voter does not begin a new cluster without its metadata, even if no mounted volume has a partition', () =>
  withBroker({ 'log.dirs': '/data,/more' }, async (story) => {
    await story.createTopic('orders');
    await story.stop();
    story.host.platform.files.rename('/data', '/away');
    await expect(story.start()).rejects.toThrow('/data/meta.properties is missing, but /more belongs to an existing cluster');
    story.host.platform.files.rename('/away', '/data');
    await story.start();
  }));

test('a node without any of its volumes does not start if it may not create a cluster', () =>
  withBroker({}, async (story) => {
    const declared = { 'millrace.auto.create.cluster.enable': 'false' };
    await fill(story);
    await story.stop();
    const { files } = story.host.platform;
    files.rename('/data', '/away');
    await expect(story.start(declared)).rejects.toThrow('/data is empty, and millrace.auto.create.cluster.enable=false');
    files.rename('/away', '/data');
    await story.start({ ...declared, 'log.dirs': '/data,/added' });
    await expectRecords(story);
  }));

test('a node does not start without a volume whose replacement fails at once', () =>
  withBroker({ 'log.dirs': '/data,/more' }, async (story) => {
    expectLoggedErrors(...ofFailedDisks);
    await fill(story);
    await story.stop();
    const { files } = story.host.platform;
    files.rename('/more', '/away');
    story.host.disk.failNext('open', 'EIO', '/more/log-start-offset-checkpoint');
    await expect(story.start()).rejects.toThrow('/more was empty, and the only replica of bills-0 is missing');
    expect(story.host.logger.lines.join()).toContain('log directory is offline');
    await files.removeDirectory('/more');
    files.rename('/away', '/more');
    await story.start();
    await expectRecords(story);
  }));

test('a node does not start if a volume returns and hides the only replica', () =>
  withBroker({ 'log.dirs': '/data,/more' }, async (story) => {
    const { files } = story.host.platform;
    await story.stop();
    files.rename('/more', '/volume');
    await story.start();
    await fill(story);
    await story.stop();
    files.rename('/more', '/hidden');
    files.rename('/volume', '/more');
    await expect(story.start()).rejects.toThrow('has run without the volume of /more, and the only replica of bills-0 is missing');
    files.rename('/hidden/bills-0', '/more/bills-0');
    await story.start();
    await story.wait(3000);
    await expectRecords(story);
  }));

test('a node warns when an only replica starts empty on a replaced disk', () =>
  withBroker({ 'log.dirs': '/data,/more' }, async (story) => {
    await fill(story);
    await story.stop();
    const { files } = story.host.platform;
    files.rename('/more', '/broken');
    await expect(story.start()).rejects.toThrow('/more was empty');
    files.removeSync('/more/formatted-automatically');
    await story.start();
    expect(story.host.logger.lines.join()).toContain('WARN the only replica of bills-0 is in no log directory');
  }));

test('a stray is taken back when its topic returns', () =>
  withBroker({}, async (story) => {
    await story.stop();
    const { files } = story.host.platform;
    files.makeDirectory('/older');
    for (const name of files.list(METADATA)) files.replace(`/older/${name}`, files.readAll(`${METADATA}/${name}`));
    await story.start();
    await fill(story);
    const startWith = async (other: string, aside: string): Promise<string[]> => {
      await story.stop();
      files.rename(METADATA, aside);
      files.rename(other, METADATA);
      await story.start();
      return files.list('/data').filter((name) => name.endsWith('-stray'));
    };
    expect(await startWith('/older', '/newer')).toHaveLength(2);
    expect(await startWith('/newer', '/older')).toEqual([]);
    await expectRecords(story);
  }));

/** Node 1 is the only controller, and node 2 a broker with a replica of `orders`. */
function withSeparateBroker(run: (story: ClusterStory) => Promise<void>): Promise<void> {
  const story = new ClusterStory(new Simulation(1), 2, { 'controller.quorum.voters': '1@n1:9093', 'controlled.shutdown.enable': 'false' });
  story.member(2).properties = { 'process.roles': 'broker', listeners: 'PLAINTEXT://n2:9092' };
  const tell = async (): Promise<void> => {
    await story.startAll();
    await story.createTopic('orders', 1, 2);
    await story.produceTo(await story.leaderOf('orders'), 'orders', batch(['one']));
    await run(story);
    expect(story.member(2).host.platform.files.stat('/data/orders-0/00000000000000000000.log')?.size).toBeGreaterThan(0);
  };
  return story.simulation.complete(tell(), { maxTimeMs: 120_000 });
}

test('a broker sets damaged metadata aside, and fetches it again', () =>
  withSeparateBroker(async (story) => {
    expectLoggedErrors('is damaged at offset');
    await story.stop(2);
    const { files } = story.member(2).host.platform;
    flipBit(files, SEGMENT, 'orders');
    await story.start(2);
    expect(files.list('/data')).toContainEqual(expect.stringMatching(/^__cluster_metadata-0\.\w+-stray$/));
  }));

test('a broker without metadata of its own refuses an empty quorum', () =>
  withSeparateBroker(async (story) => {
    for (const id of [2, 1]) await story.stop(id);
    await story.member(2).host.platform.files.removeDirectory(METADATA);
    story.member(1).directory = '/new';
    await story.start(1);
    for (let count = 0; count < 2; count++) await expect(story.start(2)).rejects.toThrow('/data/orders-0 has records');
  }));

test('an only voter without its volume creates a new cluster, unless a setting forbids that', () =>
  withSeparateBroker(async (story) => {
    for (const id of [2, 1]) await story.stop(id);
    story.member(1).directory = '/new';
    story.member(1).properties = { 'millrace.auto.create.cluster.enable': 'false' };
    await expect(story.start(1)).rejects.toThrow('/new is empty, and millrace.auto.create.cluster.enable=false');
    story.member(1).properties = {};
    await story.start(1);
    expect(story.node(1).node.image.topicByName('orders')).toBeUndefined();
  }));

test('a broker stops at the snapshot of an unrelated quorum, also after a restart', () =>
  withSeparateBroker(async (story) => {
    expectLoggedErrors('stopping: the metadata quorum cannot go on: the leader has a snapshot with none');
    story.simulation.network.partition('n1', 'n2');
    await story.stop(1);
    Object.assign(story.member(1), { directory: '/new', properties: { ...snapshots, 'metadata.max.retention.bytes': '0' } });
    await story.start(1);
    for (const topic of ['a', 'b', 'c'])
      await story.ask(1, createTopics, {
        topics: [{ name: topic, numPartitions: 20, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 5000,
      });
    story.simulation.network.heal();
    expect((await story.node(2).failed).message).toContain(`for example from ${METADATA}`);
    await expect(story.start(2)).rejects.toThrow('has a snapshot with none of the topics');
  }));
