/**
 * The other users of a source's topics. A shop runs seeded migrations that change no key, so each of them must go on undisturbed: a reader
 * that counts records, a sink that needs keys, a compacted topic, a copy with foreign keys, and an operator who changes options.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Consumer } from '@millrace/consumer';
import { seededRandom } from '@millrace/platform/simulated';
import { expect, onTestFinished } from 'vitest';
import { request } from '../requests.js';
import type { Database, Server } from './databases.js';

export const readers = ['counter', 'keyed sink', 'compacted topic', 'foreign keys', 'changed options'] as const;

const PATIENCE_MS = 60_000;
const USERS = 'CREATE TABLE users (id int PRIMARY KEY, zip int, note text)';
const ORDERS = 'CREATE TABLE orders (id int PRIMARY KEY, buyer int)';
const FOREIGN_KEY = 'ALTER TABLE orders ADD FOREIGN KEY (buyer) REFERENCES users (id) ON DELETE CASCADE';

export class Shop {
  readonly #services;
  readonly #name: string;
  readonly #topic: string;
  readonly #seed: number;
  readonly #random;
  readonly #connectors = new Set<string>();
  #source: Database;
  #target: Database;
  #users = 0;
  #hasTextZip = false;

  constructor(services, name: string, seed: number) {
    this.#services = services;
    this.#name = `shop_${name}_${seed}`;
    this.#topic = `db.${this.#name}.users`;
    this.#seed = seed;
    this.#random = seededRandom(seed);
  }

  async run(reader: (typeof readers)[number], from: Server, to: Server): Promise<void> {
    const { admin, bootstrapServers } = this.#services;
    const name = this.#name;
    await this.#createDatabases(from, to);
    const configs = { 'cleanup.policy': reader === 'compacted topic' ? 'compact' : 'delete' };
    const topics = [this.#topic, `db.${name}.orders`];
    await admin.createTopics(topics.map((topic) => ({ topic, partitions: 3, configs })));
    // With a schema in its bytes, a wider key moves to another partition outside the copy mode, as with Debezium.
    const keys = { 'key.converter': 'JsonConverter', 'key.converter.schemas.enable': String(reader !== 'changed options') };
    const source = { ...from.source(name, this.#seed, bootstrapServers), ...keys, 'topic.prefix': 'db' };
    const skipsTruncates = Math.floor(this.#seed / readers.length) % 2 === 1;
    const keptRows = skipsTruncates ? { 'skipped.operations': 't' } : { 'truncate.rewritten.tables': 'false' };
    const configOf = (isOn: boolean) => ({ ...source, ...keptRows, 'keep.copies.equal': String(isOn) });
    let isCopyMode = reader === 'changed options' ? this.#random.below(2) === 0 : reader !== 'counter';
    await this.#configure('source', configOf(isCopyMode));
    await this.#configure('sink', {
      ...to.sink(`${name}_copy`, '${source.table}'),
      ...keys,
      topics: topics.join(),
      'truncate.enabled': 'true',
    });
    const paths = reader === 'keyed sink' ? await this.#startKeyedSink() : null;
    await this.#untilCopied();
    if (reader === 'foreign keys') await this.#target.query(FOREIGN_KEY);
    await this.#addUser();

    for (const migrations = this.#migrations(); migrations.length > 0;) {
      await migrations.splice(this.#random.below(migrations.length), 1)[0]();
      await this.#addUser();
      await this.#addUser();
      if (reader !== 'changed options') continue;
      isCopyMode = !isCopyMode;
      await this.#configure('source', configOf(isCopyMode));
      await this.#source.query(`UPDATE users SET zip = ${migrations.length}`);
    }
    if (isCopyMode) await this.#swap();
    await this.#addUser();

    if (paths !== null) await this.#until(async () => paths.size, this.#users);
    const partitions = await this.#partitionsById();
    if (reader !== 'counter') {
      for (const [id, found] of partitions) expect(new Set(found).size, `the partitions of user ${id}`).toBe(1);
      return;
    }
    expect([...partitions.values()].flat().length, 'the number of records').toBe(this.#users);
    // A worker publishes a changed trace after a delay, and all migrations together can take less time than that.
    const status = expect.poll(() => this.#call('GET', 'source/status'), { timeout: PATIENCE_MS });
    await status.toMatch(/Not delivered: values in \w+\.users: .*keep.copies.equal=true/);
  }

  #migrations(): (() => Promise<unknown>)[] {
    const alter = (clause: string) => this.#source.query(`ALTER TABLE users ${clause}`);
    const retype = (column: string, type: string) =>
      alter(this.#source.dialect === 'mysql' ? `MODIFY ${column} ${type}` : `ALTER ${column} TYPE ${type}`);
    return [
      () => alter('ADD gift int NOT NULL DEFAULT 0'),
      () => alter('RENAME COLUMN note TO remark'),
      () => retype('id', this.#source.dialect === 'mysql' && this.#random.below(2) === 0 ? 'bigint unsigned' : 'bigint'),
      () => {
        this.#hasTextZip = true;
        return retype('zip', 'text');
      },
    ];
  }

  async #swap(): Promise<void> {
    const definition = this.#source.dialect === 'mysql' ? 'LIKE users' : '(LIKE users INCLUDING ALL)';
    await this.#source.query(`CREATE TABLE _users_new ${definition}; INSERT INTO _users_new SELECT * FROM users;
      DROP TABLE users; ALTER TABLE _users_new RENAME TO users`);
  }

  async #createDatabases(from: Server, to: Server): Promise<void> {
    this.#source = await from.open();
    this.#target = await to.open();
    await this.#source.use(this.#name);
    await this.#target.use(`${this.#name}_copy`);
    onTestFinished(async () => {
      for (const connector of this.#connectors) {
        // A deletion returns before the tasks have stopped, and they would then miss their databases.
        await this.#call('PUT', `${connector}/stop`);
        await expect.poll(() => this.#call('GET', `${connector}/status`), { interval: 20 }).toContain('"tasks":[]');
        await this.#call('DELETE', connector);
      }
      await this.#source.drop(this.#name);
      await this.#target.drop(`${this.#name}_copy`);
      await Promise.all([this.#source.close(), this.#target.close()]);
    });
    await this.#source.query(
      `${USERS}; ${ORDERS}; INSERT INTO users VALUES (1, 1, 'a'), (2, 2, 'b'); INSERT INTO orders VALUES (1, 1), (2, 2)`,
    );
    await this.#target.query(`${USERS}; ${ORDERS}`);
    this.#users = 2;
  }

  /** Each row is written alone, so the sink repeats the statement that it has used before the migration. */
  async #addUser(): Promise<void> {
    const id = ++this.#users;
    await this.#source.query(`INSERT INTO users (id, zip) VALUES (${id}, '${this.#hasTextZip ? '00' : ''}${id}')`);
    await this.#untilCopied();
  }

  async #untilCopied(): Promise<void> {
    for (const query of ['SELECT id, zip FROM users ORDER BY id', 'SELECT id, buyer FROM orders ORDER BY id']) {
      const rowsOf = async (database: Database) => (await database.query(query)).map((row) => Object.values(row).join());
      await this.#until(() => rowsOf(this.#target), await rowsOf(this.#source));
    }
  }

  async #until(read: () => Promise<unknown>, expected: unknown): Promise<void> {
    const deadline = performance.now() + PATIENCE_MS;
    for (let pauseMs = 40; !isDeepStrictEqual(await read(), expected); pauseMs *= 1.3) {
      await wait(pauseMs);
      for (const connector of this.#connectors) expect(await this.#call('GET', `${connector}/status`)).not.toContain('FAILED');
      if (performance.now() > deadline) expect(await read()).toEqual(expected);
    }
  }

  /** Returns the paths that it has requested. */
  async #startKeyedSink(): Promise<Set<string>> {
    const paths = new Set<string>();
    const server = createServer((incoming, response) => {
      paths.add(incoming.url);
      incoming.resume();
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const url = `http://127.0.0.1:${server.address().port}/\${key}`;
    await this.#configure('keyed', { 'connector.class': 'HttpSink', topics: this.#topic, 'http.url': url });
    return paths;
  }

  /** Each user has one entry for each record. */
  async #partitionsById(): Promise<Map<number, number[]>> {
    await using consumer = new Consumer({ bootstrapServers: this.#services.bootstrapServers, autoOffsetReset: 'earliest' });
    const places = [0, 1, 2].map((partition) => ({ topic: this.#topic, partition }));
    const found = new Map<number, number[]>();
    consumer.assign(places);
    for (const end of await consumer.endOffsets(places))
      while ((await consumer.position(end)) < end.offset)
        for (const { valueText, partition } of await consumer.poll({ timeoutMs: 200 })) {
          const { op, after } = JSON.parse(valueText).payload;
          expect(op, 'no key is gone').not.toBe('t');
          found.set(after.id, [...(found.get(after.id) ?? []), partition]);
        }
    return found;
  }

  async #configure(connector: string, config: Record<string, string>): Promise<void> {
    this.#connectors.add(connector);
    expect(JSON.parse(await this.#call('PUT', `${connector}/config`, config)).message).toBeUndefined();
  }

  #call(method: string, path: string, body?: unknown): Promise<string> {
    return request(this.#services.worker, method, `/connectors/${this.#name}-${path}`, body);
  }
}
