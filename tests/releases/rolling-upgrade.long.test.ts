/** Three nodes of the last release become nodes of this release, one at a time, while transactions and groups of both protocols continue. */
import { execFileSync } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { seededRandom } from '@millrace/platform/simulated';
import { Producer, TransactionError } from '@millrace/producer';
import { titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { seeds } from '../settings/seeds.js';
import { topicContents } from './contents.js';
import { earlierBroker, LAST_RELEASE, missingRelease } from './earlier-release.js';
import { untilInSync } from './in-sync.js';
import { addressesOf, nodeStarter } from './installation.js';
import { currentProgram, packages } from './opened-archive.js';

const partitions = [0, 1, 2];
const protocols = ['classic', 'consumer'] as const;
const missing = missingRelease();

test.skipIf(missing !== null).each(seeds({ short: 1, full: 6 }))(
  titled('copies each committed record once, seed %i', missing),
  async (seed) => {
    const random = seededRandom(seed);
    const [earlier, current] = [earlierBroker(), currentProgram('millrace-broker')];
    expect(execFileSync(process.execPath, [earlier.path, '--version'], { encoding: 'utf8' })).toContain(
      `Millrace ${LAST_RELEASE.version}.`,
    );
    const start = await nodeStarter(testDirectory(), { nodes: 3, isComplete: true });
    const nodes = await Promise.all([1, 2, 3].map((id) => start(earlier, id)));
    onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.kill()))));
    const client = { bootstrapServers: addressesOf(nodes), logLevel: 'silent' } as const;
    await using admin = new Admin(client);
    const topics = ['input', 'open', ...protocols];
    await admin.createTopics(
      topics.map((topic) => ({ topic, partitions: 3, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } })),
    );

    // These two transactions begin on the earlier release, and end on this one.
    const open = await Promise.all(
      (['commit', 'abort'] as const).map(async (end) => {
        const producer = new Producer({ ...client, transactionalId: end, transactionTimeoutMs: 900_000 });
        const transaction = await producer.beginTransaction();
        for (const partition of partitions) await transaction.send({ topic: 'open', partition, value: end });
        return () => transaction[end]().then(() => producer.close());
      }),
    );
    const load = new Load(client);
    onTestFinished(() => load.stop());
    await load.progress();
    const remaining = [1, 2, 3];
    while (remaining.length > 0) {
      const [id] = remaining.splice(random.below(remaining.length), 1);
      await (random.below(3) === 0 ? nodes[id - 1].kill() : nodes[id - 1].stop());
      await load.progress();
      nodes[id - 1] = await start(current, id);
      await untilInSync(admin, topics);
      await load.progress();
    }
    for (const end of open) await end();
    await load.finish();

    const valuesOf = async (topic: string) =>
      (await topicContents(packages, client.bootstrapServers, topic)).partitions.map(({ records }) => records.map((record) => record[3]));
    for (const topic of ['input', ...protocols]) expect(await valuesOf(topic), topic).toEqual(partitions.map(() => load.committed));
    expect(await valuesOf('open')).toEqual(partitions.map(() => ['commit']));
    expect(nodes.flatMap(({ errors }) => errors)).toEqual([]);
  },
);

/** Writes each number to all partitions of `input` and aborts every fourth. A group of each protocol copies them in transactions. */
class Load {
  readonly committed: string[] = [];
  readonly #copied = { classic: 0, consumer: 0 };
  readonly #client;
  readonly #writing: Promise<void>;
  readonly #running: Promise<unknown>;
  #isWriting = true;
  #isCopying = true;

  constructor(client) {
    this.#client = client;
    this.#writing = this.#write();
    this.#running = Promise.all([this.#writing, ...protocols.map((protocol) => this.#copy(protocol))]);
  }

  progress(): Promise<unknown> {
    return this.#untilCopied(this.committed.length + 3);
  }

  async finish(): Promise<void> {
    this.#isWriting = false;
    await this.#writing;
    await this.#untilCopied(this.committed.length);
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#isWriting = this.#isCopying = false;
    await this.#running;
  }

  #untilCopied(count: number): Promise<unknown> {
    const fewest = () => Math.min(...Object.values(this.#copied));
    return Promise.race([this.#running, expect.poll(fewest).toBeGreaterThanOrEqual(count * partitions.length)]);
  }

  async #write(): Promise<void> {
    await using producer = new Producer({ ...this.#client, transactionalId: 'input' });
    let number = -1;
    while (this.#isWriting) {
      number++;
      const transaction = await producer.beginTransaction();
      await Promise.all(partitions.map((partition) => transaction.send({ topic: 'input', partition, value: `${number}` })));
      await setTimeout(200);
      if (number % 4 === 3) await transaction.abort();
      else await transaction.commit().then(() => this.committed.push(`${number}`));
    }
  }

  async #copy(protocol: (typeof protocols)[number]): Promise<void> {
    await using producer = new Producer({ ...this.#client, transactionalId: protocol });
    await using consumer = new Consumer({
      ...this.#client,
      groupId: protocol,
      groupProtocol: protocol,
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      isolationLevel: 'read_committed',
    });
    consumer.subscribe('input');
    while (this.#isCopying) {
      const polled = await consumer.poll({ timeoutMs: 200 });
      if (polled.count === 0) continue;
      try {
        await producer.transaction(async (transaction) => {
          for (const { partition, value } of polled) void transaction.send({ topic: protocol, partition, value });
          await transaction.sendOffsets(consumer);
        });
        this.#copied[protocol] += polled.count;
      } catch (error) {
        if (!(error instanceof TransactionError) || error.isFatal) throw error;
        consumer.rewind(polled);
      }
    }
  }
}
