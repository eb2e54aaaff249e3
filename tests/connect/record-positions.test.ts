import { startBroker } from '@millrace/broker';
import { defineSource, startWorker } from '@millrace/connect';
import { testSource } from '@millrace/connect/testing';
import { nodePlatform } from '@millrace/platform';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { workerProperties } from './worker-properties.js';

const sourcePartition = { file: 'a' };
const storedAt = (at) => [{ partition: sourcePartition, offset: { at } }];
const advice = (member) => `and a restart may repeat or skip records; set ${member}, or pass null if you mean that`;
const noPartition = `a record of a source has no sourcePartition, so its offset is not stored, ${advice('sourcePartition')}`;
const noOffset = `a record of a source has no sourceOffset, so it removes the stored offset of its sourcePartition, ${advice('sourceOffset')}`;

/** Each member is given, null or omitted. The partition's stored offset is 1 when the record comes. */
const cases = [
  [{ sourcePartition, sourceOffset: { at: 2 } }, storedAt(2), []],
  [{ sourcePartition, sourceOffset: null }, [], []],
  [{ sourcePartition }, [], [noOffset]],
  [{ sourcePartition: null, sourceOffset: { at: 2 } }, storedAt(1), []],
  [{ sourcePartition: null, sourceOffset: null }, storedAt(1), []],
  [{ sourcePartition: null }, storedAt(1), []],
  [{ sourceOffset: { at: 2 } }, storedAt(1), [noPartition]],
  [{ sourceOffset: null }, storedAt(1), [noPartition]],
  [{}, storedAt(1), [noPartition]],
];

function setUp(position) {
  const seen = { lines: [], hasReadOn: false };
  const connector = defineSource({
    name: 'Positions',
    version: '1',
    options: {},
    async *read() {
      yield [{ topic: 'out', value: 'a', sourcePartition, sourceOffset: { at: 1 }, flushesOffsets: true }];
      yield ['b', 'c'].map((value) => ({ topic: 'out', value, ...position, flushesOffsets: true }));
      seen.hasReadOn = true;
    },
  });
  const platform = nodePlatform({ log: { level: 'warn', format: 'json', write: (line) => seen.lines.push(JSON.parse(line)) } });
  const warnings = () => seen.lines.filter(({ msg }) => msg.startsWith('a record of a source'));
  return { connector, platform, seen, warnings };
}

test.each(cases)('testSource with records that have %j', async (position, offsets, messages) => {
  const { connector, platform, warnings } = setUp(position);
  const source = await testSource(connector, {}, { platform });
  await source.take(3);
  await source.stop();
  expect(source.offsets).toEqual(offsets);
  expect(warnings()).toMatchObject(messages.map((msg) => ({ msg, topic: 'out' })));
});

describe.each(['disabled', 'enabled'])('a worker with exactly-once %s', (support) => {
  let broker;
  let count = 0;
  beforeAll(async () => {
    broker = await startBroker();
  });
  afterAll(() => broker.stop());

  test.each(cases)('and records that have %j', async (position, offsets, messages) => {
    const { connector, platform, seen, warnings } = setUp(position);
    const name = `source-${count++}`;
    const properties = {
      ...workerProperties(broker.bootstrapServers),
      'group.id': name,
      'config.storage.topic': `${name}-configs`,
      'exactly.once.source.support': support,
    };
    const worker = await startWorker({ properties, platform, connectors: [connector] });
    try {
      const body = JSON.stringify({ 'connector.class': 'Positions' });
      expect((await fetch(`${worker.url}/connectors/${name}/config`, { method: 'PUT', body })).status).toBe(201);
      await expect.poll(() => seen.hasReadOn).toBe(true);
      expect(await (await fetch(`${worker.url}/connectors/${name}/offsets`)).json()).toEqual({ offsets });
      expect(warnings()).toMatchObject(messages.map((msg) => ({ msg, connector: name, task: 0, topic: 'out' })));
    } finally {
      await worker.stop();
    }
  });
});
