/** A consumer with the settings of Kafka's properties. */
import { adminTable, consumerTable } from '@millrace/config';
import type { ConsumerSettings } from '@millrace/config';
import {
  Consumer,
  ShareConsumer,
  type AssignorName,
  type AutoOffsetReset,
  type ConsumerOptions,
  type ConsumerRecord,
  type ShareConsumerOptions,
} from '@millrace/consumer';
import { consumerOptionTable, shareConsumerOptionTable } from '@millrace/consumer/internal';
import type { Platform } from '@millrace/platform';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { CONNECT_LIMIT_MS, type ClusterAddress } from '../../cli/cluster.js';
import { watchConnections } from '../../cli/connection-watch.js';
import { durationMs } from '../consumer-groups/datetime.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import type { ConsumedRecord, ConsumerPort, ShareConsumerPort, StartOffset } from './ports.js';
import { assignRange, BoundedReader, type Partition } from './record-range.js';

/** Runs `consume` until it ends, or no broker can be reached. */
export async function withConsumer<Port extends Pick<ConsumerPort, 'close'>>(
  connect: (platform: Platform) => Port,
  consume: (consumer: Port, platform: Platform) => Promise<number>,
  { address }: { readonly address: ClusterAddress },
  io: ToolIo,
): Promise<number> {
  const watch = watchConnections({ ...address, limitMs: CONNECT_LIMIT_MS, io });
  const consumer = connect(watch.platform);
  try {
    const code = await Promise.race([consume(consumer, watch.platform), watch.unreachable]);
    await consumer.close();
    return code;
  } catch (error) {
    await consumer.close(watch.isReached ? undefined : 0);
    throw error;
  }
}

export function connectConsumer(properties: Readonly<Record<string, string>>, platform: Platform): ConsumerPort {
  const consumer = new Consumer({ ...consumerOptions(clientSettings(consumerTable, properties)), platform });
  const stopping = new AbortController();
  let bounded: BoundedReader | null = null;
  let isAtEnd = false;
  let polled: readonly ConsumerRecord[] = [];
  // Older records can follow the first offset of a time, for example if that is a transaction marker with the broker's time.
  let fromMs = -Infinity;
  return {
    async select(topics, partition, { from, stopsAtEnd }) {
      const { signal } = stopping;
      if (typeof from === 'object' && from !== null && 'timestamp' in from) fromMs = from.timestamp;
      try {
        const names = typeof topics === 'string' ? [topics] : await matchingTopics(topics, properties, platform);
        const ends = await consumer.endOffsets(await partitionsOf(consumer, names, partition), { signal });
        if (from === null) consumer.subscribe(names);
        else await assignRange(consumer, ends, from, signal);
        if (stopsAtEnd) bounded = new BoundedReader(consumer, ends);
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    },
    get isAtEnd() {
      return isAtEnd;
    },
    subscribe: (topics) => consumer.subscribe(topics instanceof RegExp ? { pattern: topics } : topics),
    assign: (topic, partition, from) => assign(consumer, topic, partition, from),
    poll: async (timeoutMs) => {
      const records = bounded === null ? (await consumer.poll({ timeoutMs })).records : await bounded.poll(timeoutMs);
      isAtEnd = records === null;
      consumer.processed(records?.filter(({ timestamp }) => timestamp < fromMs) ?? []);
      polled = records?.filter(({ timestamp }) => timestamp >= fromMs) ?? [];
      return polled.map(consumedRecord);
    },
    putBack: (records) => {
      consumer.rewind(polled.slice(polled.length - records.length));
      consumer.processed(polled);
    },
    wakeup: () => {
      stopping.abort();
      consumer.wakeup();
    },
    close: (timeoutMs) => consumer.close(timeoutMs === undefined ? {} : { timeoutMs }),
  };
}

export function connectShareConsumer(properties: Readonly<Record<string, string>>, platform: Platform): ShareConsumerPort {
  const consumer = new ShareConsumer({ ...shareConsumerOptions(clientSettings(consumerTable, properties)), platform });
  consumer.followBrokerStart();
  return {
    subscribe: (topic) => consumer.subscribe(topic),
    poll: async (timeoutMs) => Array.from(await consumer.poll({ timeoutMs }), consumedRecord),
    acknowledge: (record, type) => consumer.acknowledge(record, type),
    wakeup: () => consumer.wakeup(),
    close: (timeoutMs) => consumer.close(timeoutMs === undefined ? {} : { timeoutMs }),
  };
}

async function matchingTopics(pattern: RegExp, properties: Readonly<Record<string, string>>, platform: Platform): Promise<string[]> {
  const { Admin } = await import('@millrace/admin');
  await using admin = new Admin({ ...clientOptions(clientSettings(adminTable, properties)), platform });
  const topics = await admin.describeTopics(null);
  const hidesInternal = clientSettings(consumerTable, properties).boolean('exclude.internal.topics');
  const names = topics.filter(({ topic, isInternal }) => !(isInternal && hidesInternal) && pattern.test(topic)).map(({ topic }) => topic);
  if (names.length === 0) throw new ToolError('--include matches no topic');
  return names;
}

async function partitionsOf(consumer: Consumer, topics: readonly string[], only: number | null): Promise<Partition[]> {
  const all = (await Promise.all(topics.map((topic) => consumer.partitionsFor(topic)))).flat();
  const chosen = all.filter(({ partition }) => only === null || partition === only);
  if (chosen.length === 0) throw new ToolError(`--partition ${only}: ${topics.join(', ')} has the partitions 0 to ${all.length - 1}`);
  return chosen;
}

async function assign(consumer: Consumer, topic: string, partition: number | null, from: StartOffset): Promise<void> {
  const partitions = partition === null ? await consumer.partitionsFor(topic) : [{ topic, partition }];
  consumer.assign(partitions);
  if (from === 'earliest') consumer.seekToBeginning(partitions);
  else if (from === 'latest') consumer.seekToEnd(partitions);
  else for (const one of partitions) consumer.seek(one, from);
}

export function consumerOptions(settings: ConsumerSettings): ConsumerOptions {
  const groupId = settings.stringOrNull('group.id');
  const groupInstanceId = settings.stringOrNull('group.instance.id');
  const isClassic = settings.string('group.protocol').toLowerCase() === 'classic';
  const remoteAssignor = settings.stringOrNull('group.remote.assignor');
  // With the new protocol the broker decides, and the consumer refuses these settings.
  const hasSetting = (name: string): boolean => isClassic || settings.isGiven(name);
  return {
    ...clientOptions(settings, consumerOptionTable),
    ...(groupId !== null && { groupId }),
    ...(groupInstanceId !== null && { groupInstanceId }),
    autoOffsetReset: offsetReset(settings.string('auto.offset.reset')),
    enableAutoCommit: groupId !== null && settings.boolean('enable.auto.commit'),
    groupProtocol: isClassic ? 'classic' : 'consumer',
    ...(remoteAssignor !== null && { groupRemoteAssignor: remoteAssignor }),
    ...(hasSetting('session.timeout.ms') && { sessionTimeoutMs: settings.int('session.timeout.ms') }),
    ...(hasSetting('heartbeat.interval.ms') && { heartbeatIntervalMs: settings.int('heartbeat.interval.ms') }),
    ...(settings.isGiven('partition.assignment.strategy') && {
      partitionAssignors: settings.list('partition.assignment.strategy').map(assignorOf),
    }),
    isolationLevel: settings.string('isolation.level') === 'read_committed' ? 'read_committed' : 'read_uncommitted',
    clientRack: settings.string('client.rack'),
  };
}

const assignorClasses: Readonly<Record<string, AssignorName>> = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  StickyAssignor: 'sticky',
  CooperativeStickyAssignor: 'cooperative-sticky',
};

/** A class is named with or without its package. */
function assignorOf(className: string): AssignorName {
  const name = className.slice(className.lastIndexOf('.') + 1);
  if (Object.hasOwn(assignorClasses, name)) return assignorClasses[name]!;
  throw new ToolError(`partition.assignment.strategy=${className}: expected ${Object.keys(assignorClasses).join(', ')}`);
}

/** Settings of consumers that have no meaning in a share group. */
const notForShareGroups = [
  'auto.offset.reset',
  'enable.auto.commit',
  'group.instance.id',
  'isolation.level',
  'partition.assignment.strategy',
  'interceptor.classes',
  'session.timeout.ms',
  'heartbeat.interval.ms',
  'group.protocol',
  'group.remote.assignor',
];

export function shareConsumerOptions(settings: ConsumerSettings): ShareConsumerOptions {
  for (const name of notForShareGroups) if (settings.isGiven(name)) throw new ToolError(`${name} cannot be set when using a share group.`);
  return {
    ...clientOptions(settings, shareConsumerOptionTable),
    groupId: settings.stringOrNull('group.id') ?? '',
    // The tool acknowledges each record that it has printed.
    shareAcknowledgementMode: 'explicit',
    shareAcquireMode: settings.string('share.acquire.mode').toLowerCase() === 'record_limit' ? 'record_limit' : 'batch_optimized',
    clientRack: settings.string('client.rack'),
  };
}

function offsetReset(text: string): AutoOffsetReset {
  if (text === 'earliest' || text === 'latest' || text === 'none') return text;
  return { byDurationMs: durationMs(text.slice('by_duration:'.length)) };
}

function consumedRecord(record: ConsumerRecord): ConsumedRecord {
  const { topic, partition, offset, timestamp, timestampType, deliveryCount, key, value, headers } = record;
  // Kafka's tool prints no epoch for the records of share groups.
  const leaderEpoch = record.leaderEpoch < 0 || deliveryCount !== null ? null : record.leaderEpoch;
  return { topic, partition, offset, timestamp, timestampType, leaderEpoch, deliveryCount, key, value, headers };
}
