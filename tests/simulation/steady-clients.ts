/** Clients that never pause, and what they must achieve in time. */
import { Producer } from '@millrace/producer';
import { PipeliningProducer } from './pipelining-producer.js';
import { clientNode, go, pause, type World } from './world.js';

export const TRANSACTIONS_TOPIC = 'transfers';
export const TRANSACTIONS_PARTITIONS = 3;
/** A failover takes the session of a broker, a time-out of the client and some round trips of up to 300 ms each. */
const MOST_WAIT_MS = 30_000;

export class SteadyLoad {
  isOver = false;
  running = 0;
  acknowledged = 0;
  /** The values of committed transactions, by partition. */
  readonly committed: string[][] = Array.from({ length: TRANSACTIONS_PARTITIONS }, () => []);
  commits = 0;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** Ends the run if the work takes too long. */
  async inTime<T>(what: () => string, work: Promise<T>): Promise<T> {
    const world = this.#world;
    let isDone = false;
    world.simulation.after(MOST_WAIT_MS, () => {
      if (!isDone) world.failure ??= new Error(`no progress under load for ${MOST_WAIT_MS / 1000} s: ${what()}`);
    });
    return work.finally(() => (isDone = true));
  }

  /** Sends a record to each partition every `intervalMs`, without waiting for responses. */
  produce(name: string, topics: ReadonlyMap<string, number>, intervalMs: number): void {
    const world = this.#world;
    const places = [...topics].flatMap(([topic, count]) => Array.from({ length: count }, (_, partition) => ({ topic, partition })));
    this.#run(name, async (platform) => {
      const producer = new Producer({ bootstrapServers: world.bootstrapServers, platform, requestTimeoutMs: 3_000, lingerMs: 0 });
      for (let number = 0; !this.isOver; number++) {
        for (const place of places) {
          const ledger = world.partitions.get(`${place.topic}-${place.partition}`)!;
          const value = `${name}@${ledger.name}.${number}.`;
          const sent = producer.send({ ...place, value }).then(({ offset }) => {
            this.acknowledged++;
            // The broker returns no offset for a duplicate that it no longer remembers.
            if (offset >= 0) ledger.acknowledge(offset, value, world.simulation.timeMs);
          });
          const watched = number % 20 === 0 ? this.inTime(() => `${value} is not acknowledged`, sent) : sent;
          watched.catch((error: unknown) => (world.failure ??= error as Error));
        }
        await pause(platform, intervalMs);
      }
      await producer.close();
    });
  }

  /** Transactions of our own producer, each in all partitions. */
  transact(name: string): void {
    const { bootstrapServers } = this.#world;
    this.#run(name, async (platform) => {
      const producer = new Producer({ bootstrapServers, platform, transactionalId: name, requestTimeoutMs: 3_000 });
      for (let number = 0; !this.isOver; number++) {
        const value = `${name}.${number}.`;
        const commit = async (): Promise<void> => {
          const transaction = await producer.beginTransaction();
          for (const partition of this.committed.keys()) void transaction.send({ topic: TRANSACTIONS_TOPIC, partition, value });
          await transaction.commit();
        };
        await this.inTime(() => `transaction ${value} does not commit`, commit());
        for (const values of this.committed) values.push(value);
        this.commits++;
        await pause(platform, 50);
      }
      await producer.close();
    });
  }

  /** Each transaction follows the last one at once, whose markers are still on their way, and is the first one in its partition. */
  pipeline(name: string, brokers: readonly number[], bumpsEpoch: boolean): void {
    this.#run(name, async (platform) => {
      const producer = new PipeliningProducer(platform, brokers, bumpsEpoch);
      for (let round = 0, number = 0; !this.isOver; round++) {
        await this.inTime(() => `${name}-${round} gets no producer ID`, producer.begin(`${name}-${round}`));
        const leaders: number[] = [];
        for (const partition of this.committed.keys()) leaders.push(await producer.leaderOf(TRANSACTIONS_TOPIC, partition));
        for (const [partition, leader] of leaders.entries()) {
          const values = Array.from({ length: 2 + platform.random.below(4) }, () => `${name}.${number++}.`);
          await this.inTime(
            () => `transaction ${values[0]} does not commit`,
            producer.commit(TRANSACTIONS_TOPIC, partition, leader, values),
          );
          this.committed[partition]!.push(...values);
          this.commits++;
        }
        await pause(platform, 200);
      }
      producer.close();
    });
  }

  #run(name: string, client: (platform: ReturnType<typeof clientNode>['platform']) => Promise<void>): void {
    const node = clientNode(this.#world, name);
    this.running++;
    go(this.#world, node, async () => {
      await client(node.platform);
      this.running--;
    });
  }
}
