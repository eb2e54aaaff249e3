/**
 * Runs one seed of deployments with downtime between them. Meanwhile retention deletes records, the operator resets the application, or the
 * program gets another store. The operator follows each error. After every start the tables must equal their origin, and a stream may lack
 * only the records that an error has named.
 */
import { Admin } from '@millrace/admin';
import { seededRandom } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { expect } from 'vitest';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const DEPLOYMENTS = 5;
const KEYS = 8;
const MAX_REFUSALS = 3;
const groups = ['x', 'y'];

interface Row {
  readonly group: string;
  readonly amount: number;
}

const additions = {
  total: (rows) => rows.groupBy((_key, row) => [row.group, row.amount], { name: 'total' }).sum(Number, { store: 'total' }),
  count: (rows) => rows.groupBy((_key, row) => [row.group, 1], { name: 'count' }).count({ store: 'count' }),
  copy: (rows) => rows.toStream().toTable({ store: 'copy' }),
};

export async function runWithGaps(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const simulation = await simulatedBroker(seed);
  const operator = { bootstrapServers, platform: simulation.node('operator').platform };
  const [admin, producer] = [new Admin(operator), new Producer(operator)];
  const partitions = Array.from({ length: 1 + random.below(3) }, (_, partition) => partition);
  const common = {
    applicationId: 'app',
    bootstrapServers,
    groupProtocol: random.below(3) === 0 ? 'streams' : 'classic',
    processingGuarantee: random.below(2) === 0 ? 'exactly_once_v2' : 'at_least_once',
    commitIntervalMs: 500,
  };
  const origin = new Map<string, Row>();
  const stores: string[] = [];
  const steps: string[] = [];
  let acceptGapsBefore = {};
  /** The next event of each partition that the application needs. Null before its first start. */
  let next: number[] | null = null;
  let counted = 0;

  const offsetsOf = async (topic: string, at: 'earliest' | 'latest'): Promise<number[]> => {
    const found = await admin.listOffsets(partitions.map((partition) => ({ topic, partition, at })));
    return partitions.map((partition) => found.find((one) => one.partition === partition)!.offset);
  };
  const sendRow = (key: string) => producer.send({ topic: 'rows', key, value: origin.has(key) ? JSON.stringify(origin.get(key)) : null });

  async function write(): Promise<void> {
    for (let left = random.below(3) * 5; left > 0; left--) {
      const key = `k${random.below(KEYS)}`;
      if (random.below(4) === 0) origin.delete(key);
      else origin.set(key, { group: groups[random.below(groups.length)]!, amount: 1 + random.below(100) });
      await Promise.all([sendRow(key), producer.send({ topic: 'events', key, value: '1' })]);
    }
  }

  async function expire(topic: string): Promise<void> {
    const partition = random.below(partitions.length);
    const beforeOffset = Math.max(0, (await offsetsOf(topic, 'latest'))[partition]! - random.below(3));
    steps.push(`delete ${topic}-${partition} before ${beforeOffset}`);
    await admin.deleteRecords([{ topic, partition, beforeOffset }]);
  }

  /** What `streams-application-reset` does. */
  async function reset(): Promise<void> {
    steps.push('reset');
    for (const topic of ['rows', 'events']) {
      const starts = await offsetsOf(topic, 'earliest');
      await admin.alterConsumerGroupOffsets(
        'app',
        starts.map((offset, partition) => ({ topic, partition, offset })),
      );
    }
    await admin.deleteTopics((await admin.listTopics()).map(({ topic }) => topic).filter((topic) => topic.startsWith('app-')));
    next = await offsetsOf('events', 'earliest');
    counted = 0;
  }

  async function follow({ message }: Error): Promise<void> {
    steps.push(message);
    if (message.includes('streams-application-reset')) await reset();
    if (message.includes('would begin empty')) return;
    acceptGapsBefore = JSON.parse(/acceptGapsBefore: (\S+\})/.exec(message)![1]!);
    if (message.includes('send all rows again')) for (const key of origin.keys()) await sendRow(key);
  }

  async function start(): Promise<KafkaStreams> {
    for (let refusals = 0; refusals <= MAX_REFUSALS; refusals++) {
      const builder = new StreamsBuilder();
      builder.stream('events').groupByKey().count({ store: 'events' });
      const rows = builder.table('rows', { store: 'rows' });
      for (const store of stores) additions[store](rows);
      const { platform } = simulation.node(`app${steps.push('start')}`);
      const app = new KafkaStreams(builder.build(), {
        ...common,
        platform,
        ...(Object.keys(acceptGapsBefore).length > 0 && { acceptGapsBefore }),
      });
      const error = await app.start().catch((failure: Error) => failure);
      if (error === undefined) return app;
      await follow(error);
    }
    throw new Error('the remedies do not end the errors');
  }

  async function check(app: KafkaStreams): Promise<void> {
    const [starts, ends] = [await offsetsOf('events', 'earliest'), await offsetsOf('events', 'latest')];
    for (const partition of partitions) {
      const accepted = Math.min(starts[partition]!, acceptGapsBefore['events']?.[partition] ?? 0);
      counted += ends[partition]! - Math.max(next?.[partition] ?? starts[partition]!, accepted);
    }
    next = ends;
    const contentOf = (store: string) => new Map(app.keyValueStore<string, number>(store).all());
    expect([...contentOf('events').values()].reduce((sum, count) => sum + count, 0)).toBe(counted);
    for (const store of ['rows', ...stores]) {
      if (store === 'rows' || store === 'copy') expect(contentOf(store)).toEqual(origin);
      else
        for (const group of groups) {
          const amounts = [...origin.values()].filter((row) => row.group === group).map(({ amount }) => (store === 'total' ? amount : 1));
          expect(contentOf(store).get(group) ?? 0).toBe(amounts.reduce((sum, amount) => sum + amount, 0));
        }
    }
  }

  async function change(): Promise<void> {
    await write();
    // A deletion forces a reset, which would hide a wrong store that was added.
    for (const topic of seed % 3 === 0 ? [] : ['rows', 'events']) if (random.below(3) === 0) await expire(topic);
    if (next !== null && random.below(6) === 0) await reset();
    const unused = Object.keys(additions).filter((store) => !stores.includes(store));
    if (unused.length > 0 && random.below(3) === 0) stores.push(unused[random.below(unused.length)]!);
    steps.push(`deploy ${stores.join()}`);
  }

  try {
    await simulation.complete(admin.createTopics(['rows', 'events'].map((topic) => ({ topic, partitions: partitions.length }))));
    for (let left = DEPLOYMENTS; left > 0; left--) {
      await simulation.complete(change());
      const app = await simulation.complete(start());
      await simulation.run({ maxTimeMs: 4_000 });
      await simulation.complete(check(app));
      await simulation.complete(app.close());
    }
  } catch (error) {
    throw new Error(`MILLRACE_SEED=${seed}: ${(error as Error).message}\n  ${steps.join('\n  ')}`, { cause: error });
  }
}
