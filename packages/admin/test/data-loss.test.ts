import { expect, test } from 'vitest';
import { dataLossOf } from '../src/data-loss.js';

test.each([
  ['retention.ms', '-1', '1000', true],
  ['retention.ms', '1000', '-1', false],
  ['retention.ms', '-1', null, true],
  ['retention.bytes', '900', '1000', false],
  ['cleanup.policy', 'compact', 'delete', true],
  ['cleanup.policy', 'delete', 'delete, compact', true],
  ['cleanup.policy', 'compact,delete', 'compact', false],
  ['unclean.leader.election.enable', 'false', 'TRUE', true],
  ['remote.storage.enable', 'true', 'false', true],
  ['compression.type', 'lz4', null, false],
])('%s from %s to %s can lose data: %s', (name, before, after, canLose) => {
  expect(dataLossOf(name, before, after) !== undefined).toBe(canLose);
});
