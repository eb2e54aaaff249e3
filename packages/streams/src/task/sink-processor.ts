/** The processor of a sink. In a task that rolls records back, its output waits in the journal until its unit of work has succeeded. */
import { errorOf, isSkippable } from '../failures/failed-record.js';
import { rawInputOf } from '../failures/failure-handling.js';
import { copyOf, sizeOf } from '../failures/held-bytes.js';
import { skippingChanges } from '../operators/skipped-changes.js';
import type { Change } from '../operators/table.js';
import type { StreamRecord } from '../processor.js';
import { Continuation, isDeclaredAsync } from '../promises.js';
import type { SinkNode } from '../topology/topology.js';
import { isChange } from './forwarded-record.js';
import type { NodeRunner } from './node-runner.js';
import type { RunningNode } from './running-node.js';
import type { SinkWriter, Written } from './sink-writer.js';
import type { OutputRecord, TaskContext, TaskOptions, TaskProcessor } from './task-options.js';

export function sinkProcessor(
  node: RunningNode,
  writer: SinkWriter,
  runner: NodeRunner,
  options: TaskOptions,
  signal: AbortSignal,
): TaskProcessor {
  const { collector, failures: policy } = options;
  const { cursor, failures, rollback } = runner;
  const sink = node.definition as SinkNode;
  const sendNow = (record: OutputRecord, onRefused?: (error: Error) => boolean): void => {
    if (signal.aborted) return;
    collector.send(record, onRefused);
    node.observer?.transferred(record);
  };
  const sendSkippable = (given: OutputRecord): void => {
    const origin = { record: cursor.frame.record, taken: cursor.frame.taken };
    // The other results of the record are sent by then, so it can be neither rolled back nor retried.
    const onRefused = (error: Error): boolean => {
      const failed = { phase: node.phase, error, processor: sink.name, ...failures.originOf(origin) };
      if (policy!.decide({ ...failed, attempts: 1, canRetry: false }) !== 'continue') return false;
      policy!.onSkipped({ ...failed, isReplayable: false });
      return true;
    };
    if (rollback === null) return sendNow(given, onRefused);
    const record = copyOf(given);
    const apply = (): void => {
      try {
        sendNow(record, onRefused);
      } catch (error) {
        if (!isSkippable(error) || !onRefused(errorOf(error))) throw error;
      }
    };
    rollback.write({ apply, bytes: sizeOf(record), sink: node });
  };
  const sendOne = (record: OutputRecord): void => (policy === null ? sendNow(record) : sendSkippable(record));
  const send = (written: Written): void => (Array.isArray(written) ? written.forEach(sendOne) : sendOne(written));
  const sendInTurn = (written: Written): void => {
    if (policy !== null) for (const record of Array.isArray(written) ? written : [written]) collector.checkRecord?.(record);
    const call = runner.waitingCall(node);
    if (call === null) send(written);
    else call.outputs.push(() => send(written));
  };
  return {
    callsAsyncFunction: [sink.key, sink.value].some(({ serializer }) => isDeclaredAsync(Reflect.get(serializer, 'serialize'))),
    process: (record) => {
      const written = writer.write(record, record.headers.length === 0 ? null : rawInputOf(cursor.frame));
      return written instanceof Promise ? written.then((ready) => new Continuation(() => sendInTurn(ready))) : sendInTurn(written);
    },
  };
}

/** The sink of a table's `groupBy` also serializes old values, which it may have skipped. */
export function repartitionSink(context: TaskContext, sink: TaskProcessor, serialize: (change: Change<unknown>) => unknown): TaskProcessor {
  const changes = skippingChanges<unknown, unknown>(context, (_key, oldValue) => serialize({ newValue: null, oldValue, isLatest: true }), {
    process: (record) => (record.value.newValue === null && record.value.oldValue === null ? undefined : sink.process(record)),
  });
  return {
    ...sink,
    process: (record) =>
      isChange(record.value) ? changes.process(record as StreamRecord<unknown, Change<unknown>>) : sink.process(record),
  };
}
