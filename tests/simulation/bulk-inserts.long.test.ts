/** The guide's recipe for bulk inserts, in virtual time. Its database takes a second for each insert. */
import { expect, test } from 'vitest';
import { blockWith, edited } from '../end-to-end/samples/page-samples.js';
import { bootstrapServers, protocols } from './recipes/deployment.js';
import { Program } from './recipes/program.js';
import { inScene, numbers, type Scene } from './run-scene.js';

const code = edited(blockWith('docs/guides/recipes-for-consumers.md', "groupId: 'sales-warehouse'").code, {
  "console.log('inserted', rows.length > 0);": `
    await setTimeout(1_000);
    if (rows.includes('fails')) throw new Error('the database is down');
    console.log(rows.join());`,
  'console.warn(': 'String(',
});

function start(scene: Scene, name: string, consumerOptions = {}): Program {
  const surroundings = { bootstrapServers, instance: 0, consumerOptions, beforeHandler: async () => {}, onProcessed: () => {} };
  return new Program(scene.simulation.node(name), code, surroundings);
}

const inserts = (program: Program): number[][] => program.printed.map((line) => line.split(',').map(Number));
const sales = (from: number, to: number) => numbers(from, to).map((value) => ({ partition: value % 3, value: String(value) }));

async function committed(scene: Scene): Promise<number> {
  const offsets = await scene.kafka.admin().listConsumerGroupOffsets('sales-warehouse');
  return offsets.reduce((sum, { offset }) => sum + offset, 0);
}

test('inserts by count, by time and at a shutdown, and commits nothing of a failed insert', () =>
  inScene({}, async (scene) => {
    const producer = scene.kafka.producer();
    await producer.sendBatch('sales', sales(0, 2_300));
    const program = start(scene, 'one');
    await scene.wait(10_000);
    expect(inserts(program).map((rows) => rows.length)).toEqual([1_000, 1_000, 300]);
    await producer.sendBatch('sales', sales(2_300, 2_301));
    await scene.wait(100);
    program.terminate();
    await program.ended;
    expect(inserts(program).at(-1)).toEqual([2_300]);
    await producer.send({ topic: 'sales', value: 'fails' });
    await expect(start(scene, 'two').ended).rejects.toThrow('the database is down');
    expect(await committed(scene)).toBe(2_301);
  }));

test.each(Object.entries(protocols))('loses no row while instances come and go: %s', (_name, protocol) =>
  inScene({}, async (scene) => {
    const producer = scene.kafka.producer();
    await scene.kafka.admin().createTopics([{ topic: 'sales', partitions: 3 }]);
    const programs: Program[] = [];
    for (let round = 0; round < 60; round++) {
      if (round % 12 === 0) programs.push(start(scene, `instance-${round}`, protocol));
      if (round === 30) programs[0]!.terminate();
      if (round === 42) programs[1]!.node.crash({ powerLost: false });
      await producer.sendBatch('sales', sales(round * 3, round * 3 + 3));
      await scene.wait(700);
    }
    await scene.wait(20_000);
    expect(new Set(programs.flatMap(inserts).flat()).size).toBe(180);
    expect(await committed(scene)).toBe(180);
    for (const program of programs.slice(2)) program.terminate();
    await Promise.all(programs.toSpliced(1, 1).map(({ ended }) => ended));
  }),
);
