import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { programs, type ProgramResult, type WrittenRecord } from './programs.js';
import { runProgram } from './run-program.js';

const lines = gunzipSync(readFileSync(new URL('data/apache-results.jsonl.gz', import.meta.url)))
  .toString()
  .trim()
  .split('\n');
const results = new Map(lines.map((line) => JSON.parse(line) as ProgramResult).map((result) => [result.name, result]));

describe('agrees with Apache Kafka Streams', () => {
  test.each(programs)('$name', (program) => {
    const apache = results.get(program.name);
    if (apache === undefined) throw new Error('Apache has not run this program: run packages/streams/scripts/apache-results.ts');
    expect(inKeyOrder(withoutLostWindows(runProgram(program), apache))).toEqual(inKeyOrder(apache));
  });
});

/** Without its cache, Java loses final results when the time jumps. closed-windows.test.ts checks that all windows have one here. */
function withoutLostWindows(result: ProgramResult, apache: ProgramResult): ProgramResult {
  if (!/^final results of \w+ windows/.test(result.name)) return result;
  const { out = [], ...others } = result.topics!;
  const kept = out.filter(([key]) => apache.topics?.['out']?.some(([theirs]) => theirs === key));
  return { ...result, topics: kept.length === 0 ? others : { ...others, out: kept } };
}

/** When several keys leave the buffer of `suppress` together, their changelog has them in the order of a Java HashMap. */
function inKeyOrder(result: ProgramResult): ProgramResult {
  const keyOf = ([key]: WrittenRecord): string => key ?? '';
  const topics = Object.entries(result.topics ?? {}).map(([topic, records]): [string, WrittenRecord[]] => {
    const isBuffer = /(SUPPRESS.*|-final-store)-changelog$/.test(topic);
    return [
      topic,
      isBuffer ? records.toSorted((left, right) => (keyOf(left) < keyOf(right) ? -1 : keyOf(left) > keyOf(right) ? 1 : 0)) : records,
    ];
  });
  return { ...result, ...(result.topics === undefined ? {} : { topics: Object.fromEntries(topics) }) };
}
