/** A Kafka broker and controller: `startBroker` and `startCluster` for tests and tools, `startNode` for a node with its own configuration. */
export { type ClusterMember, memberProperties } from './cluster-layout.js';
export { directoriesOf, format, formattedClusterId, type FormatOptions, formatRecords, unformattedDirectories } from './node/format.js';
export { apiTable, type ApiRow } from './handlers/table.js';
export { logOptions } from './node/node-settings.js';
export { embeddedDefaults, formatIfNew, problemsText, type RunningBroker, startBroker, type StartBrokerOptions } from './start-broker.js';
export { type ClusterNode, type RunningCluster, startCluster, type StartClusterOptions } from './start-cluster.js';
export type { RecordPart, RecordProblem, RecordValidator } from './record-validation/record-validator.js';
export { StartCancelledError, StartError } from './node/start-error.js';
export { type RunningNode, startNode, type StartNodeOptions } from './node/start-node.js';
