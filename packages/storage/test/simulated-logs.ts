/** Logs in two simulated log directories, and a short notation for their batches. */
import type { Files, Platform } from '@millrace/platform';
import { type SimulatedNode, Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, RecordBatchBuilder, RecordReader } from '@millrace/protocol/internal';
import { defaultLogConfig, formatDirectory, type Log, type LogConfig, LogManager, type LogManagerOptions } from '@millrace/storage';
import { bytesAt, START_MS } from './world.js';

export const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** No record and no producer expires with these settings. */
export const lasting: LogConfig = { ...defaultLogConfig, retentionMs: -1, producerIdExpirationMs: 2 ** 63 };

export interface Logs {
  readonly node: SimulatedNode;
  readonly platform: Platform;
  readonly files: Files;
  readonly manager: LogManager;
  /** Creates partition 0 in `/a` with these batches, synced and committed. */
  readonly create: (batches: string, config?: Partial<LogConfig>, topic?: string) => Promise<Log>;
  /** Opens the directories again after a shutdown. */
  readonly open: (options?: Partial<LogManagerOptions>) => Promise<LogManager>;
  readonly wait: (ms: number) => Promise<void>;
}

export async function withLogs(story: (logs: Logs) => Promise<void>, settings: LogManagerOptions['settings'] = {}): Promise<void> {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const { platform } = node;
  const { files } = platform;
  const owner = { clusterId: 'cluster', nodeId: 1 };
  const directories = ['/a', '/b'];
  for (const path of directories) formatDirectory(files, path, { version: 1, ...owner, directoryId: platform.random.uuid() });
  const open: Logs['open'] = (options) =>
    LogManager.open({ platform: node.platform, directories, ...owner, settings, configOf: () => lasting, ...options });
  const manager = await simulation.complete(open());
  const create: Logs['create'] = (batches, config, topic = 't') => {
    const place = { topic, partition: 0, topicId: TOPIC_ID, directory: manager.directories[0] };
    return fill(manager.create({ ...place, config: { ...lasting, ...config } }), batches);
  };
  const wait: Logs['wait'] = (ms) => new Promise((resolve) => simulation.after(ms, resolve));
  await simulation.complete(story({ node, platform, files, manager, create, open, wait }), { maxTimeMs: 600_000 });
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? [];

/** `3:a=1,b` has a value of `a` at offset 3, and then a tombstone of `b`. `3:a=1@7` and `4:ABORT@7` are a transaction of producer 7. */
export function parseBatch(word: string, leaderEpoch: number = 0): Uint8Array {
  const [offset, records, producer] = word.split(/[:@]/);
  const baseOffset = Number(offset);
  const owner = { producerId: Number(producer), producerEpoch: 0 };
  if (records === 'ABORT' || records === 'COMMIT')
    return buildEndTransactionMarker({
      type: records,
      ...owner,
      baseOffset,
      leaderEpoch,
      coordinatorEpoch: 0,
      timestamp: START_MS,
    }).slice();
  const transaction = producer === undefined ? {} : { ...owner, baseSequence: baseOffset, transactional: true };
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: leaderEpoch, ...transaction });
  for (const record of records.split(',')) {
    const [key, value] = record.split('=');
    builder.append(START_MS, bytesOf(key), value === undefined ? null : bytesOf(value));
  }
  return builder.build().slice();
}

/** `|` starts a new segment. A batch with a leading `!` is overwritten with zeros on the disk, which the log does not know yet. */
export async function fill(log: Log, batches: string, leaderEpoch: number = 0): Promise<Log> {
  const wiped: [path: string, position: number, zeros: Uint8Array][] = [];
  let path = segmentPath(log, 0);
  let position = 0;
  for (const word of wordsOf(batches)) {
    if (word === '|') {
      log.roll();
      path = segmentPath(log, log.logEndOffset);
      position = 0;
      continue;
    }
    const batch = parseBatch(word.replace('!', ''), leaderEpoch);
    const { errorMessage } = log.appendAsFollower(batch, leaderEpoch);
    if (errorMessage !== null) throw new Error(`${word}: ${errorMessage}`);
    if (word.startsWith('!')) wiped.push([path, position, new Uint8Array(batch.length)]);
    position += batch.length;
  }
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  for (const place of wiped) overwrite(log.files, ...place);
  return log;
}

/** The records and markers of a log in the same notation, without their producers. */
export async function contentOf(log: Log): Promise<string> {
  const words: string[] = [];
  const decoder = new TextDecoder();
  for (let offset = log.localLogStartOffset; ;) {
    const bytes = await bytesAt(log, offset);
    if (bytes.length === 0) return words.join(' ');
    for (const reader = new RecordReader(bytes); reader.nextBatch(); offset = reader.lastOffset + 1) {
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        const parts = [record.key, record.value].flatMap((part) => (part === null ? [] : decoder.decode(part)));
        words.push(`${record.offset}:${reader.isControl ? ['ABORT', 'COMMIT'][record.key[3]] : parts.join('=')}`);
      }
    }
  }
}

export function segmentPath({ directory }: Log, baseOffset: number, suffix: string = '.log'): string {
  return `${directory}/${String(baseOffset).padStart(20, '0')}${suffix}`;
}

export function segmentsOnDisk({ files, directory }: Log): number[] {
  return files.list(directory).flatMap((name) => (name.endsWith('.log') ? Number.parseInt(name, 10) : []));
}

export function overwrite(files: Files, path: string, position: number, bytes: Uint8Array): void {
  const file = files.open(path, 'readWrite');
  file.writeSync(bytes, 0, bytes.length, position);
  file.close();
}
