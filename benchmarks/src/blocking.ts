/** How long the event loop pauses: in a node under load, and while batches with tens of MB of records are appended and cleaned. */
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { codecByName, ensureCodec, RecordBatchBuilder } from '@millrace/protocol/internal';
import { type AppendOptions, defaultLogCleanerSettings, defaultLogConfig, formatDirectory, type Log, LogManager } from '@millrace/storage';
import { measureNode } from './blocking-node.js';
import { longestTurn } from './longest-turn.js';
import { formatTable } from './table.js';

const BATCHES = 4;
const VALUE_BYTES = 1000;
/** Snappy compresses to a twentieth at best, and the batches should have about 1 MiB. */
const recordBytes = { gzip: 60e6, snappy: 18e6, lz4: 60e6, zstd: 60e6 };

const pauses = await measureNode();
pauses.push(['loading zstd', '', `${(await longestTurn(() => ensureCodec(4))).toFixed(1)} ms`]);
console.log(`${formatTable(['load', 'work done', 'pause'], pauses)}\n`);
const rows: string[][] = [];
for (const [codec, bytes] of Object.entries(recordBytes)) rows.push(await measure(codec, bytes));
console.log(formatTable(['codec', 'batch', 'records', 'append', 'clean'], rows));
console.log('\nThe times are the longest turns of the event loop, in CPU time.');

async function measure(codec: string, bytes: number): Promise<string[]> {
  const platform = { ...nodePlatform({ log: { level: 'warn' } }), files: memoryFiles() };
  formatDirectory(platform.files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  const config = { ...defaultLogConfig, cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0 };
  const settings = { cleaner: { ...defaultLogCleanerSettings, isEnabled: false } };
  const logs = await LogManager.open({
    platform,
    directories: ['/data'],
    clusterId: 'cluster',
    nodeId: 1,
    settings,
    configOf: () => config,
  });
  const log = logs.create({ topic: 'large', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
  const sent = Array.from({ length: BATCHES }, (_, index) => batchOf(codecByName(codec)!.id, bytes, index));
  // The first task starts a thread.
  await append(log, sent[0]!);
  const appending = await longestTurn(async () => {
    for (const batch of sent.slice(1)) await append(log, batch);
  });
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  const cleaning = await longestTurn(() => logs.cleaner.cleanNow());
  await logs.shutdown(-1, false);
  const [size, records] = [(sent[0]!.length / 1024).toFixed(0), (bytes / 1e6).toFixed(0)];
  return [codec, `${size} KiB`, `${records} MB`, `${appending.toFixed(1)} ms`, `${cleaning.toFixed(1)} ms`];
}

/** Half of the keys are also in the next batch. */
function batchOf(codec: number, bytes: number, index: number): Uint8Array {
  const builder = new RecordBatchBuilder({ codec });
  const text = new TextEncoder();
  const value = new Uint8Array(VALUE_BYTES).fill(0x78);
  const count = Math.floor(bytes / VALUE_BYTES);
  for (let record = 0; record < count; record++) builder.append(Date.now(), text.encode(`key-${record + (index * count) / 2}`), value);
  return builder.build().slice();
}

/** Appends like a Produce request. */
async function append(log: Log, batch: Uint8Array): Promise<void> {
  const options: AppendOptions = { leaderEpoch: 0, origin: 'client', now: Date.now() };
  const checked = (await log.checkAhead(batch, options)) ?? undefined;
  const { errorMessage } = log.append(batch, { ...options, checked });
  if (errorMessage !== null) throw new Error(errorMessage);
  log.roll();
}
