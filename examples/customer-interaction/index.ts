/**
 * A shop reacts while the customer is still there. A stream processor counts views, and makes an offer at the third view of a product.
 * The web server pushes the offer to the open page as a server-sent event.
 */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { KafkaStreams, StreamsBuilder, text } from '@millrace/streams';

const broker = await startBroker();
const { bootstrapServers } = broker;
const kafka = new Kafka({ clientId: 'shop', bootstrapServers });
const admin = kafka.admin();
await admin.ensureTopics(['views', 'offers'].map((topic) => ({ topic, partitions: 2 })));

// 1. The stream processor. The key of a view is the customer, and its value is the product.
const builder = new StreamsBuilder();
builder
  .stream('views', { value: text() })
  .groupByKey()
  .aggregate(
    () => ({ product: '', views: 0 }),
    (_customer, product, last) => ({ product, views: product === last.product ? last.views + 1 : 1 }),
    { store: 'interests' },
  )
  .toStream()
  .filter((_customer, { views }) => views === 3)
  .mapValues(({ product }) => `10% off the ${product}`)
  .to('offers', { value: text() });
// Without a cache, the table passes on every change at once. A cache could replace the third view with the fourth.
const processor = new KafkaStreams(builder.build(), {
  applicationId: 'offers',
  bootstrapServers,
  cacheMaxBytes: 0,
});
await processor.start();

// 2. The web server. `POST /ada/lamp` records a view, and `GET /ada` stays open for the offers.
const producer = kafka.producer();
const openPages = new Map<string, ServerResponse>();
const server = createServer((request, response) => {
  const [, customer = '', product = ''] = (request.url ?? '').split('/');
  if (request.method === 'POST') {
    void producer.send({ topic: 'views', key: customer, value: product });
    response.end();
    return;
  }
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  openPages.set(customer, response);
  response.on('close', () => openPages.get(customer) === response && openPages.delete(customer));
}).listen(0, '127.0.0.1');
await once(server, 'listening');

// Each web server reads all offers, without a group, because a customer can be connected to any of them.
const offers = kafka.consumer();
offers.assign(await offers.partitionsFor('offers'));
const pushing = offers.run({
  eachMessage: async ({ message }) => void openPages.get(message.keyText ?? '')?.write(`data: ${message.valueText}\n\n`),
});

// 3. The browsers of two customers. A real page would use `new EventSource('/ada')`.
const shop = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const page = await fetch(`${shop}/ada`);
for (const view of ['ada/book', 'ada/lamp', 'bob/lamp', 'ada/lamp', 'ada/lamp']) {
  console.log(view.replace('/', ' looks at the '));
  await fetch(`${shop}/${view}`, { method: 'POST' });
}
for await (const event of page.body!.pipeThrough(new TextDecoderStream())) {
  console.log(`ada's page shows: ${event.replace('data: ', '').trim()}`);
  break;
}

server.close();
server.closeAllConnections();
await Promise.all([processor.close(), offers.close(), pushing, producer.close(), admin.close()]);
await broker.stop();
