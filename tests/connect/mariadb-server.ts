/** A MariaDB server in a temporary directory, on loopback. MILLRACE_MYSQLD names a `mysqld` of MySQL to use instead. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { mysqlDialect } from '@millrace/connect-mysql/internal';
import { vi } from 'vitest';
import { freePort } from '../processes/free-port.js';

const mysqld = process.env['MILLRACE_MYSQLD'];
const program = mysqld ?? '/usr/sbin/mariadbd';

/** Null if MariaDB is installed, otherwise what is missing. */
export const missingMariadb: string | null = existsSync(program) ? null : 'missing: mariadb-server';

const setup = [
  'CREATE DATABASE IF NOT EXISTS shop CHARACTER SET utf8mb4;',
  "CREATE USER IF NOT EXISTS app@'127.0.0.1' IDENTIFIED BY 'secret';",
  "GRANT ALL ON shop.* TO app@'127.0.0.1';",
  "CREATE USER IF NOT EXISTS reader@'127.0.0.1', monitor@'127.0.0.1', admin@'127.0.0.1';",
  "GRANT SELECT ON shop.* TO reader@'127.0.0.1', monitor@'127.0.0.1';",
  "GRANT PROCESS ON *.* TO app@'127.0.0.1', monitor@'127.0.0.1';",
  "GRANT ALL ON *.* TO admin@'127.0.0.1';",
];

export class MariadbServer {
  readonly url: string;
  readonly #port: number;
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-mariadb-'));
  readonly #flags = [
    '--no-defaults',
    `--datadir=${this.#directory}/data`,
    `--tmpdir=${this.#directory}`,
    `--user=${userInfo().username}`,
    '--skip-name-resolve',
  ];
  readonly #more: readonly string[];
  #process: ChildProcess | null = null;

  static async start(flags: readonly string[] = []): Promise<MariadbServer> {
    const server = new MariadbServer(await freePort(), flags);
    await promisify(execFile)(mysqld ?? 'mariadb-install-db', [
      ...server.#flags,
      mysqld === undefined ? '--skip-test-db' : '--initialize-insecure',
    ]);
    await server.run();
    return server;
  }

  private constructor(port: number, more: readonly string[]) {
    this.#port = port;
    this.#more = more;
    // The default login of MySQL 8 needs TLS.
    this.url = `jdbc:mysql://app:secret@127.0.0.1:${port}/shop${mysqld === undefined ? '' : '?sslMode=REQUIRED'}`;
    writeFileSync(join(this.#directory, 'setup.sql'), `${setup.join('\n')}\n`);
  }

  /** Starts the server, also after a kill. */
  async run(): Promise<void> {
    const log = join(this.#directory, 'error.log');
    const flags = [
      '--bind-address=127.0.0.1',
      `--port=${this.#port}`,
      `--socket=${this.#directory}/socket`,
      `--init-file=${this.#directory}/setup.sql`,
      `--log-error=${log}`,
      '--loose-mysqlx=0',
      '--max-allowed-packet=1M',
      // The connectors must not depend on these two.
      '--default-time-zone=+05:00',
      '--sql-mode=NO_BACKSLASH_ESCAPES',
      // Only a power failure would show the difference.
      '--innodb-flush-log-at-trx-commit=2',
      // Making a key at each start takes seconds.
      ...(mysqld === undefined && this.#more.length === 0 ? ['--skip-ssl'] : []),
    ];
    const child = spawn(program, [...this.#flags, ...flags, ...this.#more], { stdio: 'ignore' });
    this.#process = child;
    const isReady = async (): Promise<boolean> => {
      if (child.exitCode !== null || child.signalCode !== null) throw new Error(`The server has ended: ${readFileSync(log, 'utf8')}`);
      const connection = await mysqlDialect.connect({ url: this.url, user: null, password: null, isReadOnly: true }).catch(() => null);
      await connection?.close();
      return connection !== null;
    };
    await vi.waitUntil(isReady, { timeout: 300_000 });
  }

  async kill(): Promise<void> {
    if (this.#process?.kill('SIGKILL') === true) await once(this.#process, 'exit');
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
