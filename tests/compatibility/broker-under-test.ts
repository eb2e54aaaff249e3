/**
 * The broker that foreign clients are tested against: Millrace in its own process, or a running broker from
 * MILLRACE_TEST_BOOTSTRAP=host:port. Use the latter to see whether the tests also pass with Apache Kafka.
 */
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { bundleTestScript } from '../processes/program.js';
import { watchLog } from '../settings/logged-errors.js';

export interface BrokerUnderTest {
  readonly bootstrap: string;
  stop(): Promise<void>;
}

const START_LIMIT_MS = 300_000;

export async function startBrokerUnderTest(): Promise<BrokerUnderTest> {
  const running = process.env['MILLRACE_TEST_BOOTSTRAP'];
  if (running !== undefined) return { bootstrap: running, stop: () => Promise.resolve() };
  const broker = fork(bundleTestScript(join(import.meta.dirname, 'broker-process.ts')), {
    execArgv: [],
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  watchLog(broker);
  const ended = new Promise<void>((resolve) => broker.once('exit', () => resolve()));
  const port = await new Promise<number>((resolve, reject) => {
    const late = setTimeout(() => {
      broker.kill('SIGKILL');
      reject(new Error(`no broker after ${START_LIMIT_MS} ms`));
    }, START_LIMIT_MS);
    broker.once('exit', (code) => reject(new Error(`the broker exited with code ${code} during its start`)));
    broker.once('message', (message: { port: number }) => {
      clearTimeout(late);
      resolve(message.port);
    });
  });
  return {
    bootstrap: `127.0.0.1:${port}`,
    stop: async () => {
      broker.disconnect();
      const kill = setTimeout(() => broker.kill('SIGKILL'), START_LIMIT_MS);
      await ended;
      clearTimeout(kill);
    },
  };
}

/** Returns a unique name for a topic or group. */
export function fresh(name: string): string {
  return `${name}-${randomBytes(6).toString('hex')}`;
}
