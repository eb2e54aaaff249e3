import { expect, test } from 'vitest';
import { defaultTimeouts, findVoter, initialQuorumState, Raft } from '../src/index.js';
import { empty, keyOf, voterOf } from './one-node.js';

test('two voters elect a leader with the deprecated options, events and effects', () => {
  const voters = [voterOf(1), voterOf(2)];
  const options = { clusterId: 'c', voters, kraftVersion: 1, quorumState: initialQuorumState, log: empty, timeouts: defaultTimeouts };
  const [first, second] = [1, 2].map((id) => new Raft({ ...options, node: keyOf(id), random: { below: () => 0 } }));
  second.step({ type: 'start' }, 0);
  const now = first.step({ type: 'start' }, 0).deadline;
  const effects = [...first.step({ type: 'tick' }, now).effects];
  for (const { type, request } of effects) {
    if (type !== 'send' || request.type !== 'vote') continue;
    const { answer } = second.step({ type: 'request', token: 1, request }, 0).effects.find((effect) => effect.type === 'respond');
    effects.push(...first.step({ type: 'answer', from: 2, request, answer }, now).effects);
  }
  expect(first.isLeader).toBe(true);

  first.step({ type: 'votersChanged', voters: [...voters, voterOf(3)], kraftVersion: 1 }, now);
  expect(findVoter(first.voters, keyOf(3))).toEqual(voterOf(3));
});
