/** Where stores with the API of S3 differ from it. The server imitates only those responses. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { StoreSettings } from '@millrace/remote-storage';
import { createRemoteStore } from '@millrace/remote-storage-s3';
import { expect, onTestFinished, test } from 'vitest';

/** @param errorOf returns the status and the code for a request, or null if it succeeds */
async function storeWith(errorOf) {
  const server = createServer((request, response) => {
    request.resume().on('end', () => {
      const [status, code] = errorOf(request) ?? [200];
      response.writeHead(status, { 'content-type': 'application/xml', etag: '"1"' });
      const created = request.method === 'POST' ? '<Result><UploadId>1</UploadId></Result>' : '';
      response.end(code === undefined ? created : `<Error><Code>${code}</Code><Message>refused</Message></Error>`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const settings = {
    'storage.s3.bucket.name': 'lake',
    'storage.s3.endpoint.url': `http://127.0.0.1:${server.address().port}`,
    'storage.s3.multipart.upload.part.size': '5242880',
    'storage.aws.access.key.id': 'test',
    'storage.aws.secret.access.key': 'test',
  };
  const store = createRemoteStore(new StoreSettings(new Map(Object.entries(settings)), ''));
  onTestFinished(() => {
    store.close();
    server.close();
  });
  return store;
}

test('a key that does not exist counts as deleted, as on Google Cloud Storage, but a missing bucket does not', async () => {
  const errors = { missing: [404, 'NoSuchKey'], misplaced: [404, 'NoSuchBucket'], locked: [403, 'AccessDenied'] };
  const store = await storeWith(({ url }) => errors[/\/lake\/(\w+)/.exec(url)[1]]);
  await store.delete('missing');
  await expect(store.delete('misplaced')).rejects.toThrow('NoSuchBucket');
  await expect(store.delete('locked')).rejects.toThrow('AccessDenied');
});

test.each([10, 5_242_881])('uploads %i bytes without Content-MD5 if the bucket refuses it, as S3 Express One Zone does', async (size) => {
  const withMd5 = [];
  const store = await storeWith(({ method, headers }) => {
    if (method === 'PUT') withMd5.push('content-md5' in headers);
    return 'content-md5' in headers ? [501, 'NotImplemented'] : null;
  });
  for (const key of ['a', 'b']) await store.put(key, { size, read: async (_, length) => new Uint8Array(length) });
  expect(withMd5).toEqual(size === 10 ? [true, false, false] : [true, false, false, false, false]);
});
