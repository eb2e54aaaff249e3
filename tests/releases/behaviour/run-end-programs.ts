/** A run ends at a random record. The application takes its time, as if it flushed its results, and then goes on with the consumer. */
import { setTimeout } from 'node:timers/promises';
import type { Consumer, Producer } from '@millrace/client';
import type { Random } from '@millrace/platform';
import type { Libraries } from '../earlier-release.js';
import { pick } from './comparison.js';
import { stableOffset } from './handler-programs.js';

export interface RunEndProgram {
  readonly consumer: { readonly groupProtocol: 'classic' | 'consumer'; readonly enableAutoCommit: boolean };
  /** Only a member can commit to a group that has another one. */
  readonly hasOtherMember: boolean;
  readonly end: 'stop' | 'failure';
  readonly at: number;
  readonly pauseMs: number;
  readonly sequel: keyof typeof sequels;
  /** An offset that the application commits between the pause and the sequel. */
  readonly commitsFirst: number | null;
  readonly commitsFirstBy: 'consumer' | 'transaction';
  /** Whether the sequel passes its polls to `processed`, which release 0.10 does not have. */
  readonly settlesPolls?: boolean;
}

export interface RunEndResult {
  /** The offsets that the application got, in order. */
  seen: number[];
  isSequelRejected: boolean;
  /** The committed offset when the consumer has closed. */
  committed: number;
}

interface Sequel {
  readonly consumer: Consumer;
  readonly producer: Producer;
  readonly topic: string;
  readonly seen: number[];
  readonly settlesPolls: boolean;
}

const LAST_OFFSET = 4;

async function pollToEnd({ consumer, seen, settlesPolls }: Sequel): Promise<void> {
  while (seen.at(-1) !== LAST_OFFSET) {
    const records = await consumer.poll({ timeoutMs: 100 });
    for (const { offset } of records) seen.push(offset);
    if (settlesPolls) consumer.processed(records);
  }
}

const sequels = {
  close: () => Promise.resolve(),
  commit: ({ consumer }: Sequel) => consumer.commit(),
  'commit past the last record': ({ consumer, topic, seen }: Sequel) =>
    consumer.commit([{ topic, partition: 0, offset: seen.at(-1)! + 1 }]),
  'commit in a transaction': ({ consumer, producer }: Sequel) => producer.transaction((transaction) => transaction.sendOffsets(consumer)),
  poll: pollToEnd,
  'seek back and poll'(sequel: Sequel) {
    sequel.consumer.seek({ topic: sequel.topic, partition: 0 }, 0);
    return pollToEnd(sequel);
  },
  'run again': ({ consumer, seen }: Sequel) =>
    consumer.run({
      eachMessage({ message: { offset } }) {
        seen.push(offset);
        if (offset === LAST_OFFSET) void consumer.stop();
      },
    }),
};

export function generateRunEnd(random: Random): RunEndProgram {
  const sequel = pick(random, Object.keys(sequels) as RunEndProgram['sequel'][]);
  const enableAutoCommit = sequel !== 'commit in a transaction' && random.below(2) === 0;
  const program: RunEndProgram = {
    consumer: { groupProtocol: pick(random, ['classic', 'consumer'] as const), enableAutoCommit },
    hasOtherMember: random.below(3) > 0,
    end: pick(random, ['stop', 'failure'] as const),
    at: 1 + random.below(LAST_OFFSET - 1),
    // A consumer can leave the group a few seconds after its run. A pause near that time would make the result depend on timing.
    pauseMs: pick(random, [0, 8_000, 8_000]),
    sequel,
    commitsFirst: sequel.startsWith('commit') ? null : pick(random, [null, 0, LAST_OFFSET]),
    commitsFirstBy: pick(random, ['consumer', 'transaction'] as const),
  };
  // With automatic commits a consumer leaves after one second, and a producer's first transaction can take as long on a busy machine.
  const racesWithLeaving = enableAutoCommit && program.commitsFirst !== null && program.commitsFirstBy === 'transaction';
  return racesWithLeaving ? { ...program, pauseMs: 8_000 } : program;
}

let runs = 0;

export async function runToEnd({ client }: Libraries, bootstrapServers: string, program: RunEndProgram): Promise<RunEndResult> {
  const topic = `end-${runs++}`;
  const options = { bootstrapServers, logLevel: 'silent' } as const;
  const heartbeats = program.consumer.groupProtocol === 'classic' && { heartbeatIntervalMs: 500 };
  const member = { ...options, ...program.consumer, ...heartbeats, groupId: topic, autoOffsetReset: 'earliest' } as const;
  await using admin = new client.Admin(options);
  await using writer = new client.Producer(options);
  await using producer = new client.Producer({ ...options, transactionalId: topic });
  await admin.createTopics([topic, `${topic}-other`].map((name) => ({ topic: name, partitions: 1 })));
  const orders = Array.from({ length: LAST_OFFSET + 1 }, () => ({ value: 'order' }));
  // The records after a `stop` are written when the run has ended, so that timing cannot decide whether they begin.
  const later = program.end === 'stop' ? orders.splice(program.at + 1) : [];
  await writer.sendBatch(topic, orders);

  // It has a topic of its own, so that it never takes the partition over.
  await using other = new client.Consumer(member);
  if (program.hasOtherMember) {
    other.subscribe(`${topic}-other`);
    void other.run({ eachMessage() {} });
    while (other.assignment().length === 0) await setTimeout(50);
  }

  const consumer = new client.Consumer(member);
  consumer.subscribe(topic);
  const seen: number[] = [];
  const running = consumer.run({
    retries: 0,
    eachMessage({ message: { offset } }) {
      seen.push(offset);
      if (offset !== program.at) return;
      if (program.end === 'failure') throw new Error('the handler fails');
      void consumer.stop();
    },
  });
  await (program.end === 'failure' ? running.catch(() => {}) : running);
  if (later.length > 0) await writer.sendBatch(topic, later);
  await setTimeout(program.pauseMs);
  let isSequelRejected = false;
  try {
    if (program.commitsFirst !== null) {
      const offsets = [{ topic, partition: 0, offset: program.commitsFirst }];
      if (program.commitsFirstBy === 'consumer') await consumer.commit(offsets);
      else await producer.transaction((transaction) => transaction.sendOffsets({ groupId: topic }, offsets));
    }
    await sequels[program.sequel]({ consumer, producer, topic, seen, settlesPolls: program.settlesPolls === true });
  } catch {
    isSequelRejected = true;
  }
  await consumer.close();
  return { seen, isSequelRejected, committed: await stableOffset(client, bootstrapServers, topic) };
}
