import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApacheKafka, startApacheKafka } from '@millrace/tests/compatibility/apache-kafka.js';
import { javaClients, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { freePort } from '@millrace/tests/processes/free-port.js';
import { afterAll, beforeAll, describe } from 'vitest';
import { balanceSuite, suiteSettings } from './balance-suite.js';

const { missing } = javaClients();

describe.skipIf(missing !== null)(titled('on a cluster of Apache Kafka', missing), () => {
  const nodes: ApacheKafka[] = [];
  let root: string;
  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'millrace-balance-'));
    const controller = `127.0.0.1:${await freePort()}`;
    for (const id of [1, 2, 3]) {
      const port = await freePort();
      const settings = {
        ...suiteSettings,
        'node.id': String(id),
        'process.roles': id === 1 ? 'broker,controller' : 'broker',
        'controller.quorum.voters': `1@${controller}`,
        listeners: `PLAINTEXT://127.0.0.1:${port}${id === 1 ? `,CONTROLLER://${controller}` : ''}`,
      };
      nodes.push((await startApacheKafka({ port, directory: join(root, String(id)), settings }))!);
    }
  });
  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(root, { recursive: true, force: true });
  });
  balanceSuite(
    () => nodes[0]!.bootstrapServers,
    () => nodes[2]!.kill(),
    // At one byte a second, Apache Kafka's brokers sometimes let no fetch pass for minutes.
    { mayCopyNothing: true },
  );
});
