import { expect, test } from 'vitest';
import { json, long, StreamsBuilder, text, TopologyTestDriver } from '../src/index.js';

const keys = [
  { shop: 'a', sku: 1 },
  { sku: 1, shop: 'a' },
];

function countOf(key) {
  const builder = new StreamsBuilder();
  builder
    .stream('in')
    .groupBy((_id, sale) => sale.item, { key })
    .count({ store: 'counts' })
    .toStream()
    .to('out', { key, value: long() });
  const driver = new TopologyTestDriver(builder.build());
  for (const item of keys) driver.createInputTopic('in').pipeInput('a', { item });
  return driver.createOutputTopic('out', { key, value: long() }).readRecords().at(-1).value;
}

test('fails instead of counting equal keys in two groups, unless their order is declared', () => {
  expect(() => countOf(json())).toThrow('keyOrder: ["shop","sku"]');
  expect(countOf(json({ keyOrder: ['shop', 'sku'] }))).toBe(2);
});

test('stores and copies the keys of an input that has two orders', () => {
  const builder = new StreamsBuilder();
  const key = json();
  builder.table('in', { key, store: 'rows' }).toStream().to('out', { key });
  const driver = new TopologyTestDriver(builder.build());
  const texts = keys.map((one) => JSON.stringify(one));
  for (const one of texts) driver.createInputTopic('in', { key: text() }).pipeInput(one, 1);
  expect(
    driver
      .createOutputTopic('out', { key: text() })
      .readRecords()
      .map((record) => record.key),
  ).toEqual(texts);
});
