/** A bank without a database. The topic has every event, and the balances are what results from replaying the events. */
import { startBroker } from '@millrace/broker';
import { Kafka, TransactionError } from '@millrace/client';
import { defineTopic, json } from '@millrace/serde';

interface AccountEvent {
  type: 'deposited' | 'withdrawn';
  amount: number;
}
const events = defineTopic('account-events', { value: json<AccountEvent>() }); // the key is the account

const broker = await startBroker();
const kafka = new Kafka({ clientId: 'bank', bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
const admin = kafka.admin();
// The events are the only copy of the data, so they must never expire.
await admin.ensureTopics([{ topic: events.name, partitions: 2, configs: { 'retention.ms': '-1' } }]);

/** Starts an instance of the service. Its commands must run one after the other. */
async function startBank(name: string) {
  const balances = new Map<string, number>();
  const balanceOf = (account: string): number => balances.get(account) ?? 0;
  /** The only function that changes the state, both live and in a replay. */
  const apply = (account: string, { type, amount }: AccountEvent): void =>
    void balances.set(account, balanceOf(account) + (type === 'deposited' ? amount : -amount));

  // The first transaction, also an empty one, fences the previous instance. It must come before the replay, or that instance could add an event after it.
  const producer = kafka.producer({ transactionalId: 'bank' });
  await producer.transaction(async () => {});

  const reader = kafka.consumer();
  const partitions = await reader.partitionsFor(events.name);
  // The ends of the log, including the last transaction of the previous instance, whose markers may still be on their way.
  const ends = await admin.listOffsets(partitions.map(({ topic, partition }) => ({ topic, partition, at: 'latest' })));
  reader.assign(partitions);
  let replayed = 0;
  for (const { topic, partition, offset } of ends) {
    while ((await reader.position({ topic, partition })) < offset) {
      for (const record of await reader.poll({ timeoutMs: 100 })) {
        const { key, value } = await events.decode(record);
        apply(key!, value!);
        replayed++;
      }
    }
  }
  await reader.close();
  console.log(`${name} has replayed ${replayed} events`);

  /** Stores the event before it changes the state. After an error a real service restarts, because the topic may be ahead of its state. */
  async function record(account: string, event: AccountEvent): Promise<void> {
    const encoded = await events.encode({ key: account, value: event });
    await producer.transaction(async (txn) => void txn.send(encoded));
    apply(account, event);
    console.log(`${name}: ${account} has ${event.type} ${event.amount}, balance ${balanceOf(account)}`);
  }
  return {
    deposit: (account: string, amount: number) => record(account, { type: 'deposited', amount }),
    async withdraw(account: string, amount: number) {
      if (amount <= balanceOf(account)) await record(account, { type: 'withdrawn', amount });
      else console.log(`${name}: ${account} cannot withdraw ${amount}, balance ${balanceOf(account)}`);
    },
    close: () => producer.close(),
  };
}

const first = await startBank('first');
await first.deposit('ada', 100);
await first.deposit('bob', 20);
await first.withdraw('ada', 30);
await first.withdraw('bob', 50);

// A second instance takes over while the first still runs, and still believes that ada has 70.
const second = await startBank('second');
await second.withdraw('ada', 70);
await first.withdraw('ada', 70).catch((error: unknown) => {
  if (!(error instanceof TransactionError)) throw error;
  console.log('first is fenced, and cannot spend the same money again');
});

await Promise.all([first.close(), second.close(), admin.close()]);
await broker.stop();
