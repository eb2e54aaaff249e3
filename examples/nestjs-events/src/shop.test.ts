import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@millrace/broker';
import { Ledger } from './ledger';
import { startShop } from './shop';

test('bills each valid order, and keeps the other as a dead letter', async () => {
  const broker = await startBroker(); // in memory, on a free port
  const app = await startShop(broker.bootstrapServers, 0);
  try {
    const url = await app.getUrl();
    for (const price of [40, -1, 2]) {
      const body = JSON.stringify({ customer: 'customer-7', price });
      await fetch(`${url}/orders`, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    }
    await broker.waitForConsumed({ groupId: 'billing', topic: 'order.placed' });
    assert.deepEqual([...app.get(Ledger).charges.values()], [40, 2]);

    const [letter] = await broker.readRecords({ topic: 'billing.dead' });
    const cause = letter.headers.find(({ key }) => key === '__consumer.errors.message');
    assert.equal(Buffer.from(cause!.value!).toString(), 'invalid price: -1');
    assert.equal((await fetch(`${url}/health`)).status, 200);
  } finally {
    await app.close();
    await broker.stop();
  }
});
