/** Async processors that share a store can wait for different records. Each write must be rolled back with its own record. */
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { json, keyValueStore, StreamsBuilder, text, type KeyValueStore, type StreamRecord } from '../src/index.js';
import { runTask, skipping } from './run-task.js';

test('a shared store and its changelog keep exactly the writes of the records that succeed', async () => {
  for (const seed of seeds({ short: 150, full: 5_000 })) {
    const random = seededRandom(seed);
    const wait = async () => {
      for (let left = random.below(4); left > 0; left--) await new Promise((resolve) => setImmediate(resolve));
    };
    const processors = Array.from({ length: 2 + random.below(2) }, (_, index) => index);
    const builder = new StreamsBuilder().addStateStore(keyValueStore({ name: 'shared', key: text(), value: json() }));
    const streams = [builder.stream<string, number>('in')];
    for (const index of processors) {
      const next = streams[random.below(streams.length)]!.process<string, number>(
        (context) => {
          const process = async (record: StreamRecord<string, number>) => {
            if (random.below(4) > 0) await wait();
            const id = `${record.timestamp}/${index}`;
            context.getStateStore<KeyValueStore<string, string>>('shared').put(id, id);
            await wait();
            if (record.value === index) throw new Error('a bad record');
            context.forward(record);
            await wait();
          };
          // A function that is not declared `async` starts inside the `forward` of its parent.
          return { process: random.below(2) === 0 ? process : (record) => process(record) };
        },
        { stores: ['shared'], concurrency: random.below(2) === 0 ? 1 : 5 },
      );
      streams.push(next);
    }
    const { task, add, written } = runTask(builder.build(), { failures: skipping() });
    const expected: [id: string, timestamp: number][] = [];
    for (let time = 0; time < 12; time++) {
      const failsAt = random.below(7);
      add('in', `k${random.below(6)}`, failsAt, time);
      if (failsAt >= processors.length) for (const index of processors) expected.push([`${time}/${index}`, time]);
    }
    const work = () => {
      while (task.step() || (task.canTake && task.process() !== null));
    };
    for (work(); !task.isIdle; work()) await task.progress();
    const stored = [...(task.stores.get('shared') as KeyValueStore<string, string>).all()].map(([id]) => id);
    task.close();
    expect(stored, `seed ${seed}`).toEqual(expected.map(([id]) => id).sort());
    expect(written('test-shared-changelog').map(String).sort(), `seed ${seed}`).toEqual(expected.map(String).sort());
  }
}, 300_000);
