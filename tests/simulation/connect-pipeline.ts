/** A source and a sink on one simulated worker, which use every call of a task that needs Kafka. */
import { DataError, defineSink, defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import type { Simulation } from '@millrace/platform/simulated';
import { workerProperties } from '../connect/worker-properties.js';
import { bootstrapServers } from './connect-broker.js';

export const ROWS = 60;
const ROWS_PER_TOPIC = 20;
const topicOf = (row: number): string => `rows-${Math.floor(row / ROWS_PER_TOPIC)}`;

export const workerModes = ['standalone', 'distributed', 'exactly-once', 'exactly-once with a long session'] as const;
export type WorkerMode = (typeof workerModes)[number];

/** `delivered` gets each row that the sink has written, or sent to its dead-letter topic. */
export async function startPipeline(simulation: Simulation, mode: WorkerMode) {
  const { random } = simulation;
  const delivered: number[] = [];
  const source = defineSource({
    name: 'Rows',
    version: '1',
    options: {},
    async *read({ offsetOf, signal, sleep }) {
      for (let row = Number(offsetOf({})?.['next'] ?? 0); row < ROWS && !signal.aborted; row++) {
        yield [{ topic: topicOf(row), value: String(row), sourcePartition: {}, sourceOffset: { next: row + 1 } }];
        await sleep(100);
      }
    },
  });
  const sink = defineSink({
    name: 'Copy',
    version: '1',
    options: {},
    open: ({ skip, notes, endOffsetOf }) => ({
      async put(records) {
        for (const record of records) {
          const row = Number(record.value);
          if (row % 5 === 1) await skip(record, new DataError('a bad row'));
          if (row % 5 === 2) await endOffsetOf(record.topic, record.partition);
          if (row % 5 === 3) await notes.set(new Map([['last', { row }]]));
          if (row % 5 === 4) await notes.refresh();
          delivered.push(row);
        }
      },
    }),
  });
  const { 'group.id': _group, ...alone } = workerProperties(bootstrapServers);
  const properties = {
    ...(mode === 'standalone' ? { ...alone, 'offset.storage.file.filename': '/offsets' } : workerProperties(bootstrapServers)),
    ...(mode.startsWith('exactly-once') && { 'exactly.once.source.support': 'enabled' }),
    // This worker keeps its tasks during an outage, as any does while only their partitions are unavailable.
    ...(mode.endsWith('long session') && { 'session.timeout.ms': 1_200_000 }),
    'consumer.isolation.level': 'read_committed',
    'consumer.metadata.max.age.ms': 1_000,
  };
  const start = [
    {
      name: 'rows',
      'connector.class': 'Rows',
      'topic.creation.default.partitions': '1',
      'topic.creation.default.replication.factor': '1',
      ...(mode !== 'standalone' && random.below(3) === 0 && { 'offsets.storage.topic': 'own-offsets' }),
      ...(mode.startsWith('exactly-once') && random.below(2) === 0 && { 'transaction.boundary': 'interval' }),
    },
    {
      name: 'copy',
      'connector.class': 'Copy',
      'topics.regex': 'rows-.*',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'bad-rows',
      'errors.deadletterqueue.topic.replication.factor': '1',
    },
  ];
  const { platform } = simulation.node('worker');
  const worker = await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors: [source, sink], start }));
  return { worker, delivered };
}

/** A moment of the pipeline's work. Tasks do most of their different requests when they start, so early moments are more likely. */
export function momentMs({ random }: Simulation): number {
  return random.float() * [50, 500, 7_000, 7_000][random.below(4)]!;
}
