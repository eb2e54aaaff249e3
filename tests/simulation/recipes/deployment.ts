/**
 * Two instances of a recipe under a supervisor, in virtual time. The broker runs `faults.chaos`. Instances are replaced, killed, frozen and
 * cut off, and the services behind their handlers are slow or down. When that has ended, the group must catch up and keep its promise.
 */
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Kafka, KafkaError, ErrorCode, type ConsumerOptions, type ConsumerRecord } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { BROKER_HOST, BROKER_PORT, DATA_DIRECTORY } from '../broker-host.js';
import { warmUp } from '../warm-up.js';
import { pick } from '../world.js';
import { Program } from './program.js';
import { checkPromise, originOf } from './promises.js';
import { unawaitedSends, type Recipe } from './recipes.js';

const classic = { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 2_000 };
export const protocols = {
  eager: classic,
  cooperative: { ...classic, partitionAssignors: ['cooperative-sticky'] },
  consumer: { groupProtocol: 'consumer' },
} satisfies Record<string, Partial<ConsumerOptions>>;

export const bootstrapServers = `${BROKER_HOST}:${BROKER_PORT}`;
const ROUNDS = 6;
const GRACE_PERIOD_MS = 30_000;
/** Less than `maxPollIntervalMs`, for which a member that has stopped polling would hold up its group. */
const CATCH_UP_MS = 200_000;

export const properties = {
  listeners: `PLAINTEXT://:${BROKER_PORT},CONTROLLER://:9093`,
  'advertised.listeners': `PLAINTEXT://${bootstrapServers}`,
  'controller.quorum.bootstrap.servers': `${BROKER_HOST}:9093`,
  'log.dirs': DATA_DIRECTORY,
  'num.partitions': 3,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  ...Object.fromEntries(
    ['consumer', 'share'].flatMap((type) => [
      [`group.${type}.min.session.timeout.ms`, 10_000],
      [`group.${type}.session.timeout.ms`, 10_000],
      [`group.${type}.min.heartbeat.interval.ms`, 2_000],
      [`group.${type}.heartbeat.interval.ms`, 2_000],
    ]),
  ),
};

export async function withBroker(
  seed: number,
  story: (simulation: Simulation, broker: RunningBroker) => Promise<void>,
  moreProperties: object = {},
): Promise<void> {
  await warmUp();
  const simulation = new Simulation(seed);
  const started = startBroker({ platform: simulation.node(BROKER_HOST).platform, properties: { ...properties, ...moreProperties } });
  await simulation.complete(
    started.then((broker) => story(simulation, broker)),
    { maxTimeMs: 3_600_000 },
  );
}

export function runRecipe(seed: number, recipe: Recipe, protocol: keyof typeof protocols): Promise<void> {
  return withBroker(seed, (simulation, broker) => new Deployment(simulation, broker, recipe, protocols[protocol]).run());
}

/** When the sample has ended, each of its 1,000 records is either written or reported. */
export function runUnawaitedSends(seed: number): Promise<void> {
  return withBroker(seed, async (simulation, broker) => {
    const { random } = simulation;
    broker.faults.chaos({ seed, rate: 0.2 });
    broker.faults.inject({
      api: 'Produce',
      error: random.below(2) === 0 ? 'TOPIC_AUTHORIZATION_FAILED' : 'INVALID_RECORD',
      times: 1 + random.below(3),
    });
    const surroundings = { bootstrapServers, instance: 0, consumerOptions: {}, beforeHandler: async () => {}, onProcessed: () => {} };
    const program = new Program(simulation.node('shop'), unawaitedSends, surroundings);
    await program.ended;
    const reported = program.printed.reduce((sum, line) => sum + Number.parseInt(line), 0);
    const written = await broker.readRecords({ topic: 'numbers' });
    expect(written.length + reported, 'records that are written or reported').toBeGreaterThanOrEqual(1_000);
  });
}

class Deployment {
  readonly #simulation: Simulation;
  readonly #broker: RunningBroker;
  readonly #recipe: Recipe;
  readonly #consumerOptions: Partial<ConsumerOptions>;
  readonly #instances: Program[] = [];
  readonly #terminated = new Set<Program>();
  /** The origins of the processed records, in the order of their first success. */
  readonly #processed = new Set<string>();
  readonly #problems: string[] = [];
  readonly #history: string[] = [];
  #starts = 0;
  #slowCalls = 0;
  #outageEndsMs = 0;

  constructor(simulation: Simulation, broker: RunningBroker, recipe: Recipe, consumerOptions: Partial<ConsumerOptions>) {
    this.#simulation = simulation;
    this.#broker = broker;
    this.#recipe = recipe;
    this.#consumerOptions = consumerOptions;
  }

  async run(): Promise<void> {
    const { random, seed } = this.#simulation;
    const { input, groupId, deadLetters, results, retryTopics = [] } = this.#recipe;
    const kafka = new Kafka({ bootstrapServers, platform: this.#simulation.node('shop').platform });
    const topics = [input, deadLetters, results?.topic, ...retryTopics].filter((topic) => topic !== undefined);
    await kafka.admin().createTopics(topics.map((topic) => ({ topic, partitions: 3 })));
    const producer = kafka.producer();
    const chaos = this.#broker.faults.chaos({ seed, rate: 0.2 });
    this.#start(0);
    this.#start(1);
    const disturbances = this.#plan();
    for (let round = 0; round < ROUNDS; round++) {
      const numbers = Array.from({ length: 12 }, (_, index) => round * 12 + index);
      const records = numbers.map((number) => ({
        key: `k${random.below(8)}`,
        value: number % 17 === 5 ? `bad ${number}` : `{"price":${number}}`,
      }));
      // A call that outlives its assignment is the hard case for transactions.
      if (random.below(3) < (results === undefined ? 1 : 2)) this.#slowCalls++;
      // A disturbance comes shortly before the records, or while they are processed.
      const sent = this.#wait(random.below(200)).then(() => producer.sendBatch(input, records));
      await this.#wait(random.below(400));
      await Promise.all([sent, disturbances[round]?.()]);
      await this.#wait(random.below(8_000));
    }
    chaos.stop();
    this.#slowCalls = 0;
    try {
      await this.#catchUp(groupId, [input, ...retryTopics.slice(0, 2)]);
      await Promise.all(this.#instances.map((program) => this.#terminate(program)));
      // An abandoned call could still commit.
      await this.#wait(this.#recipe.results === undefined ? 0 : 30_000);
      await checkPromise(this.#recipe, this.#broker, this.#processed);
      expect(this.#problems).toEqual([]);
    } catch (error) {
      console.log([...this.#problems, ...this.#history, chaos.report()].join('\n'));
      for (const { node } of new Set([...this.#terminated, ...this.#instances]))
        console.log(node.name, node.logger.lines.filter((line) => !/debug/i.test(line)).join('\n'));
      throw error;
    }
  }

  /** A share group discards a record after five deliveries, so its workers meet either one short outage or two other disturbances. */
  #plan(): (() => unknown)[] {
    const { random, network } = this.#simulation;
    const withInstance = (what: string, act: (program: Program) => unknown) => (): unknown => {
      const program = this.#instances[random.below(2)]!;
      this.#note(`${what} ${program.node.name}`);
      return act(program);
    };
    const cutOff = ({ node }: Program, durationMs: number): void => {
      network.partition(node.name, BROKER_HOST);
      this.#simulation.after(durationMs, () => network.heal());
    };
    const outage = (): void => {
      this.#note('outage');
      this.#outageEndsMs = this.#simulation.timeMs + (this.#recipe.outlastsOutages === true ? 12_000 : 2_000);
    };
    const replace = withInstance('replace', (program) => this.#replace(program));
    const kill = withInstance('kill', (program) => this.#restart(program));
    const freeze = withInstance('freeze', ({ node }) => node.pause(random.below(20_000)));
    const isolate = withInstance('cut off', (program) => cutOff(program, random.below(20_000)));
    const replaceIsolated = withInstance('cut off and replace', (program) => {
      cutOff(program, GRACE_PERIOD_MS);
      return this.#replace(program);
    });
    const rebalance = (): Promise<void> => this.#broker.faults.rebalance({ groupId: this.#recipe.groupId, timeoutMs: 0 }).catch(() => {});
    const nothing = (): void => {};
    if (this.#recipe.isShared === true) {
      const second = pick(random, [
        [1, kill],
        [1, freeze],
        [1, replaceIsolated],
      ]);
      return random.below(2) === 0 ? [nothing, nothing, nothing, outage] : [nothing, nothing, replace, nothing, second];
    }
    const choices = [
      [3, replace],
      [1, kill],
      [1, freeze],
      [1, isolate],
      [1, replaceIsolated],
      [2, rebalance],
      [2, outage],
    ] as const;
    return Array.from({ length: ROUNDS }, () => pick<() => unknown>(random, choices));
  }

  #start(instance: number): void {
    const node = this.#simulation.node(`instance-${instance}-${this.#starts++}`);
    const program: Program = new Program(node, this.#recipe.code, {
      bootstrapServers,
      instance,
      consumerOptions: this.#consumerOptions,
      worksAtOnce: this.#recipe.commitsOwnRecord,
      beforeHandler: (records) => this.#callService(program, records),
      onProcessed: (records) => {
        for (const record of records) this.#processed.add(originOf(record));
      },
    });
    this.#instances[instance] = program;
    const onExit = (): void => {
      if (!this.#terminated.has(program)) this.#simulation.after(1_000, () => this.#restart(program));
    };
    program.ended.then(onExit, (error: Error) => {
      if (node.crashed) return;
      this.#note(`${node.name} exits with ${error.name}`);
      if (this.#recipe.mayExitWith?.includes(error.name) !== true) this.#problems.push(`${node.name} exited with ${error.stack}`);
      onExit();
    });
  }

  async #callService(program: Program, records: readonly ConsumerRecord[]): Promise<void> {
    const { random } = this.#simulation;
    const { node } = program;
    const { isByKey = false } = this.#recipe;
    if (this.#terminated.has(program) && !isByKey) this.#problems.push(`${node.name} began ${originOf(records[0]!)} after SIGTERM`);
    const isSlow = this.#slowCalls > 0;
    if (isSlow) this.#slowCalls--;
    if (isSlow) this.#note(`slow call in ${node.name} at ${originOf(records[0]!)}`);
    const isDown = this.#simulation.timeMs < this.#outageEndsMs;
    const delayMs = isDown ? 1 : random.below(400);
    await new Promise<void>((resolve) => node.platform.timers.schedule(isSlow ? 5_000 + random.below(25_000) : delayMs, resolve));
    if (!isDown) return;
    throw random.below(2) === 0 ? new Error('connect ECONNREFUSED') : new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  /** The machine keeps running after the program's last line, as a process with an open handle does. */
  async #replace(program: Program): Promise<void> {
    await this.#terminate(program);
    const instance = this.#instances.indexOf(program);
    if (instance >= 0) this.#start(instance);
  }

  async #terminate(program: Program): Promise<void> {
    const { node } = program;
    // A frozen process gets its signal when it runs again.
    const isHandled = await Promise.race([
      new Promise<boolean>((resolve) =>
        node.platform.timers.schedule(0, () => {
          this.#terminated.add(program);
          resolve(program.terminate());
        }),
      ),
      this.#wait(GRACE_PERIOD_MS).then(() => false),
    ]);
    const ended = program.ended.then(
      () => true,
      () => true,
    );
    const hasEnded = isHandled && (await Promise.race([ended, this.#wait(GRACE_PERIOD_MS).then(() => false)]));
    if (hasEnded) return;
    if (isHandled && this.#recipe.limitsShutdown === true) this.#problems.push(`${node.name} did not end within the grace period`);
    node.crash({ powerLost: false });
  }

  #restart(program: Program): void {
    const instance = this.#instances.indexOf(program);
    if (instance < 0 || this.#terminated.has(program)) return;
    this.#terminated.add(program);
    program.node.crash({ powerLost: false });
    this.#start(instance);
  }

  /** It looks once a second, because `waitForConsumed` would take a hundred events for that. */
  async #catchUp(groupId: string, topics: readonly string[]): Promise<void> {
    const endMs = this.#simulation.timeMs + CATCH_UP_MS;
    for (;;) {
      await this.#wait(1_000);
      try {
        for (const topic of topics) await this.#broker.waitForConsumed({ groupId, topic, timeoutMs: 0 });
        return;
      } catch (error) {
        if (this.#simulation.timeMs > endMs) throw error;
      }
    }
  }

  #note(text: string): void {
    this.#history.push(`${(this.#simulation.timeMs / 1_000).toFixed(3)} s: ${text}`);
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#simulation.after(delayMs, resolve));
  }
}
