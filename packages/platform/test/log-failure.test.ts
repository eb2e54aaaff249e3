import { AssertionError } from 'node:assert';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { logFailure } from '../src/log-failure.js';
import { memoryLogger } from '../src/memory/memory-logger.js';
import { NetworkError } from '../src/network.js';

const clock = { now: () => 0, monotonic: () => 0 };

function linesOf(level, error) {
  const logger = memoryLogger(clock);
  logFailure(logger, level, 'cannot fetch', error, { topic: 'orders' });
  return logger.lines.map((line) => line.slice(line.indexOf('] ') + 2));
}

test.each([
  ['a TypeError', new TypeError('x is not a function')],
  ['a ReferenceError', new ReferenceError('x is not defined')],
  ['a RangeError', new RangeError('Invalid array length')],
  ['a failed assertion', new AssertionError({ message: 'the high watermark went back' })],
  ['a TypeError of another realm', runInNewContext("new TypeError('x is not iterable')")],
])('logs %s as an error with its stack, at any level', (_, error) => {
  expectLoggedErrors(`cannot fetch (topic=orders error=${error.name}`);
  for (const level of ['silent', 'debug', 'warn'])
    expect(linesOf(level, error)).toEqual([`ERROR cannot fetch (topic=orders error=${error.stack})`]);
});

test.each([
  ['a failure of the network', new NetworkError('ECONNRESET', 'reset'), 'reset'],
  ['the TypeError of a failed fetch', new TypeError('fetch failed', { cause: new Error('refused') }), '"fetch failed"'],
  ['a thrown string', 'stopped', 'stopped'],
])("logs %s at the caller's level", (_, error, text) => {
  expect(linesOf('warn', error)).toEqual([`WARN cannot fetch (topic=orders error=${text})`]);
  expect(linesOf('debug', error)).toEqual([`DEBUG cannot fetch (topic=orders error=${text})`]);
  expect(linesOf('silent', error)).toEqual([]);
});
