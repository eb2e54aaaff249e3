/**
 * Kafka Streams counts words exactly once on a cluster of three of our brokers, while they and its own instances are killed. For more rounds:
 * `MILLRACE_SEEDS=30 MILLRACE_LONG=1 npx vitest run --project tests compatibility/kafka-streams.long.test.ts`
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { memberProperties } from '@millrace/broker/internal';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { TalkingProcess } from './foreign-process.js';
import { javaStreams, quickJvm, titled } from './foreign-programs.js';
import { caseCount } from '../settings/seeds.js';

const rounds = caseCount({ short: 3, full: 30 });
const ids = [1, 2, 3] as const;
const PARTITIONS = 4;
const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAA';
const words = Array.from({ length: 40 }, (_, index) => `word-${index}`);
const WORDS_IN_LINE = 5;
const { classPath, missing } = javaStreams();

describe.skipIf(missing !== null)(titled('Kafka Streams', missing), () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-streams-'));
  const brokers = new Map<number, BrokerProcess>();
  const started: TalkingProcess[] = [];
  const log: string[] = [];
  let program: Program;
  let members: { id: number; host: string; brokerPort: number; controllerPort: number }[];
  let bootstrapServers: string;
  let admin: Admin;

  beforeAll(async () => {
    program = bundleProgram('millrace-broker');
    members = await Promise.all(
      ids.map(async (id) => ({ id, host: '127.0.0.1', brokerPort: await freePort(), controllerPort: await freePort() })),
    );
    bootstrapServers = members.map(({ host, brokerPort }) => `${host}:${brokerPort}`).join();
    await Promise.all(ids.map(startBroker));
    admin = new Admin({ bootstrapServers });
    const created = await admin.createTopics(['lines', 'counts'].map((topic) => ({ topic, partitions: PARTITIONS })));
    // If the controller changes meanwhile, the admin client repeats the request.
    expect(created.filter(({ error }) => error !== null && error.name !== 'TOPIC_ALREADY_EXISTS')).toEqual([]);
  });

  afterAll(async () => {
    for (const instance of started) instance.kill();
    await admin?.close();
    await Promise.all([...brokers.values()].map((broker) => broker.kill()));
    program?.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  async function startBroker(id: number): Promise<void> {
    const properties = {
      ...memberProperties(members[id - 1]!, members),
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${members[id - 1]!.brokerPort}`,
      'controller.quorum.bootstrap.servers': '',
      'offsets.topic.num.partitions': '4',
      'transaction.state.log.num.partitions': '4',
    };
    brokers.set(id, await BrokerProcess.start(program, { directory: join(directory, `broker-${id}`), clusterId: CLUSTER_ID, properties }));
  }

  function startInstance(name: string): TalkingProcess {
    const java = ['-Xmx256m', ...quickJvm, '-cp', classPath];
    const source = join(import.meta.dirname, 'java/streams/WordCount.java');
    const instance = new TalkingProcess('java', [...java, source, bootstrapServers, join(directory, name)], (line) =>
      log.push(`${new Date().toISOString()} ${name}: ${line}`),
    );
    started.push(instance);
    return instance;
  }

  async function untilInSync(): Promise<void> {
    const replicas = async (): Promise<number> => {
      const described = await admin.describeTopics(null);
      return Math.min(...described.flatMap((topic) => topic.partitions.map(({ inSyncReplicas }) => inSyncReplicas.length)));
    };
    await expect.poll(replicas, { interval: 200 }).toBe(ids.length);
  }

  test('counts every word once while brokers and instances are killed', { timeout: 600_000 + rounds * 200_000 }, async () => {
    onTestFailed(() => console.log([...log, ...[...brokers].map(([id, { output }]) => `broker ${id}:\n${output}`)].join('\n')));
    const instances = ['first', 'second'].map(startInstance);
    const producer = new Producer({ bootstrapServers });
    const sent = new Map(words.map((word) => [word, 0]));
    let lines = 0;
    const timer = setInterval(() => {
      const line = Array.from({ length: WORDS_IN_LINE }, (_, index) => words[(lines * (index + 1)) % words.length]!);
      for (const word of line) sent.set(word, sent.get(word)! + 1);
      void producer.send({ topic: 'lines', partition: lines++ % PARTITIONS, value: line.join(' ') });
    }, 5);

    const reader = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
    reader.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'counts', partition })));
    const counts = new Map(words.map((word) => [word, [] as number[]]));
    let total = 0;
    const read = async (): Promise<void> => {
      for (const { keyText, value } of await reader.poll({ timeoutMs: 100 })) {
        counts.get(keyText!)!.push(Number(Buffer.from(value!).readBigInt64BE()));
        total++;
      }
    };
    const untilCounted = async (count: number): Promise<void> => {
      while (total < count) await read();
    };
    const more = 1000;

    await untilCounted(more);
    for (let round = 0; round < rounds; round++) {
      const id = ids[round % ids.length]!;
      await untilInSync();
      await brokers.get(id)!.kill();
      await untilCounted(total + more);
      await startBroker(id);
      if (id !== ids.length) continue;
      instances.shift()!.kill();
      instances.push(startInstance(`instance-${round}`));
      await untilCounted(total + more);
    }
    clearInterval(timer);
    await producer.flush();
    await untilCounted(lines * WORDS_IN_LINE);
    for (const instance of instances) await instance.end('end of input');
    for (const end of await reader.endOffsets(reader.assignment())) while ((await reader.position(end)) < end.offset) await read();

    // With every count from 1, nothing is lost, counted twice or out of order.
    const expected = [...sent].map(([word, count]) => [word, Array.from({ length: count }, (_, index) => index + 1)] as const);
    expect(counts).toEqual(new Map(expected));
    await producer.close();
    await reader.close();
  });
});
