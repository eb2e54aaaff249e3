import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { TransactionQueue } from '../src/transaction-queue.js';

test('calls take turns in order, also after one has failed, was aborted or has waited too long', async () => {
  const simulation = new Simulation(1);
  const queue = new TransactionQueue(simulation.node('client').platform, 1_000);
  const events: string[] = [];
  const call = (name: string, durationMs: number, signal?: AbortSignal): Promise<string> =>
    queue
      .run(signal, async () => {
        events.push(`begin ${name}`);
        await new Promise<void>((resolve) => simulation.after(durationMs, resolve));
        events.push(`end ${name}`);
        if (name === 'b') throw new RangeError('no');
        return name;
      })
      .catch((error: Error) => error.name);
  const abort = new AbortController();
  simulation.after(50, () => abort.abort());
  const calls = [call('a', 100), call('b', 100), call('c', 100, abort.signal), call('d', 2_000), call('e', 100)];
  expect(await simulation.complete(Promise.all(calls))).toEqual(['a', 'RangeError', 'AbortError', 'd', 'REQUEST_TIMED_OUT']);
  expect(events).toEqual(['begin a', 'end a', 'begin b', 'end b', 'begin d', 'end d']);
});
