/** A local S3 server with the bucket `lake`. Its Parquet files are read with Apache Arrow's Rust code, which the sink does not use. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Config } from '@millrace/connect';
import { parseJson } from '@millrace/connect/internal';
import { tableFromIPC } from '@uwdata/flechette';
import { readParquet } from 'parquet-wasm/node';
import { freePort } from '../processes/free-port.js';
import { KillableProcess } from './killable-process.js';

export interface S3Server {
  readonly process: KillableProcess;
  /** The options of a sink. */
  readonly config: Config;
  /** The records of each file, by the rest of its key. A record of a file that is not JSON or Parquet is a line, and an Avro file is one record. */
  read(prefix: string): Promise<Record<string, unknown[]>>;
  remove(): Promise<void>;
}

export async function startS3(): Promise<S3Server> {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-s3-'));
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  // The package lacks its executable. Idle connections stay open, because closing one can fail the next request.
  const program = `
    const server = new (require(process.argv[1]))(JSON.parse(process.argv[2]));
    server.run().then(() => (server.httpServer.keepAliveTimeout = 0));`;
  const library = createRequire(import.meta.url).resolve('@20minutes/s3rver');
  const settings = JSON.stringify({ directory, address: '127.0.0.1', port, silent: true, configureBuckets: [{ name: 'lake' }] });
  const server = new KillableProcess(process.execPath, ['-e', program, library, settings], url);
  await server.start();
  return {
    process: server,
    config: { 'store.url': url, 's3.bucket.name': 'lake', 'aws.access.key.id': 'S3RVER', 'aws.secret.access.key': 'S3RVER' },
    async read(prefix) {
      const listing = await (await fetch(`${url}/lake?prefix=${prefix}`)).text();
      const files: Record<string, unknown[]> = {};
      for (const [, key = ''] of listing.matchAll(/<Key>(.*?)<\/Key>/g)) {
        const response = await fetch(`${url}/lake/${key.split('/').map(encodeURIComponent).join('/')}`);
        files[key.slice(prefix.length)] = parse(key, Buffer.from(await response.arrayBuffer()));
      }
      return files;
    },
    async remove() {
      await server.kill();
      rmSync(directory, { recursive: true });
    },
  };
}

function parse(key: string, content: Buffer): unknown[] {
  if (key.endsWith('.avro')) return [content];
  if (key.endsWith('.parquet'))
    return tableFromIPC(readParquet(content).intoIPCStream(), {
      useBigInt: true,
      useDate: true,
      useDecimalInt: true,
      useMap: true,
    }).toArray();
  const lines = (key.endsWith('.gz') ? gunzipSync(content) : content).toString().split('\n').slice(0, -1);
  return key.includes('.json') ? lines.map(parseJson) : lines;
}
