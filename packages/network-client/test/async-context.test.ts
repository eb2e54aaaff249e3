/** The producer uses this context to see that `onError` itself has called `flush` or `close`. */
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test } from 'vitest';
import { runtime as browser } from '../src/runtime/browser.js';

test('a browser knows the caller up to its first await', () => {
  const context = browser.asyncContext();
  expect(context.run('outer', () => [context.run('inner', () => context.getStore()), context.getStore()])).toEqual(['inner', 'outer']);
  expect(context.getStore()).toBeUndefined();
});

knownBug('a browser recognizes a flush that onError calls after an await', "expected undefined to be 'onError'", async () => {
  const context = browser.asyncContext();
  const caller = await context.run('onError', async () => {
    await Promise.resolve();
    return context.getStore();
  });
  expect(caller).toBe('onError');
});
