/** A producer writes random records to a new topic, and a member of a new group reads them in one of the ways that a consumer offers. */
import { setTimeout } from 'node:timers/promises';
import type { ConsumerRecord, ProducerRecord } from '@millrace/client';
import type { Random } from '@millrace/platform';
import type { Libraries } from '../earlier-release.js';
import { pick, withoutEach } from './comparison.js';

type Data = string | Uint8Array | null;

export interface ProducedRecord {
  readonly key: Data;
  readonly value: Data;
  readonly headers: NonNullable<ProducerRecord['headers']>;
  readonly timestamp: number;
}

export interface ClientProgram {
  readonly producer: { readonly compression: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'; readonly batchSize: number };
  readonly isTransactional: boolean;
  readonly batches: readonly { readonly records: readonly ProducedRecord[]; readonly isAborted: boolean }[];
  readonly consumer: {
    readonly groupProtocol: 'classic' | 'consumer';
    readonly isolationLevel: 'read_committed' | 'read_uncommitted';
    readonly maxPollRecords: number;
  };
  /** The offset that the group has committed before the consumer starts. */
  readonly committed: number | null;
  readonly reading: keyof typeof readings;
  /** The reading leaves its loop, fails or seeks back at the record with this index. */
  readonly at: number;
  /** Whether the reading passes polled records to `processed`, which release 0.10 does not have. */
  readonly settlesPolls?: boolean;
}

export interface ClientResult {
  /** The partition of each record that was sent to a topic with five partitions. */
  partitions: number[];
  /** The records that the application got, in order. */
  seen: { offset: number; key: string | null; value: string | null; timestamp: number; headers: (string | null)[][] }[];
  /** The committed offset when the consumer has closed. */
  committed: number | null;
  deadLetters: { value: string | null; headers: string[] }[];
}

type Client = Libraries['client'];

interface Reading {
  readonly consumer: InstanceType<Client['Consumer']>;
  readonly deadLetter: { topic: string; producer: InstanceType<Client['Producer']> };
  /** Notes a record, and returns whether it is the one at which the program does something. That is true only once. */
  see(record: ConsumerRecord): boolean;
  settle(records: readonly ConsumerRecord[]): void;
}

const LAST = 'last';
const isLast = ({ value }: ConsumerRecord): boolean => String(value) === LAST;
const hex = (bytes: Uint8Array | null): string | null => (bytes === null ? null : Buffer.from(bytes).toString('hex'));

async function handle({ consumer, see }: Reading, options: object): Promise<void> {
  await consumer.run({
    retryBackoffMs: 1,
    ...options,
    eachMessage({ message }) {
      if (see(message) && !isLast(message)) throw new Error('the handler fails');
      if (isLast(message)) void consumer.stop();
    },
  });
}

const readings = {
  async 'break out of a loop'({ consumer, see }: Reading) {
    for await (const record of consumer.records()) if (see(record) || isLast(record)) break;
  },
  async 'commit, and break out of a loop'({ consumer, see }: Reading) {
    for await (const record of consumer.records()) {
      if (!see(record) && !isLast(record)) continue;
      await consumer.commit();
      break;
    }
  },
  async 'break out of a loop, and read on'({ consumer, see }: Reading) {
    for (;;) {
      for await (const record of consumer.records()) {
        const breaks = see(record);
        if (isLast(record)) return;
        if (!breaks) continue;
        await consumer.commit();
        break;
      }
    }
  },
  async 'poll arrays'({ consumer, see, settle }: Reading) {
    for (let isOver = false; !isOver;) {
      const { records } = await consumer.poll({ timeoutMs: 100 });
      for (const record of records) see(record);
      settle(records);
      isOver = records.some(isLast);
    }
    await consumer.commit();
  },
  async 'poll, and seek back once'({ consumer, see, settle }: Reading) {
    for (;;) {
      for (const record of await consumer.poll({ timeoutMs: 100 })) {
        const seeks = see(record);
        if (isLast(record)) return;
        settle([record]);
        if (!seeks) continue;
        consumer.seek({ topic: record.topic, partition: 0 }, 0);
        break;
      }
    }
  },
  'run, and retry': (reading: Reading) => handle(reading, { retries: 1 }),
  'run with dead letters': (reading: Reading) => handle(reading, { retries: 0, deadLetter: reading.deadLetter }),
  'run until a failure': (reading: Reading) => handle(reading, { retries: 0 }).catch(() => {}),
  async 'run again after a failure'(reading: Reading) {
    await handle(reading, { retries: 0 }).catch(() => handle(reading, {}));
  },
  async 'run, commit, seek back and poll'(reading: Reading) {
    const { consumer, see, settle } = reading;
    await handle(reading, { retries: 1 });
    await consumer.commit();
    consumer.seekToBeginning(consumer.assignment());
    for (;;) {
      for (const record of await consumer.poll({ timeoutMs: 100 })) {
        see(record);
        if (isLast(record)) return;
        settle([record]);
      }
    }
  },
  async 'run, and seek back before the close'(reading: Reading) {
    await handle(reading, { retries: 1 });
    reading.consumer.seek(reading.consumer.assignment()[0]!, 0);
  },
};

export function generateClients(random: Random): ClientProgram {
  const data = (): Data => pick<Data>(random, ['', 'größe', `text ${random.below(100)}`, random.bytes(3), null]);
  const record = (): ProducedRecord => {
    const pairs = Array.from({ length: random.below(3) }, () => [pick(random, ['a', 'ü']), data()] as const);
    const headers = pick<ProducedRecord['headers']>(random, [
      pairs,
      Object.fromEntries(pairs),
      pairs.map(([key, value]) => ({ key, value })),
      new Map(pairs),
    ]);
    return { key: data(), value: data(), headers, timestamp: 1 + random.below(1_000_000) };
  };
  const batch = () => ({ records: Array.from({ length: 1 + random.below(4) }, record), isAborted: random.below(3) === 0 });
  return {
    producer: { compression: pick(random, ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const), batchSize: pick(random, [1, 16_384]) },
    isTransactional: random.below(2) === 0,
    batches: Array.from({ length: 1 + random.below(3) }, batch),
    consumer: {
      groupProtocol: pick(random, ['classic', 'consumer'] as const),
      isolationLevel: pick(random, ['read_committed', 'read_uncommitted'] as const),
      maxPollRecords: pick(random, [1, 3, 500]),
    },
    committed: pick(random, [null, 0, 1]),
    reading: pick(random, Object.keys(readings) as ClientProgram['reading'][]),
    at: random.below(4),
  };
}

export const smallerClients = (program: ClientProgram): ClientProgram[] =>
  program.batches.length === 1 ? [] : withoutEach(program.batches).map((batches) => ({ ...program, batches }));

let runs = 0;

export async function runClients({ client }: Libraries, bootstrapServers: string, program: ClientProgram): Promise<ClientResult> {
  const topic = `run-${runs++}`;
  const options = { bootstrapServers, logLevel: 'silent' } as const;
  const result: ClientResult = { partitions: [], seen: [], committed: null, deadLetters: [] };
  await using admin = new client.Admin(options);
  await using producer = new client.Producer({ ...options, ...program.producer });
  await admin.createTopics(
    [topic, `${topic}-dead`, `${topic}-wide`].map((name) => ({ topic: name, partitions: name.endsWith('wide') ? 5 : 1 })),
  );

  // Only the partition of a record with a key is defined.
  for (const { key } of program.batches.flatMap(({ records }) => records))
    if (key !== null) result.partitions.push((await producer.send({ topic: `${topic}-wide`, key, value: null })).partition);

  if (program.isTransactional) {
    await using transactional = new client.Producer({ ...options, ...program.producer, transactionalId: topic });
    for (const { records, isAborted } of program.batches) {
      const transaction = await transactional.beginTransaction();
      await Promise.all(records.map((record) => transaction.send({ topic, ...record })));
      await (isAborted ? transaction.abort() : transaction.commit());
    }
    // The last marker may be written after the commit has returned, and must not come after the last record.
    const end = program.batches.reduce((sum, { records }) => sum + records.length + 1, 0);
    while ((await admin.listOffsets([{ topic, partition: 0, at: 'latest' }]))[0]!.offset < end) await setTimeout(5);
  } else for (const { records } of program.batches) await producer.sendBatch(topic, records);
  await producer.send({ topic, value: LAST, timestamp: 1 });
  if (program.committed !== null) await admin.alterConsumerGroupOffsets(topic, [{ topic, partition: 0, offset: program.committed }]);

  const see = ({ offset, key, value, timestamp, headers }: ConsumerRecord): boolean => {
    result.seen.push({
      offset,
      key: hex(key),
      value: hex(value),
      timestamp,
      headers: headers.map((header) => [header.key, hex(header.value)]),
    });
    return result.seen.length === program.at + 1;
  };
  const consumer = new client.Consumer({
    ...options,
    ...program.consumer,
    groupId: topic,
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 20,
  });
  consumer.subscribe(topic);
  await readings[program.reading]({
    consumer,
    see,
    settle: (records) => {
      if (program.settlesPolls === true) consumer.processed(records);
    },
    deadLetter: { topic: `${topic}-dead`, producer },
  });
  await consumer.close();
  result.committed = (await admin.listConsumerGroupOffsets(topic))[0]?.offset ?? null;

  const dead = { topic: `${topic}-dead`, partition: 0 };
  const [end] = await admin.listOffsets([{ ...dead, at: 'latest' }]);
  if (end!.offset === 0) return result;
  await using reader = new client.Consumer({ ...options, autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 });
  reader.assign([dead]);
  while (result.deadLetters.length < end!.offset)
    for (const { value, headers } of await reader.poll({ timeoutMs: 100 }))
      result.deadLetters.push({ value: hex(value), headers: headers.map(({ key }) => key) });
  return result;
}
