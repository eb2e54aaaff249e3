/** Tasks as an application runs them, without brokers: with a clock of their own, restored state and records that fail. */
import { bytes, type StateStore, type Topology, type TopologyTestDriver } from '../src/index.js';
import { RecordCache } from '../src/state/record-cache.js';
import type { FailurePolicy } from '../src/failures/failed-record.js';
import { StreamTask, type OutputRecord, type TaskOptions } from '../src/task/stream-task.js';

export interface RunningTask {
  readonly task: StreamTask;
  /** Only writes a record. */
  add(topic: string, key: string, value: unknown, timestamp: number): void;
  /** Writes a record and processes it. The offsets of all topics together begin at 0. */
  pipe(topic: string, key: string, value: unknown, timestamp: number): void;
  /** The values that were written to a topic as JSON, with their times. */
  written(topic: string): [value: unknown, timestamp: number][];
}

/** Skips each failed record, as an application with a dead-letter topic does. */
export function skipping(onSkipped: FailurePolicy['onSkipped'] = () => {}): FailurePolicy {
  return { rollsBack: true, decide: () => 'continue', onSkipped, backOff: async () => {} };
}

/** Runs the first subtopology, with the state that `previous` has. Without other options, the clock stands still. */
export function runTask(topology: Topology, options: Partial<TaskOptions> = {}, previous?: TopologyTestDriver): RunningTask {
  const sent: OutputRecord[] = [];
  const send = (record: OutputRecord): null => {
    sent.push(record);
    return null;
  };
  const task = new StreamTask({
    applicationId: 'test',
    taskId: '0_0',
    partition: 0,
    topology,
    nodes: topology.subtopologies()[0]!.nodes,
    globalStores: new Map(),
    collector: { send, partitionCount: () => 1 },
    cache: new RecordCache(0),
    openEntries: null,
    systemTimeMs: () => 0,
    emitIntervalMs: 1_000,
    failures: null,
    warn: () => {},
    ...options,
  });
  if (previous !== undefined) for (const store of task.stores.values()) restore(store, previous);
  task.start();
  let next = 0;
  const add: RunningTask['add'] = (topic, key, value, timestamp) => {
    const raw = { key: Buffer.from(key), value: Buffer.from(JSON.stringify(value)) };
    task.queues.add({ topic, partition: 0, offset: next++, ...raw, timestamp, headers: [] });
  };
  return {
    task,
    add,
    pipe: (...record) => {
      add(...record);
      while (task.process() !== null);
    },
    written: (topic) =>
      sent
        .filter((record) => record.topic === topic)
        .map(({ value, timestamp }) => [JSON.parse(Buffer.from(value as Uint8Array).toString()), timestamp]),
  };
}

/** Fills a store from the changelog of a driver. */
export function restore(store: StateStore, from: TopologyTestDriver): void {
  const changelog = from.createOutputTopic(`test-${store.name}-changelog`, { key: bytes(), value: bytes() });
  for (const { key, value, timestamp, headers } of changelog.readRecords()) store.restore(key!, value, timestamp, headers);
}
