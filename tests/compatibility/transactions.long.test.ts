/** Transactions of our clients on a broker in this process. */
import { startBroker } from '@millrace/broker';
import { describe } from 'vitest';
import { testTransactions } from './transactions-suite.js';

describe('transactions on our broker', () => {
  testTransactions(() =>
    startBroker({
      properties: { 'group.initial.rebalance.delay.ms': 0, 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 200 },
    }),
  );
});
