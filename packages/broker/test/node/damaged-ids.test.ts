/** Damage to `partition.metadata` and `meta.properties` is repaired, or stops the node with a remedy. It never changes an ID in silence. */
import { memoryFiles } from '@millrace/platform/memory';
import { readMetaProperties, writeMetaProperties } from '@millrace/storage';
import { expect, test } from 'vitest';
import { batch, type Story, valuesIn, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

const TOPIC_FILE = '/data/orders-0/partition.metadata';
const properties = { version: 1, clusterId: 'MkU3OEVBNTcwNTJENDM2Qk', nodeId: 1, directoryId: 'J8aAPcfLQt2bqs1JT_rMgQ' };

async function withRecord(story: Story) {
  await story.createTopic('orders');
  await story.produceTo('orders', 0, batch(['a']));
  await story.stop();
  return story.host.platform.files;
}

const valuesOf = async (story: Story) => valuesIn((await story.fetchFrom('orders', 0, 0)).records);

test.each([
  ['another character', (text) => text.slice(0, -5) + (text.at(-5) === 'x' ? 'y' : 'x') + text.slice(-4)],
  ['garbage', () => 'garbage'],
  ['nothing', () => ''],
  ['no file', () => null],
])('restores a partition.metadata with %s', (_, change) =>
  withBroker({}, async (story) => {
    const files = await withRecord(story);
    const intact = Buffer.from(files.readAll(TOPIC_FILE)).toString();
    const damaged = change(intact);
    if (damaged === null) files.removeSync(TOPIC_FILE);
    else files.replace(TOPIC_FILE, Buffer.from(damaged));
    await story.start();
    expect(await valuesOf(story)).toEqual(['0:a']);
    expect(Buffer.from(files.readAll(TOPIC_FILE)).toString()).toBe(intact);
  }),
);

test('a partition without any topic ID is set aside with a remedy, which brings its records back', () =>
  withBroker({}, async (story) => {
    expectLoggedErrors('has no topic ID in its partition.metadata; moved to');
    const files = await withRecord(story);
    const intact = files.readAll(TOPIC_FILE);
    for (const name of files.list('/data/orders-0')) if (/^(log-|partition)/.test(name)) files.removeSync(`/data/orders-0/${name}`);
    await story.start();
    expect(story.host.logger.lines.join('\n')).toContain('orders-0 has no topic ID in its partition.metadata');
    await story.stop();
    files.replace(`/data/${files.list('/data').find((name) => name.endsWith('-stray'))}/partition.metadata`, intact);
    await story.start();
    expect(await valuesOf(story)).toEqual(['0:a']);
  }));

/** Only partition 0 has been written, so the names of the others are on the disk and their topic IDs are not. */
async function withUnwrittenPartitions(story: Story) {
  await story.createTopic('orders', {}, 3);
  await story.produceTo('orders', 0, batch(['a']));
  for (const partition of [1, 2]) story.host.platform.files.syncDirectory(`/data/orders-${partition}`);
}

const straysOf = (story: Story) => story.host.platform.files.list('/data').filter((name) => name.endsWith('-stray'));

test('partitions whose topic ID a power failure has taken before their first record are created again without a warning', () =>
  withBroker({}, async (story) => {
    await withUnwrittenPartitions(story);
    await story.cutPowerAndStart();
    expect(straysOf(story)).toEqual([]);
    expect(story.host.logger.lines.filter((line) => /WARN.*orders/.test(line))).toEqual([]);
    expect(await valuesOf(story)).toEqual(['0:a']);
    await story.produceTo('orders', 1, batch(['b']));
    await story.cutPowerAndStart();
    expect(valuesIn((await story.fetchFrom('orders', 1, 0)).records)).toEqual(['0:b']);
    expect(straysOf(story)).toEqual([]);
  }));

test('a directory without a topic ID is kept if a renamed segment in it has records', () =>
  withBroker({}, async (story) => {
    await withUnwrittenPartitions(story);
    const segment = story.host.platform.files.readAll('/data/orders-0/00000000000000000000.log');
    story.host.platform.files.replace('/data/orders-2/00000000000000000000.log.saved', segment);
    await story.cutPowerAndStart();
    expect(straysOf(story)).toEqual([expect.stringMatching(/^orders-2/)]);
    expect(story.host.platform.files.readAll(`/data/${straysOf(story)[0]}/00000000000000000000.log.saved`)).toEqual(segment);
  }));

test('formatting a controller that has lost its meta.properties keeps its vote and its records', () =>
  withBroker({}, async (story) => {
    const files = await withRecord(story);
    const before = readMetaProperties(files, '/data');
    files.removeSync('/data/meta.properties');
    await story.start();
    expect(readMetaProperties(files, '/data').directoryId).toBe(before.directoryId);
    expect(await valuesOf(story)).toEqual(['0:a']);
  }));

function reading(change: (bytes: Buffer) => Uint8Array) {
  const files = memoryFiles();
  files.makeDirectory('/data');
  writeMetaProperties(files, '/data', properties);
  files.replace('/data/meta.properties', change(Buffer.from(files.readAll('/data/meta.properties'))));
  try {
    const { clusterId, directoryId } = readMetaProperties(files, '/data');
    return `${clusterId} ${directoryId}`;
  } catch (error) {
    return error.message;
  }
}

test('no flipped bit and no cut changes the IDs in meta.properties', () => {
  const sameOrRefused = new RegExp(`^${properties.clusterId} ${properties.directoryId}$|Restore the file|Write the line`);
  for (let at = 0; at < 110; at++) {
    expect(reading((bytes) => bytes.subarray(0, at))).toMatch(sameOrRefused);
    expect(reading((bytes) => bytes.map((byte, index) => (index === at ? byte ^ (1 << (at % 8)) : byte)))).toMatch(sameOrRefused);
  }
});

test('meta.properties names the line to restore, and accepts an ID that an operator has replaced', () => {
  const replacing = (from, to) => reading((bytes) => Buffer.from(bytes.toString().replace(from, to)));
  expect(replacing('MkU3', 'MkU2')).toContain(`Write the line cluster.id=${properties.clusterId} again`);
  expect(replacing(properties.clusterId, 'other')).toBe(`other ${properties.directoryId}`);
  expect(replacing('node.id=1', 'node.id=2')).toBe(`${properties.clusterId} ${properties.directoryId}`);
});
