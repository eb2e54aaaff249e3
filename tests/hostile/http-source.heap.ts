/** The text and the values of the largest response take half of the small heap, so this test has a worker without the other connectors. */
import { testSource } from '@millrace/connect/testing';
import { httpSource } from '@millrace/connect-http';
import { expect, test } from 'vitest';
import { silentPlatform } from '../connect/opened-sink.js';
import { serve } from './http-server.js';
import { MEBIBYTE } from './process-memory.js';
import { times } from './small-heap.js';

test('the HTTP source reads a response of up to 64 MiB', async () => {
  const url = await serve((asked, response) => {
    const body = Buffer.alloc(Number(asked.url!.slice(1)), ' ');
    body.write(JSON.stringify(times(63_000, (id) => ({ id, text: 'x'.repeat(1000) }))));
    response.end(body);
  });
  const first = async (bytes: number) => {
    await using source = await testSource(httpSource, { 'http.url': `${url}/${bytes}`, topic: 't' }, { platform: silentPlatform });
    return await source.take(1);
  };
  expect(await first(64 * MEBIBYTE)).toMatchObject([{ value: { id: 0 } }]);
  await expect(first(64 * MEBIBYTE + 1)).rejects.toThrow('larger than http.max.response.bytes');
});
