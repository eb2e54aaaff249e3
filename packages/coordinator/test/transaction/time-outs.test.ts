import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { TransactionDriver } from './transaction-driver.js';

const DAY_MS = 86_400_000;

test.each([
  [2, 2],
  [0, 0],
])('aborts a transaction after its timeout and fences the producer (transaction.version=%i)', (serverVersion, transactionVersion) => {
  const driver = new TransactionDriver(serverVersion);
  const producer = driver.init('t', undefined, 5, 15_000);
  driver.add('t', producer, [0], { apiVersion: serverVersion === 2 ? 5 : 3 });
  driver.pass(15_000);
  expect(driver.describe('t')).toMatchObject({ transactionState: 'Ongoing' });
  driver.pass(5_000);
  expect(driver.describe('t')).toMatchObject({ transactionState: 'PrepareAbort', producerEpoch: 1 });
  expect(driver.markers).toMatchObject([{ isCommit: false, producerEpoch: 1, transactionVersion }]);
  driver.writeMarkers();
  expect(driver.add('t', producer, [0])).toEqual([ErrorCode.PRODUCER_FENCED]);
  expect(driver.init('t', producer)).toMatchObject(
    serverVersion === 2 ? { errorCode: 0, producerEpoch: 1 } : { errorCode: ErrorCode.PRODUCER_FENCED },
  );
});

test('gives a transaction time to end after a load', () => {
  const driver = new TransactionDriver();
  const producer = driver.init('t', undefined, 5, 1_000);
  driver.add('t', producer, [0]);
  driver.now += DAY_MS;
  driver.load();
  driver.pass(9_999);
  expect(driver.describe('t')).toMatchObject({ transactionState: 'Ongoing' });
  driver.pass(1);
  expect(driver.describe('t')).toMatchObject({ transactionState: 'PrepareAbort' });
});

test('removes a transactional ID after a week without a change, unless its transaction is open', () => {
  const driver = new TransactionDriver();
  driver.init('unused');
  const { producerId } = driver.init('prepared');
  driver.add('prepared', { producerId, producerEpoch: 0 }, [0]);
  driver.end('prepared', { producerId, producerEpoch: 0 }, true);
  driver.pass(7 * DAY_MS - 1);
  expect(driver.describe('unused').errorCode).toBe(ErrorCode.NONE);
  driver.pass(3_600_000);
  expect(driver.describe('unused').errorCode).toBe(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
  expect(driver.describe('prepared').errorCode).toBe(ErrorCode.NONE);
  driver.load();
  expect(driver.describe('unused').errorCode).toBe(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
});

test('does not abort a transaction whose commit is under way', () => {
  const driver = new TransactionDriver();
  const producer = driver.init('t', undefined, 5, 1_000);
  driver.add('t', producer, [0]);
  driver.end('t', producer, true);
  driver.pass(60_000);
  expect(driver.describe('t')).toMatchObject({ transactionState: 'PrepareCommit', producerEpoch: 1 });
});
