import { crc32 } from 'node:zlib';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { fileStreamSource } from '../src/connectors/file-stream-source.js';
import { defineSink, defineSource, RetriableError, schemaOf } from '../src/index.js';
import { testSink, testSource } from '../src/testing/index.js';

test('a source continues after the last record that was taken, also within a batch', async () => {
  const platform = { ...nodePlatform(), files: memoryFiles() };
  platform.files.replace('/lines', Buffer.from('a\nb\nc\n'));
  const at = (position: number) => [{ partition: { filename: '/lines' }, offset: { position } }];
  const hoist = { transforms: 'x', 'transforms.x.type': 'HoistField$Value', 'transforms.x.field': 'line' };
  await using source = await testSource(fileStreamSource, { file: '/lines', topic: 't', ...hoist }, { platform, offsets: at(2) });
  expect(await source.take(1)).toMatchObject([{ topic: 't', value: { line: 'b' } }]);
  await source.stop();
  expect(source.offsets).toEqual([{ ...at(4)[0], offset: { position: 4, checksum: crc32('a\nb\n'), hasMore: true } }]);
  platform.files.replace('/lines', Buffer.from('a\nb\nnew\n'));
  expect(await source.take(1)).toMatchObject([{ value: { line: 'new' } }]);
});

test('reports all wrong options, a value that does not fit its schema, and a source that has ended', async () => {
  await expect(testSource(fileStreamSource, { 'batch.size': 'x' })).rejects.toThrow(/"topic".*batch.size/s);
  const wrong = defineSource({
    name: 'Wrong',
    version: '1',
    options: {},
    async *read() {
      yield [
        {
          topic: 't',
          valueSchema: schemaOf('int32'),
          value: null,
          keySchema: schemaOf('int32'),
          sourcePartition: null,
          sourceOffset: null,
        },
      ];
    },
  });
  await using source = await testSource(wrong, {});
  await expect(source.take(1)).rejects.toMatchObject({ name: 'DataError' });
  await expect(source.take(1)).rejects.toThrow('Wrong has ended after 0 of 1 records');
});

test('a sink gets records again after a RetriableError, and may skip them only if that is allowed', async () => {
  const calls: string[] = [];
  const connector = defineSink({
    name: 'Picky',
    version: '1',
    options: {},
    open: ({ skip }) => ({
      async put(records) {
        if (calls.push(records.map(({ topic, offset }) => `${topic}@${offset}`).join()) === 1) throw new RetriableError('away');
        for (const record of records) if (record.value === null) await skip(record, new Error('empty'));
      },
      flush: () => void calls.push('flush'),
      stop: () => void calls.push('stop'),
    }),
  });
  const tolerant = await testSink(connector, { topics: 'a,b', 'errors.tolerance': 'all' });
  await tolerant.put([{ value: 1 }, {}]);
  await tolerant.stop();
  expect(calls).toEqual(['a@0,a@1', 'a@0,a@1', 'flush', 'stop']);
  expect(tolerant.skipped).toMatchObject([{ record: { offset: 1 } }]);
  await using strict = await testSink(connector, {});
  await expect(strict.put([{}])).rejects.toThrow('Tolerance exceeded in error handler: empty');
});
