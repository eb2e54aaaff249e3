/** Compares the examples in docs/internals/log-format.md with what the program reads and writes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { RecordBatchBuilder } from '@millrace/protocol';
import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { Producer } from '@millrace/producer';

const page = readFileSync(join(import.meta.dirname, '../../docs/internals/log-format.md'), 'utf8');
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** The bytes at the start of each line of the block that contains `text`. Anything after two spaces is a comment. */
function exampleWith(comment: string): number[] {
  const block = page.split('```').find((part) => part.includes(comment)) ?? '';
  return block.split('\n').flatMap((line) =>
    (/^(?:entries)?\s*((?:[0-9a-f]{2} ?)+)(?: {2,}|$)/.exec(line)?.[1] ?? '')
      .split(' ')
      .filter((byte) => byte !== '')
      .map((byte) => Number.parseInt(byte, 16)),
  );
}

const TIMESTAMP = 1_700_000_000_000;

describe('docs/internals/log-format.md', () => {
  test('shows the same batch that the builder creates', () => {
    const builder = new RecordBatchBuilder({ baseOffset: 0, partitionLeaderEpoch: 0 });
    builder.append(TIMESTAMP, bytes('k'), bytes('hello'));
    const batch = [...builder.build()];
    expect(batch).toHaveLength(74);
    expect(exampleWith('CRC-32C of all that follows')).toEqual(batch);
  });

  test('shows the same bytes that a broker stores for that record', async () => {
    const files = memoryFiles();
    const broker = await startBroker({ platform: { ...nodePlatform({ log: { level: 'silent' } }), files }, directory: '/data' });
    const producer = new Producer({ bootstrapServers: broker.bootstrapServers, enableIdempotence: false });
    await producer.send({ topic: 'orders', key: 'k', value: 'hello', timestamp: TIMESTAMP });
    await producer.close();
    await broker.stop();
    expect([...files.readAll('/data/orders-0/00000000000000000000.log')]).toEqual(exampleWith('CRC-32C of all that follows'));
  });

  test('explains the index lookup correctly', () => {
    const entries = exampleWith('read batches from here');
    expect(entries).toHaveLength(24);
    const view = new DataView(Uint8Array.from(entries).buffer);
    const read = [0, 8, 16].map((at) => [1000 + view.getInt32(at), view.getInt32(at + 4)]);
    expect(read).toEqual([
      [1096, 4160],
      [1200, 8336],
      [1300, 12512],
    ]);
    for (const [offset, position] of read) expect(page).toContain(`offset ${offset} at ${position}`);
  });

  test('names every file in a partition and in a log directory', async () => {
    const files = memoryFiles();
    const broker = await startBroker({ platform: { ...nodePlatform({ log: { level: 'silent' } }), files }, directory: '/data' });
    const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
    await producer.send({ topic: 'orders', value: 'hello' });
    await producer.close();
    await broker.stop();
    const kindOf = (name: string): string => name.replace(/^(segment-)?\d{20}(\.[\d-]+)?|^log-[\w-]{22}-from-\d+/, '');
    const names = [
      ...files.list('/data').filter((name) => !/^(orders|__consumer)/.test(name)),
      ...files.list('/data/orders-0').map(kindOf),
    ];
    for (const name of names) expect(page, name).toContain(name);
  });
});
