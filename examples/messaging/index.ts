/**
 * A shop sends orders. Two workers of the group `packing` share them, and the service `mail` gets a copy of each.
 */
import { startBroker } from '@millrace/broker';
import { Kafka, type Consumer } from '@millrace/client';

const ORDER_COUNT = 12;

const broker = await startBroker(); // in your own program: the address of your cluster
const kafka = new Kafka({ clientId: 'messaging', bootstrapServers: broker.bootstrapServers });

// Each worker gets some of the partitions, so there must be at least one for each.
const admin = kafka.admin();
await admin.ensureTopics([{ topic: 'orders', partitions: 4 }]);
await admin.close();

const handled = { packing: 0, mail: 0 };
const consumers: Consumer[] = [];

async function work(name: string, group: 'packing' | 'mail'): Promise<void> {
  const consumer = kafka.consumer({ groupId: group });
  consumers.push(consumer);
  consumer.subscribe('orders');
  await consumer.run({
    eachMessage: ({ message }) => {
      console.log(`${name}: ${message.valueText} for ${message.keyText}`);
      handled[group]++;
      if (handled.packing >= ORDER_COUNT && handled.mail >= ORDER_COUNT) stop();
    },
  });
}

/** A service would call this on SIGTERM. The promises of `run` resolve when the records in progress are processed. */
function stop(): void {
  for (const consumer of consumers) void consumer.close();
}

const running = [work('packer 1', 'packing'), work('packer 2', 'packing'), work('mail', 'mail')];

const producer = kafka.producer();
for (let number = 1; number <= ORDER_COUNT; number++) {
  // Orders of one customer have the same key, so they are packed in their order.
  await producer.send({ topic: 'orders', key: `customer ${number % 5}`, value: `order ${number}` });
}
await producer.close();

await Promise.all(running);
console.log(`${handled.packing} orders packed, ${handled.mail} mails sent`);
await broker.stop();
