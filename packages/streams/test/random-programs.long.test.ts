import { expect, test } from 'vitest';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { missingApache, startApache } from '../scripts/apache-driver.js';
import { compare } from './compare-programs.js';
import { randomPrograms } from './random-programs.js';

/** An optimized join of a stream with itself, whose window ends before the time 0. */
const SELF_JOIN_SEED = 2_912;
/** Java places a repartition topic elsewhere. Following it would strand records of running applications: see `ancestorOf`. */
const MERGE_SEED = 4_268;
const allSeeds = seeds({ ci: 60, short: 300, full: 5_000, failedOnce: [1_243, 2_874, SELF_JOIN_SEED, 3_246, MERGE_SEED] });
const missing = missingApache();

test.skipIf(missing !== null)(
  `random topologies write the same topics as in Apache Kafka Streams${missing === null ? '' : ` (${missing})`}`,
  async () => {
    const differences: string[] = [];
    let compared = 0;
    const apache = startApache();
    try {
      for (const seed of allSeeds) {
        for (const program of randomPrograms(seed)) {
          const { verdict, records, difference } = await compare(apache, program);
          if (seed === MERGE_SEED) expect(verdict).toBe('optimized otherwise after a merge');
          else if (verdict === 'different' || verdict === 'optimized otherwise after a merge')
            differences.push(`${program.name}: ${difference}`);
          else if (verdict.startsWith('equal') && records > 0) compared++;
        }
      }
    } finally {
      await apache.close();
    }
    expect(differences).toEqual([]);
    // Programs that fail on both sides, or write nothing, prove nothing.
    expect(compared).toBeGreaterThan(0.9 * 2 * allSeeds.length);
  },
  3_600_000,
);
