import { expect, test } from 'vitest';
import type { ConnectRecord } from '../src/connector.js';
import { topicTransformations } from '../src/transforms/topics.js';

const router = topicTransformations.find(({ name }) => name.endsWith('RegexRouter'))!;

test.each([
  ['(?<db>\\w+)\\.(\\p{Alpha}+)', '$2-${db}', 'orders-shop'],
  ['[a-z.&&[^x]]+', 'copy.$0', 'copy.shop.orders'],
  ['\\Qshop.\\E(.*)', '\\$$1', '$orders'],
  ['[[:alpha:].]+', 'other', 'shop.orders'],
])('reads %s and %s as Java does', (regex, replacement, topic) => {
  expect(router.create({ regex, replacement })({ topic: 'shop.orders' } as ConnectRecord)).toEqual({ topic });
});

test('refuses a replacement that names a missing group', () => {
  expect(() => router.create({ regex: '(.*)', replacement: '$2' })).toThrow('the pattern has no group $2');
});
