/** The form of a finding, as `millrace doctor --json` prints it. The rules themselves are not a public interface. */
export type { CheckName, ReportedFinding } from './finding.js';
export * from './cluster-facts.js';
export { type Arguments, counted, incomplete, named } from './finding.js';
export { type CheckedQuorum, liveReplicas, recentlyFetching } from './live-replicas.js';
export { missingVoters } from './node-checks.js';
export { findingsOf, rules } from './rules.js';
export { riskOfFactor, riskSentence, stopsWritesWhileCopied } from './spare-replicas.js';
export {
  blockingReasons,
  type CheckedPartition,
  type CheckedVoter,
  isUnavoidable,
  isVoterInSync,
  type OfflinePartition,
  offlineReasons,
  partitionReasons,
  quorumReasons,
  type StopFlags,
  stopPages,
  type StopReason,
  withoutTopicNames,
} from './stop-check.js';
