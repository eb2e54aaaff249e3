/**
 * Orders have a schema. A consumer bills them and repeats what fails; orders that cannot be billed end in a dead-letter topic, where
 * they are repaired and sent again.
 */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, defineTopic, SchemaRegistryClient, SerdeError } from '@millrace/serde';

const broker = await startBroker();
const running = await startRegistry({ bootstrapServers: broker.bootstrapServers });
const kafka = new Kafka({ clientId: 'order-pipeline', bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });

// 1. The topic. Producers and consumers share this definition of an order.
const schema = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'customer', type: 'string' },
    { name: 'total', type: 'double' },
  ],
} as const;
const registry = new SchemaRegistryClient({ urls: running.url });
const orders = defineTopic('orders', {
  value: { serializer: avroSerializer({ registry, schema }), deserializer: avroDeserializer({ registry, schema }) },
});

// 2. The shop. An order that does not fit the schema never leaves it.
const producer = kafka.producer();
await producer.send(await orders.encode({ key: 'ada', value: { id: 'a1', customer: 'ada', total: 40 } }));
await producer.send(await orders.encode({ key: 'bob', value: { id: 'b1', customer: 'bob', total: 12.5 } }));
await producer.send(await orders.encode({ key: 'eve', value: { id: 'e1', customer: 'eve', total: -3 } }));
await orders.encode({ key: 'cem', value: JSON.parse('{"id":"c1","customer":"cem"}') }).catch((error: SerdeError) => {
  console.log(`refused: ${error.message}`);
});
// Someone writes to the topic without the schema.
await producer.send({ topic: orders.name, value: 'I want a lamp' });

// 3. Billing. The first call for order a1 fails, as if the payment service were busy, and is repeated.
async function bill(): Promise<void> {
  let isBusy = true;
  const consumer = kafka.consumer({ groupId: 'billing' });
  consumer.subscribe(orders.name);
  await consumer.run({
    retries: 3,
    retryBackoffMs: 50,
    deadLetter: { topic: 'orders.dead', producer },
    eachMessage: async ({ message }) => {
      const { value: order } = await orders.decode(message);
      if (order === null) return;
      if (isBusy) {
        isBusy = false;
        throw new Error('the payment service is busy');
      }
      // `retriable: false` sends the order to the dead letters without repeating the call. Errors of `decode` have it too.
      if (order.total < 0) throw Object.assign(new Error('the total is negative'), { retriable: false });
      console.log(`billed ${order.id}: ${order.total}`);
      if (order.id === 'e1') void consumer.close(); // the last one; a service would do this on SIGTERM
    },
  });
}

// 4. Repair. Orders with a negative total are corrected and sent again; the rest is for a person to look at.
async function repair(): Promise<void> {
  const consumer = kafka.consumer({ groupId: 'repair' });
  consumer.subscribe('orders.dead');
  let open = 2;
  for await (const { key, value, headers, valueText } of consumer) {
    const reason = headers.find((header) => header.key === '__consumer.errors.message')?.value ?? new Uint8Array();
    console.log(`dead letter: ${new TextDecoder().decode(reason)}`);
    const order = await orders.decode({ topic: orders.name, key, value }).catch(() => null);
    if (order?.value) await producer.send(await orders.encode({ key: order.key, value: { ...order.value, total: -order.value.total } }));
    else console.log(`for a person: ${valueText}`);
    if (--open === 0) break;
  }
  await consumer.commit(); // includes the record at which the loop ended
  await consumer.close();
}

await Promise.all([bill(), repair()]);
await producer.close();
await running.stop();
await broker.stop();
