/** A producer with the settings of Kafka's properties. */
import { producerTable } from '@millrace/config';
import type { ProducerSettings } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import { Producer, type ProducerOptions } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import { clientOptions, clientSettings, timerMs } from '../../cli/client-settings.js';
import { ToolError } from '../../cli/tool.js';
import type { ProducerPort } from './ports.js';
export { watchConnections } from '../../cli/connection-watch.js';

export function connectProducer(properties: Readonly<Record<string, string>>, platform: Platform): ProducerPort {
  const producer = new Producer({ ...producerOptions(clientSettings(producerTable, properties)), platform });
  return {
    send: async (topic, { key, value, headers }, partition) => producer.send({ topic, partition, key, value, headers }),
    flush: () => producer.flush(),
    close: (timeoutMs) => producer.close(timeoutMs === undefined ? {} : { timeoutMs }),
  };
}

/** Sets `enableIdempotence` only if it was given: by default, it depends on `acks`, as in Kafka. */
export function producerOptions(settings: ProducerSettings): ProducerOptions {
  const acks = { '0': 0, '1': 1, '-1': 'all', all: 'all' } as const;
  const codec = settings.string('compression.type') as NonNullable<ProducerOptions['compression']>;
  const level = codec === 'none' || codec === 'snappy' ? null : (`compression.${codec}.level` as const);
  const lingerMs = settings.long('linger.ms');
  const requestTimeoutMs = settings.int('request.timeout.ms');
  const deliveryTimeoutMs = settings.int('delivery.timeout.ms');
  if (settings.isGiven('delivery.timeout.ms') && deliveryTimeoutMs < lingerMs + requestTimeoutMs) {
    throw new ToolError(
      `delivery.timeout.ms=${deliveryTimeoutMs} is less than linger.ms + request.timeout.ms, which are ${lingerMs} + ${requestTimeoutMs}`,
    );
  }
  return {
    ...clientOptions(settings, producerOptionTable),
    acks: acks[settings.string('acks') as keyof typeof acks],
    ...(settings.isGiven('enable.idempotence') && { enableIdempotence: settings.boolean('enable.idempotence') }),
    compression: codec,
    ...(level !== null && settings.isGiven(level) && { compressionLevel: settings.int(level) }),
    ...(settings.isGiven('delivery.timeout.ms') && { deliveryTimeoutMs }),
    metadataMaxIdleMs: timerMs(settings.long('metadata.max.idle.ms')),
    partitionerAvailabilityTimeoutMs: timerMs(settings.long('partitioner.availability.timeout.ms')),
    ...partitioning(settings),
  };
}

/** Ignoring a class would put records in other partitions than those of the application that has it. */
function partitioning(settings: ProducerSettings): Pick<ProducerOptions, 'partitioner' | 'partitionerIgnoreKeys'> {
  const className = settings.text('partitioner.class') ?? '';
  const name = className.replace(/^org\.apache\.kafka\.clients\.producer\.(internals\.)?/, '');
  if (name === '') return { partitionerIgnoreKeys: settings.boolean('partitioner.ignore.keys') };
  if (name === 'DefaultPartitioner') return {};
  if (name === 'UniformStickyPartitioner') return { partitionerIgnoreKeys: true };
  if (name !== 'RoundRobinPartitioner')
    throw new ToolError(
      `partitioner.class=${className}: the tools run no Java classes. Use RoundRobinPartitioner, or remove the setting to partition by key.`,
    );
  const last = new Map<string, number>();
  return {
    partitioner: (topic, _key, _value, count) => {
      const partition = ((last.get(topic) ?? -1) + 1) % count;
      last.set(topic, partition);
      return partition;
    },
  };
}
