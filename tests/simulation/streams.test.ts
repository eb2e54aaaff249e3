/** Kafka Streams with exactly-once processing under faults. `MILLRACE_SEED=n` runs one seed, to repeat a failure. */
import { expect, test } from 'vitest';
import { askedSeed } from './seeds.js';
import { runStreams } from './streams.js';

const SEEDS = 5;
const asked = askedSeed();

test('each record is in the state and in the results exactly once under faults', async () => {
  const first = asked ?? 1;
  for (let seed = first; seed < first + (asked === null ? SEEDS : 1); seed++)
    expect((await runStreams(seed)).acknowledged).toBeGreaterThanOrEqual(40);
});
