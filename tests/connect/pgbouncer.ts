/** PgBouncer on loopback, with a single connection to its server. */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { freePort } from '../processes/free-port.js';

const PROGRAM = '/usr/sbin/pgbouncer';

/** Null if PgBouncer is installed, otherwise what is missing. */
export const missingPgbouncer: string | null = existsSync(PROGRAM) ? null : 'missing: pgbouncer';

/** Returns its port. It ends with the test. @param more further lines of its configuration */
export async function startPgbouncer(serverPort: number, mode: 'session' | 'transaction' | 'statement', more = ''): Promise<number> {
  const [port, directory] = [await freePort(), mkdtempSync(join(tmpdir(), 'millrace-pgbouncer-'))];
  const settings = [
    '[databases]',
    `postgres = host=127.0.0.1 port=${serverPort} user=postgres`,
    '[pgbouncer]',
    'listen_addr = 127.0.0.1',
    `listen_port = ${port}`,
    'unix_socket_dir =',
    'auth_type = any',
    `pool_mode = ${mode}`,
    'default_pool_size = 1',
    more,
  ];
  chmodSync(directory, 0o755);
  writeFileSync(join(directory, 'pgbouncer.ini'), `${settings.join('\n')}\n`);
  // It refuses to run as root.
  const child = spawn(PROGRAM, [...(process.getuid?.() === 0 ? ['-u', 'nobody'] : []), 'pgbouncer.ini'], { cwd: directory });
  let log = '';
  child.stderr.on('data', (text) => (log += text));
  onTestFinished(() => {
    child.kill('SIGKILL');
    rmSync(directory, { recursive: true });
  });
  await vi.waitUntil(() => log.includes('process up'), { timeout: 30_000 });
  return port;
}
