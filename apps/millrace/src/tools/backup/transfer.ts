/** What backup, restore and the fork of a topic share: the clients, offsets, progress, and Ctrl-C. */
import { Admin, type ConfigEntry } from '@millrace/admin';
import { adminTable, consumerTable } from '@millrace/config';
import { Consumer } from '@millrace/consumer';
import { NetworkClient, clientSettings as networkSettings, partitionKey, type TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { ensureCodec } from '@millrace/protocol/internal';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { clusterAddress, CONNECT_LIMIT_MS, type ClusterAddress } from '../../cli/cluster.js';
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
  /** For fetches that show whole batches. It connects on first use. */
  readonly client: NetworkClient;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
}

/** For the responses of all partitions together. Half of it is on its way at a time, which a narrow link carries within the timeouts. */
const FETCH_MAX_BYTES = 8 * 1_048_576;

/** Runs `use` with clients, and closes them. @throws ToolError after seconds if no broker responds */
export async function withTransfer(
  flags: CommonOptions,
  io: ToolIo,
  use: (transfer: Transfer) => Promise<void>,
  given?: Platform,
): Promise<void> {
  const ofFile = propertiesFile(io, flags.commandConfig);
  const address = clusterAddress(flags, ofFile, io);
  return withClients({ address, properties: { ...ofFile, 'bootstrap.servers': address.servers } }, io, use, given);
}

/** The same for a tool that has read its flags already. */
export async function withClients(
  { address, properties }: { readonly address: ClusterAddress; readonly properties: Transfer['properties'] },
  io: ToolIo,
  use: (transfer: Transfer) => Promise<void>,
  given?: Platform,
): Promise<void> {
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
    fetchMaxBytes: FETCH_MAX_BYTES,
  });
  using client = new NetworkClient(networkSettings({ ...clientOptions(clientSettings(adminTable, properties)), platform }, 'backup'));
  const stopping = new AbortController();
  const removeHandler = io.onInterrupt(() => stopping.abort(new ToolError('Interrupted. Run the same command again to continue.')));
  try {
    const transfer = { io, platform, properties, admin: watch.reportingSlowCalls(admin), consumer, client, signal: stopping.signal };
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
