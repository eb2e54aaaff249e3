/** What backup, restore and the fork of a topic share: the clients, reading a range of offsets, progress, and Ctrl-C. */
import { Admin, type ConfigEntry } from '@millrace/admin';
import { adminTable, consumerTable } from '@millrace/config';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { ensureCodec, ErrorCode } from '@millrace/protocol';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { clusterAddress, CONNECT_LIMIT_MS } from '../../cli/cluster.js';
import { propertiesFile, type CommonOptions } from '../../cli/command.js';
import { ConnectionWatch, watchConnections } from '../../cli/connection-watch.js';
import type { ToolIo } from '../../cli/io.js';
import { progressPace, shareText } from '../../cli/progress.js';
import { ToolError } from '../../cli/tool.js';
import { codecs } from './backup-tools.js';

export interface Transfer {
  readonly io: ToolIo;
  readonly platform: Platform;
  /** Of clients, with the address of the cluster. */
  readonly properties: Readonly<Record<string, string>>;
  readonly admin: Admin;
  readonly consumer: Consumer;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
}

const MAX_STALL_MS = 300_000;
const POLL_TIMEOUT_MS = 50;

/** Runs `use` with clients, and closes them. @throws ToolError after seconds if no broker responds */
export async function withTransfer(
  flags: CommonOptions,
  io: ToolIo,
  use: (transfer: Transfer) => Promise<void>,
  given?: Platform,
): Promise<void> {
  const ofFile = propertiesFile(io, flags.commandConfig);
  const address = clusterAddress(flags, ofFile, io);
  const properties = { ...ofFile, 'bootstrap.servers': address.servers };
  const options = { ...address, limitMs: CONNECT_LIMIT_MS, io };
  const watch = given === undefined ? watchConnections(options) : new ConnectionWatch(given, options);
  const { platform } = watch;
  await ensureCodec(codecs.indexOf('zstd'));
  await using admin = newAdmin({ platform, properties });
  await using consumer = new Consumer({
    ...clientOptions(clientSettings(consumerTable, properties)),
    platform,
    isolationLevel: 'read_committed',
    // A reset would skip deleted records without a sign.
    autoOffsetReset: 'none',
    allowAutoCreateTopics: false,
    // The fetch at the end of one partition would delay the next partition.
    fetchMaxWaitMs: 10,
  });
  const stopping = new AbortController();
  const removeHandler = io.onInterrupt(() => stopping.abort(new ToolError('Interrupted. Run the same command again to continue.')));
  try {
    const transfer = { io, platform, properties, admin: watch.reportingSlowCalls(admin), consumer, signal: stopping.signal };
    await Promise.race([use(transfer), watch.unreachable]);
  } catch (error) {
    throw watch.explain(error);
  } finally {
    removeHandler();
  }
}

/** The caller closes it. */
export function newAdmin({ platform, properties }: Pick<Transfer, 'platform' | 'properties'>): Admin {
  return new Admin({ ...clientOptions(clientSettings(adminTable, properties)), platform });
}

/** The settings that a copy of the topic needs. Throttles are left out, because they name the replicas of the original. */
export function ownSettings(entries: readonly ConfigEntry[]): Record<string, string> {
  const own = entries.filter(({ name, source }) => source === 'DYNAMIC_TOPIC_CONFIG' && !name.endsWith('.throttled.replicas'));
  return Object.fromEntries(own.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
}

/** Returns the offsets in the order of the partitions. With `readCommitted`, the latest one is before open transactions. */
export async function offsetsAt(
  { admin }: Transfer,
  partitions: readonly TopicPartition[],
  at: 'earliest' | 'latest',
  readCommitted = true,
): Promise<number[]> {
  if (partitions.length === 0) return [];
  const found = await admin.listOffsets(
    partitions.map(({ topic, partition }) => ({ topic, partition, at })),
    { readCommitted },
  );
  const offsets = new Map(found.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  return partitions.map(({ topic, partition }) => offsets.get(partitionKey(topic, partition))!);
}

export interface RangePart {
  readonly records: readonly ConsumerRecord[];
  /** The offset after the part. */
  readonly next: number;
  /** The cluster deleted these offsets before they were read. */
  readonly isDeleted: boolean;
}

/** Yields the committed records from `start` up to before `end`, in parts. */
export async function* readRange(
  transfer: Transfer,
  { topic, partition }: TopicPartition,
  start: number,
  end: number,
): AsyncGenerator<RangePart> {
  const { consumer, signal } = transfer;
  const { clock } = transfer.platform;
  consumer.assign([{ topic, partition }]);
  consumer.seek({ topic, partition }, start);
  for (let next = start, movedMs = clock.monotonic(); next < end;) {
    signal.throwIfAborted();
    const polled = await consumer.poll({ timeoutMs: POLL_TIMEOUT_MS }).catch((error: Error & { code?: unknown }) => {
      if (error.code === ErrorCode.OFFSET_OUT_OF_RANGE) return null;
      throw error;
    });
    if (polled === null) {
      const [first = 0] = await offsetsAt(transfer, [{ topic, partition }], 'earliest');
      if (first <= next) throw new ToolError(`${topic}-${partition} was truncated from offset ${next} while it was read.`);
      next = Math.min(first, end);
      consumer.seek({ topic, partition }, first);
      yield { records: [], next, isDeleted: true };
      continue;
    }
    const position = Math.min(end, await consumer.position({ topic, partition }));
    if (position < next) throw new ToolError(`${topic}-${partition} was truncated from offset ${next} while it was read.`);
    if (position > next) {
      next = position;
      yield { records: polled.records.filter(({ offset }) => offset < end), next, isDeleted: false };
      movedMs = clock.monotonic();
    } else if (clock.monotonic() - movedMs > MAX_STALL_MS)
      throw new ToolError(`Cannot read ${topic}-${partition} at offset ${next}. Run the same command again when its leader is back.`);
  }
}

/** Returns a function that adds to the work that is done. Every two seconds it prints a line and returns true. */
export function progressOf({ io }: Transfer, verb: string, total: number): (more: number, where: TopicPartition) => boolean {
  let done = 0;
  const isDue = progressPace(io);
  return (more, { topic, partition }) => {
    done += more;
    if (!isDue()) return false;
    io.err(`${verb} ${topic}-${partition}: ${shareText(done, total, 'offsets')}`);
    return true;
  };
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** @throws ToolError for the first result with an error */
export function requireAll<Result extends { readonly error: Error | null }>(results: Result[], what: (result: Result) => string): Result[] {
  const failed = results.find(({ error }) => error !== null);
  if (failed !== undefined) throw new ToolError(`Cannot ${what(failed)}: ${failed.error?.message}`);
  return results;
}

export const PATTERN_ADVICE = "it is a regular expression for the whole name, such as 'orders.*'.";
