// @boundaries-ignore The test installs it into its own project.
const { Middleware } = require('@moleculer/channels');
// @boundaries-ignore The test installs it into its own project.
const { ServiceBroker } = require('moleculer');

async function main([address]) {
  const seen = { handled: [], attempts: 0 };
  const adapter = { type: 'Kafka', options: { kafka: { brokers: [address] } } };
  const broker = new ServiceBroker({ logger: false, middlewares: [Middleware({ adapter })] });
  const dead = new Promise((resolve) => {
    const handler = ({ item }) => {
      if (item !== 'broken') return void seen.handled.push(item);
      seen.attempts++;
      throw new Error('no such item');
    };
    const placed = {
      group: 'packing',
      fromBeginning: true,
      maxRetries: 2,
      deadLettering: { enabled: true, queueName: 'order.dead' },
      handler,
    };
    broker.createService({
      name: 'packing',
      channels: { 'order.placed': placed, 'order.dead': { group: 'repair', fromBeginning: true, handler: resolve } },
    });
  });
  await broker.start();
  for (const item of ['lamp', 'broken']) await broker.sendToChannel('order.placed', { item });
  seen.dead = await dead;
  await broker.stop();
  console.log(JSON.stringify(seen));
}

void main(process.argv.slice(2));
