/** `npm run bench -- scale`: what many partitions, batches, producers, groups, members and nodes cost. Arguments select some of these parts. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { addressText } from '@millrace/text/address';
import { fromBeginning } from './consumer-options.js';
import { growth } from './growth.js';
import { largeState } from './large-state/measure-large-state.js';
import { LoadGenerator } from './load/load-generator.js';
import { describeMachine, machineLine } from './machine.js';
import { ratesOf } from './macro/bench.js';
import { createTopic } from './macro/broker-calls.js';
import { brokerCommand, type RunningBroker, startMillrace } from './macro/millrace-process.js';
import { processorMs, residentBytes } from './macro/resident-memory.js';
import { inTurns, type Outcome } from './macro/target.js';
import { IN_FLIGHT, KIB, sizeName } from './profile.js';
import { formatNumber } from './table.js';
import { workDirectory } from './work-directory.js';

const ROUNDS = 5;
/** The speed of new pages of the page cache changes within seconds. With short rounds, all topics meet the same changes. */
const SHORT_ROUNDS = 21;
const shortRound = { warmupMs: 50, durationMs: 150 } as const;
const CREATED_PARTITIONS = 2_000;
const SMALL_BATCHES = 100_000;
const BACKLOG = 4_000_000;
const SINGLE_RECORDS = 3_000;
const MEMBERS = 1_000;
const GROUP_LIMIT_MS = 120_000;
const SMALL_STATE_SHARE = 0.02;
const load = { kind: 'produce', connections: 4, acks: 1, inFlight: IN_FLIGHT, warmupMs: 300, durationMs: 1_000 } as const;

/** A broker with a load generator of its own. */
interface Node {
  readonly broker: RunningBroker;
  readonly generator: LoadGenerator;
  readonly bootstrapServers: string;
}

async function partitions({ broker, generator }: Node): Promise<void> {
  const topics = [1, 100, 1_000].map((count) => ({ name: `with-${count}`, count }));
  for (const { name, count } of topics) await createTopic(broker.address, name, count);
  for (const requestBytes of [KIB, 16 * KIB, 64 * KIB]) {
    const outcomes = await inTurns(topics, SHORT_ROUNDS, async ({ name, count }) =>
      ratesOf(await generator.run({ ...load, ...shortRound, ...broker.address, requestBytes, topic: name, partitions: count })),
    );
    const [one, ...many] = outcomes.map((outcome) => medianOf(outcome, 'requests'));
    console.log(
      `produce ${sizeName(requestBytes)}, 100 and 1,000 partitions over one: ${many.map((rate) => (rate / one!).toFixed(2)).join(', ')}`,
    );
  }
  await timed(broker, `${CREATED_PARTITIONS} partitions are created and served`, () =>
    createTopic(broker.address, 'new', CREATED_PARTITIONS),
  );
}

/** A backlog in all partitions, and then single records while all other partitions are idle. */
async function reading({ broker, bootstrapServers }: Node): Promise<void> {
  const topics = [1, 1_000].map((count) => ({ name: `read-${count}`, count }));
  const producer = new Producer({ bootstrapServers, lingerMs: 0 });
  const value = Buffer.alloc(100);
  for (const { name, count } of topics) {
    await createTopic(broker.address, name, count);
    for (let list = 0; list < BACKLOG / 1_000; list++)
      await producer.sendBatch(
        name,
        Array.from({ length: 1_000 }, () => ({ partition: list % count, value })),
      );
  }
  const outcomes = await inTurns(topics, ROUNDS, async ({ name: topic, count }) => {
    const reader = new Consumer({ bootstrapServers, ...fromBeginning });
    const all = Array.from({ length: count }, (_, partition) => ({ topic, partition }));
    reader.assign(all);
    await reader.position(all[0]!);
    let startedMs = performance.now();
    for (let read = 0; read < BACKLOG;) for (const record of await reader.poll()) read += record.value!.length / value.length;
    const backlog = BACKLOG / (performance.now() - startedMs);
    while ((await reader.poll({ timeoutMs: 200 })).count > 0);
    startedMs = performance.now();
    for (let sent = 0; sent < SINGLE_RECORDS; sent++) await Promise.all([reader.poll(), producer.send({ topic, partition: 0, value })]);
    const single = SINGLE_RECORDS / (performance.now() - startedMs);
    await reader.close();
    return { backlog, single };
  });
  await producer.close();
  const [backlog, single] = ['backlog', 'single'].map((name) => (medianOf(outcomes[1]!, name) / medianOf(outcomes[0]!, name)).toFixed(2));
  console.log(`a consumer of 1,000 partitions over one: backlog ${backlog}, single records ${single}`);
}

async function batches({ broker, generator, bootstrapServers }: Node): Promise<void> {
  await createTopic(broker.address, 'small', 1);
  const job = { ...load, ...broker.address, topic: 'small', connections: 1, requestBytes: 256, warmupMs: 0, requestsEach: SMALL_BATCHES };
  await timed(broker, `${SMALL_BATCHES} batches of one record are written`, () => generator.run(job));
  const consumer = new Consumer({ bootstrapServers, ...fromBeginning });
  consumer.assign([{ topic: 'small', partition: 0 }]);
  await timed(broker, '… and read', async () => {
    for (let read = 0; read < SMALL_BATCHES;) read += (await consumer.poll()).count;
  });
  await consumer.close();
}

async function members({ broker, bootstrapServers }: Node): Promise<void> {
  await createTopic(broker.address, 'shared', MEMBERS);
  for (const groupProtocol of ['classic', 'consumer'] as const) {
    const options = { bootstrapServers, groupId: groupProtocol, groupProtocol, fetchMaxWaitMs: 5_000, ...fromBeginning };
    const consumers = Array.from({ length: MEMBERS }, () => new Consumer(options));
    for (const consumer of consumers) {
      consumer.subscribe('shared');
      void consumer.run({ eachBatch: () => {} });
    }
    await timed(broker, `${MEMBERS} members with group.protocol=${groupProtocol} get a partition each`, () => untilBalanced(consumers));
    await consumers.pop()!.close();
    await timed(broker, '… and take over that of one that leaves', () => untilBalanced(consumers));
    await Promise.all(consumers.map((consumer) => consumer.close()));
  }
}

async function untilBalanced(consumers: readonly Consumer[]): Promise<void> {
  for (const endMs = performance.now() + GROUP_LIMIT_MS; performance.now() < endMs; await sleep(100)) {
    const counts = consumers.map((consumer) => consumer.assignment().length);
    if (!counts.includes(0) && counts.reduce((sum, count) => sum + count) === MEMBERS) return;
  }
  throw new Error(`the group is not balanced after ${GROUP_LIMIT_MS} ms`);
}

/** Nodes share nothing but the machine. If a request costs each of two nodes as much as one alone, more cores give that many more requests. */
function nodes(first: Node): Promise<void> {
  return withNode(async (second) => {
    for (const { broker } of [first, second]) await createTopic(broker.address, 'load', load.connections);
    const setups = [
      { name: 'one node', used: [first] },
      { name: 'two nodes', used: [first, second] },
    ];
    for (const requestBytes of [KIB, 64 * KIB]) {
      const outcomes = await inTurns(setups, ROUNDS, ({ used }) => produceOnAll(used, requestBytes));
      for (const [index, outcome] of outcomes.entries()) {
        const [rate, cost] = ['rate', 'microseconds'].map((name) => formatNumber(medianOf(outcome, name)));
        console.log(`produce ${sizeName(requestBytes)}, ${setups[index]!.name}: ${rate} requests per second, ${cost} µs of CPU time each`);
      }
    }
  });
}

async function produceOnAll(used: readonly Node[], requestBytes: number): Promise<Record<string, number>> {
  const usedMs = (): number => used.reduce((sum, { broker }) => sum + processorMsOf(broker), 0);
  const beforeMs = usedMs();
  const job = { ...load, topic: 'load', requestBytes, warmupMs: 0 };
  const results = await Promise.all(used.map(({ broker, generator }) => generator.run({ ...job, ...broker.address })));
  const requests = results.reduce((sum, result) => sum + result.requests, 0);
  return { rate: (requests * 1000) / job.durationMs, microseconds: ((usedMs() - beforeMs) * 1000) / requests };
}

async function timed(broker: RunningBroker, name: string, work: () => Promise<unknown>): Promise<void> {
  const [begunMs, beforeMs] = [performance.now(), processorMsOf(broker)];
  await work();
  const [time, used] = [performance.now() - begunMs, processorMsOf(broker) - beforeMs].map((ms) => (ms / 1000).toFixed(1));
  console.log(`${name}: ${time} s; the broker used ${used} s of CPU time and has ${formatNumber(residentBytes(broker.pid) / 1e6)} MB`);
}

function processorMsOf({ pid }: RunningBroker): number {
  return processorMs(pid) ?? NaN;
}

function medianOf(outcome: Outcome, name: string): number {
  if ('failed' in outcome) throw new Error(outcome.failed);
  return outcome.values[name]!.median;
}

async function withNode(work: (node: Node) => Promise<void>): Promise<void> {
  const directory = workDirectory(null);
  const broker = await startMillrace(brokerCommand(false), directory);
  const generator = new LoadGenerator();
  try {
    await work({ broker, generator, bootstrapServers: addressText(broker.address) });
  } finally {
    await generator.stop();
    await broker.kill();
    rmSync(directory, { recursive: true, force: true });
  }
}

const onOneNode = Object.entries({ partitions, consumer: reading, batches, members, nodes });
const parts = new Map(onOneNode.map(([name, work]) => [name, () => withNode(work)]))
  .set('growth', growth)
  .set('state', () => largeState(1))
  .set('small-state', () => largeState(SMALL_STATE_SHARE));
const chosen = process.argv.length > 2 ? process.argv.slice(2) : [...parts.keys()].filter((name) => name !== 'small-state');
if (chosen.every((name) => parts.has(name))) {
  console.log(`Machine: ${machineLine(describeMachine())}`);
  for (const name of chosen) await parts.get(name)!();
} else {
  console.error(`usage: npm run bench -- scale [${[...parts.keys()].join('] [')}]`);
  process.exitCode = 1;
}
