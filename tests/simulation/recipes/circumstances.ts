/**
 * The guides' services in circumstances that their samples leave out. The seed chooses default options, slow handlers, a backlog, quiet
 * partitions, transactional input with aborts, records that retention deletes, and when the topic is created or recreated. The broker has no faults, so progress has tight limits.
 */
import type { RunningBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import type { Simulation } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { edited } from '../../end-to-end/samples/page-samples.js';
import { allowLoggedErrors } from '../../settings/logged-errors.js';
import { bootstrapServers, protocols, withBroker } from './deployment.js';
import { Program } from './program.js';
import { recipes, type Recipe } from './recipes.js';

const PARTITIONS = 3;
/** Enough for a few rebalances and commits, and far less than `metadataMaxAgeMs`. */
const SLACK_MS = 40_000;
const BACKLOG = 520;
const SLOW_MS = 170;
const ABORTED = '{"price":-1}';

const named = (wanted: string): Recipe => recipes.find(({ name }) => name === wanted)!;
const plain = named('waiting out an outage');
export const services: readonly Recipe[] = [
  plain,
  named('exactly once'),
  { ...plain, name: 'order by key', code: edited(plain.code, { 'retries: 1000,': 'recordsConcurrentlyProcessed: 4,' }) },
  named('exactly once with retry topics'),
  named('manual commits of offsets in run'),
  named('exactly once'),
  named('a share worker'),
];

export function runInCircumstances(seed: number, recipe: Recipe): Promise<void> {
  return withBroker(seed, (simulation, broker) => new Circumstances(simulation, broker, recipe).run());
}

class Circumstances {
  readonly #simulation: Simulation;
  readonly #broker: RunningBroker;
  readonly #recipe: Recipe;
  readonly #kafka: Kafka;
  readonly #chosen;
  readonly #running = new Map<number, Program>();
  readonly #programs: Program[] = [];
  readonly #processed = new Set<string>();
  readonly #history: string[] = [];
  readonly #exits: string[] = [];
  /** The values in the present topic that the group must process. */
  #owed: string[] = [];
  #written = 0;
  #nextCallMs = 0;

  constructor(simulation: Simulation, broker: RunningBroker, recipe: Recipe) {
    this.#simulation = simulation;
    this.#broker = broker;
    this.#recipe = recipe;
    this.#kafka = new Kafka({ bootstrapServers, platform: simulation.node('shop').platform });
    this.#chosen = {
      protocol: this.#oneOf(['eager', 'cooperative', 'consumer'] as const),
      // A program that commits only the offsets of its records has no start positions.
      startsAtEnd: recipe.commitsOwnRecord !== true && this.#oneOf([true, true, false]),
      recordMs: recipe.isShared === true ? this.#oneOf([0, 20_000]) : this.#oneOf([0, SLOW_MS]),
      hasTransactionalInput: this.#oneOf([true, false]),
      isTopicLate: this.#oneOf([true, false]),
      syncDelayMs: this.#oneOf([0, 1_500]),
    };
  }

  async run(): Promise<void> {
    try {
      await (this.#recipe.isShared === true ? this.#shareJobs() : this.#live());
    } catch (error) {
      console.log(this.#chosen, this.#history.join('\n'));
      for (const { node } of this.#programs) console.log(node.name, node.logger.lines.filter((line) => !/debug/i.test(line)).join('\n'));
      throw error;
    }
  }

  async #live(): Promise<void> {
    const { input, deadLetters, results, retryTopics = [] } = this.#recipe;
    const { isTopicLate, startsAtEnd, syncDelayMs } = this.#chosen;
    for (const topic of [deadLetters, results?.topic, ...retryTopics]) if (topic !== undefined) await this.#create(topic);
    // One sample writes an invalid record of its own, to show a dead letter.
    if (this.#recipe.code.includes("'not JSON'")) allowLoggedErrors(/^a record could not be processed.*error="not an order"/);
    if (syncDelayMs > 0) this.#broker.faults.inject({ api: 'SyncGroup', delayMs: syncDelayMs });
    if (!isTopicLate) await this.#create(input);
    if (!isTopicLate && !startsAtEnd) await this.#write(6, PARTITIONS);
    this.#start(0);
    await this.#wait(this.#simulation.random.below(2_000));
    if (isTopicLate) await this.#create(input);
    if (!startsAtEnd) await this.#write(6, PARTITIONS);
    await this.#untilAssigned();
    const events = {
      restart: () => this.#restart(),
      scale: () => (this.#running.has(1) ? this.#terminate(1) : this.#start(1)),
      recreate: () => this.#recreate(),
      backlog: () => this.#backlog(),
    };
    for (let round = 0; round < 3; round++) {
      await this.#write(this.#oneOf([1, 8]), this.#oneOf([1, PARTITIONS]));
      await this.#wait(this.#oneOf([0, 300, 6_000]));
      const [name, event] = this.#oneOf(Object.entries(events));
      this.#history.push(`${this.#simulation.timeMs} ms: ${name}`);
      await event();
    }
    await this.#write(6, PARTITIONS);
    await this.#catchUp(SLACK_MS);
    if (this.#recipe.commitsOwnRecord !== true) await this.#untilNone('partitions with a lag', SLACK_MS, () => this.#lagging());
    for (const instance of this.#running.keys()) await this.#terminate(instance);
    const done = await this.#done();
    expect(done.length - new Set(done).size, 'duplicate results').toBe(0);
    expect(
      done.filter((value) => value.includes('-')),
      'results of aborted records',
    ).toEqual([]);
  }

  /** Three workers with ten slots each need four rounds for these jobs. One worker that takes them all needs twelve. */
  async #shareJobs(): Promise<void> {
    const { recordMs } = this.#chosen;
    await this.#create(this.#recipe.input, 1);
    for (const instance of [0, 1, 2]) this.#start(instance);
    await this.#wait(10_000 + recordMs);
    await this.#write(120, 1);
    await this.#catchUp(5 * recordMs + SLACK_MS);
  }

  async #restart(): Promise<void> {
    await this.#terminate(0);
    if (this.#running.size === 0 && this.#oneOf([true, false])) await this.#expire();
    await this.#write(6, PARTITIONS);
    this.#start(0);
  }

  /** Retention deletes all records of a partition, among them one that the group has not read. */
  async #expire(): Promise<void> {
    const { input: topic } = this.#recipe;
    await this.#write(1, 1);
    const records = (await this.#broker.readRecords({ topic })).filter(({ partition }) => partition === 0);
    await this.#kafka.admin().deleteRecords([{ topic, partition: 0, beforeOffset: records.at(-1)!.offset + 1 }]);
    this.#owed = this.#owed.filter((value) => !records.some(({ valueText }) => valueText === value));
  }

  /** One attempt at a whole poll may be in vain. A transaction for each of 500 records would only make the test slow. */
  async #backlog(): Promise<void> {
    const count = this.#recipe.retryTopics === undefined && this.#recipe.commitsOwnRecord !== true ? BACKLOG : 30;
    // A rebalance abandons a slow handler, which ignores its signal and goes on sending to the aborted transaction.
    if (this.#chosen.recordMs > 0) allowLoggedErrors(/^records were not written.*error="the transaction has ended"/);
    await this.#write(count, 1);
    await this.#catchUp(2.5 * count * this.#chosen.recordMs + SLACK_MS);
  }

  /** Only an instance that has seen the old topic can tell that the new one is new, so none starts meanwhile. */
  async #recreate(): Promise<void> {
    await this.#untilAssigned();
    this.#nextCallMs = this.#oneOf([0, 4_000, 9_000]);
    await this.#write(6, PARTITIONS);
    await this.#wait(this.#simulation.random.below(1_000));
    await this.#kafka.admin().deleteTopics([this.#recipe.input]);
    this.#owed = [];
    await this.#wait(this.#oneOf([0, 1_000, 3_000, 7_000]));
    await this.#create(this.#recipe.input);
    await this.#write(30, PARTITIONS);
    await this.#catchUp(SLACK_MS);
  }

  #start(instance: number): void {
    const { protocol, startsAtEnd, recordMs } = this.#chosen;
    const node = this.#simulation.node(`instance-${instance}-${this.#programs.length}`);
    const isTransactional = this.#recipe.results !== undefined;
    let { code } = this.#recipe;
    // The time of a transaction counts from its first record, so the handler must be slow between its records.
    if (isTransactional && recordMs > 0)
      code = edited(code, { 'void transaction.send(': `await setTimeout(${recordMs}), void transaction.send(` });
    const program = new Program(node, code, {
      bootstrapServers,
      instance,
      consumerOptions: { ...protocols[protocol], ...(startsAtEnd && { autoOffsetReset: 'latest' }) },
      beforeHandler: () => {
        const delayMs = this.#nextCallMs + (isTransactional ? 0 : recordMs);
        this.#nextCallMs = 0;
        return this.#wait(delayMs);
      },
      onProcessed: (records) => {
        for (const { valueText } of records) this.#processed.add(valueText!);
      },
    });
    program.ended.catch((error: Error) => this.#exits.push(`${node.name}: ${error.stack}`));
    this.#programs.push(program);
    this.#running.set(instance, program);
  }

  async #terminate(instance: number): Promise<void> {
    const program = this.#running.get(instance)!;
    this.#running.delete(instance);
    program.terminate();
    await program.ended;
  }

  async #create(topic: string, partitions: number = PARTITIONS): Promise<void> {
    await this.#kafka.admin().ensureTopics([{ topic, partitions }]);
  }

  async #write(count: number, partitions: number): Promise<void> {
    const { input } = this.#recipe;
    const { hasTransactionalInput } = this.#chosen;
    const records = Array.from({ length: count }, (_, index) => ({ partition: index % partitions, value: `{"price":${this.#written++}}` }));
    const producer = this.#kafka.producer(hasTransactionalInput ? { transactionalId: 'shop' } : {});
    // The isolation level of a share group is a setting of the broker.
    if (hasTransactionalInput && this.#recipe.isShared !== true) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ topic: input, partition: 0, value: ABORTED });
      await transaction.abort();
    }
    await (hasTransactionalInput ? producer.transaction((txn) => txn.sendBatch(input, records)) : producer.sendBatch(input, records));
    await producer.close();
    this.#owed.push(...records.map(({ value }) => value));
  }

  async #untilAssigned(): Promise<void> {
    await this.#wait(500);
    await this.#untilNone('partitions that nobody reads', SLACK_MS, async () => {
      const consumers = [...this.#running.values()].flatMap((program) => program.consumers);
      const read = consumers.flatMap((consumer) => consumer.assignment().filter((one) => consumer.lag(one) !== null));
      return [0, 1, 2].filter((index) => !read.some(({ topic, partition }) => topic === this.#recipe.input && partition === index));
    });
  }

  #catchUp(withinMs: number): Promise<void> {
    return this.#untilNone('records without a result', withinMs, async () => {
      const done = new Set(await this.#done());
      return this.#owed.filter((value) => !done.has(value));
    });
  }

  async #done(): Promise<string[]> {
    const { results } = this.#recipe;
    if (results === undefined) return [...this.#processed];
    return (await this.#broker.readRecords({ topic: results.topic })).map(({ valueText }) => valueText!);
  }

  async #lagging(): Promise<unknown[]> {
    const { input, groupId } = this.#recipe;
    const admin = this.#kafka.admin();
    const ends = await admin.listOffsets([0, 1, 2].map((partition) => ({ topic: input, partition, at: 'latest' as const })));
    const committed = (await admin.listConsumerGroupOffsets(groupId)).filter(({ topic }) => topic === input);
    await admin.close();
    return ends.filter((end) => committed.find(({ partition }) => partition === end.partition)?.offset !== end.offset);
  }

  async #untilNone(what: string, withinMs: number, find: () => Promise<unknown[]>): Promise<void> {
    const endMs = this.#simulation.timeMs + withinMs;
    while ((await find()).length > 0) {
      expect(this.#exits, 'instances that have failed').toEqual([]);
      if (this.#simulation.timeMs > endMs) expect((await find()).length, `${what} after ${this.#history.at(-1) ?? 'the start'}`).toBe(0);
      await this.#wait(withinMs / 20);
    }
  }

  #oneOf<T>(choices: readonly T[]): T {
    return choices[this.#simulation.random.below(choices.length)]!;
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#simulation.after(delayMs, resolve));
  }
}
