/** What the tests of `run` in virtual time share. */
import type { RunningBroker } from '@millrace/broker';
import { Kafka, type Consumer, type ConsumerOptions, type ShareConsumer } from '@millrace/client';
import type { Simulation } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { bootstrapServers, withBroker } from './recipes/deployment.js';

export const first = { topic: 't', partition: 0 };

/** A broker whose topic `t` has 20 records in partition 0. */
export class Scene {
  readonly simulation: Simulation;
  readonly broker: RunningBroker;
  readonly kafka: Kafka;
  readonly #options: Partial<ConsumerOptions>;

  constructor(simulation: Simulation, broker: RunningBroker, options: Partial<ConsumerOptions>) {
    this.simulation = simulation;
    this.broker = broker;
    this.#options = options;
    this.kafka = new Kafka({ bootstrapServers, platform: simulation.node('client').platform });
  }

  get log(): readonly string[] {
    return this.simulation.node('client').logger.lines;
  }

  consumer(options: Partial<ConsumerOptions> = {}, topics: Parameters<Consumer['subscribe']>[0] = 't'): Consumer {
    const consumer = this.kafka.consumer({ groupId: 'g', autoOffsetReset: 'earliest', ...this.#options, ...options });
    consumer.subscribe(topics);
    return consumer;
  }

  async worker(configs: Record<string, string> = {}, topic: string = 't'): Promise<ShareConsumer> {
    const changes = Object.entries(configs).map(([name, value]) => ({ name, value }));
    if (changes.length > 0) await this.kafka.admin().alterConfigs([{ type: 'group', name: 'g', changes }]);
    const worker = this.kafka.shareConsumer({ groupId: 'g' });
    worker.subscribe(topic);
    return worker;
  }

  /** Runs until this offset, and returns the processed ones. */
  async runUntil(consumer: Consumer, last: number): Promise<number[]> {
    const offsets: number[] = [];
    await consumer.run({
      eachMessage: ({ message }) => {
        offsets.push(message.offset);
        if (message.offset === last) void consumer.stop();
      },
    });
    return offsets;
  }

  async committed(name: string = first.topic): Promise<number | undefined> {
    const offsets = await this.kafka.admin().listConsumerGroupOffsets('g');
    return offsets.find(({ topic }) => topic === name)?.offset;
  }

  async values(topic: string): Promise<(string | null)[]> {
    return (await this.broker.readRecords({ topic })).map(({ valueText }) => valueText);
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  async until(isSo: () => boolean): Promise<void> {
    const endMs = this.simulation.timeMs + 60_000;
    while (!isSo()) {
      expect(this.simulation.timeMs, String(isSo)).toBeLessThan(endMs);
      await this.wait(100);
    }
  }
}

export const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
export const twenty = numbers(0, 20).map(String);

export function inScene(options: Partial<ConsumerOptions>, story: (scene: Scene) => Promise<void>, properties: object = {}): Promise<void> {
  const tell = async (simulation: Simulation, broker: RunningBroker): Promise<void> => {
    const scene = new Scene(simulation, broker, options);
    await scene.kafka.admin().createTopics(['t', 'out', 'dead'].map((topic) => ({ topic, partitions: 1 })));
    await scene.kafka.producer().sendBatch(
      't',
      twenty.map((value) => ({ value })),
    );
    await story(scene);
  };
  return withBroker(1, tell, properties);
}
