import { ErrorCode } from '@millrace/protocol';
import type { Log } from '@millrace/storage';
import { expect, test } from 'vitest';
import { Partition } from '../../src/replication/partition.js';
import { registration, testNode } from './replica-node.js';

/** The members of a log that a partition uses. */
class FakeLog {
  readonly topic = 't';
  readonly topicId = '';
  readonly partition = 0;
  readonly damage = {};
  readonly config: { flushMessages: number; minInSyncReplicas: number };
  highWatermark = 0;
  writtenOffset = 0;
  durableOffset = 0;
  logEndOffset = 10;
  failure: Error | null = null;
  onWritten: (() => void) | null = null;
  onTakenBack: (() => void) | null = null;

  constructor(flushMessages: number) {
    this.config = { flushMessages, minInSyncReplicas: 1 };
  }

  assignEpochStart(): void {}

  flush(): Promise<void> {
    return Promise.resolve();
  }

  updateHighWatermark(offset: number): boolean {
    const moved = offset > this.highWatermark;
    this.highWatermark = offset;
    return moved;
  }

  write(offset: number): void {
    this.writtenOffset = offset;
    this.onWritten!();
  }

  fail(): void {
    this.failure = new Error('EIO');
    this.logEndOffset = this.writtenOffset;
    this.onTakenBack!();
  }
}

function partitionWith(flushMessages: number) {
  const log = new FakeLog(flushMessages);
  const partition = new Partition(log as unknown as Log, testNode());
  partition.update(registration());
  const results: string[] = [];
  const waitFor = (offset: number) => partition.writes.whenCommitted(offset, (errorCode) => results.push(`${offset}: ${errorCode}`));
  return { log, results, waitFor };
}

test('acknowledges a retried batch together with the first one', () => {
  const { log, results, waitFor } = partitionWith(1000);
  // The batch that ends at 4 is sent again while the one that ends at 8 is waited for.
  for (const offset of [4, 8, 4]) waitFor(offset);
  log.write(5);
  expect(results).toEqual(['4: 0', '4: 0']);
});

test('an offline follower returns a storage error for a response without records, and keeps its high watermark', () => {
  const log = new FakeLog(1000);
  const partition = new Partition(log as unknown as Log, testNode());
  partition.update(registration({ leader: 2, replicas: [2, 1] }));
  log.write(5);
  log.fail();
  expect([partition.appendAsFollower(new Uint8Array(0), 5, 0), log.highWatermark]).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, 0]);
});

test('fails the appends that were lost when the log failed', () => {
  const { log, results, waitFor } = partitionWith(1000);
  for (const offset of [4, 8]) waitFor(offset);
  log.write(5);
  log.fail();
  expect(results).toEqual(['4: 0', `8: ${ErrorCode.KAFKA_STORAGE_ERROR}`]);
});

test('fails requests for records that were written and never flushed, before and after the log failed', () => {
  const { log, results, waitFor } = partitionWith(1);
  log.write(5);
  waitFor(5);
  log.fail();
  waitFor(5);
  expect(results).toEqual([`5: ${ErrorCode.KAFKA_STORAGE_ERROR}`, `5: ${ErrorCode.KAFKA_STORAGE_ERROR}`]);
});

test('a leader whose log failed removes no follower from the in-sync set, because only the followers still have the records', () => {
  const log = new FakeLog(1000);
  const node = testNode();
  const partition = new Partition(log as unknown as Log, node);
  partition.update(registration({ replicas: [1, 2] }));
  log.write(5);
  log.fail();
  node.nowMs += node.maxLagMs + 1;
  partition.dropLaggingReplicas();
  expect(node.requested).toEqual([]);
});
