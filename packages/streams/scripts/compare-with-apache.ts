/** Runs random programs here and with Apache Kafka Streams, and prints the differences. The arguments are the number of seeds and the first one. */
import { compare } from '../test/compare-programs.js';
import { randomPrograms } from '../test/random-programs.js';
import { startApache } from './apache-driver.js';

const [count = 1_000, first = 1] = process.argv.slice(2).map(Number);
if (!Number.isInteger(count) || count < 1 || !Number.isInteger(first))
  throw new RangeError(`${process.argv.slice(2).join(' ')}: expected the number of seeds, and optionally the first seed`);

const verdicts = new Map<string, number>();
let written = 0;
const apache = startApache();
try {
  for (let seed = first; seed < first + count; seed++) {
    for (const program of randomPrograms(seed)) {
      const { verdict, records, difference } = await compare(apache, program);
      verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
      written += records;
      if (verdict === 'different' || (count === 1 && difference !== null)) console.log(`${program.name}: ${difference}\n`);
      if (count === 1) console.log(JSON.stringify(program));
    }
    if (seed % 500 === 0) console.error(`at seed ${seed}`);
  }
} finally {
  await apache.close();
}
for (const [verdict, programs] of verdicts) console.log(`${verdict}: ${programs} programs`);
console.log(`${written} records`);
if (verdicts.has('different')) process.exitCode = 1;
