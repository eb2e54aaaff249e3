/** The processes of a shop's reporting, what happens to them in a year, and the operator who follows the advice of errors. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../../processes/free-port.js';
import { bundleProgram, bundleTestScript } from '../../processes/program.js';
import type { PostgresServer } from '../postgres-server.js';
import { request } from '../requests.js';

/** Only a failing seed waits this long. */
const PATIENCE_MS = 120_000;
const POLL_MS = 200;
const DECISION = 'truncate.rewritten.tables';
const CUSTOMERS = 12;

const guide = readFileSync(new URL('../../../docs/guides/streams.md', import.meta.url), 'utf8');
const guideConverters = /```properties\s(key\.converter[^`]*)```/.exec(guide)![1]!;

/** By table of the sink: its columns, and the query that computes it from the shop's tables. */
const reports = {
  totals: ['customer text PRIMARY KEY', 'SELECT customer, sum(total) AS total FROM orders GROUP BY customer'],
  city_totals: [
    'customer text PRIMARY KEY, city text',
    'SELECT customer, city, sum(total) AS total FROM orders JOIN customers USING (customer) GROUP BY customer, city',
  ],
  status_totals: ['status text PRIMARY KEY', 'SELECT status, sum(total) AS total FROM orders GROUP BY status'],
};

class Child {
  output = '';
  readonly ended: Promise<unknown>;
  readonly #process;

  constructor(path: string, ...args: string[]) {
    this.#process = spawn(process.execPath, [path, ...args]);
    this.ended = once(this.#process, 'close');
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream.on('data', (text) => (this.output += text));
  }

  get hasEnded(): boolean {
    return this.#process.exitCode !== null || this.#process.signalCode !== null;
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#process.kill(signal);
    await this.ended;
  }
}

export class ShopYear {
  readonly random: Random;
  readonly #seed: number;
  readonly #server: PostgresServer;
  readonly #story: string[] = [];
  #shop;
  #copy;
  #bootstrapServers: string;
  #workerArguments: [string, string];
  #url: string;
  #worker: Child;
  #report: Child;
  #source: Record<string, string>;
  #version = 1;

  constructor(server: PostgresServer, seed: number) {
    this.#server = server;
    this.#seed = seed;
    this.random = seededRandom(seed);
  }

  /** Only the names and addresses are set, and what the guides of Streams and of the sink ask for. Odd seeds have three partitions. */
  async open(): Promise<void> {
    const broker = await startBroker({ properties: this.#seed % 2 === 1 ? { 'num.partitions': '3' } : {} });
    const directory = mkdtempSync(join(tmpdir(), 'millrace-shop-'));
    const program = bundleProgram('millrace-connect');
    onTestFinished(async () => {
      await Promise.all([this.#worker?.end('SIGKILL'), this.#report?.end('SIGKILL'), this.#shop?.end(), this.#copy?.end()]);
      await broker.stop();
      program.remove();
      rmSync(directory, { recursive: true });
    });
    this.#bootstrapServers = broker.bootstrapServers;
    await this.#createDatabases();
    this.#url = `http://127.0.0.1:${await freePort()}`;
    const own = [
      `bootstrap.servers=${broker.bootstrapServers}`,
      `listeners=${this.#url}`,
      `offset.storage.file.filename=${directory}/offsets`,
    ];
    this.#workerArguments = [program.path, join(directory, 'worker.properties')];
    writeFileSync(this.#workerArguments[1], guideConverters + own.join('\n'));
    await using admin = new Admin({ bootstrapServers: broker.bootstrapServers });
    await admin.createTopics(Object.keys(reports).map((topic) => ({ topic })));
    const { 'connection.url': _url, ...address } = this.#server.options('shop');
    this.#source = { 'connector.class': 'PostgresCdcSource', ...address, 'topic.prefix': 'shop' };
    await this.#startWorker();
    await this.#until('the source creates its topics', async () => {
      const topics = await admin.listTopics();
      return topics.filter(({ topic }) => topic.startsWith('shop.public.')).length === 2;
    });
    await this.#startReport();
  }

  /** Names what happens next, for the message of a failure. */
  tell(event: string): void {
    this.#story.push(event);
  }

  async sql(text: string): Promise<void> {
    await this.#shop.query(text);
  }

  /** New customers and orders, payments, corrections and cancellations. */
  async trade(): Promise<void> {
    const { random } = this;
    const customer = (): string => `'customer ${random.below(CUSTOMERS)}'`;
    const some = (): string => `WHERE id % 11 = ${random.below(11)}`;
    const orders = Array.from({ length: 30 }, () => `(${customer()}, 'open', ${(1 + random.below(9_999)) / 100})`);
    for (let count = 0; count < 6; count++)
      await this.sql(
        `INSERT INTO customers (customer, city) VALUES (${customer()}, 'city ${random.below(4)}') ON CONFLICT (customer) DO UPDATE SET city = excluded.city`,
      );
    await this.sql(`INSERT INTO orders (customer, status, total) VALUES ${orders.join()}`);
    await this.sql(`UPDATE orders SET status = 'paid' ${some()}`);
    await this.sql(`UPDATE orders SET customer = ${customer()}, total = total + 0.01 ${some()}`);
    await this.sql(`DELETE FROM orders ${some()}; DELETE FROM customers WHERE customer = ${customer()}`);
  }

  async crashWorker(): Promise<void> {
    await this.#worker.end('SIGKILL');
    await this.trade();
    await this.#startWorker();
  }

  async restartReport(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await this.#report.end(signal);
    await this.trade();
    await this.#startReport();
  }

  /** The new total cannot be right without the old orders, so the start is refused, with the command for a reset. */
  async deployTotalByStatus(): Promise<void> {
    await this.untilEqual();
    await this.#report.end('SIGTERM');
    this.#version = 2;
    const refused = this.#spawnReport();
    await expect.poll(() => refused.hasEnded || refused.output.includes('started'), { timeout: PATIENCE_MS }).toBe(true);
    if (refused.hasEnded) await refused.ended;
    const command = /npx --no-install millrace (streams-application-reset .*)/.exec(refused.output)?.[1];
    expect([refused.hasEnded, command], refused.output).toEqual([true, expect.any(String)]);
    const tools = bundleProgram('millrace');
    onTestFinished(() => tools.remove());
    await promisify(execFile)('sh', ['-c', `"$0" "$1" ${command}`, process.execPath, tools.path]);
    expect(refused.output).toContain('empty their copies, such as the tables of a sink');
    // The sink commits when it stops, so that a later crash cannot make it write the old results again.
    await this.#call('PUT', '/sink/stop');
    await expect.poll(() => this.#call('GET', '/sink/status')).toContain('"tasks":[]');
    await this.#copy.query(`TRUNCATE ${Object.keys(reports).join()}`);
    await this.#call('PUT', '/sink/resume');
    await this.#startReport();
  }

  /** Waits until the source has asked whether rewritten tables need a truncate event, and has got its answer. */
  async untilDecided(): Promise<void> {
    await this.#until('the source asks for a decision', async () => DECISION in this.#source);
  }

  /** A total of 0 stays in the sink when the last order of its key is gone. */
  async untilEqual(): Promise<void> {
    const tables = Object.entries(reports).filter(([table]) => table !== 'status_totals' || this.#version === 2);
    const rowsOf = async (client, query: string) => (await client.query(`SELECT * FROM (${query}) AS t WHERE total <> 0 ORDER BY 1`)).rows;
    const [expected, found] = [{}, {}];
    for (const [table, [, query]] of tables) expected[table] = await rowsOf(this.#shop, query);
    expect(expected['totals']).not.toEqual([]);
    await this.#until(
      () => `the sink has ${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`,
      async () => {
        for (const [table] of tables) found[table] = await rowsOf(this.#copy, `SELECT * FROM ${table}`);
        return isDeepStrictEqual(found, expected);
      },
    );
  }

  async #createDatabases(): Promise<void> {
    const client = await this.#server.connect();
    for (const name of ['shop', 'reports']) await client.query(`CREATE DATABASE ${name}`);
    await client.end();
    this.#shop = await this.#server.connect('shop');
    this.#copy = await this.#server.connect('reports');
    await this.sql('CREATE TABLE customers (customer text PRIMARY KEY, city text NOT NULL)');
    await this.sql('CREATE TABLE orders (id serial PRIMARY KEY, customer text, status text, total numeric(10,2), note text)');
    await this.trade();
    for (const [table, [columns]] of Object.entries(reports))
      await this.#copy.query(`CREATE TABLE ${table} (${columns}, total numeric(12,2))`);
  }

  /** A standalone worker keeps no connectors. */
  async #startWorker(): Promise<void> {
    this.#worker = new Child(...this.#workerArguments);
    await expect.poll(() => this.#call('GET', '').catch(String), { timeout: PATIENCE_MS }).toBe('[]');
    await this.#configure('source', this.#source);
    const url = this.#server.options('reports')['connection.url']!;
    await this.#configure('sink', { 'connector.class': 'PostgresSink', 'connection.url': url, topics: Object.keys(reports).join() });
  }

  #spawnReport(): Child {
    this.#report = new Child(
      bundleTestScript(join(import.meta.dirname, 'report-program.ts')),
      this.#bootstrapServers,
      String(this.#version),
    );
    return this.#report;
  }

  async #startReport(): Promise<void> {
    const report = this.#spawnReport();
    await this.#until('the application starts', async () => report.output.includes('started'));
  }

  /** Nothing may fail meanwhile. The operator only answers the question in the source's notes. */
  async #until(what: string | (() => string), isDone: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + PATIENCE_MS;
    const fail = (problem: string): never => expect.fail(`MILLRACE_SEED=${this.#seed}: ${problem}\nafter: ${this.#story.join(', ')}`);
    while (!(await isDone())) {
      for (const child of [this.#worker, this.#report]) if (child?.hasEnded) fail(`a process has ended: ${child.output.slice(-2_000)}`);
      const [source, sink] = await Promise.all(['source', 'sink'].map((name) => this.#call('GET', `/${name}/status`)));
      if ((source + sink).includes('"FAILED"')) fail(`a task has failed: ${source} ${sink}`);
      if (!(DECISION in this.#source) && (await this.#call('GET', '/source/notes')).includes(DECISION)) {
        this.#source = { ...this.#source, [DECISION]: 'true' };
        await this.#configure('source', this.#source);
      }
      if (performance.now() > deadline) fail(`${typeof what === 'string' ? `timeout until ${what}` : what()}\n${source}`);
      await wait(POLL_MS);
    }
  }

  async #configure(connector: string, config: Record<string, string>): Promise<void> {
    expect(JSON.parse(await this.#call('PUT', `/${connector}/config`, config)).message).toBeUndefined();
  }

  #call(method: string, path: string, body?: unknown): Promise<string> {
    return request({ url: this.#url }, method, `/connectors${path}`, body);
  }
}
