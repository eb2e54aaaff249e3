/** A replica set with one member in a temporary directory, on loopback. MILLRACE_MONGOD names another `mongod`. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { MongoClient, type Timestamp } from 'mongodb';
import { freePort } from '../processes/free-port.js';

const program = process.env['MILLRACE_MONGOD'] ?? join(import.meta.dirname, '../.cache/mongodb/bin/mongod');

/** Null if MongoDB is installed, otherwise what is missing. */
export const missingMongodb: string | null = existsSync(program) ? null : 'missing: mongod, which .ci/install installs';

export class MongodbServer {
  readonly host: string;
  readonly uri: string;
  readonly client: MongoClient;
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-mongodb-'));
  readonly #flags: readonly string[];
  #process?: ChildProcess;

  static async start(flags: readonly string[] = []): Promise<MongodbServer> {
    const server = new MongodbServer(await freePort(), flags);
    await server.#launch();
    await server.client.db('admin').command({ replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: server.host }] } });
    await server.#untilPrimary();
    return server;
  }

  private constructor(port: number, more: readonly string[]) {
    this.host = `127.0.0.1:${port}`;
    this.uri = `mongodb://${this.host}/?replicaSet=rs0`;
    this.client = new MongoClient(`mongodb://${this.host}/?directConnection=true&serverSelectionTimeoutMS=300000`);
    this.#flags = [
      '--replSet=rs0',
      '--bind_ip=127.0.0.1',
      `--port=${port}`,
      '--nounixsocket',
      `--dbpath=${this.#directory}`,
      `--logpath=${this.#directory}/log`,
      '--setParameter=enableTestCommands=1',
      '--setParameter=diagnosticDataCollectionEnabled=false',
      ...more,
    ];
  }

  /** Starts the server after a kill. */
  async run(): Promise<void> {
    await this.#launch();
    await this.#untilPrimary();
  }

  /** The options of a source that begins behind all writes so far. */
  async fromNow(): Promise<Record<string, string>> {
    const { t, i } = (await this.client.db('admin').command({ appendOplogNote: 1, data: {} }))['operationTime'] as Timestamp;
    return { 'startup.mode': 'timestamp', 'startup.mode.timestamp.start.at.operation.time': JSON.stringify({ $timestamp: { t, i } }) };
  }

  async kill(): Promise<void> {
    if (this.#process?.kill('SIGKILL') === true) await once(this.#process, 'exit');
  }

  async remove(): Promise<void> {
    await this.client.close();
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #launch(): Promise<void> {
    const path = join(this.#directory, 'log');
    const log = (): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
    rmSync(path, { force: true });
    // mongod hangs at its start with the library of faketime, so `--days-ahead` cannot move its clock.
    const env = { ...process.env, LD_PRELOAD: '' };
    const child = (this.#process = spawn(program, this.#flags, { env, stdio: ['ignore', 'ignore', 'inherit'] }));
    while (!log().includes('Waiting for connections')) {
      if (child.exitCode !== null || child.signalCode !== null) throw new Error(`The server has ended: ${log().slice(-4_000)}`);
      await wait(100);
    }
  }

  async #untilPrimary(): Promise<void> {
    const admin = this.client.db('admin');
    while ((await admin.command({ hello: 1 }).catch(() => null))?.['isWritablePrimary'] !== true) await wait(100);
  }
}
