/** The Redis connectors without a worker, on a real server that demands TLS and a client certificate. */
import { spawnSync } from 'node:child_process';
import { readOptions } from '@millrace/connect/internal';
import { redisSink, redisStreamSource } from '../src/index.js';
import { describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { Certificates, hasOpenssl } from '@millrace/tests/end-to-end/certificates.js';
import { freePort } from '@millrace/tests/processes/free-port.js';
import { openSink, recordsOf, silentPlatform } from '@millrace/tests/connect/opened-sink.js';
import { startKillable, testDirectory } from '@millrace/tests/connect/worker-process.js';

const missing = hasOpenssl && spawnSync('redis-server', ['--version']).status === 0 ? null : 'missing: redis-server and openssl';

async function startRedis() {
  const certificates = new Certificates();
  onTestFinished(() => certificates.remove());
  const { pem, certificate } = certificates.make('redis', { names: ['IP:127.0.0.1'] });
  const [port, tlsPort] = [String(await freePort()), String(await freePort())];
  const settings = {
    bind: '127.0.0.1',
    port,
    dir: testDirectory(),
    'tls-port': tlsPort,
    'tls-cert-file': certificate,
    'tls-key-file': pem,
    'tls-ca-cert-file': certificate,
  };
  startKillable(
    'redis-server',
    Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]),
  );
  const redis = (input) => spawnSync('redis-cli', ['-p', port], { input, encoding: 'utf8' }).stdout.trim();
  await expect.poll(() => redis('PING')).toBe('PONG');
  const files = { 'redis.cacert': certificate, 'redis.key.cert': certificate, 'redis.key.file': pem };
  return { redis, config: { 'redis.host': '127.0.0.1', 'redis.port': tlsPort, 'redis.tls': 'true', ...files } };
}

async function firstBatch(given, stored = null) {
  const config = { 'redis.stream.name': 'a:b', 'redis.stream.block': '1', ...given };
  const context = {
    options: readOptions(redisStreamSource.options, config),
    signal: new AbortController().signal,
    platform: silentPlatform,
    logger: silentPlatform.logger,
    sleep: () => Promise.reject(new Error('the source had to try again')),
    offsetOf: () => stored,
  };
  for await (const batch of redisStreamSource.read(context)) return batch;
  return [];
}

describe.skipIf(missing !== null)(titled('Redis with TLS', missing), () => {
  test('the sink merges hashes that expire, and refuses an unknown certificate', async () => {
    const { redis, config } = await startRedis();
    const write = async (more) => {
      const { task } = await openSink(redisSink, { ...config, 'redis.type': 'HASH', 'redis.keyspace': 'k', ...more });
      await task.put(
        recordsOf(
          't',
          [
            { a: 1, b: 2 },
            { b: null, c: 3 },
          ],
          () => ({ key: 7 }),
        ),
      );
    };
    await expect(write({ 'redis.cacert': '' })).rejects.toThrow('Check redis.cacert');
    await write({ 'redis.cacert': '', 'redis.insecure': 'true' });
    await write({ 'redis.key.ttl': '9999' });
    expect(redis('HGETALL k:7')).toBe('a\n1\nc\n3');
    expect(Number(redis('TTL k:7'))).toBeGreaterThan(0);
  });

  test('the source keeps bytes that are not UTF-8', async () => {
    const { redis, config } = await startRedis();
    redis(String.raw`XADD a:b 1 data "\xff\x00" "\xff" "\xef\xbb\xbfx"`);
    const headers = [
      { key: 'redis.base64.value', value: 'data' },
      { key: 'redis.base64.name', value: '/w==' },
    ];
    expect(await firstBatch(config)).toMatchObject([{ topic: 'a_b', value: { body: { data: '/wA=', '/w==': '\uFEFFx' } }, headers }]);
    expect((await firstBatch({ ...config, 'redis.stream.values': 'bytes' }))[0].value.body.data).toEqual(Buffer.of(255, 0));
  });

  test('the source reports unread entries that were trimmed, and a stream that went back', async () => {
    const { redis, config } = await startRedis();
    const next = async (stored, more) => (await firstBatch({ ...config, 'batch.size': '1', ...more }, stored))[0].sourceOffset;
    for (const id of [1, 2, 3, 4, 5]) redis(`XADD a:b ${id} n 1`);
    const first = await next(null);
    const second = await next(first);
    redis('XTRIM a:b MAXLEN 3');
    expect(await next(second)).toEqual({ offset: '3-0', entries: 3 });
    expect(await next({ offset: '2-0' })).toEqual({ offset: '3-0', entries: 3 });
    await expect(next(first)).rejects.toThrow('lost 1 entries after 1-0');
    expect(await next(first, { 'redis.stream.on.gap': 'warn' })).toEqual({ offset: '3-0', entries: 3 });
    redis('XDEL a:b 3-0');
    expect(await next(second)).toEqual({ offset: '4-0' });
    redis('DEL a:b\nXADD a:b 1 n 1');
    await expect(next(second)).rejects.toThrow('ends at 1-0, before the stored offset 2-0');
    expect(await next(second, { 'redis.stream.on.gap': 'warn' })).toEqual(first);
  });
});
