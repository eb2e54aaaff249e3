/** A simulated broker with a program that schedules records for the topic `mails`, and one that reads them. */
import { Admin } from '@millrace/admin';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import type { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { Scheduler, type SchedulerOptions } from '@millrace/streams';
import { pollProcessed } from '../settings/poll-processed.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

export const TARGET = 'mails';
export const SCHEDULE = 'mails-millrace-schedule';

export class ScheduleScene {
  readonly simulation: Simulation;
  readonly client: Pick<SchedulerOptions, 'bootstrapServers' | 'platform'>;
  readonly admin: Admin;
  readonly producer: Producer;
  /** The committed records of the target, with the time at which they were read. */
  readonly received: { record: ConsumerRecord; atMs: number }[] = [];

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.client = { bootstrapServers, platform: simulation.node('shop').platform };
    this.admin = new Admin(this.client);
    this.producer = new Producer(this.client);
  }

  static async create(properties: Record<string, string> = {}, seed = 1): Promise<ScheduleScene> {
    return new ScheduleScene(await simulatedBroker(seed, { properties }));
  }

  get nowMs(): number {
    return this.client.platform!.clock.now();
  }

  get values(): (string | null)[] {
    return this.received.map(({ record }) => record.valueText);
  }

  done<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.complete(promise, { maxTimeMs: 300_000 });
  }

  async wait(ms: number): Promise<void> {
    await this.simulation.run({ maxTimeMs: ms });
  }

  scheduler(name = 'scheduler'): Scheduler {
    return new Scheduler({ bootstrapServers, platform: this.simulation.node(name).platform, topic: TARGET });
  }

  async started(name?: string): Promise<Scheduler> {
    const scheduler = this.scheduler(name);
    await this.done(scheduler.start());
    return scheduler;
  }

  /** A failure ends the simulation as an unhandled rejection. */
  async read(): Promise<void> {
    const consumer = new Consumer({ ...this.client, groupId: 'reader', isolationLevel: 'read_committed', metadataMaxAgeMs: 1_000 });
    consumer.subscribe(TARGET);
    for (;;) for (const record of await pollProcessed(consumer, { timeoutMs: 1_000 })) this.received.push({ record, atMs: this.nowMs });
  }

  metrics(name = 'scheduler'): Record<string, number | string> {
    const samples = this.simulation.node(name).platform.metrics.snapshot();
    return Object.fromEntries(samples.filter((one) => one.name.includes('scheduler-metrics')).map((one) => [one.attribute, one.value]));
  }
}
