/** `topics --fork`: copies a topic as it was at a time. It needs only the calls of ordinary clients, so it works with any cluster. */
import type { ConfigEntry } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import type { ConsumerRecord } from '@millrace/consumer';
import type { TopicPartition } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { ErrorCode } from '@millrace/protocol/internal';
import { replicationFactors } from '@millrace/admin/internal/current-factors';
import { CHECKS_AT_ONCE, type CopiedRange, hasGrown, MAX_ROUNDS, mayBeCleaned, tombstoneLifeMs } from '../backup/compaction.js';
import { consistentCut } from '../backup/consistent-cut.js';
import { readRanges, type Range } from '../backup/read-ranges.js';
import { RecordWriter, storedSizeOf } from '../backup/record-writer.js';
import { lateSetting } from '../backup/restore-topics.js';
import { retentionOf } from '../backup/retention.js';
import { offsetsAt, ownSettings, progressOf, requireAll, sum, withTransfer, type Transfer } from '../backup/transfer.js';
import { keyValues } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { checkRetention, type ForkContents } from './fork-retention.js';
import type { TopicsOptions } from './topics.js';

interface Copied extends ForkContents {
  readonly ranges: readonly (CopiedRange & { readonly bytes: number })[];
}

const LONG_MAX = '9223372036854775807';
/** Reading goes on while the records of this many polls are not acknowledged. */
const MAX_PENDING_POLLS = 16;
const MAX_CUT_WAIT_MS = 1_000;

export async function forkTopic(options: TopicsOptions, io: ToolIo): Promise<void> {
  const { topic = '', to = '', at = Infinity } = options;
  const overrides = keyValues(options.config);
  await withTransfer(options, io, async (transfer) => {
    const { admin } = transfer;
    const { partitions } = requireAll(await admin.describeTopics([topic]), () => `fork ${topic}`)[0]!;
    const entries = await settingsOf(transfer, topic);
    const ranges = await committedRanges(transfer, topic, partitions.length);
    const configs = { ...ownSettings(entries), ...overrides };
    const { whileCopying, afterwards } = settingsInTwoSteps(configs, entries);
    const replicationFactor =
      options.replicationFactor ?? (await replicationFactors(admin, transfer.signal))(topic, partitions[0]!).current;
    const created = await resultsOf(
      admin.createTopics([{ topic: to, partitions: partitions.length, replicationFactor, configs: whileCopying }]),
    );
    if (options.ifNotExists && created[0]?.error?.code === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    requireAll(created, () => `create ${to}`);
    if (at !== Infinity && tombstoneLifeMs(entries) !== null)
      io.err(`${topic} is compacted. A key that was written again after that time may be missing in ${to}.`);
    const copied = await removingOnFailure(transfer, to, async () => {
      const lifeMs = at === Infinity ? tombstoneLifeMs(entries) : null;
      const result = await (lifeMs === null ? copyRecords(transfer, ranges, to, at) : copyTable(transfer, ranges, to, lifeMs));
      checkRetention(transfer, options, retentionOf(entries), overrides, result);
      requireAll(
        await resultsOf(admin.alterConfigs([{ type: 'topic', name: to, changes: afterwards }])),
        () => `change the settings of ${to}`,
      );
      return result;
    });
    const time = at === Infinity ? '' : ` at ${new Date(at).toISOString()}`;
    io.out(
      `Forked topic ${topic}${time} to ${to}. Partitions: ${partitions.length}, records: ${sum(copied.ranges.map(({ records }) => records))}.`,
    );
  });
}

async function settingsOf({ admin }: Transfer, topic: string): Promise<readonly ConfigEntry[]> {
  return requireAll(await admin.describeConfigs([{ type: 'topic', name: topic }]), () => `read the settings of ${topic}`)[0]!.configs;
}

/** Each range ends before the first open transaction, because its outcome is not known. */
async function committedRanges(transfer: Transfer, topic: string, count: number): Promise<Range[]> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }));
  const { ends, open, busy } = await consistentCut(transfer, partitions, '', MAX_CUT_WAIT_MS);
  const starts = await offsetsAt(transfer, partitions, 'earliest');
  for (const { partition } of open)
    transfer.io.err(`${topic}-${partition} has an open transaction. The records from offset ${ends[partition]} on are left out.`);
  if (open.length === 0 && busy.length > 0 && count > 1)
    transfer.io.err(`Transactions wrote to ${topic} all the time. The fork may have only a part of the last ones.`);
  return partitions.map(({ partition }) => ({
    topic,
    partition,
    start: Math.min(starts[partition]!, ends[partition]!),
    end: ends[partition]!,
  }));
}

/** While it is written, the fork accepts and keeps every timestamp, whatever the defaults of the brokers are. */
function settingsInTwoSteps(
  configs: Readonly<Record<string, string>>,
  known: readonly ConfigEntry[],
): { whileCopying: Record<string, string>; afterwards: { name: string; value: string | null }[] } {
  // The names of the limits depend on the version of the cluster.
  const limits = known.filter(({ name }) => /^message\.timestamp\.\w+\.max\.ms$/.test(name)).map(({ name }) => [name, LONG_MAX] as const);
  const open = { 'message.timestamp.type': 'CreateTime', ...Object.fromEntries(limits) };
  const late = new Set([...Object.keys(open), ...Object.keys(configs).filter((name) => lateSetting.test(name))]);
  return {
    whileCopying: { ...Object.fromEntries(Object.entries(configs).filter(([name]) => !late.has(name))), ...open },
    afterwards: [...late].map((name) => ({ name, value: configs[name] ?? null })),
  };
}

/** Half a fork looks like a whole one, so it must not stay. */
async function removingOnFailure<T>({ admin, signal }: Transfer, topic: string, fill: () => Promise<T>): Promise<T> {
  try {
    return await fill();
  } catch (error) {
    const isDeleted = await resultsOf(admin.deleteTopics([topic])).then(
      ([result]) => result?.error === null,
      () => false,
    );
    const reason = signal.aborted ? 'Interrupted' : oneLine(error).replace(/\.$/, '');
    throw new ToolError(`${reason}. ${isDeleted ? `The incomplete topic ${topic} was deleted.` : `Delete the incomplete topic ${topic}.`}`);
  }
}

/** Copies a compacted topic, and continues to a later cut if the cleaner has replaced records by ones after the current cut. */
async function copyTable(transfer: Transfer, first: readonly Range[], to: string, tombstoneMs: number): Promise<Copied> {
  const { io, platform } = transfer;
  const { topic } = first[0]!;
  const beganMs = platform.clock.monotonic();
  const rounds: Copied[] = [];
  let isCleaned = false;
  for (let ranges = first; ;) {
    const copied = await copyRecords(transfer, ranges, to, Infinity);
    rounds.push(copied);
    const verdicts = await mapConcurrently(copied.ranges, (range) => mayBeCleaned(transfer, range), { concurrency: CHECKS_AT_ONCE });
    const cleaned = copied.ranges.filter((_, index) => verdicts[index]);
    isCleaned ||= cleaned.length > 0;
    const isOvertaken = (await mapConcurrently(cleaned, (range) => hasGrown(transfer, range))).includes(true);
    if (!isOvertaken) break;
    if (rounds.length === MAX_ROUNDS) {
      io.err(`${topic} was compacted faster than it was copied, so keys may be missing in ${to}. Raise its min.compaction.lag.ms.`);
      break;
    }
    const later = await committedRanges(transfer, topic, first.length);
    ranges = ranges.map(({ partition, end }) => ({ topic, partition, start: end, end: Math.max(end, later[partition]!.end) }));
  }
  if (isCleaned && platform.clock.monotonic() - beganMs >= tombstoneMs)
    io.err(`The fork took longer than delete.retention.ms=${tombstoneMs} of ${topic}. Keys that were deleted may still be in ${to}.`);
  return {
    ranges: rounds.flatMap(({ ranges }) => ranges),
    oldestTimestamp: Math.min(...rounds.map((one) => one.oldestTimestamp)),
    newestTimestamp: Math.max(...rounds.map((one) => one.newestTimestamp)),
  };
}

async function copyRecords(transfer: Transfer, ranges: readonly Range[], to: string, at: number): Promise<Copied> {
  const writer = new RecordWriter(transfer);
  const progress = progressOf(transfer, 'Forking', sum(ranges.map(({ start, end }) => end - start)));
  const pending: Promise<Error | null>[] = [];
  const settle = async (left: number): Promise<void> => {
    for (const outcome of pending.splice(0, Math.max(0, pending.length - left))) {
      const error = await outcome;
      if (error !== null) throw error;
    }
  };
  const copied = ranges.map((range) => ({ ...range, records: 0, bytes: 0 }));
  let [oldestTimestamp, newestTimestamp] = [Infinity, -Infinity];
  let readCount = 0;
  try {
    // Producers choose the timestamps, so an early record can follow a late one. That is why the whole range is read.
    for await (const { range, records, from, next, isDeleted } of readRanges(transfer, copied)) {
      if (isDeleted)
        transfer.io.err(`Offsets ${from} to ${next - 1} of ${range.topic}-${range.partition} were deleted before they could be copied.`);
      const wanted = records.filter(({ timestamp }) => timestamp <= at);
      for (const { timestamp } of wanted) {
        // A record without a timestamp gets the time of the fork.
        const written = timestamp < 0 ? transfer.platform.clock.now() : timestamp;
        oldestTimestamp = Math.min(oldestTimestamp, written);
        newestTimestamp = Math.max(newestTimestamp, written);
      }
      range.records += wanted.length;
      range.bytes += sum(wanted.map(storedSizeOf));
      readCount += records.length;
      if (wanted.length > 0) pending.push(write(writer, { topic: to, partition: range.partition }, wanted));
      await settle(MAX_PENDING_POLLS);
      progress(next - from, range);
      transfer.signal.throwIfAborted();
    }
    await settle(0);
    const copiedCount = sum(copied.map(({ records }) => records));
    // Consumers do not see where a transaction ends, but its marker takes an offset.
    const hasGaps = readCount < sum(ranges.map(({ start, end }) => end - start));
    if (hasGaps && copiedCount > 0 && copiedCount < readCount)
      transfer.io.err(
        `${ranges[0]!.topic} seems to have transactions, and --at may have split one in ${to}. Choose a time at which none was running.`,
      );
    return { ranges: copied, oldestTimestamp, newestTimestamp };
  } finally {
    await writer.close({ timeoutMs: 0 });
  }
}

/** Returns the error instead of throwing it, because the caller looks at it later. */
function write(writer: RecordWriter, target: TopicPartition, records: readonly ConsumerRecord[]): Promise<Error | null> {
  return writer.write(target, records).then(
    () => null,
    (error: Error) => error,
  );
}
