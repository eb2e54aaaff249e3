/** The rest of the load: a compacted topic, topics, groups and subjects that come and go, and a user of the console. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin, NewTopic } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { Consumer, type ConsumerOptions } from '@millrace/consumer';
import { Producer, type ProducerOptions } from '@millrace/producer';
import { pollProcessed } from '../settings/poll-processed.js';
import { call, PATIENCE_MS, patiently, type Journal } from './journal.js';
import { tableDifferences } from './ledger.js';
import { CLIENTS, type Stack } from './stack.js';

const KEYS = 500;
const KEYS_OF_TICK = 20;
const consolePaths = [
  ...['overview', 'topics', 'topics/events', 'topics/invoices/records?limit=20', 'groups', 'groups/classic', 'metrics', 'brokers/1'],
  ...['subjects', 'subjects/invoices-value', 'connectors', 'connectors/sink', 'streams', 'streams/totals', 'transactions'],
];

export function clientOptions(stack: Stack, clientId: string): Pick<ConsumerOptions, 'bootstrapServers' | 'clientId' | 'logger'> {
  const file = join(stack.options.logDirectory, `${CLIENTS}.log`);
  const log = (message: string, fields?: object): void =>
    appendFileSync(file, `${new Date().toISOString()} ${clientId} ${message} ${JSON.stringify(fields)}\n`);
  return { bootstrapServers: stack.bootstrapServers, clientId, logger: { debug: log, info: log, warn: log, error: log } };
}

/** Such a producer outlasts every fault, so a record that it gives up is a failure. */
export function producerOptions(stack: Stack, clientId: string): ProducerOptions {
  return { ...clientOptions(stack, clientId), deliveryTimeoutMs: PATIENCE_MS, maxBlockMs: PATIENCE_MS };
}

export function createTopic(admin: Admin, journal: Journal, topic: NewTopic): Promise<void> {
  return journal.retry('creating a topic', async () => check(await resultsOf(admin.createTopics([topic])), 'TOPIC_ALREADY_EXISTS'));
}

/** @param repeated the error of a call whose first attempt has worked without a response */
function check(results: readonly { readonly error: Error | null }[], repeated: string): void {
  for (const { error } of results) if (error !== null && error.name !== repeated) throw error;
}

export class Chores {
  readonly #stack: Stack;
  readonly #journal: Journal;
  readonly #admin: Admin;
  /** It writes to every topic that comes and goes, and must forget them. */
  readonly #producer: Producer;
  readonly #table = new Map<string, string | null>();

  constructor(stack: Stack, journal: Journal, admin: Admin) {
    this.#stack = stack;
    this.#journal = journal;
    this.#admin = admin;
    this.#producer = new Producer(producerOptions(stack, 'chores'));
  }

  async run(tickMs: number, signal: AbortSignal): Promise<void> {
    const journal = this.#journal;
    await createTopic(this.#admin, journal, { topic: 'table', partitions: 1, configs: { 'cleanup.policy': 'compact' } });
    await Promise.all([
      journal
        .repeat('compacted topic', tickMs, signal, (round) => this.#changeTable(round))
        .then(() => patiently('the last check', this.#checkTable())),
      journal.repeat('topic and group that come and go', 15 * tickMs, signal, (round) => this.#useTopic(`passing-${round}`)),
      journal.repeat('subject that comes and goes', 15 * tickMs, signal, (round) => this.#useSubject(round)),
      journal.repeat('state of the connectors', 15 * tickMs, signal, () => this.#checkConnectors()),
      journal.repeat('console', 3 * tickMs, signal, async (round) => {
        await journal.retry('console', () => call(`${this.#stack.url('console')}/api/${consolePaths[round % consolePaths.length]}`));
      }),
    ]);
  }

  async #changeTable(round: number): Promise<void> {
    const records = Array.from({ length: KEYS_OF_TICK }, (_, index) => {
      const number = round * KEYS_OF_TICK + index;
      // Low keys change often and high ones rarely, so some values must survive many compactions.
      const key = Math.floor(KEYS * ((number * Math.SQRT2) % 1) ** 8);
      return { key: String(key), value: number % 7 === 0 ? null : String(number) };
    });
    await this.#producer.sendBatch('table', records);
    for (const { key, value } of records) this.#table.set(key, value);
    if (round % 60 === 59) await this.#checkTable();
  }

  async #checkTable(): Promise<void> {
    const last = { key: 'last', value: String(performance.now()) };
    await this.#producer.send({ topic: 'table', ...last });
    this.#table.set(last.key, last.value);
    const found = await this.#readUntil('table', last.value, {});
    for (const difference of tableDifferences(this.#table, found)) this.#journal.fail(`compacted topic: ${difference}`);
  }

  async #useTopic(topic: string): Promise<void> {
    const [admin, journal] = [this.#admin, this.#journal];
    await createTopic(admin, journal, { topic, partitions: 2 });
    const records = ['first', 'second', 'last'].map((key) => ({ partition: 0, key, value: `${key} of ${topic}` }));
    await this.#producer.sendBatch(topic, records);
    const found = await this.#readUntil(topic, `last of ${topic}`, { groupId: topic, groupProtocol: 'consumer' });
    const written = new Map(records.map(({ key, value }) => [key, value]));
    for (const difference of tableDifferences(written, found)) journal.fail(`${topic}: ${difference}`);
    await journal.retry('deleting a group', async () => check(await resultsOf(admin.deleteConsumerGroups([topic])), 'GROUP_ID_NOT_FOUND'));
    await journal.retry('deleting a topic', async () => check(await resultsOf(admin.deleteTopics([topic])), 'UNKNOWN_TOPIC_OR_PARTITION'));
  }

  /** Reads partition 0 from its beginning up to a value, and returns the last value of each key. */
  async #readUntil(topic: string, lastValue: string, group: Partial<ConsumerOptions>): Promise<Map<string, string | null>> {
    const consumer = new Consumer({ ...clientOptions(this.#stack, topic), autoOffsetReset: 'earliest', ...group });
    if (group.groupId === undefined) consumer.assign([{ topic, partition: 0 }]);
    else consumer.subscribe(topic);
    const found = new Map<string, string | null>();
    while (found.get('last') !== lastValue) {
      const records = await this.#journal.retry(`reading ${topic}`, () => pollProcessed(consumer, { timeoutMs: 1_000 }));
      for (const { keyText, valueText } of records) found.set(keyText!, valueText);
    }
    await consumer.close().catch((error) => this.#journal.errors.add(`closing the reader of ${topic}: ${String(error)}`));
    return found;
  }

  async #useSubject(round: number): Promise<void> {
    const subject = `${this.#stack.url('registry')}/subjects/passing-${round}`;
    const schema = JSON.stringify({ type: 'record', name: `Passing${round}`, fields: [] });
    const request = (url: string, method?: string, body?: object) => this.#journal.retry('registry', () => call(url, method, body));
    await request(`${subject}/versions`, 'POST', { schema });
    const found = await request(`${subject}/versions/1/schema`);
    if (found !== schema) this.#journal.fail(`the registry returns the schema ${found}: expected ${schema}`);
    for (const url of [subject, `${subject}?permanent=true`]) {
      await this.#journal.retry('registry', () =>
        // An attempt without a response may have deleted it.
        call(url, 'DELETE').catch((error: Error) => (error.message.includes('returned 404') ? '' : Promise.reject(error))),
      );
    }
  }

  /** A failed task is a failure of the soak. It is restarted, so that the rest of the run still tests something. */
  async #checkConnectors(): Promise<void> {
    for (const name of ['source', 'sink']) {
      const connector = `${this.#stack.url('connect')}/connectors/${name}`;
      const status = await this.#journal.retry('Connect', () => call(`${connector}/status`));
      if (!status.includes('"FAILED"')) continue;
      this.#journal.fail(`the ${name} connector has failed: ${status}`);
      await this.#journal.retry('Connect', () => call(`${connector}/restart?includeTasks=true&onlyFailed=true`, 'POST'));
    }
  }
}
