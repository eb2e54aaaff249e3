/** Does one job with one client library, in a process of its own, and sends its rates. */
import './node-22.js';
import { Consumer } from '@millrace/consumer';
import * as ourKafkajs from '@millrace/kafkajs';
import { Producer } from '@millrace/producer';
import { Consumer as PlatformaticConsumer, MessagesStreamModes, Producer as PlatformaticProducer } from '@platformatic/kafka';
import * as theirKafkajs from 'kafkajs';
import { fromBeginning } from '../consumer-options.js';

export type Library = '@millrace' | '@platformatic/kafka' | 'kafkajs' | '@millrace/kafkajs';

export interface ClientJob {
  readonly library: Library;
  /** 'one at a time' waits for each acknowledgement before the next record. */
  readonly work: 'produce' | 'consume' | 'one at a time';
  readonly broker: string;
  readonly topic: string;
  readonly records: number;
  readonly valueBytes: number;
}

/** Records per second, and per second of this process's processor time. The second one holds on a busy machine too. */
export type Rates = Record<'rate' | 'processorRate', number>;

interface Start {
  readonly ms: number;
  readonly usage: NodeJS.CpuUsage;
}

type Client = Record<'produce' | 'consume' | 'one at a time', (job: ClientJob) => Promise<Rates>>;

/** As much as fits into the default of max.request.size. */
const BATCH_BYTES = 900_000;
const REQUESTS_IN_FLIGHT = 5;

const recordsPerList = (valueBytes: number): number => Math.max(1, Math.floor(BATCH_BYTES / (valueBytes + 20)));
const start = (): Start => ({ ms: performance.now(), usage: process.cpuUsage() });

function ratesSince({ ms, usage }: Start, records: number): Rates {
  const { user, system } = process.cpuUsage(usage);
  return { rate: (records * 1e3) / (performance.now() - ms), processorRate: (records * 1e6) / (user + system) };
}

/** Sends lists of records, several at a time, for libraries that do not collect records themselves. */
async function inLists(job: ClientJob, send: (count: number) => Promise<unknown>): Promise<Rates> {
  const count = recordsPerList(job.valueBytes);
  await send(1);
  const started = start();
  const flying = new Set<Promise<unknown>>();
  for (let sent = 0; sent < job.records; sent += count) {
    const sending: Promise<unknown> = send(Math.min(count, job.records - sent)).finally(() => flying.delete(sending));
    flying.add(sending);
    if (flying.size >= REQUESTS_IN_FLIGHT) await Promise.race(flying);
  }
  await Promise.all(flying);
  return ratesSince(started, job.records);
}

async function oneAtATime({ records }: ClientJob, send: () => Promise<unknown>): Promise<Rates> {
  await send();
  const started = start();
  for (let sent = 0; sent < records; sent++) await send();
  return ratesSince(started, records);
}

const valueOf = ({ valueBytes }: ClientJob): Buffer => Buffer.alloc(valueBytes, 'a');
const newGroup = (): string => `bench-${process.pid}`;

const millrace: Client = {
  async produce({ broker, topic, records, valueBytes }) {
    const producer = new Producer({ bootstrapServers: broker, batchSize: 2 ** 20 });
    const value = Buffer.alloc(valueBytes, 'a');
    await producer.send({ topic, value });
    const started = start();
    // As many records are under way as with the other libraries.
    const count = recordsPerList(valueBytes);
    const flying: Promise<unknown>[] = [];
    for (let sent = 1; sent <= records; sent++) {
      const sending = producer.send({ topic, value });
      if (sent % count === 0 && flying.push(sending) === REQUESTS_IN_FLIGHT) await flying.shift();
    }
    await producer.flush();
    return ratesSince(started, records);
  },
  async consume({ broker, topic, records }) {
    const consumer = new Consumer({ bootstrapServers: broker, groupId: newGroup(), ...fromBeginning });
    consumer.subscribe([topic]);
    let started: Start | undefined;
    let read = 0;
    let bytes = 0;
    while (read < records) {
      const found = await consumer.poll({ maxRecords: 100_000 });
      if (found.count > 0) started ??= start();
      for (const { value } of found) bytes += value!.length;
      consumer.processed(found);
      read += found.count;
    }
    return ratesSince(started!, bytes === 0 ? 0 : read);
  },
  'one at a time': async (job) => {
    const producer = new Producer({ bootstrapServers: job.broker });
    const value = valueOf(job);
    return oneAtATime(job, () => producer.send({ topic: job.topic, value }));
  },
};

const platformatic: Client = {
  async produce(job) {
    const producer = new PlatformaticProducer({ clientId: 'bench', bootstrapBrokers: [job.broker] });
    const message = { topic: job.topic, value: valueOf(job) };
    return inLists(job, (count) => producer.send({ messages: Array.from({ length: count }, () => message), acks: -1 }));
  },
  async consume({ broker, topic, records }) {
    const consumer = new PlatformaticConsumer({ clientId: 'bench', groupId: newGroup(), bootstrapBrokers: [broker], maxWaitTime: 100 });
    const stream = await consumer.consume({
      topics: [topic],
      mode: MessagesStreamModes.EARLIEST,
      autocommit: false,
      highWaterMark: 100_000,
    });
    let started: Start | undefined;
    let read = 0;
    let bytes = 0;
    for await (const { value } of stream) {
      started ??= start();
      bytes += value.length;
      if (++read === records) break;
    }
    return ratesSince(started!, bytes === 0 ? 0 : read);
  },
  'one at a time': async (job) => {
    const producer = new PlatformaticProducer({ clientId: 'bench', bootstrapBrokers: [job.broker] });
    const messages = [{ topic: job.topic, value: valueOf(job) }];
    return oneAtATime(job, () => producer.send({ messages, acks: -1 }));
  },
};

/** The same program runs on both libraries. */
function connectKafkajs({ library, broker }: ClientJob): ourKafkajs.Kafka {
  const { Kafka }: { Kafka: new (config: { brokers: string[]; logLevel: number }) => ourKafkajs.Kafka } =
    library === 'kafkajs' ? theirKafkajs : ourKafkajs;
  return new Kafka({ brokers: [broker], logLevel: ourKafkajs.logLevel.NOTHING });
}

const kafkajs: Client = {
  async produce(job) {
    const producer = connectKafkajs(job).producer({ maxInFlightRequests: REQUESTS_IN_FLIGHT });
    await producer.connect();
    const message = { value: valueOf(job) };
    return inLists(job, (count) => producer.send({ topic: job.topic, messages: Array.from({ length: count }, () => message) }));
  },
  async consume(job) {
    const consumer = connectKafkajs(job).consumer({ groupId: newGroup() });
    await consumer.connect();
    await consumer.subscribe({ topic: job.topic, fromBeginning: true });
    let started: Start | undefined;
    let read = 0;
    let bytes = 0;
    return new Promise((resolve, reject) => {
      const eachBatch = async ({ batch }: { batch: { messages: { value: Buffer | null }[] } }): Promise<void> => {
        started ??= start();
        for (const { value } of batch.messages) bytes += value!.length;
        read += batch.messages.length;
        if (read >= job.records) resolve(ratesSince(started, bytes === 0 ? 0 : read));
      };
      // `run` does not reject after a crash, and the job would never end.
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
      consumer.run({ eachBatch }).catch(reject);
    });
  },
  'one at a time': async (job) => {
    const producer = connectKafkajs(job).producer();
    await producer.connect();
    const messages = [{ value: valueOf(job) }];
    return oneAtATime(job, () => producer.send({ topic: job.topic, messages }));
  },
};

const clients: Record<Library, Client> = {
  '@millrace': millrace,
  '@platformatic/kafka': platformatic,
  kafkajs,
  '@millrace/kafkajs': kafkajs,
};

process.once('message', (job: ClientJob) => {
  clients[job.library][job.work](job).then(
    (rates) => process.send!(rates, () => process.exit(0)),
    (error: unknown) => {
      console.error(error);
      process.exit(1);
    },
  );
});
