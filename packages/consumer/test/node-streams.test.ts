/** Which records of a stream are committed. */
import { Transform, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerRecord } from '../src/index.js';
import { consumerStream, type ConsumerStream, type ConsumerStreamOptions } from '../src/node-streams.js';
import { GroupWorld } from './group-world.js';

interface Scene {
  world: GroupWorld;
  consumer: Consumer;
  stream: ConsumerStream;
}

/** Streams five records through `story`, and closes the consumer. Returns the committed offset and the warnings. */
async function streamed(options: ConsumerStreamOptions, story: (scene: Scene) => Promise<unknown>): Promise<[number, string[]]> {
  const world = new GroupWorld(1, 1);
  world.end = 5;
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const consumer = world.consumer({ logger });
  consumer.subscribe('t');
  await world.run(async () => {
    await story({ world, consumer, stream: consumerStream(consumer, options) });
    await consumer.close();
  });
  return [world.commits.at(-1)?.offset ?? 0, warnings];
}

/** Runs the pipeline for some time, and stops it in order. */
async function piped({ world, stream }: Scene, stages: (Transform | Writable)[], forMs = 1_000): Promise<void> {
  void world.wait(forMs).then(() => stream.stop());
  await pipeline([stream, ...stages]);
}

const sink = (write: (record: ConsumerRecord) => Error | void = () => {}): Writable =>
  new Writable({ objectMode: true, highWaterMark: 1, write: (record, _, done) => done(write(record) ?? null) });
const passThrough = (): Transform => new Transform({ objectMode: true, transform: (record, _, done) => done(null, record) });

test('commits what a writable directly behind it has written', async () => {
  const seen: number[] = [];
  expect(await streamed({}, (scene) => piped(scene, [sink(({ offset }) => void seen.push(offset))]))).toEqual([5, []]);
  expect(seen).toEqual([0, 1, 2, 3, 4]);
});

test('does not commit the record at which the writable fails', async () => {
  const failing = sink(({ offset }) => (offset === 2 ? new Error('full') : undefined));
  const [committed] = await streamed({}, (scene) => expect(pipeline(scene.stream, failing)).rejects.toThrow('full'));
  expect(committed).toBe(2);
});

test.each<[string, ConsumerStreamOptions, () => Transform[]]>([
  ['with explicit', { explicit: true }, () => []],
  ['behind a transform', {}, () => [passThrough()]],
])('%s, commits only what is marked, and warns if that is nothing', async (_, options, stages) => {
  const marking = (scene: Scene) =>
    piped(scene, [...stages(), sink((record) => void (record.offset < 3 && scene.stream.processed(record)))], 40_000);
  expect(await streamed(options, marking)).toEqual([3, []]);
  const [committed, warnings] = await streamed(options, (scene) => piped(scene, [...stages(), sink()], 40_000));
  expect(committed).toBe(0);
  expect(warnings).toEqual([expect.stringContaining('no record of a stream is marked as processed')]);
});

test('warns of a record that is marked twice', async () => {
  const markTwice = (stream: ConsumerStream): Writable => sink((record) => [record, record].forEach((one) => stream.processed(one)));
  const [, warnings] = await streamed({ explicit: true }, (scene) => piped(scene, [markTwice(scene.stream)]));
  expect(warnings).toEqual([expect.stringContaining('processed was called twice')]);
});

test('has the consumer for itself until it is destroyed, and follows only one writable at a time', async () => {
  await streamed({}, async ({ consumer, stream }) => {
    await expect(consumer.poll()).rejects.toThrow('this consumer feeds a stream');
    expect(() => stream.processed({} as never)).toThrow('processed: expected a record of this stream');
    const first = stream.pipe(sink());
    expect(() => stream.pipe(sink())).toThrow('commits can follow only one writable');
    stream.unpipe(sink());
    expect(() => stream.pipe(sink())).toThrow('commits can follow only one writable');
    stream.unpipe(first).pipe(sink());
    stream.destroy();
    expect((await consumer.poll({ timeoutMs: 5_000 })).count).toBe(5);
  });
});

test('refuses wrong arguments', () => {
  const consumer = new GroupWorld(1, 1).consumer();
  expect(() => consumerStream({} as never)).toThrow('consumerStream: expected a Consumer');
  expect(() => consumerStream(consumer, { explicit: 'yes' } as never)).toThrow('expected true or false');
});
