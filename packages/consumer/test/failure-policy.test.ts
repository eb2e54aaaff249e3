import { runInNewContext } from 'node:vm';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { failureContext } from '../src/run/dead-letter.js';
import { verdictOn } from '../src/run/failure-policy.js';

const withFields = (fields: object, error: Error = new Error('no')): Error => Object.assign(error, fields);
const inTransaction = (cause: Error): Error =>
  withFields({ isFatal: false, retriable: true, cause }, new KafkaError(ErrorCode.INVALID_RECORD));

test.each<[string, unknown, string]>([
  ['a plain error', new Error('no'), 'retry'],
  ['null', null, 'retry'],
  ["the application's own mark", withFields({ retriable: false }), 'bad record'],
  ['a missing permission', new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED), 'retry'],
  ['a closed producer', new KafkaError(ErrorCode.INVALID_REQUEST), 'retry'],
  ['a result that is too large', new KafkaError(ErrorCode.MESSAGE_TOO_LARGE), 'bad record'],
  ['a fenced producer', withFields({ isFatal: true }, new KafkaError(ErrorCode.PRODUCER_FENCED)), 'fatal'],
  ['corrupt data', withFields({ retriable: false, isBadRecord: true }), 'bad record'],
  ['an unusable schema', withFields({ retriable: false, isBadRecord: false }), 'retry'],
  ['an outage in kafkajs', withFields({ retriable: false, name: 'KafkaJSNumberOfRetriesExceeded' }), 'retry'],
  ['the mark of kafkajs', withFields({ retriable: false, name: 'KafkaJSNonRetriableError' }), 'bad record'],
])('judges %s', (_what, error, verdict) => {
  expect(verdictOn(error)).toBe(verdict);
});

test.each<[string, Error, string[]]>([
  ['a refused batch', new KafkaError(ErrorCode.INVALID_RECORD), ['retry', 'bad record']],
  ['a result that is too large', new KafkaError(ErrorCode.MESSAGE_TOO_LARGE), ['bad record', 'bad record']],
  ['a good record in a refused batch', withFields({ isBadRecord: false }, new KafkaError(ErrorCode.INVALID_RECORD)), ['retry', 'retry']],
  ['a serializer whose registry is down', new Error('no'), ['retry', 'retry']],
])('judges %s at its fourth and fifth failure, also behind the error of a transaction', (_what, error, verdicts) => {
  for (const thrown of [error, inTransaction(error)]) expect([4, 5].map((failures) => verdictOn(thrown, failures))).toEqual(verdicts);
});

test('blames the record for an invalid topic name only in a consumer group', () => {
  const error = new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION);
  for (const thrown of [error, inTransaction(error)])
    expect([verdictOn(thrown), verdictOn(thrown, 9, 'share')]).toEqual(['bad record', 'retry']);
});

test('a dead letter describes an error of another vm context, as Jest has them', () => {
  const error: unknown = runInNewContext("new SyntaxError('not JSON')");
  const origin = { topic: 't', partition: 0, offset: 1, timestamp: 2 };
  expect(failureContext({ origin, timestamp: 2n, attempts: 1, headers: [] }, null, error).reason).toEqual({
    exception: 'SyntaxError',
    message: 'not JSON',
    stacktrace: expect.stringContaining('SyntaxError: not JSON'),
  });
});
