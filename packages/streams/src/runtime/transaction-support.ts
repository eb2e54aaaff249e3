/** Tells a cluster that cannot run the application's transactions from one whose coordinator is only unavailable. */
import type { Admin } from '@millrace/admin';
import { ErrorCode, isRetriableFailure, KafkaError } from '@millrace/network-client';
import { endTxnApi } from '@millrace/protocol/messages/end-txn';
import { txnOffsetCommitApi } from '@millrace/protocol/messages/txn-offset-commit';
import { StreamsError } from '../streams-error.js';
import type { StreamsSettings } from './streams-options.js';

const STATE_TOPIC = '__transaction_state';

/** Some services grant a producer ID, but lack the requests that commit a transaction. @throws KafkaError */
export async function requireTransactionApis(admin: Admin, signal: AbortSignal): Promise<void> {
  const { brokers } = await admin.describeCluster({ signal });
  // Any broker can tell, so one that is unavailable does not delay the start.
  const found = new AbortController();
  const either = AbortSignal.any([signal, found.signal]);
  const versions = await Promise.race(brokers.map(({ nodeId }) => admin.apiVersions(nodeId, { signal: either }))).finally(() =>
    found.abort(),
  );
  const lacking = [endTxnApi, txnOffsetCommitApi].filter(({ key }) => !versions.has(key)).map(({ name }) => name);
  if (lacking.length > 0) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `the brokers do not support ${lacking.join(' and ')}`);
}

/** Returns the error with which the application stops if it cannot begin transactions, or `cause` if another attempt can succeed. */
export async function transactionFailure(cause: Error, admin: Admin, settings: StreamsSettings): Promise<Error> {
  const remedy = await remedyFor(cause, admin, settings);
  if (remedy === null) return cause;
  return new StreamsError(
    `exactly-once processing needs transactions, but ${remedy}. Or set processingGuarantee: 'at_least_once', with which a crash can count records twice. Both keep the state. The cause was: ${cause.message}`,
    { cause },
  );
}

async function remedyFor(cause: Error, admin: Admin, { applicationId, transactionTimeoutMs }: StreamsSettings): Promise<string | null> {
  if (!(cause instanceof KafkaError)) return null;
  if (cause.name.endsWith('_AUTHORIZATION_FAILED'))
    return `the cluster denies them. Add an ACL that allows Write on the transactional IDs with the prefix '${applicationId}-'`;
  if (cause.code === ErrorCode.INVALID_TRANSACTION_TIMEOUT)
    return `producer.transactionTimeoutMs=${transactionTimeoutMs} exceeds transaction.max.timeout.ms of the brokers. Lower that option and commitIntervalMs`;
  if (!isRetriableFailure(cause)) return 'the cluster refuses them. Use a cluster that supports transactions';
  // After an outage of the whole cluster, the topic can be missing because no request has arrived yet.
  if (!(cause.cause instanceof KafkaError) || cause.cause.code !== ErrorCode.COORDINATOR_NOT_AVAILABLE) return null;
  const { error } = (await admin.describeTopics([STATE_TOPIC]))[0]!;
  if (error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
  return `the cluster has not created the topic ${STATE_TOPIC}. Set transaction.state.log.replication.factor and transaction.state.log.min.isr of the brokers to at most the number of brokers`;
}
