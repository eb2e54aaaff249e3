/** `kafka-verifiable-producer` and `kafka-verifiable-consumer` print what they do as JSON, so that a test can find lost and repeated records. */
import type { Consumer, ConsumerRecord, OffsetToCommit, TopicPartition } from '@millrace/consumer';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { Pace, withLoad, type Load, type Properties } from './load.js';
import type { VerifiableConsumerFlags, VerifiableProducerFlags } from './verifiable-tools.js';

export function verifiableProducer(flags: VerifiableProducerFlags, properties: Properties, io: ToolIo): Promise<number> {
  const { topic, maxMessages, throughput, acks, messageCreateTime, valuePrefix, repeatingKeys } = flags;
  // Without retries, each failure becomes an event.
  return withLoad(flags, { retries: '0', ...properties, ...(acks !== undefined && { acks }) }, io, async (load) => {
    const { clock } = load.platform;
    const producer = load.producer();
    const pace = new Pace(load, throughput);
    const startMs = clock.now();
    let [sent, acked] = [0, 0];
    printEvent(load, 'startup_complete');
    while (sent !== maxMessages && !load.signal.aborted) {
      const key = repeatingKeys === undefined ? null : String(sent % repeatingKeys);
      const value = valuePrefix === undefined ? String(sent) : `${valuePrefix}.${sent}`;
      const timestamp = messageCreateTime < 0 ? undefined : messageCreateTime + (sent === 0 ? 0 : clock.now() - startMs);
      producer.send({ topic, key, value, timestamp }).then(
        ({ partition, offset }) => {
          acked++;
          pace.settled(value.length);
          printEvent(load, 'producer_send_success', { key, value, topic, partition, offset });
        },
        (error: Error) => {
          pace.settled(value.length);
          printEvent(load, 'producer_send_error', { key, value, topic, exception: error.name, message: oneLine(error) });
        },
      );
      if (++sent !== maxMessages && pace.sent(value.length)) await pace.wait();
    }
    await producer.close();
    printEvent(load, 'shutdown_complete');
    const average = (1000 * acked) / Math.max(1, clock.now() - startMs);
    printEvent(load, 'tool_data', { sent, acked, target_throughput: throughput, avg_throughput: average });
    return 0;
  });
}

export function verifiableConsumer(flags: VerifiableConsumerFlags, properties: Properties, io: ToolIo): Promise<number> {
  return withLoad(flags, properties, io, async (load) => {
    const rebalanced = (name: string) => (partitions: readonly TopicPartition[]) =>
      printEvent(load, name, { partitions: partitions.map(({ topic, partition }) => ({ topic, partition })) });
    const consumer = load.consumer(consumerOverrides(flags), {
      onAssigned: rebalanced('partitions_assigned'),
      onRevoked: rebalanced('partitions_revoked'),
    });
    const removeHandler = io.onInterrupt(() => printEvent(load, 'shutdown_requested'));
    printEvent(load, 'startup_complete');
    try {
      consumer.subscribe(flags.topic);
      await consumeAndCommit(load, consumer, flags);
    } finally {
      removeHandler();
      await consumer.close();
      printEvent(load, 'shutdown_complete');
    }
    return 0;
  });
}

function consumerOverrides(flags: VerifiableConsumerFlags): Properties {
  const { groupProtocol = 'classic', groupRemoteAssignor, groupInstanceId, sessionTimeout } = flags;
  const isClassic = groupProtocol.toLowerCase() === 'classic';
  return {
    'group.id': flags.groupId,
    'group.protocol': groupProtocol,
    'enable.auto.commit': String(flags.enableAutocommit === true),
    'auto.offset.reset': flags.resetPolicy,
    ...(isClassic && { 'partition.assignment.strategy': flags.assignmentStrategy }),
    ...(!isClassic && groupRemoteAssignor !== undefined && { 'group.remote.assignor': groupRemoteAssignor }),
    ...(groupInstanceId !== undefined && { 'group.instance.id': groupInstanceId }),
    ...(sessionTimeout !== undefined && { 'session.timeout.ms': String(sessionTimeout) }),
  };
}

async function consumeAndCommit(load: Load, consumer: Consumer, flags: VerifiableConsumerFlags): Promise<void> {
  for (let left = flags.maxMessages < 0 ? Infinity : flags.maxMessages; left > 0 && !load.signal.aborted;) {
    const { records: polled } = await consumer.poll();
    if (polled.length === 0) continue;
    const records = polled.slice(0, left);
    // Otherwise the automatic commit would include the records after the limit.
    consumer.rewind(polled.slice(records.length));
    left -= records.length;
    if (flags.verbose)
      for (const { keyText: key, valueText: value, topic, partition, offset } of records)
        printEvent(load, 'record_data', { key, value, topic, partition, offset });
    const partitions = summariesOf(records);
    printEvent(load, 'records_consumed', { count: polled.length, partitions });
    consumer.processed(records);
    const offsets = partitions.map(({ topic, partition, maxOffset }) => ({ topic, partition, offset: maxOffset + 1 }));
    if (!flags.enableAutocommit) await commit(load, consumer, offsets);
  }
}

interface Summary extends TopicPartition {
  count: number;
  minOffset: number;
  maxOffset: number;
}

function summariesOf(records: readonly ConsumerRecord[]): Summary[] {
  const summaries = new Map<number, Summary>();
  for (const { topic, partition, offset } of records) {
    const summary = summaries.get(partition) ?? { topic, partition, count: 0, minOffset: offset, maxOffset: offset };
    summary.count++;
    summary.maxOffset = offset;
    summaries.set(partition, summary);
  }
  return [...summaries.values()];
}

async function commit(load: Load, consumer: Consumer, offsets: readonly OffsetToCommit[]): Promise<void> {
  try {
    await consumer.commit(offsets);
    printEvent(load, 'offsets_committed', { offsets, success: true });
  } catch (error) {
    if ((error as Error).name === 'FENCED_INSTANCE_ID') throw error;
    printEvent(load, 'offsets_committed', { offsets, error: oneLine(error), success: false });
  }
}

function printEvent({ io, platform }: Load, name: string, fields: object = {}): void {
  io.out(JSON.stringify({ timestamp: platform.clock.now(), name, ...fields }));
}
