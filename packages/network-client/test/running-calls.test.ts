import { executionAsyncId } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { CallContext, RunningCalls } from '../src/running-calls.js';

/** A callback of a promise has an ID only while something tracks promises. */
const tracksPromises = async () => (await Promise.resolve().then(executionAsyncId)) !== 0;

test('code counts as a call through its awaits, until that call has ended', async () => {
  const context = new CallContext();
  const calls = new RunningCalls(context);
  const later = async () => {
    await setImmediate();
    await setImmediate();
    return [calls.current, context.outside(() => calls.current)];
  };
  for (let round = 0; round < 3; round++) {
    const tokens = [{}, {}];
    const seen = tokens.map((token, index) => calls.begin(token, `call ${index}`, later));
    calls.end(tokens[0]);
    expect(calls.current).toBeUndefined();
    expect(await Promise.all(seen)).toEqual([
      [undefined, undefined],
      ['call 1', undefined],
    ]);
    calls.end(tokens[1]);
    // The second round begins before the context is switched off, and the third after that.
    if (round === 1) await setImmediate();
  }
  await setImmediate();
});

test('promises are not tracked between calls', async () => {
  const wasTracking = await tracksPromises();
  const calls = new RunningCalls(new CallContext());
  const token = {};
  calls.begin(token, 'call', () => {});
  calls.end(token);
  await setImmediate();
  await setImmediate();
  expect(await tracksPromises()).toBe(wasTracking);
});
