import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@millrace/broker';
import { ClientKafka } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { startOrders } from './orders';

test('adds up the orders of a customer', async () => {
  const broker = await startBroker(); // in memory, on a free port
  const brokers = [broker.bootstrapServers];
  const app = await startOrders(brokers);
  const client = new ClientKafka({ client: { brokers }, consumer: { groupId: 'shop' } });
  try {
    client.subscribeToResponseOf('order.total');
    await client.connect();
    for (const price of [40, 2]) await lastValueFrom(client.emit('order.placed', { customer: 'customer-7', price }));

    // Events and requests are in different topics, so a request can overtake an event.
    let total = 0;
    while (total < 42) total = Number(await lastValueFrom(client.send('order.total', 'customer-7')));
    assert.equal(total, 42);
  } finally {
    await client.close();
    await app.close();
    await broker.stop();
  }
});
