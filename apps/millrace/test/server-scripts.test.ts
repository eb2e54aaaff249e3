/** bin/kafka-server-start.sh and kafka-server-stop.sh, in a copy whose broker only waits. So they can reach no other process. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test.skipIf(process.platform === 'win32')(
  'builds the broker if it is missing, and stops the servers that the flags select (needs sh)',
  async () => {
    const root = mkdtempSync(join(tmpdir(), 'millrace scripts-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    cpSync(join(import.meta.dirname, '../../../bin'), join(root, 'bin'), { recursive: true });
    for (const directory of ['scripts', 'apps/millrace-broker/dist']) mkdirSync(join(root, directory), { recursive: true });
    writeFileSync(
      join(root, 'scripts/run.cjs'),
      `const name = process.argv[3];
    require('fs').writeFileSync(\`apps/\${name}/dist/\${name}.js\`, 'console.log("started"); setInterval(() => {}, 1000)');`,
    );
    writeFileSync(join(root, 'broker.properties'), '#node.id=9\r\nnode.id = 1\r\nprocess.roles=broker\r\n');
    const start = async (...args: string[]) => {
      const child = spawn(join(root, 'bin/kafka-server-start.sh'), [join(root, 'broker.properties'), ...args], { cwd: root });
      onTestFinished(() => void child.kill());
      const ended = once(child, 'exit').then(([, signal]) => signal as string);
      await once(child.stdout, 'data');
      return { ended };
    };
    const stop = (...args: string[]) => spawnSync(join(root, 'bin/kafka-server-stop.sh'), args, { encoding: 'utf8' });

    const first = await start();
    const second = await start('--override', 'node.id=2');
    const third = await start('--override', 'node.id=3', '--override', 'process.roles=controller');
    expect(stop('--node-id=9')).toMatchObject({ status: 1, stdout: 'No kafka server to stop\n' });
    expect(stop('--node-id=1').status).toBe(0);
    expect(await first.ended).toBe('SIGTERM');
    expect(stop('--process-role=controller').status).toBe(0);
    expect(await third.ended).toBe('SIGTERM');
    expect(stop().status).toBe(0);
    expect(await second.ended).toBe('SIGTERM');
    expect(stop().status).toBe(1);
  },
);
