/**
 * `npm run simulate -- 20000 5001` runs 20,000 seeds of clusters from seed 5001 on, with one process for each processor, and
 * `npm run simulate -- 20000 5001 exactly-once` as many of exactly-once processing; `steady-load` runs distant nodes under load,
 * `streams` Kafka Streams, `balancing` a controller that balances by itself, and `one-broker` a single node.
 * `mixed` combines the features of storage, and prints how often each pair overlapped.
 * It continues after a failure, and prints each with the command that repeats it.
 */
import { systemOf } from './mixed/disk-rules.js';
import type { MixedOutcome } from './mixed/mixed.js';
import { overlapTable } from './mixed/overlaps.js';
import type { Outcome } from './one-broker.js';
import { SeedProcesses } from './seed-processes.js';
import { totals } from './seeds.js';

const kinds = ['clusters', 'exactly-once', 'steady-load', 'streams', 'balancing', 'one-broker', 'mixed'] as const;
const SEEDS_BETWEEN_REPORTS = 100;

const [count = NaN, first = 1] = process.argv.slice(2, 4).map(Number);
const kind = kinds.find((one) => one === (process.argv[4] ?? 'clusters'));
if (!Number.isSafeInteger(count) || !Number.isSafeInteger(first) || kind === undefined)
  throw new RangeError(`usage: npm run simulate -- <number of seeds> [<first seed> [${kinds.join(' | ')}]]`);

const processes = await SeedProcesses.start();
const outcomes: (Outcome | MixedOutcome)[] = [];
let failures = 0;
await Promise.all(
  Array.from({ length: count }, async (_, index) => {
    try {
      outcomes.push(await processes.run(kind, first + index));
    } catch (error) {
      failures++;
      console.error((error as Error).message);
    }
    const done = outcomes.length + failures;
    if (done % SEEDS_BETWEEN_REPORTS === 0 || done === count) console.log(`${totals(outcomes)}, ${failures} failures`);
  }),
);
await processes.stop();
if (kind === 'mixed') console.log(overlapTable(outcomes.flatMap((outcome) => ('overlaps' in outcome ? [outcome.overlaps] : []))));
if (kind === 'mixed') {
  const onWindows = outcomes.filter(({ seed }) => systemOf(seed) === 'windows').length;
  const onMacos = outcomes.filter(({ seed }) => systemOf(seed) === 'macos').length;
  console.log(`${onWindows} clean seeds had the disks of Windows, and ${onMacos} those of macOS`);
}
process.exitCode = failures === 0 ? 0 : 1;
