/** Random IDL files give the schema that Apache Avro for Java gives, docs included, because a registry compares texts. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@millrace/platform/simulated';
import { parseSchema } from '@millrace/schema';
import { succeed } from '@millrace/tests/compatibility/foreign-process.js';
import { javaAvroIdl, quickJvm, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test } from 'vitest';
import { readSchemaFile } from '../src/tools/schema/schema-type.js';
import { fakeIo } from './fake-io.js';

const { classPath, missing } = javaAvroIdl();

function randomIdl(seed: number): string {
  const random = seededRandom(seed);
  const pick = (...items) => items[random.below(items.length)];
  const some = (limit, make) => Array.from({ length: random.below(limit + 1) }, (_, index) => make(index));
  const newline = pick('\n', '\n', '\r\n');
  const doc = () => {
    const usual = pick(' * ', '  ', '\t', ' ** ', '', '   *');
    const line = () =>
      pick(usual, usual, usual, usual, '', '    ', ' *') + pick('Text.', ' a "quote', '', 'Größe; int? // x', '* item ', '= NaN');
    return `/**${pick('', ' ', ' First.', '*****')}${some(3, () => newline + line()).join('')}${pick(' ', `${newline} `, ' **')}*/`;
  };
  const comments = () => some(2, () => pick(doc(), doc(), doc(), '/* plain */', `// it's "plain${newline}`)).join(pick(' ', newline)) + ' ';
  const rarely = () => pick('', '', '', comments());
  const field = (index) => {
    const [type, rest] = pick(
      ['string', ''],
      ['string?', ' = null'],
      ['decimal(9, 2)', ''],
      ['double', ` = ${pick('NaN', '-Infinity', 'Infinity')}`],
      ['array<float>', ' = [NaN, 1.5]'],
      ['union { null, int }', ''],
      ['Färbung', ' = "青"'],
      ['Digest', ''],
      [`@unit("a") ${pick('date', 'uuid', 'timestamp_ms', 'decimal(4)', 'long')}${pick('', '?')}`, ''],
    );
    const name = `${pick('f', 'größe', '名前', 'NaN')}${index}`;
    return `${comments()}${type} ${rarely()}${pick('', '', `@note("a)") ${rarely()}`)}${name}${rest};`;
  };
  return [
    `${rarely()}namespace ${pick('shop', 'büro')};`,
    `${rarely()}schema Order;`,
    `${comments()}enum Färbung { ${rarely()}rot, ${rarely()}青 }`,
    `${comments()}fixed Digest(4);`,
    `${comments()}${pick('', `@version(1) ${rarely()}`)}record Order {`,
    ...some(4, field),
    `${rarely()}}`,
  ].join(newline);
}

test.skipIf(missing !== null)(titled('reads random IDL as Java does', missing), async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-idl-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = Object.fromEntries(seeds({ short: 200, full: 3000 }).map((seed) => [join(directory, `${seed}.avdl`), randomIdl(seed)]));
  for (const [path, text] of Object.entries(files)) writeFileSync(path, text);
  const program = join(import.meta.dirname, '../../../tests/compatibility/java/formats/Idl.java');
  const expected = (await succeed('java', [...quickJvm, '-cp', classPath, program, ...Object.keys(files)])).split('\n');
  const canonical = (schema) => parseSchema('AVRO', { schema }).canonicalString;
  for (const [index, path] of Object.keys(files).entries())
    expect(canonical(await readSchemaFile(fakeIo({ files }), path)), `${path}:\n${files[path]}`).toBe(canonical(expected[index]));
});
