/** Apache Avro's Java library reads the files of the S3 sink. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decimalSchema, schemaOf, structOf, timestampSchema } from '@millrace/connect';
import { parseJson } from '@millrace/connect/internal';
import { s3Sink } from '../src/index.js';
import { expect, onTestFinished, test } from 'vitest';
import { javaFormats, javaTools, quickJvm, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { openSink, recordsOf } from '@millrace/tests/connect/opened-sink.js';
import { startS3 } from '@millrace/tests/connect/s3-server.js';
import { testDirectory } from '@millrace/tests/connect/worker-process.js';

// Kafka's jars have the library for Snappy.
const jars = [javaFormats(), javaTools()];
const missing = jars[0].missing ?? jars[1].missing;

test.skipIf(missing !== null)(titled('Java reads Avro files of several blocks with each codec', missing), async () => {
  const s3 = await startS3();
  onTestFinished(() => s3.remove());
  const valueSchema = structOf({
    id: schemaOf('int64'),
    note: schemaOf('string', { isOptional: true }),
    price: decimalSchema(2),
    at: timestampSchema(),
    lines: schemaOf('array', { valueSchema: structOf({ n: schemaOf('int8') }) }),
    flags: schemaOf('map', { keySchema: schemaOf('string'), valueSchema: schemaOf('boolean') }),
  });
  const values = Array.from({ length: 200 }, (_, n) => ({
    id: 2n ** 62n + BigInt(n),
    note: n % 2 === 0 ? null : 'größer 🌊'.repeat(n),
    price: `-${n}.25`,
    at: new Date(n),
    lines: [{ n: n - 100 }],
    flags: { a: true },
  }));
  const directory = testDirectory();
  const codecs = ['null', 'deflate', 'snappy'];
  for (const codec of codecs) {
    const format = { 'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat', 'avro.codec': codec };
    const { task, skipped } = await openSink(s3Sink, { ...s3.config, ...format, 'topics.dir': codec, 'flush.size': '200' });
    await task.put(recordsOf('t', values.toSpliced(1, 0, { ...values[0], note: 7 }), () => ({ valueSchema })));
    expect(skipped).toEqual([expect.stringContaining('offset 1: The value cannot be written as Avro')]);
    writeFileSync(join(directory, codec), (await s3.read(`${codec}/t/partition=0/`))['t+0+0000000000.avro'][0]);
  }
  const program = ['-cp', jars.map(({ classPath }) => classPath).join(':'), join(import.meta.dirname, 'ReadAvroFiles.java')];
  const output = execFileSync('java', [...quickJvm, ...program, ...codecs], { cwd: directory, encoding: 'utf8', stdio: 'pipe' });
  const expected = values.map((value) => ({ ...value, price: Number(value.price), at: value.at.getTime() }));
  expect(output.trim().split('\n').map(parseJson)).toEqual(codecs.flatMap(() => expected));
});
