/**
 * Runs the programs of `test/programs.ts` with Apache Kafka Streams, and writes the results that the tests compare with. It needs Java and
 * the jars that `.ci/install` fetches: `node --conditions=@millrace/source --import tsx packages/streams/scripts/apache-results.ts`
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { programs } from '../test/programs.js';
import { startApache } from './apache-driver.js';

const apache = startApache();
try {
  const lines: string[] = [];
  for (const program of programs) lines.push(`${JSON.stringify(await apache.run(program))}\n`);
  writeFileSync(join(import.meta.dirname, '../test/data/apache-results.jsonl.gz'), gzipSync(lines.join(''), { level: 9 }));
  console.log(`${lines.length} programs`);
} finally {
  await apache.close();
}
