import { NetworkError } from '@millrace/platform';
import { expect, test } from 'vitest';
import { FetchTimeouts } from '../src/fetch-timeouts.js';

test.each([
  ['ETIMEDOUT', 0],
  ['ETIMEDOUT response ETIMEDOUT', 0],
  ['ECONNRESET ECONNRESET ETIMEDOUT', 0],
  ['ETIMEDOUT ETIMEDOUT', 1],
  ['ETIMEDOUT ETIMEDOUT ETIMEDOUT response ETIMEDOUT ETIMEDOUT', 1],
])('the outcomes %s give %i warnings', async (outcomes, count) => {
  const lines = [];
  const client = { platform: { logger: { warn: (line) => lines.push(line) } }, settings: { requestTimeoutMs: 1 } };
  const timeouts = new FetchTimeouts();
  const results = [];
  for (const outcome of outcomes.split(' ')) {
    const fetching = outcome === 'response' ? Promise.resolve(outcome) : Promise.reject(new NetworkError(outcome, 'failed'));
    results.push(await timeouts.count(client, 'broker:9092', fetching).catch(({ code }) => code));
  }
  expect(results.join(' ')).toBe(outcomes);
  expect(lines).toEqual(Array(count).fill(expect.stringContaining('fetches from broker:9092 keep timing out')));
});
