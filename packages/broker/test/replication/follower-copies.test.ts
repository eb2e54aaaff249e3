/** What a leader decides about a follower that may have missed a purged tombstone. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { FollowerCopies } from '../../src/replication/follower-copies.js';
import { batch } from '../story.js';
import { openOrders } from './replica-node.js';

test.each<[string, (number | 'restart' | 'new leader')[], string]>([
  ['beyond the purged offsets continues', [6], 'continue'],
  ['before them starts over once the leader has verified its log', [5, 5, 5], 'wait, start over, start over'],
  ['that has started over continues', [5, 5, 0, 5], 'wait, start over, continue, continue'],
  ['starts over again after its restart', [0, 'restart', 5, 5], 'continue, wait, start over'],
  ['starts over again after a change of the leader', [0, 'new leader', 5, 5], 'continue, wait, start over'],
])('a follower %s', async (_, steps, expected) => {
  const simulation = new Simulation(1);
  const { platform, logger } = simulation.node('leader');
  const log = await simulation.complete(openOrders(platform, 0));
  log.appendAsFollower(batch(['behind a gap'], { baseOffset: 5 }), 0);
  const copies = new FollowerCopies(() => true);
  const verdicts: string[] = [];
  let brokerEpoch = 1;
  for (const step of steps) {
    if (step === 'restart') brokerEpoch++;
    else if (step === 'new leader') copies.clear();
    else verdicts.push(copies.admit(log, { id: 2, brokerEpoch, offset: step, isExempt: step === 0 }));
    await simulation.run();
  }
  expect(verdicts.join(', ')).toBe(expected);
  expect(log.removals.copies.purgeableOffset).toBe(steps.at(-1));
  expect(logger.lines.filter((line) => line.includes('copies the partition again'))).toHaveLength(expected.includes('start over') ? 1 : 0);
});
