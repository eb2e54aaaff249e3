/** Transactions and producer IDs. */
import type { Setting } from '../../setting.js';

export const transactionSettings: readonly Setting[] = [
  { name: 'transaction.state.log.num.partitions', type: 'INT', default: '50', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The partitions of `__transaction_state`. Must not change after the topic exists.' },
  { name: 'transaction.state.log.replication.factor', type: 'SHORT', default: '3', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The replicas of `__transaction_state`.' },
  { name: 'transaction.state.log.min.isr', type: 'INT', default: '2', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: '`min.insync.replicas` of `__transaction_state`.' },
  { name: 'transaction.state.log.segment.bytes', type: 'INT', default: '104857600', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The segment size of `__transaction_state`.' },
  { name: 'transaction.state.log.load.buffer.size', type: 'INT', default: '5242880', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The size of one read while the coordinator loads `__transaction_state`.' },
  { name: 'transaction.max.timeout.ms', type: 'INT', default: '900000', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The maximum transaction timeout that a producer may request.' },
  { name: 'transaction.abort.timed.out.transaction.cleanup.interval.ms', type: 'INT', default: '10000', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'How often the coordinator looks for transactions to abort.' },
  { name: 'transaction.remove.expired.transaction.cleanup.interval.ms', type: 'INT', default: '3600000', check: '[1,...]', importance: 'LOW', update: 'read-only', doc: 'How often the coordinator looks for expired transactional IDs.' },
  { name: 'transaction.partition.verification.enable', type: 'BOOLEAN', default: 'true', importance: 'LOW', update: 'cluster-wide', doc: 'Whether the broker checks that a partition belongs to the transaction before it accepts records.' },
  { name: 'transaction.two.phase.commit.enable', type: 'BOOLEAN', default: 'false', importance: 'LOW', update: 'read-only', doc: 'Whether producers may take part in two-phase commit (KIP-939).' },
  { name: 'transactional.id.expiration.ms', type: 'INT', default: '604800000', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'How long an unused transactional ID is kept.' },
  { name: 'producer.id.expiration.ms', type: 'INT', default: '86400000', check: '[1,...]', importance: 'LOW', update: 'cluster-wide', doc: 'How long the broker remembers an idempotent producer after its last write.' },
  { name: 'producer.id.expiration.check.interval.ms', type: 'INT', default: '600000', check: '[1,...]', importance: 'LOW', update: 'read-only', internal: true, doc: 'How often the broker looks for expired producers.' },
  { name: 'add.partitions.to.txn.retry.backoff.ms', type: 'INT', default: '20', check: '[1,...]', importance: 'HIGH', update: 'read-only', doc: 'The longest wait before the broker retries a request to the transaction coordinator. The waits begin with 1 ms and double.' },
  { name: 'add.partitions.to.txn.retry.backoff.max.ms', type: 'INT', default: '100', check: '[0,...]', importance: 'HIGH', update: 'read-only', doc: 'How long the broker retries requests to the transaction coordinator before the write fails.' },
];
