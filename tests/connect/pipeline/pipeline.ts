/** Runs the story of a seed through a source, Avro and the SQL sink, and acts as the operator who follows the advice of errors. */
import { readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { httpSink } from '@millrace/connect-http';
import { debeziumMariadbSource, debeziumMysqlSource, mysqlCdcSource, mysqlSink } from '@millrace/connect-mysql';
import { debeziumPostgresSource, postgresCdcSource, postgresSink } from '@millrace/connect-postgres';
import { avroConverter } from '@millrace/connect-schema-registry';
import { Consumer } from '@millrace/consumer';
import { nodePlatform } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, SchemaRegistryClient } from '@millrace/serde';
import { expect, onTestFinished } from 'vitest';
import { allowLoggedErrors } from '../../settings/logged-errors.js';
import { request } from '../requests.js';
import { storyOf, type Story, type Table } from './application.js';
import { comparable, type Database, type Server } from './databases.js';
import { unsteady, UNSTEADY_SEED } from './unsteady-sink.js';

const POLL_MS = 60;
/** Only a failing seed waits this long. */
const PATIENCE_MS = 90_000;

const HOUR_MS = 3_600_000;
/** The subject of the note that asks for `truncate.rewritten.tables`. */
const QUESTION = 'keys of ';

/** A row in this table shows how far the source has read its log. */
const MARKS = 'table_marks';

/** The setups in which a copy can be wrong while all tasks run. With `declared`, it never may be. */
export const notingSetups = ['no copy mode', 'tolerant sink', 'undeclared truncates'] as const;
type Setup = (typeof notingSetups)[number] | 'declared';

/** The settings of the guide for the worker, the source and the sink. */
export const [guideWorker, guideSource, guideSink] = Array.from(
  readFileSync(new URL('../../../docs/guides/copy-a-database.md', import.meta.url), 'utf8').matchAll(/```properties\s([^`]*)```/g),
  ([, block]) =>
    Object.fromEntries(
      block
        .trim()
        .split(/\r?\n/)
        .map((line) => line.split('=')),
    ),
);

/** The broker, registry and worker that all seeds share. */
export async function startServices(offsetsFile: string) {
  const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  const { bootstrapServers } = broker;
  const registry = await startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': bootstrapServers,
      'kafkastore.timeout.ms': '60000',
      'kafkastore.topic.replication.factor': '1',
      listeners: 'http://127.0.0.1:0',
    },
  });
  const platform = nodePlatform();
  const warnings: string[] = [];
  const skippedMs = new Map<string, number>();
  const worker = await startWorker({
    platform: { ...platform, logger: recording(platform.logger, warnings) },
    properties: {
      'bootstrap.servers': bootstrapServers,
      'offset.storage.file.filename': offsetsFile,
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      listeners: 'http://127.0.0.1:0',
    },
    connectors: [
      skippingTime(postgresCdcSource, skippedMs),
      skippingTime(debeziumPostgresSource, skippedMs),
      mysqlCdcSource,
      debeziumMysqlSource,
      debeziumMariadbSource,
      httpSink,
      unsteady(postgresSink),
      unsteady(mysqlSink),
    ],
    converters: [avroConverter],
  });
  const admin = new Admin({ bootstrapServers });
  const producer = new Producer({ bootstrapServers });
  const stop = async () => {
    await Promise.all([admin.close(), producer.close(), worker.stop()]);
    await registry.stop();
    await broker.stop();
  };
  return { bootstrapServers, registry, worker, admin, producer, warnings, skippedMs, stop };
}

/** @param skippedMs how far the clock of each source is ahead, by its name */
function skippingTime(source, skippedMs: ReadonlyMap<string, number>) {
  const read = (context) => {
    const { platform, config } = context;
    const monotonic = () => platform.clock.monotonic() + (skippedMs.get(config['name']) ?? 0);
    return source.read({ ...context, platform: { ...platform, clock: { now: () => platform.clock.now(), monotonic } } });
  };
  return { ...source, read };
}

function recording(logger, warnings: string[]) {
  return {
    level: logger.level,
    debug: (...line) => logger.debug(...line),
    info: (...line) => logger.info(...line),
    error: (...line) => logger.error(...line),
    child: (fields) => recording(logger.child(fields), warnings),
    warn(message, fields) {
      warnings.push(`${message} ${JSON.stringify(fields)}`);
      logger.warn(message, fields);
    },
  };
}

export class Pipeline {
  readonly #services;
  readonly #name: string;
  readonly #seed: number;
  readonly #configs = new Map<string, Record<string, string>>();
  /** The errors whose remedies were applied. */
  readonly #repaired = new Map<string, object>();
  readonly #setup: Setup;
  #marks = 0;
  #story: Story;
  #source: Database;
  #target: Database;

  constructor(services, name: string, seed: number, setup: Setup = 'declared') {
    this.#setup = setup;
    this.#services = services;
    this.#name = `${name}_${seed}`;
    this.#seed = seed;
  }

  async run(from: Server, to: Server): Promise<void> {
    const name = this.#name;
    allowLoggedErrors(/^a (?:record|task has) failed .*Remedy: /s);
    // Only the copy mode writes null for a large value that a moved row has lost before the source could read it.
    if (this.#setup === 'no copy mode') allowLoggedErrors(new RegExp(`${name}\\.table_.*Copy this row yourself`));
    this.#source = await from.open();
    this.#target = await to.open();
    this.#story = storyOf(this.#seed, this.#source.dialect, this.#setup === 'no copy mode');
    await this.#source.use(name);
    await this.#target.use(`${name}_copy`);
    onTestFinished(() => this.#remove());
    for (const sql of this.#story.setup) await this.#source.query(sql);
    await this.#source.query(`CREATE TABLE ${MARKS} (id int PRIMARY KEY)`);
    await this.#createConnectors(from, to);
    const restarts = seededRandom(this.#seed + 2_000_000);
    for (const step of this.#story.steps) {
      if (restarts.below(25) === 0) {
        await wait(restarts.below(200));
        await this.#restart(`${name}-${restarts.below(2) === 0 ? 'source' : 'sink'}`);
      }
      if ('sql' in step) await this.#source.query(step.sql);
      else if ('tables' in step) await this.#untilEqual(step.tables);
      else if ('published' in step) await this.#untilPublished(step.published);
      else if ('unpublished' in step) await this.#leaveUnpublished(step.unpublished);
      else if (step.action === 'restart sink') await this.#restart(`${name}-sink`);
      else if (step.action === 'stop source') await this.#stop(`${name}-source`);
      else await this.#call('PUT', `/${name}-source/resume`);
    }
    await this.#repairUntil(async () => !(await this.#hasQuestion()));
  }

  get #topics(): string[] {
    return [...this.#story.tableNames, MARKS].map((table) => `db.${this.#name}.${table}`);
  }

  async #createConnectors(from: Server, to: Server): Promise<void> {
    const { admin, registry, bootstrapServers } = this.#services;
    const name = this.#name;
    const topics = this.#topics;
    const random = seededRandom(this.#seed + 1_000_000);
    const partitions = random.below(4) === 0 ? 1 : 3;
    await admin.createTopics(topics.map((topic) => ({ topic, partitions })));
    await admin.createTopics([{ topic: `${name}-signal`, partitions: 1 }]);
    const signals = {
      'signal.enabled.channels': guideSource['signal.enabled.channels'],
      'signal.kafka.bootstrap.servers': bootstrapServers,
      'signal.kafka.topic': `${name}-signal`,
    };
    const avro = (side: string) => ({
      [`${side}.converter`]: guideWorker[`${side}.converter`],
      [`${side}.converter.schema.registry.url`]: registry.url,
    });
    const converters = { ...avro('key'), ...avro('value') };
    const source = from.source(name, this.#seed, bootstrapServers);
    if (this.#source.dialect === 'mysql' && this.#seed % 4 === 2) source['connector.class'] = 'MySqlCdcSource';
    await this.#configure(`${name}-source`, {
      ...source,
      ...converters,
      'topic.prefix': 'db',
      ...(source['connector.class'].startsWith('io.debezium') && { 'keep.copies.equal': 'true' }),
      // A copy must need the value true only if migrations remove keys. With the other seeds, the operator waits to be asked.
      ...(this.#story.hidesDeletes && (this.#seed % 4 > 1 || this.#setup !== 'declared') && { 'truncate.rewritten.tables': 'true' }),
      ...(this.#seed % 2 === 0 && { 'column.optional': 'true' }),
      ...(this.#setup === 'undeclared truncates' && { ...signals, 'truncate.rewritten.tables': 'auto' }),
      ...(this.#setup === 'no copy mode' && { ...signals, 'keep.copies.equal': 'false', 'ordered.partitions': 'true' }),
      ...(this.#setup === 'no copy mode' && this.#source.dialect === 'postgres' && { 'publish.via.partition.root': 'true' }),
    });
    const byPattern = { ...to.sink(`${name}_copy`, guideSink['table.name.format']), 'topics.regex': `db\\.${name}\\.table_.*` };
    const byList = {
      ...to.sink(`${name}_copy`, '${topic}'),
      topics: topics.join(),
      transforms: 'table',
      'transforms.table.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.table.regex': '.*\\.(.*)',
      'transforms.table.replacement': '$1',
    };
    await this.#configure(`${name}-sink`, {
      ...converters,
      'truncate.enabled': guideSink['truncate.enabled'],
      'tasks.max': String(1 + random.below(3)),
      'consumer.override.heartbeat.interval.ms': '100',
      ...(this.#setup === 'tolerant sink' && { 'errors.tolerance': 'all' }),
      // The remedies of notes need a sink that catches up, and an unsteady one may never commit.
      ...(random.below(4) > 0 && this.#setup === 'declared' && { [UNSTEADY_SEED]: String(this.#seed) }),
      ...(this.#seed % 5 < 3 ? byPattern : byList),
    });
  }

  async #untilPublished(table: string): Promise<void> {
    const query = `SELECT 1 FROM pg_publication_tables WHERE pubname = '${this.#name}' AND tablename = '${table}'`;
    const deadline = performance.now() + PATIENCE_MS;
    while ((await this.#source.query(query)).length === 0) {
      expect(performance.now(), `${table} is not published`).toBeLessThan(deadline);
      await this.#repair(`${this.#name}-source`);
      await wait(2 * POLL_MS);
    }
  }

  async #leaveUnpublished(table: string): Promise<void> {
    const source = `${this.#name}-source`;
    await this.#repairUntil(async () => (await this.#call('GET', `/${source}/status`)).includes(`lacks ${this.#name}.${table},`));
    this.#services.skippedMs.set(source, HOUR_MS);
  }

  async #hasQuestion(): Promise<boolean> {
    const { notes } = JSON.parse(await this.#call('GET', `/${this.#name}-source/notes`));
    return notes.some(({ subject }) => subject.startsWith(QUESTION));
  }

  /** The operator decides only after a restart, and after a later change of another table has reached its topic. */
  async #answerQuestion(): Promise<void> {
    const source = `${this.#name}-source`;
    const config = this.#configs.get(source);
    if ((config['truncate.rewritten.tables'] ?? 'auto') !== 'auto' || !(await this.#hasQuestion())) return;
    const { admin } = this.#services;
    const [{ topic, partitions }] = await admin.describeTopics([this.#topics.at(-1)]);
    const places = partitions.map(({ partition }) => ({ topic, partition, at: 'latest' }));
    const countMarks = async () => (await admin.listOffsets(places)).reduce((sum, { offset }) => sum + offset, 0);
    await this.#restart(source);
    const known = await countMarks();
    await this.#source.query(`INSERT INTO ${MARKS} VALUES (${++this.#marks})`);
    const hasGoneOn = async () => (await countMarks()) > known || (await this.#errorOf(source)) !== undefined;
    await expect.poll(hasGoneOn, { timeout: PATIENCE_MS, interval: POLL_MS }).toBe(true);
    // A failure of another kind has its own remedy, which comes first.
    if ((await countMarks()) === known) return;
    await this.#configure(source, { ...config, 'truncate.rewritten.tables': String(this.#story.hidesDeletes) });
  }

  async #untilEqual(tables: readonly Table[]): Promise<void> {
    const expected = await rowsOf(this.#source, tables);
    const deadline = performance.now() + PATIENCE_MS;
    for (let pauseMs = POLL_MS; ; pauseMs *= 1.2) {
      await wait(pauseMs);
      const found = await rowsOf(this.#target, tables);
      const differing = tables.filter(({ name }) => !isDeepStrictEqual(found[name], expected[name]));
      if (differing.length === 0) return this.#tolerateAgain();
      if (this.#setup !== 'declared' && (await this.#followNotes(differing))) pauseMs = POLL_MS;
      for (const connector of this.#configs.keys()) await this.#repair(connector);
      if (performance.now() < deadline) continue;
      expect(shortened(found)).toEqual(shortened(expected));
      expect(found).toEqual(expected);
    }
  }

  /**
   * No remedy begins until a note names each table that differs, and still does so after all tasks have restarted. So a table that differs
   * without a failed task or a lasting note stays different, and fails the seed.
   */
  async #followNotes(differing: readonly Table[]): Promise<boolean> {
    const connector = `${this.#name}-${this.#setup === 'tolerant sink' ? 'sink' : 'source'}`;
    const notesOf = async () => {
      const { notes } = JSON.parse(await this.#call('GET', `/${connector}/notes`));
      const lasting = notes.filter(({ subject }) => !subject.startsWith(QUESTION));
      const about = differing.map(({ name }) => lasting.filter(({ subject }) => subject.match(/\w+/g).includes(name)));
      return about.some((own) => own.length === 0) ? [] : about.flat();
    };
    if ((await notesOf()).length === 0) return false;
    await this.#catchUp();
    const notes = await notesOf();
    if (notes.length === 0) return false;
    if (this.#setup === 'tolerant sink') await this.#rewind();
    else for (const note of notes) await this.#refill(note, differing);
    return true;
  }

  /** Restarts all tasks, and returns when the sink has committed each change so far. */
  async #catchUp(): Promise<void> {
    const { admin } = this.#services;
    const marks = [{ name: MARKS, columns: [{ name: 'id', type: 'int' }] }];
    await this.#source.query(`INSERT INTO ${MARKS} VALUES (${++this.#marks})`);
    await this.#repairUntil(async () => (await rowsOf(this.#target, marks))[MARKS].length === this.#marks);
    await this.#restart(`${this.#name}-source`);
    const described = await admin.describeTopics(this.#topics);
    const places = described.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition, at: 'latest' })));
    const ends = await admin.listOffsets(places);
    await this.#repairUntil(async () => {
      await this.#restart(`${this.#name}-sink`);
      const committed = await admin.listConsumerGroupOffsets(`connect-${this.#name}-sink`);
      const offsetOf = ({ topic, partition }) => committed.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0;
      return ends.every((end) => offsetOf(end) >= end.offset);
    });
  }

  async #repairUntil(isDone: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + PATIENCE_MS;
    for (let pauseMs = 3 * POLL_MS; !(await isDone()); pauseMs = Math.min(pauseMs * 1.4, 8_000)) {
      expect(performance.now(), 'the pipeline does not catch up').toBeLessThan(deadline);
      await wait(pauseMs);
      for (const connector of this.#configs.keys()) await this.#repair(connector);
    }
  }

  async #refill({ id, subject, reason }, tables: readonly Table[]): Promise<void> {
    const { name, key } = tables.find((table) => subject.endsWith(`.${table.name}`));
    expect(reason).toMatch(/signal a (?:blocking )?snapshot/);
    if (reason.includes('empty them')) await this.#target.query(`DELETE FROM ${name}`).catch(ignoreMissingTable);
    await this.#call('DELETE', `/${this.#name}-source/notes/${id}`);
    const data = {
      'data-collections': [`${this.#name}.${name}`],
      type: key.length === 0 || this.#seed % 4 === 0 ? 'blocking' : 'incremental',
    };
    await this.#services.producer.send({
      topic: `${this.#name}-signal`,
      key: 'db',
      value: JSON.stringify({ type: 'execute-snapshot', data }),
    });
  }

  /** Without its tolerance, the sink then fails at each cause in turn, and the operator removes it. */
  async #rewind(): Promise<void> {
    const sink = `${this.#name}-sink`;
    await this.#stop(sink);
    const { notes } = JSON.parse(await this.#call('GET', `/${sink}/notes`));
    const offsets = notes.map(({ reason }) => {
      const [, offset, topic, partition] = /the first at offset (\d+) of (\S+)-(\d+)\./.exec(reason);
      return { partition: { kafka_topic: topic, kafka_partition: partition }, offset: { kafka_offset: offset } };
    });
    expect(await this.#call('PATCH', `/${sink}/offsets`, { offsets })).toContain('altered');
    await this.#call('DELETE', `/${sink}/notes`);
    await this.#configure(sink, { ...this.#configs.get(sink), 'errors.tolerance': 'none' });
    await this.#call('PUT', `/${sink}/resume`);
  }

  async #tolerateAgain(): Promise<void> {
    const sink = `${this.#name}-sink`;
    const config = this.#configs.get(sink);
    if (config['errors.tolerance'] === 'none') await this.#configure(sink, { ...config, 'errors.tolerance': 'all' });
  }

  async #errorOf(connector: string): Promise<string | undefined> {
    const { tasks } = JSON.parse(await this.#call('GET', `/${connector}/status`));
    const failed = tasks?.find(({ state }) => state === 'FAILED');
    // A table that is too large to read after each cascade does not stop the others.
    return failed?.trace.split('\n    at ')[0] ?? /.*Remedy: set cascade.*/.exec(tasks?.[0]?.trace ?? '')?.[0];
  }

  async #repair(connector: string): Promise<void> {
    const error = await this.#errorOf(connector);
    if (error === undefined) return connector.endsWith('-source') ? this.#answerQuestion() : undefined;
    const config = this.#configs.get(connector);
    expect(error, 'the problem of one table has stopped all').not.toMatch(/may have lost keys|would make its updates and deletes fail/);
    // The shadow table of a swap stands for its table.
    const words = error
      .split('oldSchema')[0]
      .match(/\w+/g)
      .map((word) => word.replace(/^_(.+)_(?:new|old)$/, '$1'));
    const names = (list) => list.some((name) => words.includes(name));
    expect(names(this.#story.tableNames) && names(this.#story.columnNames), `no table or no column in: ${error}`).toBe(true);
    const isOrdinary = config['column.optional'] === 'true' && !this.#story.breaksAvro && !names(this.#story.rekeyedNames);
    expect(isOrdinary, `an ordinary migration gave: ${error}`).toBe(false);
    const attempt = `${error} ${config['column.optional']}`;
    if (this.#repaired.has(attempt)) {
      const message = `the remedy did not work: ${error}`;
      expect(this.#repaired.get(attempt), message).not.toBe(config);
      // A change of settings returns before the task restarts, so the status can still have the error of the old ones.
      await expect.poll(() => this.#errorOf(connector), { message, timeout: PATIENCE_MS }).not.toBe(error);
      this.#repaired.set(attempt, config);
      return;
    }
    this.#repaired.set(attempt, config);

    const option = /Remedy: set (\S+)=([^\s,]+)/.exec(error);
    const keyless = /Remedy: add `(\S+):(\S+)` to keyless.pk.fields/.exec(error);
    const skippedTopic = /Remedy: add `(\S+)` to keyless.skip.topics/.exec(error);
    const statement = /Remedy: run `(.+?)` in the target database/s.exec(error);
    const registryCall = /Remedy: send `PUT (\S+) (\{.*?\})` to the registry/.exec(error);
    const skipping = /move its offsets in this topic to the end\. Then run `(.+?)` in the target.*, topic (\S+), partition/s.exec(error);
    const movedRow = /lacks the large value of (.+?)\. Copy this row yourself.*topic (\S+), partition (\d+), offset (\d+)/.exec(error);
    const addTo = (list: string, entry: string) =>
      this.#configure(connector, { ...config, [list]: [config[list] ?? [], entry].flat().join() });
    if (skipping !== null) return this.#copyFromEnd(skipping[2], skipping[1]);
    if (option !== null) return this.#configure(connector, { ...config, [option[1]]: option[2] });
    if (keyless !== null) {
      // The operator knows which of the offered columns identify a row, and otherwise tries all.
      return addTo('keyless.pk.fields', `${keyless[1]}:${keyless[2].match(/\b(?:id|key_\d+)\b/g)?.join('+') ?? keyless[2]}`);
    }
    if (skippedTopic !== null) return addTo('keyless.skip.topics', skippedTopic[1]);
    if (statement !== null) await this.#target.query(statement[1]);
    else if (registryCall !== null) await request(this.#services.registry, 'PUT', registryCall[1], JSON.parse(registryCall[2]));
    else if (movedRow !== null && this.#setup === 'no copy mode') await this.#copyRow(movedRow.slice(1));
    else expect.fail(`no remedy in: ${error}`);
    await this.#restart(connector);
  }

  /** The sink writes the record's other values. The source may have lost the row, a column or the table since. */
  async #copyRow([fields, topic, partition, offset]: string[]): Promise<void> {
    const { bootstrapServers, registry } = this.#services;
    const keys = avroDeserializer({ registry: new SchemaRegistryClient({ urls: registry.url }), part: 'key' });
    await using consumer = new Consumer({ bootstrapServers });
    const place = { topic, partition: Number(partition) };
    consumer.assign([place]);
    consumer.seek(place, Number(offset));
    const [record] = await consumer.poll({ timeoutMs: PATIENCE_MS });
    const key = await keys.deserialize(topic, record.key);
    const table = topic.split('.').at(-1);
    const [row] = await this.#source.query(`SELECT * FROM ${table} WHERE id = ${key.id}`).catch(ignoreMissingTable);
    const values = fields.split(', ').map((field) => (typeof row?.[field] === 'string' ? `'${row[field]}'` : 'NULL'));
    await this.#target.query(`INSERT INTO ${table} (id, ${fields}) VALUES (${key.id}, ${values.join(', ')})`);
  }

  async #copyFromEnd(topic: string, statement: string): Promise<void> {
    const { admin } = this.#services;
    const sink = `${this.#name}-sink`;
    const source = `${this.#name}-source`;
    await this.#stop(sink);
    const [{ partitions }] = await admin.describeTopics([topic]);
    const ends = await admin.listOffsets(partitions.map(({ partition }) => ({ topic, partition, at: 'latest' })));
    const offsets = ends.map(({ partition, offset }) => ({
      partition: { kafka_topic: topic, kafka_partition: partition },
      offset: { kafka_offset: offset },
    }));
    expect(await this.#call('PATCH', `/${sink}/offsets`, { offsets })).toContain('altered');
    await this.#target.query(statement);
    await this.#call('PUT', `/${sink}/resume`);
    await this.#stop(source);
    // The source then reads its signals again, and one can name a table that has been renamed since.
    allowLoggedErrors(new RegExp(`id=${this.#name}-signal-.* matches no captured table`));
    expect(await this.#call('DELETE', `/${source}/offsets`)).toContain('reset');
    await this.#call('PUT', `/${source}/resume`);
  }

  async #configure(connector: string, config: Record<string, string>): Promise<void> {
    this.#configs.set(connector, config);
    expect(JSON.parse(await this.#call('PUT', `/${connector}/config`, config)).message).toBeUndefined();
  }

  async #stop(connector: string): Promise<void> {
    await this.#call('PUT', `/${connector}/stop`);
    await expect.poll(() => this.#call('GET', `/${connector}/status`), { interval: 20 }).toContain('"tasks":[]');
  }

  async #restart(connector: string): Promise<void> {
    const count = Number(this.#configs.get(connector)['tasks.max'] ?? 1);
    await Promise.all(Array.from({ length: count }, (_, task) => this.#call('POST', `/${connector}/tasks/${task}/restart`)));
  }

  async #remove(): Promise<void> {
    const name = this.#name;
    // A deletion returns before the tasks have stopped, and they would then miss their databases.
    for (const connector of this.#configs.keys()) await this.#stop(connector);
    for (const connector of this.#configs.keys()) await this.#call('DELETE', `/${connector}`);
    await this.#source.drop(name);
    await this.#target.drop(`${name}_copy`);
    await Promise.all([this.#source.close(), this.#target.close()]);
  }

  #call(method: string, path: string, body?: unknown): Promise<string> {
    return request(this.#services.worker, method, `/connectors${path}`, body);
  }
}

/** A table that does not exist yet has no rows, and a column that does not exist yet is null. */
async function rowsOf(database: Database, tables: readonly Table[]) {
  const found = {};
  for (const { name, columns } of tables) {
    const rows = await database.query(`SELECT * FROM ${name}`).catch(ignoreMissingTable);
    const values = rows.map((row) => Object.fromEntries(columns.map((column) => [column.name, comparable(row[column.name], column)])));
    found[name] = values.toSorted((left, right) => left[columns[0].name] - right[columns[0].name]);
  }
  return found;
}

function ignoreMissingTable(error): [] {
  if (error.code !== '42P01' && error.code !== 'ER_NO_SUCH_TABLE') throw error;
  return [];
}

/** A large value is replaced by its start and its length, so that the difference stays readable. */
function shortened(rows) {
  return JSON.parse(JSON.stringify(rows), (_name, value) =>
    value?.length > 60 && !Array.isArray(value) ? `${value.slice(0, 20)}… ${value.length}` : value,
  );
}
