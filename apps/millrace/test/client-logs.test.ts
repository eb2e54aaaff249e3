/** What a client writes to the log of its application. The test is in this package because it has Fastify, whose logger is pino. */
import { runInNewContext } from 'node:vm';
import { clientSettings } from '@millrace/network-client';
import { nodeLogger } from '@millrace/platform';
import fastify from 'fastify';
import { expect, test } from 'vitest';

/** Applications add this hook to pino so that it takes the fields after the message. */
function logMethod(args, method) {
  method.apply(this, args.length === 2 ? args.toReversed() : args);
}
const sandboxError = runInNewContext("new Error('the database is down')");

test.each([
  ["Fastify's pino", (stream) => fastify({ logger: { stream } }).log],
  ['a child of it', (stream) => fastify({ logger: { stream } }).log.child({ reqId: 1 })],
  ['pino with a hook that swaps the arguments', (stream) => fastify({ logger: { stream, hooks: { logMethod } } }).log],
])('writes message, fields and error to %s', (_, loggerOf) => {
  const lines = [];
  const logger = loggerOf({ write: (line) => lines.push(JSON.parse(line)) });
  const own = clientSettings({ bootstrapServers: 'b:9092', logger }, 'test').platform.logger;
  own.child({ topic: 't' }).error('failed', { offset: 7, error: sandboxError });
  own.warn('slow', { error: 'a text' });
  own.warn('plain');
  expect(lines).toMatchObject([
    { level: 50, msg: 'failed', topic: 't', offset: 7, err: { message: 'the database is down', stack: sandboxError.stack } },
    { level: 40, msg: 'slow', error: 'a text' },
    { level: 40, msg: 'plain' },
  ]);
});

test.each(['line', 'json'])("writes an error from Jest's sandbox in the format %s", (format) => {
  const lines = [];
  nodeLogger({ now: () => 0 }, { format, write: (line) => lines.push(line) }).error('failed', { error: sandboxError });
  expect(lines).toEqual([expect.stringContaining('Error: the database is down')]);
});
