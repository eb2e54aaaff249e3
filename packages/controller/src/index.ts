/** Kafka's controller as a pure state machine. docs/internals/packages.md describes how a node drives it. */
export { Controller } from './controller.js';
export type { ControllerEvent } from './decision.js';
export type { ConfigKnowledge, ConfigValidator, ControllerOptions, DelegationTokenOptions } from './controller-options.js';
export type { ControllerRandom, Decision, DecisionContext, FormerLeader } from './decision.js';
export type { TokenContext } from './delegation-tokens.js';
export { bootstrapRecords, type BootstrapOptions } from './bootstrap.js';
export { checkTopicName } from './topic-name.js';
export { isActive } from './controller-state.js';
export { placeReplicas, type Placement, type PlacementRequest } from './replica-placement.js';
export { hasOnlineDirectory } from './controller-state.js';
export { aclFilterProblem } from './delete-acls.js';
export { type LogEndReport, uncleanRecoveryFeature } from './unclean-recovery.js';
export {
  fastFailoverFeature,
  noSigns,
  type Observation,
  observe,
  PROBE_INTERVAL_MS,
  type ProcessSigns,
  verdictOn,
} from './process-signs.js';
export { automaticReplicationFactor, DEFAULT_REPLICAS, rolesFeature } from './default-replicas.js';
export { initialMinIsrFeature } from './initial-min-isr.js';
