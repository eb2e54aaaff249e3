import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { SubscriptionState } from '../src/subscription-state.js';

test('a pattern remembers 1,000 deleted topics, and forgets the oldest', () => {
  let onUpdate!: () => void;
  const metadata = { view: { topics: new Map() }, watchOnly: () => {}, onUpdate: (listener: () => void) => (onUpdate = listener) };
  const changed = { raise: () => {} };
  const subscription = new SubscriptionState(
    { metadata, platform: nodePlatform(), settings: {} } as never,
    { groupId: 'g' } as never,
    new Map() as never,
    changed as never,
    () => ({ onSubscriptionChange: () => {} }) as never,
  );
  subscription.refresher.refresh = () => {};
  subscription.subscribe({ pattern: /^t\d+$/ }, false);
  const showTopics = (names: string[], topicId: string): void => {
    metadata.view = { topics: new Map(names.map((name) => [name, { name, topicId, errorCode: 0, partitions: [{}] }])) };
    onUpdate();
  };
  const names = Array.from({ length: 1_002 }, (_, index) => `t${index}`);
  showTopics(names, 'first');
  showTopics([], 'first');
  showTopics(names, 'second');
  expect(names.filter((topic) => !subscription.isAdded({ topic, partition: 0 } as never))).toEqual(['t0', 't1']);
});
