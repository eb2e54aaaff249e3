/** A handler forwards each record to a compacted topic, and some of its results can never be written. */
import type { ProducerRecord } from '@millrace/client';
import type { Random } from '@millrace/platform';
import type { Libraries } from '../earlier-release.js';
import { pick, withoutEach } from './comparison.js';

export interface HandlerProgram {
  readonly results: readonly (keyof typeof flaws)[];
  readonly sending: 'producer' | 'own transaction' | 'transaction of the run';
  /** A transaction also fails for a record that nobody awaits. */
  readonly awaitsSend: boolean;
  readonly retries: number;
  readonly hasDeadLetters: boolean;
}

export interface HandlerResult {
  end: 'done' | 'failed' | 'blocked';
  /** These are offsets of the input. */
  written: number[];
  deadLetters: number[];
  committed: number;
}

const flaws = {
  fine: {},
  'without a key': { key: null },
  'too large for the topic': { value: 'x'.repeat(20_000) },
  'too large for the producer': { value: 'x'.repeat(1_100_000) },
  'too old': { timestamp: 1 },
} satisfies Record<string, Partial<ProducerRecord>>;

/** The number of attempts is not compared, unless a record gets so many that the default backoff would block its partition for minutes. */
const MAX_ATTEMPTS = 20;

export function generateHandler(random: Random): HandlerProgram {
  const sending = pick(random, ['producer', 'producer', 'own transaction', 'transaction of the run'] as const);
  return {
    results: Array.from({ length: 1 + random.below(3) }, () => pick(random, Object.keys(flaws) as HandlerProgram['results'])),
    sending,
    awaitsSend: sending === 'producer' || random.below(2) === 0,
    retries: pick(random, [0, 2, 1_000, 1_000]),
    hasDeadLetters: random.below(4) > 0,
  };
}

export const smallerHandlers = (program: HandlerProgram): HandlerProgram[] =>
  withoutEach(program.results).map((results) => ({ ...program, results }));

let runs = 0;

export async function runHandler({ client }: Libraries, bootstrapServers: string, program: HandlerProgram): Promise<HandlerResult> {
  const topic = `handler-${runs++}`;
  const options = { bootstrapServers, logLevel: 'silent' } as const;
  const reading = { ...options, autoOffsetReset: 'earliest', isolationLevel: 'read_committed', fetchMaxWaitMs: 20 } as const;
  await using admin = new client.Admin(options);
  await using producer = new client.Producer(options);
  await using transactional = new client.Producer({ ...options, transactionalId: topic, retryBackoffMs: 5 });
  const configs = { 'cleanup.policy': 'compact', 'max.message.bytes': '10000', 'message.timestamp.before.max.ms': '86400000' };
  await admin.createTopics([
    { topic, partitions: 1 },
    { topic: `${topic}-out`, partitions: 1, configs },
    { topic: `${topic}-dead`, partitions: 1 },
  ]);
  const results = [...program.results, 'fine'] as const;
  await producer.sendBatch(
    topic,
    results.map((value, offset) => ({ key: `${offset}`, value })),
  );

  // With one record in a poll, it does not depend on timing which records share a transaction.
  const consumer = new client.Consumer({ ...reading, groupId: topic, maxPollRecords: 1 });
  consumer.subscribe(topic);
  const isOfRun = program.sending === 'transaction of the run';
  const attempts = results.map(() => 0);
  let end: HandlerResult['end'] = 'done';
  const running = consumer.run({
    retries: program.retries,
    retryBackoffMs: 0,
    ...(isOfRun && { transaction: transactional }),
    ...(program.hasDeadLetters && { deadLetter: { topic: `${topic}-dead`, producer: isOfRun ? transactional : producer } }),
    async eachMessage({ message: { offset, key, value }, transaction }) {
      if (++attempts[offset]! > MAX_ATTEMPTS) end = 'blocked';
      if (end === 'blocked' || offset === results.length - 1) void consumer.stop();
      const sendWith = async (sender: Pick<typeof producer, 'send'>): Promise<void> => {
        const sent = sender.send({ topic: `${topic}-out`, key, value, ...flaws[results[offset]!] });
        if (program.awaitsSend) await sent;
      };
      await (program.sending === 'own transaction' ? transactional.transaction(sendWith) : sendWith(transaction ?? producer));
    },
  });
  await running.catch(() => {
    if (end === 'done') end = 'failed';
  });
  await consumer.close();

  const keysOf = async (name: string): Promise<number[]> => {
    await producer.send({ topic: name, key: '-1', value: 'the end' });
    await using reader = new client.Consumer(reading);
    reader.assign([{ topic: name, partition: 0 }]);
    const keys: number[] = [];
    while (keys.at(-1) !== -1) for (const { keyText } of await reader.poll({ timeoutMs: 100 })) keys.push(Number(keyText));
    return keys.slice(0, -1);
  };
  const written = await keysOf(`${topic}-out`);
  const deadLetters = await keysOf(`${topic}-dead`);
  return { end, written, deadLetters, committed: await stableOffset(client, bootstrapServers, topic) };
}

/** The offset of the group that is named as its topic. Unlike the admin client, a consumer waits for the markers of transactions. */
export async function stableOffset(client: Libraries['client'], bootstrapServers: string, topic: string): Promise<number> {
  await using observer = new client.Consumer({ bootstrapServers, groupId: topic, isolationLevel: 'read_committed', logLevel: 'silent' });
  const [committed] = await observer.committed([{ topic, partition: 0 }]);
  return committed?.offset ?? 0;
}
