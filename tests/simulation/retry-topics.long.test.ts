/** `consumer.run` with retry topics, on a broker in virtual time: delays, headers, and members that crash, join and leave. */
import { Consumer, type ConsumerOptions, type ConsumerRecord, type MessageProcessing, type RunOptions } from '@millrace/consumer';
import { type SimulatedNode, Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { BROKER_HOST, BROKER_PORT, BrokerHost } from './broker-host.js';
import { brokerProperties } from './one-broker.js';
import { warmUp } from './warm-up.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=(orders|retry-2) /);

const bootstrapServers = `${BROKER_HOST}:${BROKER_PORT}`;
const retryTopics = [
  { topic: 'retry-1', delayMs: 5_000 },
  { topic: 'retry-2', delayMs: 20_000 },
];

interface Member {
  readonly node: SimulatedNode;
  readonly consumer: Consumer;
  readonly ended: Promise<void>;
}

/** A broker with the topic `orders`, and the members of the group that processes it. */
class Shop {
  readonly simulation: Simulation;
  readonly producer: Producer;
  #members = 0;

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.producer = new Producer({ bootstrapServers, platform: simulation.node('shop').platform });
  }

  member(run: RunOptions, options: Partial<ConsumerOptions> = {}): Member {
    const node = this.simulation.node(`member-${this.#members++}`);
    const client = { bootstrapServers, platform: node.platform };
    const timeouts = options.groupProtocol === 'consumer' ? {} : { sessionTimeoutMs: 6_000, heartbeatIntervalMs: 1_000 };
    const consumer = new Consumer({ ...client, groupId: 'billing', autoOffsetReset: 'earliest', ...timeouts, ...options });
    consumer.subscribe('orders');
    const ended = consumer.run({ retryTopics, deadLetter: { topic: 'dead', producer: new Producer(client) }, ...run });
    ended.catch(() => {}); // the test looks at it
    return { node, consumer, ended };
  }

  async send(...values: string[]): Promise<void> {
    await Promise.all(
      values.map((value) => this.producer.send({ topic: 'orders', key: value, value, headers: { trace: 't' }, timestamp: 7 })),
    );
  }

  /** The list grows when dead letters are written. */
  deadLetters(): ConsumerRecord[] {
    const { platform } = this.simulation.node('reader');
    const reader = new Consumer({ bootstrapServers, platform, groupId: 'repair', autoOffsetReset: 'earliest' });
    reader.subscribe('dead');
    const letters: ConsumerRecord[] = [];
    void reader.run({ eachMessage: ({ message }) => letters.push(message) });
    return letters;
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  async until(isSo: () => boolean): Promise<void> {
    while (!isSo()) await this.wait(100);
  }
}

async function inShop(seed: number, partitions: number, story: (shop: Shop) => Promise<void>): Promise<void> {
  await warmUp();
  const simulation = new Simulation(seed);
  const ready = new Promise<unknown>((onStarted) => {
    const properties = {
      ...brokerProperties(false, 0),
      'auto.create.topics.enable': 'true',
      'num.partitions': String(partitions),
      'log.retention.ms': '-1',
      'log.retention.bytes': '-1',
      'group.consumer.min.session.timeout.ms': '1000',
      'group.consumer.session.timeout.ms': '6000',
      'group.consumer.min.heartbeat.interval.ms': '500',
      'group.consumer.heartbeat.interval.ms': '1000',
    };
    const planRestart = () => ({ delayMs: 100, crashAtCall: 0, powerLost: false });
    const options = { name: BROKER_HOST, properties, observer: { onStarted }, planRestart, initialVoters: 'standalone' as const };
    new BrokerHost(simulation, { ...options, wrap: (platform) => platform }).start();
  });
  await simulation.complete(
    ready.then(() => story(new Shop(simulation))),
    { maxTimeMs: 400_000 },
  );
}

const headersOf = (record: ConsumerRecord): string[] =>
  record.headers.map(({ key, value }) => `${key}=${new TextDecoder().decode(value!)}`);

test('a failed record waits in each retry topic while its partition goes on, and ends as a dead letter', () =>
  inShop(1, 1, async (shop) => {
    const calls: { text: string; atMs: number }[] = [];
    const letters = shop.deadLetters();
    await shop.send('a', 'bad', 'b');
    shop.member({
      eachMessage: ({ message, topic, attempt, origin }) => {
        calls.push({
          text: `${message.valueText} #${attempt} in ${topic} from ${origin.topic}@${origin.offset}`,
          atMs: shop.simulation.timeMs,
        });
        if (message.valueText === 'bad') throw new RangeError(`failure ${attempt}`);
      },
    });
    await shop.until(() => calls.length === 4);
    await shop.wait(2_000);
    await shop.send('c');
    await shop.until(() => letters.length > 0);
    expect(calls.map(({ text }) => text)).toEqual([
      'a #1 in orders from orders@0',
      'bad #1 in orders from orders@1',
      'b #1 in orders from orders@2',
      'bad #2 in retry-1 from orders@1',
      'c #1 in orders from orders@3',
      'bad #3 in retry-2 from orders@1',
    ]);
    const [first = 0, second = 0, third = 0] = calls.filter(({ text }) => text.startsWith('bad')).map(({ atMs }) => atMs);
    expect(second - first).toBeCloseTo(5_000, -1);
    expect(third - second).toBeCloseTo(20_000, -1);
    expect(letters.map(({ keyText, valueText }) => [keyText, valueText])).toEqual([['bad', 'bad']]);
    expect(shop.simulation.node('reader').platform.clock.now() - letters[0]!.timestamp).toBeLessThan(1_000);
    expect(headersOf(letters[0]!).map((text) => text.replace('__consumer.errors.', '.').split('\n')[0])).toEqual([
      'trace=t',
      '.topic=orders',
      '.partition=0',
      '.offset=1',
      '.timestamp=7',
      '.attempts=3',
      '.group=billing',
      '.exception=RangeError',
      '.message=failure 3',
      '.stacktrace=RangeError: failure 3',
    ]);
  }));

test('counts the retries in place, and skips the retry topics after an error that is not retriable', () =>
  inShop(2, 1, async (shop) => {
    const calls: string[] = [];
    const letters = shop.deadLetters();
    await shop.send('late', 'damaged');
    shop.member({
      retries: 1,
      eachMessage: ({ message, topic, attempt }) => {
        calls.push(`${message.valueText} #${attempt} in ${topic}`);
        if (attempt < 4) throw Object.assign(new Error('no'), { retriable: message.valueText === 'late' });
      },
    });
    await shop.until(() => calls.length === 5 && letters.length > 0);
    expect(calls).toEqual(['late #1 in orders', 'late #2 in orders', 'damaged #1 in orders', 'late #3 in retry-1', 'late #4 in retry-1']);
    expect(letters.map(({ valueText }) => valueText)).toEqual(['damaged']);
  }));

test('reads a retry topic from its beginning with autoOffsetReset latest, also records without the headers', () =>
  inShop(3, 1, async (shop) => {
    await shop.send('old');
    await shop.producer.send({ topic: 'retry-1', value: 'waiting', headers: { '__consumer.errors.attempts': 'many' } });
    const calls: string[] = [];
    const eachMessage = ({ message, attempt, origin }: MessageProcessing) => calls.push(`${message.valueText} #${attempt} ${origin.topic}`);
    shop.member({ eachMessage }, { autoOffsetReset: 'latest' });
    await shop.until(() => calls.length > 0);
    expect(calls).toEqual(['waiting #1 retry-1']);
  }));

test('commits neither a record that waits nor one that could not be written to its retry topic', () =>
  inShop(4, 1, async (shop) => {
    await shop.send('a', 'bad');
    let calls = 0;
    const eachMessage = ({ message }: MessageProcessing): void => {
      calls++;
      if (message.valueText === 'bad') throw new Error('no');
    };
    const offsets = async ({ consumer }: Member): Promise<number[]> =>
      Promise.all(
        ['orders', 'retry-1', 'retry-2'].map(async (topic) => (await consumer.committed([{ topic, partition: 0 }]))[0]?.offset ?? 0),
      );
    const refused = shop.member({ eachMessage, deadLetter: { topic: 'dead', producer: () => Promise.reject(new Error('not written')) } });
    await expect(refused.ended).rejects.toThrow('not written');
    expect(await offsets(refused)).toEqual([1, 0, 0]);
    await refused.consumer.close();

    const next = shop.member({ eachMessage });
    await shop.until(() => calls === 4);
    await shop.wait(2_000);
    const stoppedAtMs = shop.simulation.timeMs;
    await next.consumer.stop();
    expect(shop.simulation.timeMs - stoppedAtMs).toBeLessThan(1_000);
    expect(await offsets(next)).toEqual([2, 1, 0]);
  }));

test('empty retry topics do not slow down a topic with a backlog', () =>
  inShop(5, 1, async (shop) => {
    for (let batch = 0; batch < 20; batch++) await shop.send('a', 'b', 'c');
    const timesMs: number[] = [];
    const eachMessage = (): Promise<void> => shop.wait(1).then(() => void timesMs.push(shop.simulation.timeMs));
    shop.member({ eachMessage }, { maxPartitionFetchBytes: 1, maxPollRecords: 2 });
    await shop.until(() => timesMs.length === 60);
    // Each of the 20 fetches would wait for 500 virtual milliseconds.
    expect(timesMs.at(-1)! - timesMs[0]!).toBeLessThan(3_000);
  }));

test.each([
  [6, 'classic', 1],
  [7, 'consumer', 1],
  [8, 'classic', 8],
  [9, 'consumer', 8],
] as const)(
  'loses no record and retries none early while members crash, leave and join: seed %i, %s, %i at once',
  (seed, groupProtocol, count) =>
    inShop(seed, 3, async (shop) => {
      const { random } = shop.simulation;
      const letters = shop.deadLetters();
      const done = new Set<number>();
      const failedAtMs = new Map<string, number>();
      const early: string[] = [];
      // Record n fails n % 4 times, so every fourth becomes a dead letter.
      const eachMessage = async ({ message, attempt }: MessageProcessing): Promise<void> => {
        const id = Number(message.valueText);
        const dueMs = attempt === 1 ? 0 : failedAtMs.get(`${id} ${attempt - 1}`)! + retryTopics[attempt - 2]!.delayMs;
        if (!(shop.simulation.timeMs + 1 >= dueMs)) early.push(`${id} #${attempt}`);
        await shop.wait(random.below(200));
        if (attempt > id % 4) return void done.add(id);
        if (!failedAtMs.has(`${id} ${attempt}`)) failedAtMs.set(`${id} ${attempt}`, shop.simulation.timeMs);
        throw new Error('no');
      };
      const start = (): Member =>
        shop.member({ eachMessage, recordsConcurrentlyProcessed: count }, { groupProtocol, autoCommitIntervalMs: 200 });
      const members = [start(), start()];
      const ids = Array.from({ length: 120 }, (_, id) => id);
      for (let round = 0; round < 12; round++) {
        await shop.send(...ids.slice(round * 10, round * 10 + 10).map(String));
        await shop.wait(random.below(12_000));
        const [gone] = members.splice(random.below(2), 1, start());
        if (round % 2 === 0) gone!.node.crash();
        else void gone!.consumer.close();
      }
      const dead = (): Set<number> => new Set(letters.map(({ valueText }) => Number(valueText)));
      await shop.until(() => done.size + dead().size >= ids.length);
      expect(done).toEqual(new Set(ids.filter((id) => id % 4 < 3)));
      expect(dead()).toEqual(new Set(ids.filter((id) => id % 4 === 3)));
      expect(early).toEqual([]);
    }),
);
