import { expect, test } from 'vitest';
import { GroupWorld } from './group-world.js';

test('close waits for the listener that the end of a run has called, so its commit succeeds', async () => {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  const steps: string[] = [];
  const onRevoked = async (): Promise<void> => {
    steps.push('revoking');
    await world.wait(2_000);
    await consumer.commit([{ topic: 't', partition: 0, offset: 3, metadata: 'flushed' }]);
    steps.push(`committed with ${world.members.size} member`);
  };
  const consumer = world.consumer({ rebalanceListener: { onRevoked } });
  consumer.subscribe('t');
  await world.run(async () => {
    await consumer.run({ stopAtEnd: true, eachMessage() {} });
    while (steps.length === 0) await world.wait(100);
    await consumer.close();
    steps.push('closed');
    await world.wait(5_000);
  });
  expect(steps).toEqual(['revoking', 'committed with 1 member', 'closed']);
});
