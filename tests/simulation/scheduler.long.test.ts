/**
 * A program schedules, replaces and cancels records while two schedulers crash, freeze and are deployed, and the broker crashes. Each record
 * that stays scheduled arrives once and not early. One that was replaced or cancelled before its time never arrives.
 */
import { seededRandom } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import type { Scheduler } from '@millrace/streams';
import { expect, test } from 'vitest';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { ScheduleScene, TARGET as topic } from './schedule-scene.js';
import { pause, pick } from './world.js';

const CHAOS_MS = 150_000;
const MAX_DELAY_MS = 60_000;
const MAX_CALM_MS = 300_000;
const names = ['scheduler-a', 'scheduler-b'];

interface Version {
  readonly value: string;
  readonly dueMs: number;
  /** When the broker acknowledged the next request for the same ID. */
  endedMs: number;
}

test.each(seeds({ ci: 2, short: 8, full: 300 }))('delivers each scheduled record once and never early: seed %i', async (seed) => {
  allowLoggedErrors('closed without a last commit', 'a topic refuses a scheduled record');
  const scene = await ScheduleScene.create({ 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000' }, seed);
  const { simulation } = scene;
  const random = seededRandom(seed);
  await scene.done(scene.admin.createTopics([{ topic, partitions: 3, configs: { 'max.message.bytes': '5000' } }]));
  void scene.read();
  const calmMs = scene.nowMs + CHAOS_MS;

  const versions: Version[] = [];
  const feed = async (): Promise<void> => {
    const producer = new Producer({ ...scene.client, deliveryTimeoutMs: 600_000 });
    const latest = new Map<string, Version>();
    while (scene.nowMs < calmMs) {
      const id = `id-${random.below(150)}`;
      const previous = latest.get(id);
      const value = `${id} ${versions.length}`;
      latest.delete(id);
      const kind = random.below(40);
      if (kind < 8) await producer.cancelScheduled(topic, id);
      else if (kind === 8) await producer.schedule({ topic, value: new Uint8Array(6_000) }, { id, delayMs: 0 });
      else {
        const { at } = await producer.schedule({ topic, key: id, value }, { id, delayMs: random.below(kind < 30 ? 3_000 : MAX_DELAY_MS) });
        versions.push({ value, dueMs: at, endedMs: Infinity });
        latest.set(id, versions.at(-1)!);
      }
      if (previous !== undefined) previous.endedMs = scene.nowMs;
      await pause(scene.client.platform!, random.below(600));
    }
  };

  const schedulers = new Map<string, Scheduler>();
  const begin = (name: string): void => {
    const scheduler = scene.scheduler(name);
    schedulers.set(name, scheduler);
    // A start can fail while the broker is unavailable, and a supervisor then starts the process again.
    scheduler.start().catch(() => simulation.node(name).crash());
  };
  for (const name of names) {
    const node = simulation.node(name);
    node.onCrash = () => simulation.after(random.below(20_000), () => void (node.restart() && begin(name)));
    begin(name);
  }
  const disturb = (): void => {
    if (scene.nowMs >= calmMs) return;
    const name = names[random.below(names.length)]!;
    const node = simulation.node(name);
    const scheduler = schedulers.get(name)!;
    const deploy = (): void => {
      begin(name);
      void scheduler.close();
    };
    if (!node.crashed)
      pick<() => void>(random, [
        [3, () => node.crash({ powerLost: random.below(2) === 0 })],
        // The long pauses exceed the session, so that the instance continues with state that another one has taken over.
        [3, () => node.pause(random.below(2) === 0 ? random.below(12_000) : 50_000 + random.below(10_000))],
        [3, deploy],
        [2, () => simulation.network.reset(name, BROKER_HOST)],
        [1, () => simulation.node(BROKER_HOST).crash()],
      ])();
    simulation.after(random.below(25_000), disturb);
  };
  simulation.after(random.below(10_000), disturb);

  await scene.done(feed());
  const missing = (): string[] => {
    const values = new Set(scene.values);
    return versions.filter(({ value, endedMs }) => endedMs === Infinity && !values.has(value)).map(({ value }) => value);
  };
  while (scene.nowMs < calmMs + MAX_CALM_MS && (missing().length > 0 || scene.nowMs < calmMs + MAX_DELAY_MS)) await scene.wait(5_000);
  await scene.wait(5_000);

  const byValue = new Map(versions.map((version) => [version.value, version]));
  const violations = scene.received.flatMap(({ record, atMs }, index) => {
    const { value, dueMs, endedMs } = byValue.get(record.valueText!)!;
    if (scene.values.indexOf(value) !== index) return `${value} came twice`;
    if (record.timestamp < dueMs || atMs < dueMs) return `${value} came early`;
    return endedMs < dueMs ? `${value} came although it was replaced or cancelled` : [];
  });
  expect({ violations, missing: missing() }).toEqual({ violations: [], missing: [] });
  expect(scene.received.length).toBeGreaterThan(50);
  expect(versions.filter(({ endedMs, dueMs }) => endedMs < dueMs).length).toBeGreaterThan(5);
});
