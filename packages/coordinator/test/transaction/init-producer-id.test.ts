import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { TransactionDriver } from './transaction-driver.js';

const LAST_EPOCH = 32_766;
const failed = (errorCode: number): unknown => ({ throttleTimeMs: 0, errorCode, producerId: -1, producerEpoch: -1 });

/** Brings the producer to an epoch by a record, as no test should wait for 32,766 requests. */
function skipTo(driver: TransactionDriver, transactionalId: string, producerEpoch: number): { producerId: number; producerEpoch: number } {
  driver.init(transactionalId);
  const [record] = driver.written;
  if (record?.type !== 'transaction-state' || record.value === null) throw new Error('no record');
  driver.coordinator.replay({ ...record, value: { ...record.value, producerEpoch } });
  return { producerId: record.value.producerId, producerEpoch };
}

test('gives a new transactional ID a producer ID and logs it', () => {
  const driver = new TransactionDriver();
  expect(driver.init('t')).toEqual({ throttleTimeMs: 0, errorCode: 0, producerId: 100, producerEpoch: 0 });
  expect(driver.written).toMatchObject([
    {
      transactionalId: 't',
      valueVersion: 1,
      value: {
        state: 'Empty',
        producerId: 100,
        previousProducerId: 100,
        nextProducerId: -1,
        producerEpoch: 0,
        timeoutMs: 60_000,
        startMs: -1,
      },
    },
  ]);
});

test('increments the epoch for a new producer, which fences the old one', () => {
  const driver = new TransactionDriver();
  const old = driver.init('t');
  expect(driver.init('t')).toMatchObject({ errorCode: 0, producerId: 100, producerEpoch: 1 });
  expect(driver.init('t', old)).toEqual(failed(ErrorCode.PRODUCER_FENCED));
  expect(driver.init('t', old, 3)).toEqual(failed(ErrorCode.INVALID_PRODUCER_EPOCH));
  expect(driver.written).toEqual([]);
});

test('gives a continuing producer the same epoch again if it repeats the request', () => {
  const driver = new TransactionDriver();
  const old = driver.init('t');
  const next = driver.init('t', old);
  expect(next).toMatchObject({ errorCode: 0, producerEpoch: 1 });
  expect(driver.init('t', old)).toEqual(next);
});

test('fences a repeated request after a load, because the last epoch is not in the log', () => {
  const driver = new TransactionDriver();
  const old = driver.init('t');
  driver.init('t', old);
  driver.load();
  expect(driver.init('t', old)).toEqual(failed(ErrorCode.PRODUCER_FENCED));
});

test.each([
  ['an empty transactional ID', '', -1, -1, 60_000, ErrorCode.INVALID_REQUEST],
  ['a producer ID without an epoch', 't', 5, -1, 60_000, ErrorCode.INVALID_REQUEST],
  ['an epoch without a producer ID', 't', -1, 5, 60_000, ErrorCode.INVALID_REQUEST],
  ['a timeout of 0', 't', -1, -1, 0, ErrorCode.INVALID_TRANSACTION_TIMEOUT],
  ['a timeout above the limit', 't', -1, -1, 900_001, ErrorCode.INVALID_TRANSACTION_TIMEOUT],
])('refuses %s', (_, transactionalId, producerId, producerEpoch, timeoutMs, errorCode) => {
  const driver = new TransactionDriver();
  expect(driver.init(transactionalId, { producerId, producerEpoch }, 5, timeoutMs)).toEqual(failed(errorCode));
  expect(driver.written).toEqual([]);
});

test('aborts the open transaction first, and the producer retries', () => {
  const driver = new TransactionDriver();
  const old = driver.init('t');
  driver.add('t', old, [0]);
  expect(driver.init('t')).toEqual(failed(ErrorCode.CONCURRENT_TRANSACTIONS));
  expect(driver.written).toMatchObject([{ value: { state: 'PrepareAbort', producerEpoch: 1 } }]);
  expect(driver.markers).toMatchObject([{ producerId: 100, producerEpoch: 1, isCommit: false, transactionVersion: 2 }]);
  expect(driver.init('t')).toEqual(failed(ErrorCode.CONCURRENT_TRANSACTIONS));
  driver.writeMarkers();
  expect(driver.init('t')).toMatchObject({ errorCode: 0, producerEpoch: 2 });
});

test('replaces a producer ID whose epochs are used up', () => {
  const driver = new TransactionDriver();
  const exhausted = skipTo(driver, 't', LAST_EPOCH);
  expect(driver.init('t', exhausted)).toMatchObject({ errorCode: 0, producerId: 101, producerEpoch: 0 });
  expect(driver.written).toMatchObject([{ value: { producerId: 101, previousProducerId: 100, producerEpoch: 0 } }]);
  expect(driver.init('t', exhausted)).toMatchObject({ errorCode: 0, producerId: 101, producerEpoch: 0 });
});

test('asks the client to retry while there are no producer IDs', () => {
  const driver = new TransactionDriver();
  const exhausted = skipTo(driver, 't', LAST_EPOCH);
  driver.hasProducerIds = false;
  for (const response of [driver.init('new'), driver.init('t')]) expect(response).toEqual(failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  driver.add('t', exhausted, [0]);
  expect(driver.init('t')).toEqual(failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  expect(driver.describe('t')).toMatchObject({ transactionState: 'Ongoing' });
});

test('fences an earlier epoch of the producer ID that was replaced, and any epoch of another ID', () => {
  const driver = new TransactionDriver();
  driver.init('t', skipTo(driver, 't', LAST_EPOCH));
  for (const producerId of [100, 7]) expect(driver.init('t', { producerId, producerEpoch: 5 })).toEqual(failed(ErrorCode.PRODUCER_FENCED));
});

test('gives a new producer ID to a producer whose transactional ID has expired', () => {
  const response = new TransactionDriver().init('t', { producerId: 7, producerEpoch: 5 });
  expect(response).toMatchObject({ errorCode: 0, producerId: 100, producerEpoch: 0 });
});

describe('in the last epoch of a producer ID', () => {
  test.each([
    [0, 'another producer'],
    [2, 'another producer'],
    [0, 'the timeout'],
    [2, 'the timeout'],
  ])('transaction.version=%i aborts for %s with the epoch that no client gets', (version, cause) => {
    const driver = new TransactionDriver(version);
    driver.add('t', skipTo(driver, 't', LAST_EPOCH), [0], { apiVersion: version === 2 ? 5 : 3 });
    if (cause === 'the timeout') driver.pass(80_000);
    else driver.init('t');
    expect(driver.markers).toMatchObject([{ producerId: 100, producerEpoch: LAST_EPOCH + 1, isCommit: false }]);
    driver.writeMarkers();
    expect(driver.init('t')).toMatchObject({ errorCode: 0, producerId: 101 });
  });

  test('a commit returns a new ID, which must wait for the markers, and returns it again if it is repeated', () => {
    const driver = new TransactionDriver();
    const exhausted = skipTo(driver, 't', LAST_EPOCH);
    driver.add('t', exhausted, [0]);
    const next = driver.end('t', exhausted, true);
    expect(next).toMatchObject({ errorCode: 0, producerId: 101, producerEpoch: 0 });
    expect(driver.add('t', next, [0])).toEqual([ErrorCode.CONCURRENT_TRANSACTIONS]);
    driver.writeMarkers();
    expect([driver.end('t', exhausted, true), driver.add('t', next, [0])]).toEqual([next, [0]]);
  });
});
