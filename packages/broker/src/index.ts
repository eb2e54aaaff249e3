/** A Kafka broker and controller: `startBroker` and `startCluster` for tests and tools, `startNode` for a node with its own configuration. */
export { format, type FormatOptions } from './node/format.js';
export type { ApiRow } from './apis/handler.js';
export { type RunningBroker, startBroker, type StartBrokerOptions } from './start-broker.js';
export { type ClusterNode, type RunningCluster, startCluster, type StartClusterOptions } from './start-cluster.js';
export type { RecordPart, RecordProblem, RecordValidator } from './record-validation/record-validator.js';
export { StartCancelledError, StartError } from './start-error.js';
export { type RunningNode, startNode, type StartNodeOptions } from './node/start-node.js';
export type { Chaos, ChaosEvent, ChaosOptions } from './testing/chaos.js';
export type { FaultApi, FaultError, FaultRule } from './testing/fault-rule.js';
export type { Fault, Faults } from './testing/faults.js';
export type { TestControls } from './testing/test-controls.js';
export type { TopicRecord } from './testing/topic-reads.js';
