/** The warning of a scheduler whose process runs out of memory, and its remedy, which needs a real disk. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { Scheduler } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';

test('a scheduler warns at half of the memory, and goes on with stateDir', async () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'millrace-scheduler-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  const broker = await startBroker({ logLevel: 'silent', properties });
  onTestFinished(() => broker.stop());
  const { bootstrapServers } = broker;
  const lines: string[] = [];
  const base = nodePlatform({ log: { level: 'warn', write: (line) => lines.push(line) } });
  let usedMiB = 499;
  const heap = { ...base.heap!, memoryBytes: () => 1_000 * 2 ** 20, residentBytes: () => usedMiB * 2 ** 20 };
  const options = { bootstrapServers, topic: 'mails', platform: { ...base, heap } };
  const warnings = () => lines.filter((line) => line.includes('MLR_SCHEDULER_MEMORY'));
  expect(base.heap!.residentBytes()).toBeGreaterThan(base.heap!.usedBytes());

  await using inMemory = new Scheduler(options);
  await inMemory.start();
  expect(warnings()).toEqual([]);
  usedMiB = 500;
  await expect.poll(warnings).toEqual([expect.stringMatching(/Set stateDir.*mails.*500.*1000/)]);
  await inMemory.close();

  await using producer = new Producer({ bootstrapServers });
  await producer.schedule({ topic: 'mails', value: 'pending' }, { delayMs: 0 });
  await using onDisk = new Scheduler({ ...options, stateDir });
  await onDisk.start();
  await expect.poll(() => broker.readRecords({ topic: 'mails' }).catch(() => [])).toMatchObject([{ valueText: 'pending' }]);
  expect(warnings()).toHaveLength(1);
});
