/** A failed file call takes the log and its log directory offline. Callers get an error and no exception. */
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { defaultLogConfig, formatDirectory, LogManager, type Log } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, drain, START_MS } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks);

const config = { ...defaultLogConfig, segmentBytes: 300 };
const everything = { upTo: 'logEnd', minOneBatch: true } as const;
const transactional = { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true };

interface Context {
  manager: LogManager;
  log: Log;
  node: SimulatedNode;
}

async function onSimulatedDisk(story: (context: Context) => Promise<void>): Promise<void> {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const { platform } = node;
  const run = async (): Promise<void> => {
    formatDirectory(platform.files, '/disk', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
    const manager = await LogManager.open({ platform, directories: ['/disk'], clusterId: 'cluster', nodeId: 1 });
    const log = manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
    log.append(batchOf(['a', 'b']), asClient);
    await log.whenWritten(2);
    await story({ manager, log, node });
    await manager.shutdown(1);
  };
  await simulation.complete(run(), { maxTimeMs: 60_000 });
}

describe('a failed file call', () => {
  test('in a fetch returns KAFKA_STORAGE_ERROR and takes the log offline', () =>
    onSimulatedDisk(async ({ manager, log, node }) => {
      node.disk.failNext('read', 'EACCES', '.log');
      expect(log.read(0, 1000, everything)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, records: null });
      expect(log.failure?.message).toContain('EACCES');
      expect(manager.directories[0]!.error).toBe(log.failure);
      expect(log.append(batchOf(['c']), asClient).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    }));

  test('makes later flushes and truncations fail, although the disk works again', () =>
    onSimulatedDisk(async ({ log, node }) => {
      node.disk.failNext('read', 'EACCES', '.log');
      log.read(0, 1000, everything);
      await expect(log.flush()).rejects.toBe(log.failure);
      expect(() => log.truncateTo(0)).toThrow('EACCES');
      expect(log.logEndOffset).toBe(2);
    }));

  test('rejects a flush that is under way', () =>
    onSimulatedDisk(async ({ log, node }) => {
      const flushed = log.flush();
      node.disk.failNext('read', 'EACCES', '.log');
      log.read(0, 1000, everything);
      await expect(flushed).rejects.toThrow('EACCES');
    }));

  test('while rolling a segment fails the append', () =>
    onSimulatedDisk(async ({ log, node }) => {
      log.append(batchOf(['c'], { producerId: 1, producerEpoch: 0, baseSequence: 0 }), asClient);
      await log.whenWritten(3);
      node.disk.failNext('open', 'EACCES', '.snapshot');
      expect(log.append(batchOf(['x'.repeat(60)]), asClient).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
      expect(log.failure?.message).toContain('EACCES');
      expect(log.logEndOffset).toBe(3);
    }));

  test('in a look-up by time returns null', () =>
    onSimulatedDisk(async ({ log, node }) => {
      node.disk.failNext('read', 'EACCES', '.log');
      expect(drain(log.offsetForTimestamp(0))).toBeNull();
      expect(log.failure?.message).toContain('EACCES');
    }));

  test('rejects waiting appends and takes the log directory offline', () =>
    onSimulatedDisk(async ({ manager, log, node }) => {
      let endAfterRevert = -1;
      log.onTakenBack = () => (endAfterRevert = log.logEndOffset);
      log.append(batchOf(['c']), asClient);
      node.disk.failNext('write', 'EIO', '.log');
      await expect(log.whenWritten(3)).rejects.toThrow('EIO');
      expect(endAfterRevert).toBe(2);
      expect(manager.directories[0]!.error).toBe(log.failure);
    }));

  test('leaves open transactions hidden, also if the producers cannot be read again', () =>
    onSimulatedDisk(async ({ log, node }) => {
      log.append(batchOf(['open'], transactional), asClient);
      await log.whenWritten(3);
      log.updateHighWatermark(3);
      expect(log.lastStableOffset).toBe(2);
      log.append(batchOf(['c']), asClient);
      node.disk.faults.brokenPath = '/disk';
      await expect(log.whenWritten(4)).rejects.toThrow('EIO');
      node.disk.faults.brokenPath = null;
      expect(log.lastStableOffset).toBe(2);
    }));

  test('in the index of aborted transactions does not matter, because it stays in memory', () =>
    onSimulatedDisk(async ({ log, node }) => {
      log.append(batchOf(['aborted'], transactional), asClient);
      log.append(buildEndTransactionMarker({ type: 'ABORT', ...transactional, coordinatorEpoch: 0, timestamp: START_MS }), asCoordinator);
      log.roll();
      await log.flush();
      expect(log.collectAborted(0, 4)).toEqual([{ producerId: 1, firstOffset: 2 }]);
      log.segments.at(0)!.transactionIndex.releaseMemory();
      node.disk.failNext('read', 'EIO', '.txnindex');
      expect(log.collectAborted(0, 4)).toEqual([{ producerId: 1, firstOffset: 2 }]);
    }));
});
