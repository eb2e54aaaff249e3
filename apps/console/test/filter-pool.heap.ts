/** It starts four processes, so only `tests/hostile/small-heap.config.ts` runs it. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { nodeClock } from '@millrace/platform';
import { expect, onTestFinished, test } from 'vitest';
import { FilterPool } from '../src/search/filter-pool.js';

test('six searches take turns in four processes with a heap of 512 MB', async () => {
  const children = [];
  const onChild = (message) => void children.push(message.process);
  subscribe('child_process', onChild);
  const pool = new FilterPool(nodeClock());
  onTestFinished(() => (pool.close(), void unsubscribe('child_process', onChild)));
  const part = { text: 'a', isJson: false };
  const records = Array.from({ length: 5000 }, (_, offset) => ({
    partition: 0,
    offset,
    timestamp: 0,
    size: 1,
    key: part,
    value: part,
    headers: [],
  }));
  const query = { expression: `${'[1,2,3,4,5,6,7,8,9].all(x, '.repeat(4)}true${')'.repeat(4)}` };
  const turns = await Promise.all(Array.from({ length: 6 }, () => pool.run({ query, records })));
  expect(turns.map((verdicts) => [verdicts[0], verdicts.length < records.length])).toEqual(Array(6).fill([true, true]));
  expect(children.map(({ spawnargs }) => spawnargs.includes('--max-old-space-size=512'))).toEqual(Array(4).fill(true));
});
