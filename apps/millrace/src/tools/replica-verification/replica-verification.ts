/** `kafka-replica-verification`: fetches partitions from all their replicas and compares the record batches, until it is stopped. */
import type { Admin, TopicPartition } from '@millrace/admin';
import type { Command } from 'commander';
import { describedTopics, topicNames } from '../../cli/admin-results.js';
import { clusterAddress, withAdmin } from '../../cli/cluster.js';
import {
  newerOf,
  olderName,
  parseFlags,
  propertiesFile,
  toolCommand,
  wholeNumber,
  withBootstrap,
  withJson,
  type CommonOptions,
} from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { offsetsOrErrors } from '../../cli/log-offsets.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { byTopicAndPartition, topicPattern } from '../../cli/topic-filter.js';
import type { FetchedReplica } from './compare-replicas.js';

export interface VerificationOptions extends CommonOptions {
  brokerList?: string;
  topicsInclude: string;
  fetchSize: number;
  maxWaitMs: number;
  time: number;
  reportIntervalMs: number;
}

export interface FetchTarget extends TopicPartition {
  offset: number;
}

/** Reads partitions from a certain replica. connect-replicas.ts implements it. */
export interface ReplicaReader {
  fetch(nodeId: number, targets: readonly FetchTarget[]): Promise<(TopicPartition & FetchedReplica)[]>;
  close(): void;
}

export const replicaVerificationTool: Tool = {
  async run(args, io) {
    const options = verificationOptions(args, io);
    const { connectReplicas } = await import('./connect-replicas.js');
    const properties = propertiesFile(io, options.commandConfig);
    const { servers, addressMap } = clusterAddress(options, properties, io);
    let isStopped = false;
    const stop = new Promise<void>((resolve) => {
      const end = (): void => {
        isStopped = true;
        for (const release of releases) release();
        resolve();
      };
      const releases = [io.onInterrupt(end), io.onOutputClosed(end)];
    });
    const partitions = await withAdmin(options, io, (admin) => replicasToVerify(options, admin));
    const reader = connectReplicas({ ...properties, 'bootstrap.servers': servers }, options, addressMap);
    try {
      await Promise.race([stop, verifyReplicas(partitions, options, reader, io, () => isStopped)]);
    } finally {
      reader.close();
    }
    return 0;
  },
  commands: (io) => ({ '': verificationCommand(io) }),
};

function verificationCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Check that all replicas of partitions have the same records. Runs until Ctrl-C.', io)))
    .addOption(olderName('--broker-list <host:port,…>', '--bootstrap-server'))
    .option('--topics-include <pattern>', 'topics that match this regular expression', '.*')
    .option('--time <time>', 'where to begin: a timestamp in ms, -1 for the latest or -2 for the earliest offset', wholeNumber, -1)
    .option('--fetch-size <bytes>', 'the maximum size of a fetch from one partition', wholeNumber, 1_048_576)
    .option('--max-wait-ms <ms>', 'how long a fetch waits for new records', wholeNumber, 1_000)
    .option('--report-interval-ms <ms>', 'the time between reports', wholeNumber, 30_000);
}

export function verificationOptions(args: readonly string[], io: ToolIo): VerificationOptions {
  const options = parseFlags<VerificationOptions>(verificationCommand(io), args);
  const bootstrapServer = newerOf(
    io,
    { flag: '--broker-list', value: options.brokerList },
    { flag: '--bootstrap-server', value: options.bootstrapServer },
  );
  return { ...options, ...(bootstrapServer !== undefined && { bootstrapServer }) };
}

export interface VerifiedPartition extends FetchTarget {
  replicas: readonly number[];
  isCompacted?: boolean;
}

/** The partitions of the chosen topics, each with the offset to begin at. */
export async function replicasToVerify({ topicsInclude, time }: VerificationOptions, admin: Admin): Promise<VerifiedPartition[]> {
  const isIncluded = topicPattern(topicsInclude);
  const names = (await topicNames(admin)).filter(isIncluded);
  if (names.length === 0) throw new ToolError(`No topics found. No topic matches --topics-include ${topicsInclude}.`);
  const partitions = (await describedTopics(admin, names)).flatMap(({ topic, partitions: all }) =>
    all.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  );
  const offsets = await offsetsOrErrors(admin, partitions, time === -1 ? 'latest' : time === -2 ? 'earliest' : { timestamp: time });
  const compacted = await compactedTopics(admin, names);
  return partitions
    .map((one) => {
      const found = offsets.find(({ topic, partition }) => topic === one.topic && partition === one.partition);
      if (found === undefined || found.error !== null)
        throw new ToolError(`No offset to begin at for ${one.topic}-${one.partition}: ${oneLine(found?.error ?? 'no response')}`);
      return { ...one, offset: Math.max(0, found.offset), ...(compacted.has(one.topic) && { isCompacted: true }) };
    })
    .toSorted(byTopicAndPartition);
}

/** A topic whose settings the user may not read counts as not compacted, which is the stricter comparison. */
async function compactedTopics(admin: Admin, topics: readonly string[]): Promise<Set<string>> {
  const described = await admin.describeConfigs(topics.map((name) => ({ type: 'topic', name, names: ['cleanup.policy'] }) as const));
  const compacted = described.filter(({ configs }) => configs.some(({ value }) => value?.includes('compact') === true));
  return new Set(compacted.map(({ name }) => name));
}

/** Compares round after round. @throws ToolError if replicas have different offsets, because nothing after that can be compared */
export async function verifyReplicas(
  partitions: readonly VerifiedPartition[],
  { reportIntervalMs, json }: VerificationOptions,
  reader: ReplicaReader,
  io: ToolIo,
  isStopped: () => boolean,
): Promise<void> {
  const print = (text: string, details: object): void =>
    io.out(json ? JSON.stringify({ time: new Date(io.nowMs()).toISOString(), ...details }) : `${timeText(io.nowMs())}: ${text}`);
  print('verification process is started', { event: 'started', partitions: partitions.length });
  const offsets = new Map(partitions.map((one) => [nameOf(one), one.offset]));
  const failures = new Set<string>();
  const nodeIds = [...new Set(partitions.flatMap(({ replicas }) => replicas))];
  // It brings the codecs, which `--help` does not need.
  const { compareCompactedReplicas, compareReplicas } = await import('./compare-replicas.js');
  let lastReportMs = io.nowMs();
  while (!isStopped()) {
    const fetched = await fetchAll(partitions, offsets, nodeIds, reader, (message) => {
      // The end of the tool interrupts its fetches.
      if (!failures.has(message) && !isStopped()) io.err(message);
      failures.add(message);
    });
    let slowest = { lag: -1, name: '', offset: -1 };
    for (const partition of partitions) {
      const name = nameOf(partition);
      const replicas = fetched.filter((replica) => nameOf(replica) === name);
      const from = offsets.get(name)!;
      const result =
        partition.isCompacted === true
          ? await compareCompactedReplicas(replicas, from, partition.replicas.length).catch((error: unknown) => {
              throw new ToolError(`partition ${name} has a malformed batch at or after offset ${from}: ${oneLine(error)}`);
            })
          : compareReplicas(replicas, from, partition.replicas.length);
      for (const { offset, checksums } of result.differences)
        print(`partition ${name} has unmatched checksum at offset ${offset}; ${checksumText(checksums)}`, {
          event: 'different-records',
          ...{ topic: partition.topic, partition: partition.partition, offset, checksums },
        });
      if (result.misplaced !== null) {
        const [first, other] = result.misplaced;
        throw new ToolError(
          `partition ${name}: replica ${first.nodeId}'s offset ${first.offset} doesn't match replica ${other.nodeId}'s offset ${other.offset}`,
        );
      }
      offsets.set(name, result.nextOffset);
      if (result.highWatermark - result.nextOffset > slowest.lag)
        slowest = { lag: result.highWatermark - result.nextOffset, name, offset: result.nextOffset };
    }
    if (io.nowMs() - lastReportMs < reportIntervalMs) continue;
    lastReportMs = io.nowMs();
    print(`max lag is ${slowest.lag} for partition ${slowest.name} at offset ${slowest.offset} among ${partitions.length} partitions`, {
      event: 'report',
      maxLag: slowest.lag,
      partition: slowest.name,
      offset: slowest.offset,
      partitions: partitions.length,
    });
  }
}

/** Fetches each partition from each of its replicas. A replica that fails is missing in the result. */
async function fetchAll(
  partitions: readonly VerifiedPartition[],
  offsets: ReadonlyMap<string, number>,
  nodeIds: readonly number[],
  reader: ReplicaReader,
  warn: (message: string) => void,
): Promise<(TopicPartition & FetchedReplica)[]> {
  const responses = await Promise.all(
    nodeIds.map(async (nodeId) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(nodeId));
      try {
        return await reader.fetch(
          nodeId,
          own.map(({ topic, partition, ...rest }) => ({ topic, partition, offset: offsets.get(`${topic}-${partition}`) ?? rest.offset })),
        );
      } catch (error) {
        warn(`Cannot fetch from broker ${nodeId}: ${oneLine(error)}`);
        return [];
      }
    }),
  );
  return responses.flat().filter((replica) => {
    if (replica.error !== null) warn(`Cannot fetch ${nameOf(replica)} from broker ${replica.nodeId}: ${oneLine(replica.error)}`);
    return replica.error === null;
  });
}

function checksumText(checksums: readonly { nodeId: number; checksum: number }[]): string {
  return checksums.map(({ nodeId, checksum }) => `replica ${nodeId}'s checksum ${checksum}`).join('; ');
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Kafka's format, such as 2026-01-31 09:05:00,000, in UTC. */
function timeText(ms: number): string {
  return new Date(ms).toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
}
