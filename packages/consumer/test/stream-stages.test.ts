/** When a record counts as processed in a pipeline with several stages. */
import { PassThrough } from 'node:stream';
import { recordOutputs } from '@millrace/network-client';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions, ConsumerRecord } from '../src/index.js';
import { consumerStream, type ConsumerStream } from '../src/node-streams.js';
import { GroupWorld } from './group-world.js';

interface Scene {
  world: GroupWorld;
  consumer: Consumer;
  stream: ConsumerStream;
  lastStage: PassThrough;
  records: ConsumerRecord[];
}

/** The story begins when three records of each partition have passed two stages. */
function streamed(partitions: number, options: Partial<ConsumerOptions>, story: (scene: Scene) => Promise<void>): Promise<void> {
  const world = new GroupWorld(1, partitions);
  world.end = 3;
  const consumer = world.consumer(options);
  consumer.assign(world.assignment);
  return world.run(async () => {
    const records: ConsumerRecord[] = [];
    const stream = consumerStream(consumer);
    const lastStage = stream.pipe(new PassThrough({ objectMode: true })).pipe(new PassThrough({ objectMode: true }));
    lastStage.on('data', (record) => records.push(record));
    await world.wait(300);
    await story({ world, consumer, stream, lastStage, records });
    await consumer.close();
  });
}

test.each([
  [0, true, true, 2],
  [1, true, false, 1],
  [0, false, false, 2],
  [0, false, true, 1],
])('record 1 with %i unwritten chunks (complete: %s, a stage is busy: %s) commits offset %i', (unwritten, isComplete, isBusy, expected) =>
  streamed(1, {}, async ({ world, consumer, stream, lastStage, records }) => {
    if (isBusy) lastStage.pause().write({});
    recordOutputs.set(records[1]!, { unwritten, isComplete, stages: [] });
    stream.processed(records[1]!);
    await consumer.commit();
    expect(world.commits.at(-1)!.offset).toBe(expected);
  }),
);

test('a poll after the stream returns the unmarked records again, and commits them', () =>
  streamed(1, {}, async ({ world, consumer, stream, records }) => {
    stream.processed(records[1]!);
    stream.processed(records[0]!);
    stream.destroy();
    expect((await consumer.poll()).records.map(({ offset }) => offset)).toEqual([2]);
    await consumer.commit();
    expect(world.commits.at(-1)!.offset).toBe(3);
  }));

test('a mark ends the spans up to its record, and none of another partition', () => {
  const ended: string[] = [];
  const process = ([{ partition, offset }], _, run) => run().then(() => ended.push(`${partition}/${offset}`));
  return streamed(2, { instrumentation: { process, send() {}, received() {} } as never }, async ({ world, stream, records }) => {
    stream.processed(records[4]!);
    await world.wait(1);
    expect(ended).toEqual(['1/0', '1/1']);
  });
});
