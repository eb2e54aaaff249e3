/** `run({ transaction })` with a producer that only records what it is given. */
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test, vi } from 'vitest';
import { RunTransactions } from '../src/run/run-transactions.js';
import { GroupWorld, TOPIC_ID } from './group-world.js';

interface OffsetSource {
  groupMetadata(): object;
  consumedOffsets(): { offset: number }[];
  asHandlerMember(): (send: () => Promise<void>) => Promise<void>;
}

class RecordingProducer {
  /** The values and offsets of each committed transaction that had any. */
  readonly committed: { values: unknown[]; offsets: number[] }[] = [];
  readonly members: object[] = [];
  /** The errors of the next commits. */
  readonly failures: Error[] = [];
  /** The errors of the group coordinator for the next offsets that come with values. */
  readonly refusals: Error[] = [];
  timeoutMs = 60_000;
  begun = 0;
  beforeCommit: () => unknown = () => {};

  async transaction(work: (transaction: object) => Promise<void>): Promise<void> {
    this.begun++;
    const values: unknown[] = [];
    const offsets: number[] = [];
    await work({
      timeoutMs: this.timeoutMs,
      send: async ({ value }: { value: unknown }) => values.push(value),
      sendBatch: async () => {},
      sendOffsets: async (source: OffsetSource) => {
        await source.asHandlerMember()(async () => {
          if (values.length > 0 && this.refusals.length > 0) throw this.refusals.shift()!;
        });
        this.members.push(source.groupMetadata());
        offsets.push(...source.consumedOffsets().map(({ offset }) => offset));
      },
      commit: async () => {
        await this.beforeCommit();
        if (values.length > 0 && this.failures.length > 0) throw this.failures.shift()!;
        this.committed.push({ values, offsets });
      },
    });
  }

  get results(): { values: unknown[]; offsets: number[] }[] {
    return this.committed.filter(({ values }) => values.length > 0);
  }
}

const copy = { eachMessage: ({ message, transaction }) => transaction.send({ value: message.offset }) };
const eachInItsOwn = [0, 1, 2].map((offset) => ({ values: [offset], offsets: [offset + 1] }));

/** Runs for ten seconds on three records. */
async function ran(producer: RecordingProducer, options: (world: GroupWorld) => object): Promise<GroupWorld> {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  const consumer = world.consumer({ isolationLevel: 'read_committed' });
  consumer.subscribe('t');
  await world.run(async () => {
    const stopped = world.wait(10_000).then(() => consumer.stop());
    await Promise.all([consumer.run({ transaction: producer, ...options(world) } as never), stopped]);
  });
  return world;
}

test('commits the offset after each record together with its results, and nothing outside of transactions', async () => {
  const producer = new RecordingProducer();
  const world = await ran(producer, () => copy);
  expect(producer.results).toEqual(eachInItsOwn);
  expect(producer.members.at(-1)).toMatchObject({ groupId: 'g', memberId: 'me', generation: 1 });
  expect(world.commits).toEqual([]);
  expect(world.members.size).toBe(0);
});

test('commits the offset after the last record of a batch', async () => {
  const producer = new RecordingProducer();
  await ran(producer, () => ({ eachBatch: ({ transaction }) => transaction.send({ value: 'sum' }) }));
  expect(producer.results).toEqual([{ values: ['sum'], offsets: [3] }]);
});

test.each([
  [2, 0, [[0, 1], [2]]],
  [100, 0, [[0, 1, 2]]],
  [100, 49, [[0, 1, 2]]],
  [100, 51, [[0, 1], [2]]],
  [100, 101, [[0], [1], [2]]],
])('with callsPerTransaction=%i, calls of %i ms share the transactions %j', async (callsPerTransaction, callMs, expected) => {
  const producer = new RecordingProducer();
  await ran(producer, (world) => ({
    callsPerTransaction,
    eachMessage: (processing) => world.wait(callMs).then(() => copy.eachMessage(processing)),
  }));
  expect(producer.results).toEqual(expected.map((values) => ({ values, offsets: [values.at(-1)! + 1] })));
});

test('repeats the calls of a failed transaction singly, and counts only the failures after that', async () => {
  const producer = new RecordingProducer();
  const calls: string[] = [];
  const eachMessage = ({ message, attempt, transaction }) => {
    calls.push(`${message.offset}/${attempt}`);
    if (message.offset === 1 && attempt === 1) throw new Error('no');
    return copy.eachMessage({ message, transaction });
  };
  await ran(producer, () => ({ callsPerTransaction: 100, retries: 1, eachMessage }));
  expect([calls, producer.results]).toEqual([['0/1', '1/1', '0/1', '1/1', '1/2', '2/1'], eachInItsOwn]);
});

test('ends the run with a fatal error of a shared transaction, without repeating a call', async () => {
  const producer = new RecordingProducer();
  producer.failures.push(Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED, 'fenced'), { isFatal: true }));
  await expect(ran(producer, () => ({ ...copy, callsPerTransaction: 100 }))).rejects.toThrow('fenced');
  expect(producer.results).toEqual([]);
});

test('begins an empty transaction before the first record, which fences a crashed predecessor', async () => {
  const producer = new RecordingProducer();
  await ran(producer, () => copy);
  expect(producer.begun).toBeGreaterThan(producer.committed.length);
});

test('processes a record again after its commit has failed', async () => {
  const producer = new RecordingProducer();
  producer.failures.push(new KafkaError(ErrorCode.TRANSACTION_ABORTABLE, 'aborted'));
  await ran(producer, () => copy);
  expect(producer.results).toEqual(eachInItsOwn);
});

test('ends the run with a fatal error of the producer, without a retry', async () => {
  expectLoggedErrors('a record could not be processed');
  const producer = new RecordingProducer();
  producer.failures.push(Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED, 'fenced'), { isFatal: true }));
  await expect(ran(producer, () => copy)).rejects.toThrow('fenced');
  expect(producer.results).toEqual([]);
  expect(producer.committed.flatMap(({ offsets }) => offsets).filter((offset) => offset > 0)).toEqual([]);
});

test('repeats a commit without a response, and not its call', async () => {
  const producer = new RecordingProducer();
  const cause = new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  for (let count = 0; count < 3; count++)
    producer.failures.push(Object.assign(new KafkaError(cause.code, '', { cause }), { isFatal: true }));
  let calls = 0;
  await ran(producer, () => ({ retries: 0, eachMessage: (processing) => ++calls && copy.eachMessage(processing) }));
  expect([producer.results, calls]).toEqual([eachInItsOwn, 3]);
});

test('ends the run if the producer cannot begin a transaction', async () => {
  const producer = new RecordingProducer();
  producer.transaction = () => Promise.reject(new TypeError('the option transactionalId is required'));
  await expect(ran(producer, () => copy)).rejects.toThrow('transactionalId is required');
});

test('retries a batch that has outlasted the timeout of its transaction in smaller ones', async () => {
  const producer = new RecordingProducer();
  producer.timeoutMs = 100;
  producer.failures.push(new KafkaError(ErrorCode.INVALID_PRODUCER_EPOCH, 'stale epoch'));
  await ran(producer, (world) => ({
    eachBatch: async ({ messages, transaction }) => {
      await world.wait(60 * messages.length);
      await transaction.send({ value: messages[0].offset });
    },
  }));
  expect(producer.results).toEqual(eachInItsOwn);
});

test('keeps the size of a slow batch that has failed for another reason than a timeout', async () => {
  const producer = new RecordingProducer();
  producer.timeoutMs = 100;
  producer.failures.push(new Error('down'));
  await ran(producer, (world) => ({
    eachBatch: ({ messages, transaction }) => world.wait(200).then(() => transaction.send({ value: messages.length })),
  }));
  expect(producer.results).toEqual([{ values: [3], offsets: [3] }]);
});

test('processes all records although the empty transaction at the start has timed out', async () => {
  const producer = new RecordingProducer();
  const usual = producer.transaction;
  producer.transaction = () => {
    producer.transaction = usual;
    return Promise.reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT));
  };
  await ran(producer, () => copy);
  expect(producer.results).toEqual(eachInItsOwn);
});

test.each<[keyof typeof ErrorCode, number]>([
  ['REBALANCE_IN_PROGRESS', 2],
  ['TRANSACTION_ABORTABLE', 1],
])('commits each result once after %s for its offsets, in generation %i', async (code, generation) => {
  const producer = new RecordingProducer();
  producer.refusals.push(new KafkaError(ErrorCode[code]));
  const world = await ran(producer, () => copy);
  expect([producer.results, world.generation]).toEqual([eachInItsOwn, generation]);
});

/** Runs for 200 seconds. Returns the seconds at which `health` began and ceased to report a problem, and the first problem. */
async function healthOf(producer: RecordingProducer, options: (world: GroupWorld, consumer) => object) {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  const consumer = world.consumer({ isolationLevel: 'read_committed', fetchMaxWaitMs: 5_000 });
  consumer.subscribe('t');
  const changes: number[] = [];
  let first: string | undefined;
  await world.run(async () => {
    const running = consumer.run({ transaction: producer, ...options(world, consumer) } as never);
    await world.wait(2_000);
    for (let seconds = 0; seconds < 200; seconds += 10) {
      const { isHealthy, problems } = await consumer.health();
      if (isHealthy === (changes.length % 2 === 1)) changes.push(seconds);
      first ??= problems[0];
      await world.wait(10_000);
    }
    await Promise.all([consumer.stop(), running]);
  });
  return { changes, first };
}

const failOnce = ({ attempt, message }) => attempt === 1 && message.offset === 0 && Promise.reject(new Error('no'));

test.each([
  ['a slow handler', (world) => ({ eachMessage: ({ message }) => message.offset === 0 && world.wait(150_000) })],
  ['a backoff', () => ({ eachMessage: failOnce, retryBackoffMs: 150_000, retryBackoffMaxMs: 150_000 })],
  ['a pause', () => ({ eachMessage: ({ pause }) => void pause() })],
  ['a run without records', () => copy],
])('health does not report %s', async (_, options) => {
  expect((await healthOf(new RecordingProducer(), options)).changes).toEqual([]);
});

test.each([
  [0, [60, 100]],
  [30_000, [90, 130]],
])('health reports a commit that takes 100 seconds from its 60th second on, after a handler of %i ms', async (handlerMs, expected) => {
  const producer = new RecordingProducer();
  const { changes, first } = await healthOf(producer, (world) => ({
    eachMessage: async ({ message }) => {
      if (message.offset === 1) await world.wait(handlerMs);
      producer.beforeCommit = () => (message.offset === 1 ? world.wait(100_000) : undefined);
    },
  }));
  expect(changes).toEqual(expected);
  expect(first).toMatch(/^t-0 is stuck at offset 1: no transaction has committed a record for 6[012] seconds$/);
});

test('health adds up the waits of failed attempts, and reports nothing while the partition is paused', async () => {
  const producer = new RecordingProducer();
  producer.failures.push(new Error('no'), new Error('no'));
  const { changes } = await healthOf(producer, (world, consumer) => {
    producer.beforeCommit = () => (producer.begun > 1 && producer.results.length === 0 ? world.wait(39_000) : undefined);
    void world.wait(100_000).then(() => consumer.pause([{ topic: 't', partition: 0 }]));
    return copy;
  });
  expect(changes).toEqual([60, 100]);
});

const fenced = () => Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED, 'fenced'), { isFatal: true });

/** Runs for twenty seconds without a record, so that only the position at the start is left to commit. */
async function idled(producer: RecordingProducer): Promise<void> {
  const world = new GroupWorld(1, 1);
  world.end = 0;
  const consumer = world.consumer({ isolationLevel: 'read_committed', autoCommitIntervalMs: 1_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    const stopped = world.wait(20_000).then(() => consumer.stop());
    await Promise.all([consumer.run({ transaction: producer, ...copy } as never), stopped]);
  });
}

test.each([0, 1])('commits a position that has moved without a call once, after %i aborted attempts', async (aborts) => {
  const producer = new RecordingProducer();
  let attempts = 0;
  producer.beforeCommit = () => attempts++ < aborts && Promise.reject(new KafkaError(ErrorCode.TRANSACTION_ABORTABLE));
  await idled(producer);
  expect(producer.committed).toEqual([{ values: [], offsets: [0] }]);
  // An empty transaction comes first, and one follows each failure.
  expect(producer.begun).toBe(2 + 2 * aborts);
});

test('ends the run if the commit of a position finds the producer fenced, and does not repeat it', async () => {
  const producer = new RecordingProducer();
  let attempts = 0;
  producer.beforeCommit = () => ++attempts && Promise.reject(fenced());
  await expect(idled(producer)).rejects.toThrow('fenced');
  expect(attempts).toBe(1);
});

test.each([
  ['a wrong producer', new TypeError('the option transactionalId is required')],
  ['a fenced producer', fenced()],
])('the empty transaction at the start ends the run of %s', async (_, error) => {
  const producer = new RecordingProducer();
  vi.spyOn(producer, 'transaction').mockRejectedValueOnce(error);
  await expect(idled(producer)).rejects.toBe(error);
});

test('continues after another error of the empty transaction at the start', async () => {
  const producer = new RecordingProducer();
  vi.spyOn(producer, 'transaction').mockRejectedValueOnce(new Error('no'));
  await ran(producer, () => copy);
  expect(producer.results).toEqual(eachInItsOwn);
});

test('does not count a transaction that an outage keeps from beginning as an attempt of its record', async () => {
  const producer = new RecordingProducer();
  const usual = producer.transaction.bind(producer);
  let outages = 1;
  producer.transaction = (work) =>
    producer.results.length === 1 && outages-- > 0 ? Promise.reject(new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE)) : usual(work);
  await ran(producer, () => ({ ...copy, retries: 0 }));
  expect(producer.results).toEqual(eachInItsOwn);
});

test('makes no further call in a shared transaction after a send has failed', async () => {
  const producer = new RecordingProducer();
  const usual = producer.transaction.bind(producer);
  let status;
  producer.transaction = (work) => {
    status = { failure: null, wasUnanswered: false };
    return usual((transaction) => work({ ...transaction, supervise: () => status }));
  };
  const calls: number[] = [];
  const eachMessage = (processing) => {
    if (calls.push(processing.message.offset) === 1) status.failure = new KafkaError(ErrorCode.TRANSACTION_ABORTABLE);
    return copy.eachMessage(processing);
  };
  await ran(producer, () => ({ callsPerTransaction: 100, eachMessage }));
  expect(calls).toEqual([0, 0, 1, 2]);
});

test('a short stopTimeoutMs leaves time for the last commit of a position', async () => {
  const producer = new RecordingProducer();
  const world = new GroupWorld(1, 1);
  world.end = 0;
  producer.beforeCommit = () => world.wait(2_000);
  const consumer = world.consumer({ isolationLevel: 'read_committed', autoCommitIntervalMs: 600_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    const stopped = world.wait(10_000).then(() => consumer.stop());
    await Promise.all([consumer.run({ transaction: producer, ...copy, stopTimeoutMs: 100 } as never), stopped]);
    expect(producer.committed).toEqual([{ values: [], offsets: [0] }]);
  });
});

/** The first commit of a record fails with `thrown`, and its transaction then has this status. */
function failingWith(thrown: Error, status: object): RecordingProducer {
  const producer = new RecordingProducer();
  const usual = producer.transaction.bind(producer);
  producer.failures.push(thrown);
  producer.transaction = (work) => {
    const current = { failure: null, wasUnanswered: false };
    return usual((transaction) => work({ ...transaction, supervise: () => current })).catch((error: unknown) => {
      Object.assign(current, status);
      throw error;
    });
  };
  return producer;
}

test.each<[keyof typeof ErrorCode, string]>([
  ['INVALID_PRODUCER_EPOCH', 'fenced'],
  ['COORDINATOR_NOT_AVAILABLE', 'fenced'],
  ['TOPIC_AUTHORIZATION_FAILED', 'the commit failed'],
])('if the abort after %s finds the producer fenced, the run ends with "%s"', async (code, message) => {
  const producer = failingWith(new KafkaError(ErrorCode[code], 'the commit failed'), { failure: fenced() });
  await expect(ran(producer, () => ({ ...copy, retries: 0 }))).rejects.toThrow(message);
});

test.each([
  [false, [1, 1, 1]],
  [true, [3]],
])('an expired transaction with wasUnanswered=%s uses no retry, and is repeated in batches of %j', async (wasUnanswered, sizes) => {
  const failure = new KafkaError(ErrorCode.INVALID_PRODUCER_EPOCH);
  const producer = failingWith(failure, { failure, wasUnanswered });
  producer.timeoutMs = 100;
  await ran(producer, (world) => ({
    retries: 0,
    eachBatch: ({ messages, transaction }) => world.wait(60 * messages.length).then(() => transaction.send({ value: messages.length })),
  }));
  expect(producer.results.flatMap(({ values }) => values)).toEqual(sizes);
});

test('counts a transaction that cannot begin for another reason than an outage as an attempt of its record', async () => {
  const producer = new RecordingProducer();
  const usual = producer.transaction.bind(producer);
  let refusals = 1;
  producer.transaction = (work) => (producer.results.length === 1 && refusals-- > 0 ? Promise.reject(new Error('refused')) : usual(work));
  await expect(ran(producer, () => ({ ...copy, retries: 0 }))).rejects.toThrow('refused');
});

/** The transactions of a run without a consumer. Its only partition has moved to offset 5 without a call. */
function withMovedPosition() {
  const simulation = new Simulation(1);
  const { platform, logger } = simulation.node('client');
  const producer = new RecordingProducer();
  const topic = { topicId: TOPIC_ID, errorCode: 0 };
  const run = { isEnding: false };
  const core = {
    commits: { transactions: null as unknown },
    membership: { isLost: false },
    assigned: new Map([['t-0', { topic: 't', topicId: TOPIC_ID, committedOffset: 0, isAssigned: true }]]),
    processedUntil: () => ({ offset: 5 }),
    consumed: () => [{ offset: 5 }],
    handlerOffsets: { asMember: () => (send) => send() },
  };
  const client = { platform, settings: { retryBackoffMaxMs: 1_000 }, metadata: { view: { topics: new Map([['t', topic]]) } } };
  const parts = { producer, core, client, groupId: 'g', stopTimeoutMs: 30_000, isEnding: () => run.isEnding, onFatal: vi.fn() };
  const transactions = new RunTransactions(parts as never);
  core.commits.transactions = transactions;
  return { ...parts, simulation, logger, topic, run, transactions };
}

test.each([
  ['nothing else has changed', [5], () => {}],
  ['the application has called poll since the run', [], ({ core }) => (core.commits.transactions = null)],
  ['the member has lost its partitions', [], ({ core }) => (core.membership.isLost = true)],
  ['the topic is deleted', [], ({ topic }) => (topic.errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)],
  ['the topic is recreated', [], ({ topic }) => (topic.topicId = 'CCCCCCCCCCCCCCCCCCCCCA')],
])('if %s, a commit of positions that has waited for its turn sends the offsets %j', async (_, expected, change) => {
  const world = withMovedPosition();
  const committing = world.transactions.commitPositions();
  change(world);
  await world.simulation.complete(committing);
  expect(world.producer.committed.flatMap(({ offsets }) => offsets)).toEqual(expected);
});

const noResponse = () => new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'no response');

test('does not repeat a commit without a response if the run ends during the backoff', async () => {
  const { simulation, producer, run, transactions, onFatal } = withMovedPosition();
  const error = Object.assign(new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, '', { cause: noResponse() }), { isFatal: true });
  vi.spyOn(producer, 'beforeCommit').mockRejectedValueOnce(error);
  simulation.after(500, () => (run.isEnding = true));
  await simulation.complete(transactions.commitPositions());
  expect([producer.committed, onFatal.mock.calls]).toEqual([[], [[error]]]);
});

test.each([
  ['the error of a request', noResponse()],
  [
    'only the cause of the error of a transaction',
    Object.assign(new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'abort it', { cause: noResponse() }), { isFatal: false }),
  ],
])('the warning about an outage has %s', async (_, error) => {
  const { simulation, producer, logger, transactions } = withMovedPosition();
  vi.spyOn(producer, 'transaction').mockRejectedValueOnce(error);
  transactions.prepare();
  await simulation.run({ until: () => producer.begun > 0 });
  expect(logger.lines).toEqual([expect.stringContaining('trying again (error="no response")')]);
});
