import { expect, test } from 'vitest';
import { ShareSessions } from '../../src/share-groups/share-sessions.js';

test('limits the partitions of all sessions together', () => {
  const sessions = new ShareSessions(10);
  const partitions = Array.from({ length: 250_000 }, (_, partition) => ({ topicId: 't', partition }));
  const [first] = [sessions.begin('g', 'a', partitions), sessions.begin('g', 'b', partitions)];
  expect(sessions.begin('g', 'c', partitions.slice(0, 1))).toBeNull();
  sessions.end(first!);
  expect(sessions.begin('g', 'c', partitions.slice(0, 1))).not.toBeNull();
});
