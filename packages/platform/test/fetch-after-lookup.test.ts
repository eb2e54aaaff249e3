import { expect, onTestFinished, test, vi } from 'vitest';
import { fetchAfterLookup, NameLookups } from '../src/node/name-lookups.js';

test('requests share the lookup of a silent name, and those that were abandoned never start', async () => {
  const fetched = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('found'));
  onTestFinished(() => fetched.mockRestore());
  const waiting: ((addresses: never[]) => void)[] = [];
  const lookups = new NameLookups(
    () => new Promise((resolve) => waiting.push(resolve)),
    () => 0,
  );
  for (let count = 0; count < 20; count++) {
    const timeout = new AbortController();
    const request = fetchAfterLookup('http://localhost/abandoned', { signal: timeout.signal }, lookups);
    timeout.abort(new Error('too late'));
    await expect(request).rejects.toThrow('too late');
  }
  const patient = fetchAfterLookup('http://localhost/patient', {}, lookups);
  expect(waiting).toHaveLength(1);
  waiting[0]!([]);
  expect(await (await patient).text()).toBe('found');
  expect(fetched.mock.calls).toEqual([['http://localhost/patient', {}]]);
});
