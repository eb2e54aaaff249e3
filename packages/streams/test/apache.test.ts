import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { inKeyOrder } from './compare-programs.js';
import { programs, type ProgramResult } from './programs.js';
import { runWithJoinsOfJava } from './run-program.js';

const lines = gunzipSync(readFileSync(new URL('data/apache-results.jsonl.gz', import.meta.url)))
  .toString()
  .trim()
  .split('\n');
const results = new Map(lines.map((line) => JSON.parse(line) as ProgramResult).map((result) => [result.name, result]));

describe('agrees with Apache Kafka Streams', () => {
  test.each(programs)('$name', (program) => {
    const apache = results.get(program.name);
    if (apache === undefined) throw new Error('Apache has not run this program: run packages/streams/scripts/apache-results.ts');
    expect(inKeyOrder(withoutLostWindows(runWithJoinsOfJava(program), apache))).toEqual(inKeyOrder(apache));
  });
});

/** Without its cache, Java loses final results when the time jumps. closed-windows.test.ts checks that all windows have one here. */
function withoutLostWindows(result: ProgramResult, apache: ProgramResult): ProgramResult {
  if (!/^final results of \w+ windows/.test(result.name)) return result;
  const { out = [], ...others } = result.topics!;
  const kept = out.filter(([key]) => apache.topics?.['out']?.some(([theirs]) => theirs === key));
  return { ...result, topics: kept.length === 0 ? others : { ...others, out: kept } };
}
