/** The metrics and diagnostics channels that dashboards read. */
import { tracingChannel } from 'node:diagnostics_channel';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, onTestFinished, test } from 'vitest';
import { GroupWorld } from './group-world.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const first = { topic: 't', partition: 0 };
const second = { topic: 't', partition: 1 };

/** The attributes of all beans whose name ends so. */
function metricsOf(world: GroupWorld, ending = 'consumer'): Record<string, unknown> {
  const samples = world.simulation
    .node('client')
    .platform.metrics.snapshot()
    .filter(({ name }) => name.endsWith(ending));
  return Object.fromEntries(samples.map(({ attribute, value }) => [attribute, value]));
}

test('reports the lag and lead of each assigned partition, and the worst of all', async () => {
  const world = new GroupWorld(1, 2);
  const consumer = world.consumer();
  consumer.assign([first, second]);
  consumer.seek(first, 20);
  consumer.seek(second, 50);
  await world.run(async () => {
    await pollProcessed(consumer);
    expect(metricsOf(world)).toMatchObject({ 'records-lag-max': 70, 'records-lead-min': 30, 'records-consumed-total': 20 });
    expect(metricsOf(world, 'partition=0')).toMatchObject({ 'records-lag': 70, 'records-lead': 30 });
    consumer.assign([second]);
    await pollProcessed(consumer);
    expect(metricsOf(world, 'partition=0')).toEqual({});
    expect(metricsOf(world, 'partition=1')).toMatchObject({ 'records-lag': 30, 'records-lag-max': 40, 'records-lead-min': 60 });
    expect(metricsOf(world, 'topic=t')).toMatchObject({ 'records-consumed-total': 30 });
  });
});

test('counts and traces each rebalance, and measures the time between polls', async () => {
  const world = new GroupWorld(1, 1);
  world.end = 0;
  const traces: unknown[] = [];
  const note = (context: unknown): void => void traces.push(context);
  const { asyncEnd } = tracingChannel('millrace:rebalance');
  asyncEnd.subscribe(note);
  onTestFinished(() => void asyncEnd.unsubscribe(note));
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    await pollProcessed(consumer, { timeoutMs: 300 });
    consumer.enforceRebalance();
    await pollProcessed(consumer, { timeoutMs: 300 });
    expect(metricsOf(world)).toMatchObject({
      'rebalance-total': 2,
      'failed-rebalance-total': 0,
      'time-between-poll-avg': expect.closeTo(300, -1),
    });
    await world.wait(600);
    expect(metricsOf(world)['poll-idle-ratio-avg']).toBeLessThan(0.7);
    world.beforeJoinResponse = () => world.wait(1_000);
    consumer.enforceRebalance();
    await pollProcessed(consumer, { timeoutMs: 100 });
    await consumer.close();
  });
  expect(traces).toMatchObject([
    { groupId: 'g', partitions: [], result: [first] },
    { partitions: [first], result: [first] },
    { error: { message: 'the consumer left its group during the rebalance' } },
  ]);
});

test('a share consumer counts its records, acknowledgements and assignments', async () => {
  const group = new ScriptedShareGroup().offer([1, 1, 1]);
  await group.tell(async (worker) => {
    await pollProcessed(worker);
    await worker.commit();
    expect(metricsOf(group)).toMatchObject({
      'records-consumed-total': 3,
      'acknowledgements-send-total': 3,
      'acknowledgements-error-total': 0,
      'rebalance-total': 1,
    });
  });
});
