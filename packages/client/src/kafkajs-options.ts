/** The options of kafkajs that have another name here, so that an error can name the right one. */

export const kafkajsOptions: Readonly<Record<string, string>> = {
  connectionTimeout: 'connectTimeoutMs',
  requestTimeout: 'requestTimeoutMs',
  retry: 'retryBackoffMs, retryBackoffMaxMs and deliveryTimeoutMs',
  logCreator: 'logger',
  createPartitioner: 'partitioner',
  idempotent: 'enableIdempotence',
  metadataMaxAge: 'metadataMaxAgeMs',
  maxInFlightRequests: 'maxInFlightRequestsPerConnection',
  transactionTimeout: 'transactionTimeoutMs',
  partitionAssigners: 'partitionAssignors',
  sessionTimeout: 'sessionTimeoutMs',
  rebalanceTimeout: 'maxPollIntervalMs',
  heartbeatInterval: 'heartbeatIntervalMs',
  maxBytesPerPartition: 'maxPartitionFetchBytes',
  minBytes: 'fetchMinBytes',
  maxBytes: 'fetchMaxBytes',
  maxWaitTimeInMs: 'fetchMaxWaitMs',
  allowAutoTopicCreation: 'allowAutoCreateTopics (of a consumer)',
  readUncommitted: 'isolationLevel',
  rackId: 'clientRack',
};
