/** A PostgreSQL server in a temporary directory, on loopback. MILLRACE_POSTGRES_BIN names the programs of another version. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import pg from 'pg';
import { freePort } from '../processes/free-port.js';

const INSTALLED = '/usr/lib/postgresql';
const versions = existsSync(INSTALLED) ? readdirSync(INSTALLED).toSorted((left, right) => Number(right) - Number(left)) : [];
const programs = process.env['MILLRACE_POSTGRES_BIN'] ?? join(INSTALLED, versions[0] ?? '', 'bin');

/** Null if PostgreSQL is installed, otherwise what is missing. */
export const missingPostgres: string | null = existsSync(join(programs, 'postgres')) ? null : 'missing: postgresql';

export class PostgresServer {
  readonly port: number;
  readonly #directory: string;
  /** The server refuses to run as root. */
  readonly #user: { readonly uid?: number; readonly gid?: number };
  #process: ChildProcess | null = null;

  static async start(): Promise<PostgresServer> {
    const server = new PostgresServer(await freePort());
    await server.run();
    return server;
  }

  private constructor(port: number) {
    this.port = port;
    this.#directory = mkdtempSync(join(tmpdir(), 'millrace-postgres-'));
    const id = (flag: string): number => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }));
    this.#user = process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : {};
    if (this.#user.uid !== undefined) chownSync(this.#directory, this.#user.uid, this.#user.gid!);
    const initialize = ['-D', this.#data, '-U', 'postgres', '--auth=trust', '--no-sync', '--encoding=UTF8', '--locale=C'];
    execFileSync(join(programs, 'initdb'), initialize, { ...this.#user, cwd: this.#directory, stdio: 'pipe' });
    const settings = [
      'wal_level=logical',
      'max_prepared_transactions=4',
      "listen_addresses='127.0.0.1'",
      `port=${port}`,
      `unix_socket_directories='${this.#directory}'`,
      // Only a power failure would show the difference.
      'fsync=off',
    ];
    appendFileSync(join(this.#data, 'postgresql.conf'), `${settings.join('\n')}\n`);
  }

  get #data(): string {
    return join(this.#directory, 'data');
  }

  /** Starts the server again after a kill, as soon as its old processes are gone. */
  async run(): Promise<void> {
    for (;;) {
      const child = spawn(join(programs, 'postgres'), ['-D', this.#data], { ...this.#user, cwd: this.#directory, stdio: 'ignore' });
      this.#process = child;
      while (child.exitCode === null) {
        const client = await this.connect().catch(() => null);
        await client?.end();
        if (client !== null) return;
        await wait(50);
      }
      await wait(50);
    }
  }

  async connect(database = 'postgres', port = this.port): Promise<pg.Client> {
    const client = new pg.Client({ host: '127.0.0.1', port, user: 'postgres', database });
    client.on('error', () => {});
    await client.connect();
    return client;
  }

  /** kill -9 of the main process. The others follow it. */
  async kill(): Promise<void> {
    const child = this.#process;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await ended;
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 20, retryDelay: 50 });
  }

  /** The options of connectors. */
  options(database: string): Record<string, string> {
    return {
      'database.hostname': '127.0.0.1',
      'database.port': String(this.port),
      'database.user': 'postgres',
      'database.dbname': database,
      'connection.url': `jdbc:postgresql://127.0.0.1:${this.port}/${database}?user=postgres`,
    };
  }
}
