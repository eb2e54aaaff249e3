/** Logs with damage that no replica can repair: one still has its mark, one has a skipped range, and one has lost a transaction marker. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Packages } from './installation.js';

export const damagedTopics = ['damaged', 'skipped', 'undecided'] as const;
export const DAMAGED_OFFSET = 2;

/** Each batch has one offset. In `undecided`, the damaged offset is the marker that commits the first two records. */
export async function writeIntactRecords({ producer }: Packages, bootstrapServers: string): Promise<void> {
  const writer = new producer.Producer({ bootstrapServers });
  const transactional = new producer.Producer({ bootstrapServers, transactionalId: 'undecided' });
  for (const topic of ['damaged', 'skipped']) for (const offset of [0, 1, 2, 3, 4]) await writer.send({ topic, value: `${offset}` });
  for (const values of [['0', '1'], ['3']]) {
    const transaction = await transactional.beginTransaction();
    for (const value of values) await transaction.send({ topic: 'undecided', value });
    await transaction.commit();
  }
  await writer.close();
  await transactional.close();
}

/** Changes the last byte of a batch. Without snapshots, the next start replays the log and so meets the damaged marker. */
export function damageLog(directory: string): void {
  const [LENGTH_AT, LENGTH_END] = [8, 12];
  const path = join(directory, '00000000000000000000.log');
  const log = readFileSync(path);
  let end = 0;
  for (let offset = 0; offset <= DAMAGED_OFFSET; offset++) end += LENGTH_END + log.readInt32BE(end + LENGTH_AT);
  log[end - 1]! ^= 0xff;
  writeFileSync(path, log);
  for (const name of readdirSync(directory)) if (name.endsWith('.snapshot')) rmSync(join(directory, name));
}

/** Runs `millrace log-damage`, and returns the ranges that it prints. */
export async function logDamage(tool: string, servers: string, ...flags: string[]): Promise<{ topic: string; isUnrepairable: boolean }[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [tool, 'log-damage', '--bootstrap-server', servers, '--json', ...flags]);
  const ranges: { topic: string; isUnrepairable: boolean }[] = JSON.parse(stdout);
  return ranges.toSorted((left, right) => left.topic.localeCompare(right.topic));
}

export async function lastStableOffset({ admin }: Packages, bootstrapServers: string, topic: string): Promise<number> {
  const client = new admin.Admin({ bootstrapServers });
  try {
    const [latest] = await client.listOffsets([{ topic, partition: 0, at: 'latest' }], { readCommitted: true });
    return latest!.offset;
  } finally {
    await client.close();
  }
}
