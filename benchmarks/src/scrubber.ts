/** `npm run bench -- scrubber`: the share of one core that the scrubber takes at its default pace. A broker that is limited by its core loses at most that. */
import { rm } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { nodePlatform } from '@millrace/platform';
import { RecordBatchBuilder } from '@millrace/protocol';
import { defaultLogConfig, openLog } from '@millrace/storage';
import { LogScrubber } from '@millrace/storage';
import { workDirectory } from './work-directory.js';

const BYTES_PER_SECOND = 4_194_304;
const MEASURED_MS = 10_000;
const LOG_BYTES = 64 * 2 ** 20;
const MAX_BATCHES = 40_000;

const platform = nodePlatform();
for (const valueBytes of [100, 2000, 16_000, 1_000_000]) {
  const directory = workDirectory(null);
  const offsets = { wasClosed: true, recoveryPoint: 0, logStartOffset: 0, highWatermark: 0 };
  const log = await openLog(platform, { directory, topic: 'orders', partition: 0, topicId: '', config: defaultLogConfig, ...offsets });
  const builder = new RecordBatchBuilder({});
  builder.append(Date.now(), null, new Uint8Array(valueBytes));
  const batch = builder.build();
  while (log.sizeInBytes < LOG_BYTES && log.logEndOffset < MAX_BATCHES)
    log.append(batch.slice(), { leaderEpoch: 0, origin: 'client', now: Date.now() });
  await log.flush();
  // A first pass at full speed lets the compiler finish.
  await log.damage.verify();
  const scrubber = new LogScrubber(platform, () => [log], 0);
  scrubber.updateSettings({ bytesPerSecond: BYTES_PER_SECOND, intervalMs: 100 });
  await setTimeout(2000);
  const before = process.cpuUsage();
  await setTimeout(MEASURED_MS);
  const { user, system } = process.cpuUsage(before);
  scrubber.stop();
  console.log(`batches of ${batch.length} bytes: ${((user + system) / 10 / MEASURED_MS).toFixed(2)} % of one core`);
  await log.close();
  await rm(directory, { recursive: true });
}
