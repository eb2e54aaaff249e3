import { expect, test } from 'vitest';
import { fetchSizeAfter } from '../src/fetch-growth.js';

const limits = { minBytes: 1_000, maxBytes: 16_000, maxRoundTrips: 16, maxBusyMs: 500 };
const usual = { requestedBytes: 4_000, receivedBytes: 4_000, roundTripMs: 30, transferMs: 20, waitedMs: 40 };

test.each([
  ['doubles while the application waits for round trips', {}, 8_000],
  ['grows from whole batches that do not fill it', { receivedBytes: 3_000 }, 6_000],
  ['at most doubles after one very large batch', { receivedBytes: 100_000 }, 8_000],
  ['stops at the largest size', { requestedBytes: 12_000, receivedBytes: 12_000 }, 16_000],
  ['grows only as far as the allowed time', { transferMs: 120, waitedMs: 200 }, 6_000],
  ['stays when transfer and processing take the allowed time', { transferMs: 80, waitedMs: 400 }, 4_000],
  ['shrinks after a slow transfer', { transferMs: 920 }, 2_000],
  ['shrinks when records wait for the handler', { waitedMs: 940 }, 2_000],
  ['returns to the first size at once if the link becomes very slow', { transferMs: 8_000 }, 1_000],
  ['shrinks at the end of the backlog', { receivedBytes: 600 }, 1_200],
  [
    'does not grow for a nearby broker',
    { requestedBytes: 1_000, receivedBytes: 1_000, roundTripMs: 0.5, transferMs: 2, waitedMs: 8 },
    1_000,
  ],
  ['limits the time for a very long round trip', { roundTripMs: 300, transferMs: 600, waitedMs: 400 }, 2_000],
  ['has the first size if the clock shows no time at all', { roundTripMs: 0, transferMs: 0, waitedMs: 0 }, 1_000],
])('the size of a fetch %s', (_, fetch, bytes) => {
  expect(fetchSizeAfter({ ...usual, ...fetch }, limits)).toBe(bytes);
});

test('the size of a fetch is never below the first size, even if memory is short', () => {
  expect(fetchSizeAfter(usual, { ...limits, maxBytes: 50 })).toBe(1_000);
});
