/** The translation of offsets: never too high, and as precise as the entries allow. */
import { expect, test } from 'vitest';
import { OffsetTranslation } from '../src/offset-syncs.js';
import { decodeOffsetSync, encodeCheckpoint, encodeHeartbeat, encodeOffsetSync } from '../src/records.js';

const orders = { topic: 'orders', partition: 0 };

test('translates positions with the last entry before them', () => {
  const translation = new OffsetTranslation();
  expect(translation.translate(orders, 5)).toBeNull();
  for (const [upstream, downstream] of [
    [100, 0],
    [200, 90],
    [300, 190],
  ] as const)
    translation.add({ ...orders, upstream, downstream });
  expect([99, 100, 101, 200, 250, 300, 999].map((offset) => translation.translate(orders, offset))).toEqual([null, 0, 1, 90, 91, 190, 191]);
  expect(translation.translate({ ...orders, partition: 1 }, 100)).toBeNull();
});

test('forgets the entries of a topic that was created again', () => {
  const translation = new OffsetTranslation();
  translation.add({ ...orders, upstream: 100, downstream: 100 });
  translation.add({ ...orders, upstream: 10, downstream: 110 });
  expect(translation.translate(orders, 100)).toBe(111);
  translation.add({ ...orders, upstream: 20, downstream: 5 });
  expect(translation.translate(orders, 10)).toBeNull();
});

test('keeps few entries, and is precise near the end', () => {
  const translation = new OffsetTranslation();
  const last = 1_000_000;
  for (let offset = 0; offset <= last; offset += 90 + (offset % 7)) translation.add({ ...orders, upstream: offset, downstream: offset });
  for (const lag of [0, 50, 1_000, 20_000, 500_000]) {
    const translated = translation.translate(orders, last - lag)!;
    expect(translated).toBeLessThanOrEqual(last - lag);
    expect(last - translated).toBeLessThanOrEqual(lag * 1.5 + 200);
  }
});

test('remembers all entries of a steady copy', () => {
  const translation = new OffsetTranslation();
  const entries = [{ ...orders, upstream: 7, downstream: 0 }];
  for (let index = 1; index < 2_000; index++) {
    const { upstream, downstream } = entries.at(-1)!;
    entries.push({ ...orders, upstream: upstream + (index % 300 === 0 ? 40 : 11), downstream: downstream + (index % 170 === 0 ? 3 : 11) });
  }
  for (const entry of entries) translation.add(entry);
  expect(entries.map(({ upstream }) => [0, 1, 10].map((ahead) => translation.translate(orders, upstream + ahead)))).toEqual(
    entries.map(({ downstream }) => [downstream, downstream + 1, downstream + 1]),
  );
});

test('writes the bytes of Apache', () => {
  const hex = ({ key, value }: { readonly key: Uint8Array; readonly value: Uint8Array }): string[] =>
    [key, value].map((bytes) => Buffer.from(bytes).toString('hex'));
  const sync = { topic: 'é', partition: 3, upstream: 5, downstream: 2 ** 40 };
  expect(hex(encodeOffsetSync(sync))).toEqual(['0002c3a900000003', '00000000000000050000010000000000']);
  const { key, value } = encodeOffsetSync(sync);
  expect(decodeOffsetSync(key, value)).toEqual(sync);
  expect(hex(encodeCheckpoint({ group: 'g', topic: 't', partition: 1, upstream: 2, downstream: 3, metadata: 'm' }))).toEqual([
    '000167000174' + '00000001',
    '0000' + '0000000000000002' + '0000000000000003' + '00016d',
  ]);
  expect(hex(encodeHeartbeat('a', 'b', 1))).toEqual(['000161000162', '00000000000000000001']);
});
