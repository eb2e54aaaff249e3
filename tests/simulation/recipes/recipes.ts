/** The services of the guides, read from their pages, and what each promises. */
import { blockWith, edited } from '../../end-to-end/samples/page-samples.js';

export interface Recipe {
  readonly name: string;
  readonly code: string;
  readonly groupId: string;
  readonly input: string;
  /** Each input record is either processed or in this topic. */
  readonly deadLetters?: string;
  /** It waits out an outage, so only records that are not JSON may become dead letters. */
  readonly outlastsOutages?: boolean;
  /** Each input record gives exactly one committed record in this topic. */
  readonly results?: { readonly topic: string; readonly prefix: string };
  readonly retryTopics?: readonly string[];
  readonly isShared?: boolean;
  /** The handler prints its record and then commits it. A commit whose response is lost takes effect although the handler rejects. */
  readonly commitsOwnRecord?: boolean;
  /** It processes by key, so a stop still fills the gaps between the records that have begun. */
  readonly isByKey?: boolean;
  /** It ends within Kubernetes' grace period, also while the broker is unreachable. */
  readonly limitsShutdown?: boolean;
  /** The names of the errors with which it may exit. A supervisor then restarts it. */
  readonly mayExitWith?: readonly string[];
}

const consuming = (text: string): string => blockWith('docs/guides/consuming.md', text).code;
const billing = consuming("groupId: 'sales-billing'");
const mailer = blockWith('docs/guides/queues.md', "groupId: 'mailer'").code;
const tax = blockWith('docs/guides/exactly-once.md', "groupId: 'sales-tax'").code;
const audit = consuming("groupId: 'sales-audit'");
const CLOSE_CONSUMER = 'consumer.close({ timeoutMs: 20_000 })';
/** A transaction that a pause or a slow handler keeps open for a minute ends its producer, unless `run` has made it. */
const timedOut = ['PRODUCER_FENCED', 'INVALID_TXN_STATE'];

/** Programs that were written for release 0.4 have this form. */
const handWrittenTransactions = `
const kafka = new Kafka({ clientId: 'invoices', brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'invoices-1' });
const consumer = kafka.consumer({
  groupId: 'invoices',
  autoOffsetReset: 'earliest',
  isolationLevel: 'read_committed',
  enableAutoCommit: false,
});
consumer.subscribe(['orders']);

const running = consumer.run({
  eachBatch: async ({ topic, partition, messages }) => {
    const invoices = messages.map(({ key, valueText, headers }) => ({ key, value: \`invoice for \${valueText}\`, headers }));
    await producer.transaction(async (transaction) => {
      await transaction.sendBatch('invoices', invoices);
      await transaction.sendOffsets(consumer, [{ topic, partition, offset: messages.at(-1).offset + 1 }]);
    });
    for (const { value } of invoices) console.log(value);
  },
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => consumer.stop());

try {
  await running;
} finally {
  await consumer.close();
  await producer.close();
}`;

const ofBilling = { groupId: 'sales-billing', input: 'sales', deadLetters: 'sales.dead' };
const ofMailer = { groupId: 'mailer', input: 'mails', isShared: true, limitsShutdown: true };
const ofAudit = { groupId: 'sales-audit', input: 'sales', limitsShutdown: true };
const ofTax = { groupId: 'sales-tax', input: 'sales', results: { topic: 'sales.copied', prefix: '' } };
const ofInvoices = { groupId: 'invoices', input: 'orders', results: { topic: 'invoices', prefix: 'invoice for ' } };

export const recipes: readonly Recipe[] = [
  { name: 'dead letters', code: billing, ...ofBilling, limitsShutdown: true },
  { name: 'a shutdown by stop', code: edited(billing, { [CLOSE_CONSUMER]: 'consumer.stop()' }), ...ofBilling },
  { name: 'order by key', code: consuming("groupId: 'parcel-tracker'"), groupId: 'parcel-tracker', input: 'parcel-scans', isByKey: true },
  {
    name: 'waiting out an outage',
    code: blockWith('docs/guides/retries.md', "groupId: 'sales-payments'").code,
    groupId: 'sales-payments',
    input: 'sales',
    deadLetters: 'sales.dead',
    outlastsOutages: true,
  },
  {
    name: 'retry topics',
    code: blockWith('docs/guides/retries.md', "groupId: 'shipping'").code,
    groupId: 'shipping',
    input: 'parcels',
    deadLetters: 'shipping.dead',
    retryTopics: ['shipping.retry-1', 'shipping.retry-2', 'shipping.retry-3'],
  },
  {
    name: 'manual commits in run',
    code: edited(audit, { 'await consumer.commit(': 'await consumer.commit(); await consumer.commit(' }),
    commitsOwnRecord: true,
    ...ofAudit,
  },
  { name: 'manual commits of offsets in run', code: audit, commitsOwnRecord: true, ...ofAudit },
  {
    name: 'manual commits after poll',
    code: consuming("groupId: 'sales-accounting'"),
    groupId: 'sales-accounting',
    input: 'sales',
    mayExitWith: ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'STALE_MEMBER_EPOCH'],
  },
  { name: 'exactly once', code: tax, ...ofTax, limitsShutdown: true },
  {
    name: 'exactly once with retry topics',
    code: edited(tax, {
      'eachBatch: async ({ messages, transaction }) => {': `
        retryTopics: [{ topic: 'sales.retry-1', delayMs: 500 }, { topic: 'sales.retry-2', delayMs: 30_000 }],
        deadLetter: { topic: 'sales.dead', producer },
        eachMessage: async ({ message, transaction }) => {
          const messages = [message];`,
    }),
    ...ofTax,
    deadLetters: 'sales.dead',
    retryTopics: ['sales.retry-1', 'sales.retry-2'],
  },
  {
    name: 'exactly once, ported from kafkajs',
    code: blockWith('docs/porting-from-kafkajs.md', "groupId: 'invoices'").code,
    ...ofInvoices,
    limitsShutdown: true,
  },
  { name: 'exactly once by hand', code: handWrittenTransactions, ...ofInvoices, mayExitWith: timedOut },
  { name: 'a share worker', code: mailer, ...ofMailer },
  {
    name: 'a share worker that closes both clients at once',
    code: edited(mailer, {
      'retries: 1000,': '',
      'worker.close({ timeoutMs: 20_000 })': '[worker.close({ timeoutMs: 20_000 }), producer.close({ timeoutMs: 5_000 })]',
    }),
    ...ofMailer,
  },
];

/** The producer with `onError`, and the loop that does not await its records. */
export const unawaitedSends: string =
  blockWith('docs/guides/producing.md', 'onError: (error, { topic, records })').code.split('try {')[0]! +
  blockWith('docs/guides/producing.md', "void producer.send({ topic: 'numbers'").code;
