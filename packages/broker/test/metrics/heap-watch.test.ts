import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { watchHeap } from '../../src/metrics/heap-watch.js';
import { batch, withBroker } from '../story.js';

const MEBIBYTE = 1_048_576;

test('a node exports its heap, and warns once a minute while the heap stays near its limit', () =>
  withBroker({}, async (story) => {
    let usedMiB = 74;
    Object.assign(story.host.platform, {
      heap: { limitBytes: () => 100 * MEBIBYTE, usedBytes: () => usedMiB * MEBIBYTE, memoryBytes: () => 1024 * MEBIBYTE },
    });
    await story.restart({});
    await story.createTopic('t');
    const warningsAfter = async (used: number, ms: number): Promise<string[]> => {
      usedMiB = used;
      await story.wait(ms);
      return story.host.logger.lines.filter((line) => line.includes('the heap is almost full'));
    };
    expect([await warningsAfter(74, 30_000), await warningsAfter(95, 7000), await warningsAfter(50, 3000)]).toEqual([[], [], []]);
    expect(await warningsAfter(90, 50_000)).toEqual([
      expect.stringMatching(/90 of 100 MiB.*--max-old-space-size=200.*partitions=1 groups=0 committedOffsets=0 transactionalIds=0/),
    ]);
    expect(await warningsAfter(90, 30_000)).toHaveLength(2);
    const values = new Map(
      story.host.platform.metrics.snapshot().map(({ name, value }) => [name.replace('kafka.server:type=', ''), value]),
    );
    expect(['Heap,name=LimitBytes', 'Heap,name=UsedBytes', 'ReplicaManager,name=ProducerIdLimit'].map((name) => values.get(name))).toEqual([
      100 * MEBIBYTE,
      90 * MEBIBYTE,
      (25 * MEBIBYTE) / 200,
    ]);
  }));

test.each([
  [560, 1024, 1, 'more memory: it has 1024 MiB'],
  [2096, 4096, 1, 'more memory: it has 4096 MiB'],
  [2096, 6144, 1, '--max-old-space-size=3072'],
  [2096, 16_384, 1, '--max-old-space-size=4192'],
  [2096, 16_384, 4, 'more memory: it has 16384 MiB'],
  [128, 1024, 1, '--max-old-space-size=256'],
])('a full heap of %i MiB in %i MiB for %i processes gets the advice "%s"', async (limitMiB, memoryMiB, processes, advice) => {
  const simulation = new Simulation(1);
  const { platform, logger } = simulation.node('node');
  const heap = { limitBytes: () => limitMiB * MEBIBYTE, usedBytes: () => limitMiB * MEBIBYTE, memoryBytes: () => memoryMiB * MEBIBYTE };
  watchHeap(
    platform,
    heap,
    () => ({}),
    () => processes,
  );
  await simulation.complete(new Promise<void>((resolve) => simulation.after(15_000, resolve)));
  expect(logger.lines).toEqual([expect.stringContaining(advice)]);
});

test('millrace.producer.state.max.bytes limits the producers of a broker', () =>
  withBroker({ 'millrace.producer.state.max.bytes': '2000' }, async (story) => {
    await story.createTopic('t');
    for (let producerId = 0; producerId < 12; producerId++) {
      const records = batch(['a'], { producerId, producerEpoch: 0, baseSequence: 0 });
      expect(await story.produceTo('t', 0, records)).toMatchObject({ errorCode: ErrorCode.NONE });
    }
    expect(story.partition('t', 0)!.log.producerState.size).toBe(10);
    expect(story.host.logger.lines.join()).toMatch(/producer state has reached its limit.*t: 10/);
  }));
