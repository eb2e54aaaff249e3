import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { CommittedOffset } from '../../src/quorum/committed-offset.js';

test('ignores its second line after a release without it has written the first', async () => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('node');
  platform.files.makeDirectory('/log');
  await simulation.complete(new CommittedOffset(platform, '/log').setAcknowledged(9));
  expect(new CommittedOffset(platform, '/log')).toMatchObject({ offset: 0, acknowledgedOffset: 9 });
  const line = Buffer.from('0000000000000005 0000000000000005\n');
  platform.files.open('/log/committed-offset', 'readWrite').writeSync(line, 0, line.length, 0);
  expect(new CommittedOffset(platform, '/log')).toMatchObject({ offset: 5, acknowledgedOffset: 5 });
});

test('keeps the last offset through a power failure a second after the commit', async () => {
  for (const seed of seeds({ short: 30, full: 1_000 })) {
    const simulation = new Simulation(seed);
    const node = simulation.node('node');
    const pause = (ms) => simulation.complete(new Promise((resolve) => node.platform.timers.schedule(ms, resolve)));
    node.platform.files.makeDirectory('/log');
    node.platform.files.syncDirectory('/');
    const committed = new CommittedOffset(node.platform, '/log');
    const last = 1 + simulation.random.below(10);
    for (let offset = 1; offset <= last; offset++) {
      committed.advance(offset);
      await pause(offset === last ? 1_000 : simulation.random.below(3) * 50);
    }
    node.crash({ powerLost: true });
    node.restart();
    expect(new CommittedOffset(node.platform, '/log').offset, `seed ${seed}`).toBe(last);
  }
});
