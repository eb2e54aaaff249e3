/** The metadata log is truncated below snapshots, and nothing is lost. */
import { describe, expect, test } from 'vitest';
import { loadBrokerConfig } from '@millrace/config';
import { encodeMetadataRecord } from '@millrace/metadata';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { snapshotFileName, writeSnapshot } from '@millrace/raft';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { quorumOptions } from '../../src/node/part-options.js';
import { openMetadataLog } from '../../src/quorum/metadata-log.js';
import { MetadataStore } from '../../src/quorum/metadata-store.js';
import { QuorumLog } from '../../src/quorum/quorum-log.js';
import { embeddedDefaults } from '../../src/start-broker.js';
import { deleteTopics, metadata } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, withBroker, type Story, valuesIn } from '../story.js';

const snapshotsOf = (story: Story) =>
  story.host.platform.files
    .list('/data/__cluster_metadata-0')
    .filter((name) => name.endsWith('.checkpoint') && !name.startsWith('0'.repeat(20)));
const topicsOf = async (story: Story) =>
  (await story.request(metadata, { topics: null })).topics.map(({ name }) => name ?? '').toSorted((a, b) => a.localeCompare(b));

describe('snapshots of the metadata log', () => {
  test.each([
    ['a restart', (story: Story) => story.restart()],
    ['a kill', (story: Story) => story.killAndStart()],
  ])('are written after a number of bytes, replace older ones, and are used by %s', (_what, again) =>
    withBroker({ 'metadata.log.max.record.bytes.between.snapshots': '2000', 'metadata.max.retention.bytes': '0' }, async (story) => {
      const names = Array.from({ length: 30 }, (_, index) => `topic-${String(index).padStart(2, '0')}`);
      for (const name of names) await story.createTopic(name, { 'retention.ms': '5000' });
      await story.request(deleteTopics, { topics: [{ name: 'topic-00', topicId: ZERO_UUID }], timeoutMs: 1000 });
      await story.wait(100);
      expect(snapshotsOf(story)).toHaveLength(1);
      const before = await topicsOf(story);
      expect(before).toEqual(names.slice(1));
      await again(story);
      expect(await topicsOf(story)).toEqual(before);
      expect(story.node.node.logs.get('topic-29', 0)!.config.retentionMs).toBe(5000);
      expect(await story.produceTo('topic-29', 0, batch(['a']))).toMatchObject({ errorCode: 0 });
    }),
  );

  test('are written after metadata.log.max.snapshot.interval.ms, and when a start finds a long log', () =>
    withBroker({ 'metadata.log.max.snapshot.interval.ms': '60000' }, async (story) => {
      await story.createTopic('a');
      expect(snapshotsOf(story)).toEqual([]);
      await story.wait(61_000);
      await story.createTopic('b');
      await story.wait(100);
      expect(snapshotsOf(story)).toHaveLength(1);
      await story.restart();
      expect(await topicsOf(story)).toEqual(['a', 'b']);
    }));

  test('give an image at the offset of their last record, which is the one before their end', () =>
    withBroker({ 'metadata.log.max.snapshot.interval.ms': '60000' }, async (story) => {
      await story.wait(61_000);
      await story.createTopic('t');
      await story.wait(100);
      const { metrics } = story.node.node.quorum;
      await story.stop();
      const { platform } = story.host;
      const properties = embeddedDefaults({ directory: '/data', host: 'broker', port: 9092 });
      const { config } = loadBrokerConfig({ properties, overrides: [] });
      const store = new MetadataStore(platform.files, '/data', '/data/__cluster_metadata-0');
      const { log, committed } = await openMetadataLog(platform, config, store, true);
      const offsets: number[] = [];
      const options = { ...quorumOptions(config), committed };
      await new QuorumLog(platform, log, store, options, metrics, ({ image }) => offsets.push(image.offset)).load();
      log.abandon();
      expect(offsets).toEqual([store.snapshots().at(-1)!.endOffset - 1]);
      await story.start();
    }));

  test('replace a log that ends before them', () =>
    withBroker({ 'metadata.log.max.record.bytes.between.snapshots': '2000' }, async (story) => {
      for (let index = 0; index < 30; index++) await story.createTopic(`t${index}`);
      await story.wait(100);
      const topics = await topicsOf(story);
      await story.stop();
      const { files } = story.host.platform;
      const directory = '/data/__cluster_metadata-0';
      for (const name of files.list(directory)) if (name.endsWith('.log')) files.removeSync(`${directory}/${name}`);
      await expect(story.start()).rejects.toThrow('records were committed');
      files.removeSync(`${directory}/committed-offset`);
      await story.start();
      const kept = await topicsOf(story);
      expect(kept.length).toBeGreaterThan(20);
      expect(topics).toEqual(expect.arrayContaining(kept));
      await story.createTopic('new');
      await story.killAndStart();
      expect(await topicsOf(story)).toEqual([...kept, 'new'].toSorted((a, b) => a.localeCompare(b)));
    }));

  test('replace a log that has other records of an older epoch, because a crash came before it was emptied', () =>
    withBroker({}, async (story) => {
      await story.createTopic('committed');
      const { image, quorum } = story.node.node;
      const { kraftVersion, voters } = quorum;
      const records = image.toRecords().map(encodeMetadataRecord);
      const id = { endOffset: image.offset + 1, epoch: quorum.epoch + 1 };
      await story.createTopic('uncommitted');
      await story.stop();
      const snapshot = writeSnapshot({ lastContainedLogTimestamp: 0, kraftVersion, voters, records }, id, 0);
      story.host.platform.files.replace(`/data/__cluster_metadata-0/${snapshotFileName(id)}`, snapshot);
      await story.start();
      expect(await topicsOf(story)).toEqual(['committed']);
      expect(story.node.node.quorum.logStartOffset).toBe(id.endOffset);
    }));

  test('do not bring back a topic that was deleted after them and created again', () =>
    withBroker({ 'metadata.log.max.snapshot.interval.ms': '60000' }, async (story) => {
      await story.createTopic('t');
      await story.wait(61_000);
      await story.createTopic('other');
      await story.wait(100);
      expect(snapshotsOf(story)).toHaveLength(1);
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['new']));
      await story.restart();
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:new']);
    }));

  test('are due after a start if the log is long enough', () =>
    withBroker({}, async (story) => {
      for (let index = 0; index < 10; index++) await story.createTopic(`t${index}`);
      await story.restart({ 'metadata.log.max.record.bytes.between.snapshots': '1000', 'metadata.max.retention.bytes': '0' });
      await story.wait(100);
      expect(snapshotsOf(story)).toHaveLength(1);
    }));
});

describe('the retention of the metadata log', () => {
  const often = { 'metadata.log.max.snapshot.interval.ms': '60000' };
  const endOf = (name: string): number => Number.parseInt(name, 10);

  /** Writes a snapshot every 61 seconds. */
  async function writeSnapshots(story: Story, count: number): Promise<void> {
    for (let index = 0; index < count; index++) {
      await story.wait(61_000);
      await story.createTopic(`t${story.node.node.image.offset}`);
    }
    await story.wait(100);
  }

  test('keeps all snapshots and records within its limits', () =>
    withBroker(often, async (story) => {
      await writeSnapshots(story, 4);
      expect([snapshotsOf(story).length, story.node.node.quorum.logStartOffset]).toEqual([4, 0]);
    }));

  test.each([
    ['metadata.max.retention.ms', '130000'],
    ['metadata.max.retention.bytes', '8000'],
  ])('deletes the oldest snapshots and the segments below them by %s', (name, limit) =>
    withBroker(
      { ...often, [name]: limit, 'internal.metadata.log.segment.bytes': '1000', 'internal.metadata.delete.delay.millis': '0' },
      async (story) => {
        await writeSnapshots(story, 9);
        const kept = snapshotsOf(story).toSorted();
        expect(kept.length).toBeOneOf([2, 3, 4, 5, 6]);
        expect(story.node.node.quorum.logStartOffset).toBe(endOf(kept[0]!));
        expect(
          story.host.platform.files.list('/data/__cluster_metadata-0').filter((file) => file.startsWith(`${'0'.repeat(20)}.log`)),
        ).toEqual([]);
        await story.killAndStart();
        expect(await topicsOf(story)).toHaveLength(9);
      },
    ),
  );

  test.each([
    ['104857600', 0],
    ['0', 1],
  ])('with metadata.max.retention.bytes=%s, a node that was away fetches %i snapshots', (limit, fetched) =>
    tellCluster(3, { 'metadata.log.max.record.bytes.between.snapshots': '1000', 'metadata.max.retention.bytes': limit }, async (story) => {
      await story.createTopic('first');
      await story.wait(500);
      await story.stop(3);
      await story.wait(3000);
      for (let index = 0; index < 15; index++) await story.createTopic(`t${index}`, 1, 2);
      // A snapshot that the leader is still writing would outdate the fetched one.
      await story.wait(1000);
      await story.restart(3);
      const { image, quorum } = story.node(3).node;
      // The start loads its own snapshot first.
      expect([image.topics.byId.size, quorum.metrics.loadedSnapshots]).toEqual([16, 1 + fetched]);
    }),
  );
});

test.each(['open', 'read'])('a node that is behind asks again if the leader cannot %s its snapshot', (call) =>
  tellCluster(3, { 'metadata.log.max.record.bytes.between.snapshots': '1000', 'metadata.max.retention.bytes': '0' }, async (story) => {
    expectLoggedErrors('cannot read a metadata snapshot');
    await story.stop(3);
    await story.wait(3000);
    for (let index = 0; index < 15; index++) await story.createTopic(`t${index}`, 1, 2);
    await story.wait(1000);
    story.member(story.node(1).node.quorum.leaderId).host.disk.failNext(call, 'EIO', '.checkpoint');
    await story.restart(3);
    expect(story.node(3).node.image.topics.byId.size).toBe(15);
  }),
);
