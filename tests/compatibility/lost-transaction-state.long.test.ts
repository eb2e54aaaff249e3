/** Without syncs, a power failure can cut the logs of a single node at different times. Producers must fare as they do on Apache Kafka. */
import { mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { describe, expect, onTestFinished, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { bundleProgram } from '../processes/program.js';
import { startApacheKafka } from './apache-kafka.js';
import { javaClients, titled } from './foreign-programs.js';

const PORT = 22_170;
const bootstrapServers = `127.0.0.1:${PORT}`;
const { missing } = javaClients();
const settings = {
  listeners: `PLAINTEXT://${bootstrapServers},CONTROLLER://127.0.0.1:${PORT + 1}`,
  'advertised.listeners': `PLAINTEXT://${bootstrapServers}`,
  'controller.quorum.bootstrap.servers': `127.0.0.1:${PORT + 1}`,
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

/** Starts a new producer, and returns how its transaction ends. */
async function commit(topic: string, transactionalId = topic): Promise<string> {
  const producer = new Producer({ bootstrapServers, transactionalId });
  try {
    const transaction = await producer.beginTransaction();
    await transaction.send({ topic, value: 'a' });
    await transaction.commit();
    return 'committed';
  } catch (error) {
    return (error.cause ?? error).name;
  } finally {
    await producer.close();
  }
}

async function outcomesOn(start): Promise<object> {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-'));
  let broker = await start(directory, false);
  const admin = new Admin({ bootstrapServers });
  const complete = async (topic: string): Promise<void> => {
    expect(await commit(topic)).toBe('committed');
    await expect.poll(async () => (await admin.describeTransactions([topic]))[0].state).toBe('CompleteCommit');
  };
  try {
    await admin.ensureTopics(['behind', 'ahead'].map((topic) => ({ topic, partitions: 1 })));
    const sizes = new Map<string, number>();
    for (const [topic, cut] of Object.entries({ behind: 'behind', ahead: '__transaction_state' })) {
      await complete(topic);
      const path = join(directory, `data/${cut}-0/00000000000000000000.log`);
      sizes.set(path, statSync(path).size);
      for (let count = 0; count < 3; count++) await complete(topic);
    }
    await broker.kill();
    for (const [path, size] of sizes) truncateSync(path, size);
    broker = await start(directory, true);
    const outcomes = { behind: await commit('behind'), withNewId: await commit('ahead', 'new'), ahead: [await commit('ahead')] };
    while (outcomes.ahead.at(-1) !== 'committed' && outcomes.ahead.length < 4) outcomes.ahead.push(await commit('ahead'));
    return outcomes;
  } finally {
    await admin.close();
    await broker.kill();
    rmSync(directory, { recursive: true, force: true });
  }
}

describe.skipIf(missing !== null)(titled('a power failure of a single node', missing), () => {
  test('fences a transactional ID whose partition is ahead of its coordinator', async () => {
    const program = bundleProgram('millrace-broker');
    onTestFinished(() => program.remove());
    const ours = await outcomesOn((directory) =>
      BrokerProcess.start(program, {
        directory: join(directory, 'data'),
        properties: { ...settings, 'millrace.sync.unreplicated.enable': 'false' },
      }),
    );
    const apache = await outcomesOn((directory, keepsData) =>
      startApacheKafka({ port: PORT, directory, standalone: true, keepsData, settings }),
    );
    expect(ours).toEqual(apache);
    expect(ours).toEqual({ behind: 'committed', withNewId: 'committed', ahead: [...Array(3).fill('INVALID_PRODUCER_EPOCH'), 'committed'] });
  }, 600_000);
});
