/** A fork is an ordinary topic, so its retention can delete what the tool has just copied. */
import { ToolError } from '../../cli/tool.js';
import { capacityBytes, lifetimeMs, type Settings } from '../backup/retention.js';
import type { Transfer } from '../backup/transfer.js';
import type { TopicsOptions } from './topics.js';

export interface ForkContents {
  /** A partition has one range for each round of copying. The bytes are those without compression. */
  readonly ranges: readonly { readonly partition: number; readonly bytes: number }[];
  readonly oldestTimestamp: number;
  readonly newestTimestamp: number;
}

/** A busy topic always has some records beyond its limits, which the original deletes too. They are no reason to fail. @throws ToolError */
export function checkRetention(
  { io, platform }: Transfer,
  { topic, to }: TopicsOptions,
  original: Settings,
  overrides: Settings,
  { ranges, oldestTimestamp, newestTimestamp }: ForkContents,
): void {
  const settings = { ...original, ...overrides };
  const refusals: { name: string; reason: string }[] = [];
  const warnings: string[] = [];

  const keptMs = lifetimeMs(settings);
  const limitMs = platform.clock.now() - keptMs;
  if (oldestTimestamp < limitMs) {
    const isEmptied = newestTimestamp < limitMs;
    if ((isEmptied || keptMs < lifetimeMs(original)) && !('retention.ms' in overrides)) {
      const lost = isEmptied ? 'all its records' : `records that ${topic} keeps`;
      refusals.push({ name: 'retention.ms', reason: `${to} has retention.ms=${keptMs}, which would delete ${lost}.` });
    }
    warnings.push(`${to} has records that are older than its retention.ms=${keptMs}. ${adviceToKeep(['retention.ms'])}`);
  }

  const keptBytes = capacityBytes(settings);
  if (largestPartitionBytes(ranges) > keptBytes) {
    const reason = `${to} has retention.bytes=${keptBytes}, which could delete records that ${topic} keeps.`;
    if (keptBytes < capacityBytes(original) && !('retention.bytes' in overrides)) refusals.push({ name: 'retention.bytes', reason });
    warnings.push(`${reason} ${adviceToKeep(['retention.bytes'])}`);
  }

  if (refusals.length > 0) {
    const reasons = refusals.map(({ reason }) => reason).join(' ');
    const advice = adviceToKeep(refusals.map(({ name }) => name));
    throw new ToolError(`${reasons} ${advice} To let them expire, repeat the limit in --config.`);
  }
  for (const warning of warnings) io.err(warning);
}

function adviceToKeep(names: readonly string[]): string {
  return `To keep them, fork with ${names.map((name) => `--config ${name}=-1`).join(' ')}.`;
}

function largestPartitionBytes(ranges: ForkContents['ranges']): number {
  const sizes = new Map<number, number>();
  for (const { partition, bytes } of ranges) sizes.set(partition, (sizes.get(partition) ?? 0) + bytes);
  return Math.max(...sizes.values());
}
