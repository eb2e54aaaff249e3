/** What only the packages of Millrace use. It can change with every release. */
export { createCompactedTopic, existingTopic } from './compacted-topic.js';
export { defaultReplicas, possibleReplicas, registeredBrokers } from './replication-factors.js';
export { aclCreation, aclOf, createAcls, deleteAcls, describeAcls } from './acls.js';
export { sendForGroup, type AdminContext } from './admin-context.js';
export { resultsOf } from './results-of.js';
export { resourceTypeCode, resourceTypeName, sendForResources, type ConfigResource } from './config-resource.js';
export { createPartitions } from './create-partitions.js';
export { createTopics } from './create-topics.js';
export { deleteConsumerGroups } from './delete-consumer-groups.js';
export { deleteRecords } from './delete-records.js';
export { deleteTopics } from './delete-topics.js';
export { describeConfigs, sources as configSources } from './describe-configs.js';
export { PROPAGATION_MS } from './ensure-topics.js';
export { findKip848Group } from './describe-consumer-groups.js';
export { listGroups } from './list-groups.js';
export { alterPartitionReassignments, listPartitionReassignments } from './partition-reassignments.js';
export { adminOptionTable } from './admin.js';
export { isInternalTopic } from './internal-topics.js';
export {
  DEAD_LETTER_PREFIX_SETTING,
  DEAD_LETTER_TOPIC_SETTING,
  defaultDeadLetterTopic,
} from '@millrace/protocol/internal/dead-letter-names';
