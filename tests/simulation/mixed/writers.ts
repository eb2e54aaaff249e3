/** A plain and a transactional producer. Keys go out of use, so that a later value does not hide a lost or revived one. */
import { KafkaError } from '@millrace/protocol';
import { Producer, TransactionError } from '@millrace/producer';
import { isCalm, pause } from '../world.js';
import { clientOf, type MixedWorld } from './mixed-world.js';
import { oneOf } from './plan.js';

interface Written {
  readonly topic: string;
  readonly key: string;
  readonly value: string | null;
  readonly offset: number;
}

/** A batch must fit into the smallest segment. */
export const producerOptions = { lingerMs: 0, batchSize: 200, maxBlockMs: 300_000, deliveryTimeoutMs: 300_000 };

export async function writePlain(world: MixedWorld): Promise<void> {
  const client = clientOf(world, 'writer');
  const producer = new Producer({ ...client, ...producerOptions, compression: oneOf(world.random, 'none', 'none', 'lz4') });
  const sends: Promise<Written[]>[] = [];
  while (!isCalm(world)) {
    sends.push(sendSome(world, producer, `p${sends.length}`));
    await pause(client.platform, world.random.below(600));
  }
  expectOutcome(world, (await Promise.all(sends)).flat(), 'committed');
  await producer.close();
}

export async function writeTransactions(world: MixedWorld): Promise<void> {
  const { random } = world;
  const client = clientOf(world, 'transactor');
  const create = (): Producer =>
    new Producer({ ...client, ...producerOptions, transactionalId: oneOf(random, 'a', 'b'), transactionTimeoutMs: 4_000 });
  let producer = create();
  for (let number = 0; !isCalm(world); number++) {
    try {
      const transaction = await producer.beginTransaction();
      const written = await sendSome(world, transaction, `t${number}`);
      const openMs = random.below(oneOf(random, 100, 2_000));
      world.overlaps.note('transactions', openMs);
      await pause(client.platform, openMs);
      const outcome = oneOf(random, 'committed', 'aborted');
      await (outcome === 'committed' ? transaction.commit() : transaction.abort());
      expectOutcome(world, written, outcome);
      if (outcome === 'committed') world.transactions.push(written.filter(({ offset }) => offset >= 0));
    } catch (error) {
      if (!(error instanceof TransactionError || error instanceof KafkaError)) throw error;
      await producer.close({ timeoutMs: 0 });
      producer = create();
    }
    await pause(client.platform, random.below(1_000));
  }
  await producer.close();
}

function sendSome({ random, simulation, counts }: MixedWorld, sender: Pick<Producer, 'send'>, name: string): Promise<Written[]> {
  const sends = Array.from({ length: 1 + random.below(6) }, async (_, index) => {
    const topic = oneOf(random, 'table', 'table', 'table', 'events');
    const value = random.below(3) === 0 ? null : `${name}.${index}`;
    const oldest = Math.floor(simulation.timeMs / 400);
    const key = `k${value === null ? random.below(oldest + 6) : oldest + random.below(6)}`;
    const { offset } = await sender.send({ topic, partition: 0, key, value });
    counts.acknowledged++;
    return { topic, key, value, offset };
  });
  return Promise.all(sends);
}

export function expectOutcome({ finalChecks, models }: MixedWorld, written: readonly Written[], outcome: 'committed' | 'aborted'): void {
  finalChecks.push(() => {
    for (const [topic, model] of models) {
      // The broker returns no offset for a duplicate that it no longer remembers.
      const own = written.filter((record) => record.topic === topic && record.offset >= 0);
      model.checkRecords('the producer', own, outcome);
    }
  });
}
