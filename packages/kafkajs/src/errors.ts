/** The error classes. Programs tell them apart by `instanceof` and by `name`, which is written out because bundlers rename classes. */
import type { DeleteGroupsResult } from './types/admin.js';
import type { PartitionMetadata } from './types/cluster.js';

type Reason = Error | string;

export interface KafkaJSErrorMetadata {
  retriable?: boolean;
  cause?: Error;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
}

export class KafkaJSError extends Error {
  override readonly name: string = 'KafkaJSError';
  /** Whether the same call can succeed later. */
  readonly retriable: boolean;
  readonly helpUrl?: string;
  declare readonly cause?: Error;

  constructor(reason: Reason = '', { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    // A handler can throw any value.
    const { message, helpUrl } = Object(reason) as { message?: string; helpUrl?: string };
    super(message ?? String(reason), { cause });
    this.retriable = retriable;
    if (helpUrl !== undefined) this.helpUrl = helpUrl;
  }
}

export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNonRetriableError';

  constructor(reason?: Reason, metadata: { cause?: Error } = {}) {
    super(reason, { ...metadata, retriable: false });
  }
}

/** An error code in a response. */
export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = 'KafkaJSProtocolError';
  /** The name of the code, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly type: string;
  readonly code: number;

  constructor(reason: Reason, metadata: { retriable?: boolean } = {}) {
    const { type, code, retriable } = Object(reason) as KafkaJSProtocolError;
    super(reason, { retriable: metadata.retriable ?? retriable });
    this.type = type;
    this.code = code;
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}

/** Its cause is the error of the last attempt. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNumberOfRetriesExceeded';
  declare readonly stack: string;
  declare readonly retryCount: number;
  declare readonly retryTime: number;

  constructor(reason: Reason, metadata?: KafkaJSNumberOfRetriesExceededMetadata) {
    super(reason, { cause: reason as Error });
    // The stack of the retry loop would hide the place of the failure.
    const { stack = this.stack } = Object(reason) as Error;
    Object.assign(this, { retryCount: metadata?.retryCount, retryTime: metadata?.retryTime, stack: `${this.name} after ${stack}` });
  }
}

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = 'KafkaJSMetadataNotLoaded';
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name: string = 'KafkaJSBrokerNotFound';
}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNoBrokerAvailableError';
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSPartialMessageError';
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSSASLAuthenticationError';
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSGroupCoordinatorNotFound';
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNotImplemented';
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSTimeout';
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSInvariantViolation';
}

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name: string = 'KafkaJSLockTimeout';
}

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSOffsetOutOfRange';
  declare readonly topic: string;
  declare readonly partition: number;

  constructor(reason: Reason, metadata?: KafkaJSOffsetOutOfRangeMetadata) {
    super(reason);
    Object.assign(this, { topic: metadata?.topic, partition: metadata?.partition });
  }
}

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSMemberIdRequired';
  declare readonly memberId: string;

  constructor(reason: Reason, metadata?: { memberId: string }) {
    super(reason);
    Object.assign(this, { memberId: metadata?.memberId });
  }
}

export interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}

export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = 'KafkaJSConnectionError';
  declare readonly broker: string;
  declare readonly code: string;

  constructor(reason: Reason, metadata?: KafkaJSConnectionErrorMetadata) {
    super(reason);
    Object.assign(this, { broker: metadata?.broker, code: metadata?.code });
  }
}

export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name: string = 'KafkaJSRequestTimeoutError';
  declare readonly broker: string;
  declare readonly correlationId: number;
  declare readonly createdAt: number;
  declare readonly sentAt: number;
  declare readonly pendingDuration: number;

  constructor(reason: Reason, metadata?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, {
      broker: metadata?.broker,
      correlationId: metadata?.correlationId,
      createdAt: metadata?.createdAt,
      sentAt: metadata?.sentAt,
      pendingDuration: metadata?.pendingDuration,
    });
  }
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name: string = 'KafkaJSTopicMetadataNotLoaded';
  declare readonly topic: string;

  constructor(reason: Reason, metadata?: KafkaJSTopicMetadataNotLoadedMetadata) {
    super(reason);
    Object.assign(this, { topic: metadata?.topic });
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name: string = 'KafkaJSStaleTopicMetadataAssignment';
  declare readonly topic: string;
  declare readonly unknownPartitions: PartitionMetadata[];

  constructor(reason: Reason, metadata?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, { topic: metadata?.topic, unknownPartitions: metadata?.unknownPartitions });
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSServerDoesNotSupportApiKey';
  declare readonly apiKey: number;
  declare readonly apiName: string;

  constructor(reason: Reason, metadata?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, { apiKey: metadata?.apiKey, apiName: metadata?.apiName });
  }
}

export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name: string = 'KafkaJSConnectionClosedError';
  readonly host: string | undefined;
  readonly port: number | undefined;

  constructor(reason: Reason, { host, port }: { host?: string; port?: number } = {}) {
    super(reason, { broker: `${host}:${port}` });
    this.host = host;
    this.port = port;
  }
}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSCreateTopicError';
  readonly topic: string;

  constructor(reason: Reason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSAlterPartitionReassignmentsError';
  readonly topic: string | undefined;
  readonly partition: number | undefined;

  constructor(reason: Reason, topic?: string, partition?: number) {
    super(reason);
    this.topic = topic;
    this.partition = partition;
  }
}

export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string;
  errorCode: number;
  error: KafkaJSError;
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteGroupsError';
  /** The groups that were not deleted. */
  readonly groups: DeleteGroupsResult[];

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups as DeleteGroupsResult[];
  }
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number;
  offset: string;
  error: KafkaJSError;
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteTopicRecordsError';
  /** The partitions whose records were not deleted. */
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ topic, partitions }: KafkaJSDeleteTopicRecordsErrorTopic) {
    const reasons = partitions.map(({ partition, error }) => `partition ${partition}: ${error?.message}`);
    super(`records of topic '${topic}' were not deleted: ${reasons.join('; ')}`, {
      retriable: partitions.every(({ error }) => error?.retriable ?? true),
    });
    this.partitions = partitions;
  }
}

/** Several items of one call have failed. */
export class KafkaJSAggregateError extends Error {
  override readonly name: string = 'KafkaJSAggregateError';
  readonly errors: Reason[];

  constructor(reason: Reason, errors: Reason[]) {
    super(String(reason));
    this.errors = errors;
  }
}

export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

export class KafkaJSFetcherRebalanceError extends Error {}
