/** After a crash a log can have records that were written but not flushed. */
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { RecordBatchBuilder } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { Partition } from '../../src/replication/partition.js';
import { openOrders, registration, testNode } from './replica-node.js';

const NOW_MS = 1_760_000_000_000;

test('flushes them with flush.messages=1, so that consumers and retried batches do not wait', async () => {
  const environment = { ...nodePlatform({ log: { level: 'error' } }), files: memoryFiles() };
  const before = await openOrders(environment, 0, { flushMessages: Number.MAX_SAFE_INTEGER });
  const batch = new RecordBatchBuilder({ producerId: 7, producerEpoch: 0, baseSequence: 0 });
  batch.append(NOW_MS, null, new Uint8Array(10));
  const bytes = batch.build().slice();
  before.append(bytes.slice(), { leaderEpoch: 0, origin: 'client', now: NOW_MS });
  await before.whenWritten(1);
  before.abandon();

  const partition = new Partition(await openOrders(environment, 0, { flushMessages: 1 }), testNode());
  partition.update(registration({ leaderEpoch: 1 }));
  expect(partition.log.logEndOffset).toBe(1);
  expect(partition.append(bytes.slice(), 'client', NOW_MS)).toMatchObject({ duplicate: true, baseOffset: 0 });
  const errorCode = await new Promise<number>((resolve) => partition.writes.whenCommitted(1, resolve));
  expect(errorCode).toBe(0);
  expect(partition.log).toMatchObject({ flushedOffset: 1, highWatermark: 1 });
});
