/** `run` with `transaction` and the producer's default timeouts, through an outage of up to ten minutes at each step of a transaction. */
import type { FaultRule, RunningBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import type { Simulation } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import { knownBug } from '../settings/known-bug.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, protocols, withBroker } from './recipes/deployment.js';
import { numbers } from './run-scene.js';

const RECORDS = 12;
/** The record whose transaction meets the outage. */
const HIT = 3;
/** A request that was sent during the outage waits for its timeout, and then the member may have to join again. */
const RECOVERY_MS = 50_000;

/** The requests of each step, in versions 1 and 2 of transactions. */
const steps = {
  begin: [['InitProducerId'], ['InitProducerId']],
  send: [['AddPartitionsToTxn', 'Produce'], ['Produce']],
  sendOffsets: [['AddOffsetsToTxn', 'TxnOffsetCommit'], ['TxnOffsetCommit']],
  commit: [['EndTxn'], ['EndTxn']],
  abort: [['EndTxn'], ['EndTxn']],
  'dead letter': [['EndTxn'], ['Produce', 'TxnOffsetCommit', 'EndTxn']],
} satisfies Record<string, FaultRule['api'][][]>;
const transactionalApis = [...new Set(Object.values(steps).flat(2))];
type Step = keyof typeof steps;
type Kind = 'one API' | 'network' | 'frozen broker' | 'frozen client';

class Story {
  readonly simulation: Simulation;
  readonly broker: RunningBroker;
  readonly version: number;
  /** The numbers of the attempts that handlers have seen, except for the record that fails on purpose. */
  readonly attempts = new Set<number>();
  readonly #protocol: object;

  constructor(simulation: Simulation, broker: RunningBroker, version: number) {
    this.simulation = simulation;
    this.broker = broker;
    this.version = version;
    this.#protocol = this.oneOf(Object.values(protocols));
  }

  oneOf<T>(choices: readonly T[]): T {
    return choices[this.simulation.random.below(choices.length)]!;
  }

  kafka(name: string): Kafka {
    return new Kafka({ bootstrapServers, clientId: name, platform: this.simulation.node(name).platform });
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  async until(isSo: () => unknown, limitMs: number, intervalMs = 500): Promise<void> {
    for (const endMs = this.simulation.timeMs + limitMs; !(await isSo()); await this.wait(intervalMs))
      expect(this.simulation.timeMs, String(isSo)).toBeLessThan(endMs);
  }

  async setUp(): Promise<void> {
    const kafka = this.kafka('shop');
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    await admin.createTopics(['in', 'out', 'dead'].map((topic) => ({ topic, partitions: 1 })));
    if (this.version === 1) await admin.updateFeatures([{ feature: 'transaction.version', level: 1, type: 'safe-downgrade' }]);
    await producer.sendBatch(
      'in',
      numbers(0, RECORDS).map((number) => ({ value: String(number) })),
    );
    await Promise.all([admin.close(), producer.close()]);
  }

  /** Copies the records. Without retries, any failure that counts would end the run or make a dead letter. */
  service(name: string, options: object = {}, hooks: { before?(offset: number): unknown; after?(offset: number): unknown } = {}) {
    const kafka = this.kafka(name);
    const producer = kafka.producer({ transactionalId: 'copy' });
    const consumer = kafka.consumer({ groupId: 'g', autoOffsetReset: 'earliest', isolationLevel: 'read_committed', ...this.#protocol });
    const awaitsSend = this.oneOf([true, false]);
    const service = { consumer, producer, awaitsSend, error: null as Error | null, lastTransactionalRequest: null };
    producer.on('request', (request) => transactionalApis.includes(request.api) && (service.lastTransactionalRequest = request));
    consumer.subscribe('in');
    const eachMessage = async ({ message, attempt, transaction }) => {
      if (message.offset !== HIT) this.attempts.add(attempt);
      await hooks.before?.(message.offset);
      const sent = transaction.send({ topic: 'out', value: message.value });
      if (awaitsSend || hooks.after !== undefined) await sent;
      await hooks.after?.(message.offset);
    };
    const deadLetter = 'deadLetter' in options ? { deadLetter: { topic: 'dead', producer } } : {};
    const callsPerTransaction = this.oneOf([1, 1, 2, 4]);
    consumer
      .run({ transaction: producer, callsPerTransaction, retries: 0, eachMessage, ...options, ...deadLetter })
      .catch((error) => (service.error = error));
    return service;
  }

  /** Starts the service `first`. Resolves when a request of this step, or its response, is lost. */
  async interrupt(step: Step) {
    const rule = {
      api: this.oneOf(steps[step][this.version - 1]!),
      clientId: 'first',
      [this.oneOf(['dropRequest', 'dropResponse'])]: true,
    };
    let fault = step === 'begin' ? this.broker.faults.inject(rule) : null;
    const fails = step === 'abort' || step === 'dead letter';
    const before = (offset: number): void => {
      if (offset === HIT && !fails) fault ??= this.broker.faults.inject(rule);
    };
    const after = (offset: number): void => {
      if (offset !== HIT || (step === 'abort' && fault !== null)) return;
      // The abort of the failed call comes before the transaction of its dead letter.
      if (step === 'abort') fault = this.broker.faults.inject(rule);
      else service.producer.on('request', ({ api }) => api === 'EndTxn' && (fault ??= this.broker.faults.inject(rule)));
      throw new Error('a bad record');
    };
    if (step === 'dead letter') allowLoggedErrors('writing it to the dead-letter topic');
    const options = { abort: { retries: 1 }, 'dead letter': { deadLetter: true } }[step as string];
    const service = this.service('first', options, fails ? { after } : { before });
    await this.until(() => fault !== null && fault.count > 0, 30_000, 20);
    return { service, rule, fault: fault! };
  }

  get hasExpired(): boolean {
    return this.simulation.node(BROKER_HOST).logger.lines.some((line) => line.includes('it timed out'));
  }

  async values(topic: string): Promise<number[]> {
    return (await this.broker.readRecords({ topic })).map(({ valueText }) => Number(valueText));
  }

  async isComplete(): Promise<boolean> {
    return (await this.values('out')).at(-1) === RECORDS - 1;
  }
}

function inStory(seed: number, version: number, tell: (story: Story) => Promise<void>): Promise<void> {
  return withBroker(seed, async (simulation, broker) => {
    const story = new Story(simulation, broker, version);
    await story.setUp();
    try {
      await tell(story);
    } catch (error) {
      for (const name of ['first', 'second'])
        console.log(
          name,
          simulation
            .node(name)
            .logger.lines.filter((line) => !/debug/i.test(line))
            .join('\n'),
        );
      throw error;
    }
  });
}

const all = numbers(0, RECORDS);
const stepNames = Object.keys(steps) as Step[];
const failedOnce = { '1 commit': [27], '1 abort': [75], '2 begin': [33], '2 send': [96], '2 commit': [23], '2 abort': [64, 67] };
/** Each step and version takes other choices from the same seed. */
const casesOf = (names: Step[], version: number, short: number) =>
  names.flatMap((step, index) =>
    seeds({ ci: 1, short, full: 100, failedOnce: [4, ...(failedOnce[`${version} ${step}`] ?? [])] }).map((seed) => ({
      step,
      seed,
      drawn: seed * 100 + index * 10 + version,
    })),
  );

describe.each([1, 2])('with version %i of transactions', { timeout: 120_000 }, (version) => {
  test.each(casesOf(stepNames, version, 6))('a run outlasts an outage at $step (seed $seed)', ({ step, seed, drawn }) =>
    inStory(drawn, version, async (story) => {
      const { simulation } = story;
      const { service, rule, fault } = await story.interrupt(step);
      const kind = story.oneOf<Kind>(['one API', 'network', 'network', 'frozen broker', 'frozen client']);
      // A lost send is retried as long as the coordinator responds, and so counts as a failure of its call from the second timeout on.
      // If the repeated send or its offsets reach the broker, they open a transaction, whose timeout comes first.
      const secondTimeoutMs = step === 'send' && (rule.dropResponse || !service.awaitsSend) ? 175_000 : 230_000;
      const longestMs = kind === 'one API' && rule.api === 'Produce' ? secondTimeoutMs : 600_000;
      const outageMs = seed === 1 ? longestMs : simulation.random.below(story.oneOf([50_000, 130_000, longestMs]));
      if (kind !== 'one API') fault.clear();
      if (kind === 'network') simulation.network.partition('first', BROKER_HOST);
      if (kind.startsWith('frozen')) simulation.node(kind === 'frozen broker' ? BROKER_HOST : 'first').pause(outageMs);
      await story.wait(outageMs);
      fault.clear();
      // The simulation has no TCP keepalive, which ends a connection that waits for a JoinGroup response before the broker gives it up.
      if (kind === 'network' && outageMs > simulation.network.faults.giveUpMs) simulation.network.reset('first', BROKER_HOST);
      simulation.network.heal();
      if (version === 1) allowLoggedErrors(/^a record could not be processed .*took longer than transactionTimeoutMs/);
      await story.until(async () => service.error !== null || (await story.isComplete()), RECOVERY_MS);
      if (version === 1 && story.hasExpired) {
        // The coordinator cannot tell this producer from a fenced one.
        expect(service.error).toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
        const after = (offset: number) => step === 'dead letter' && offset === HIT && Promise.reject(new Error('a bad record'));
        story.service('second', { deadLetter: true }, { after });
        await story.until(() => story.isComplete(), RECOVERY_MS);
      } else expect(service.error).toBeNull();
      const dead = step === 'dead letter' ? [HIT] : [];
      expect([await story.values('out'), await story.values('dead')]).toEqual([all.filter((number) => !dead.includes(number)), dead]);
      expect([...story.attempts]).toEqual([1]);
    }),
  );

  // A producer that has never had an epoch is no zombie: its first request makes it the successor.
  test.each(casesOf(['send', 'sendOffsets', 'commit', 'abort'], version, 3))(
    'a zombie that returns to its $step ends, and leaves the open transaction of its successor alone (seed $seed)',
    ({ step, drawn }) =>
      inStory(drawn, version, async (story) => {
        const { service, fault } = await story.interrupt(step);
        fault.clear();
        await replace(story, service);
      }),
  );

  test('a stop ends the attempts of a commit', () =>
    inStory(1, version, async (story) => {
      const { service, fault } = await story.interrupt('commit');
      await story.wait(100_000);
      const stoppedMs = story.simulation.timeMs;
      await service.consumer.stop();
      expect([service.error, story.simulation.timeMs - stoppedMs < 20_000]).toEqual([null, true]);
      await story.wait(60_000);
      const { count } = fault;
      await story.wait(120_000);
      expect(fault.count).toBe(count);
    }));

  test('a run rejects if its producer is closed while it repeats a commit', () =>
    inStory(1, version, async (story) => {
      allowLoggedErrors(/^a record could not be processed .*the outcome of the commit is not known/);
      const { service } = await story.interrupt('commit');
      await story.wait(100_000);
      await service.producer.close({ timeoutMs: 0 });
      await story.until(() => service.error !== null, 5_000);
      expect(service.error).toMatchObject({ isFatal: true });
    }));
});

/** Cuts the service off, and lets it return while another one with its transactional ID has a transaction open. */
async function replace(story: Story, zombie: ReturnType<Story['service']>): Promise<void> {
  const { network, random } = story.simulation;
  allowLoggedErrors(/^a record could not be processed .*another producer with transactionalId='copy'/);
  network.partition('first', BROKER_HOST);
  await story.wait(random.below(story.oneOf([30_000, 600_000])));
  const calls: number[] = [];
  let lateRequests = [];
  const after = async (offset: number): Promise<void> => {
    if (calls.push(offset) !== 2) return;
    lateRequests = transactionalApis.map((api) => story.broker.faults.inject({ api, clientId: 'first', delayMs: 1 }));
    network.heal();
    await story.until(() => zombie.error !== null, RECOVERY_MS).catch(() => {}); // checked below
  };
  const successor = story.service('second', { stopTimeoutMs: 120_000 }, { after });
  await story.until(async () => successor.error !== null || (await story.isComplete()), 3 * RECOVERY_MS);
  const aborts = story.simulation.node('second').logger.lines.filter((line) => line.includes('transactionTimeoutMs'));
  expect([successor.error?.message, aborts], 'the successor is not fenced').toEqual([undefined, []]);
  // A short outage can delay just the response to an EndTxn that has succeeded. No request then reaches the broker that it could refuse.
  if (zombie.error === null && lateRequests.every(({ count }) => count === 0)) {
    expect(zombie.lastTransactionalRequest).toMatchObject({ api: 'EndTxn', error: null });
  } else expect(zombie.error).toMatchObject({ name: 'PRODUCER_FENCED', isFatal: true });
  expect(await story.values('out')).toEqual(all);
}

knownBug('a zombie that was cut off while it renewed its epoch leaves its successor alone', 'the successor is not fenced', () =>
  inStory(1, 1, async (story) => {
    let renewal: { count: number; clear(): void } | undefined;
    const before = (offset: number): void => {
      if (offset !== HIT || renewal !== undefined) return;
      // After a refused batch, version 1 needs a new epoch.
      story.broker.faults.inject({ api: 'Produce', error: 'INVALID_RECORD', times: 1 });
      renewal = story.broker.faults.inject({ api: 'InitProducerId', clientId: 'first', dropRequest: true });
    };
    const zombie = story.service('first', { retries: 1 }, { before });
    await story.until(() => renewal !== undefined && renewal.count > 0, 30_000, 20);
    renewal!.clear();
    await replace(story, zombie);
  }),
);
