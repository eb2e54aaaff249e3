/** A leader epoch checkpoint that is older than its log. */
import { nodeCompute, nodeRandom, nodeTimers } from '@millrace/platform';
import { memoryFiles, memoryLogger } from '@millrace/platform/memory';
import { RecordBatchBuilder } from '@millrace/protocol';
import { defaultLogConfig, formatDirectory, LogManager } from '@millrace/storage';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect } from 'vitest';
import { START_MS } from './world.js';

const CHECKPOINT = '/data/orders-0/leader-epoch-checkpoint';

knownBug('a batch is intact although the checkpoint lacks its epoch', 'a batch has leader epoch 1, expected 0', async () => {
  const files = memoryFiles();
  const clock = { now: () => START_MS, monotonic: () => 0 };
  const logger = memoryLogger(clock);
  const platform = { clock, files, logger, timers: nodeTimers(), random: nodeRandom(), compute: nodeCompute() };
  const options = { platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1, configOf: () => defaultLogConfig };
  formatDirectory(files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  const first = await LogManager.open(options);
  const log = first.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: defaultLogConfig });
  for (const leaderEpoch of [0, 1, 2]) {
    const builder = new RecordBatchBuilder({});
    builder.append(START_MS, null, Uint8Array.of(1));
    log.append(builder.build().slice(), { leaderEpoch, origin: 'client', now: START_MS });
  }
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  await first.shutdown(1);
  // A crash leaves no summary that would contradict the checkpoint.
  await files.remove('/data/.kafka_cleanshutdown');
  for (const name of files.list('/data/orders-0')) if (name.startsWith('segment-')) await files.remove(`/data/orders-0/${name}`);
  files.replace(CHECKPOINT, Buffer.from('0\n2\n0 0\n2 2\n'));
  const second = await LogManager.open(options);
  await second.get('orders', 0).damage.verify();
  await second.shutdown(1);
  const reports = logger.lines.filter((line) => line.includes('found damaged records'));
  expect(reports, reports.join()).toEqual([]);
});
