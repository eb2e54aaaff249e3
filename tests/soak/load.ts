/**
 * The mixed load, and a ledger for each of its readers.
 *
 *     five codecs ──► events ──► classic group, share group
 *     Avro ─────────► invoices ► KIP-848 group
 *     transactions ─► payments ► read_committed group, and Streams ► totals ► read_committed group
 *     a file ► source connector ► lines ► read_committed group, and sink connector ► HTTP
 */
import { createHash } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Admin } from '@millrace/admin';
import { Consumer, ShareConsumer, type ConsumerOptions, type ConsumerRecord } from '@millrace/consumer';
import { Producer, TransactionError } from '@millrace/producer';
import { avroDeserializer, avroSerializer, defineTopic, SchemaRegistryClient } from '@millrace/serde';
import { Chores, clientOptions, createTopic, producerOptions } from './chores.js';
import { call, until, type Journal } from './journal.js';
import { ABORTED, Flow, Ledger, type Arrival, type Guarantee } from './ledger.js';
import { CLIENTS, type Stack } from './stack.js';
import type { Payment, Total } from './streams-instance.js';

export const DEFAULT_RATE = 200;
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const lanesOf = { events: codecs.length, invoices: 2, payments: 2, totals: 2, lines: 1 };
/** Those that the writers have together: all but `totals`. */
const LANES = 10;
/** A producer or a member of a group is replaced after this many ticks. */
const TICKS_OF_CLIENT = 60;

const invoiceSchema = {
  type: 'record',
  name: 'Invoice',
  fields: [
    { name: 'number', type: 'int' },
    { name: 'text', type: 'string' },
  ],
} as const;

type Topic = keyof typeof lanesOf;
type Decode = (record: ConsumerRecord) => Promise<Partial<Arrival> & { readonly number: number }>;

export class Load {
  readonly ledgers: Ledger[] = [];
  readonly admin: Admin;
  readonly #stack: Stack;
  readonly #journal: Journal;
  /** Each writer sends once in a tick. Above the default rate ticks get shorter, so that all other work is more frequent too. */
  readonly #tickMs: number;
  readonly #recordsOfTick: number;
  readonly #writing = new AbortController();
  readonly #reading = new AbortController();
  readonly #writers: Promise<void>[] = [];

  /** @param rate records per second, of all lanes together */
  constructor(stack: Stack, journal: Journal, rate: number) {
    this.#stack = stack;
    this.#journal = journal;
    this.#tickMs = Math.min(1_000, Math.max(100, (1_000 * DEFAULT_RATE) / rate));
    this.#recordsOfTick = Math.ceil((rate * this.#tickMs) / 1_000 / LANES);
    this.admin = new Admin(clientOptions(stack, 'admin'));
    setMaxListeners(100, this.#writing.signal, this.#reading.signal);
  }

  async createTopics(): Promise<void> {
    // This comes first: a node that knows the topic then also knows where the share group begins.
    const changes = [{ name: 'share.auto.offset.reset', value: 'earliest' }];
    await this.#journal.retry('configuring the share group', async () => {
      const [result] = await this.admin.alterConfigs([{ type: 'group', name: 'share', changes }]);
      if (result?.error) throw result.error;
    });
    for (const [topic, partitions] of Object.entries(lanesOf)) await createTopic(this.admin, this.#journal, { topic, partitions });
  }

  async start(): Promise<void> {
    await this.#startConnectors();
    this.#startEvents();
    this.#startInvoices();
    this.#startPayments();
    this.#writers.push(new Chores(this.#stack, this.#journal, this.admin).run(this.#tickMs, this.#writing.signal));
  }

  /** Stops the writers, and waits until the readers have everything. */
  async finish(): Promise<void> {
    this.#writing.abort();
    await Promise.all(this.#writers);
    await until('the readers', () => this.ledgers.every(({ lag }) => lag === 0)).catch(() => {});
    for (const ledger of this.ledgers) ledger.finish();
    this.#reading.abort();
  }

  #startEvents(): void {
    const flow = new Flow(lanesOf.events);
    for (const [lane, compression] of codecs.entries()) {
      const open = (): Producer => new Producer({ ...producerOptions(this.#stack, compression), compression });
      let producer = open();
      this.#write(`producer with ${compression}`, async (tick) => {
        const records = flow.take(lane, this.#recordsOfTick).map((number) => ({ partition: lane, value: textOf(number) }));
        await producer.sendBatch('events', records);
        flow.acknowledge(lane);
        // The first producer lives as long as the soak.
        if (lane === 0 || (tick + 1) % TICKS_OF_CLIENT !== 0) return;
        await producer.close();
        producer = open();
      });
    }
    const decode: Decode = ({ valueText }) => Promise.resolve({ number: numberOf(valueText) });
    this.#readInPair(this.#ledger('classic group', 'exactly once', flow), 'events', this.#classic('classic'), () => decode);

    const shared = this.#ledger('share group', 'at least once, in any order', flow);
    const member = new ShareConsumer({ ...clientOptions(this.#stack, 'share'), groupId: 'share', shareAcknowledgementMode: 'explicit' });
    member.subscribe('events');
    void this.#journal.repeat(shared.name, 0, this.#reading.signal, async () => {
      for (const record of await this.#journal.retry(shared.name, () => member.poll({ timeoutMs: 1_000 }))) {
        const isReleased = record.offset % 100 === 0 && record.deliveryCount === 1;
        if (!isReleased) shared.note({ lane: record.partition, number: numberOf(record.valueText) });
        member.acknowledge(record, isReleased ? 'release' : 'accept');
      }
    });
  }

  #startInvoices(): void {
    const flow = new Flow(lanesOf.invoices);
    // A new client has an empty cache, so it needs the registry.
    const newTopic = () => {
      const options = { registry: new SchemaRegistryClient({ urls: this.#stack.url('registry') }), schema: invoiceSchema };
      return defineTopic('invoices', { value: { serializer: avroSerializer(options), deserializer: avroDeserializer(options) } });
    };
    const producer = new Producer(producerOptions(this.#stack, 'avro'));
    let invoices = newTopic();
    this.#write('producer with Avro', async (tick) => {
      if (tick % TICKS_OF_CLIENT === 0) invoices = newTopic();
      const lane = tick % lanesOf.invoices;
      const records = [];
      for (const number of flow.take(lane, this.#recordsOfTick * lanesOf.invoices)) {
        const { value } = await this.#journal.retry('encoding', () => invoices.encode({ value: { number, text: textOf(number) } }));
        records.push({ partition: lane, value });
      }
      await producer.sendBatch('invoices', records);
      flow.acknowledge(lane);
    });
    const options = { groupId: 'kip-848', groupProtocol: 'consumer' } as const;
    this.#readInPair(this.#ledger('KIP-848 group, Avro', 'exactly once', flow), 'invoices', options, () => {
      const topic = newTopic();
      return async (record) => {
        const { value } = await this.#journal.retry('decoding', () => topic.decode(record));
        return { number: numberOf(value?.text ?? null) };
      };
    });
  }

  #startPayments(): void {
    const flow = new Flow(lanesOf.payments);
    const open = (): Producer => new Producer({ ...producerOptions(this.#stack, 'payments'), transactionalId: 'payments' });
    let producer = open();
    const transact = async (lanes: readonly number[][], end: 'commit' | 'abort'): Promise<void> => {
      let mayRepeat = false;
      await this.#journal.retry('transaction', async () => {
        let isCommitting = false;
        const transaction = await producer.beginTransaction().catch(replaceProducer);
        try {
          const sends = lanes.flatMap((numbers, partition) =>
            numbers.map((number) => {
              const value = JSON.stringify({ number, mayRepeat } satisfies Payment);
              return transaction.send({ topic: 'payments', partition, key: String(partition), value });
            }),
          );
          await Promise.all(sends);
          isCommitting = end === 'commit';
          await transaction[end]();
        } catch (error) {
          if (!(error instanceof TransactionError) || error.isFatal) mayRepeat ||= isCommitting;
          // The new producer ends the transaction of the old one.
          await replaceProducer(error);
        }
      });
    };
    const replaceProducer = async (error: unknown): Promise<never> => {
      await producer.close().catch(() => {});
      producer = open();
      throw error;
    };
    this.#write('transactional producer', async (tick) => {
      if (tick % 5 === 0) await transact([[ABORTED], [ABORTED]], 'abort');
      const lanes = flow.sent.map((_, lane) => flow.take(lane, this.#recordsOfTick));
      await transact(lanes, 'commit');
      for (const lane of lanes.keys()) flow.acknowledge(lane);
    });

    const payment: Decode = ({ valueText }) => Promise.resolve(JSON.parse(valueText!) as Payment);
    this.#read(this.#ledger('transactions', 'exactly once', flow), 'payments', this.#classic('payments'), () => payment);
    const total: Decode = ({ keyText, valueText, partition, offset }) => {
      const { number, mayRepeat, count } = JSON.parse(valueText!) as Total;
      if (!mayRepeat && count !== number + 1)
        this.#journal.fail(`totals-${partition} has the count ${count} at offset ${offset}: expected ${number + 1}`);
      // The key decides about the partition of a result, so it may differ from that of the payment.
      return Promise.resolve({ lane: Number(keyText), number, mayRepeat });
    };
    this.#read(this.#ledger('Streams', 'exactly once', flow), 'totals', this.#classic('results'), () => total);
  }

  async #startConnectors(): Promise<void> {
    const flow = new Flow(lanesOf.lines);
    const sunk = this.#ledger('sink connector', 'at least once', flow);
    const server = createServer((request, response) => {
      const note = (body: string): void => {
        for (const line of body.split('\n')) if (line !== '') sunk.note({ lane: 0, number: Number(line) });
        response.end();
      };
      // A worker that is killed leaves half a request, and sends it again.
      text(request).then(note, () => {});
    });
    await once(server.listen(this.#stack.port(CLIENTS), '127.0.0.1'), 'listening');

    const file = join(this.#stack.options.dataDirectory, 'lines');
    const connectors = {
      source: { 'connector.class': 'FileStreamSource', 'exactly.once.support': 'required', file, topic: 'lines' },
      sink: { 'connector.class': 'HttpSink', 'http.url': this.#stack.url(CLIENTS), 'batching.enabled': 'true', topics: 'lines' },
    };
    for (const [name, config] of Object.entries(connectors))
      await this.#journal.retry('creating a connector', () =>
        call(`${this.#stack.url('connect')}/connectors/${name}/config`, 'PUT', config),
      );

    this.#write('file of the source', () => {
      appendFileSync(file, `${flow.take(0, this.#recordsOfTick).join('\n')}\n`);
      return Promise.resolve(flow.acknowledge(0));
    });
    const decode: Decode = ({ valueText }) => Promise.resolve({ number: Number(valueText ?? NaN) });
    this.#read(this.#ledger('source connector', 'exactly once', flow), 'lines', this.#classic('lines'), () => decode);
  }

  #write(name: string, tick: (index: number) => Promise<void>): void {
    this.#writers.push(this.#journal.repeat(name, this.#tickMs, this.#writing.signal, tick));
  }

  #ledger(name: string, guarantee: Guarantee, flow: Flow): Ledger {
    const ledger = new Ledger(name, guarantee, flow, this.#journal.fail);
    this.ledgers.push(ledger);
    return ledger;
  }

  #classic(groupId: string): Partial<ConsumerOptions> {
    return { groupId, sessionTimeoutMs: this.#stack.options.sessionMs, heartbeatIntervalMs: 1_000 };
  }

  /** One member stays, and the other one is replaced again and again. */
  #readInPair(ledger: Ledger, topic: Topic, options: Partial<ConsumerOptions>, newDecode: () => Decode): void {
    this.#read(ledger, topic, options, newDecode);
    this.#read(ledger, topic, options, newDecode, TICKS_OF_CLIENT * this.#tickMs);
  }

  #read(ledger: Ledger, topic: Topic, options: Partial<ConsumerOptions>, newDecode: () => Decode, lifeMs = Infinity): void {
    const name = lifeMs === Infinity ? ledger.name : `${ledger.name}, second member`;
    const open = () => {
      const consumer = new Consumer({
        ...clientOptions(this.#stack, `${options.groupId}-${lifeMs === Infinity ? 1 : 2}`),
        autoOffsetReset: 'earliest',
        isolationLevel: 'read_committed',
        fetchMaxWaitMs: 2_000,
        ...options,
      });
      consumer.subscribe(topic);
      return { consumer, decode: newDecode(), end: performance.now() + lifeMs };
    };
    let member = open();
    void this.#journal.repeat(name, 0, this.#reading.signal, async () => {
      const records = await this.#journal.retry(name, () => member.consumer.poll({ timeoutMs: 1_000 }));
      for (const record of records) ledger.note({ lane: record.partition, offset: record.offset, ...(await member.decode(record)) });
      member.consumer.processed(records);
      if (performance.now() < member.end) return;
      await member.consumer.close().catch((error) => this.#journal.errors.add(`${name}: ${String(error)}`));
      member = open();
    });
  }
}

/** About 100 bytes that follow from the number, so that a reader can check them. */
function textOf(number: number): string {
  return `${number} ${createHash('sha1').update(String(number)).digest('hex').repeat(2)}`;
}

/** NaN if the text is damaged. */
function numberOf(value: string | null): number {
  const number = Number.parseInt(value ?? '');
  return value === textOf(number) ? number : NaN;
}
