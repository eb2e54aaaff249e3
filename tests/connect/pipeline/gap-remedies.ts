/** A source has lost a part of its log. The operator does what the error and the notes say, and nothing else. */
import { Consumer } from '@millrace/consumer';
import { expect, onTestFinished } from 'vitest';
import { allowLoggedErrors } from '../../settings/logged-errors.js';
import { request } from '../requests.js';
import type { Database, Server } from './databases.js';

const patiently = { timeout: 90_000, interval: 100 };

async function loseLog(database: Database, slot: string): Promise<void> {
  if (database.dialect === 'postgres') {
    const drop = `SELECT CASE WHEN NOT active THEN pg_drop_replication_slot(slot_name) END FROM pg_replication_slots WHERE slot_name = '${slot}'`;
    return expect.poll(() => database.query(drop), patiently).toEqual([]);
  }
  await database.query('FLUSH BINARY LOGS');
  const purge = async () => {
    const newest = String((await database.query('SHOW BINARY LOGS')).at(-1).Log_name);
    await database.query(`PURGE BINARY LOGS TO '${newest}'`);
    return database.query('SHOW BINARY LOGS');
  };
  await expect.poll(purge, patiently).toHaveLength(1);
}

class Operator {
  readonly #services;
  readonly #name: string;
  readonly #config = {};
  readonly #connectors = new Set<string>();
  source: Database;
  target: Database;

  constructor(services, name: string) {
    this.#services = services;
    this.#name = name;
  }

  /** Starts a source for the table `t`, which has the rows 1 and 2. */
  async start(from: Server, to: Server, options: Record<string, string>): Promise<void> {
    allowLoggedErrors(/^a task has failed .*(?:changes may have been missed|lacks the definitions)/s);
    const name = this.#name;
    [this.source, this.target] = [await from.open(), await to.open()];
    await this.source.use(name);
    await this.target.use(`${name}_copy`);
    onTestFinished(async () => {
      for (const connector of this.#connectors) await this.#stop(connector).then(() => this.#call('DELETE', connector));
      await this.source.drop(name);
      await this.target.drop(`${name}_copy`);
      await Promise.all([this.source.close(), this.target.close()]);
    });
    await this.source.query("CREATE TABLE t (id int PRIMARY KEY, kind varchar(9)); INSERT INTO t VALUES (1, 'a'), (2, 'a')");
    await this.#configure({
      ...from.source(name, 0, this.#services.bootstrapServers),
      'topic.prefix': name,
      'keep.copies.equal': 'false',
      ...options,
    });
  }

  async create(connector: string, config: Record<string, string>): Promise<void> {
    this.#connectors.add(connector);
    await this.#call('PUT', `${connector}/config`, config);
  }

  async signal(data: Record<string, unknown>): Promise<void> {
    const value = JSON.stringify({ type: 'execute-snapshot', data: { 'data-collections': [`${this.#name}.t`], ...data } });
    await this.#services.producer.send({ topic: `${this.#name}-signal`, key: this.#name, value });
  }

  /** Replaces the row 1 with the row 3 in a part of the log that is lost. Returns the remedies of the error. */
  async causeGap(): Promise<string[]> {
    const error = await this.#failAfter(() => loseLog(this.source, this.#name));
    return /may have been missed\. (.*)/.exec(error)[1].split(/ (?=Or |To lose )/);
  }

  /** Returns the remedy for tables that have been altered. */
  async loseHistory(options: Record<string, string>): Promise<string> {
    const error = await this.#failAfter(() =>
      this.#configure({ ...options, 'schema.history.internal.kafka.topic': `${this.#name}-other` }),
    );
    return /lacks the definitions.* Otherwise (.*)/.exec(error)[1];
  }

  async #failAfter(damage: () => Promise<void>): Promise<string> {
    await this.#stop(this.#name);
    await this.source.query("DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3, 'a')");
    await damage();
    await this.#call('PUT', `${this.#name}/resume`);
    const task = async () => (await this.#call('GET', `${this.#name}/status`)).tasks[0];
    await expect.poll(task, patiently).toMatchObject({ state: 'FAILED' });
    return (await task()).trace;
  }

  async follow(advice: string, noteId?: string): Promise<void> {
    const { admin, producer, bootstrapServers } = this.#services;
    const name = this.#name;
    const steps = [
      [/[Ss]et [\w.]+=.*?(?=\. |\.$|, and (?:then|delete))/g, ([text]) => this.#configure(optionsIn(text, bootstrapServers))],
      [/stop the connector/g, () => this.#stop(name)],
      [/empty (?:them|the copies)/g, () => this.target.query('DELETE FROM t')],
      [/, dismiss this note and/g, () => this.#call('DELETE', `${name}/notes/${noteId}`)],
      [/delete its offsets/g, () => this.#call('DELETE', `${name}/offsets`)],
      [/delete the records of (\S+),/g, ([, topic]) => admin.deleteRecords([{ topic, partition: 0, beforeOffset: -1 }])],
      [/to the topic (\S+) with the key (\S+) and the value (\{.*\})/g, ([, topic, key, value]) => producer.send({ topic, key, value })],
    ];
    const found = steps.flatMap(([pattern, run]) => Array.from(advice.matchAll(pattern), (match) => ({ match, run })));
    for (const { match, run } of found.toSorted((left, right) => left.match.index - right.match.index)) await run(match);
    await this.#call('PUT', `${name}/resume`);
  }

  async notes(): Promise<{ id: string; reason: string }[]> {
    return (await this.#call('GET', `${this.#name}/notes`)).notes;
  }

  #configure(options: Record<string, string>): Promise<void> {
    return this.create(this.#name, Object.assign(this.#config, options));
  }

  async #stop(connector: string): Promise<void> {
    await this.#call('PUT', `${connector}/stop`);
    await expect.poll(() => this.#call('GET', `${connector}/status`)).toMatchObject({ tasks: [] });
  }

  async #call(method: string, path: string, body?: unknown) {
    return JSON.parse((await request(this.#services.worker, method, `/connectors/${path}`, body)) || '{}');
  }
}

function optionsIn(text: string, bootstrapServers: string): Record<string, string> {
  const options = Array.from(text.matchAll(/([\w.]+)=(\w+)|[\w.]+\.servers/g), ([all, name, value]) => [
    name ?? all,
    value ?? bootstrapServers,
  ]);
  return Object.fromEntries(options);
}

async function signalChannel({ admin, bootstrapServers }, name: string): Promise<Record<string, string>> {
  await admin.createTopics([{ topic: `${name}-signal`, partitions: 1 }]);
  return { 'signal.enabled.channels': 'kafka', 'signal.kafka.bootstrap.servers': bootstrapServers };
}

/** The options of each kind of source, a part of each remedy in its error, and the one to follow. */
export const copyCases = [
  { options: {}, remedies: ['when_needed', 'delete its offsets'], choice: 0 },
  { options: {}, remedies: ['when_needed', 'delete its offsets'], choice: 1 },
  { options: {}, remedies: ['when_needed', 'delete its offsets'], choice: 1, hasSignals: true },
  { options: { 'keep.copies.equal': 'true' }, remedies: ['when_needed'], choice: 0 },
  { options: { 'keep.copies.equal': 'true', 'truncate.rewritten.tables': 'true' }, remedies: ['when_needed'], choice: 0 },
];

async function startCopy(services, from: Server, to: Server, name: string, options: Record<string, string>) {
  const operator = new Operator(services, name);
  await operator.start(from, to, options);
  await operator.create(`${name}-sink`, {
    ...to.sink(`${name}_copy`, '${source.table}'),
    'topics.regex': `${name}[.].+[.]t`,
    'consumer.override.metadata.max.age.ms': '200',
    'truncate.enabled': 'true',
  });
  const copied = async () => (await operator.target.query('SELECT id FROM t ORDER BY id').catch(() => [])).map(({ id }) => Number(id));
  await expect.poll(copied, patiently).toEqual([1, 2]);
  return { operator, copied };
}

export async function repairAfterLostHistory(services, from: Server, to: Server, name: string, mode: string): Promise<void> {
  const { operator, copied } = await startCopy(services, from, to, name, {});
  await operator.follow(await operator.loseHistory({ 'snapshot.mode': mode }));
  await expect.poll(copied, patiently).toEqual([2, 3]);
}

export async function repairCopy(services, from: Server, to: Server, name: string, one: (typeof copyCases)[number]): Promise<void> {
  const options = { ...one.options, ...(one.hasSignals && (await signalChannel(services, name))) };
  const { operator, copied } = await startCopy(services, from, to, name, options);
  const remedies = await operator.causeGap();
  expect(remedies).toEqual(one.remedies.map((part) => expect.stringContaining(part)));
  await operator.follow(remedies[one.choice]);
  await expect.poll(copied, patiently).toContain(3);
  for (const { id, reason } of await operator.notes()) await operator.follow(reason, id);
  await expect.poll(copied, patiently).toEqual([2, 3]);
  expect(await operator.notes()).toEqual([]);
}

/** The first remedy repeats the events that the table still has. The second repeats none, although the source has had a signal. */
export async function resumeOutbox(services, from: Server, name: string, choice: number): Promise<void> {
  const { admin, bootstrapServers } = services;
  const topic = `${name}-events`;
  await admin.createTopics([{ topic, partitions: 1 }]);
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', enableAutoCommit: false });
  onTestFinished(() => consumer.close());
  consumer.assign([{ topic, partition: 0 }]);
  const events = [];
  const published = async () => {
    for (const { valueText } of (await consumer.poll({ timeoutMs: 100 })).records) events.push(JSON.parse(valueText).payload);
    return events;
  };
  const operator = new Operator(services, name);
  await operator.start(from, from, {
    ...(await signalChannel(services, name)),
    transforms: 'outbox',
    'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter',
    'transforms.outbox.route.topic.replacement': topic,
    'transforms.outbox.route.by.field': 'kind',
    'transforms.outbox.table.field.event.key': 'kind',
    'transforms.outbox.table.field.event.payload': 'id',
  });
  await expect.poll(published, patiently).toEqual([1, 2]);
  await operator.signal({ type: 'blocking' });
  await expect.poll(published, patiently).toEqual([1, 2, 1, 2]);

  const remedies = await operator.causeGap();
  expect(remedies).toEqual([expect.stringMatching(/when_needed.*repeats the events/), expect.stringContaining('no_data')]);
  await operator.follow(remedies[choice]);
  // Signals run in their order, so the event of this one comes after those of an old one.
  await operator.signal({ 'additional-conditions': [{ 'data-collection': `${name}.t`, filter: 'id = 3' }] });
  await expect.poll(published, patiently).toEqual([1, 2, 1, 2, ...(choice === 0 ? [2, 3] : []), 3]);
}
